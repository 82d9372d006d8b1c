import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseJson, parseYaml } from "../../plan/util/index.ts";
import { ownerLabel } from "../../../components/platform/managed-labels.ts";
import { describe, identityOf, keyOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { renderMarker, type RenderMarker } from "../../engine/session/render-program.ts";
import { layers, layoutVersion, withoutDeliveryAnnotations } from "../../plan/delivery/index.ts";

/** A stack as `render` wrote it. */
export interface Rendered extends Pick<RenderMarker, "note" | "isPartial"> {
  readonly objects: ReadonlyMap<string, KubeObject>;
  /** Keys of objects that stay in the cluster when they are removed from the program. */
  readonly kept: ReadonlySet<string>;
}

export const emptyRender: Rendered = { objects: new Map(), kept: new Set() };

/**
 * Reads a directory that `npx quorum render` has written. It may come from an untrusted author, so it is only treated as data.
 *
 * @throws naming the directory or the file that is not a render
 */
export function readRendered(directory: string, option: string): Rendered {
  if (!existsSync(directory) || !existsSync(join(directory, renderMarker)))
    throw new Error(`${option} is "${directory}", but it must be a directory that \`npx quorum render\` has written`);
  const marker = parseJson(readFileSync(join(directory, renderMarker), "utf8"), renderMarker) as RenderMarker;
  const objects = new Map<string, KubeObject>();
  const isDeployable = marker.layout === layoutVersion;
  const files = isDeployable ? filesBelow(directory, layers) : filesIn(directory);
  for (const file of files.filter((name) => name.endsWith(".yaml")).sort()) {
    const object = withoutDeliveryAnnotations(readObject(file));
    const key = keyOf(identityOf(object));
    if (objects.has(key)) throw new Error(`${option}: ${describe(identityOf(object))} is duplicated`);
    objects.set(key, object);
  }
  return {
    objects,
    kept: new Set([...(marker.protected ?? []), ...(marker.retained ?? [])]),
    ...(typeof marker.note === "string" && { note: marker.note.slice(0, 1000), isPartial: marker.isPartial === true }),
  };
}

/** A symbolic link could point to any file of this machine, and an error would show its content. */
function filesIn(directory: string): string[] {
  const entries = readdirSync(directory, { withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map(({ name }) => join(directory, name));
}

/** @param names directories to read, with those below them */
function filesBelow(directory: string, names?: readonly string[]): string[] {
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && (names?.includes(entry.name) ?? true))
    .flatMap(({ name }) => [...filesIn(join(directory, name)), ...filesBelow(join(directory, name))]);
}

/** The first `up` adds an owner to every object, which is noise for reviewers. */
function withoutOwner(key: unknown, value: unknown): unknown {
  return key === ownerLabel ? undefined : value;
}

function readObject(file: string): KubeObject {
  const object = parseYaml(readFileSync(file, "utf8"), file, withoutOwner) as Partial<KubeObject> | null;
  const { apiVersion, kind, metadata } = object ?? {};
  if (typeof apiVersion !== "string" || typeof kind !== "string" || typeof metadata?.name !== "string")
    throw new Error(`${file} is not a Kubernetes object: apiVersion, kind or metadata.name is missing`);
  return object as KubeObject;
}
