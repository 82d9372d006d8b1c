import {
  drillOf,
  newVolumeExitCode,
  scratchClassOf,
  volumeBackupName,
  type VolumeBackupPlan,
} from "../../plan/platform/index.ts";
import { contentHash } from "../../plan/util/index.ts";
import { stackBackups } from "../../plan/workloads/index.ts";
import { annotationsOf, specOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne, getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { openStackCluster } from "../open-cluster.ts";
import { entryOf } from "../gitops/entries.ts";
import type { Log } from "../output.ts";
import type { Run } from "../run.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { JobTimeoutError } from "../jobs/job-end.ts";
import { type BackupRun, nameOf, namespaceOf, runTask } from "./volume-backups.ts";

type FirstBackupRun = Pick<BackupRun, "config" | "kubectl" | "options">;

/** Annotation of a backup's CronJob: a hash of the settings and the claim with which a backup has succeeded. */
const verifiedAnnotation = "quorum.dev/backup-proven";

/**
 * Backs up each claim whose repository, credentials, method or claim is new, so that a mistake fails now and not at night. Says so if a
 * volume is new, but has backups.
 *
 * @throws if a backup fails
 */
export async function runFirstBackups({ options, stack, log }: Run): Promise<void> {
  const run = { ...(await openStackCluster(stack)), options };
  const backups = stackBackups(await withObjects(run.config));
  const failures: string[] = [];
  // One at a time, as the quota has room for few of these pods.
  for (const each of backups) failures.push(...(await runFirstBackup(run, each, log)));
  if (failures.length > 0)
    throw new Error(
      `the stack is deployed, but its backups do not work (see docs/runbooks/volume-backup.md):\n${failures.join("\n")}`,
    );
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
    await kubectl.call([
      "annotate",
      "cronjob",
      each.job,
      "-n",
      namespace,
      "--overwrite",
      `${verifiedAnnotation}=${proof}`,
    ]);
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
