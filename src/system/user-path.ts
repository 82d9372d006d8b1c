import { isAbsolute, join } from "node:path";
import { fromHome } from "../config/home-path.ts";
import { projectRoot } from "./paths.ts";

/** Set by the launcher, which changes to the checkout before it starts this process. */
const variable = "QUORUM_CALLED_FROM";
export const workingDirectory: string = process.env[variable] ?? process.cwd();
// Child processes have their own working directory.
Reflect.deleteProperty(process.env, variable);

/** Paths of stack files are relative to the project, as they are for Pulumi. */
export function enterProject(): void {
  process.chdir(projectRoot);
}

/**
 * Resolves a path from the command line: relative to the user's working directory, and with `~` for the home directory,
 * which shells do not expand after `=`.
 */
export function resolveUserPath(path: string): string {
  const full = fromHome(path);
  return isAbsolute(full) || workingDirectory === process.cwd() ? full : join(workingDirectory, full);
}
