import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "vitest";
import { fetchFromCondaForge } from "../../src/local/toolchain/index.ts";
import { cacheDir, ensureDir } from "../../src/system/paths.ts";

const packagedTraefikVersion = "3.7";
const program = join(cacheDir, "tools", `traefik-v${packagedTraefikVersion}`, "traefik");

/** The path of conda-forge's Traefik. @param skip skips the test if that cannot be had; without it, that is an error */
export async function packagedTraefik(skip?: TestContext["skip"]): Promise<string> {
  const missing = existsSync(program)
    ? undefined
    : await fetchFromCondaForge(["traefik"], packagedTraefikVersion, ["traefik"], ensureDir(dirname(program)));
  skip?.(missing !== undefined, missing);
  if (missing !== undefined) throw new Error(missing);
  return program;
}
