import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { KnownImages } from "../plan/images/index.ts";
import { parseYaml } from "../plan/util/index.ts";

let found: KnownImages | undefined;

/** Defaults for known public images, from data/known-images.yaml. */
export function knownImages(): KnownImages {
  const file = join(import.meta.dirname, "../../data/known-images.yaml");
  return (found ??= parseYaml(readFileSync(file, "utf8"), "data/known-images.yaml") as KnownImages);
}
