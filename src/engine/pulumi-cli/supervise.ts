import { list } from "../../plan/util/index.ts";
import type { Rollout, WriteOptions, Written } from "../engine.ts";
import { handToPulumi, isApplied, replaceAll } from "../inventory/adopt.ts";
import { stopReplaced } from "../inventory/data-guards.ts";
import { findLosses, warnOfLosses } from "../inventory/data-loss.ts";
import { readInventory } from "../inventory/inventory.ts";
import { LeaseLostError } from "../inventory/lease.ts";
import { isForeign } from "../inventory/stack-home.ts";
import { withoutKubectlFields } from "../inventory/kubectl-fields.ts";
import { type Kubectl, type KubectlTarget, LiveObjects, NoResponseError } from "../kubernetes/kubectl.ts";
import { rollsBack } from "../kubernetes/last-good.ts";
import { servingKinds } from "../kubernetes/live-fields.ts";
import { isOverridable, reapplyOverrides } from "../kubernetes/overrides.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { managesGeneratedLabels, withUnmanagedLabels } from "../planner/one-off.ts";
import { noteLines } from "../planner/report.ts";
import { deleteUnstarted } from "../planner/unstarted-migrations.ts";
import { identityOf, type KubeObject } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import { openCluster, type Session } from "../session/session.ts";
import { type PulumiPlan, findWorkloads } from "./pulumi-plan.ts";
import { diagnoseDuring } from "./pulumi-diagnosis.ts";
import { pulumiWriter, resumeAutoscaled } from "./pulumi-writer.ts";
import { findCopies, keepConnections } from "../rollout/old-connections.ts";
import { deletedOf } from "../inventory/removals.ts";
import { asFailure, Interrupted } from "../../system/errors.ts";
import { skipsAwait } from "./annotate-run.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import { NotReadyError, type RolloutFailure } from "../rollout/not-ready.ts";
import { guardSettings, RolloutGuard } from "../rollout/rollout-guard.ts";

/** Prints what a preview of Pulumi's does not show: fields from kubectl, and data that are deleted with their objects. */
export async function reportChecks({ log }: Session, { cluster }: PulumiPlan): Promise<void> {
  if (cluster === undefined) return;
  for (const line of noteLines(cluster.plan)) log(line);
  warnOfLosses("up", await findLosses(cluster.kubectl, cluster.plan), log);
}

/** The end of a run of Pulumi's engine. */
export interface PulumiResult {
  /** Undefined if it has succeeded. */
  readonly failure: string | undefined;
  /** Whether the failure may be Ctrl-C: the engine ends its program in the same way. @default false */
  readonly mayBeCancelled?: boolean;
  /** The names of the Jobs that it has waited for. One that an earlier run has left failed ends this one too. @default none */
  readonly jobs?: readonly string[];
  /** Whether Pulumi can be started once more. @default false */
  readonly isRepeatable?: boolean;
  /** The cluster, if the run has created or repaired it. @default that of the checks */
  readonly access?: KubectlTarget | undefined;
}

/**
 * Lets Pulumi's engine write the objects of a checked stack, and does around that what the direct engine does: it names the causes of
 * failing pods, waits until the workloads are available, and rolls back those that the run has broken.
 *
 * @param write reports the images once Pulumi has built them
 * @throws if Pulumi fails, or a workload does
 */
export async function supervise(
  session: Session,
  checked: PulumiPlan,
  { history, earlierMigrations = [], onRollout }: WriteOptions,
  write: (report: (images: readonly string[]) => Promise<void>, stuck?: AbortSignal) => Promise<PulumiResult>,
): Promise<Pick<Written, "oldConnections" | "stillDown">> {
  const { cluster, objects } = checked;
  const { timeoutSeconds, log } = session;
  const { changes = [] } = cluster?.plan ?? {};
  const awaited = (cluster === undefined ? objects : changes.map(({ desired }) => desired)).map(({ object }) => object);
  if (cluster === undefined) {
    const { failure, access } = await write(async (images) => onRollout?.(rolloutOf(checked, images)));
    refuseFailure(failure, [], access && (await checkNewCluster(session, access, awaited, failure)));
    return {};
  }
  const { kubectl, plan, inventory } = cluster;
  const guard = await RolloutGuard.start(plan, {
    ...guardSettings(session, cluster.access),
    kubectl,
    history,
    writer: pulumiWriter(kubectl),
  });
  const report = async (images?: readonly string[]) => onRollout?.({ ...rolloutOf(checked, images), record: guard });
  // A run that is interrupted before it knows its images may still have changed these workloads.
  if (Object.keys(guard.unproven).length > 0) await report();
  for (const line of noteLines(plan)) log(line);
  // A field that the direct engine still owned would stay when it is removed from the program.
  if (inventory !== undefined)
    await replaceAll(kubectl, await kubectl.get(readInventory(inventory).entries), {
      transfer: handToPulumi,
      isLeft: (live) => isApplied(live) && !isForeign(live.metadata.labels, cluster.home),
    });
  await deleteUnstarted(session, kubectl, earlierMigrations, plan);
  await keepConnections(kubectl, changes, deletedOf(plan.removals));
  await resumeAutoscaled(kubectl, changes);
  await stopReplaced(plan.replaced ?? [], { kubectl, timeoutSeconds, log });
  const read = () => findWorkloads(cluster, objects, [{ apiVersion: "batch/v1", kind: "Job" }]);
  // An update by release 0.2.1 has applied these labels, which the program does not have.
  if (objects.some(({ object }) => object.kind === "Job")) {
    const jobs = await kubectl.get((await read()).filter(({ kind }) => kind === "Job").map(identityOf));
    await replaceAll(kubectl, jobs, { transfer: withUnmanagedLabels, isLeft: managesGeneratedLabels });
  }
  const runPulumi = (delayed?: readonly KubeObject[]) =>
    diagnoseDuring((stuck) => write(report, stuck), read, { ...session, kubectl }, delayed);
  let run = await runPulumi();
  const isDelayed = () => run.delayed.length > 0 && run.failed.length === 0;
  while (isDelayed() && run.result.isRepeatable === true && session.hasTimeout !== true) {
    log(`${delayedLine(run.delayed)}; Pulumi runs again`);
    run = await runPulumi(run.delayed);
  }
  const { result, diagnoses } = run;
  await reapplyOverrides(kubectl, await kubectl.get(awaited.filter(isOverridable).map(identityOf)));
  const hasFailed = (job: KubeObject) =>
    job.kind === "Job" && result.jobs?.includes(job.metadata.name) === true && readinessOf(job).failed === true;
  const failed = run.failed.length > 0 || result.jobs === undefined ? run.failed : (await read()).filter(hasFailed);
  if (isDelayed())
    throw new Error(
      `${result.failure}\n${delayedLine(run.delayed)}; nothing is rolled back, and the same command continues the deployment`,
    );
  if (result.mayBeCancelled === true && failed.length === 0) throw new Interrupted();
  // Pulumi's provider neither shows nor removes the fields that kubectl added.
  for (const { object, kubectlFields } of changes)
    if (result.failure === undefined && kubectlFields?.areRemoved === true) {
      const transfer = (live: KubeObject) => withoutKubectlFields(live, object);
      await replaceAll(kubectl, await kubectl.get([identityOf(object)]), { transfer, isLeft: () => true });
    }
  const broken = await checkWorkloads(guard, kubectl, awaited, result.failure, failed);
  refuseFailure(result.failure, diagnoses, broken);
  // From now on Pulumi's state counts, and the inventory would give the direct engine an outdated view of the stack.
  if (inventory !== undefined) await kubectl.remove([identityOf(inventory)], timeoutSeconds);
  const stillDown = await guard.finish();
  const oldConnections = await findCopies(
    kubectl,
    changes.map(({ object }) => object),
  );
  return { oldConnections, stillDown };
}

