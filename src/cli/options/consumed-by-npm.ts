import type { Command } from "../command-table.ts";
import { scriptLineOf } from "./help.ts";

/** npm's own options, which its configuration files and variables can set for every script. */
const npmOptions: readonly string[] = ["registry", "yes", "key"];

/**
 * Rejects `npm run plan --stack=prod`, which would plan stack dev: without `--` before it, npm consumes the option and only leaves an
 * environment variable.
 */
export function refuseConsumedByNpm(
  name: string,
  { options }: Pick<Command, "options">,
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>> = process.env,
): void {
  // `npm run down --dry-run` would delete the stack. Commands that can lose data have --yes.
  const consumed = [
    ...options,
    ...(options.includes("yes") && env["npm_config_dry_run"] === "true" ? ["dry-run"] : []),
  ].flatMap((option) => {
    const value = env[`npm_config_${option.replaceAll("-", "_")}`];
    if (value === undefined || value === "" || npmOptions.includes(option)) return [];
    return [value === "true" ? `--${option}` : `--${option}=${value}`];
  });
  if (consumed.length === 0) return;
  const rest = [...consumed, ...argv].join(" ");
  throw new Error(`npm interpreted ${consumed.join(", ")} itself; put -- before it: ${scriptLineOf(name, rest)}`);
}
