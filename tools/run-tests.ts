import { spawn } from "node:child_process";
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setPriority, tmpdir } from "node:os";
import { join, relative } from "node:path";
import { readStart } from "../test/e2e/support/quorum.ts";
import { startDevStack, prepare, wholeRun } from "../test/e2e/support/setup.ts";
import { stopLocal } from "../src/local/cluster.ts";
import { inTemporaryDirectory } from "../src/system/files.ts";
import { ensureDir, stateDir } from "../src/system/paths.ts";
import { refuseIfInterrupted } from "../src/system/process.ts";
import { git } from "./package/version.ts";
import { readResults, remainingFiles, runFiles, soakReport, type SoakResult } from "./soak-run.ts";

interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

interface Report {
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
      readonly failureMessages: readonly string[];
    }[];
  }[];
  readonly numPassedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
}

const root = join(import.meta.dirname, "..");

/** A test file or a setup step, and its duration in milliseconds. */
interface Taken {
  readonly what: string;
  readonly millis: number;
}

/** How many of the slowest are listed at the end. */
const listed = 10;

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
async function runProject(
  project: string,
  directory: string,
  extra: readonly string[],
  inBackground: boolean,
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
  // Some soak files need what only some machines have; the suite lists them as skipped.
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

/** Waits for all, so that none is left running. @throws the first failure */
async function allEnded(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === "rejected") throw result.reason;
}

/** The slowest items, one per line. */
function slowest(taken: readonly Taken[]): string {
  const longest = [...taken].sort((a, b) => b.millis - a.millis).slice(0, listed);
  return longest.map(({ what, millis }) => `${(millis / 1000).toFixed(1).padStart(7)} s  ${what}`).join("\n");
}

/** The vitest projects of one way to run the tests. */
interface Suite {
  /** They run one at a time, as they share the cluster of stack dev. */
  readonly onClusters: readonly string[];
  /** They use the time in which the others wait. */
  readonly withoutCluster: readonly string[];
  /** Removes the local hosts. */
  readonly last?: string;
}

const stories = { onClusters: ["apps", "parts", "changes"], last: "end" };

const suites: Readonly<Record<string, Suite>> = {
  unit: { onClusters: [], withoutCluster: ["unit"] },
  integration: { onClusters: [], withoutCluster: ["integration"] },
  cluster: { ...stories, withoutCluster: [] },
  e2e: { ...stories, withoutCluster: ["integration"] },
  all: { ...stories, withoutCluster: ["integration", "unit"] },
  soak: { onClusters: ["soak"], withoutCluster: [] },
};

const soakOptions = ["--restart", "--list"];

async function runSoakFile(file: string): Promise<SoakResult> {
  const commit = (await git(root, "rev-parse", "--short=8", "HEAD")) ?? "";
  const startedAt = performance.now();
  const { passed, failed, skipped, failures } = await inTemporaryDirectory(
    join(tmpdir(), "quorum-test-"),
    (directory) => runProject("soak", directory, [file], false),
  );
  return { passed, failed, skipped, failures, commit, seconds: (performance.now() - startedAt) / 1000 };
}

/** `npm run test:soak`: continues an unfinished suite, or starts a new one. Named files run whatever their last result. */
async function runSoak(argv: readonly string[]): Promise<number> {
  const names = argv.filter((word) => !soakOptions.includes(word));
  const all = globSync("test/soak/**/*.test.ts", { cwd: root }).sort();
  const files = all.filter((file) => names.length === 0 || names.some((name) => join(root, file).includes(join(name))));
  if (files.length === 0) throw new Error(`no file of test/soak matches ${names.join(" or ")}`);
  const resultsPath = join(ensureDir(stateDir), "soak-results.json");
  const remaining = () => (names.length > 0 ? files : remainingFiles(files, readResults(resultsPath)));
  let stopped = false;
  if (!argv.includes("--list")) {
    if (argv.includes("--restart") || remaining().length === 0) rmSync(resultsPath, { force: true });
    try {
      await prepare();
      await runFiles(remaining(), {
        resultsPath,
        refuseIfInterrupted,
        startCluster: startDevStack,
        stopCluster: stopLocal,
        runFile: runSoakFile,
      });
    } catch (error) {
      stopped = true;
      console.error((error as Error).message);
    }
  }
  const { text, success } = soakReport(files, readResults(resultsPath));
  console.log(text);
  return success && !stopped ? 0 : 1;
}

/** `npm test -- [SUITE] [arguments of vitest]`; without a suite, the unit tests. */
export async function main(argv: string[]): Promise<number> {
  const namesSuite = /^\w+$/.test(argv[0] ?? "");
  const [name = "", ...rest] = namesSuite ? argv : ["unit", ...argv];
  const suite = suites[name];
  if (suite === undefined)
    throw new Error(
      `test is asked for "${name}", but it knows ${Object.keys(suites).join(", ")}; name one of them or none`,
    );
  // Hundreds of Go processes live for a second here: more memory is cheaper than garbage collection, a quarter of their
  // work.
  process.env["GOGC"] ??= "400";
  // An option of vitest can select a part of a file, so such a run is not recorded.
  if (name === "soak" && rest.every((word) => !word.startsWith("-") || soakOptions.includes(word)))
    return runSoak(rest);
  const directory = mkdtempSync(join(tmpdir(), "quorum-test-"));
  const total: Counts = { passed: 0, failed: 0, skipped: 0 };
  const taken: Taken[] = [];
  const failed: string[] = [];
  // Coverage slows the run, so only `npm run test:unit` has it.
  const extra = namesSuite && name === "unit" && rest.length === 0 ? ["--coverage"] : rest;
  const run = async (project: string, inBackground: boolean) => {
    const counts = await runProject(project, directory, extra, inBackground);
    for (const key of ["passed", "failed", "skipped"] as const) total[key] += counts[key];
    taken.push(...counts.taken);
    failed.push(...counts.failures);
    if (project === "unit" && rest.length === 0 && counts.skipped > 0) {
      total.failed++;
      failed.push("  unit: skipped tests; those that cannot run on every machine belong in *.integration.test.ts");
    }
  };
  const timed = async (what: string, work: () => Promise<void>) => {
    const startedAt = performance.now();
    await work();
    taken.push({ what, millis: performance.now() - startedAt });
  };
  const runInOrder = async (projects: readonly string[], inBackground: boolean) => {
    for (const project of projects) await run(project, inBackground);
  };
  try {
    if (suite.onClusters.length === 0) await runInOrder(suite.withoutCluster, false);
    else {
      // This comes first, since integration tests check generated files with binaries that are built for the cluster
      // (kubeadm, promtool).
      await timed("building programs", prepare);
      // Alone: a first start leaves no CPU time for tests.
      await timed("npm start", startDevStack);
      await allEnded([runInOrder(suite.onClusters, false), runInOrder(suite.withoutCluster, true)]);
      // Integration tests run services in the directory that the last project removes.
      // Hosts that ran before the tests are kept: that project would skip its only test, and so count as failed.
      if (suite.last !== undefined && !readStart().wasRunning) await run(suite.last, false);
    }
  } catch (error) {
    total.failed++;
    failed.push(`  ${(error as Error).message}`);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  if (taken.length > listed) console.log(`\nWhat took longest:\n${slowest(taken)}\n`);
  // Each project's own output is far above, and a log might be truncated.
  if (failed.length > 0) console.log(`What failed:\n${failed.join("\n")}\n`);
  console.log(`${total.passed} passed, ${total.failed} failed${total.skipped > 0 ? `, ${total.skipped} skipped` : ""}`);
  return total.failed === 0 && total.passed > 0 ? 0 : 1;
}
