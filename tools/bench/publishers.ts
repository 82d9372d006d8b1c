import { createHash } from "node:crypto";
import { createReadStream, existsSync, readFileSync, rmSync, statSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { imageCatalog } from "../../src/config/parse.ts";
import {
  partDir,
  type ToolchainPartName,
  parts,
  partVersion,
  publishedFiles,
} from "../../src/local/toolchain/index.ts";
import { registryDirectory, taggedDigest } from "../../src/local/local-registry.ts";
import { ensureDir } from "../../src/system/paths.ts";
import { run } from "../../src/system/run.ts";
import { parseReference, registryUrl } from "../../src/oci/reference.ts";
import { benchDir } from "./bench-paths.ts";

const directory = join(benchDir, "published");
const images = join(registryDirectory, "docker", "registry", "v2");

/** Content of the release sites by URL: files and checksums. */
type Published = ReadonlyMap<string, { readonly file: string } | { readonly text: string }>;

/**
 * Fakes the sites and registries that publish binaries and images, on loopback and with the content of this machine's caches.
 *
 * @returns the environment that makes quorum's processes use them, and a function that stops them
 */
export async function fakePublishers(): Promise<{ env: Record<string, string>; close: () => void }> {
  rmSync(directory, { recursive: true, force: true });
  const published = await publishParts();
  const server = createServer(({ url = "" }, response) => {
    const requested = `https:/${url}`;
    const image = /^\/[^/]+\/v2\/(?<path>.*)$/.exec(url)?.groups?.["path"];
    if (image !== undefined) return responseImage(image, response);
    const found = published.get(requested);
    if (found === undefined) return void response.writeHead(404).end();
    if ("text" in found) return void response.end(found.text);
    return sendFile(found.file, response);
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  const registries = Object.values(imageCatalog()).map(({ image }) => registryUrl(parseReference(image).registry));
  const hosts = [...new Set([...registries, ...published.keys()].map((url) => new URL(url).host))];
  const at = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    env: {
      NODE_OPTIONS: `--import=${join(import.meta.dirname, "ask-loopback.js")}`,
      QUORUM_BENCH_PUBLISHERS: JSON.stringify({ at, hosts }),
    },
    close: () => {
      server.close();
      server.closeAllConnections();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Packages the binaries of each cached component as its project does. */
async function publishParts(): Promise<Published> {
  const published = new Map<string, { file: string } | { text: string }>();
  const built = (Object.keys(parts) as ToolchainPartName[]).filter((name) => existsSync(partDir(name)));
  for (const name of built) {
    for (const { url, checksums, programs } of publishedFiles(
      name,
      partVersion(name),
      Object.keys(parts[name].binaries),
    ) ?? []) {
      const fileName = url.slice(url.lastIndexOf("/") + 1);
      let file = join(partDir(name), fileName);
      if (/\.(tar\.gz|tgz)$/.test(fileName)) {
        file = join(ensureDir(join(directory, name)), fileName);
        await run("tar", ["-C", partDir(name), "-czf", file, ...programs]);
      }
      const before = published.get(checksums);
      const line = `${createHash("sha256").update(readFileSync(file)).digest("hex")}  ${fileName}\n`;
      published.set(url, { file });
      published.set(checksums, { text: `${before !== undefined && "text" in before ? before.text : ""}${line}` });
    }
  }
  return published;
}

/** Serves an image request from the local registry's directory, which is not written to in the meantime. */
function responseImage(path: string, response: ServerResponse): void {
  const [, repository = "", kind, reference = ""] = /^(.+)\/(manifests|blobs)\/([^/]+)$/.exec(path) ?? [];
  if (path === "") return void response.end();
  const digest = taggedDigest(repository, reference) ?? reference;
  const hash = digest.replace("sha256:", "");
  const file = join(images, "blobs", "sha256", hash.slice(0, 2), hash, "data");
  if (!existsSync(file)) return void response.writeHead(404).end();
  response.setHeader("Docker-Content-Digest", digest);
  if (kind === "manifests") {
    const { mediaType } = JSON.parse(readFileSync(file, "utf8")) as { mediaType: string };
    response.setHeader("Content-Type", mediaType);
  }
  sendFile(file, response);
}

function sendFile(file: string, response: ServerResponse): void {
  response.setHeader("Content-Length", statSync(file).size);
  createReadStream(file).pipe(response);
}
