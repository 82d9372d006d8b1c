import { isMapping } from "../../plan/util/index.ts";
import { showPath } from "./field-path.ts";
import { isSecret, unknown } from "./registration.ts";
import type { KubeObject } from "./objects.ts";

/** A field that differs. `undefined` means that the field is absent. */
export interface FieldChange {
  readonly path: string;
  readonly from: unknown;
  readonly to: unknown;
  /** Neither value may be shown. */
  readonly secret: boolean;
}

/** Fields that the API server manages, and status fields. */
const ignored = new Set([
  "status",
  "metadata.managedFields",
  "metadata.resourceVersion",
  "metadata.generation",
  "metadata.annotations.deprecated.daemonset.template.generation",
  "metadata.uid",
  "metadata.creationTimestamp",
  "metadata.selfLink",
]);
/** Characters of a value that are shown. */
const shownLength = 100;
/** Characters that are shown before the first difference of two long values. */
const shownBefore = 20;
/** Lines of a string that are shown. */
const shownLines = 3;

/** The fields in which `next` differs from `live`. Lists of named items are compared by name, others by position. */
export function diffObjects(
  live: KubeObject,
  next: KubeObject,
  secretPaths: readonly (readonly string[])[] = [],
): FieldChange[] {
  const changes: FieldChange[] = [];
  const maskAll = live.kind === "Secret" ? [["data"], ["stringData"]] : [];
  compare(live, next, [], [...secretPaths.map(withoutPositions), ...maskAll], changes);
  return changes;
}

function compare(
  from: unknown,
  to: unknown,
  path: string[],
  secretPaths: readonly (readonly string[])[],
  changes: FieldChange[],
): void {
  if (from === to || ignored.has(path.join("."))) return;
  if (isMapping(from) && isMapping(to)) {
    for (const key of new Set([...Object.keys(from), ...Object.keys(to)]))
      compare(field(from, key), field(to, key), [...path, key], secretPaths, changes);
    return;
  }
  if (Array.isArray(from) && Array.isArray(to)) {
    compareLists(from, to, path, secretPaths, changes);
    return;
  }
  // An added or removed map is shown in full, unless that would reveal a secret.
  const present = isMapping(from) ? from : isMapping(to) ? to : undefined;
  if (present !== undefined && (from === undefined || to === undefined) && holdsSecret(secretPaths, path)) {
    for (const key of Object.keys(present))
      compare(field(from, key), field(to, key), [...path, key], secretPaths, changes);
    return;
  }
  changes.push({ path: showPath(path), from, to, secret: isSecret(secretPaths, withoutPositions(path)) });
}

/** A map's own field: a ConfigMap may have a key such as `constructor`, which every JavaScript object seems to have. */
function field(value: unknown, key: string): unknown {
  return isMapping(value) && Object.hasOwn(value, key) ? value[key] : undefined;
}

/** A secret's position in a list may differ between the program and the cluster, so all elements count as secret. */
function withoutPositions(path: readonly string[]): string[] {
  return path.filter((part) => !/^(\[.*\]|\d+)$/.test(part));
}

function holdsSecret(secretPaths: readonly (readonly string[])[], path: readonly string[]): boolean {
  const fields = withoutPositions(path);
  return secretPaths.some(
    (secret) => secret.length > fields.length && fields.every((part, index) => part === secret[index]),
  );
}

function compareLists(
  from: readonly unknown[],
  to: readonly unknown[],
  path: string[],
  secretPaths: readonly (readonly string[])[],
  changes: FieldChange[],
): void {
  const before = byName(from);
  const after = byName(to);
  if (before === undefined || after === undefined) {
    for (let index = 0; index < Math.max(from.length, to.length); index++) {
      compare(from[index], to[index], [...path, `[${index}]`], secretPaths, changes);
    }
    return;
  }
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    compare(before.get(name), after.get(name), [...path, `[${name}]`], secretPaths, changes);
  }
  const kept = [...before.keys()].filter((name) => after.has(name));
  const order = [...after.keys()].filter((name) => before.has(name));
  if (kept.join("\0") !== order.join("\0"))
    changes.push({ path: `${showPath(path)} (order)`, from: kept, to: order, secret: false });
}

