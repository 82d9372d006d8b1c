import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { didYouMean, list } from "../../plan/util/index.ts";
import { projectRoot } from "../../system/paths.ts";
import type { Command } from "../command-table.ts";
import { printToStderr } from "../../system/output.ts";
import { type OptionName, optionTable } from "./option-table.ts";
import {
  findUsage,
  isPath,
  literalsOf,
  optionOf,
  positionalsOf,
  subcommandWords,
  synopsisOf,
  type Usage,
  usagesOf,
} from "./usages.ts";
import { resolveUserPath } from "../../system/user-path.ts";

/** The value of each option that was given, as its row in the table declares it. */
export type Values = ReturnType<typeof parseArgs<{ options: typeof optionTable }>>["values"];

/**
 * Checks a command line against the declaration of its command or subcommand. What that ignores is left out, with a warning.
 *
 * @throws with the first argument or option that is missing or not allowed
 */
export function parseArguments(
  name: string,
  command: Command,
  argv: readonly string[],
): { readonly usage: Usage; readonly values: Values; readonly words: readonly string[] } {
  const [usages, words] = [usagesOf(name, command), positionalsOf(argv)];
  const usage = findUsage(usages, words) ?? refuseSubcommand(name, usages, words[0]);
  // Options come first, as the value of an unknown one looks like a positional argument.
  const values = readValues(usage, [...argv]);
  return { usage, values, words: readPositionals(usage, words.slice(subcommandWords(usage).length)) };
}

function refuseSubcommand(name: string, usages: readonly Usage[], word: string | undefined): never {
  const known = [...new Set(usages.flatMap((usage) => subcommandWords(usage).slice(0, 1)))];
  if (word === undefined) throw new Error(`${name} needs a subcommand: ${list(known, "or")}`);
  const nearest = didYouMean(word, known);
  const fix = nearest === undefined ? `use ${list(known, "or")}` : `did you mean ${name} ${nearest}?`;
  throw new Error(`"${word}" is not a subcommand of ${name}; ${fix}`);
}

function readValues(usage: Usage, args: string[]): Values {
  for (const token of parseArgs({ args, options: optionTable, strict: false, tokens: true }).tokens) {
    if (token.kind !== "option" || usage.options.includes(token.name as OptionName)) continue;
    const isKnown = Object.hasOwn(optionTable, token.name);
    if (!isKnown || usage.ignores?.includes(token.name as OptionName) !== true) {
      const fix = separatorFix(usage, args.slice(0, token.index)) ?? optionFix(usage, token.name);
      throw new Error(`${token.rawName} is not an option${isKnown ? ` of ${usage.name}` : ""}; ${fix}`);
    }
    printToStderr(`warning: ${usage.name} ignores ${token.rawName}; remove it`);
  }
  const values = parseStrictly(usage, args);
  const used = usage.options.flatMap((name) => {
    const [given, { value: placeholder }] = [values[name], optionOf(usage, name)];
    if (given === undefined) return [];
    if (typeof given === "boolean" || !isPath(placeholder)) return [[name, given]];
    const resolve = (path: string) => (["", ...literalsOf(placeholder)].includes(path) ? path : resolveUserPath(path));
    return [[name, typeof given === "string" ? resolve(given) : given.map(resolve)]];
  });
  return Object.fromEntries(used) as Values;
}

/** @throws if an option lacks its value, or has one that it does not take */
function parseStrictly(usage: Usage, args: string[]): Values {
  try {
    return parseArgs({ args, options: optionTable, allowPositionals: true }).values;
  } catch (error) {
    const [reason = ""] = (error as Error).message.split(/\.?\n/);
    throw new Error(`${reason}; ${allowedOptions(usage)}`, { cause: error });
  }
}

/** An option after the first word of a command for a container is probably meant for that command. */
function separatorFix(usage: Usage, earlier: readonly string[]): string | undefined {
  const [service, program] = positionalsOf(earlier);
  if (program === undefined || usage.arguments?.includes("[-- COMMAND…]") !== true) return undefined;
  return `if it is one of your command, put -- before that: ${usage.name} ${service ?? ""} -- ${program} …`;
}

function optionFix(usage: Usage, typed: string): string {
  if (/^dry-?run$/i.test(typed))
    return usage.dryRun ?? (usage.options.includes("show") ? "did you mean --show?" : `${usage.name} has no dry run`);
  const nearest = Object.hasOwn(optionTable, typed) ? undefined : didYouMean(typed, usage.options);
  return nearest === undefined ? allowedOptions(usage) : `did you mean --${nearest}?`;
}

const allowedOptions = ({ name, options }: Usage): string =>
  options.length > 0 ? `${name} takes --${options.join(", --")}` : `${name} takes no options`;

function readPositionals(usage: Usage, words: readonly string[]): readonly string[] {
  const { name, arguments: declared = [], ignores = [] } = usage;
  // A command checks a list itself, as it can name the stack's services or hosts.
  if (declared.some((placeholder) => placeholder.includes("…"))) return words;
  for (const [index, placeholder] of declared.entries()) {
    const [word, choices] = [words[index], literalsOf(placeholder)];
    // An unset variable of a script must not select everything.
    if (word === "" || (word === undefined && !placeholder.startsWith("[")))
      throw new Error(`an argument is ${word === "" ? "empty" : "missing"}; usage: ${synopsisOf(usage)}`);
    if (word !== undefined && choices.join("|") === placeholder && !choices.includes(word))
      throw new Error(`${name} does not take "${word}"; use ${list(choices, "or")}`);
  }
  for (const word of words.slice(declared.length)) {
    if (!ignores.includes("arguments")) throw new Error(`"${word}" is not expected; ${surplusFix(usage, word)}`);
    printToStderr(`warning: ${name} ignores "${word}"; ${surplusFix(usage, word)}`);
  }
  return words.slice(0, declared.length);
}

function surplusFix(usage: Usage, word: string): string {
  // Word processors replace two hyphens with a dash, and users copy commands from there.
  if (/^[\u2010-\u2015\u2212]/.test(word)) return "it starts with a dash character; type two hyphens";
  if (usage.options.includes("stack") && existsSync(join(projectRoot, `Pulumi.${word}.yaml`)))
    return `to choose that stack, use --stack ${word}`;
  return usage.arguments === undefined ? allowedOptions(usage) : `usage: ${synopsisOf(usage)}`;
}
