import type { DatabaseEngine } from "../images/index.ts";
import { lines, shellQuote, shellText } from "../util/index.ts";

/** Exit code of a run that failed before it changed anything in the volume. */
export const untouchedExitCode = 10;

/** Exit code of a backup whose repository has the backups of another volume. */
export const newVolumeExitCode = 11;

/** Exit code of a backup that had to create the repository of a volume which was backed up before. */
export const lostBackupsExitCode = 13;

/** Exit code of a drill that had no room for its copy, and found no fault without one. */
export const partialDrillExitCode = 14;

/** A drill fills a shared disk to at most this percentage. The kubelet evicts pods from 85 on. */
export const drillDiskPercent = 80;

/** File in the root of a volume while it is being restored: the other content is incomplete. */
export const restoreMarker = ".quorum-restore";

/** File in the root of a volume with its random ID, which its snapshots have as a tag. */
export const volumeIdFile = ".quorum-volume-id";

/** Where a claim is mounted in the pods that back it up and restore it. */
export const backupMountPath = "/data";

/** Format of new snapshots, in their tag `format`. Those of format 1 have no such tag, and are files without a volume ID. */
const snapshotFormat = 2;

/** Starts the lines in which a pod reports its progress. */
export const progressPrefix = "progress: ";
/** Starts these lines while it makes none. */
export const stalledPrefix = "stalled: ";

const progressFunctions = shellText("volume-progress.sh", {
  progress: progressPrefix,
  stalled: stalledPrefix,
  stallSeconds: 3600,
  quietSeconds: 12 * 3600,
});
const drillFunctions = shellText("volume-drill.sh", { limit: drillDiskPercent, partial: partialDrillExitCode });
const transferFunctions = shellText("volume-transfer.sh");

/** The script that backup pods run. */
export const volumeBackupScript = `${progressFunctions}\n${drillFunctions}\n${transferFunctions}\n${shellText(
  "volume-backup.sh",
  {
    data: backupMountPath,
    marker: restoreMarker,
    id: volumeIdFile,
    format: snapshotFormat,
    untouched: untouchedExitCode,
    newVolume: newVolumeExitCode,
    lostBackups: lostBackupsExitCode,
  },
)}\n`;

/** Commands of an image that write a consistent dump to standard output, and load it from standard input. */
export interface DumpCommands {
  readonly dump: readonly string[];
  readonly load: readonly string[];
}

/** Shell functions that dump, load and check a database, and change its passwords: components/programs/databases/common.sh lists them. */
export function databaseScript(database: DatabaseEngine | DumpCommands): string {
  const own =
    typeof database === "string"
      ? [shellText(`databases/${database === "mariadb" ? "mysql" : database}.sh`)]
      : (["dump", "load"] as const).map(
          (name) => `${name}() { command -- ${database[name].map(shellQuote).join(" ")}; }`,
        );
  if (database === "postgres") own.push(shellText("databases/postgres-paths.sh"));
  return lines(shellText("databases/common.sh"), ...own);
}
