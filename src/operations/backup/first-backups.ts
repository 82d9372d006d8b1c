import { archiveStoreName, etcdJobNames, etcdJobsOf } from "../../plan/control-plane/etcd-jobs/index.ts";
import {
  drillOf,
  newVolumeAnnotation,
  newVolumeExitCode,
  scratchClassOf,
  volumeBackupName,
  type VolumeBackupPlan,
} from "../../plan/platform/index.ts";
import { contentHash, list } from "../../plan/util/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { annotationsOf, specOf } from "../../engine/kubernetes/live-fields.ts";
import { overrideOf } from "../../engine/kubernetes/overrides.ts";
import { getOne, getPermitted } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { entryOf } from "../gitops/entries.ts";
import type { Run } from "../stack/run.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { conditionsOf, type JobEnd, JobTimeoutError, waitForJob } from "../jobs/job-end.ts";
import { jobFromCronJob } from "../jobs/job-runs.ts";
import { type BackupRun, cronJobOf, nameOf, namespaceOf, runTask, waitOptionsOf } from "./volume-backups.ts";
import { uniqueName } from "./volume-jobs.ts";
import { secondsBetween } from "../../engine/diagnosis/cause.ts";
import { ApiError } from "../../engine/kubernetes/kubectl.ts";
import { createJob, hasSucceededSince, isActive } from "../jobs/live-runs.ts";
import { checkArchiveKey, checkVolumeKey } from "./check-keys.ts";
import { hasFirstDrillFailed, startFirstDrill } from "./drill-runs.ts";
import { removeIfStuck } from "./start-task.ts";

type FirstBackupRun = Pick<BackupRun, "config" | "kubectl" | "options"> & Pick<Run, "log">;

/** Annotation of a backup's CronJob: a hash of the settings and the claim with which a backup has succeeded. */
const verifiedAnnotation = "quorum.dev/backup-proven";
/** Annotation of the same CronJob: that hash, and the name and the creation time of the Job that was last started to verify it. */
const startedAnnotation = "quorum.dev/backup-started";

/** The first backup of a claim, as far as a deployment has seen it. */
interface FirstBackup {
  /** The lines of a failure. @default none */
  readonly failure?: readonly string[];
  /** Set if it has succeeded or is still running, so that a drill can follow. */
  readonly state?: "succeeded" | "running";
}

/**
 * Backs up etcd and each claim whose store, credentials, method or claim is new, so that a mistake fails now and not at night. Says so if
 * a volume is new, but has backups, or if a key can destroy the backups. It waits for each backup until the timeout at most, and not for its drill.
 *
 * @throws if a backup fails
 */
export async function runFirstBackups({ options, stack, log }: Run): Promise<void> {
  const run = { ...(await openStackCluster(stack)), options: { ...options, hasTimeout: true }, log };
  const backups = run.config.backup === undefined ? [] : stackBackups(await withObjects(run.config));
  const ofEtcd = await runFirstArchive(run);
  const results = new Map<VolumeBackupPlan, FirstBackup>();
  // One at a time, as the quota has room for few of these pods.
  for (const each of backups) results.set(each, await runFirstBackup(run, each));
  for (const [each, { state }] of results) await drillFirstBackup(run, each, state);
  const first = backups.find((each) => results.get(each)?.state !== undefined);
  if (first !== undefined) await checkVolumeKey(run, first, log);
  const ofVolumes = [...results.values()].flatMap(({ failure = [] }) => failure);
  const failures = Object.entries({ "etcd-backup": ofEtcd, "volume-backup": ofVolumes }).filter(
    ([, lines]) => lines.length > 0,
  );
  if (failures.length === 0) return;
  const runbooks = list(failures.map(([runbook]) => `docs/runbooks/${runbook}.md`));
  const lines = failures.flatMap(([, ofKind]) => ofKind).join("\n");
  throw new Error(`the stack is deployed, but its backups do not work (see ${runbooks}):\n${lines}`);
}

