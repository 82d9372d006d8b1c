import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import { attempt } from "../../src/plan/util/index.ts";

const resultSchema = z.object({
  passed: z.number(),
  failed: z.number(),
  skipped: z.number(),
  failures: z.array(z.string()).readonly(),
  seconds: z.number(),
  commit: z.string(),
  /** Identifies the code that was tested, with its uncommitted changes. Earlier releases did not record it. */
  fingerprint: z.string().optional(),
});

/** The latest run of one file. */
export type SoakResult = z.infer<typeof resultSchema>;

/** By the path of the file. */
export type SoakResults = Readonly<Record<string, SoakResult>>;

/** The current fingerprint of each selected file, by its path. */
type Fingerprints = Readonly<Record<string, string>>;

type Verdict = "not run" | "outdated" | "FAILED" | "SKIPPED" | "passed";

/** @throws if the file exists, but is damaged */
export function readResults(path: string): SoakResults {
  if (!existsSync(path)) return {};
  const results = attempt(() => z.record(z.string(), resultSchema).parse(JSON.parse(readFileSync(path, "utf8"))));
  if (results === undefined) throw new Error(`${path} has no valid results; start again with --restart`);
  return results;
}

function verdictOf(result: SoakResult | undefined, fingerprint: string | undefined): Verdict {
  if (result === undefined) return "not run";
  if (result.fingerprint !== fingerprint) return "outdated";
  if (result.failed > 0) return "FAILED";
  return result.skipped > 0 || result.passed === 0 ? "SKIPPED" : "passed";
}

const filesWith = (files: Fingerprints, results: SoakResults, ...verdicts: Verdict[]): string[] =>
  verdicts.flatMap((verdict) => Object.keys(files).filter((file) => verdictOf(results[file], files[file]) === verdict));

/** The files that have not passed with the current code. Failed ones come last: a lasting failure must not delay the others. */
export function remainingFiles(files: Fingerprints, results: SoakResults): string[] {
  return filesWith(files, results, "not run", "outdated", "SKIPPED", "FAILED");
}

function resultLine(file: string, fingerprint: string, result: SoakResult | undefined): string {
  const run = result === undefined ? "" : `${result.seconds.toFixed(0).padStart(5)} s  ${result.commit}`;
  return `${verdictOf(result, fingerprint).padEnd(8)} ${run.padEnd(17)}  ${file}`;
}

/** A line for each file, the failures and the totals. A skipped file counts as one failure. */
export function soakReport(files: Fingerprints, results: SoakResults): string {
  const current = filesWith(files, results, "passed", "FAILED", "SKIPPED").flatMap((file) => results[file] ?? []);
  const sum = (key: "passed" | "skipped"): number => current.reduce((total, result) => total + result[key], 0);
  const failures = [
    ...current.flatMap((result) => result.failures),
    ...filesWith(files, results, "SKIPPED").map(
      (file) => `  ${file}: skipped tests, which is no pass; provide what they need`,
    ),
  ];
  return [
    ...Object.entries(files).map(([file, fingerprint]) => resultLine(file, fingerprint, results[file])),
    ...(failures.length > 0 ? ["", "What failed:", ...failures] : []),
    "",
    `${current.length} of ${Object.keys(files).length} files have run with this code`,
    `${sum("passed")} passed, ${failures.length} failed${sum("skipped") > 0 ? `, ${sum("skipped")} skipped` : ""}`,
  ].join("\n");
}
