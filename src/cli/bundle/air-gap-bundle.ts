import { readFileSync } from "node:fs";
import { ownRepository } from "../../plan/images/index.ts";
import { join } from "node:path";
import { mapValues, parseJson } from "../../plan/util/index.ts";
import type { Config } from "../../config/parse.ts";
import { manifestFiles } from "../../engine/session/render-program.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import type { PulumiConfig } from "../../engine/stack-file/read-stack.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { bundledObjects } from "./bundled-objects.ts";
import { findImages, type ResolvedImage } from "./bundled-images.ts";
import { checksums, layoutEntries, pushList, textEntry } from "./oci-layout.ts";
import { bundledManifests, imagesOf, workloadList } from "./bundled-manifests.ts";
import { atSite } from "./image-references.ts";
import type { TarEntry } from "./tar.ts";
import { sourceIn, requiredImages } from "./image-sources.ts";

export interface BundleInput {
  /** The configuration as the program reads it, with placeholders for secrets. */
  readonly stack: PulumiConfig;
  /** The validated configuration. */
  readonly config: Config;
  /** Path of index.ts. */
  readonly program: string;
  readonly log: (line: string) => void;
}

export interface Bundle {
  readonly entries: readonly TarEntry[];
  readonly images: readonly ResolvedImage[];
  /** Files with placeholders for values that have to be filled in at the installation. */
  readonly secrets: readonly string[];
}

/**
 * Bundles everything that an air-gapped environment needs to install a stack: images, manifests, checksums and the install script.
 *
 * @throws with every unavailable image
 */
export async function createBundle(input: BundleInput): Promise<Bundle> {
  const { stack, config } = input;
  const platform = Object.values(config.images.builds)[0]?.platform ?? "linux/amd64";
  const rendered = await renderAtSite(input, await ownDigests(input, platform));
  const images = await findImages(requiredImages(await withObjects(config), imagesOf(rendered)), platform);
  const digests = new Map(
    images.map(({ named, digest, manifest }) => [digest === undefined ? named : `${named}@${digest}`, manifest.digest]),
  );
  const placeholders = stack.secretKeys.map((key) => `unset:${key.replace(`${sectionPrefix}:`, "")}`);
  const manifests = bundledManifests(rendered, digests, placeholders).map(({ name, text }) => textEntry(name, text));
  const secrets = manifests.map(({ name }) => name).filter((name) => name.startsWith("secrets/"));
  const script = readFileSync(join(import.meta.dirname, "install.sh"), "utf8");
  const fixed = [
    textEntry("README.md", readme(stack.stack, secrets)),
    textEntry("install.sh", script, true),
    textEntry("images.txt", pushList(images)),
    textEntry("workloads.txt", workloadList(rendered)),
    ...manifests,
    ...layoutEntries(images),
  ];
  // Files that are filled in at the installation cannot have a precomputed checksum.
  const sums = await checksums(fixed.filter(({ name }) => !secrets.includes(name)));
  return { entries: [...fixed, textEntry("checksums.txt", sums)], images, secrets };
}

/** Digests of the stack's own images: from its configuration, or else from its registry. */
async function ownDigests(
  { stack, config: { images } }: BundleInput,
  platform: string,
): Promise<Record<string, string>> {
  const desired = Object.entries(images.builds)
    .filter(([, { digest }]) => digest === undefined)
    .map(([name]) => {
      const source = sourceIn(ownRepository(images.registry), name);
      return { named: name, repository: source.from, tag: stack.stack, digest: undefined, ...source };
    });
  // A tag has a single digest for all platforms, so the bundled image is the one that runs.
  const found = await findImages(desired, platform);
  const digests = new Map(found.map(({ named, manifest }) => [named, manifest.digest]));
  return mapValues(images.builds, ({ digest }: { digest?: string }, name) => digest ?? digests.get(name) ?? "");
}

/** The manifests by file name, with the target environment's registry in every image reference. */
async function renderAtSite(
  { stack, program, log }: BundleInput,
  digests: Readonly<Record<string, string>>,
): Promise<Map<string, string>> {
  const key = `${sectionPrefix}:images`;
  const images = parseJson(stack.values[key] ?? "{}", key) as Record<string, unknown>;
  const values = { ...stack.values, [key]: JSON.stringify(atSite(images, digests)) };
  return manifestFiles(await bundledObjects({ config: { ...stack, values }, program, log }));
}

function readme(stack: string, secrets: readonly string[]): string {
  const fill = `First replace each \`unset:…\` in these files with its value:\n\n${secrets.map((name) => `- ${name}\n`).join("")}\n`;
  return `# Stack ${stack}, for an air-gapped cluster

${secrets.length === 0 ? "" : fill}Then, with curl, sha256sum and kubectl, where the cluster and its registry can be reached:

    ./install.sh REGISTRY

REGISTRY is the host, with a port and a path where needed, that the cluster's nodes pull from; \`--http\` if it does not use TLS,
\`--user NAME\` if it requires a sign-in: the password is prompted for, or read from stdin. Further arguments are passed to kubectl, such as \`--context NAME\`. It checks every file,
pushes what the registry lacks, applies the manifests in order and waits until the Deployments, StatefulSets and DaemonSets are ready. Run it again when it was
interrupted: it goes on where it stopped.

images/ is an OCI image layout: crane, skopeo and oras read it too.
`;
}
