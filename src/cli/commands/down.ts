import { guardRemoval } from "../../operations/deploy/guard-removal.ts";
import {
  engineOf,
  forgetPulumiStack,
  ignoreOutage,
  openEngine,
  refuseOtherEngine,
} from "../../operations/stack/open-engine.ts";
import type { RemovalGuard } from "../../engine/engine.ts";
import { dataDeletionPrompt } from "../../operations/stack/data-deletion-prompt.ts";
import { dataLossPrompt } from "../../operations/stack/data-loss-prompt.ts";
import { chooseCluster } from "../../operations/stack/choose-cluster.ts";
import { readOptions } from "../options/options.ts";
import { removeReleases } from "../../operations/releases/remove-releases.ts";
import { showProgress } from "../progress/show-progress.ts";
import { guardEphemeral } from "../../operations/releases/ephemeral-guard.ts";
import type { Run } from "../../operations/stack/run.ts";
import { withoutClusterSecrets } from "../../operations/secrets/kept-secrets.ts";
import { selectEngine } from "../../operations/deploy/open-stack.ts";
import { printLine } from "../../system/output.ts";
import { createRun } from "../create-run.ts";
import { requireDeployAccess } from "../../operations/access/deploy-access.ts";
import { unshareReleases } from "../../operations/access/share-releases.ts";
import { freeNamespace } from "../../operations/previews/reservations.ts";
import { refuseUndeployed } from "../../operations/stack/taken-namespaces.ts";

/** `npx quorum down`: deletes all objects that a stack created, except for protected and retained ones, unless it has `--delete-data`. */
export async function down(argv: string[]): Promise<number> {
  const options = readOptions("down", argv);
  using _progress = showProgress(options);
  const onCluster = await chooseCluster(createRun(options, printLine, printLine));
  await requireDeployAccess(onCluster);
  await guardEphemeral(onCluster);
  const run = await selectEngine(onCluster);
  await refuseUndeployed(run);
  await destroy(run, options["delete-data"] === true);
  await unshareReleases(run);
  await removeReleases(run);
  await freeNamespace(run);
  return 0;
}

async function destroy(given: Run, deletesData: boolean): Promise<void> {
  const guard = await guardRemoval(given.stack);
  const run = { ...given, engine: await engineOf(given) };
  const isDirect = run.engine.engine === "direct";
  const engine = await openEngine(
    { ...run, stack: withoutClusterSecrets(run.stack) },
    dataLossPrompt("down", run.options, run.log),
  );
  const check: RemovalGuard = async (kubectl) => {
    if (isDirect) await refuseOtherEngine(run);
    await guard?.(kubectl);
  };
  await engine.down(check, deletesData ? dataDeletionPrompt(run) : undefined);
  if (!isDirect || run.options.engine === "direct") await forgetPulumiStack(run).catch(ignoreOutage);
}
