import { basename } from "node:path";
import { InputError, list } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { LoadError } from "../runtime/load-program.ts";
import type { Skip } from "../runtime/monitor.ts";
import { isolated } from "../runtime/run-program.ts";
import type { Session } from "./session.ts";

/** A program has failed in a render, but may well run under the Pulumi CLI. The message is a clause that says why. */
export class NeedsPulumi extends Error {}

/** A render of the user's program. */
interface OfflineRun<Result> {
  readonly result: Result;
  /** The resources and calls that only the Pulumi CLI supports. */
  readonly skipped: readonly string[];
  /** Those of them that read something. Their outputs are unknown, but their promises resolve to nothing. */
  readonly lookups: readonly string[];
}

/** More names would drown out the command's own output. */
const shownNames = 5;

export function someNames(all: readonly string[]): string {
  const names = [...new Set(all)];
  const more = names.length > shownNames ? [`${names.length - shownNames} more`] : [];
  return list([...names.slice(0, shownNames), ...more]);
}

export const lookupNote = (lookups: readonly string[]): string =>
  `only Pulumi can look up ${someNames(lookups)}, so a value that the program awaits from there is missing or wrong here, such as the text "undefined"`;

/**
 * Renders the user's program with `run`.
 *
 * @throws NeedsPulumi if it cannot be loaded, or fails after a lookup. A mistake in the configuration is thrown as it is
 */
export async function runWithoutPulumi<Result>(
  { program, log }: Pick<Session, "program" | "log">,
  run: (skip: Skip) => Promise<Result>,
): Promise<OfflineRun<Result>> {
  const [skipped, lookups]: [string[], string[]] = [[], []];
  const skip: Skip = (what, isLookup) => {
    skipped.push(what);
    if (isLookup === true) lookups.push(what);
  };
  try {
    return { result: await isolated(() => run(skip)), skipped, lookups };
  } catch (error) {
    if (!(error instanceof Error) || error instanceof Interrupted || error instanceof NeedsPulumi) throw error;
    const name = typeof program === "string" ? basename(program) : "the program";
    const [reason = ""] = error.message.split(/\n|; /);
    if (error instanceof LoadError) throw new NeedsPulumi(`quorum cannot load ${name} (${reason})`, { cause: error });
    if (lookups.length === 0) throw error;
    if (error instanceof InputError) {
      log(`warning: ${lookupNote(lookups)}`);
      throw error;
    }
    const text = `${name} fails without ${someNames(lookups)}, which only Pulumi can look up (${reason})`;
    throw new NeedsPulumi(text, { cause: error });
  }
}

/**
 * The same for a render that is deployed, which must not lack what the program adds.
 *
 * @param fix what the user can do instead
 */
export async function runToDeploy<Result>(
  session: Pick<Session, "config" | "program" | "log">,
  run: (skip: Skip) => Promise<Result>,
  fix = "deploy it with pulumi up or npx quorum up, or use a program that only passes plain values to deploy()",
): Promise<OfflineRun<Result>> {
  try {
    return await runWithoutPulumi(session, run);
  } catch (error) {
    if (!(error instanceof NeedsPulumi)) throw error;
    const text = `this command needs a complete render of stack ${session.config.stack}, but ${error.message}; ${fix}`;
    throw new Error(text, { cause: error });
  }
}