/** @returns the lines of a failure */
async function runFirstArchive(run: FirstBackupRun): Promise<string[]> {
  const { kubectl, config, log } = run;
  if (etcdJobsOf(config.controlPlane).backup === undefined) return [];
  const namespace = config.namespaces.agents;
  const [cronJob, secret, claim] = await Promise.all([
    getOne(kubectl, "cronjobs", namespace, etcdJobNames.backup),
    getOne(kubectl, "secrets", namespace, archiveStoreName),
    getOne(kubectl, "persistentvolumeclaims", namespace, archiveStoreName),
  ]);
  if (cronJob === undefined || entryOf(cronJob) !== undefined || specOf(cronJob)["suspend"] === true) return [];
  // The pod has the store, the recipients and the images. The Secret's UID keeps the hash from revealing its keys.
  const proof = contentHash({
    all: JSON.stringify([
      specOf(cronJob).jobTemplate,
      secret?.metadata["uid"],
      secret?.["data"],
      claim?.metadata["uid"],
    ]),
  });
  if (annotationsOf(cronJob)[verifiedAnnotation] === proof) return [];
  const start = async (): Promise<JobEnd> => {
    const job = jobFromCronJob(cronJob, { name: uniqueName(etcdJobNames.backup) }, (spec) => spec);
    await markStarted(run, cronJob, proof, await createJob(kubectl, job));
    return waitForJob(kubectl, job, waitOptionsOf(run, "etcd"));
  };
  // A store whose packets are dropped shows only as a timeout.
  const end = await resumeOrStart(run, { name: "etcd", cronJob, proof }, start).catch((error: unknown) => {
    if (error instanceof JobTimeoutError) return { succeeded: false, lines: [error.message] };
    throw error;
  });
  if (!end.succeeded) return ["etcd:", ...end.lines.map((line) => `  ${line}`)];
  log(`etcd: ${end.lines.find((line) => line.startsWith("stored ")) ?? "backed up"}`);
  await checkArchiveKey(run, log);
  await markVerified(run, cronJob, proof);
  return [];
}

async function annotate(
  { kubectl }: FirstBackupRun,
  { metadata }: KubeObject,
  annotations: Readonly<Record<string, string>>,
): Promise<void> {
  const options = { manager: "kubectl-annotate", evenIfInterrupted: true };
  await kubectl.patch("cronjobs", metadata, { metadata: { annotations } }, options);
}

const markVerified = (run: FirstBackupRun, cronJob: KubeObject, proof: string): Promise<void> =>
  annotate(run, cronJob, { [verifiedAnnotation]: proof });

const markStarted = (
  run: FirstBackupRun,
  cronJob: KubeObject,
  proof: string,
  { metadata }: KubeObject,
): Promise<void> =>
  annotate(run, cronJob, { [startedAnnotation]: `${proof} ${metadata.name} ${String(metadata["creationTimestamp"])}` });

function startedOf(cronJob: KubeObject): Readonly<Record<"proof" | "job" | "since", string>> {
  const [proof = "", job = "", since = ""] = annotationsOf(cronJob)[startedAnnotation]?.split(" ") ?? [];
  return { proof, job, since };
}

/** Starts a first backup, unless that of an earlier deployment is still running, or it or a later run has succeeded. */
async function resumeOrStart(
  run: FirstBackupRun,
  { name, cronJob, proof }: { readonly name: string; readonly cronJob: KubeObject; readonly proof: string },
  start: () => Promise<JobEnd>,
): Promise<JobEnd> {
  const { kubectl, log } = run;
  const started = startedOf(cronJob);
  const waiting = waitOptionsOf(run, name);
  const job =
    started.job === "" ? undefined : await getOne(kubectl, "jobs", cronJob.metadata.namespace ?? "", started.job);
  const isRunning = job !== undefined && isActive(job) && !(await removeIfStuck(kubectl, job, waiting));
  if (started.proof === proof) {
    if (hasSucceededSince(cronJob, started.since) || (job !== undefined && conditionsOf(job).includes("Complete")))
      return { succeeded: true, exitCode: 0, lines: ["a backup with these settings has succeeded"] };
    // The timeout counts from the Job's start, so that a long backup holds up only one deployment.
    if (isRunning)
      return waitForJob(kubectl, job, { ...waiting, since: performance.now() - secondsBetween(started.since) * 1000 });
  }
  log(`${name}: first backup with these settings`);
  return start();
}

