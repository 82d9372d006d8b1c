import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { volumeBackupName, type VolumeBackupPlan } from "../../plan/platform/index.ts";
import { pause } from "../../system/process.ts";
import { type BackupRun, cronJobOf, nameOf, namespaceOf } from "./volume-backups.ts";

/** A claim's CronJob. @throws if an earlier release has deployed it, whose script lacks components/programs/volume-transfer.sh */
export async function transferCronJob(
  run: Pick<BackupRun, "config" | "kubectl" | "options">,
  each: VolumeBackupPlan,
): Promise<KubeObject> {
  const cronJob = await cronJobOf(run, each);
  const scripts = await getOne(run.kubectl, "configmaps", namespaceOf(run.config, each), volumeBackupName);
  if (JSON.stringify(scripts?.["data"] ?? {}).includes("send_dump")) return cronJob;
  throw new Error(
    `the backups of ${nameOf(each)} were deployed by an earlier quorum; update them with npx quorum up --stack ${run.options.stack}`,
  );
}

const reportMilliseconds = 10_000;

/** Waits for some work, and calls `report` every ten seconds. If that throws, or after Ctrl-C, the caller must end the work. */
export async function watching<Result>(work: Promise<Result>, report: () => Promise<void> | void): Promise<Result> {
  const state = { hasEnded: false, reportedAt: performance.now() };
  const end = (): void => void (state.hasEnded = true);
  work.then(end, end);
  for (await pause(50); !state.hasEnded; await pause(200)) {
    if (performance.now() - state.reportedAt < reportMilliseconds) continue;
    await report();
    state.reportedAt = performance.now();
  }
  return work;
}

export const amountOf = (bytes: number): string =>
  bytes < 2 ** 20 ? `${Math.ceil(bytes / 2 ** 10)} KiB` : `${Math.round(bytes / 2 ** 20)} MiB`;
