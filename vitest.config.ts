import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const storyFiles = (...names: string[]) => names.map((name) => `test/e2e/${name}.test.ts`);

/** End-to-end tests of stack dev's services, from a user's perspective. They restart pods, but do not change the stack. */
const appStories = storyFiles("start", "jobs", "app");
/** Tests with additional stacks, which would take CPU from the tests that measure an app under load. */
const stackStories = storyFiles("readme", "database-recovery");
/** The server comes last, when stack dev no longer needs the CPUs. */
const changeStories = [...stackStories, ...storyFiles("prometheus", "change", "faults", "dev", "down", "server")];
/** Removes all hosts on the machine, regardless of their owner, and the directory of the checkout's services. */
const lastStory = storyFiles("reset");
/** Tests of stack dev's components that must run in this order. */
const partStories = storyFiles("security", "logs", "queries", "dashboards", "otlp-metrics");

/** Integration tests that mostly wait for real processes: they run first, while the clusters need the CPUs. */
const waitingTests = [
  "components/programs/etcd-care/etcd-care",
  "data/dashboards/proof",
  "plan/monitoring/log-agent",
  ...["encryption", "host-steps", "member-functions"].map((name) => `plan/control-plane/${name}`),
].map((name) => `test/${name}.integration.test.ts`);

/**
 * Node loads these directories itself, once per worker; vitest would load them again after each `vi.resetModules()`, and
 * slow down every call between modules. Tests can only spy on prompts. Coverage only counts the modules that vitest loads.
 */
const loadedByNode = process.argv.includes("--coverage")
  ? []
  : ["components", "policy", "src/(config|local|oci|plan|system(?!/prompt))"].map(
      (folder) => new RegExp(`^${import.meta.dirname.replaceAll(/[^\w/]/g, ".")}/${folder}/`),
    );

const order = [...appStories, ...partStories, ...changeStories];

class StoryOrder extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification) => {
      const isFile = (name: string) => moduleId.endsWith(`/${name}`);
      return waitingTests.some(isFile) ? -2 : order.findIndex(isFile);
    };
    return Promise.resolve([...files].sort((a, b) => place(a) - place(b)));
  }
}

const integrationTests = ["test/**/*.integration.test.ts", "app/test/**/*.integration.test.ts"];

const withoutCluster = {
  // A test's context must never be one of the contributor's.
  env: { QUORUM_NOTHING_BUILT: "1", KUBECONFIG: "/dev/null" },
  globalSetup: ["test/support/commands/setup.ts"],
  setupFiles: ["test/support/seed.ts", "test/support/describe-processes.ts"],
  // A worker reuses its loaded modules for all of its files, which saves a quarter of the CPU time.
  isolate: false,
  // Commands make much short-lived garbage, and V8 would compile their rarely used functions again after each full collection.
  execArgv: ["--min-semi-space-size=64", "--max-semi-space-size=64", "--no-flush-bytecode"],
  server: { deps: { external: loadedByNode } },
  // These tests get the CPU time that the clusters leave, a tenth on a slow machine: the timeout only ends hanging tests.
  testTimeout: 1_200_000,
  hookTimeout: 1_200_000,
};

const onCluster = {
  globalSetup: ["test/e2e/support/setup.ts"],
  setupFiles: ["test/e2e/support/describe-cluster.ts"],
  fileParallelism: false,
  testTimeout: 180_000,
  hookTimeout: 180_000,
  // Show differences in full: the cluster is gone by the time someone reads the failure.
  chaiConfig: { truncateThreshold: 0 },
};

export default defineConfig({
  test: {
    // Two cores: more workers than that only wait for each other.
    maxWorkers: 2,
    sequence: { sequencer: StoryOrder },
    // Hide the program's messages to users, which each of thousands of runs would repeat.
    onConsoleLog: (text) => !/^(info|warning): \[runtime\]/.test(text),
    coverage: {
      include: ["components/**/*.ts", "src/{config,plan,program}/**/*.ts"],
      reporter: ["text"],
    },
    projects: [
      {
        test: {
          name: "unit",
          include: ["test/**/*.test.ts", "app/test/**/*.test.ts"],
          exclude: ["test/e2e/**", "test/soak/**", ...integrationTests],
          ...withoutCluster,
          globalSetup: [...withoutCluster.globalSetup, "test/support/hide-programs.ts"],
        },
      },
      // Tests that need root, a built or installed program, or many processes, but no cluster.
      { test: { name: "integration", include: integrationTests, ...withoutCluster } },
      { test: { name: "apps", include: appStories, ...onCluster } },
      {
        test: {
          name: "parts",
          include: ["test/e2e/*.test.ts"],
          exclude: [...appStories, ...changeStories, ...lastStory],
          ...onCluster,
        },
      },
      { test: { name: "changes", include: changeStories, ...onCluster } },
      { test: { name: "end", include: lastStory, ...onCluster } },
      {
        test: {
          name: "soak",
          include: ["test/soak/**/*.test.ts"],
          ...onCluster,
          testTimeout: 1_800_000,
          hookTimeout: 1_800_000,
        },
      },
    ],
  },
});
