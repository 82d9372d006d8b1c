import { isAbsolute, join } from "node:path";
import { fromHome } from "../../config/home-path.ts";

/** Set by the launcher, which changes to the checkout before it starts this process. */
const variable = "QUORUM_CALLED_FROM";
const calledFrom = process.env[variable] ?? process.cwd();
// Child processes have their own working directory.
Reflect.deleteProperty(process.env, variable);

/**
 * Resolves a path from the command line: relative to the user's working directory, and with `~` for the home directory,
 * which shells do not expand after `=`.
 */
export function resolveUserPath(path: string): string {
  const full = fromHome(path);
  return isAbsolute(full) || calledFrom === process.cwd() ? full : join(calledFrom, full);
}
