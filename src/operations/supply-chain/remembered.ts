import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../../plan/util/index.ts";
import { cacheDir } from "../../system/paths.ts";
import { writePrivate } from "../../system/files.ts";

/**
 * Caches a result for some content as JSON, on this machine and for its user.
 *
 * @param content everything that the result depends on
 */
export async function remembered<T>(kind: string, content: string, findOut: () => Promise<T>): Promise<T> {
  const key = createHash("sha256").update(content).digest("hex");
  const file = join(cacheDir, "found", `${kind}-${key}.json`);
  if (existsSync(file)) return parseJson(readFileSync(file, "utf8"), file) as T;
  const found = await findOut();
  writePrivate(file, JSON.stringify(found));
  return found;
}
