import { archiveStoreName, etcdJobNames, etcdJobsOf } from "../../plan/control-plane/etcd-jobs/index.ts";
import {
  drillOf,
  newVolumeExitCode,
  scratchClassOf,
  volumeBackupName,
  type VolumeBackupPlan,
} from "../../plan/platform/index.ts";
import { contentHash, list } from "../../plan/util/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { annotationsOf, specOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne, getPermitted } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { entryOf } from "../gitops/entries.ts";
import type { Log } from "../../system/output.ts";
import type { Run } from "../stack/run.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { JobTimeoutError, waitForJob } from "../jobs/job-end.ts";
import { jobFromCronJob } from "../jobs/job-runs.ts";
import { type BackupRun, nameOf, namespaceOf, runTask } from "./volume-backups.ts";
import { uniqueName } from "./volume-jobs.ts";

type FirstBackupRun = Pick<BackupRun, "config" | "kubectl" | "options">;

/** Annotation of a backup's CronJob: a hash of the settings and the claim with which a backup has succeeded. */
const verifiedAnnotation = "quorum.dev/backup-proven";

/**
 * Backs up etcd and each claim whose store, credentials, method or claim is new, so that a mistake fails now and not at night. Says so if
 * a volume is new, but has backups.
 *
 * @throws if a backup fails
 */
export async function runFirstBackups({ options, stack, log }: Run): Promise<void> {
  const run = { ...(await openStackCluster(stack)), options };
  const backups = run.config.backup === undefined ? [] : stackBackups(await withObjects(run.config));
  const ofEtcd = await runFirstArchive(run, log);
  const ofVolumes: string[] = [];
  // One at a time, as the quota has room for few of these pods.
  for (const each of backups) ofVolumes.push(...(await runFirstBackup(run, each, log)));
  const failures = Object.entries({ "etcd-backup": ofEtcd, "volume-backup": ofVolumes }).filter(
    ([, lines]) => lines.length > 0,
  );
  if (failures.length === 0) return;
  const runbooks = list(failures.map(([runbook]) => `docs/runbooks/${runbook}.md`));
  const lines = failures.flatMap(([, ofKind]) => ofKind).join("\n");
  throw new Error(`the stack is deployed, but its backups do not work (see ${runbooks}):\n${lines}`);
}

/** @returns the lines of a failure */
async function runFirstArchive(run: FirstBackupRun, log: Log): Promise<string[]> {
  const { kubectl, config, options } = run;
  if (etcdJobsOf(config.controlPlane).backup === undefined) return [];
  const namespace = config.namespaces.agents;
  const [cronJob, secret, claim] = await Promise.all([
    getOne(kubectl, "cronjob", namespace, etcdJobNames.backup),
    getOne(kubectl, "secret", namespace, archiveStoreName),
    getOne(kubectl, "pvc", namespace, archiveStoreName),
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
  log("etcd: first backup with these settings");
  const job = jobFromCronJob(cronJob, { name: uniqueName(etcdJobNames.backup) }, (spec) => spec);
  await kubectl.call(["create", "-f", "-"], { input: JSON.stringify(job) });
  // A store whose packets are dropped shows only as a timeout.
  const end = await waitForJob(kubectl, job, options).catch((error: unknown) => {
    if (error instanceof JobTimeoutError) return { succeeded: false, lines: [error.message] };
    throw error;
  });
  if (!end.succeeded) return ["etcd:", ...end.lines.map((line) => `  ${line}`)];
  log(`etcd: ${end.lines.find((line) => line.startsWith("stored ")) ?? "backed up"}`);
  await markVerified(run, cronJob, proof);
  return [];
}

async function markVerified({ kubectl }: FirstBackupRun, { metadata }: KubeObject, proof: string): Promise<void> {
  const cronJob = ["cronjob", metadata.name, "-n", metadata.namespace ?? ""];
  await kubectl.call(["annotate", ...cronJob, "--overwrite", `${verifiedAnnotation}=${proof}`]);
}

/** @returns the lines of a failure */
async function runFirstBackup(run: FirstBackupRun, each: VolumeBackupPlan, log: Log): Promise<string[]> {
  const { kubectl, config, options } = run;
  const namespace = namespaceOf(config, each);
  const [cronJob, secret, claim] = await Promise.all([
    getOne(kubectl, "cronjob", namespace, each.job),
    getOne(kubectl, "secret", namespace, volumeBackupName),
    getOne(kubectl, "pvc", namespace, each.claim),
  ]);
  // After a handover, `up` deploys no objects: the cluster may still have the earlier settings.
  if (cronJob === undefined || entryOf(cronJob) !== undefined || each.isPaused === true) return [];
  // No pod has used it yet, so it has no data.
  if (specOf(claim).volumeName === undefined) return [];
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
  if (annotationsOf(cronJob)[verifiedAnnotation] === proof) return [];
  const name = nameOf(each);
  const command = (args: string) => `npx quorum backup ${args} --stack ${options.stack}`;
  log(`${name}: first backup with these settings`);
  await warnOfRetainedVolumes(run, each, specOf(claim).storageClassName, log);
  const end = await runTask(run, each, { mode: "backup", isFirst: true }).catch((error: unknown) => {
    if (error instanceof JobTimeoutError && error.isRunning) return undefined;
    throw error;
  });
  if (end === undefined) {
    log(
      `${name}: the backup has not finished after ${options.timeoutSeconds} s, and keeps running; its result: ${command("list")}`,
    );
  } else if (end.succeeded) {
    log(`${name}: ${end.lines.at(-1)?.replace("volume-backup: ", "") ?? ""}`);
    await markVerified(run, cronJob, proof);
  } else if (end.exitCode === newVolumeExitCode) {
    log(`${name}: this volume is new, but BACKUPS EXIST of an earlier one. It is not backed up until you choose:`);
    log(`  restore them:               ${command(`restore ${name} --overwrite --yes`)}`);
    log(`  continue with this volume:  ${command(`run ${name} --replace`)}`);
  } else return [`${name}:`, ...end.lines.map((line) => `  ${line}`)];
  return [];
}

async function warnOfRetainedVolumes(
  { kubectl, config }: FirstBackupRun,
  each: VolumeBackupPlan,
  ofClaim: string | undefined,
  log: Log,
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
