import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Config } from "../config/parse.ts";
import type { IndexStore } from "../oci/copy.ts";
import { cacheDir, ensureDir, stateDir } from "../system/paths.ts";
import { startService } from "./background-service.ts";
import { registryRuns } from "./cluster-project.ts";

export const registryPort = 5000;

/** Whether a stack's third-party images come from the registry that this checkout runs, which then has to provide all of them. */
export function usesLocalRegistry({ controlPlane, images }: Config): boolean {
  if (controlPlane.mode === "kubeadm") return controlPlane.local;
  return images.mirror === `localhost:${registryPort}` && registryRuns();
}

/** The registry's storage directory. */
export const registryDirectory = join(cacheDir, "registry");

const storage = join(registryDirectory, "docker", "registry", "v2");
const manifestsOf = (repository: string): string => join(storage, "repositories", repository, "_manifests");

/** The digest of a tag, read from the registry's directory, so the registry need not be running. */
export function taggedDigest(repository: string, tag: string): string | undefined {
  const link = join(manifestsOf(repository), "tags", tag, "current", "link");
  return existsSync(link) ? readFileSync(link, "utf8").trim() : undefined;
}

/**
 * Writes an index to the registry's directory. Before version 3 the registry serves an index of which it has only this machine's platform,
 * but accepts none, and an archive rarely has the other platforms.
 */
export const storeIndex: IndexStore = (repository, { bytes, descriptor: { digest } }, tags) => {
  const put = (file: string, content: string | Uint8Array): void => {
    ensureDir(dirname(file));
    writeFileSync(`${file}.${process.pid}`, content);
    renameSync(`${file}.${process.pid}`, file);
  };
  const [algorithm = "", hash = ""] = digest.split(":");
  put(join(storage, "blobs", algorithm, hash.slice(0, 2), hash, "data"), bytes);
  const tagged = tags.flatMap((tag) => [`tags/${tag}/index/${algorithm}/${hash}`, `tags/${tag}/current`]);
  for (const link of [`revisions/${algorithm}/${hash}`, ...tagged])
    put(join(manifestsOf(repository), link, "link"), digest);
};

/** One registry process for each address; both serve the same directory. */
async function serve(command: string, name: string, address: string): Promise<void> {
  const config = join(ensureDir(join(stateDir, "registry")), `${name}.json`);
  // distribution reads YAML, a superset of JSON. No in-memory cache: each process must see the other's writes.
  writeFileSync(
    config,
    JSON.stringify({
      version: 0.1,
      log: { level: "warn" },
      storage: { filesystem: { rootdirectory: ensureDir(registryDirectory) }, delete: { enabled: true } },
      // Multi-platform images only include this machine's platform here.
      validation: { manifests: { indexes: { platforms: "none" } } },
      http: { addr: `${address}:${registryPort}` },
    }),
  );
  await startService({
    name,
    command,
    args: ["serve", config],
    env: { OTEL_TRACES_EXPORTER: "none" },
    ready: async () => (await fetch(`http://${address}:${registryPort}/v2/`).catch(() => undefined))?.ok === true,
  });
}

/**
 * Starts the local registry on loopback, for this machine's Docker and for users, and on the bridge's address, where the hosts' containerd
 * pulls `localhost:5000` from.
 */
export async function startRegistry(program: string, gateway: string): Promise<void> {
  await serve(program, "registry", "127.0.0.1");
  await serve(program, "registry-hosts", gateway);
}
