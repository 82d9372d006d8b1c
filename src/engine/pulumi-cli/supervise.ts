import { list } from "../../plan/util/index.ts";
import type { Rollout } from "../engine.ts";
import { handToPulumi, isApplied, replaceAll } from "../inventory/adopt.ts";
import { stopReplaced } from "../inventory/data-guards.ts";
import { findLosses, warnOfLosses } from "../inventory/data-loss.ts";
import { readInventory } from "../inventory/inventory.ts";
import { isForeign } from "../inventory/stack-home.ts";
import { withoutKubectlFields } from "../inventory/kubectl-fields.ts";
import { type Kubectl, type KubectlTarget, LiveObjects } from "../kubernetes/kubectl.ts";
import { rollsBack } from "../kubernetes/last-good.ts";
import { servingKinds } from "../kubernetes/live-fields.ts";
import { managesGeneratedLabels, withUnmanagedLabels } from "../planner/one-off.ts";
import { kubectlFieldsLines } from "../planner/report.ts";
import { deleteUnstarted } from "../planner/unstarted-migrations.ts";
import { identityOf, type KubeObject } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import { openCluster, type Session } from "../session/session.ts";
import { type CheckedStack, findWorkloads } from "./check-stack.ts";
import { diagnoseDuring } from "./pulumi-diagnosis.ts";
import { pulumiWriter, resumeAutoscaled } from "./pulumi-writer.ts";
import { closeConnections, keepConnections } from "../rollout/old-connections.ts";
import { deletedOf } from "../inventory/removals.ts";
import { Interrupted } from "../../system/errors.ts";
import { skipsAwait } from "./annotate-run.ts";
import { guardSettings, RolloutGuard } from "../rollout/rollout-guard.ts";

/** Prints what a preview of Pulumi's does not show: fields from kubectl, and data that are deleted with their objects. */
export async function reportChecks({ log }: Session, { cluster }: CheckedStack): Promise<void> {
  if (cluster === undefined) return;
  for (const line of kubectlFieldsLines(cluster.plan)) log(line);
  warnOfLosses("up", await findLosses(cluster.kubectl, cluster.plan), log);
}

/** The end of a run of Pulumi's engine. */
export interface PulumiResult {
  /** Undefined if it has succeeded. */
  readonly failure: string | undefined;
  /** Whether the failure may be Ctrl-C: the engine ends its program in the same way. @default false */
  readonly mayBeCancelled?: boolean;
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
  checked: CheckedStack,
  write: (report: (images: readonly string[]) => Promise<void>, stuck?: AbortSignal) => Promise<PulumiResult>,
): Promise<void> {
  const { cluster, objects } = checked;
  const { timeoutSeconds, log } = session;
  const { changes = [] } = cluster?.plan ?? {};
  const awaited = (cluster === undefined ? objects : changes.map(({ desired }) => desired)).map(({ object }) => object);
  if (cluster === undefined) {
    const { failure, access } = await write(async (images) => session.onRollout?.(rolloutOf(checked, images)));
    if (access === undefined) return refuseFailure([failure]);
    const kubectl = await openCluster(session, access);
    const settings = { ...guardSettings(session, access), kubectl, writer: pulumiWriter(kubectl) };
    const guard = await RolloutGuard.start({ changes: [], removals: [] }, settings);
    return refuseFailure([failure, await checkWorkloads(guard, kubectl, awaited, failure)]);
  }
  const { kubectl, plan, inventory } = cluster;
  const guard = await RolloutGuard.start(plan, {
    ...guardSettings(session, cluster.access),
    kubectl,
    history: await session.history?.(),
    writer: pulumiWriter(kubectl),
  });
  const report = async (images?: readonly string[]) =>
    session.onRollout?.({ ...rolloutOf(checked, images), record: guard });
  // A run that is interrupted before it knows its images may still have changed these workloads.
  if (Object.keys(guard.unproven).length > 0) await report();
  for (const line of kubectlFieldsLines(plan)) log(line);
  // A field that the direct engine still owned would stay when it is removed from the program.
  if (inventory !== undefined)
    await replaceAll(kubectl, await kubectl.get(readInventory(inventory).entries), {
      transfer: handToPulumi,
      isLeft: (live) => isApplied(live) && !isForeign(live.metadata.labels, cluster.home),
    });
  await deleteUnstarted(session, kubectl, cluster.earlier, plan);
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
  const { result, lines: causes, failed } = run;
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
  refuseFailure([result.failure, ...causes.filter((line) => broken?.includes(line) !== true), broken]);
  await closeConnections(
    changes.map(({ object }) => object),
    { kubectl, log, timeoutSeconds },
  );
  // From now on Pulumi's state counts, and the inventory would give the direct engine an outdated view of the stack.
  if (inventory !== undefined) await kubectl.remove([identityOf(inventory)], timeoutSeconds);
  await guard.finish();
}

const delayedLine = (delayed: readonly KubeObject[]): string =>
  `pulls of images have used up the time that Pulumi's provider waits for ${list(delayed.map(({ metadata }) => metadata.name))}`;

function refuseFailure(lines: readonly (string | undefined)[]): void {
  const given = lines.filter((line) => line !== undefined);
  if (given.length > 0) throw new Error(given.join("\n"));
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
): Promise<string | undefined> {
  const objects = desired.map(identityOf);
  // A live workload may have this annotation only because it was down before the run.
  const skipped = new LiveObjects(desired.filter(skipsAwait));
  const isAwaited = (workload: KubeObject) =>
    rollsBack(workload) || (failure === undefined && skipped.find(identityOf(workload)) === undefined);
  try {
    const workloads = await kubectl.get(objects.filter(({ kind }) => servingKinds.has(kind)));
    guard.noteWritten(workloads);
    if (!givenUp.every(rollsBack)) return (await guard.rollBack(givenUp)).join("\n") || undefined;
    await guard.wait(workloads.filter(isAwaited), { givenUp });
    return undefined;
  } catch (error) {
    if (!(error instanceof Error) || error.name === "Interrupted") throw error;
    return error.message;
  }
}

/** What a run deploys. Fields that depend on a built image do not count as changes, as the release compares its images itself. */
function rolloutOf({ cluster }: CheckedStack, images: Rollout["images"]): Rollout {
  const changed = (cluster?.plan.changes ?? []).filter(
    ({ action, object, fields }) =>
      (action === "create" && object.kind !== "Job") || fields.some(({ to }) => to !== unknown),
  );
  return { images, changed: changed.flatMap(({ object }) => object.metadata.labels?.["app"] ?? []) };
}
