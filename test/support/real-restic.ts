import { cachedResticDirectory, cacheRestic } from "../../src/local/restic.ts";

export const resticDirectory = cachedResticDirectory();

export async function ensureRestic(log: (line: string) => void): Promise<void> {
  const missing = await cacheRestic();
  if (missing !== undefined) log(`no restic, so the tests of the backup script are skipped: ${missing}`);
}
