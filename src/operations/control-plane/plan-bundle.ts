import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import { type BundleFile, bundleFiles, bundleMarker, bundleMemory } from "../../plan/control-plane/steps/index.ts";
import type { StepContext } from "../../plan/control-plane/layout/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { readJsonFile } from "../../system/files.ts";

interface Marker {
  readonly format: number;
  readonly cluster: string;
  readonly files: readonly string[];
}

/**
 * Writes a plan's bundle to a directory that is new or empty, or has an earlier bundle of the same cluster. The earlier
 * files are replaced, but its records of completed steps are kept.
 *
 * @throws if the directory contains anything else, or if a file needs an encrypted value
 */
export function writeBundle(context: StepContext, directory: string): BundleFile[] {
  const files = bundleFiles(context);
  refuseEncrypted(files);
  const earlier = readMarker(directory);
  if (earlier === undefined) refuseOthers(directory);
  else {
    const { clusterName } = context.plan;
    if (earlier.cluster !== clusterName)
      throw new Error(
        `--bundle is "${directory}", but that is a bundle of cluster ${earlier.cluster}, not of ${clusterName}; use another directory`,
      );
    for (const path of earlier.files) rmSync(join(directory, inside(directory, path)), { force: true });
  }
  for (const { path, text } of files) {
    const target = join(directory, path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text);
  }
  return files;
}

/** Settings are read without their secrets, so a file would have a placeholder instead. */
function refuseEncrypted(files: readonly BundleFile[]): void {
  const [, key] =
    files.map(({ text }) => /unset:(controlPlane\.[\w.-]+)/.exec(text)).find((found) => found !== null) ?? [];
  if (key === undefined) return;
  throw new Error(
    `quorum:${key} is { secure: … }, but a bundle has all settings in plain text; set it in plain text, or let up run the steps`,
  );
}

/** Nothing outside the directory is deleted, regardless of the marker's content. */
function inside(directory: string, path: string): string {
  const plain = normalize(path);
  if (plain.startsWith("..") || plain.startsWith("/"))
    throw new Error(
      `--bundle is "${directory}", but its ${bundleMarker} refers to "${path}" outside it; use another directory`,
    );
  return plain;
}

function readMarker(directory: string): Marker | undefined {
  const path = join(directory, bundleMarker);
  if (!existsSync(path)) return undefined;
  // A file that cannot be parsed is not a marker that quorum wrote.
  const marker = attempt(() => readJsonFile<Marker>(path));
  if (marker?.format === 1 && typeof marker.cluster === "string" && Array.isArray(marker.files)) return marker;
  throw new Error(
    `--bundle is "${directory}", but its ${bundleMarker} does not belong to a bundle; use another directory`,
  );
}

function refuseOthers(directory: string): void {
  if (!existsSync(directory)) return;
  if (!statSync(directory).isDirectory())
    throw new Error(`--bundle is "${directory}", but that is a file; use a directory`);
  const others = readdirSync(directory).filter((name) => !bundleMemory.includes(name));
  if (others.length === 0) return;
  throw new Error(
    `--bundle is "${directory}", but that directory contains other files (${others.slice(0, 3).join(", ")}${others.length > 3 ? ", …" : ""}); use a new or an empty one`,
  );
}
