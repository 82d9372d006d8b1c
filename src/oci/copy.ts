import type { Descriptor, FetchedManifest, Repository } from "./repository.ts";

/** A source of images: a registry's repository, or an archive. */
export interface ImageOrigin {
  /** A manifest by tag or digest; undefined if it does not exist. */
  manifest(reference: string): Promise<FetchedManifest | undefined>;
  /** Streams a blob without verifying its digest. */
  stream(digest: string): Promise<AsyncIterable<Uint8Array>>;
}

/** Adds an index to a registry by other means than its API. */
export type IndexStore = (repository: string, index: FetchedManifest, tags: readonly string[]) => void;

export interface CopiedImage {
  /** Tag or digest of the source image. */
  readonly reference: string;
  /** Tags to set; the image is always available by digest. */
  readonly tags: readonly string[];
  /** Platforms to copy from a multi-platform image, such as linux/amd64. @default all */
  readonly platforms?: readonly string[] | undefined;
  /** For a registry that refuses an index with missing manifests. @default the other platforms are copied too */
  readonly storeIndex?: IndexStore | undefined;
}

/**
 * Copies an image unchanged, preserving its digest. For a multi-platform image, copies only the requested platforms if the registry accepts
 * an index with missing manifests.
 *
 * @returns whether `from` has the image
 * @throws if the image does not support the requested platforms, or a registry fails
 */
export async function copyImage(from: ImageOrigin, to: Repository, image: CopiedImage): Promise<boolean> {
  const found = await from.manifest(image.reference);
  if (found === undefined) return false;
  const all = found.manifest.manifests ?? [];
  const desired = all.filter((each) => isFor(each, image.platforms));
  if (all.length > 0 && desired.length === 0)
    throw new Error(
      `${image.reference} is for ${[...new Set(all.map(platformOf))].filter((name) => !name.startsWith("unknown")).join(", ")}, not for ${image.platforms?.join(", ") ?? ""}`,
    );
  await copyParts(from, to, found);
  for (const each of desired) await copyByDigest(from, to, each.digest);
  const names = [found.descriptor.digest, ...image.tags];
  if (all.length > 0 && !(await to.offerManifest(found, found.descriptor.digest))) {
    if (image.storeIndex !== undefined) {
      image.storeIndex(to.path, found, image.tags);
      return true;
    }
    for (const each of all) if (!desired.includes(each)) await copyByDigest(from, to, each.digest);
  }
  for (const name of names) await to.putFound(found, name);
  return true;
}

const platformOf = ({ platform }: Descriptor) =>
  platform === undefined ? "unknown" : `${platform.os}/${platform.architecture}`;

function isFor(each: Descriptor, platforms: readonly string[] | undefined): boolean {
  return platforms === undefined || platforms.includes(platformOf(each));
}

async function copyByDigest(from: ImageOrigin, to: Repository, digest: string): Promise<void> {
  const found = await from.manifest(digest);
  if (found === undefined) throw new Error(`its layer ${digest} is missing in the source`);
  await copyParts(from, to, found);
  await to.putFound(found, digest);
}

async function copyParts(from: ImageOrigin, to: Repository, { manifest }: FetchedManifest): Promise<void> {
  for (const part of [...(manifest.layers ?? []), ...(manifest.config === undefined ? [] : [manifest.config])])
    await to.putStream(part, () => from.stream(part.digest));
}
