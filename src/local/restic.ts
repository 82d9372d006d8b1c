import { existsSync } from "node:fs";
import { join } from "node:path";
import { imageCatalog } from "../config/catalog.ts";
import { cacheDir, ensureDir } from "../system/paths.ts";
import { findProgram } from "./packages.ts";
import { fetchFromCondaForge } from "./toolchain/index.ts";

const version = (): string => imageCatalog()["restic"]?.recipeTag ?? "";

/** Directory with restic in the version of its local image; it may not exist yet. */
export const cachedResticDirectory = (): string => join(cacheDir, "tools", `restic-v${version()}`);

/** @returns why it is not available */
export async function cacheRestic(): Promise<string | undefined> {
  if (existsSync(join(cachedResticDirectory(), "restic"))) return undefined;
  return fetchFromCondaForge(["restic"], version(), ["restic"], ensureDir(cachedResticDirectory()));
}

/** The restic on the PATH, else conda-forge's. @throws with how to install it */
export async function resticProgram(): Promise<string> {
  const installed = findProgram("restic");
  if (installed !== undefined) return installed;
  const missing = await cacheRestic();
  if (missing === undefined) return join(cachedResticDirectory(), "restic");
  throw new Error(
    `restic was not found on the PATH, and ${missing}; install it (restic.net), and run the command again`,
  );
}