async function runFirstBackup(run: FirstBackupRun, each: VolumeBackupPlan): Promise<FirstBackup> {
  const { kubectl, config, options, log } = run;
  const namespace = namespaceOf(config, each);
  const [cronJob, secret, claim] = await Promise.all([
    getOne(kubectl, "cronjobs", namespace, each.job),
    getOne(kubectl, "secrets", namespace, volumeBackupName),
    getOne(kubectl, "persistentvolumeclaims", namespace, each.claim),
  ]);
  // After a handover, `up` deploys no objects: the cluster may still have the earlier settings.
  if (cronJob === undefined || entryOf(cronJob) !== undefined || each.isPaused === true) return {};
  // `scale` has stopped the service.
  if (overrideOf(cronJob) !== undefined) return {};
  // No pod has used it yet, so it has no data.
  if (specOf(claim).volumeName === undefined) return {};
  const settings = Object.entries((secret?.["data"] ?? {}) as Readonly<Record<string, string>>).filter(
    ([key]) => !key.startsWith("repository.") || key === `repository.${each.claim}`,
  );
  // With the Secret's UID, so that the hash is of no use for guessing the password.
  const proof = contentHash({
    all: JSON.stringify([
      secret?.metadata["uid"],
      settings,
      claim?.metadata["uid"],
      each.dump,
      config.backup?.outbound,
    ]),
  });
  if (annotationsOf(cronJob)[verifiedAnnotation] === proof) return {};
  const name = nameOf(each);
  const command = (args: string) => `npx quorum backup ${args} --stack ${options.stack}`;
  let hasStarted = true;
  const start = async (): Promise<JobEnd> => {
    hasStarted = false;
    await warnOfRetainedVolumes(run, each, specOf(claim).storageClassName);
    const onStart = async (job: KubeObject): Promise<void> => {
      await markStarted(run, cronJob, proof, job);
      hasStarted = true;
    };
    return runTask({ ...run, onStart }, each, { mode: "backup", isFirst: true });
  };
  const end = await resumeOrStart(run, { name, cronJob, proof }, start).catch((error: unknown) => {
    if (!(error instanceof JobTimeoutError)) throw error;
    return error.isRunning ? undefined : { succeeded: false, exitCode: undefined, lines: [error.message] };
  });
  if (end === undefined && !hasStarted) {
    log(`warning: an earlier backup of ${name} is still running, so the next deployment verifies these settings`);
    return {};
  }
  if (end === undefined) {
    log(
      `${name}: the backup has not finished after ${options.timeoutSeconds} s, and keeps running; its result: ${command("list")}`,
    );
    return { state: "running" };
  }
  if (end.succeeded) {
    log(`${name}: ${end.lines.at(-1)?.replace("volume-backup: ", "") ?? ""}`);
    await markVerified(run, cronJob, proof);
    return { state: "succeeded" };
  }
  if (end.exitCode !== newVolumeExitCode) return { failure: [`${name}:`, ...end.lines.map((line) => `  ${line}`)] };
  await annotate(run, cronJob, { [newVolumeAnnotation]: String(claim?.metadata["uid"]) });
  log(`${name}: this volume is new, but BACKUPS EXIST of an earlier one. It is not backed up until you choose:`);
  log(`  restore them:               ${command(`restore ${name} --overwrite --yes`)}`);
  log(`  continue with this volume:  ${command(`run ${name} --replace`)}`);
  return {};
}

/** Starts the drill of a first backup, or warns of one that has failed. Neither fails the deployment. */
async function drillFirstBackup(
  run: FirstBackupRun,
  each: VolumeBackupPlan,
  state: FirstBackup["state"],
): Promise<void> {
  const { kubectl, config, options, log } = run;
  const drill = drillOf(each, config.backup?.drill);
  if (drill === undefined || drill.suspended) return;
  const name = nameOf(each);
  const command = `npx quorum backup drill ${name} --stack ${options.stack}`;
  try {
    const cronJob = await getOne(kubectl, "cronjobs", namespaceOf(config, each), drill.job);
    if (cronJob === undefined) return;
    const backup = state && startedOf(await cronJobOf(run, each));
    if (backup && (await startFirstDrill(kubectl, cronJob, backup.since, state === "running" ? backup.job : undefined)))
      log(`${name}: a drill of this backup follows in the background; to wait for it: ${command}`);
    else if (await hasFirstDrillFailed(kubectl, cronJob))
      log(
        `warning: the drill of the first backup of ${name} has failed, so a restore may fail too; for the reason, run ${command}`,
      );
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    log(`warning: the first backup of ${name} may have no drill (${error.message}); run ${command}`);
  }
}

async function warnOfRetainedVolumes(
  { kubectl, config, log }: FirstBackupRun,
  each: VolumeBackupPlan,
  ofClaim: string | undefined,
) {
  const drill = drillOf(each, config.backup?.drill);
  if (drill === undefined || drill.suspended) return;
  const className = config.backup?.drill.className ?? scratchClassOf(config) ?? ofClaim;
  const found = (await getPermitted(kubectl, ["storageclasses"]))?.find(({ metadata }) => metadata.name === className);
  if (found?.["reclaimPolicy"] === "Retain")
    log(
      `warning: StorageClass ${found.metadata.name} retains volumes, so each drill of ${nameOf(each)} leaves one behind; set quorum:backup.drill.className to a class that deletes them`,
    );
}
