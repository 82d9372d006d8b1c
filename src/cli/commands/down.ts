import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { readStoppedWorkloads } from "../backup/unfinished-restore.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { readForGuard } from "../open-cluster.ts";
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
    refuseHandedOver,
    refuseDuringRestore,
    destroy,
    removeReleases,
  ]);
  return 0;
}

function refuseHandedOver({ stack }: Run): Promise<void> {
  const handBack = `npx quorum handover quorum --stack ${stack.name}`;
  return refuseDelivered(stack, () => `return it first with ${handBack}, then run down again`);
}

/** The workload is the record of a restore: without it, the next `up` would start on a retained claim that is incomplete. */
async function refuseDuringRestore({ stack }: Run): Promise<void> {
  const stopped = await readForGuard(stack, (kubectl, config) => readStoppedWorkloads(kubectl, config, stack.name));
  refuseUnfinishedRestores(stopped ?? []);
}

async function destroy(run: Run): Promise<void> {
  const engine = await openEngine(
    { ...run, stack: withoutClusterSecrets(run.stack) },
    dataLossPrompt("down", run.options, run.log),
  );
  await engine.down();
}
