import { parseArgs } from "node:util";
import type { Command, Declaration } from "../command-table.ts";
import { type OptionName, type OptionSpec, optionTable } from "./option-table.ts";

/** Something that can be run: a command without subcommands, or a subcommand with what it inherits. */
export interface Usage extends Declaration {
  /** The whole name, such as `backup run etcd`. */
  readonly name: string;
  /** The name without its first word; empty for a command. */
  readonly subcommand: string;
}

export function usagesOf(name: string, command: Command): Usage[] {
  if (command.subcommands === undefined) return [{ ...command, name, subcommand: "" }];
  return Object.entries(command.subcommands).map(([subcommand, declared]) => ({
    ignores: command.ignores ?? [],
    ...declared,
    name: `${name} ${subcommand}`,
    subcommand,
    options: [...command.options, ...declared.options],
    meanings: { ...command.meanings, ...declared.meanings },
  }));
}

export const subcommandWords = ({ name }: Usage): string[] => name.split(" ").slice(1);

/** The usage with the longest subcommand that these positional arguments start with. */
export function findUsage(usages: readonly Usage[], words: readonly string[]): Usage | undefined {
  return usages
    .filter((usage) => subcommandWords(usage).every((word, index) => word === words[index]))
    .sort((a, b) => b.name.length - a.name.length)[0];
}

/** The positional arguments of a command line that may have mistakes. */
export const positionalsOf = (argv: readonly string[]): string[] =>
  parseArgs({ args: [...argv], options: optionTable, strict: false }).positionals;

export const synopsisOf = (usage: Usage): string => [usage.name, ...(usage.arguments ?? [])].join(" ");

export const optionOf = ({ meanings }: Usage, name: OptionName): OptionSpec => ({
  ...optionTable[name],
  ...meanings?.[name],
});

/** The words of a placeholder that are typed as they are, such as `all` in `SERVICE/VOLUME|all`. */
export const literalsOf = (placeholder = ""): string[] =>
  placeholder.split("|").filter((word) => /^[a-z][a-z-]*$/.test(word));

export const isPath = (placeholder = ""): boolean => /\b(FILE|DIR|PATH)\b/.test(placeholder);
