import { join } from "node:path";
import { packageRoot, projectRoot } from "../../system/paths.ts";
import { type ProcessResult, runProcess } from "../../system/process.ts";

const write = (text: string): boolean => process.stderr.write(text);

/** Runs a command in a process of its own, so that nothing of one stack reaches the next. Its messages are shown as it writes them. */
export function runQuorum(
  args: readonly string[],
  { launcher = join(packageRoot, "src/cli/launch.js"), cwd = projectRoot, showsOutput = false, mayPrompt = false } = {},
): Promise<ProcessResult> {
  return runProcess(process.execPath, [launcher, ...args], {
    cwd,
    inherit: mayPrompt && "messages",
    onStderr: write,
    ...(showsOutput && { onStdout: write }),
  });
}

/** `--name=value` for each option that is set. */
export function flagsOf(options: Readonly<Record<string, string | number | undefined>>): string[] {
  return Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`]));
}

/** The stacks of a command, also from one argument with spaces, as a variable of CI has them. @throws without one */
export function stacksOf(command: string, words: readonly string[]): string[] {
  const stacks = words.flatMap((word) => word.split(/\s+/)).filter((word) => word !== "");
  if (stacks.length === 0) throw new Error(`${command} needs stacks, as in: npx quorum ${command} staging prod`);
  return stacks;
}