async function checkNewCluster(
  session: Session,
  access: KubectlTarget,
  desired: readonly KubeObject[],
  failure: string | undefined,
): Promise<RolloutFailure | undefined> {
  const kubectl = await openCluster(session, access);
  const settings = { ...guardSettings(session, access), kubectl, writer: pulumiWriter(kubectl) };
  return checkWorkloads(await RolloutGuard.start({ changes: [], removals: [] }, settings), kubectl, desired, failure);
}

const delayedLine = (delayed: readonly KubeObject[]): string =>
  `pulls of images have used up the time that Pulumi's provider waits for ${list(delayed.map(({ metadata }) => metadata.name))}`;

/**
 * @param ofPulumi undefined if its run has succeeded
 * @param diagnoses of the workloads that were not ready when it ended
 */
function refuseFailure(
  ofPulumi: string | undefined,
  diagnoses: readonly Diagnosis[],
  broken: RolloutFailure | undefined,
): void {
  if (ofPulumi === undefined && broken === undefined) return;
  const { causes = [], objects = [] } = broken ?? {};
  const others = diagnoses.filter(
    ({ name }) => !causes.some((cause) => typeof cause !== "string" && cause.name === name),
  );
  const heading = ofPulumi === undefined ? broken?.heading : undefined;
  throw new NotReadyError({
    ...broken,
    objects,
    heading,
    causes: [...(ofPulumi === undefined ? [] : [ofPulumi]), ...others, ...causes],
  });
}

/**
 * The provider ignores minReadySeconds, and considers a Deployment ready if its replicas changed together with its template.
 *
 * @param givenUp the workloads and Jobs that Pulumi has waited for in vain
 * @returns what has failed; undefined if all are ready
 */
async function checkWorkloads(
  guard: RolloutGuard,
  kubectl: Kubectl,
  desired: readonly KubeObject[],
  failure: string | undefined,
  givenUp: readonly KubeObject[] = [],
): Promise<RolloutFailure | undefined> {
  const objects = desired.map(identityOf);
  // A live workload may have this annotation only because it was down before the run.
  const skipped = new LiveObjects(desired.filter(skipsAwait));
  const isAwaited = (workload: KubeObject) =>
    rollsBack(workload) || (failure === undefined && skipped.find(identityOf(workload)) === undefined);
  try {
    const workloads = await kubectl.get(objects.filter(({ kind }) => servingKinds.has(kind)));
    guard.noteWritten(workloads);
    if (!givenUp.every(rollsBack)) return (await guard.rollBack({ objects: givenUp, causes: [] })).failure;
    await guard.wait(workloads.filter(isAwaited), { givenUp });
    return undefined;
  } catch (error) {
    // Neither says anything about the workloads.
    if (error instanceof NoResponseError || error instanceof LeaseLostError) throw error;
    return error instanceof NotReadyError ? error.failure : { objects: [], causes: [asFailure(error).message] };
  }
}

/** What a run deploys. Fields that depend on a built image do not count as changes, as the release compares its images itself. */
function rolloutOf({ cluster }: PulumiPlan, images: Rollout["images"]): Rollout {
  const changed = (cluster?.plan.changes ?? []).filter(
    ({ action, object, fields }) =>
      (action === "create" && object.kind !== "Job") || fields.some(({ to }) => to !== unknown),
  );
  return { images, changed: changed.flatMap(({ object }) => object.metadata.labels?.["app"] ?? []) };
}
