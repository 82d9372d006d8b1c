import type { Counts, Outputs, Rollout } from "../engine.ts";
import { applyPlan, isEmptyPlan, recordInventory } from "./apply.ts";
import type { ChangePlan } from "../planner/changes.ts";
import { planStack } from "../planner/plan-stack.ts";
import { deleteUnstarted } from "../planner/unstarted-migrations.ts";
import { DeliveredError } from "../inventory/delivered.ts";
import { findHome } from "../inventory/find-home.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import { type Inventory, inventoryIdentity, sameInventory, unionOf } from "../inventory/inventory.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { Lease } from "../inventory/lease.ts";
import { findLosses, userLosses, warnOfLosses } from "../inventory/data-loss.ts";
import { showOutput } from "../runtime/monitor.ts";
import { OneOffJobs, rememberEnded } from "../planner/one-off.ts";
import { noteRead } from "./read-ahead.ts";
import { countChanges, nothingToChange, changeLines, summarize } from "../planner/report.ts";
import { changedSteps, claimOf, type Evaluation, evaluate, openCluster, type Session } from "../session/session.ts";
import { servingKinds } from "../kubernetes/live-fields.ts";
import { paintChange } from "../../system/terminal.ts";
import { pushImages } from "./push-images.ts";
import { deletedOf } from "../inventory/removals.ts";
import { directWriter } from "./direct-writer.ts";
import { closeConnections } from "../rollout/old-connections.ts";
import { guardSettings, RolloutGuard } from "../rollout/rollout-guard.ts";

/** The result of deploying a stack. */
export interface UpResult {
  readonly outputs: Outputs;
  /** Undefined if no objects were compared. */
  readonly summary?: Counts | undefined;
  /** The result of running the program. */
  readonly evaluation: Evaluation;
}

/** Deploys a stack: images and host steps while the program runs, then its objects, wave by wave, until all are ready. */
export async function up(session: Session): Promise<UpResult> {
  const evaluation = await evaluate(session, "up");
  session.enforcePolicy?.(evaluation.objects, session.log, changedSteps(evaluation).length > 0);
  await session.ready;
  const outputs = showOutput(evaluation.outputs) as Record<string, unknown>;
  if (evaluation.cluster === undefined) {
    session.log("the stack has no Kubernetes objects");
    return { outputs, evaluation };
  }
  const kubectl = await openCluster(session, evaluation.cluster);
  await session.checkEngine?.(kubectl);
  noteRead(session, evaluation);
  const home = await findHome(session.recent ?? kubectl, claimOf(session), evaluation.objects);
  await using lease = await Lease.acquire(kubectl, home.name);
  try {
    return { outputs, evaluation, summary: await applyObjects(session, evaluation, outputs, { kubectl, lease, home }) };
  } catch (error) {
    // Images and hosts are done.
    if (!(error instanceof DeliveredError)) throw error;
    session.log(`no object was changed: ${error.message}`);
  }
  return { outputs, evaluation };
}

async function applyObjects(
  session: Session,
  evaluation: Evaluation,
  created: unknown,
  { kubectl, lease, home }: { readonly kubectl: Kubectl; readonly lease: Lease; readonly home: StackHome },
): Promise<Counts> {
  const { log, timeoutSeconds, targets = [], confirm, recent, applied } = session;
  const earlier = (await session.awaitMigrations?.(kubectl)) ?? [];
  const counts =
    earlier.length === 0 && recent !== undefined && (await recent.isFresh(kubectl, inventoryIdentity(home.name)));
  const [plan, history] = await Promise.all([
    planStack(session, counts ? recent : kubectl, home, evaluation.waves),
    session.history?.(),
  ]);
  // The outputs describe the whole stack, and only the selected part matches the program.
  const outputs = targets.length > 0 && plan.inventory !== undefined ? plan.inventory.outputs : created;
  for (const line of changeLines(plan)) log(paintChange(line));
  if (confirm === undefined) warnOfLosses("up", userLosses(deletedOf(plan.removals)), log);
  else await confirm(await findLosses(kubectl, plan));
  const afterWave = await pushImages(session, kubectl, evaluation, plan);
  await session.beforeWrite?.({ kubectl, changes: plan.changes });
  // The steps have run by now, and may be why a workload is down.
  const hostsChanged = changedSteps(evaluation).length > 0;
  const guard = await RolloutGuard.start(plan, {
    ...guardSettings(session, evaluation.cluster),
    kubectl,
    history: history && hostsChanged && !history.restores ? { ...history, needsAll: true } : history,
    writer: directWriter(kubectl, plan.changes, timeoutSeconds),
    assertLease: () => lease.assertHeld(),
  });
  await session.onRollout?.({ ...rolloutOf(evaluation, plan.changes), record: guard });
  await deleteUnstarted(session, kubectl, earlier, plan);
  if (!isEmptyPlan(plan)) {
    await applyPlan(plan, plan.waves, outputs, {
      kubectl,
      lease,
      home,
      timeoutSeconds,
      guard,
      afterWave,
      applied: applied && (() => applied(outputs)),
      log,
    });
    await guard.finish();
    log(summarize(countChanges(plan)));
    return countChanges(plan);
  }
  const inventory = await settleInventory(kubectl, home, plan, outputs);
  const live = plan.changes.flatMap((change) => change.live ?? []);
  // An earlier run's change may only fail now.
  if (live.some((object) => guard.awaits(object))) {
    const awaited = live.filter((object) => servingKinds.has(object.kind) || guard.awaits(object));
    await guard.wait(awaited, { jobs: new OneOffJobs(kubectl, home, plan.changes, inventory) });
  }
  await closeConnections(live, { kubectl, log, timeoutSeconds });
  await guard.finish();
  const hasCreated = evaluation.images.some(({ built }) => built) || hostsChanged;
  log(hasCreated || targets.length > 0 ? summarize(countChanges(plan)) : nothingToChange(evaluation));
  return countChanges(plan);
}

export function rolloutOf({ images }: Evaluation, changes: ChangePlan["changes"]): Rollout {
  return {
    images: images.flatMap(({ reference }) => reference ?? []),
    changed: changes.flatMap(({ action, object }) =>
      action === "same" ? [] : (object.metadata.labels?.["app"] ?? []),
    ),
  };
}

/** Even if no object changes, outputs may be new, and an earlier run may have been interrupted before its final write. */
async function settleInventory(
  kubectl: Kubectl,
  home: StackHome,
  plan: ChangePlan,
  outputs: unknown,
): Promise<Inventory> {
  const inventory = unchangedInventory(home, plan, outputs);
  if (plan.inventory === undefined || !sameInventory(plan.inventory, inventory))
    await recordInventory(kubectl, home, inventory.entries, outputs);
  return inventory;
}

/** The inventory to store when no object changes. */
export function unchangedInventory(home: StackHome, plan: ChangePlan, outputs: unknown): Inventory {
  const kept = plan.removals.filter(({ entry }) => entry.keep !== undefined).map(({ entry }) => entry);
  const entries = unionOf(plan.remembered, unionOf(kept, rememberEnded(plan.waves, plan.changes, false)));
  return { entries, outputs, owner: home.owner };
}
