import { join, relative } from "node:path";
import { packageRoot } from "../../system/paths.ts";
import { type Command, commands as userCommands, groups } from "../command-table.ts";
import { findUsage, optionOf, synopsisOf, type Usage, usagesOf } from "./usages.ts";
import { workingDirectory } from "../../system/user-path.ts";

type Commands = Readonly<Record<string, Command>>;
type Row = readonly [term: string, text: string];

const screenColumns = 80;
const usageLine = "Usage: npx quorum COMMAND [OPTIONS]";

const rowsOf = (commands: Commands, wanted: string): Row[] =>
  Object.entries(commands).flatMap(([name, { group, summary }]) => (group === wanted ? [[name, summary]] : []));

/** What `--help` prints: the everyday commands, on one screen. */
export function overview(commands: Commands): string {
  return `${usageLine}\n\n${columns(rowsOf(commands, "everyday"))}\n\nAll commands: npx quorum help --all\n${footer()}`;
}

/** What `help --all` prints: the commands by group. */
export function fullOverview(commands: Commands): string {
  const width = Math.max(...Object.keys(commands).map((name) => name.length));
  const sections = Object.entries(groups).flatMap(([group, heading]) => {
    const rows = rowsOf(commands, group);
    return rows.length === 0 ? [] : `${heading}:\n${columns(rows, width)}`;
  });
  return [usageLine, ...sections, footer()].join("\n\n");
}

function footer(): string {
  const manual = join(packageRoot, "docs", "README.md");
  const fromHere = relative(workingDirectory, manual);
  return `The options of a command: npx quorum COMMAND --help
The installed version: npx quorum --version
The manual, which messages call docs/: ${fromHere.length < manual.length ? fromHere : manual}`;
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

/** The help of the command or subcommand that these positional arguments name; without a subcommand, the list of them. */
export function helpOf(name: string, command: Command, words: readonly string[] = []): string {
  const usages = usagesOf(name, command);
  const usage = findUsage(usages, words);
  const afterName = (each: Usage) => synopsisOf(each).slice(name.length + 1);
  if (usage === undefined)
    return [
      wrap(command.summary),
      `  ${commandLineOf(name, "SUBCOMMAND [OPTIONS]")}`,
      columns(usages.map((each) => [afterName(each), each.summary])),
      `The options of a subcommand: ${commandLineOf(name, "SUBCOMMAND --help")}`,
    ].join("\n\n");
  const options = usage.options.map((option): Row => {
    const { short, value, help } = optionOf(usage, option);
    return [`${short === undefined ? "   " : `-${short},`} --${option}${value === undefined ? "" : ` ${value}`}`, help];
  });
  // Options come before the command for a container.
  const rest = options.length === 0 ? afterName(usage) : afterName(usage).replace(/(?= \[-- )|$/, " [OPTIONS]");
  const longer = usages.filter((each) => each.name.startsWith(`${usage.name} `));
  return [
    wrap(usage.summary),
    `  ${commandLineOf(name, rest.trim())}`,
    columns([...options, ["-h, --help", "show this"]]),
    ...longer.map(({ subcommand }) => `See also: ${commandLineOf(name, `${subcommand} --help`)}`),
  ].join("\n\n");
}

function columns(rows: readonly Row[], width = Math.max(...rows.map(([term]) => term.length))): string {
  return rows.map(([term, text]) => `  ${term.padEnd(width)}  ${wrap(text, width + 4)}`).join("\n");
}

/** Wraps a string that starts in the column `indent` to the width of the screen. */
function wrap(text: string, indent = 0): string {
  const lines = text.match(new RegExp(`\\S.{0,${screenColumns - indent - 1}}(?= |$)|\\S+`, "g")) ?? [];
  return lines.join(`\n${" ".repeat(indent)}`);
}
