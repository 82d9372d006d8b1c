/** An environment variable, so that the Pulumi CLI's program and the commands that a test runs inherit it. */
const variable = "QUORUM_MAY_COMPILE";

/** Lets this process and its children compile programs that cannot be downloaded. That takes minutes, so few commands do it. */
export function allowCompiling(): void {
  process.env[variable] = "1";
}

/** A program would have to be compiled, which this command does not do. */
export class NotCompiledError extends Error {}

/** @throws NotCompiledError unless `allowCompiling` was called */
export function assertMayCompile(program: string, whyNotDownloaded: string): void {
  if (process.env[variable] !== "1")
    throw new NotCompiledError(`${program} cannot be downloaded (${whyNotDownloaded})`);
}
