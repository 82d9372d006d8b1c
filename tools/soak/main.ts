import { globSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stopLocal } from "../../src/local/cluster.ts";
import { inTemporaryDirectory } from "../../src/system/files.ts";
import { ensureDir, packageRoot as root, stateDir } from "../../src/system/paths.ts";
import { refuseIfInterrupted } from "../../src/system/process.ts";
import { prepare, startDevStack } from "../../test/e2e/support/setup.ts";
import { git } from "../package/version.ts";
import { runProject } from "../run-project.ts";
import { readResults, remainingFiles, runFiles, soakReport, type SoakResult } from "./results.ts";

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
export async function runSoak(argv: readonly string[]): Promise<number> {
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
