import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Command, commands } from "../command-table.ts";
import { didYouMean, list } from "../../plan/util/index.ts";
import { projectRoot } from "../../system/paths.ts";
import { type Options, readWords } from "./options.ts";
import { isPlaceholder, optionsOfUsages, usagesWith } from "./usages.ts";

/** A command's verb, such as `run`, and its arguments. */
export interface VerbAndTarget {
  readonly verb: string;
  /** Empty for a verb without a target. */
  readonly target: string;
  /** The arguments after the target. */
  readonly rest: readonly string[];
  readonly options: Options;
}

/**
 * Parses the arguments of a command with verbs by the first of its usages that fits, such as `list` or `run NAME`.
 *
 * @throws with an argument that is missing, or an argument or an option that this usage would ignore
 */
export function readVerb(name: string, argv: readonly string[]): VerbAndTarget {
  const command = commands[name] as Command;
  const describe = (usages: readonly string[]) =>
    list(
      usages.map((usage) => `${name} ${usage}`),
      "or",
    );
  const all = usagesWith(command, []);
  const { words, options } = readWords(name, argv);
  const [verb, target = "", ...rest] = words;
  if (verb === undefined) throw new Error(`the operation is missing; ${describe(all)}`);
  const ofVerb = usagesWith(command, [verb]);
  if (ofVerb.length === 0) {
    const suggestion = didYouMean(
      verb,
      all.map((usage) => usage.replace(/ .*/, "")),
    );
    throw new Error(
      `"${verb}" is not an operation of ${name}; ${suggestion === undefined ? describe(all) : `did you mean ${name} ${suggestion}?`}`,
    );
  }
  // A command with few usages lists them all.
  const allowed = describe(all.length > 5 ? ofVerb : all);
  const [usage] = usagesWith(command, [verb, target]);
  if (usage === undefined) throw new Error(`${name} ${verb} does not take "${target}"; ${allowed}`);
  const parts = usage.split(" ");
  // An unset variable of a script must not select everything.
  if (words.includes("")) throw new Error(`an argument is empty; ${allowed}`);
  const extra = words[parts.length];
  if (extra !== undefined) {
    const isStack = command.options.includes("stack") && existsSync(join(projectRoot, `Pulumi.${extra}.yaml`));
    throw new Error(`"${extra}" is not expected; ${isStack ? `to choose that stack, use --stack ${extra}` : allowed}`);
  }
  const missing = parts.slice(words.length).find((part) => !part.startsWith("["));
  if (missing !== undefined) throw new Error(`${name} ${verb} needs a ${missing}; ${allowed}`);
  const title = [name, ...parts.filter((part) => !isPlaceholder(part))].join(" ");
  // This rejects the options of the other usages.
  readWords(title, argv, optionsOfUsages(command, [usage]));
  return { verb, target, rest, options };
}
