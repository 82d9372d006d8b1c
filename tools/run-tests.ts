import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readStart } from "../test/e2e/support/quorum.ts";
import { startDevStack, prepare } from "../test/e2e/support/setup.ts";
import { type Counts, runProject, type Taken } from "./run-project.ts";

/** How many of the slowest are listed at the end. */
const listed = 10;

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
};

/** `npm test -- [SUITE] [arguments of vitest]`; without a suite, the unit tests. */
export async function main(argv: string[]): Promise<number> {
  const namesSuite = /^\w+$/.test(argv[0] ?? "");
  const [name = "", ...rest] = namesSuite ? argv : ["unit", ...argv];
  // Hundreds of Go processes live for a second here: more memory is cheaper than garbage collection, a quarter of their
  // work.
  process.env["GOGC"] ??= "400";
  if (name === "soak") return (await import("./soak/main.ts")).runSoak(rest);
  const suite = suites[name];
  if (suite === undefined)
    throw new Error(
      `test is asked for "${name}", but it knows ${Object.keys(suites).join(", ")}, soak; name one of them or none`,
    );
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
