import { hookOf, isBuiltIn, runKinds } from "../objects/index.ts";
import type { DeliveredObject, DeliveryLayer } from "./layout.ts";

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

/**
 * Argo CD's sync wave of each object. It starts a wave once all objects of the one before are healthy, so an object only leaves wave 0 if
 * the order of `up` requires it.
 */
export function syncWaves(all: readonly Ordered[]): Map<DeliveredObject, number> {
  const hooks = hookWaves(all);
  const early = [...hooks].flatMap(([object, wave]) => (wave < 0 ? [object] : []));
  const first = Math.min(0, ...hooks.values()) - 1;
  const isInSameNamespace = ({ metadata }: DeliveredObject) =>
    early.filter((hook) => hook.metadata.namespace === metadata.namespace);
  const waveOf = ({ object, layer }: Ordered): number => {
    // A claim may stay pending until a pod uses it.
    if (object.kind === "PersistentVolumeClaim") return firstUse(object, hooks, all) ?? 0;
    // After the hooks, whose pods it would reject until its server runs.
    if (object.kind.endsWith("WebhookConfiguration")) return hooks.get(object) ?? -1;
    if (isNeededFirst(object)) return first;
    const isSetting = /^(External|Sealed)Secret$/.test(object.kind)
      ? isInSameNamespace(object).some((hook) => JSON.stringify(hook).includes(`"${object.metadata.name}"`))
      : settingKinds.test(object.kind) && isInSameNamespace(object).length > 0;
    return hooks.get(object) ?? (isSetting ? first + 1 : layer === "routes" ? 1 : 0);
  };
  return new Map(all.map((item) => [item.object, waveOf(item)]));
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
    .filter(({ object }) => JSON.stringify(object["spec"] ?? {}).includes(`"claimName":"${metadata.name}"`))
    .map(({ object }) => hooks.get(object) ?? 0);
  return waves.length === 0 ? undefined : Math.min(...waves);
}
