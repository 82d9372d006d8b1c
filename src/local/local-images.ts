import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { basename, join } from "node:path";
import { type CatalogImage, type ImageCatalog, imageReference } from "../plan/images/index.ts";
import { machinePlatform } from "../roots/platform.ts";
import { ensureDir, stateDir } from "../system/paths.ts";
import { twoAtATime } from "../system/concurrency.ts";
import { createLayer, putImage } from "../oci/build-image.ts";
import { copyImage, type ImageOrigin } from "../oci/copy.ts";
import { unreachableReason } from "../oci/reach.ts";
import { parseReference } from "../oci/reference.ts";
import { Repository } from "../oci/repository.ts";
import { inTemporaryDirectory } from "../system/files.ts";
import { debianLayer, onlyExtracted } from "./debian-layer.ts";
import { putFile, type Recipe, recipes } from "./image-recipes.ts";
import { LocalImageSources } from "./image-sources.ts";
import { localCatalog } from "./local-kubernetes.ts";
import { hideUnpublished } from "./published-tools.ts";
import { binaryPath, ensurePart, partKey, type ToolchainPartName, partNotNeeded } from "./toolchain/index.ts";
import { registryPort, storeIndex } from "./local-registry.ts";
import { reportTask, verboseOnly, dropTask } from "../system/progress.ts";

const mirror = `localhost:${registryPort}`;
/** The registry's IPv4 address, which works regardless of how localhost resolves. */
const registry = `127.0.0.1:${registryPort}`;

/** The digest that the local registry has for a tag. */
async function digestOf(repository: string, tag: string): Promise<string | undefined> {
  const response = await new Repository(registry, repository).find(tag);
  return response.state === "found" ? response.digest : undefined;
}

function recipeOf(name: string): Recipe {
  const recipe = recipes[name];
  if (recipe === undefined)
    throw new Error(
      `data/images.yaml has the recipe "${name}", but src/local/image-recipes.ts has none; use one of ${Object.keys(recipes).join(", ")}`,
    );
  return recipe;
}

/** Tag that identifies the image built by the current recipe. */
function recipeKey(name: string, reference: string): string {
  const { part, debian, published, programs, settings, depends } = recipeOf(name);
  const key = part === undefined ? "" : partKey(part);
  const parts = [
    reference,
    key,
    debian,
    programs,
    settings,
    depends?.(),
    process.arch,
    ...(published ? [published] : []),
  ];
  return `recipe-${createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 16)}`;
}

async function buildByRecipe(
  name: string,
  repository: Repository,
  tags: readonly string[],
  log: (line: string) => void,
): Promise<void> {
  const { part, debian, extracted, published, programs = [], prepare, settings } = recipeOf(name);
  await inTemporaryDirectory(join(ensureDir(join(stateDir, "build")), `${name}-`), async (directory) => {
    const image = ensureDir(join(directory, "image"));
    if (part !== undefined) {
      await ensurePart(part, log);
      for (const path of programs) putFile(image, path, binaryPath(part, basename(path)));
    }
    await prepare?.(image, log);
    const root = debian && (await debianLayer(debian, log, extracted && onlyExtracted));
    if (root !== undefined && published !== undefined) await hideUnpublished(image, root, published, log);
    const layers = [...(root ? [root] : []), await createLayer(archiveOf(image), join(directory, "layer.tar.gz"))];
    await putImage(repository, { layers, settings, platform: machinePlatform, tags });
  });
}

/** Packs a directory as a layer: reproducible, and readable for every user of the image. */
export async function* archiveOf(directory: string): AsyncGenerator<Uint8Array> {
  const args = ["--sort=name", "--mtime=@0", "--numeric-owner", "--mode=go+rX", "-C", directory, "-c", "."];
  const tar = spawn("tar", args, { stdio: ["ignore", "pipe", "inherit"] });
  const exited = new Promise<number | null>((resolve, reject) => tar.once("error", reject).once("close", resolve));
  yield* tar.stdout as AsyncIterable<Uint8Array>;
  if ((await exited) !== 0) throw new Error(`tar could not pack ${directory}; its output is above`);
}

/** The images that have to be built by their recipes, because their registries are unreachable. */
export async function imagesToBuild(names: readonly string[]): Promise<string[]> {
  const catalog = localCatalog();
  const found: string[] = [];
  for (const name of names) {
    const { image = "", recipe } = catalog[name] ?? {};
    if (recipe !== undefined && (await unreachableReason(parseReference(image).registry)) !== undefined)
      found.push(name);
  }
  return found;
}

/** Builds the root file systems of images that no registry has: while components are compiling, this costs no additional time. */
export async function ensureLayers(names: readonly string[], log: (line: string) => void): Promise<void> {
  const catalog = localCatalog();
  for (const name of await imagesToBuild(names)) {
    const { debian, extracted } = recipes[catalog[name]?.recipe ?? ""] ?? {};
    if (debian !== undefined) await debianLayer(debian, log, extracted && onlyExtracted);
  }
}

