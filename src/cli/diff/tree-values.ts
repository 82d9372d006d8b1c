import { listOf, mapOf } from "../../plan/util/index.ts";

/** Functions for unvalidated objects: missing fields and those of another type are treated as empty. */
export type Tree = Readonly<Record<string, unknown>>;

export function at(value: unknown, ...path: readonly string[]): unknown {
  let here = value;
  for (const key of path) {
    const map = mapOf(here);
    here = Object.hasOwn(map, key) ? map[key] : undefined;
  }
  return here;
}

export function strings(value: unknown): readonly string[] {
  return listOf(value).map((item) => text(item));
}

/** A plain value as a string; other values as JSON, in the same form everywhere. */
export function text(value: unknown, otherwise = ""): string {
  if (value === undefined || value === null) return otherwise;
  return typeof value === "string" ? value : canonical(value);
}

/** Serializes equal values equally, regardless of the order of their fields. */
export function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "null";
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([key, item]) => `${JSON.stringify(key)}:${canonical(item)}`).join(",")}}`;
}

/** An object's pod spec, wherever its kind has it. */
export function podSpec(object: unknown): Tree | undefined {
  const kind = at(object, "kind");
  const found =
    kind === "Pod"
      ? at(object, "spec")
      : kind === "CronJob"
        ? at(object, "spec", "jobTemplate", "spec", "template", "spec")
        : at(object, "spec", "template", "spec");
  return typeof found === "object" && found !== null ? mapOf(found) : undefined;
}

export function containersOf(spec: Tree): readonly Tree[] {
  return [...listOf(spec["initContainers"]), ...listOf(spec["containers"])].map(mapOf);
}
