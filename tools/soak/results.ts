import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { z } from "zod";
import { attempt } from "../../src/plan/util/index.ts";

const resultSchema = z.object({
  passed: z.number(),
  failed: z.number(),
  skipped: z.number(),
  failures: z.array(z.string()).readonly(),
  seconds: z.number(),
  commit: z.string(),
});

/** The latest run of one file. */
export type SoakResult = z.infer<typeof resultSchema>;

/** By the path of the file. */
export type SoakResults = Readonly<Record<string, SoakResult>>;

/** @throws if the file exists, but is damaged */
export function readResults(path: string): SoakResults {
  if (!existsSync(path)) return {};
  const results = attempt(() => z.record(z.string(), resultSchema).parse(JSON.parse(readFileSync(path, "utf8"))));
  if (results === undefined) throw new Error(`${path} has no valid results; start again with --restart`);
  return results;
}

/** These files run whole control planes on hosts of their own. On two cores, stack dev beside them starves etcd. */
export const withoutDev = new Set(
  [
    ...["certificates", "earlier-release", "host-life", "host-loss-replace-renew", "kills-of-host-steps", "layouts"],
    ...["one-and-two-hosts-lost", "recover", "recover-one", "resize", "resize-etcd", "three-hosts", "upgrade", "year"],
  ].map((name) => `test/soak/${name}.test.ts`),
);

/** The files that have not run, then those that have failed: a lasting failure must not delay the others. */
export function remainingFiles(files: readonly string[], results: SoakResults): string[] {
  return [
    ...files.filter((file) => results[file] === undefined),
    ...files.filter((file) => (results[file]?.failed ?? 0) > 0),
  ];
}

export interface SoakRun {
  readonly resultsPath: string;
  /** Throws after Ctrl-C. */
  readonly refuseIfInterrupted: () => void;
  /** Called before the first file, as it also builds the tests' images, and whenever the cluster may have stopped since. */
  readonly startCluster: () => Promise<void>;
  readonly stopCluster: () => Promise<void>;
  readonly runFile: (file: string) => Promise<SoakResult>;
}

/** Runs files one at a time, and saves each result at once. An interrupted file gets none. */
export async function runFiles(files: readonly string[], run: SoakRun): Promise<void> {
  const results = { ...readResults(run.resultsPath) };
  let mayBeStopped = false;
  for (const [index, file] of files.entries()) {
    const usesDev = !withoutDev.has(file);
    if (index === 0 || (usesDev && mayBeStopped)) await run.startCluster();
    if (!usesDev) await run.stopCluster();
    run.refuseIfInterrupted();
    const result = await run.runFile(file);
    run.refuseIfInterrupted();
    results[file] = result;
    writeFileSync(`${run.resultsPath}.new`, JSON.stringify(results, undefined, 2));
    renameSync(`${run.resultsPath}.new`, run.resultsPath);
    mayBeStopped = !usesDev || result.failed > 0;
  }
}

function resultLine(file: string, result: SoakResult | undefined): string {
  if (result === undefined) return `${"not run".padEnd(27)}${file}`;
  const { passed, failed, skipped, seconds, commit } = result;
  const state = failed > 0 ? "FAILED" : passed > 0 ? "passed" : "skipped";
  const note = state !== "skipped" && skipped > 0 ? ` (${skipped} skipped)` : "";
  return `${state.padEnd(7)} ${seconds.toFixed(0).padStart(5)} s  ${commit.padEnd(8)}  ${file}${note}`;
}

/** A line for each file, the failures and the totals. It is a success only if every file has run. */
export function soakReport(files: readonly string[], results: SoakResults): { text: string; success: boolean } {
  const known = files.flatMap((file) => results[file] ?? []);
  const sum = (key: "passed" | "failed" | "skipped") => known.reduce((total, result) => total + result[key], 0);
  const failures = known.flatMap((result) => result.failures);
  const lines = [
    ...files.map((file) => resultLine(file, results[file])),
    ...(failures.length > 0 ? ["", "What failed:", ...failures] : []),
    "",
    `${known.length} of ${files.length} files have run`,
    `${sum("passed")} passed, ${sum("failed")} failed${sum("skipped") > 0 ? `, ${sum("skipped")} skipped` : ""}`,
  ];
  return { text: lines.join("\n"), success: remainingFiles(files, results).length === 0 && sum("passed") > 0 };
}
