import { alternativesOf, type Field, fieldsOf, isDecidedByType } from "./types.ts";

export type Mapping = Readonly<Record<string, unknown>>;

/**
 * Changes an opaque value, such as a Pulumi output, once it is known.
 *
 * @returns its replacement
 */
export type ChangeLater = (value: unknown, change: (known: unknown) => unknown) => unknown;

/** A value is replaced as a whole unless a rule for merging exists. */
const replaceValue: ChangeLater = (_, change) => change(undefined);

/** Directives of `kubectl patch`, which appear next to the fields of a mapping or in an item of a list. */
export const directive = "$patch";

/**
 * Merges the user's fields over the generated ones, by the API's own rules for its types:
 *
 * - mappings key by key; `null` removes a field
 * - lists by their merge keys, if they have any; others are replaced
 * - `$patch: delete` in an item removes it; `$patch: replace` in a mapping, or in an item of its own, drops all
 *   generated content
 * - setting one of several alternatives, such as `exec` of a probe, drops the others
 *
 * Only plain mappings and lists are merged: anything else, such as a Pulumi output, is one value.
 *
 * @param type a Kubernetes type; undefined for custom types, whose lists are replaced
 * @returns undefined if nothing is left
 */
export function merge(ours: unknown, theirs: unknown, type?: Field, later: ChangeLater = replaceValue): unknown {
  if (theirs === undefined) return ours;
  if (theirs === null || (isPlainMapping(theirs) && theirs[directive] === "delete")) return undefined;
  if (isOpaque(ours) && (isPlainMapping(theirs) || keysOf(type) !== undefined))
    return later(ours, (known) => merge(known, theirs, type, later));
  if (isPlainMapping(theirs)) return mergeMappings(isPlainMapping(ours) ? ours : {}, theirs, type, later);
  if (Array.isArray(theirs)) return mergeLists(Array.isArray(ours) ? ours : [], theirs, type, later);
  return theirs;
}

function mergeMappings(ours: Mapping, theirs: Mapping, type: Field | undefined, later: ChangeLater): Mapping {
  const { [directive]: how, ...given } = theirs;
  const merged: Record<string, unknown> = how === "replace" ? {} : { ...ours };
  for (const field of outdated(ours, given, type)) delete merged[field];
  for (const [key, value] of Object.entries(given)) {
    const item = merge(merged[key], value, fieldOf(type, key), later);
    if (item === undefined) delete merged[key];
    else merged[key] = item;
  }
  return merged;
}

/** Generated fields that conflict with the given ones. */
function outdated(ours: Mapping, given: Mapping, type: Field | undefined): string[] {
  const isGiven = (field: string) => given[field] !== undefined && given[field] !== null;
  if (isDecidedByType(type) && isGiven("type") && given["type"] !== ours["type"]) return Object.keys(ours);
  const alternatives = alternativesOf(type);
  return alternatives.some(isGiven) ? alternatives.filter((field) => !isGiven(field)) : [];
}

function mergeLists(ours: readonly unknown[], theirs: readonly unknown[], type: Field | undefined, later: ChangeLater) {
  const item = typeof type === "object" && "list" in type ? type.list : undefined;
  const keys = keysOf(type);
  const isWhole = (one: unknown) =>
    isPlainMapping(one) && one[directive] === "replace" && Object.keys(one).length === 1;
  const merged = keys === undefined || theirs.some(isWhole) ? [] : [...ours];
  for (const one of theirs.filter((each) => !isWhole(each))) {
    const identity = keys && identityOf(one, keys);
    const existingIndex =
      identity === undefined ? -1 : merged.findIndex((each) => identityOf(each, keys ?? []) === identity);
    const result = merge(merged[existingIndex], one, item, later);
    if (existingIndex === -1 && result !== undefined) merged.push(result);
    else if (existingIndex !== -1) merged.splice(existingIndex, 1, ...(result === undefined ? [] : [result]));
  }
  return merged;
}

/** The merge key of a list item; undefined if it cannot be determined. */
export function identityOf(item: unknown, keys: readonly string[]): string | undefined {
  if (!isPlainMapping(item)) return undefined;
  // Ports without a protocol are TCP.
  const parts = keys.map((key) => item[key] ?? (key === "protocol" ? "TCP" : undefined));
  const strings = parts.filter((part) => typeof part === "string" || typeof part === "number");
  return strings.length < keys.length ? undefined : strings.join("\0");
}

export function keysOf(type: Field | undefined): readonly string[] | undefined {
  return typeof type === "object" && "list" in type ? type.keys : undefined;
}

/** The type of one field; undefined if the type does not define it. */
export function fieldOf(type: Field | undefined, key: string): Field | undefined {
  return typeof type === "object" && "map" in type ? type.map : fieldsOf(type)?.[key];
}

/** Whether a value is a mapping, and no instance of a class, such as a Pulumi output. */
export function isPlainMapping(value: unknown): value is Mapping {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** Whether a value may have content that cannot be inspected. */
function isOpaque(value: unknown): boolean {
  return typeof value === "object" && value !== null && !isPlainMapping(value) && !Array.isArray(value);
}

/** The value if it is a plain mapping, otherwise an empty one. */
export const plainMappingOf = (value: unknown): Mapping => (isPlainMapping(value) ? value : {});

/** The value at a path such as `spec.template`. */
export function valueAtPath(value: unknown, path: string): unknown {
  return path.split(".").reduce((node, part) => plainMappingOf(node)[part], value);
}