/** A list's elements by name; undefined if they do not all have unique names. */
function byName(list: readonly unknown[]): Map<string, unknown> | undefined {
  const names = new Map<string, unknown>();
  for (const item of list) {
    const name = isMapping(item) ? item["name"] : undefined;
    if (typeof name !== "string" || names.has(name)) return undefined;
    names.set(name, item);
  }
  return names;
}

/** A path without the part that leads to the pod, and to the app's own container: `env[DEBUG]`. */
export function shortPath({ metadata }: KubeObject, path: string): string {
  const own = `containers[${metadata.labels?.["app"] ?? metadata.name}].`;
  const inPod = path.replace(/^spec\.((jobTemplate\.spec\.)?template\.(spec\.)?|(?=replicas$))/, "");
  return inPod.startsWith(own) ? inPod.slice(own.length) : inPod;
}

/** `spec.replicas: 2 → 3`. For long strings, shows the context of the first difference; for multi-line strings, the lines that differ. */
export function showChange({ path, from, to, secret }: FieldChange): string {
  if (secret)
    return `${path}: ${from === undefined ? "(none)" : "(secret)"} → ${to === undefined ? "(none)" : "(another secret)"}`;
  // Secrets were redacted from both, or the difference is only known during `up`.
  if (typeof from === typeof to && textOf(from) === textOf(to)) return `${path}: differs in hidden values`;
  if (typeof from === "string" && typeof to === "string" && (from.includes("\n") || to.includes("\n")))
    return `${path}: ${showLines(from.split("\n"), to.split("\n"))}`;
  return `${path}: ${showPair(from, to)}`;
}

/** Lines that only one of the strings has: a line that is added at the start does not change all others. */
function showLines(before: readonly string[], after: readonly string[]): string {
  const [removed, come] = [missingFrom(after, before), missingFrom(before, after)];
  const pairs = Array.from({ length: Math.max(removed.length, come.length) }, (_, index) => [
    removed[index],
    come[index],
  ]);
  const counts = `(${before.length} → ${after.length} lines)`;
  if (pairs.length === 0) return `the same lines in a different order ${counts}`;
  const shown = pairs
    .slice(0, shownLines)
    .map(([old, next]) => `line ${(next ?? old)?.number ?? 0}: ${showPair(old?.text, next?.text)}`);
  const more = pairs.length - shown.length;
  return `${shown.join("; ")}${more > 0 ? `; and ${more} more` : ""} ${counts}`;
}

interface Line {
  readonly number: number;
  readonly text: string;
}

function missingFrom(others: readonly string[], lines: readonly string[]): Line[] {
  const remaining = new Map<string, number>();
  for (const line of others) remaining.set(line, (remaining.get(line) ?? 0) + 1);
  return lines.flatMap((line, index) => {
    const count = remaining.get(line) ?? 0;
    remaining.set(line, count - 1);
    return count > 0 ? [] : [{ number: index + 1, text: line.trim() }];
  });
}

function showPair(from: unknown, to: unknown): string {
  const [before, after] = [textOf(from), textOf(to)];
  if (before.length <= shownLength && after.length <= shownLength) return `${before} → ${after}`;
  let same = 0;
  while (same < before.length && before[same] === after[same]) same++;
  const start = same <= shownLength / 2 ? 0 : same - shownBefore;
  const part = (text: string) => {
    const end = start + shownLength;
    return `${start > 0 ? "…" : ""}${text.slice(start, end)}${text.length > end ? "…" : ""}`;
  };
  return `${part(before)} → ${part(after)}`;
}

function textOf(value: unknown): string {
  if (value === undefined) return "(none)";
  if (value === unknown) return "(known after up)";
  return typeof value === "string" ? (value === "" ? '""' : value) : JSON.stringify(value);
}