/** The toolchain components that the images' recipes need. */
export const partsOf = (names: readonly string[], catalog: ImageCatalog = localCatalog()): ToolchainPartName[] =>
  names.flatMap((name) => recipes[catalog[name]?.recipe ?? ""]?.part ?? []);

/** Whether the local registry has all available images of the list, as published or built by the current recipes. */
export async function hasImages(names: readonly string[], catalog: ImageCatalog = localCatalog()): Promise<boolean> {
  const canBeHad = async ({ image, recipe }: CatalogImage) =>
    recipe !== undefined || (await unreachableReason(parseReference(image).registry)) === undefined;
  const found = await Promise.all(
    names.map(async (name) => {
      const { entry, exists } = await lookUp(name, catalog);
      return exists || !(await canBeHad(entry));
    }),
  );
  return found.every(Boolean);
}

/** Location of an image in the local registry, under its own tag and the tag of its current recipe. */
export function localImageLocation(name: string, catalog: ImageCatalog = localCatalog()) {
  const entry = catalog[name];
  if (entry === undefined) throw new Error(`image "${name}" is not in data/images.yaml; add it there`);
  const reference = imageReference(catalog, name, mirror);
  const { repository, tag } = parseReference(reference);
  const key = entry.recipe === undefined ? undefined : recipeKey(entry.recipe, reference);
  return { entry, reference, repository, tag, key };
}

async function lookUp(name: string, catalog: ImageCatalog) {
  const { entry, repository, tag, key } = localImageLocation(name, catalog);
  const [present, recipeBuilt, published] = await Promise.all(
    [tag, key ?? tag, "upstream"].map((each) => digestOf(repository, each)),
  );
  const exists = present !== undefined && ((key !== undefined && present === recipeBuilt) || present === published);
  return { entry, repository, tag, key, exists };
}

/**
 * Adds the given images to the local registry: from this machine or their own registry, else built by their recipes.
 * @returns the names that are not available in any of these ways
 */
export async function ensureImages(
  names: readonly string[],
  log: (line: string) => void,
  catalog: ImageCatalog = localCatalog(),
): Promise<string[]> {
  const unavailable = new Set<string>();
  const here = new LocalImageSources();
  const task = { id: `images ${names.join()}`, name: "cluster images" };
  let [seen, added] = [0, 0];
  await twoAtATime(oneOfEachPart(names, catalog), async (name) => {
    const position = ++seen;
    const { entry, repository, tag, key, exists } = await lookUp(name, catalog);
    if (exists) return;
    reportTask({ ...task, state: "running", text: `${position} of ${names.length}: ${name}` });
    const started = Date.now();
    let how = "copied from its registry";
    const missing = await copyPublished(entry, new Repository(registry, repository), here);
    if (missing !== undefined) {
      if (entry.recipe === undefined || key === undefined) {
        log(
          `image ${entry.image}:${entry.tag} is neither available nor can it be built; components that need it are skipped (${missing})`,
        );
        unavailable.add(name);
        return;
      }
      const { recipeTag = tag } = entry;
      how = `built by its local recipe${recipeTag === tag ? "" : `, which has ${recipeTag},`}`;
      await buildByRecipe(entry.recipe, new Repository(registry, repository), [...new Set([tag, recipeTag, key])], log);
    } else partsOf([name], catalog).forEach(partNotNeeded);
    added++;
    verboseOnly(log)(`  image ${repository}:${tag} ${how} in ${Math.round((Date.now() - started) / 1000)} s`);
  }).catch((error: unknown) => {
    // A deployment continues without an optional image.
    dropTask(task.id);
    throw error;
  });
  if (added === 0) dropTask(task.id);
  else reportTask({ ...task, state: "done", text: `${names.length - unavailable.size} in the local registry` });
  return names.filter((name) => unavailable.has(name));
}

/** Images whose component is already being built for another image come last: waiting for its binaries would block work on other images. */
function oneOfEachPart(names: readonly string[], catalog: ImageCatalog): string[] {
  const seen = new Set<ToolchainPartName>();
  const [first, others]: [string[], string[]] = [[], []];
  for (const name of new Set(names)) {
    const [part] = partsOf([name], catalog);
    (part !== undefined && seen.has(part) ? others : first).push(name);
    if (part !== undefined) seen.add(part);
  }
  return [...first, ...others];
}

/** @returns why the published image is unavailable */
async function copyPublished(
  { image, tag }: CatalogImage,
  target: Repository,
  here: LocalImageSources,
): Promise<string | undefined> {
  const copied = { reference: tag, tags: [tag, "upstream"], platforms: [machinePlatform], storeIndex };
  const copy = (origin: ImageOrigin) => copyImage(origin, target, copied);
  if ((await here.with(`${image}:${tag}`, copy)) === true) return undefined;
  const { registry: host, repository } = parseReference(image);
  const unreachable = await unreachableReason(host);
  if (unreachable !== undefined) return `${host}: ${unreachable}`;
  return copy(new Repository(host, repository)).then(
    (found) => (found ? undefined : `${host} does not have it`),
    (error: unknown) => (error as Error).message,
  );
}
