// As much of server-side apply as shows who has set a field. Until another manager writes, quorum's entry lists no fields, which saves time.
import {
  fieldsOf,
  type ManagedFields,
  managersOf,
  mergeFields,
} from "../../../src/engine/kubernetes/managed-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { isMapping, listOf, mapOf } from "../../../src/plan/util/index.ts";

type Fields = Record<string, unknown>;

const quorum = { manager: "quorum", operation: "Apply" };
const namedLists = ["containers", "env"];

/** The parts of a value by their keys in `managedFields`; none if it is atomic. */
function partsOf(value: unknown, key = ""): Fields {
  if (isMapping(value)) return Object.fromEntries(Object.entries(value).map(([name, item]) => [`f:${name}`, item]));
  if (!namedLists.includes(key.slice(2))) return {};
  return Object.fromEntries(listOf(value).map((item) => [`k:${JSON.stringify({ name: mapOf(item)["name"] })}`, item]));
}

/** The fields of a value that another has not, or has otherwise. */
function changedFields(value: unknown, other: unknown, key?: string): Fields {
  const before = partsOf(other, key);
  const changed = Object.entries(partsOf(value, key)).filter(
    ([name, item]) => JSON.stringify(item) !== JSON.stringify(before[name]),
  );
  return Object.fromEntries(
    changed.flatMap(([name, item]) => {
      const below = changedFields(item, before[name], name);
      return Object.keys(below).length === 0 && Object.keys(partsOf(item, name)).length > 0 ? [] : [[name, below]];
    }),
  );
}

/** The fields that a value has, without those that another manager has taken. */
function keptFields(fields: Fields, value: unknown, taken: Fields | undefined, key?: string): Fields {
  const parts = partsOf(value, key);
  return Object.fromEntries(
    Object.entries(fields as Record<string, Fields>).flatMap(([name, below]) => {
      if (parts[name] === undefined) return [];
      if (Object.keys(below).length === 0) return taken?.[name] === undefined ? [[name, below]] : [];
      const rest = keptFields(below, parts[name], taken?.[name] as Fields | undefined, name);
      return Object.keys(rest).length === 0 ? [] : [[name, rest]];
    }),
  );
}

const contentOf = ({ metadata: { labels, annotations }, spec, data }: KubeObject): unknown =>
  JSON.parse(JSON.stringify({ metadata: { labels, annotations }, spec, data }));

const othersOf = (live: KubeObject | undefined): ManagedFields[] =>
  (live === undefined ? [] : managersOf(live)).filter(({ manager }) => manager !== quorum.manager);

const withManagers = (object: KubeObject, entries: readonly ManagedFields[]): KubeObject => {
  const others = entries.filter(
    ({ manager, fieldsV1 = {} }) => manager !== quorum.manager && Object.keys(fieldsV1).length > 0,
  );
  const own = others.length === 0 ? quorum : (entries.find(({ manager }) => manager === quorum.manager) ?? quorum);
  return { ...object, metadata: { ...object.metadata, managedFields: [own, ...others] } };
};

/** An object after a patch or an update, whose manager takes the fields that it has changed. */
export function updatedBy(manager: string, object: KubeObject, live: KubeObject | undefined): KubeObject {
  if (live === undefined || manager === quorum.manager) return withManagers(object, managersOf(object));
  const [content, before] = [contentOf(object), contentOf(live)];
  const taken = changedFields(content, before);
  const entries = othersOf(live).length > 0 ? managersOf(live) : [{ ...quorum, fieldsV1: changedFields(before, {}) }];
  const kept = entries.map((entry) => ({ ...entry, fieldsV1: keptFields(entry.fieldsV1 ?? {}, content, taken) }));
  const fieldsV1 = mergeFields(fieldsOf(kept.filter((entry) => entry.manager === manager)), taken);
  return withManagers(object, [
    ...kept.filter((entry) => entry.manager !== manager),
    { manager, operation: "Update", fieldsV1 },
  ]);
}

/** An object after quorum's apply, which keeps the fields of other managers, unless it gives them other values. */
export function applied(given: KubeObject, live: KubeObject | undefined): KubeObject {
  const others = othersOf(live);
  if (live === undefined || others.length === 0) return withManagers(given, []);
  const [content, before] = [contentOf(given), contentOf(live)];
  const theirs = pick(before, fieldsOf(others));
  const object = overlaid(theirs, given) as KubeObject;
  const taken = changedFields(content, before);
  const kept = others.map((entry) => ({
    ...entry,
    fieldsV1: keptFields(entry.fieldsV1 ?? {}, contentOf(object), taken),
  }));
  return withManagers(object, [{ ...quorum, fieldsV1: changedFields(content, {}) }, ...kept]);
}

/** These fields of a value. An item of a list keeps its name. */
function pick(value: unknown, fields: Fields, key = ""): unknown {
  if (Object.keys(fields).length === 0) return value;
  const parts = Object.entries(partsOf(value, key)).flatMap(([name, item]) =>
    name in fields || (key.startsWith("k:") && name === "f:name")
      ? [[name.slice(2), pick(item, mapOf(fields[name]), name)]]
      : [],
  );
  return Array.isArray(value) ? parts.map(([, item]) => item) : Object.fromEntries(parts);
}

function overlaid(base: unknown, over: unknown, key = ""): unknown {
  if (over === undefined) return base;
  const [below, above] = [partsOf(base, key), partsOf(over, key)];
  if (Object.keys(below).length === 0) return over;
  const parts = Object.keys({ ...above, ...below }).map((name) => [
    name.slice(2),
    overlaid(below[name], above[name], name),
  ]);
  return Array.isArray(over) ? parts.map(([, item]) => item) : Object.fromEntries(parts);
}
