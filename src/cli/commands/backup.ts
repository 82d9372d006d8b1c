import type { VolumeBackupPlan } from "../../plan/platform/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { type Options, readWords } from "../options/options.ts";
import { printToStderr } from "../../system/output.ts";
import { restoreVolumes } from "../../operations/backup/volume-restore.ts";
import { checkArchiveKey, checkVolumeKey } from "../../operations/backup/check-keys.ts";
import { fetchDump } from "../../operations/backup/dump-fetch.ts";
import { refuseUnfinishedClaims } from "../../operations/backup/unfinished-restore.ts";
import { resolveUserPath } from "../../system/user-path.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import {
  drillLocally,
  fetchArchive,
  keygen,
  listArchives,
  open,
  runTask,
} from "../../operations/backup/etcd-backup.ts";
import {
  type BackupRun,
  listBackups,
  printSnapshots,
  nameOf,
  namespaceOf,
  runAll,
  volumeOf,
} from "../../operations/backup/volume-backups.ts";
import { createRun } from "../create-run.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";

/** `npx quorum backup list | run | check | drill | restore | fetch`: the backups of a stack's volumes. */
export async function backup(argv: string[]): Promise<number> {
  const { subcommand, words, options } = readWords("backup", argv);
  const [target = ""] = words;
  const { from, key, to } = options;
  if (subcommand === "keygen") return keygen(resolveUserPath(target));
  if (subcommand === "open") return open(resolveUserPath(target), key, to);
  if (target === "etcd" || subcommand.endsWith(" etcd")) {
    if (subcommand === "check" || subcommand === "restore")
      throw new Error(
        `backup ${subcommand} does not support etcd; use ${subcommand === "check" ? "backup drill etcd" : "control-plane recover"}`,
      );
    if (from !== undefined) return drillLocally(from, key);
    if (key !== undefined)
      printToStderr("warning: --key is ignored without --from FILE, as only a drill on this machine uses your key");
    const run = { ...(await openStackCluster(createRun(options).stack, { mustOwn: true })), options };
    if (subcommand === "list etcd") return listArchives(run);
    if (subcommand === "fetch etcd") return fetchArchive(run, words[0], to);
    if (subcommand !== "run etcd") await checkArchiveKey(run, printToStderr);
    return runTask(run, subcommand === "run etcd" ? "backup" : "drill");
  }
  refuseOptions(target, options);
  const { config, kubectl } = await openStackCluster(createRun(options).stack, { mustOwn: true });
  const all = config.backup === undefined ? [] : stackBackups(await withObjects(config));
  const backups = selectBackups(all, target === "all" || target === "" ? undefined : target);
  const run = { config, kubectl, options, namespace: namespaceOf(config, backups[0] as VolumeBackupPlan), backups };
  switch (subcommand) {
    case "list":
      if (target === "") return listBackups(run);
      return options.json ? printSnapshots(run) : runAll(run, { mode: "list" });
    case "run":
      await refuseUnfinishedClaims(
        kubectl,
        config,
        options.stack,
        backups.map((each) => `${namespaceOf(config, each)}/${each.claim}`),
      );
      return runAll(run, { mode: "backup", replace: options.replace });
    case "fetch":
      return fetchDump(run, { snapshot: options.snapshot ?? "latest", to });
    case "check":
      await checkVolumeKey(run, backups[0] as VolumeBackupPlan, printToStderr);
      return runAll(run, { mode: subcommand });
    case "drill":
      return runAll(run, { mode: subcommand });
    default:
      return restore(run);
  }
}

function refuseOptions(target: string, { from, snapshot, into }: Options): void {
  if (target === "" && from !== undefined)
    throw new Error("--from needs a volume, as in: npx quorum backup list db/data --from prod");
  if (snapshot !== undefined && !/^(latest|before-release-[1-9]\d{0,8}|[0-9a-f]{4,64})$/.test(snapshot))
    throw new Error(
      `--snapshot is "${snapshot}", but it must be latest, before-release-NUMBER or an ID of: npx quorum backup list SERVICE/VOLUME`,
    );
  if (target === "all" && ((snapshot ?? into) !== undefined || from?.includes("/") === true))
    throw new Error("--snapshot, --into and --from STACK/SERVICE/VOLUME apply to one volume; name it instead of all");
}

/** Restores one volume after another; a failure does not keep the others from being restored. */
async function restore(run: BackupRun & { readonly options: Options }): Promise<number> {
  const {
    snapshot = "latest",
    from,
    into,
    overwrite = false,
    "with-secrets": secrets = false,
    yes = false,
  } = run.options;
  const volumes = [...Map.groupBy(run.backups, volumeOf)].map(([name, backups]) => {
    const [namespace = "", other] = new Set(backups.map((each) => namespaceOf(run.config, each)));
    if (other !== undefined)
      throw new Error(`"${name}" exists in the namespaces ${namespace} and ${other}; rename one of its workloads`);
    return { ...run, namespace, backups };
  });
  let exitCode = 0;
  for (const volume of volumes)
    exitCode = Math.max(exitCode, await restoreVolumes(volume, { snapshot, from, into, overwrite, secrets, yes }));
  return exitCode;
}

/** @throws with the available targets if the target is not backed up */
export function selectBackups(
  backups: readonly VolumeBackupPlan[],
  target: string | undefined,
): readonly VolumeBackupPlan[] {
  const found =
    target === undefined ? backups : backups.filter((each) => [nameOf(each), volumeOf(each)].includes(target));
  if (found.length > 0) return found;
  if (backups.length === 0)
    throw new Error("this stack backs up no volume; set backup: true on a volume of a service, and quorum:backup");
  throw new Error(`"${target ?? ""}" is not backed up; use one of ${backups.map(nameOf).join(", ")}`);
}
