import { hookOf, isBuiltIn, runKinds } from "../objects/index.ts";
import { valueAt } from "../util/index.ts";
import type { DeliveredObject, DeliveryLayer } from "./layout.ts";
import { migrationWaves, type OrderedApps } from "./migration-waves.ts";

/** An object with its place in the order of `up`. */
interface Ordered {
  readonly object: DeliveredObject;
  readonly layer: DeliveryLayer;
  readonly desired: { readonly urn: string; readonly dependencies: readonly string[] };
}

/**
 * Without these, other objects are rejected or start without their dependencies. None of them waits for a controller, so none can
 * block a sync; a GatewayClass and the classes of operators do.
 */
export const isNeededFirst = ({
  kind,
  apiVersion = "v1",
}: {
  readonly kind: string;
  readonly apiVersion?: string;
}): boolean =>
  /^(Namespace|CustomResourceDefinition|.*Class|.*AdmissionPolicy(Binding)?|.*WebhookConfiguration)$/.test(kind) &&
  kind !== "GatewayClass" &&
  isBuiltIn({ apiVersion });

/** Kinds that the pods of a namespace may need, and that are healthy as soon as they exist. */
const settingKinds = /^(ConfigMap|Secret|ServiceAccount|Role|RoleBinding|LimitRange|ResourceQuota|NetworkPolicy)$/;

const workloadKinds = /^(Deployment|StatefulSet|DaemonSet|Job|CronJob)$/;

/**
 * Argo CD's sync wave of each object. It starts a wave once all objects of the one before are healthy, so an object only leaves wave 0 if
 * the order of `up` requires it.
 */
export function syncWaves(
  all: readonly Ordered[],
  apps: OrderedApps = { services: {}, jobs: {} },
): Map<DeliveredObject, number> {
  const hooks = hookWaves(all);
  const late = lateWaves(all, migrationWaves(apps));
  const last = Math.max(0, ...late.values());
  const early = [...hooks].flatMap(([object, wave]) => (wave < 0 ? [object] : []));
  const first = Math.min(0, ...hooks.values()) - 1;
  const isInSameNamespace = ({ metadata }: DeliveredObject) =>
    early.filter((hook) => hook.metadata.namespace === metadata.namespace);
  const waveOf = ({ object, layer }: Ordered): number => {
    // A claim may stay pending until a pod uses it.
    if (object.kind === "PersistentVolumeClaim") return firstUse(object, new Map([...late, ...hooks]), all) ?? 0;
    // After the hooks, whose pods it would reject until its server runs.
    if (object.kind.endsWith("WebhookConfiguration")) return hooks.get(object) ?? -1;
    if (isNeededFirst(object)) return first;
    const isSetting = /^(External|Sealed)Secret$/.test(object.kind)
      ? isInSameNamespace(object).some((hook) => JSON.stringify(hook).includes(`"${object.metadata.name}"`))
      : settingKinds.test(object.kind) && isInSameNamespace(object).length > 0;
    if (layer === "routes") return hooks.get(object) ?? last + 1;
    return hooks.get(object) ?? late.get(object) ?? (isSetting ? first + 1 : 0);
  };
  return new Map(all.map((item) => [item.object, waveOf(item)]));
}

/** Kinds that are only healthy once they have an address, or pods behind them. */
const isEntrance = (object: DeliveredObject): boolean =>
  /^(Ingress|HTTPRoute)$/.test(object.kind) || valueAt(object, ["spec", "type"]) === "LoadBalancer";

/**
 * The waves of the objects that follow a migration, or are one. A Service comes early, as its callers may need its name to start.
 *
 * @param apps the wave of each service and job
 */
function lateWaves(all: readonly Ordered[], apps: ReadonlyMap<string, number>): Map<DeliveredObject, number> {
  const last = Math.max(0, ...apps.values());
  const byUrn = Map.groupBy(all, ({ desired }) => desired.urn);
  const ofApp = ({ object, layer }: Ordered) =>
    layer === "apps" ? (apps.get(String(valueAt(object, ["metadata", "labels", "app"]))) ?? 0) : 0;
  const followsJob = ({ desired }: Ordered) =>
    desired.dependencies.some((urn) =>
      byUrn.get(urn)?.some((other) => other.object.kind === "Job" && ofApp(other) > 0),
    );
  const waveOf = (item: Ordered): number => {
    const { object, layer } = item;
    if (layer !== "apps") return 0;
    if (isEntrance(object)) return last;
    const scaled = valueAt(object, ["spec", "scaleTargetRef", "name"]);
    const target = all.find((other) => workloadKinds.test(other.object.kind) && other.object.metadata.name === scaled);
    if (target !== undefined) return ofApp(target);
    return workloadKinds.test(object.kind) || (object.kind !== "Service" && followsJob(item)) ? ofApp(item) : 0;
  };
  return new Map(
    last === 0 ? [] : all.map((item) => [item.object, waveOf(item)] as const).filter(([, wave]) => wave > 0),
  );
}

/**
 * Hooks before an installation get the waves below -1, by weight. The others start with the chart's objects, whose pods may need them to
 * become ready; each only waits for the Jobs of its chart with a lower weight.
 */
function hookWaves(all: readonly Ordered[]): Map<DeliveredObject, number> {
  const hooks = all
    .flatMap((item) => {
      const hook = hookOf(item.object);
      return hook === undefined ? [] : [{ ...item, ...hook }];
    })
    .sort((a, b) => a.weight - b.weight);
  const weights = [...new Set(hooks.flatMap(({ isBefore, weight }) => (isBefore ? weight : [])))];
  const waves = new Map<DeliveredObject, number>();
  const next = new Map<string, number>();
  for (const { object, desired, isBefore, weight } of hooks) {
    const wave = isBefore
      ? weights.indexOf(weight) - weights.length - 1
      : Math.max(0, ...desired.dependencies.map((urn) => next.get(urn) ?? 0));
    waves.set(object, wave);
    if (!isBefore) next.set(desired.urn, runKinds.includes(object.kind) ? wave + 1 : wave);
  }
  return waves;
}

/** The first wave with a pod that mounts a claim. */
function firstUse(
  { metadata }: DeliveredObject,
  hooks: ReadonlyMap<DeliveredObject, number>,
  all: readonly Ordered[],
): number | undefined {
  if (hooks.size === 0) return undefined;
  const waves = all
    .filter(({ object }) => object.metadata.namespace === metadata.namespace)
    // A CronJob starts no pod during a sync.
    .filter(({ object }) => object.kind !== "CronJob")
    .filter(({ object }) => JSON.stringify(object["spec"] ?? {}).includes(`"claimName":"${metadata.name}"`))
    .map(({ object }) => hooks.get(object) ?? 0);
  return waves.length === 0 ? undefined : Math.min(...waves);
}
