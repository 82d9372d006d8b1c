import { existsSync } from "node:fs";
import { join } from "node:path";
import { cacheDir } from "../system/paths.ts";
import { extractProgram } from "./packages.ts";
import { binaryPath, ensurePart, fetchPart } from "./toolchain/index.ts";

const packaged = join(cacheDir, "tools", "docker-registry", "docker-registry");

/**
 * The program of the local registry: the shipped release, unless it would have to be compiled and the distribution has a package.
 * They store images alike. The image for a registry in the cluster always has the shipped release.
 */
export async function registryProgram(log: (line: string) => void): Promise<string> {
  const shipped = binaryPath("registry", "registry");
  const cached = [shipped, packaged].find((path) => existsSync(path));
  if (cached !== undefined) return cached;
  if (await fetchPart("registry", log)) return shipped;
  const version = await extractProgram("docker-registry", packaged);
  if (version !== undefined) {
    log(`the local registry is the program of the package docker-registry ${version}, which is not installed`);
    return packaged;
  }
  await ensurePart("registry", log);
  return shipped;
}
