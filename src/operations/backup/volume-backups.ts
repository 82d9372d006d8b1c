import { type RunTimes, maxAgeSeconds } from "../../plan/jobs/index.ts";
import { drillOf, partialDrillExitCode, type VolumeBackupPlan, volumeBackupTimes } from "../../plan/platform/index.ts";
import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { specOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { type Log, printJson, printLine, printToStderr } from "../../system/output.ts";
import {
  requestOf,
  uniqueName,
  volumeJob,
  type VolumeJobEnd,
  type VolumeJobRequest,
  waitForVolumeJob,
} from "./volume-jobs.ts";
import { parseJson } from "../../plan/util/index.ts";
import type { Flags, StackArguments } from "../stack/run.ts";
import type { WaitOptions } from "../jobs/job-end.ts";
import { createJob } from "../jobs/live-runs.ts";
import { hasFirstDrillFailed, runDrill } from "./drill-runs.ts";
import { activeRuns, startTask } from "./start-task.ts";

/** Context of the backup commands. */
export interface BackupRun {
  readonly config: Config;
  readonly kubectl: Kubectl;
  readonly options: StackArguments & Flags<"json"> & { readonly from?: string | undefined };
  /** Namespace of the first backup's claim, which all claims of one target share. */
  readonly namespace: string;
  readonly backups: readonly VolumeBackupPlan[];
}

type Cluster = Pick<BackupRun, "config" | "kubectl">;

/** SERVICE/VOLUME, which names all claims of a StatefulSet's volume. Outside the services' namespaces, it starts with NAMESPACE/. */
export function volumeOf({ namespace, service, volume }: VolumeBackupPlan): string {
  return `${namespace === undefined ? "" : `${namespace}/`}${service}/${volume}`;
}

/** SERVICE/VOLUME, or SERVICE/VOLUME/N for the claim of one pod of a StatefulSet. */
export function nameOf(each: VolumeBackupPlan): string {
  return `${volumeOf(each)}${each.ordinal === undefined ? "" : `/${each.ordinal}`}`;
}

/** Namespace of the claim, and of its CronJob. */
export function namespaceOf({ namespaces }: Config, { namespace, place }: VolumeBackupPlan): string {
  return namespace ?? namespaces[place];
}

/** @throws if the stack was not deployed with this CronJob */
export async function cronJobOf(
  { kubectl, config }: Cluster,
  each: VolumeBackupPlan,
  name = each.job,
): Promise<KubeObject> {
  const namespace = namespaceOf(config, each);
  const found = await getOne(kubectl, "cronjobs", namespace, name);
  if (found !== undefined) return found;
  throw new Error(`${nameOf(each)} has no CronJob ${namespace}/${name} in the cluster; create it with npx quorum up`);
}

/**
 * Names of the repositories that `--from` can mean: the kind of the source's workload, which decides the name of its claim, is unknown.
 *
 * @param from STACK, STACK/SERVICE/VOLUME or STACK/SERVICE/VOLUME/N
 */
export function sourcesOf(from: string, each: VolumeBackupPlan, ownStack: string): string[] {
  const match = /^([\w][\w.-]*)(?:\/([a-z0-9.-]+)\/([a-z0-9.-]+)(?:\/(\d+))?)?$/.exec(from);
  if (match === null)
    throw new Error(`--from is "${from}", but it must be STACK or STACK/SERVICE/VOLUME, such as prod/db/data`);
  const [, stack = "", given, volume = each.volume, ordinal] = match;
  const service = given ?? each.service;
  const claims = [
    ...(given === undefined ? [each.claim] : []),
    ...(ordinal === undefined ? [`${service}-${volume}`] : []),
    `${volume}-${service}-${ordinal ?? each.ordinal ?? 0}`,
    // A claim of a manifest or a chart is named as its volume.
    ...(each.declared === undefined ? [] : [volume]),
  ].filter((claim) => stack !== ownStack || claim !== each.claim);
  const prefix = each.namespace === undefined ? stack : `${stack}.${each.namespace}`;
  return [...new Set(claims)].map((claim) => `${prefix}.${claim}`);
}

/** Prints when each backup and drill has last succeeded. @returns 1 if one is overdue, as its alert would say */
export async function listBackups({ backups, kubectl, config, options }: BackupRun, now = new Date()): Promise<number> {
  const found = [];
  for (const each of backups) {
    const drill = drillOf(each, config.backup?.drill);
    const jobs = [
      { task: "backup" as const, name: each.job },
      ...(drill === undefined || drill.suspended ? [] : [{ task: "drill" as const, name: drill.job }]),
    ];
    for (const { task, name } of jobs) {
      const cronJob = await getOne(kubectl, "cronjobs", namespaceOf(config, each), name);
      found.push({
        volume: nameOf(each),
        task,
        cronJob: name,
        status:
          cronJob === undefined
            ? null
            : {
                ...runsOf(cronJob, now),
                running: (await activeRuns(kubectl, cronJob, task)).length > 0,
                firstDrillFailed: await hasFirstDrillFailed(kubectl, cronJob),
              },
      });
    }
  }
  if (options.json === true) printJson(found);
  else
    for (const { volume, task, cronJob, status } of found) {
      const text =
        status === null
          ? `does not exist yet: npx quorum up creates CronJob ${cronJob}`
          : `last success ${status.lastSuccess ?? "never"}  last run ${status.lastRun ?? "never"}  schedule ${status.schedule} ${status.timeZone}`;
      const overdue = status?.overdue === true ? "  OVERDUE: see docs/runbooks/volume-backup.md" : "";
      const running = status?.running === true ? "  running now" : "";
      const failed = status?.firstDrillFailed === true ? `  FAILED: npx quorum backup drill ${volume} shows why` : "";
      printLine(`${volume}${task === "drill" ? " (drill)" : ""}  ${text}${running}${failed}${overdue}`);
    }
  return found.every(({ status }) => status?.overdue === false) ? 0 : 1;
}

function runsOf(cronJob: KubeObject, now: Date) {
  const { lastSuccessfulTime: lastSuccess = null, lastScheduleTime: lastRun = null } = statusOf(cronJob);
  const { schedule, timeZone } = specOf(cronJob) as Pick<RunTimes, "schedule" | "timeZone">;
  const since = Date.parse(lastSuccess ?? String(cronJob.metadata["creationTimestamp"]));
  const overdue = (now.getTime() - since) / 1000 > maxAgeSeconds({ schedule, timeZone, ...volumeBackupTimes });
  return { lastSuccess, lastRun, schedule, timeZone, overdue };
}

/** Prints the snapshots of each claim, as restic describes them. @throws with the log of a Job that has none */
export async function printSnapshots(run: BackupRun): Promise<number> {
  const volumes = run.backups.map(async (each) => {
    const { succeeded, lines } = await runTask(run, each, { mode: "list_json", from: run.options.from });
    const document = succeeded ? lines.findLast((line) => line.startsWith("[")) : undefined;
    if (document === undefined)
      throw new Error(
        `the snapshots of ${nameOf(each)} cannot be listed; after an upgrade of quorum, run npx quorum up first:\n${lines.join("\n")}`,
      );
    return { volume: nameOf(each), snapshots: parseJson(document, "restic's output") };
  });
  printJson(await Promise.all(volumes));
  return 0;
}

interface Task extends Pick<VolumeJobRequest, "mode" | "replace" | "isFirst" | "snapshot" | "release"> {
  /** Whose backups the Job reads, as `sourcesOf` takes it. @default the claim's own */
  readonly from?: string | undefined;
}

interface TaskRun extends Pick<BackupRun, "config" | "kubectl"> {
  /** Those of any command that deploys. Its `--from` may name something else, such as an archive of etcd. */
  readonly options: StackArguments;
  /** Gets the progress. @default standard error */
  readonly log?: Log | undefined;
  /** Gets the Job of a backup once that exists. */
  readonly onStart?: ((job: KubeObject) => Promise<void>) | undefined;
}

/** How a command waits for the Jobs of a claim, from now on. */
export function waitOptionsOf({ options, log = printToStderr }: TaskRun, name: string): WaitOptions {
  const { timeoutSeconds, hasTimeout } = options;
  return { timeoutSeconds, hasTimeout, since: performance.now(), log: (line) => log(`${name}: ${line}`) };
}

/**
 * Runs a Job for a claim, and waits for its end. It follows an active Job with the same request instead. Another backup, such as a
 * scheduled one, lacks the writes since its start, so the new one waits for it.
 */
export async function runTask(run: TaskRun, each: VolumeBackupPlan, { from, ...task }: Task): Promise<VolumeJobEnd> {
  const { kubectl, config, options } = run;
  const waiting = waitOptionsOf(run, nameOf(each));
  const sources = from === undefined ? undefined : sourcesOf(from, each, options.stack);
  const jobOf = (template: KubeObject, request: Omit<VolumeJobRequest, "name">): KubeObject =>
    volumeJob(template, { ...request, sources, name: uniqueName(template.metadata.name) });
  const cronJob = await cronJobOf(run, each);
  if (task.mode === "drill") {
    const drill = drillOf(each, config.backup?.drill);
    if (drill === undefined)
      throw new Error(`${nameOf(each)} has no drill; set quorum:backup.drill.enabled to true, and run npx quorum up`);
    const drills = await cronJobOf(run, each, drill.job);
    return runDrill(kubectl, { backups: cronJob, cronJob: drills, job: jobOf(drills, task) }, waiting);
  }
  const start = async (request: Omit<VolumeJobRequest, "name">): Promise<VolumeJobEnd> => {
    const { mode } = request;
    const job = jobOf(cronJob, request);
    // An earlier first backup has other settings.
    const canJoin = (other: KubeObject): boolean => task.isFirst !== true && requestOf(other) === requestOf(job);
    const started = ["backup", "check", "verify"].includes(mode)
      ? await startTask(kubectl, { cronJob, mode, job, canJoin }, waiting)
      : await createJob(kubectl, job);
    if (mode === "backup") await run.onStart?.(started);
    return waitForVolumeJob(kubectl, started, waiting);
  };
  const claim =
    task.mode === "backup"
      ? await getOne(kubectl, "persistentvolumeclaims", namespaceOf(config, each), each.claim)
      : undefined;
  const claimCreated = claim?.metadata["creationTimestamp"] as string | undefined;
  const isShared = !String(specOf(claim)["accessModes"]).includes("ReadWriteOncePod");
  if (claim !== undefined && isShared && config.backup?.clone === true && each.dump === undefined) {
    const end = await start({ ...task, mode: "identify", claimCreated, into: each.claim, beside: each.beside });
    if (!end.succeeded) return end;
  }
  return start({ ...task, claimCreated });
}

/** Runs one Job for each claim, and prints their logs. Drills run one after another, and all other Jobs in parallel. */
export async function runAll(run: BackupRun, request: Omit<Task, "from">): Promise<number> {
  const task = { ...request, from: run.options.from };
  let code = 0;
  for (const batch of task.mode === "drill" ? run.backups.map((each) => [each]) : [run.backups]) {
    const ends = await Promise.all(batch.map(async (each) => ({ each, end: await runTask(run, each, task) })));
    for (const { each, end } of ends) {
      const failure = end.exitCode === partialDrillExitCode ? "partial" : "failed";
      printLine(`${nameOf(each)}: ${end.succeeded ? "done" : failure}`);
      for (const line of end.lines) printLine(`  ${line}`);
      if (!end.succeeded) code = 1;
    }
  }
  return code;
}
