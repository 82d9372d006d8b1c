import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "vitest";
import { fetchFromCondaForge } from "../../src/local/toolchain/index.ts";
import { cacheDir, ensureDir } from "../../src/system/paths.ts";

const version = "3.7";
const program = join(cacheDir, "tools", `traefik-v${version}`, "traefik");

/** The path of conda-forge's Traefik. The test is skipped if that cannot be had. */
export async function packagedTraefik(skip: TestContext["skip"]): Promise<string> {
  const missing = existsSync(program)
    ? undefined
    : await fetchFromCondaForge(["traefik"], version, ["traefik"], ensureDir(dirname(program)));
  skip(missing !== undefined, missing);
  return program;
}
