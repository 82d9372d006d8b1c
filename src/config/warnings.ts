import { resourceWarnings } from "../plan/services/index.ts";
import { mapOf } from "../plan/util/index.ts";
import type { Raw } from "./values.ts";

/** Warnings that depend on how the stack file is written, before defaults are filled in. */
export function rawConfigWarnings(raw: Raw): string[] {
  return [...ofWorkloads(raw, resourceWarnings), ...ignoredBackups(raw)];
}

export const ignoredBackups = (raw: Raw): string[] => ofWorkloads(raw, ignoredBackupWarnings);

function ofWorkloads(raw: Raw, warningsOf: (key: string, workload: unknown) => string[]): string[] {
  return ["services", "jobs"].flatMap((section) =>
    Object.entries(mapOf(raw[section])).flatMap(([name, item]) => warningsOf(`quorum:${section}.${name}`, item)),
  );
}

/** Only the stack's own claims are backed up. */
function ignoredBackupWarnings(key: string, workload: unknown): string[] {
  return Object.entries(mapOf(mapOf(workload)["volumes"])).flatMap(([name, volume]) => {
    const { backup = false, storageGiB } = mapOf(volume);
    if (backup === false || storageGiB !== undefined) return [];
    return [
      `${key}.volumes.${name}.backup has no effect, as only a volume with storageGiB is backed up; for an existing claim, write storageGiB and claimName, or set backup where the claim is declared`,
    ];
  });
}
