import { existsSync, readdirSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { readTextFile } from "../../config/text-file.ts";
import type { ChartObject } from "../../plan/objects/index.ts";
import { attempt, parseYamlStream } from "../../plan/util/index.ts";
import { isKustomization } from "../../program/manifest-files.ts";

/** Conventional directories for an app's manifests next to its code. */
const conventional = ["k8s", ".k8s", "kubernetes", "kube", "manifests", "deploy", "deployment", "deployments"];

/**
 * The files of a directory that `kubectl apply -f` would read, or its kustomization: other files and subdirectories may be variants.
 *
 * @returns undefined for a directory without manifests
 * @throws if only subdirectories have manifests, and which of them to use is the user's decision
 */
export function manifestPaths(directory: string): string[] | undefined {
  if (isKustomization(directory)) return [directory];
  const files = yamlFiles(directory);
  const manifests = files.filter(hasObjects);
  if (manifests.length > 0) {
    const isAlone = manifests.length === files.length && !hasYamlBelow(directory);
    return isAlone ? [directory] : manifests;
  }
  const below = subdirectories(directory);
  const kustomizations = below.filter(isKustomization);
  if (kustomizations.length === 0)
    return below.some((path) => manifestFiles(path).length > 0) ? [directory] : undefined;
  const shown = kustomizations.map((path) => relative(directory, path)).join(", ");
  throw new Error(`has the kustomizations ${shown}; name the one to use, such as an overlay`);
}

/** The manifests in a source directory, or in a subdirectory with a conventional name. */
export function manifestsNextToCode(directory: string): string[] {
  const manifests = runnable(directory);
  if (manifests.length > 0) return manifests;
  const locations = conventional.map((name) => join(directory, name)).filter(existsSync);
  // The project itself may be in deploy/, with its packages and its state below.
  const isProject = (path: string) => ["Pulumi.yaml", "node_modules"].some((name) => existsSync(join(path, name)));
  return (
    locations.map((path) => (isProject(path) ? runnable(path) : manifestPaths(path))).find((paths) => paths?.length) ??
    []
  );
}

/** The manifests among other files. Many tools have settings in the same format, so they only count if they have containers. */
function runnable(directory: string): string[] {
  const manifests = manifestFiles(directory)
    .map((path) => ({ path, objects: objectsIn(path) }))
    .filter(({ objects }) => objects.some((item) => "apiVersion" in item));
  const hasContainers = manifests.some(({ objects }) => JSON.stringify(objects).includes('"containers":'));
  return hasContainers ? manifests.map(({ path }) => path) : [];
}

const yamlFiles = (directory: string): string[] =>
  readdirSync(directory)
    .sort()
    .map((name) => join(directory, name))
    .filter((path) => isYaml(path) && statSync(path, { throwIfNoEntry: false })?.isFile() === true);

const manifestFiles = (directory: string): string[] => yamlFiles(directory).filter(hasObjects);

const isYaml = (path: string) => /\.(ya?ml|json)$/i.test(path);

/** None if it is a template, or a file that is not for Kubernetes. */
const objectsIn = (path: string): ChartObject[] =>
  attempt(() => parseYamlStream(readTextFile(path), path).filter(isObject)) ?? [];

const hasObjects = (path: string): boolean => objectsIn(path).length > 0;

const ofTools = /^(skaffold|kustomize|backstage\.io|kind\.x-k8s\.io|k3d\.io|eksctl\.io)/;

function isObject(document: unknown): document is ChartObject {
  const { apiVersion = "", kind } = (document ?? {}) as { readonly apiVersion?: unknown; readonly kind?: unknown };
  return typeof kind === "string" && !ofTools.test(String(apiVersion));
}

/** Those at any depth, except for installed packages. */
const subdirectories = (directory: string): string[] =>
  readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !/^(node_modules|\.git|\.?venv)$/.test(entry.name))
    .flatMap(({ name }) => [join(directory, name), ...subdirectories(join(directory, name))]);

const hasYamlBelow = (directory: string): boolean =>
  readdirSync(directory, { recursive: true, withFileTypes: true }).some(
    (entry) => entry.isFile() && entry.parentPath !== directory && isYaml(entry.name),
  );
