import type { VolumeBackupPlan } from "../../plan/platform/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { readWords } from "../options/options.ts";
import { openStackCluster } from "../cluster/stack-cluster.ts";
import { getOne } from "../cluster/read-objects.ts";
import { waitForJob } from "../jobs/job-end.ts";
import { volumeJob, type VolumeJobRequest } from "../jobs/volume-jobs.ts";
import { restoreVolumes } from "../jobs/volume-restore.ts";
import { typedPath } from "../options/typed-path.ts";
import { withObjects } from "../stack/with-objects.ts";
import { say } from "../output.ts";
import { drillHere, etcdUsage, fetchArchive, keygen, listArchives, open, runTask } from "../jobs/etcd-backup.ts";
import { type BackupRun, cronJobOf, nameOf, namespaceOf, prefixOf } from "../jobs/volume-backups.ts";
import { statusOf } from "../cluster/live-fields.ts";

const usage =
  "for etcd: backup list|run|drill etcd, fetch, open, keygen; for volumes: backup list [SERVICE/VOLUME], run SERVICE/VOLUME, check [SERVICE/VOLUME], or restore SERVICE/VOLUME [--snapshot ID] [--into CLAIM] [--overwrite] [--yes]";

/** `npm run backup -- list | run | check | restore`: the backups of a stack's volumes. */
export async function backup(argv: string[]): Promise<number> {
  const { words, options } = readWords("backup", argv);
  const [verb, target, ...others] = words;
  const [more] = verb === "fetch" ? others.splice(0, 1) : [];
  if (others.length > 0) throw new Error(`"${others.join(" ")}" is not expected; ${usage}`);
  const { from, key, to, snapshot, into, overwrite, yes } = options;
  if (verb === "keygen") return keygen(target && typedPath(target));
  if (verb === "open") return open(target && typedPath(target), key, to);
  if (target === "etcd") {
    if (verb === "drill" && from !== undefined) return drillHere(from, key);
    const run = { ...(await openStackCluster(options)), options };
    if (verb === "list") return listArchives(run);
    if (verb === "run") return runTask(run, "backup");
    if (verb === "drill") return runTask(run, "drill");
    if (verb === "fetch") return fetchArchive(run, more, to);
    throw new Error(`backup ${verb ?? ""} does not support etcd; ${etcdUsage}`);
  }
  if ((more ?? from ?? key ?? to) !== undefined)
    throw new Error(`"${more ?? "--from, --key, --to"}" is only for etcd; ${usage}`);
  if (verb !== "restore" && (snapshot ?? into ?? overwrite ?? yes) !== undefined)
    throw new Error(`--snapshot, --into, --overwrite and --yes are only for restore; ${usage}`);
  if ((verb === "run" || verb === "restore") && target === undefined)
    throw new Error(`backup ${verb} needs SERVICE/VOLUME; ${usage}`);
  const { config, kubectl } = await openStackCluster(options);
  const backups = chosen(config.backup === undefined ? [] : stackBackups(await withObjects(config)), target);
  const [namespace = "", other] = new Set(backups.map((each) => namespaceOf(config, each)));
  if (verb === "restore" && other !== undefined)
    throw new Error(
      `"${target ?? ""}" exists in the namespaces ${namespace} and ${other}; rename one of its workloads`,
    );
  const run = { config, kubectl, options, namespace, backups };
  switch (verb) {
    case "list":
      return target === undefined ? listBackups(run) : runAll(run, "list");
    case "run":
      return runAll(run, "backup");
    case "check":
      return runAll(run, "check");
    case "restore":
      return restoreVolumes(run, {
        snapshot: snapshot ?? "latest",
        into,
        overwrite: overwrite ?? false,
        yes: yes ?? false,
      });
    default:
      throw new Error(`"${verb ?? ""}" is not an operation of backup; ${usage}`);
  }
}

/** @throws with the available targets if the target is not backed up */
export function chosen(backups: readonly VolumeBackupPlan[], target: string | undefined): readonly VolumeBackupPlan[] {
  const names = (each: VolumeBackupPlan) => [nameOf(each), `${prefixOf(each)}${each.service}/${each.volume}`];
  const found = target === undefined ? backups : backups.filter((each) => names(each).includes(target));
  if (found.length > 0) return found;
  if (backups.length === 0)
    throw new Error("this stack backs up no volume; set backup: true on a volume of a service, and quorum:backup");
  throw new Error(`"${target ?? ""}" is not backed up; use one of ${backups.map(nameOf).join(", ")}`);
}

async function listBackups({ backups, kubectl, config }: BackupRun): Promise<number> {
  for (const each of backups) {
    const cronJob = await getOne(kubectl, "cronjob", namespaceOf(config, each), each.job);
    const { lastSuccessfulTime, lastScheduleTime } = statusOf(cronJob);
    const { schedule, timeZone } = (cronJob?.["spec"] ?? {}) as Record<string, string>;
    say(
      cronJob === undefined
        ? `${nameOf(each)}  does not exist yet: npm run up creates CronJob ${each.job}`
        : `${nameOf(each)}  last success ${lastSuccessfulTime ?? "never"}  last run ${lastScheduleTime ?? "never"}  schedule ${schedule} ${timeZone}`,
    );
  }
  return 0;
}

/** Runs one Job for each claim, all in parallel, and prints their logs. */
async function runAll(run: BackupRun, mode: "backup" | "check" | "list"): Promise<number> {
  const ends = await Promise.all(
    run.backups.map(async (each) => {
      const cronJob = await cronJobOf(run, each);
      const stamp = Math.floor(Date.now() / 1000).toString(36);
      const job = volumeJob(cronJob, { mode, name: `${each.job}-${stamp}` } satisfies VolumeJobRequest);
      await run.kubectl.call(["create", "-f", "-"], { input: JSON.stringify(job) });
      return { each, end: await waitForJob(run.kubectl, job, run.options) };
    }),
  );
  for (const { each, end } of ends) {
    say(`${nameOf(each)}: ${end.succeeded ? "done" : "failed"}`);
    for (const line of end.lines) say(`  ${line}`);
  }
  return ends.every(({ end }) => end.succeeded) ? 0 : 1;
}
