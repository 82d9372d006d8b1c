import type { Command } from "../command-table.ts";
import { typed } from "./help.ts";
import type { OptionName } from "./option-table.ts";

/** npm's own options, which its configuration files and variables can set for every script. */
const npmsOwn: readonly OptionName[] = ["registry", "yes", "key"];

/**
 * Rejects `npm run plan --stack=prod`, which would plan stack dev: without `--` before it, npm consumes the option and only leaves an
 * environment variable.
 */
export function refuseKeptByNpm(
  name: string,
  { options }: Pick<Command, "options">,
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>> = process.env,
): void {
  const kept = options.flatMap((option) => {
    const value = env[`npm_config_${option.replaceAll("-", "_")}`];
    if (value === undefined || value === "" || npmsOwn.includes(option)) return [];
    return [value === "true" ? `--${option}` : `--${option}=${value}`];
  });
  if (kept.length === 0) return;
  const rest = [...kept, ...argv].join(" ");
  throw new Error(`npm interpreted ${kept.join(", ")} itself; put -- before it: ${typed(name, rest)}`);
}
