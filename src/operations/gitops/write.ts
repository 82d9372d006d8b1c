import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { stackLabel } from "../../../components/platform/managed-labels.ts";
import { layers, layoutVersion } from "../../plan/delivery/index.ts";
import { toManifest } from "../../engine/runtime/manifest.ts";
import { readRenderMarker, renderMarker, type RenderMarker } from "../../engine/session/render-program.ts";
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
  const directory = resolve(out);
  const own = ownFiles(directory);
  const foreign = [...contents.keys()].filter((path) => !own.includes(path) && existsSync(join(directory, path)));
  if (foreign.length > 0)
    throw new Error(
      `--out is ${directory}, but ${foreign.slice(0, 3).join(", ")}${foreign.length > 3 ? ", …" : ""} there ${foreign.length === 1 ? "is" : "are"} not from a render; use an empty directory, or one of an earlier render`,
    );
  for (const path of own) if (!contents.has(path)) removeFile(directory, path);
  for (const [path, text] of contents) {
    const file = join(directory, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}

/** The differences between a directory and a render, one line per file. */
export function differingFiles(out: string, contents: ReadonlyMap<string, string>): string[] {
  const directory = resolve(out);
  const differing = [...contents].flatMap(([path, text]) => {
    const file = join(directory, path);
    if (!existsSync(file)) return [`+ ${path}`];
    return readFileSync(file, "utf8") === text ? [] : [`~ ${path}`];
  });
  return [...differing, ...ownFiles(directory).flatMap((path) => (contents.has(path) ? [] : [`- ${path}`]))];
}

/** The files of the last render: they have the stack's label, as all of its objects. */
function ownFiles(directory: string): string[] {
  const marker = readRenderMarker(directory);
  if (marker === undefined) return [];
  const { stack, tool, files } = marker;
  // Such a list comes from a repository that others can write to.
  const inDirectory = (files ?? [`${tool ?? ""}.yaml`]).filter((name) => /^[\w.-]+\.yaml$/.test(name));
  // SOPS uses a different indentation.
  const lines = new RegExp(`^ +${stackLabel}: "?${stack}"?$`, "m");
  const below = layers
    .flatMap((layer) => (existsSync(join(directory, layer)) ? yamlBelow(directory, layer) : []))
    .filter((path) => lines.test(readFileSync(join(directory, path), "utf8")));
  return [renderMarker, ...inDirectory.filter((name) => existsSync(join(directory, name))), ...below];
}

function yamlBelow(dir: string, directory: string): string[] {
  return readdirSync(join(dir, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return yamlBelow(dir, path);
    return entry.isFile() && path.endsWith(".yaml") ? [path] : [];
  });
}

function removeFile(dir: string, path: string): void {
  rmSync(join(dir, path), { force: true });
  for (let parent = dirname(path); parent !== "."; parent = dirname(parent)) {
    const directory = join(dir, parent);
    if (readdirSync(directory).length > 0) return;
    rmdirSync(directory);
  }
}
