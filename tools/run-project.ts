import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { setPriority } from "node:os";
import { join, relative } from "node:path";
import { wholeRun } from "../test/e2e/support/setup.ts";

export interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

/** What vitest writes to `PROJECT.json` in the directory of a run. */
export interface Report {
  readonly success: boolean;
  readonly testResults: readonly {
    readonly name: string;
    readonly startTime: number;
    readonly endTime: number;
    readonly status: string;
    /** Why the file itself did not load. */
    readonly message: string;
    readonly assertionResults: readonly {
      readonly status: string;
      readonly fullName: string;
      /** In milliseconds. */
      readonly duration?: number;
      readonly failureMessages: readonly string[];
    }[];
  }[];
  readonly numPassedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
}

const root = join(import.meta.dirname, "..");

/** A test file or a setup step, and its duration in milliseconds. */
export interface Taken {
  readonly what: string;
  readonly millis: number;
}

/**
 * A line for each failed test and each file that did not load, with the first line of the reason; one line for the
 * whole run if it failed with an error outside its tests.
 */
function failures(project: string, code: number, { success, numPassedTests, testResults }: Report): string[] {
  const lines = testResults.flatMap(({ name, status, message, assertionResults }) => {
    const failed = assertionResults
      .filter((test) => test.status === "failed")
      .map(({ fullName, failureMessages: [why = ""] }) => ({ what: ` > ${fullName}`, why }));
    const all = failed.length === 0 && status === "failed" ? [{ what: "", why: message }] : failed;
    return all.map(({ what, why }) => `  ${relative(root, name)}${what}: ${why.split("\n", 1)[0] ?? ""}`);
  });
  if (lines.length > 0 || (code === 0 && success && numPassedTests > 0)) return lines;
  return [
    `  ${project}: ${numPassedTests === 0 ? "ran no test" : "an error outside of its tests"}; its output above has the details`,
  ];
}

/** Lowers the CPU priority of a process. @param pid a session leader */
function lowerPriority(pid: number): void {
  setPriority(pid, 10);
  // With autogroups, Linux divides CPU time between sessions first, so a priority counts only within one.
  const session = `/proc/${pid}/autogroup`;
  if (existsSync(session)) writeFileSync(session, "10");
}

/**
 * Runs one vitest project and counts its tests. A project that could not run at all counts as one failure.
 *
 * @param inBackground buffers its output until it ends, because another project prints in the meantime
 */
export async function runProject(
  project: string,
  directory: string,
  extra: readonly string[],
  inBackground: boolean,
  variables: Readonly<Record<string, string>> = {},
): Promise<Counts & { readonly taken: readonly Taken[]; readonly failures: readonly string[] }> {
  const reportFile = join(directory, `${project}.json`);
  const args = [
    join(root, "node_modules", "vitest", "vitest.mjs"),
    ...["run", "--project", project, "--reporter", "default", "--reporter", "json", `--outputFile=${reportFile}`],
    // Named files are in one or two projects, and the others have nothing to run; a run without any test fails as a
    // whole.
    ...(extra.length > 0 ? ["--passWithNoTests"] : []),
    ...extra,
  ];
  const startedAt = Date.now();
  const code = await new Promise<number>((resolve, reject) => {
    const buffered: Buffer[] = [];
    const output = inBackground ? "pipe" : "inherit";
    const covered = extra.includes("--coverage");
    const env = {
      ...process.env,
      ...variables,
      [wholeRun]: "1",
      // V8's coverage is less precise for code from the compile cache.
      ...(covered ? { NODE_DISABLE_COMPILE_CACHE: "1" } : {}),
    };
    // Requests to clusters have timeouts; other tests use only the CPU time that the clusters leave.
    const child = spawn(process.execPath, args, {
      cwd: root,
      env,
      stdio: ["ignore", output, output],
      detached: inBackground,
    });
    if (inBackground && child.pid !== undefined) lowerPriority(child.pid);
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", (part: Buffer) => buffered.push(part));
    const pass = (signal: NodeJS.Signals) => child.kill(signal);
    process.once("SIGINT", pass).once("SIGTERM", pass);
    child.once("error", reject);
    child.once("close", (exitCode) => {
      process.off("SIGINT", pass).off("SIGTERM", pass);
      process.stdout.write(Buffer.concat(buffered));
      resolve(exitCode ?? 1);
    });
  });
  let report: Report;
  try {
    report = JSON.parse(readFileSync(reportFile, "utf8")) as Report;
  } catch {
    return { passed: 0, failed: 1, skipped: 0, taken: [], failures: [`  ${project}: ended without a report`] };
  }
  const isEmpty = extra.length > 0 && code === 0 && report.testResults.length === 0;
  // The soak runner has a verdict of its own for skipped tests.
  const isSkipped = project === "soak" && code === 0 && report.success && report.numPendingTests > 0;
  const failed = isEmpty || isSkipped ? [] : failures(project, code, report);
  // A file whose tests are all skipped has the time at which vitest itself started.
  const lived = report.testResults.filter(({ startTime, endTime }) => endTime > startTime);
  const firstTest = Math.min(Date.now(), ...lived.map(({ startTime }) => startTime));
  return {
    passed: report.numPassedTests,
    failed: failed.length,
    skipped: report.numPendingTests + report.numTodoTests,
    failures: failed,
    taken: [
      { what: `before the first test of ${project}`, millis: firstTest - startedAt },
      ...report.testResults.map(({ name, startTime, endTime }) => ({
        what: relative(root, name),
        millis: endTime - startTime,
      })),
    ],
  };
}
