import { valueAt } from "../../plan/util/index.ts";

/** A part of a Pulumi property path: a field, an index, or `*` for every element. */
export type PathPart = string | number;

/** Parses a path such as `webhooks[*].clientConfig.caBundle` or `metadata.annotations["a/b"]`. */
export function parsePath(path: string): PathPart[] {
  const parts: PathPart[] = [];
  for (const [, quoted, index, star, field] of path.matchAll(/\["([^"]*)"\]|\[(\d+)\]|(\[\*\]|\*)|([^.[\]]+)/g)) {
    if (quoted !== undefined) parts.push(quoted);
    else if (index !== undefined) parts.push(Number(index));
    else if (star !== undefined) parts.push("*");
    else if (field !== undefined) parts.push(field);
  }
  return parts;
}

/** A copy of `wanted` with the fields at a path taken from `live`: a field that only one of the two has is added or removed. */
export function keepLive(desired: unknown, live: unknown, path: readonly PathPart[]): unknown {
  const [part, ...rest] = path;
  if (part === undefined) return live;
  if (desired === undefined) {
    const value =
      typeof part === "string" && part !== "*" ? keepLive(undefined, valueAt(live, [part]), rest) : undefined;
    return value === undefined ? undefined : { [part]: value };
  }
  if (Array.isArray(desired)) {
    const list = Array.isArray(live) ? (live as unknown[]) : [];
    return desired.map((item: unknown, index) =>
      part === "*" || String(part) === String(index) ? keepLive(item, list[index], rest) : item,
    );
  }
  if (typeof desired !== "object" || desired === null) return desired;
  const result: Record<string, unknown> = { ...desired };
  for (const key of part === "*" ? Object.keys(result) : [String(part)]) {
    const value = keepLive(result[key], valueAt(live, [key]), rest);
    if (value === undefined) Reflect.deleteProperty(result, key);
    else result[key] = value;
  }
  return result;
}

/** Formats a path for users: `spec.containers[app].image`, `data["prometheus.yml"]`. */
export function showPath(parts: readonly string[]): string {
  return parts.reduce((path, part) => {
    if (part.startsWith("[")) return `${path}${part}`;
    if (!/^[A-Za-z_][\w-]*$/.test(part)) return `${path}["${part}"]`;
    return path === "" ? part : `${path}.${part}`;
  }, "");
}
