import { identityOf, keyOf, keyOfObject, type KubeObject, commonNamespace } from "../runtime/objects.ts";
import { podsOf, recentExit, selects } from "../kubernetes/workload-pods.ts";
import type { ObjectChange } from "../planner/changes.ts";
import type { ReleaseHistory } from "../session/release-history.ts";
import type { WatchSettings } from "../diagnosis/rollout-watch.ts";
import { servingKinds, statusOf, templateOf } from "../kubernetes/live-fields.ts";
import { referredFiles } from "../kubernetes/last-good.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { subjectOf } from "../diagnosis/cause.ts";
import { hasUnknown, unknown } from "../runtime/registration.ts";
import { isPostgresCluster } from "../../plan/objects/index.ts";

/** Which workloads a run answers for, by their keys. It is decided before the run changes any. */
export interface RolloutScope {
  /** Those whose spec or files it changes. */
  readonly changed: ReadonlySet<string>;
  /** Those that an unfinished run has changed, with their answer as in `Unproven`; undefined if that is not recorded. */
  readonly inherited: ReadonlyMap<string, number | null | undefined>;
  /** Those that must be ready before one of its changes. */
  readonly needed: ReadonlySet<string>;
  /** Those that are not ready now. */
  readonly down: ReadonlySet<string>;
  /** Those of them that have no working pod, and for which no unfinished run is to blame. No rollback could save anything of them. */
  readonly outOfService: ReadonlySet<string>;
  /** Those that a database's new password may lock out. That can be any, as an image can have the old one too. */
  readonly clients: ReadonlySet<string>;
}

/** Whether a workload was down before the run, and no unfinished one is the cause. */
export const wasDown = ({ down, inherited }: RolloutScope, workload: KubeObject): boolean =>
  down.has(keyOfObject(workload)) && !inherited.has(keyOfObject(workload));

export async function readScope(
  changes: readonly ObjectChange[],
  history: ReleaseHistory | undefined,
  { kubectl, services = new Map() }: WatchSettings,
): Promise<RolloutScope> {
  const workloads = changes.filter(({ object }) => servingKinds.has(object.kind));
  const written = changes.filter(isChange);
  const keys = new Set(written.map(({ desired }) => desired.key));
  const keysOf = (some: readonly ObjectChange[]) => new Set(some.map(({ desired }) => desired.key));
  const changed = workloads.filter(
    ({ desired, object }) =>
      keys.has(desired.key) ||
      referredFiles(templateOf(object), object.metadata.namespace).some((file) => keys.has(keyOf(file))),
  );

  const existing = workloads.flatMap(({ live }) => live ?? []);
  const isIdle = existing.length === 0 || changes.every(({ action }) => action === "same");
  // A container that crashes is ready again after each restart.
  const pods = isIdle ? [] : ((await getPermitted(kubectl, "pods", { namespace: commonNamespace(existing) })) ?? []);
  // A Cluster of CloudNativePG is never rolled back, but one that is down must not fail an unrelated run either.
  const clusters = changes.filter(({ object }) => isPostgresCluster(object));
  const down = keysOf(
    [...workloads, ...clusters.filter(({ desired }) => !keys.has(desired.key))].filter(
      ({ live }) => live && (!readinessOf(live).ready || recentExit(podsOf(live, pods), 0) !== undefined),
    ),
  );

  const restores = history?.restores === true;
  const inherited = workloads.flatMap(({ desired: { key }, live }): [string, number | null | undefined][] => {
    // The way back must not depend on a part of the platform that a failed run has broken.
    if (live === undefined || (restores && subjectOf(live, services).key === undefined)) return [];
    if (history?.unproven === undefined) return down.has(key) ? [[key, null]] : [];
    if (Object.hasOwn(history.unproven, key)) return [[key, history.unproven[key]]];
    if (changed.length === 0 && history.stillDown.includes(key)) return [[key, null]];
    return history.isUnreleased(live) ? [[key, undefined]] : [];
  });

  // A restored app runs no job, and has run before. Only a Service must still not switch to pods that are down.
  const dependents = written.filter(({ object: { kind } }) => (restores ? kind === "Service" : kind !== "CronJob"));
  const urns = new Set(dependents.flatMap(({ desired }) => desired.dependencies));
  const needed = [...workloads, ...clusters].filter(
    ({ desired }) => history?.needsAll === true || urns.has(desired.urn),
  );
  const clients = keysOf(history?.followsPassword === true ? workloads : []);
  const outOfService = workloads.filter(
    ({ desired: { key }, live }) =>
      live && down.has(key) && !hasWorkingPod(live, pods) && history?.isBlameless(live) === true,
  );
  return {
    changed: keysOf(changed),
    inherited: new Map(inherited),
    needed: keysOf(needed),
    down,
    outOfService: keysOf(outOfService),
    clients,
  };
}

/** @param pods empty if they were not read */
function hasWorkingPod(workload: KubeObject, pods: readonly KubeObject[]): boolean {
  const { readyReplicas, numberAvailable = 0 } = statusOf(workload);
  const works = (pod: KubeObject) => selects(workload, pod) && recentExit([pod], 0) === undefined;
  return (readyReplicas ?? numberAvailable) > 0 && (pods.length === 0 || pods.some(works));
}

/** Labels and annotations restart nothing, and a value that only Pulumi knows may turn out to be the same. */
function isChange({ action, object, fields, kubectlFields }: ObjectChange): boolean {
  if (action === "create") return !hasUnknown(identityOf(object));
  return (
    kubectlFields?.areRemoved === true || fields.some(({ path, to }) => to !== unknown && !path.startsWith("metadata."))
  );
}
