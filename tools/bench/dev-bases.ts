import { ensureDir, stateDir } from "../../src/system/paths.ts";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { debianLayer } from "../../src/local/debian-layer.ts";
import { machineAuthorities, putFile } from "../../src/local/image-recipes.ts";
import { archiveOf } from "../../src/local/local-images.ts";
import { machinePlatform } from "../../src/roots/platform.ts";
import { registryPort } from "../../src/local/local-registry.ts";
import { createLayer, putImage } from "../../src/oci/build-image.ts";
import { Repository } from "../../src/oci/repository.ts";

/**
 * Docker Hub's base images that the apps use, built from Debian packages of the same version: the local registry only
 * has quorum's own images.
 */
const bases = {
  python: { tag: "3.11-slim", packages: ["python3", "python3-pip", "python-is-python3", "ca-certificates"] },
  golang: { tag: "1.19", packages: ["golang-go", "ca-certificates"] },
  openjdk: { tag: "17", packages: ["openjdk-17-jdk-headless", "ca-certificates"] },
};

/** Adds the base images to the local registry if Docker Hub's are unavailable. */
export async function provideBases(log: (line: string) => void): Promise<void> {
  const directory = mkdtempSync(join(ensureDir(join(stateDir, "bench")), "bases-"));
  try {
    // Package managers trust the same CAs as this machine.
    putFile(directory, machineAuthorities, machineAuthorities);
    const own = await createLayer(archiveOf(directory), `${directory}.tar.gz`);
    for (const [name, { tag, packages }] of Object.entries(bases)) {
      const repository = new Repository(`127.0.0.1:${registryPort}`, `library/${name}`);
      if ((await repository.find(tag)).state === "found") continue;
      const Env = [
        "PATH=/usr/local/bin:/usr/bin:/bin",
        `PIP_CERT=${machineAuthorities}`,
        "PIP_BREAK_SYSTEM_PACKAGES=1",
      ];
      const layers = [await debianLayer(packages, log), own];
      await putImage(repository, { layers, settings: { Env }, platform: machinePlatform, tags: [tag] });
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
    rmSync(`${directory}.tar.gz`, { force: true });
  }
}
