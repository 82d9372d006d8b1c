import { parseQuantity } from "../../plan/objects/index.ts";
import { isMapping, listOf, mapOf, parseJson } from "../../plan/util/index.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** A part of `managedFields`: `f:name` for a field, and `k:{…}` for an item of a list that is merged by keys. */
type Owned = Readonly<Record<string, unknown>>;

/** Fields that the API server adds to the items of lists that an apply replaces as a whole. */
const defaults = new Set([
  ...["apiGroup", "apiVersion", "creationTimestamp", "defaultMode", "divisor", "group", "kind", "matchPolicy"],
  ...["protocol", "scope", "status", "volumeMode", "weight"],
]);

/**
 * What a server-side apply would make of a live object, as far as that is known without the API server: it has neither the defaults of new
 * fields nor the changes of admission control.
 *
 * @param twin the same object with other values of the secrets; where the two differ, the live value stays
 */
export function applyLocally(live: KubeObject, desired: KubeObject, twin: KubeObject = desired): KubeObject {
  const ours = listOf(live.metadata["managedFields"])
    .map(mapOf)
    .find(({ manager }) => manager === "quorum");
  return merged(live, desired, twin, mapOf(ours?.["fieldsV1"])) as KubeObject;
}

const isEmpty = (value: unknown): boolean =>
  typeof value === "object"
    ? Object.keys(value ?? {}).length === 0
    : value === undefined || value === false || value === "" || value === 0;

const hasParts = (owned: Owned): boolean => Object.keys(owned).length > 0;

function merged(live: unknown, desired: unknown, twin: unknown, owned: Owned): unknown {
  if (isMapping(live) && isMapping(desired)) return mergedMapping(live, desired, mapOf(twin), owned);
  if (Array.isArray(live) && Array.isArray(desired)) return mergedList(live, desired, listOf(twin), owned);
  const isSecret = typeof desired !== "object" && desired !== twin;
  // The API server drops most empty values.
  return isSecret || (isEmpty(live) && isEmpty(desired)) ? live : desired;
}

/** The API server writes 1024Mi as 1Gi. */
const quantityKey = /^((requests|limits)\.)?(cpu|memory|storage|ephemeral-storage|pods|sizeLimit|averageValue)$/;

function mergedMapping(live: Owned, desired: Owned, twin: Owned, owned: Owned): Owned {
  const entries = Object.keys({ ...live, ...desired }).map((key): [string, unknown] => {
    const part = owned[`f:${key}`];
    const isOthers = hasParts(owned) && part === undefined;
    if (quantityKey.test(key) && parseQuantity(desired[key]) === (parseQuantity(live[key]) ?? NaN))
      return [key, live[key]];
    if (isOthers && live[key] === undefined && desired[key] === false) return [key, false];
    if (desired[key] !== undefined)
      return [key, merged(live[key], desired[key], twin[key], isOthers ? { ".": {} } : mapOf(part))];
    if (!hasParts(owned)) return [key, defaults.has(key) || isEmpty(live[key]) ? live[key] : undefined];
    if (part === undefined || isEmpty(live[key])) return [key, live[key]];
    // Others may own parts of it.
    const rest = hasParts(mapOf(part))
      ? merged(live[key], Array.isArray(live[key]) ? [] : {}, {}, mapOf(part))
      : undefined;
    return [key, isEmpty(rest) ? undefined : rest];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function mergedList(
  live: readonly unknown[],
  desired: readonly unknown[],
  twin: readonly unknown[],
  owned: Owned,
): unknown[] {
  const keyed = Object.entries(owned).flatMap(([key, part]) =>
    key.startsWith("k:") ? { key: mapOf(parseJson(key.slice(2), "managedFields")), part: mapOf(part) } : [],
  );
  if (keyed.length === 0) return desired.map((item, index) => merged(live[index], item, twin[index], {}));
  // A key such as the protocol of a port may be a default.
  const has = (item: unknown, key: Owned) =>
    Object.entries(key).every(([name, value]) => (mapOf(item)[name] ?? value) === value);
  const ours = desired.map((item, index) => {
    const found = keyed.find(({ key }) => has(item, key));
    return found === undefined
      ? item
      : merged(
          live.find((other) => has(other, found.key)),
          item,
          twin[index],
          found.part,
        );
  });
  return [...ours, ...live.filter((item) => !keyed.some(({ key }) => has(item, key)))];
}
