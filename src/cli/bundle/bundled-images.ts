import { createHash } from "node:crypto";
import { type Descriptor, type FetchedManifest, Repository } from "../../oci/repository.ts";
import type { BundledReference } from "./image-references.ts";

/** Source of a bundled image, and its name in the target environment. */
export interface ImageToBundle extends BundledReference {
  /** Host of the source registry. */
  readonly host: string;
  /** Repository in the source registry. */
  readonly from: string;
}

/** An image that was found, with its manifest and blobs. */
export interface ResolvedImage extends ImageToBundle {
  readonly at: Repository;
  readonly manifest: Descriptor & { readonly content: Buffer };
  readonly blobs: readonly Descriptor[];
}

/** An image's name for messages. */
const named = ({ host, from, tag, digest }: ImageToBundle) =>
  `${host}/${from}${tag === undefined ? "" : `:${tag}`}${digest === undefined ? "" : `@${digest}`}`;

/**
 * Finds every image; for multi-platform images, the variant for `platform`.
 *
 * @throws with every missing image
 */
export async function findImages(desired: readonly ImageToBundle[], platform: string): Promise<ResolvedImage[]> {
  const found: ResolvedImage[] = [];
  const missing: string[] = [];
  for (const image of desired) {
    const at = new Repository(image.host, image.from);
    const response = await findManifest(image, at, platform);
    if (response === undefined) missing.push(named(image));
    else
      found.push({
        ...image,
        at,
        manifest: { ...response.descriptor, content: response.bytes },
        blobs: blobsOf(response, named(image)),
      });
  }
  if (missing.length === 0) return found;
  const lines = missing.map((name) => `  ${name}`).join("\n");
  throw new Error(
    `${missing.length} of the stack's images are missing; deploy the stack once, which builds or mirrors them, or push them:\n${lines}`,
  );
}

async function findManifest(
  image: ImageToBundle,
  at: Repository,
  platform: string,
): Promise<FetchedManifest | undefined> {
  const found = await at.manifest(image.digest ?? image.tag ?? "latest");
  const platforms = found?.manifest.manifests;
  if (platforms === undefined) return found;
  const [os, architecture, variant] = platform.split("/");
  const item = platforms.find(
    (each) =>
      each.platform?.os === os &&
      each.platform?.architecture === architecture &&
      (variant === undefined || each.platform?.variant === variant),
  );
  if (item !== undefined) return at.manifest(item.digest);
  throw new Error(
    `image ${named(image)} does not support ${platform}; use another image, or another platform in quorum:images.builds`,
  );
}

function blobsOf({ manifest: { config, layers }, descriptor }: FetchedManifest, name: string): Descriptor[] {
  if (config === undefined || layers === undefined)
    throw new Error(
      `image ${name} has an outdated manifest type (${descriptor.mediaType}); push the image again with a newer version of Docker`,
    );
  return [config, ...layers];
}

/** Streams a blob. @throws with the image's name if the content does not match the digest */
export async function* checkedBlob(image: ResolvedImage, blob: Descriptor): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  for await (const chunk of await image.at.stream(blob.digest)) {
    hash.update(chunk);
    yield chunk;
  }
  const digest = `sha256:${hash.digest("hex")}`;
  if (digest !== blob.digest)
    throw new Error(
      `image ${named(image)}: wrong checksum: a layer has ${digest}, not ${blob.digest}; push the image again`,
    );
}
