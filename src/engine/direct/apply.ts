import { pause } from "../../system/process.ts";
import { handOver, isPulumiManaged, replaceAll } from "../inventory/adopt.ts";
import { count } from "../../plan/util/index.ts";
import type { ChangePlan, ObjectChange } from "../planner/changes.ts";
import { stopReplaced } from "../inventory/data-guards.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import { type InventoryEntry, inventoryObject, sameInventory, unionOf } from "../inventory/inventory.ts";
import { keepClaims } from "../inventory/keep-claims.ts";
import type { ApiError, Kubectl } from "../kubernetes/kubectl.ts";
import { withCurrentOverrides } from "../kubernetes/overrides.ts";
import { RefusedObjects } from "../kubernetes/object-requests.ts";
import { type DesiredObject, describe, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";
import { deleteJob } from "../planner/failed-jobs.ts";
import { OneOffJobs, rememberEnded } from "../planner/one-off.ts";
import { readRefusals, refusalError } from "../kubernetes/rejections.ts";
import { deletedOf, type Removal } from "../inventory/removals.ts";
import { releaseReplicas } from "../inventory/scale.ts";
import { timed } from "../../system/phases.ts";
import { stagesOf, type Wave } from "../runtime/waves.ts";
import { takeKubectlFields } from "../inventory/kubectl-fields.ts";
import { reportTask, verboseOnly } from "../../system/progress.ts";
import { reportUnready, runsPods } from "../rollout/workload-tasks.ts";
import { keepConnections } from "../rollout/old-connections.ts";
import type { RolloutGuard } from "../rollout/rollout-guard.ts";
import { isPostgresCluster } from "../../plan/objects/index.ts";

export interface ApplySettings {
  readonly kubectl: Kubectl;
  readonly home: StackHome;
  readonly timeoutSeconds: number;
  /** Called when all objects are applied; it runs while the engine waits for them. @default none */
  readonly applied?: (() => Promise<void>) | undefined;
  /** Called after each wave, before the next is applied. @default none */
  readonly afterWave?: ((wave: Wave) => Promise<void>) | undefined;
  readonly log: (line: string) => void;
  readonly guard: RolloutGuard;
}

/** An earlier `down` or another user may still be deleting objects that the program has again. */
async function waitForLeaving({ leaving }: ChangePlan, { kubectl, log, timeoutSeconds }: ApplySettings): Promise<void> {
  if (leaving.length === 0) return;
  log(`waiting for deletion: ${firstOf(leaving)}`);
  await kubectl.waitUntilGone(leaving, timeoutSeconds);
}

/** Whether applying a plan would change nothing in the cluster, apart from the inventory. */
export function isEmptyPlan(plan: ChangePlan): boolean {
  return plan.changes.every(({ action }) => action === "same") && deletions(plan.removals).length === 0;
}

/**
 * Applies the program's objects to the cluster. The inventory lists every object before it is created, and objects are
 * deleted last, so an interrupted run leaves nothing that the next one does not know.
 */
export async function applyPlan(
  plan: ChangePlan,
  waves: readonly Wave[],
  outputs: unknown,
  settings: ApplySettings,
): Promise<void> {
  const { kubectl, home, guard, log } = settings;
  const unlisted = () =>
    unionOf(
      plan.remembered,
      plan.removals.flatMap(({ entry, lostTo }) => (lostTo === undefined ? entry : [])),
    );
  const before = plan.inventory ?? { entries: unlisted(), outputs: {} };
  const during = {
    entries: unionOf(before.entries, rememberEnded(waves, plan.changes, false)),
    outputs: before.outputs,
    owner: home.owner,
  };
  if (plan.inventory === undefined || !sameInventory(plan.inventory, during)) {
    await kubectl.apply([inventoryObject(home, during)], { dryRun: false });
  }
  await waitForLeaving(plan, settings);
  // Before any setting changes, as the next run would not see that change if this one is interrupted.
  for (const { earlier } of plan.reruns ?? [])
    if (earlier !== undefined) await deleteJob(kubectl, earlier, settings.timeoutSeconds);
  await takeOver(kubectl, plan.changes);
  await releaseReplicas(kubectl, plan.changes);
  const changes = new Map(plan.changes.map((change) => [change.desired, change]));
  const jobs = new OneOffJobs(kubectl, home, plan.changes, during);
  const wait = (objects: readonly DesiredObject[]) => {
    const { ended } = jobs;
    const existing = objects.filter(({ key }) => !ended.has(key));
    return timed("ready", () =>
      guard.wait(
        existing.map(({ object }) => object),
        { jobs },
      ),
    );
  };
  // An autoscaler that is being removed would conflict with the replica count that the program now sets.
  const removals = deletions(plan.removals);
  const [scalers, rest] = [removals.filter(isAutoscaler), removals.filter((entry) => !isAutoscaler(entry))];
  await keepConnections(kubectl, plan.changes, removals);
  await removeAll(scalers, settings);
  await stopReplaced(plan.replaced ?? [], settings);
  const stages = stagesOf(waves);
  for (const [index, wave] of waves.entries()) {
    const work = wave.objects
      .map((desired) => changes.get(desired))
      .filter((change) => change !== undefined && change.action !== "same");
    if (work.length > 0 && waves.length > 1)
      verboseOnly(log)(`wave ${index + 1} of ${waves.length}: ${count(work.length, "object")}`);
    await applyWave([...(work as ObjectChange[]), ...newServices(wave, waves[index + 1], changes)], stages, settings);
    for (const { object } of work as ObjectChange[]) if (runsPods(object)) reportUnready(object, "running", "starting");
    const later = waves
      .slice(index + 1)
      .some((next) => next.objects.some((desired) => changes.get(desired)?.action !== "same"));
    if (later) await wait(wave.gates);
    await settings.afterWave?.(wave);
  }
  await Promise.all([wait(waves.flatMap((wave) => wave.objects)), settings.applied?.()]);
  await keepClaims(rest, settings);
  await removeAll(rest, settings);
  const kept = plan.removals
    .filter(({ entry, keptBecause }) => keptBecause !== undefined && entry.keep !== undefined)
    .map(({ entry }) => (isPostgresCluster(entry) ? { ...entry, givenUp: true } : entry));
  const now = unionOf(kept, rememberEnded(waves, plan.changes, true));
  await recordInventory(kubectl, home, unionOf(plan.remembered, now), outputs);
}

/**
 * New Services of the next wave that select one version of this wave's pods. Only the change of such a selector must wait until those are
 * ready, and other pods of this wave may need the name to become ready.
 */
function newServices(
  wave: Wave,
  next: Wave | undefined,
  changes: ReadonlyMap<DesiredObject, ObjectChange>,
): ObjectChange[] {
  const versions = new Set(
    wave.gates.flatMap(({ object, urn }) => (object.metadata.labels?.["version"] === undefined ? [] : urn)),
  );
  return (next?.objects ?? [])
    .filter(({ object, dependencies }) => object.kind === "Service" && dependencies.some((urn) => versions.has(urn)))
    .flatMap((desired) => changes.get(desired) ?? [])
    .filter(({ action }) => action === "create");
}

export async function recordInventory(
  kubectl: Kubectl,
  home: StackHome,
  entries: readonly InventoryEntry[],
  outputs: unknown,
): Promise<void> {
  await kubectl.apply([inventoryObject(home, { entries, outputs })], { dryRun: false });
}

function isAutoscaler({ kind }: InventoryEntry): boolean {
  return kind === "HorizontalPodAutoscaler" || kind === "ScaledObject";
}

/** Takes ownership of the fields of Pulumi's provider, and of kubectl's that are to be removed, before they are applied. */
async function takeOver(kubectl: Kubectl, changes: readonly ObjectChange[]): Promise<void> {
  const live = changes.flatMap((change) => change.live ?? []);
  await replaceAll(kubectl, live, { transfer: handOver, isLeft: isPulumiManaged });
  const edited = changes.flatMap((change) => (change.kubectlFields?.areRemoved === true ? (change.live ?? []) : []));
  await replaceAll(kubectl, edited, { transfer: takeKubectlFields, isLeft: () => true });
}

/** Rejections that depend on other objects: a webhook that is starting, a terminating namespace, a new kind, a quota that is being updated. */
const isTransient = ({ reason, status }: ApiError): boolean =>
  reason === "NotServed" ||
  /failed calling webhook|conversion webhook|no endpoints available|being terminated|has been modified/i.test(
    status.message ?? "",
  );

async function applyWave(
  work: readonly ObjectChange[],
  stages: ReadonlyMap<string, string>,
  settings: ApplySettings,
): Promise<void> {
  const objects = await withCurrentOverrides(
    settings.kubectl,
    work.map(({ object }) => object),
  );
  const keys = new Map(work.map(({ desired }, index) => [objects[index], desired.key]));
  const stageOf = (object: KubeObject) => stages.get(keys.get(object) ?? "") ?? "";
  const ends = performance.now() + settings.timeoutSeconds * 1000;
  let output = "";
  for (;;) {
    try {
      await timed("apply", () => settings.kubectl.apply(objects, { dryRun: false, onWarning: settings.log, stageOf }));
      return;
    } catch (error) {
      if (!(error instanceof RefusedObjects)) throw error;
      const refusals = readRefusals(error, objects);
      if (refusals.length > 0) throw refusalError(refusals);
      if (!error.failures.every((failure) => isTransient(failure.error)) || performance.now() > ends) throw error;
      const [first = ""] = error.message.split("\n");
      if (first !== output) settings.log(`trying again: ${first}`);
      output = first;
      await pause(2000);
    }
  }
}

/** Kinds that are active until they are deleted, and need their permissions and settings for it. */
const workloads = new Set(["APIService", "CronJob", "DaemonSet", "Deployment", "Job", "StatefulSet"]);

/** Kinds that route requests: they must be deleted before the services that they refer to, regardless of which run created them. */
const routes = new Set(["HTTPRoute", "Ingress", "VirtualService"]);

/** A claim is deleted after all pods that refer to it, including those of finished jobs. */
function deletionRank({ kind }: InventoryEntry): number {
  if (routes.has(kind)) return 0;
  if (kind === "PersistentVolumeClaim") return 2;
  return kind === "Namespace" ? 3 : 1;
}

/** Objects to delete, in reverse order of creation: routes first, workloads before their dependencies, claims and namespaces last. */
export function deletions(removals: readonly Removal[]): InventoryEntry[] {
  const removed = deletedOf(removals);
  const first = (entry: InventoryEntry) => (workloads.has(entry.kind) ? 0 : 1);
  return removed
    .map((entry, index) => ({ entry, index }))
    .sort(
      (a, b) =>
        deletionRank(a.entry) - deletionRank(b.entry) ||
        b.entry.wave - a.entry.wave ||
        first(a.entry) - first(b.entry) ||
        b.index - a.index,
    )
    .map(({ entry }) => entry);
}

function firstOf(objects: readonly ObjectIdentity[]): string {
  return `${objects.slice(0, 3).map(describe).join(", ")}${objects.length > 3 ? ", …" : ""}`;
}

/** Deletes wave by wave, waiting for each: an object's dependencies must exist until its deletion is complete. */
export async function removeAll(
  entries: readonly InventoryEntry[],
  settings: Pick<ApplySettings, "kubectl" | "timeoutSeconds" | "log">,
): Promise<void> {
  const groups = Map.groupBy(entries, (entry) => {
    const turn = deletionRank(entry);
    return turn === 1 ? `${entry.wave} ${workloads.has(entry.kind)}` : String(turn);
  });
  const name = "deletion";
  let deleted = 0;
  for (const group of groups.values()) {
    verboseOnly(settings.log)(`deleting ${count(group.length, "object")}: ${firstOf(group)}`);
    reportTask({
      name,
      state: "running",
      text: `${deleted} of ${count(entries.length, "object")}; now ${group[0]?.kind} ${group[0]?.name}`,
    });
    await settings.kubectl.remove(group, settings.timeoutSeconds);
    deleted += group.length;
  }
  reportTask({ name, state: "done", text: count(deleted, "object") });
}
