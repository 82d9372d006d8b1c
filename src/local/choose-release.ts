import { existingHosts } from "./hosts.ts";
import { localRelease } from "./local-kubernetes.ts";
import { fetchPart, notePackaged, packagedParts, runsPackaged } from "./toolchain/index.ts";

/** If set to 1, has the effect of `npx quorum start --compile`: for the tests, which do not accept that option. */
export const compileVariable = "QUORUM_COMPILE";

let chosen: Promise<void> | undefined;

/**
 * Selects the Kubernetes release for this checkout's new hosts: the shipped one, unless it would have to be compiled and conda-forge has
 * another. Existing hosts keep their release.
 */
export function chooseRelease(log: (line: string) => void): Promise<void> {
  return (chosen ??= choose(log));
}

async function choose(log: (line: string) => void): Promise<void> {
  const compiles = process.env[compileVariable] === "1";
  if (existingHosts().length > 0) {
    if (!compiles || !runsPackaged()) return;
    throw new Error(
      `--compile is given, but this project has hosts that run Kubernetes ${localRelease()}; omit it, or delete them with all their volumes: npx quorum local reset`,
    );
  }
  notePackaged(false);
  if (compiles || (await fetchPart("kubernetes", log))) return;
  notePackaged(true);
  const has = await Promise.all(packagedParts.map((name) => fetchPart(name, log)));
  notePackaged(has.every(Boolean));
}
