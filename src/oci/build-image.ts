import { createHash, type Hash } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { type Descriptor, manifestType, type Repository } from "./repository.ts";

/** A layer of an image that is being built: a compressed archive in a file. */
export interface Layer {
  readonly file: string;
  readonly descriptor: Descriptor;
  /** Digest of the uncompressed archive, which the image configuration refers to. */
  readonly diffId: string;
}

/** The image's runtime configuration, with the field names of the OCI image specification. */
export interface ImageRuntimeSettings {
  readonly Entrypoint?: readonly string[] | undefined;
  readonly Cmd?: readonly string[] | undefined;
  readonly Env?: readonly string[] | undefined;
  readonly WorkingDir?: string | undefined;
  readonly User?: string | undefined;
  readonly ExposedPorts?: Readonly<Record<string, object>> | undefined;
}

const digestOf = (hash: Hash) => `sha256:${hash.digest("hex")}`;

/**
 * gzip, as Docker before 23 supports no other compression and may use the image as a base. Level 1 takes a third of the work for a tenth
 * more bytes.
 */
const compression = { level: 1, chunkSize: 256 * 1024 };

/** Compresses a streamed tar archive into a file. */
export async function createLayer(archive: AsyncIterable<Uint8Array>, file: string): Promise<Layer> {
  const [plain, packed] = [createHash("sha256"), createHash("sha256")];
  let size = 0;
  const hashed = (hash: Hash, count: (chunk: Uint8Array) => void = () => undefined) =>
    async function* (chunks: AsyncIterable<Uint8Array>) {
      for await (const chunk of chunks) {
        hash.update(chunk);
        count(chunk);
        yield chunk;
      }
    };
  const count = (chunk: Uint8Array) => void (size += chunk.length);
  await pipeline(archive, hashed(plain), createGzip(compression), hashed(packed, count), createWriteStream(file));
  const mediaType = "application/vnd.oci.image.layer.v1.tar+gzip";
  return { file, descriptor: { mediaType, digest: digestOf(packed), size }, diffId: digestOf(plain) };
}

/** Pushes and tags an image with these layers, base layer first. @param platform such as linux/amd64 */
export async function putImage(
  repository: Repository,
  {
    layers,
    settings,
    platform,
    tags,
  }: { layers: readonly Layer[]; settings: ImageRuntimeSettings; platform: string; tags: readonly string[] },
): Promise<void> {
  for (const { file, descriptor } of layers)
    await repository.putStream(descriptor, () => Promise.resolve(createReadStream(file)));
  const [os, architecture] = platform.split("/");
  const rootfs = { type: "layers", diff_ids: layers.map(({ diffId }) => diffId) };
  const configuration = Buffer.from(JSON.stringify({ os, architecture, config: settings, rootfs }));
  const config = await repository.putBlob("application/vnd.oci.image.config.v1+json", configuration);
  const manifest = {
    schemaVersion: 2,
    mediaType: manifestType,
    config,
    layers: layers.map((layer) => layer.descriptor),
  } as const;
  for (const tag of tags) await repository.putManifest(manifest, tag);
}
