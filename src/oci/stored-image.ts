import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { attempt, parseJson } from "../plan/util/index.ts";
import { readJsonFile, writeAtomically } from "../system/files.ts";
import { describeBlob, type Descriptor, digestOfBytes, type Manifest, manifestType } from "./repository.ts";
import { TarIndex } from "./tar-index.ts";

/** An image in a directory of this machine, as a registry will have it. Its digest is thus known before that registry exists. */
export interface StoredImage extends ImageRecord {
  readonly directory: string;
  readonly digest: string;
}

interface ImageRecord {
  readonly tag: string;
  readonly manifest: Manifest & { readonly config: Descriptor; readonly layers: readonly Descriptor[] };
  /** The digests of the uncompressed layers, by which the next image reuses the compressed ones. */
  readonly diffIds: readonly string[];
}

/** The number is that of the format. An image of another format is built again. */
const recordFile = "image-1.json";
const layerType = "application/vnd.oci.image.layer.v1.tar";

export const blobFile = (directory: string, { digest }: Descriptor): string =>
  join(directory, digest.replace(":", "-"));

const blobsOf = ({ manifest }: ImageRecord): Descriptor[] => [...manifest.layers, manifest.config];

/** @returns undefined if the directory has no complete image */
export function readStoredImage(directory: string): StoredImage | undefined {
  return attempt(() => {
    const record = readJsonFile<ImageRecord>(join(directory, recordFile));
    if (record === undefined || !blobsOf(record).every((blob) => existsSync(blobFile(directory, blob))))
      return undefined;
    return storedAt(directory, record);
  });
}

function storedAt(directory: string, record: ImageRecord): StoredImage {
  return { ...record, directory, digest: digestOfBytes(Buffer.from(JSON.stringify(record.manifest))) };
}

/** Replaces the image of a directory with that of an archive. Podman and both image stores of Docker list it in manifest.json. */
export async function storeImage(archive: string, directory: string, tag: string): Promise<StoredImage> {
  const tar = await TarIndex.open(archive);
  const listed = parseJson((await tar.read("manifest.json")).toString(), "manifest.json");
  const [saved] = listed as { readonly Config: string; readonly Layers: readonly string[] | null }[];
  if (saved === undefined) throw new Error("docker save has written an archive without an image");
  const bytes = await tar.read(saved.Config);
  const { rootfs } = parseJson(bytes.toString(), saved.Config) as { rootfs: { diff_ids?: string[] | null } };
  const diffIds = rootfs.diff_ids ?? [];
  const earlier = readStoredImage(directory);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const layers: Descriptor[] = [];
  for (const [index, name] of (saved.Layers ?? []).entries()) {
    const known = earlier?.manifest.layers[earlier.diffIds.indexOf(diffIds[index] ?? "")];
    layers.push(known ?? (await storeLayer(() => tar.stream(name), directory)));
  }
  const config = describeBlob("application/vnd.oci.image.config.v1+json", bytes);
  writeAtomically(blobFile(directory, config), bytes);
  const record: ImageRecord = { tag, diffIds, manifest: { schemaVersion: 2, mediaType: manifestType, config, layers } };
  writeAtomically(join(directory, recordFile), JSON.stringify(record));
  const kept = [join(directory, recordFile), ...blobsOf(record).map((blob) => blobFile(directory, blob))];
  for (const name of readdirSync(directory)) if (!kept.includes(join(directory, name))) rmSync(join(directory, name));
  return storedAt(directory, record);
}

/** Docker's classic image store saves its layers uncompressed. */
async function storeLayer(open: () => AsyncIterable<Uint8Array>, directory: string): Promise<Descriptor> {
  const compression = await compressionOf(open());
  const file = join(directory, `layer.${process.pid}.new`);
  if (compression === undefined) await pipeline(open(), createGzip({ chunkSize: 2 ** 18 }), createWriteStream(file));
  else await pipeline(open(), createWriteStream(file));
  const [hash, written] = [createHash("sha256"), createReadStream(file)];
  for await (const chunk of written) hash.update(chunk as Buffer);
  const mediaType = `${layerType}+${compression ?? "gzip"}`;
  const layer = { mediaType, digest: `sha256:${hash.digest("hex")}`, size: written.bytesRead };
  renameSync(file, blobFile(directory, layer));
  return layer;
}

async function compressionOf(chunks: AsyncIterable<Uint8Array>): Promise<"gzip" | "zstd" | undefined> {
  for await (const chunk of chunks) {
    const magic = Buffer.from(chunk.subarray(0, 4)).toString("hex");
    return magic.startsWith("1f8b08") ? "gzip" : magic === "28b52ffd" ? "zstd" : undefined;
  }
  return undefined;
}
