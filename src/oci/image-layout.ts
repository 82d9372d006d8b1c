import { createHash } from "node:crypto";
import { createWriteStream, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { refuseIfInterrupted } from "../system/process.ts";
import type { ImageOrigin } from "./copy.ts";
import type { FetchedManifest } from "./repository.ts";

/**
 * Downloads the image of one platform into a directory, as an OCI image layout.
 *
 * @throws if a blob does not match its digest
 * @see https://github.com/opencontainers/image-spec/blob/v1.1.1/image-layout.md
 */
export async function writeImageLayout(from: ImageOrigin, image: FetchedManifest, directory: string): Promise<void> {
  const { descriptor, manifest, bytes } = image;
  mkdirSync(join(directory, "blobs", "sha256"), { recursive: true });
  for (const { digest } of (manifest.layers ?? []).concat(manifest.config ?? [])) {
    const [file, hash] = [blobPath(directory, digest), createHash("sha256")];
    const hashed = async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
      for await (const chunk of chunks) {
        refuseIfInterrupted();
        hash.update(chunk);
        yield chunk;
      }
    };
    await pipeline(hashed(await from.stream(digest)), createWriteStream(file));
    if (`sha256:${hash.digest("hex")}` !== digest)
      throw new Error(`the registry returned different data for ${digest}; push the image again`);
  }
  writeFileSync(blobPath(directory, descriptor.digest), bytes);
  writeFileSync(join(directory, "index.json"), JSON.stringify({ schemaVersion: 2, manifests: [descriptor] }));
  writeFileSync(join(directory, "oci-layout"), JSON.stringify({ imageLayoutVersion: "1.0.0" }));
}

/** A registry's text becomes a path here, so it must be nothing but a digest. */
function blobPath(directory: string, digest: string): string {
  if (!/^sha256:[0-9a-f]{64}$/.test(digest))
    throw new Error(`its manifest refers to ${JSON.stringify(digest)}, which is not a SHA-256 digest`);
  return join(directory, "blobs", ...digest.split(":"));
}
