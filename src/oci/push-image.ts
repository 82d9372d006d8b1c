import { createReadStream } from "node:fs";
import { mapLimited } from "../system/concurrency.ts";
import type { Descriptor, Repository } from "./repository.ts";
import { blobFile, type StoredImage } from "./stored-image.ts";

export interface PushTarget {
  /** In a registry that runs distribution. */
  readonly repository: Repository;
  /** The other repositories of that registry, from which layers are mounted. */
  readonly others: readonly Repository[];
  /** Gets the number of layers that are still to be sent. */
  readonly report: (left: number) => void;
}

export const parallelRequests = 16;
/** Larger layers are sent one by one: they fill the line anyway, and an interrupted push then keeps the finished ones. */
const smallBytes = 2 ** 18;

/**
 * Pushes an image under a tag. The manifest goes first, as the registry's refusal names the blobs that it lacks, so an unchanged layer
 * costs no request.
 *
 * @returns the layers that were uploaded
 */
export async function pushImage(image: StoredImage, tag: string, target: PushTarget): Promise<Descriptor[]> {
  const { manifest, directory } = image;
  const { repository, report } = target;
  const missing = await repository.putIfComplete(manifest, tag);
  if (missing.length === 0) return [];
  const upload = (blob: Descriptor): Promise<void> =>
    repository.upload(blob, () => Promise.resolve(createReadStream(blobFile(directory, blob))));
  // An image can have the same layer twice.
  const lacked = [...new Set(missing)].flatMap(
    (digest) => manifest.layers.find((each) => each.digest === digest) ?? [],
  );
  report(lacked.length);
  const [layers] = await Promise.all([
    mountFromOthers(lacked, target),
    missing.includes(manifest.config.digest) ? upload(manifest.config) : undefined,
  ]);
  const large = layers.filter(({ size }) => size > smallBytes);
  await mapLimited(
    layers.filter((layer) => !large.includes(layer)),
    parallelRequests,
    upload,
  );
  for (const [index, layer] of large.entries()) {
    report(large.length - index);
    await upload(layer);
  }
  await repository.putManifest(manifest, tag);
  return layers;
}

/** @returns the layers that no other repository has */
async function mountFromOthers(
  layers: readonly Descriptor[],
  { repository, others }: PushTarget,
): Promise<Descriptor[]> {
  const left = new Set(layers);
  const pairs = others.flatMap((other) => layers.map((layer) => ({ other, layer })));
  await mapLimited(pairs, parallelRequests, async ({ other, layer }) => {
    if (left.has(layer) && (await other.hasBlob(layer)) && (await repository.mount(layer, other.path)))
      left.delete(layer);
  });
  return [...left];
}
