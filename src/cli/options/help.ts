import type { Command } from "../command-table.ts";
import { optionLine } from "./option-table.ts";

/** All commands with their summaries. */
export function commandList(commands: Readonly<Record<string, Command>>): string {
  return columns(Object.entries(commands).map(([name, { summary }]) => [name, summary]));
}

/** A command as users type it. */
export function commandLineOf(name: string, rest: string): string {
  const npm = name === "start" || name === "test" ? `npm ${name}` : `npm run ${name}`;
  return rest === "" ? npm : `${npm} -- ${rest}`;
}

/** The help text of one command: its usage, and each of its options. */
export function helpOf(name: string, { summary, words = [""], options }: Command): string {
  const calls = words.map((word) => {
    const rest = [word, options.length > 0 ? "[OPTIONS]" : ""].filter((part) => part !== "").join(" ");
    return `  ${commandLineOf(name, rest)}`;
  });
  const lines = [...options.map((option) => optionLine(option, name)), ["-h, --help", "show this"] as const];
  return `${summary}\n\n${calls.join("\n")}\n\n${columns(lines)}`;
}

function columns(rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([first]) => first.length));
  return rows.map(([first, second]) => `  ${first.padEnd(width)}  ${second}`).join("\n");
}
