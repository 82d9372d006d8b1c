import { join } from "node:path";
import { packageRoot } from "../../system/paths.ts";
import { type Command, commands as userCommands, groups } from "../command-table.ts";
import { optionLine } from "./option-table.ts";
import { optionsOfUsages, usagesWith } from "./usages.ts";

/** The commands with their summaries, by group. */
export function commandList(commands: Readonly<Record<string, Command>>): string {
  const entries = Object.entries(commands);
  const width = Math.max(...entries.map(([name]) => name.length));
  const sections = Object.entries(groups).flatMap(([key, heading]) => {
    const rows = entries.flatMap(([name, { group, summary }]) => (group === key ? [[name, summary] as const] : []));
    return rows.length === 0 ? [] : `${heading}:\n${columns(rows, width)}`;
  });
  return sections.join("\n\n");
}

/** What `--help` prints without a command. */
export function overview(commands: Readonly<Record<string, Command>>): string {
  return `Usage: npx quorum COMMAND [OPTIONS]

${commandList(commands)}

The options of a command: npx quorum COMMAND --help
The installed version: npx quorum --version
The manual, which messages call docs/: ${join(packageRoot, "docs")}`;
}

/** A command as it is typed: only a checkout has those of the maintainers, as scripts. */
export function commandLineOf(name: string, rest: string): string {
  return Object.hasOwn(userCommands, name) ? `npx quorum ${name} ${rest}`.trimEnd() : scriptLineOf(name, rest);
}

/** A command as a script of a checkout's package.json. */
export function scriptLineOf(name: string, rest: string): string {
  const npm = name === "start" || name === "test" ? `npm ${name}` : `npm run ${name}`;
  return rest === "" ? npm : `${npm} -- ${rest}`;
}

/**
 * The help text of one command: its usages, and each of their options.
 *
 * @param verb limits it to the usages with this verb, if there are any
 */
export function helpOf(name: string, command: Command, verb = ""): string {
  const ofVerb = usagesWith(command, [verb]);
  const words = ofVerb.length > 0 && command.optionsByUsage !== undefined ? ofVerb : (command.words ?? [""]);
  const options = optionsOfUsages(command, words);
  const calls = words.map((word) => {
    const rest = [word, options.length > 0 ? "[OPTIONS]" : ""].filter((part) => part !== "").join(" ");
    return `  ${commandLineOf(name, rest)}`;
  });
  const lines = [...options.map((option) => optionLine(option, name)), ["-h, --help", "show this"] as const];
  return `${command.summary}\n\n${calls.join("\n")}\n\n${columns(lines)}`;
}

function columns(
  rows: readonly (readonly [string, string])[],
  width = Math.max(...rows.map(([first]) => first.length)),
): string {
  return rows.map(([first, second]) => `  ${first.padEnd(width)}  ${second}`).join("\n");
}
