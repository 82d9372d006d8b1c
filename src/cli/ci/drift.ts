import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { list } from "../../plan/util/index.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { ensureDir, projectRoot, stateDir } from "../../system/paths.ts";
import { withRevision } from "../diff/base.ts";
import { launcherOf } from "../diff/render-checkout.ts";
import { stackNameOf } from "../options/choose-stack.ts";
import { type Options, readWords } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { readReleases } from "../../operations/records/release-store.ts";
import { flagsOf, runQuorum, stacksOf } from "./run-quorum.ts";
import { reachCluster } from "../../operations/stack/reach-cluster.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";

/** `npx quorum drift STACK…`: previews each stack as of the commit that it runs, as a change that waits for its approval is no drift. */
export async function drift(argv: string[]): Promise<number> {
  const { words, options } = readWords("drift", argv);
  const stacks = stacksOf("drift", words);
  const failed: string[] = [];
  for (const stack of stacks) {
    const code = await previewDeployed(stack, options).catch((error: unknown) => {
      if (error instanceof Interrupted) throw error;
      printToStderr(`stack ${stack}: ${describeFailure(error, false)}`);
      return 1;
    });
    if (code !== 0) failed.push(stack);
  }
  printLine(
    failed.length === 0
      ? `no drift in ${list(stacks)}`
      : `${list(failed)}: differs from what was deployed, or was not compared; see above`,
  );
  return failed.length === 0 ? 0 : 1;
}

async function previewDeployed(stack: string, options: Options): Promise<number> {
  const name = stackNameOf(stack);
  const { engine } = options;
  const run = { options, stack: new Stack({ stack: name, fullStack: stack }), log: printToStderr };
  const opened = (await reachCluster(run, { mustKnow: true })) ? await openStackCluster(run.stack) : undefined;
  const releases =
    opened === undefined ? [] : await readReleases(opened.kubectl, { stack: name, owner: opened.config.owner });
  const { commit } = releases.find(({ result }) => result === "deployed") ?? {};
  const args = ["preview", "--expect-no-changes", ...flagsOf({ stack, "images-from": name, engine })];
  if (commit === undefined || commit.endsWith("-dirty")) {
    printToStderr(`stack ${name} has no release of a commit, so it is compared with the files here`);
    return (await runQuorum(args, { showsOutput: true })).code;
  }
  return withRevision(projectRoot, commit, async (checkout) => {
    const launcher = await launcherOf(checkout, { root: projectRoot, log: printToStderr });
    // Its secrets, kubeconfigs and state.
    symlinkSync(ensureDir(stateDir), join(checkout.directory, ".quorum"), "junction");
    return (await runQuorum(args, { launcher, cwd: checkout.directory, showsOutput: true })).code;
  });
}
