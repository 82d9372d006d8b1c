import { runHostSteps } from "../../../engine/session/run-host-steps.ts";
import { NoResponseError } from "../../../system/kube-api/api-error.ts";
import { shareReads } from "../../../system/kube-api/shared-reads.ts";
import { readHistory } from "../../releases/read-history.ts";
import { awaitEarlierMigrations } from "../../stack/earlier-migrations.ts";
import { openStackCluster } from "../../stack/open-cluster.ts";
import { openSession, usesPulumi } from "../../stack/open-engine.ts";
import { moveReleases } from "../../stack/renamed-stack.ts";
import { violatesPolicy } from "../check-plan.ts";
import type { CheckedRun, Deployment, PreparedRun } from "../deployment.ts";
import { printOverrides } from "../print-overrides.ts";
import { buildBeforeHosts, copyPromotedImages, mirrorImages } from "../prepare-images.ts";
import { inSequence } from "../run-steps.ts";
import type { StackLock } from "../stack-lock.ts";
import { checkAgain } from "./check.ts";

/**
 * Makes all that the objects need. The builds hold no Lease; the host steps do, wherever a cluster answers.
 *
 * @returns undefined if another run has overtaken this one
 */
export async function prepare(
  run: CheckedRun,
  deployment: Deployment,
  lock: StackLock,
): Promise<PreparedRun | undefined> {
  const { deployer, options } = run;
  let { plan } = run;
  // A run without a terminal also mirrors and signs the images of an unchanged stack.
  const needsImages = !plan.isSettled || (run.confirm === undefined && deployment.expectsNoChange !== true);
  if (needsImages) {
    await inSequence(run, deployment, [mirrorImages, buildBeforeHosts]);
    plan = (await deployer.buildImages?.(plan)) ?? plan;
  }
  const name = plan.cluster?.home.name;
  if (!(plan.failure instanceof NoResponseError) && !(await lock.take(run, false, name))) return undefined;
  await copyPromotedImages(run);
  if (options.targets === undefined) await run.hosts?.beforeSteps();
  plan = (await deployer.runHostSteps?.(plan)) ?? plan;
  // Pulumi runs the steps within its write, which a violation of the policy prevents.
  const runsStepsAlone = deployment.repairsHosts === true && usesPulumi(run) && violatesPolicy(run);
  if (runsStepsAlone) await runHostSteps(await openSession(run, "available"));
  if (needsImages) await deployment.beforeWrite?.();
  // Pulumi's write may have yet to create or repair the cluster.
  const hasCluster = usesPulumi(run) ? plan.cluster !== undefined : plan.objects.length > 0;
  if (hasCluster && !(await lock.take(run, true, name))) return undefined;
  if (hasCluster) await moveReleases(run);
  const locked = {
    ...run,
    plan,
    storedReleases: lock.releases,
    hasChangedHosts: runsStepsAlone || plan.hostSteps.length > 0,
  };
  const prepared = await compareAgain(locked, deployment, hasCluster);
  deployer.printChanges?.(prepared.plan);
  printOverrides(prepared);
  return { ...prepared, plan: (await deployer.pushImages?.(prepared.plan)) ?? prepared.plan };
}

/** The second reading of the cluster, under the Lease. Each write is decided by it. */
async function compareAgain(run: CheckedRun, deployment: Deployment, hasCluster: boolean): Promise<PreparedRun> {
  const { recordsRelease = true, needsAll = false, followsPassword = false, repairsHosts = false } = deployment;
  const { deployer, plan: first } = run;
  const mayWriteJobs = hasCluster && !first.isSettled && run.keptApp === undefined;
  const earlierMigrations = mayWriteJobs
    ? await awaitEarlierMigrations(run, (await openStackCluster(run.stack)).kubectl)
    : [];
  using _reading = shareReads();
  const reading = hasCluster && recordsRelease ? readHistory(run, { needsAll, followsPassword }) : undefined;
  reading?.catch(() => undefined);
  // Pulumi's plan was made under the Lease. A settled one writes nothing, unless the pods of an unfinished run turn out to fail.
  const isStale = usesPulumi(run)
    ? earlierMigrations.length > 0
    : !first.isSettled || Object.keys((await reading)?.unproven ?? {}).length > 0;
  const plan = isStale ? await deployer.compare(first) : first;
  if (isStale || repairsHosts) await checkAgain({ ...run, plan }, deployment);
  return { ...run, plan, history: await reading, earlierMigrations };
}
