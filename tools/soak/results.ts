import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { attempt } from "../../src/plan/util/index.ts";
import { writeAtomically } from "../../src/system/files.ts";
import { idOf, soakFiles } from "./files.ts";

/** From the checkout's root. Only the runner writes this file. */
export const resultsFile = "test/soak/results.json";

/** Hashes of the working tree, so they also hold for uncommitted changes, and after a rebase. */
const fingerprintSchema = z.object({
  /** Of the code that the file tests. */
  subject: z.string(),
  /** Of the file, its support, and the fixtures and pages that it uses. */
  test: z.string(),
});

const resultSchema = fingerprintSchema.extend({
  verdict: z.enum(["passed", "failed", "skipped"]),
  /** It ends with `-dirty` if the run had changes that concern the file. */
  commit: z.string(),
  date: z.iso.date(),
  seconds: z.int(),
});

export type Fingerprint = z.infer<typeof fingerprintSchema>;

/** The latest whole run of one file. */
export type SoakResult = z.infer<typeof resultSchema>;

/** By the ID of the file. */
export type SoakResults = Readonly<Record<string, SoakResult>>;

/** The current fingerprint of each selected file, by its ID. */
type Fingerprints = Readonly<Record<string, Fingerprint>>;

/** Only a pass can be outdated. The order is that of a run: a lasting failure must not delay the other files. */
const states = ["no pass", "outdated", "SKIPPED", "FAILED", "passed"] as const;
type State = (typeof states)[number];

/** @throws if the file exists, but is damaged */
export function readResults(root: string): SoakResults {
  const path = join(root, resultsFile);
  if (!existsSync(path)) return {};
  const results = attempt(() => z.record(z.string(), resultSchema).parse(JSON.parse(readFileSync(path, "utf8"))));
  if (results === undefined)
    throw new Error(
      `${resultsFile} is damaged; after a merge, keep either side of each conflict, or else: git checkout HEAD -- ${resultsFile}`,
    );
  return results;
}

/** Replaces the result of one file, and drops those of deleted files. */
export function recordResult(root: string, id: string, result: SoakResult): void {
  const results = { ...readResults(root), [id]: resultSchema.parse(result) };
  const ids = soakFiles(root).map(idOf).sort();
  const kept = ids.flatMap((each) => (results[each] === undefined ? [] : [[each, results[each]] as const]));
  writeAtomically(join(root, resultsFile), `${JSON.stringify(Object.fromEntries(kept), undefined, 2)}\n`);
}

export function verdictOf(counts: Readonly<Record<SoakResult["verdict"], number>>): SoakResult["verdict"] {
  if (counts.failed > 0) return "failed";
  return counts.skipped > 0 || counts.passed === 0 ? "skipped" : "passed";
}

function stateOf(result: SoakResult | undefined, now: Fingerprint | undefined): State {
  if (result === undefined) return "no pass";
  if (result.verdict !== "passed") return result.verdict === "failed" ? "FAILED" : "SKIPPED";
  return result.subject === now?.subject && result.test === now.test ? "passed" : "outdated";
}

const filesIn = (state: State, files: Fingerprints, results: SoakResults): string[] =>
  Object.keys(files).filter((id) => stateOf(results[id], files[id]) === state);

/** The files to run, in that order. @param isForced whether to run a file that has passed with the current code */
export function filesToRun(files: Fingerprints, results: SoakResults, isForced: (id: string) => boolean): string[] {
  return states.flatMap((state) => filesIn(state, files, results).filter((id) => state !== "passed" || isForced(id)));
}

/** A line for each file, and the totals. */
export function resultLines(files: Fingerprints, results: SoakResults): string[] {
  const lines = Object.entries(files).map(([id, now]) => {
    const result = results[id];
    const run = result === undefined ? "" : `${String(result.seconds).padStart(5)} s  ${result.date}  ${result.commit}`;
    return `${stateOf(result, now).padEnd(8)} ${run.padEnd(35)}  ${id}`;
  });
  const count = (...some: State[]): number => some.flatMap((state) => filesIn(state, files, results)).length;
  return [
    ...lines,
    "",
    `${count("passed")} passed with this code, ${count("outdated")} outdated by a change, ${count("no pass", "SKIPPED", "FAILED")} without a recorded pass`,
  ];
}
