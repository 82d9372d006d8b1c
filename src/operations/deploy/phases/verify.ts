import { closeConnections } from "../../../engine/rollout/old-connections.ts";
import { etcdJobsOf } from "../../../plan/control-plane/etcd-jobs/index.ts";
import { shareReleases } from "../../access/share-releases.ts";
import { deployTimeoutSeconds } from "../../stack/deploy-timeout.ts";
import type { Run } from "../../stack/run.ts";
import { printAccessHints, resolveUrls } from "../access-hints.ts";
import { verifyCertificates } from "../certificate-steps.ts";
import { checkUrls } from "../check-urls.ts";
import { type Deployment, type DeployRun, isNewApp, type WrittenRun } from "../deployment.ts";
import { deleteOldImages } from "../prepare-images.ts";
import { printDue } from "../print-due.ts";
import { printOutputs } from "../print-outputs.ts";
import { warnOfQuietFaults } from "../quiet-faults.ts";
import { inSequence, sideBySide, startEarly } from "../run-steps.ts";

/** Cleans up after the old pods, checks what a ready pod does not show, and prints the outputs. The next run may have begun. */
export async function verify(written: WrittenRun, deployment: Deployment): Promise<WrittenRun> {
  await awaitOldPods(written);
  await deployment.beforeVerify?.(written);
  if (deployment.isStage === true) return inSequence(written, deployment, [printRemainingDifferences]);
  const isNew = isNewApp(deployment.app);
  const run = await inSequence(written, deployment, [...(isNew ? [deleteOldImages] : []), resolveUrls]);
  const finishDue = isNew ? startEarly(run, deployment, printDue) : undefined;
  await sideBySide(run, deployment, [
    shareReleases,
    printRemainingDifferences,
    printAccessHints,
    verifyBackups,
    (own) => inSequence(own, deployment, [verifyCertificates, checkUrls]),
    warnOfQuietFaults,
  ]);
  await inSequence(run, deployment, [printOutputs]);
  await finishDue?.();
  return run;
}

async function awaitOldPods({ plan, oldConnections = [], oldPods, stack, options, log }: WrittenRun): Promise<void> {
  const timeoutSeconds = deployTimeoutSeconds(options, stack.config());
  if (plan.cluster !== undefined)
    await closeConnections(oldConnections, { kubectl: plan.cluster.kubectl, log, timeoutSeconds });
  await oldPods?.awaitEnd();
}

/** Reports what the cluster still has but its plan does not. */
async function printRemainingDifferences({ hosts, log }: DeployRun): Promise<void> {
  for (const line of (await hosts?.remainingDifferences()) ?? []) log(line);
}

/** Runs the first backup of etcd and of volumes with new settings, after a deployment of the whole stack. */
export async function verifyBackups(run: Run): Promise<void> {
  const { backup, controlPlane } = run.stack.config();
  if ((backup ?? etcdJobsOf(controlPlane).backup) === undefined || run.options.targets !== undefined) return;
  await (await import("../../backup/first-backups.ts")).runFirstBackups(run);
}
