import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { stackLabel } from "../../../components/platform/managed-labels.ts";
import { layers, layoutVersion } from "../../plan/delivery/index.ts";
import { toManifest } from "../../engine/runtime/manifest.ts";
import { readRenderMarker, renderMarker, type RenderMarker } from "../../engine/runtime/render-program.ts";
import type { Deployable } from "./deployable.ts";

/** The content of every file of a deployable render, by its path. */
export function contentsOf({ stack, tool, files, entry }: Deployable): Map<string, string> {
  const keys = (is: "protect" | "retain") => files.flatMap(({ desired }) => (desired[is] ? [desired.key] : []));
  const contents = new Map(files.map(({ path, object, text }) => [path, text ?? toManifest(object)]));
  if (entry !== undefined) contents.set(`${tool}.yaml`, entry);
  // Without a list of the files: it would conflict in every merge.
  const marker: RenderMarker = {
    layout: layoutVersion,
    stack,
    tool,
    protected: keys("protect"),
    retained: keys("retain"),
  };
  contents.set(renderMarker, `${JSON.stringify(marker, null, 2)}\n`);
  return contents;
}

/**
 * Writes a deployable render, and deletes the files of the last one that are no longer in it. Other files stay.
 *
 * @throws if a file exists that no render has written
 */
export function writeContents(out: string, contents: ReadonlyMap<string, string>): void {
  const folder = resolve(out);
  const own = ownFiles(folder);
  const foreign = [...contents.keys()].filter((path) => !own.includes(path) && existsSync(join(folder, path)));
  if (foreign.length > 0)
    throw new Error(
      `--out is ${folder}, but ${foreign.slice(0, 3).join(", ")}${foreign.length > 3 ? ", …" : ""} there ${foreign.length === 1 ? "is" : "are"} not from a render; use an empty directory, or one of an earlier render`,
    );
  for (const path of own) if (!contents.has(path)) removeFile(folder, path);
  for (const [path, text] of contents) {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}

/** The differences between a directory and a render, one line per file. */
export function differingFiles(out: string, contents: ReadonlyMap<string, string>): string[] {
  const folder = resolve(out);
  const differing = [...contents].flatMap(([path, text]) => {
    const file = join(folder, path);
    if (!existsSync(file)) return [`+ ${path}`];
    return readFileSync(file, "utf8") === text ? [] : [`~ ${path}`];
  });
  return [...differing, ...ownFiles(folder).flatMap((path) => (contents.has(path) ? [] : [`- ${path}`]))];
}

/** The files of the last render: they have the stack's label, as all of its objects. */
function ownFiles(folder: string): string[] {
  const marker = readRenderMarker(folder);
  if (marker === undefined) return [];
  const { stack, tool, files } = marker;
  // Such a list comes from a repository that others can write to.
  const inFolder = (files ?? [`${tool ?? ""}.yaml`]).filter((name) => /^[\w.-]+\.yaml$/.test(name));
  // SOPS uses a different indentation.
  const lines = new RegExp(`^ +${stackLabel}: "?${stack}"?$`, "m");
  const below = layers
    .flatMap((layer) => (existsSync(join(folder, layer)) ? yamlBelow(folder, layer) : []))
    .filter((path) => lines.test(readFileSync(join(folder, path), "utf8")));
  return [renderMarker, ...inFolder.filter((name) => existsSync(join(folder, name))), ...below];
}

function yamlBelow(folder: string, directory: string): string[] {
  return readdirSync(join(folder, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return yamlBelow(folder, path);
    return entry.isFile() && path.endsWith(".yaml") ? [path] : [];
  });
}

function removeFile(folder: string, path: string): void {
  rmSync(join(folder, path), { force: true });
  for (let parent = dirname(path); parent !== "."; parent = dirname(parent)) {
    const directory = join(folder, parent);
    if (readdirSync(directory).length > 0) return;
    rmdirSync(directory);
  }
}
