import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import type { ChartObject } from "../../src/plan/objects/index.ts";

export type ManifestObject = ChartObject;

/** All objects in the YAML files of a directory and its subdirectories. */
export function readManifests(directory: string): ManifestObject[] {
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((file) => /\.ya?ml$/.test(file));
  return files.sort().flatMap((file) => parseManifests(readFileSync(join(directory, file), "utf8")));
}

export function parseManifests(text: string): ManifestObject[] {
  const objects = parseAllDocuments(text).map((document) => document.toJS() as ManifestObject | null);
  return objects.filter((object) => object !== null);
}

function keyOf({ apiVersion, kind, metadata }: ManifestObject): string {
  return `${apiVersion} ${kind} ${metadata.namespace === undefined ? "" : `${metadata.namespace}/`}${metadata.name}`;
}

/** Such as `1,000 Deployment, 2 Namespace`. */
export function countByKind(objects: readonly ManifestObject[]): string {
  const sorted = [...Map.groupBy(objects, ({ kind }) => kind)].sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([kind, { length }]) => `${length.toLocaleString("en")} ${kind}`).join(", ");
}

/**
 * Verifies that a compared tool produced the same objects, field by field.
 *
 * @throws with the first difference
 */
export function refuseOtherObjects(
  peer: string,
  ours: readonly ManifestObject[],
  theirs: readonly ManifestObject[],
): void {
  const counts = { ours: countByKind(ours), theirs: countByKind(theirs) };
  if (counts.ours !== counts.theirs) {
    throw new Error(
      `${peer} made ${counts.theirs || "nothing"}, but quorum renders ${counts.ours}; a comparison needs the same objects`,
    );
  }
  const byKey = new Map(theirs.map((object) => [keyOf(object), object]));
  for (const object of ours) {
    const key = keyOf(object);
    const difference = firstDifference(object, byKey.get(key), "");
    if (difference !== undefined) {
      throw new Error(
        `${peer} made another ${key} than quorum renders: ${difference}; a comparison needs the same objects`,
      );
    }
  }
}

function firstDifference(ours: unknown, theirs: unknown, path: string): string | undefined {
  if (isTree(ours) && isTree(theirs) && Array.isArray(ours) === Array.isArray(theirs)) {
    for (const key of new Set([...Object.keys(ours), ...Object.keys(theirs)])) {
      const difference = firstDifference(ours[key], theirs[key], path === "" ? key : `${path}.${key}`);
      if (difference !== undefined) return difference;
    }
    return undefined;
  }
  if (ours === theirs) return undefined;
  return `${path || "all of it"} is ${JSON.stringify(theirs) ?? "absent"}, not ${JSON.stringify(ours) ?? "absent"}`;
}

function isTree(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}
