import type { Outputs, PlannedCluster, WriteOptions, Written } from "../engine.ts";
import { type Inventory, sameInventory } from "../inventory/inventory.ts";
import { servingKinds } from "../kubernetes/live-fields.ts";
import { OneOffJobs } from "../planner/one-off.ts";
import { countChanges, nothingToChange, summarize } from "../planner/report.ts";
import { deleteUnstarted } from "../planner/unstarted-migrations.ts";
import { findCopies } from "../rollout/old-connections.ts";
import { guardSettings, RolloutGuard } from "../rollout/rollout-guard.ts";
import { showOutput } from "../runtime/monitor.ts";
import type { Session } from "../session/session.ts";
import { applyPlan, isEmptyPlan, recordInventory } from "./apply.ts";
import { type DirectPlan, unchangedInventory } from "./direct-plan.ts";
import { directWriter } from "./direct-writer.ts";

/** Applies the objects wave by wave, until all are ready. */
export async function write(session: Session, planned: DirectPlan, options: WriteOptions): Promise<Written> {
  const { log, timeoutSeconds, targets = [] } = session;
  const { history, earlierMigrations = [], onRollout, onApplied } = options;
  const { evaluation, cluster, images, afterWave, failure } = planned;
  const declared = showOutput(evaluation?.outputs ?? {}) as Outputs;
  if (cluster === undefined || evaluation === undefined) {
    log(failure === undefined ? "the stack has no Kubernetes objects" : `no object was changed: ${failure.message}`);
    return { outputs: declared };
  }
  const { kubectl, home, plan, access } = cluster;
  // The outputs describe the whole stack, and only the selected part matches the program.
  const outputs = targets.length > 0 && plan.inventory !== undefined ? plan.inventory.outputs : declared;
  // The steps have run by now, and may be why a workload is down.
  const hostsChanged = planned.hostSteps.length > 0;
  const guard = await RolloutGuard.start(plan, {
    ...guardSettings(session, access),
    kubectl,
    history: history && hostsChanged && !history.restores ? { ...history, needsAll: true } : history,
    writer: directWriter(kubectl, plan.changes, timeoutSeconds),
  });
  await onRollout?.({
    images: images.flatMap(({ reference }) => reference ?? []),
    changed: plan.changes.flatMap(({ action, object }) =>
      action === "same" ? [] : (object.metadata.labels?.["app"] ?? []),
    ),
    record: guard,
  });
  await deleteUnstarted(session, kubectl, earlierMigrations, plan);
  const applied = onApplied && (() => onApplied(outputs));
  if (isEmptyPlan(plan)) await awaitUnchanged(cluster, guard, outputs);
  else await applyPlan(plan, plan.waves, outputs, { kubectl, home, timeoutSeconds, guard, afterWave, applied, log });
  const objects = plan.changes.map(({ object }) => object);
  const [oldConnections, stillDown] = await Promise.all([findCopies(kubectl, objects), guard.finish()]);
  const hasChanged = !isEmptyPlan(plan) || hostsChanged || images.some(({ built }) => built) || targets.length > 0;
  const summary = countChanges(plan);
  log(hasChanged ? summarize(summary) : nothingToChange(evaluation));
  return { outputs: declared, summary, oldConnections, stillDown };
}

/** An earlier run's change may only fail now. */
async function awaitUnchanged(cluster: PlannedCluster, guard: RolloutGuard, outputs: unknown): Promise<void> {
  const { kubectl, home, plan } = cluster;
  const inventory = await settleInventory(cluster, outputs);
  const live = plan.changes.flatMap((change) => change.live ?? []);
  if (!live.some((object) => guard.awaits(object))) return;
  const awaited = live.filter((object) => servingKinds.has(object.kind) || guard.awaits(object));
  await guard.wait(awaited, { jobs: new OneOffJobs(kubectl, home, plan.changes, inventory) });
}

/** Even if no object changes, outputs may be new, and an earlier run may have been interrupted before its final write. */
async function settleInventory(cluster: PlannedCluster, outputs: unknown): Promise<Inventory> {
  const { kubectl, home, plan } = cluster;
  const inventory = unchangedInventory(cluster, outputs);
  if (plan.inventory === undefined || !sameInventory(plan.inventory, inventory))
    await recordInventory(kubectl, home, inventory.entries, outputs);
  return inventory;
}
