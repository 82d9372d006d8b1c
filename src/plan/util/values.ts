/** Whether a value is an object, and not a list. `isPlainMapping` also rejects instances of classes, such as outputs. */
export function isMapping(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The value if it is a mapping, otherwise an empty one. */
export const mapOf = (value: unknown): Readonly<Record<string, unknown>> => (isMapping(value) ? value : {});

/** The value if it is a list, otherwise an empty one. */
export const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** The value at a path of keys; undefined if it does not exist. */
export function valueAt(value: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>(
    (node, part) => (typeof node === "object" && node !== null ? (node as Record<string, unknown>)[part] : undefined),
    value,
  );
}

/** A mapping with the same keys and other values. */
export function mapValues<From, To>(
  record: Readonly<Record<string, From>> | object,
  map: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value as From, key)]));
}

/** A copy in which every string, at any depth, is replaced. */
export function mapStrings(value: unknown, map: (text: string) => unknown): unknown {
  if (typeof value === "string") return map(value);
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, map));
  return isMapping(value) ? mapValues(value, (item) => mapStrings(item, map)) : value;
}

/** A copy in which the keys of every mapping, at any depth, are sorted. */
export function withSortedKeys<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.map(withSortedKeys) as Value;
  if (!isMapping(value)) return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, withSortedKeys(value[key])])) as Value;
}

/** A copy without the given keys. */
export function withoutKeys<Value>(record: Readonly<Record<string, Value>>, ...keys: string[]): Record<string, Value> {
  return Object.fromEntries(Object.entries(record).filter(([key]) => !keys.includes(key)));
}

/** Removes undefined fields and empty lists and mappings, which have no meaning in a stack's files. */
export function withoutEmptyFields(mapping: object): Record<string, unknown> {
  const isEmpty = (value: unknown) => typeof value === "object" && value !== null && Object.keys(value).length === 0;
  return Object.fromEntries(Object.entries(mapping).filter(([, value]) => value !== undefined && !isEmpty(value)));
}

/** Orders strings by their code units, which is the same in every locale. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The result of work that can fail for a reason that does not matter; undefined if it throws. */
export function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** A mapping without its undefined values. */
export function present<Value extends object>(value: Value): { [Key in keyof Value]?: Exclude<Value[Key], undefined> } {
  return Object.fromEntries(Object.entries(value).filter(([, item]) => item !== undefined)) as object;
}

/** Every string within a value, at any depth, with the path of keys to it. */
export function stringsIn(value: unknown, path: readonly string[] = []): { path: readonly string[]; text: string }[] {
  if (typeof value === "string") return [{ path, text: value }];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, item]) => stringsIn(item, [...path, key]));
}
