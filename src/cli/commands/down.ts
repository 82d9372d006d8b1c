import { guardRemoval } from "../guard-removal.ts";
import { openEngine } from "../open-engine.ts";
import { dataLossPrompt } from "../options/data-loss-prompt.ts";
import { chooseCluster } from "../options/choose-cluster.ts";
import { readOptions } from "../options/options.ts";
import { removeReleases } from "../releases/remove-releases.ts";
import { showProgress } from "../progress/show-progress.ts";
import { guardEphemeral } from "../releases/ephemeral-guard.ts";
import { createRun, type Run, runSteps } from "../run.ts";
import { withoutClusterSecrets } from "../secrets/kept-secrets.ts";
import { printEngine } from "../steps.ts";
import { printLine } from "../output.ts";

/** `npx quorum down`: deletes all objects that a stack created, except for protected and retained ones. */
export async function down(argv: string[]): Promise<number> {
  const options = readOptions("down", argv);
  using _progress = showProgress(options);
  await runSteps(createRun(options, printLine, printLine), [
    chooseCluster,
    guardEphemeral,
    printEngine,
    destroy,
    removeReleases,
  ]);
  return 0;
}

async function destroy(run: Run): Promise<void> {
  const guard = await guardRemoval(run.stack);
  const engine = await openEngine(
    { ...run, stack: withoutClusterSecrets(run.stack) },
    dataLossPrompt("down", run.options, run.log),
  );
  await engine.down(guard);
}
