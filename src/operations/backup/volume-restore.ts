import { drillOf, restoreJobName, untouchedExitCode, type VolumeBackupPlan } from "../../plan/platform/index.ts";
import { mayBeIncomplete } from "../../plan/workloads/index.ts";
import { managedLabels } from "../../../components/platform/managed-labels.ts";
import { specOf, hasEnded } from "../../engine/kubernetes/live-fields.ts";
import { type BackupRun, cronJobOf, nameOf, runTask, sourcesOf, volumeOf, waitOptionsOf } from "./volume-backups.ts";
import { count } from "../../plan/util/index.ts";
import { printLine } from "../../system/output.ts";
import { pause } from "../../system/process.ts";
import { getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import { secretRunOf, waitForRestarts } from "./generated-secrets.ts";
import { conditionsOf } from "../jobs/job-end.ts";
import { markReplaced } from "./replaced-data.ts";
import { restoreSecrets } from "./restore-secrets.ts";
import {
  endOperation,
  findWorkload,
  leaseOfStack,
  namesClaim,
  startWorkload,
  type StoppedWorkload,
  stopWorkload,
  waitUntilUnused,
  type WorkloadRun,
} from "./stopped-workload.ts";
import {
  knowsVariable,
  requestOf,
  requestText,
  type RestoreReport,
  volumeJob,
  waitForVolumeJob,
} from "./volume-jobs.ts";
import { isForbidden } from "../../engine/kubernetes/kubectl.ts";
import type { NodeVolume } from "../../engine/kubernetes/local-volumes.ts";
import { boundClaim, forgetVolume, isGivenUp, readNodeVolumes, replaceClaim } from "./lost-claims.ts";
import { isActive } from "../jobs/live-runs.ts";
import { removeIfStuck } from "./start-task.ts";
import { deployTimeoutSeconds } from "../stack/deploy-timeout.ts";

export interface RestoreRequest {
  readonly snapshot: string;
  /** STACK or STACK/SERVICE/VOLUME. @default the volume's own backups */
  readonly from: string | undefined;
  readonly into: string | undefined;
  readonly overwrite: boolean;
  /** Whether generated Secrets are restored even if they were rotated since, or are another stack's. */
  readonly secrets: boolean;
  readonly yes: boolean;
}

/**
 * Restores the volumes of a service: stops its pods, fills each claim with a Job, and starts the pods again.
 * Steps are idempotent: the next run finds an interrupted run's progress in the cluster and the volume, and resumes from there.
 */
export async function restoreVolumes(run: BackupRun, request: RestoreRequest): Promise<number> {
  const { backups, kubectl, options } = run;
  const [first] = backups;
  if (first === undefined) return 0;
  if ((request.into !== undefined || request.snapshot !== "latest") && backups.length > 1) {
    throw new Error(
      `${first.service}/${first.volume} has ${backups.length} claims, but --snapshot and --into apply to a single one; specify it, for example ${nameOf(first)}`,
    );
  }
  const workloads = request.into === undefined ? await workloadsOf(context(run), first) : [];
  const lost = request.into === undefined ? await lostVolumesOf(run, workloads) : [];
  for (const line of await describe(run, request, workloads, lost)) printLine(line);
  if (!request.yes) {
    printLine("nothing was changed; run it with --yes");
    return 0;
  }
  await using _lease = await leaseOfStack(kubectl, options.stack, run.config.owner);
  // Before anything is stopped, as these can fail.
  const isServing = lost.length === 0 && workloads.some(({ unfinished, replicas }) => !unfinished && replicas > 0);
  const verified = isServing && request.overwrite ? await verifySnapshots(run, request) : new Map<string, string>();
  if (verified === undefined) return 1;
  const jobs = await Promise.all(
    backups.map(async (each) => ({ each, ...(await restoreJob(run, request, each, verified.get(each.claim))) })),
  );
  const operation = { claims: backups.map(({ claim }) => claim), command: commandOf(run, first, request) };
  for (const workload of workloads) await stopWorkload(context(run), workload, operation);
  const outcomes: Outcome[] = [];
  try {
    for (const volume of lost) await replaceClaim(kubectl, volume, options.timeoutSeconds);
    for (const job of jobs) outcomes.push(await restoreOne(run, job, workloads, lost));
  } catch (error) {
    if (workloads.length > 0)
      printLine(
        `the restore is unfinished, so the service stays stopped, even once its Job has succeeded; to wait for that and start the service, run npx quorum ${operation.command.join(" ")}`,
      );
    throw error;
  }
  const incomplete = operation.claims.filter((_, index) => outcomes[index]?.state === "half");
  const restored = operation.claims.filter((_, index) => outcomes[index]?.state === "restored");
  await markReplaced(run, request.into === undefined ? restored : []);
  const complete = await endOperation(context(run), workloads, operation, incomplete);
  if (incomplete.length > 0) return 1;
  const isRestored = outcomes.every(({ state }) => state === "restored");
  const report = isRestored && request.into === undefined ? outcomes[0]?.report : undefined;
  const isOwn = (request.from?.split("/")[0] ?? options.stack) === options.stack;
  const secrets =
    report && (await restoreSecrets(run, first, report, request.secrets ? "all" : isOwn ? "lost" : "none"));
  const done = isRestored ? "the data is restored" : "the volume is unchanged";
  await Promise.all(complete.map((workload) => startWorkload(context(run), workload, done)));
  // Only now: until the pods have started, an existing Job shows a later run what is already done.
  for (const each of backups) await removeJob(run, each);
  for (const volume of lost) await forgetVolume(kubectl, volume);
  await waitForRestarts(secretRunOf(run.config, kubectl, options), secrets?.restarted ?? []);
  if (report?.login === false && secrets?.hasPassword !== true)
    throw new Error(
      `the files of ${nameOf(first)} are restored, but the database rejects this cluster's password, so its clients are locked out; set the password that it had at the backup, or reset it as the database's manual says`,
    );
  return isRestored && complete.length === workloads.length ? 0 : 1;
}

/** The workloads that mount a claim, and must stop for its restore. */
export function workloadsOf(run: WorkloadRun, backup: VolumeBackupPlan): Promise<StoppedWorkload[]> {
  const own = { kind: backup.ordinal === undefined ? "deployment" : "statefulset", name: backup.service } as const;
  return Promise.all((backup.mountedBy ?? [own]).map(({ kind, name }) => findWorkload(run, kind, name)));
}

/** The volumes of these backups that are lost with their host, and whose claims have not got their data back. */
async function lostVolumesOf(
  { kubectl, namespace, backups }: BackupRun,
  workloads: readonly StoppedWorkload[],
): Promise<NodeVolume[]> {
  const all = await readNodeVolumes(kubectl).catch((error: unknown) => {
    if (isForbidden(error)) return [];
    throw error;
  });
  const lost: NodeVolume[] = [];
  for (const volume of all.filter(isGivenUp)) {
    if (volume.namespace !== namespace || !backups.some(({ claim }) => claim === volume.claim)) continue;
    const isAwaited = workloads.some(({ unfinished }) => mayBeIncomplete(unfinished, volume.claim));
    if (isAwaited || (await boundClaim(kubectl, volume)) !== undefined) lost.push(volume);
  }
  return lost;
}

/** The arguments of quorum that repeat a restore. */
function commandOf({ backups, options }: BackupRun, first: VolumeBackupPlan, request: RestoreRequest): string[] {
  const { snapshot, from, overwrite, secrets } = request;
  return [
    ...["backup", "restore", backups.length === 1 ? nameOf(first) : volumeOf(first)],
    ...(snapshot === "latest" ? [] : ["--snapshot", snapshot]),
    ...(from === undefined ? [] : ["--from", from]),
    ...(overwrite ? ["--overwrite"] : []),
    ...(secrets ? ["--with-secrets"] : []),
    ...["--yes", "--stack", options.stack],
  ];
}

/** Context for stopping and starting a workload. */
const context = ({ config, kubectl, namespace, options }: BackupRun): WorkloadRun => ({
  kubectl,
  namespace,
  timeoutSeconds: deployTimeoutSeconds(options, config),
  hasTimeout: options.hasTimeout,
});

async function describe(
  run: BackupRun,
  request: RestoreRequest,
  workloads: readonly StoppedWorkload[],
  lost: readonly NodeVolume[],
): Promise<string[]> {
  const { backups, kubectl, namespace, options } = run;
  const [first] = backups;
  const lines = [
    `restore of ${backups.length === 1 && first !== undefined ? nameOf(first) : `${first?.service}/${first?.volume}`}, stack ${options.stack}, snapshot ${request.snapshot}${request.from === undefined ? "" : ` of ${request.from}`}:`,
  ];
  for (const workload of workloads)
    lines.push(
      workload.unfinished !== undefined
        ? `  ${workload.kind} ${namespace}/${workload.name} is stopped by an incomplete restore`
        : `  stop ${workload.kind} ${namespace}/${workload.name}: ${count(workload.replicas, "pod")}, the service is down during the restore`,
    );
  for (const each of backups) {
    const claim = request.into ?? each.claim;
    if (lost.some((volume) => volume.claim === claim)) {
      lines.push(`  restore the data of claim ${claim} into a new volume, as its host is lost`);
      continue;
    }
    const present = await getOne(kubectl, "persistentvolumeclaims", namespace, claim);
    lines.push(
      present === undefined
        ? `  create the missing claim ${claim} and restore the data`
        : request.overwrite || workloads.some(({ unfinished }) => mayBeIncomplete(unfinished, claim))
          ? `  back up the data of claim ${claim} as before-restore, then REPLACE all of it`
          : `  restore the data of claim ${claim}, only if it is empty (--overwrite replaces existing data)`,
    );
  }
  if (request.into === undefined && Object.keys(run.config.security.generatedSecrets).length > 0)
    lines.push(
      request.secrets
        ? "  restore the generated Secrets, and restart the pods that use them"
        : "  restore generated Secrets that were lost since this stack's backup, and restart the pods that use them",
    );
  const pods = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
  if (workloads.length > 0)
    lines.push(`  start ${count(pods, "pod")} again and wait for ${pods === 1 ? "it" : "them"}`);
  return lines;
}

interface Outcome {
  /** `half` if a volume is incomplete, so that its service must stay stopped; `refused` if it was not changed. */
  readonly state: "restored" | "refused" | "half";
  readonly report?: RestoreReport | undefined;
}

/**
 * Reads the snapshots while the service still runs, which shortens its stop by one pass over the data.
 *
 * @returns their IDs by claim; undefined if one cannot be read
 */
async function verifySnapshots(
  run: BackupRun,
  { snapshot, from }: RestoreRequest,
): Promise<Map<string, string> | undefined> {
  const verified = new Map<string, string>();
  for (const each of run.backups) {
    const claim = await getOne(run.kubectl, "persistentvolumeclaims", run.namespace, each.claim);
    if (claim === undefined || !knowsVariable(await cronJobOf(run, each), "VERIFIED")) continue;
    printLine(`${nameOf(each)}: reading the snapshot before the service is stopped`);
    const end = await runTask(run, each, { mode: "verify", snapshot, from });
    if (end.report !== undefined) verified.set(each.claim, end.report.snapshot);
    if (end.succeeded) continue;
    printLine(`${nameOf(each)}: not restored`);
    for (const line of end.lines) printLine(`  ${line}`);
    return undefined;
  }
  return verified;
}

/** A database is restored by the pod of its drill, which starts its server; an earlier release has created none. */
async function restoreJob(
  run: BackupRun,
  request: RestoreRequest,
  each: VolumeBackupPlan,
  verified: string | undefined,
) {
  const { snapshot, overwrite, from, into } = request;
  const asked = {
    mode: "restore" as const,
    name: restoreJobName(each.claim),
    snapshot,
    sources: from === undefined ? undefined : sourcesOf(from, each, run.options.stack),
    overwrite,
    verified,
    into: into ?? each.claim,
    inPlace: into === undefined,
    // A claim that the service did not create may be on any node.
    nodeSelector: into === undefined ? each.nodeSelector : undefined,
  };
  const drill = each.dump && drillOf(each);
  const template = drill && (await getOne(run.kubectl, "cronjobs", run.namespace, drill.job));
  return { request: asked, job: volumeJob(template ?? (await cronJobOf(run, each)), asked) };
}

async function restoreOne(
  run: BackupRun,
  { each, request, job }: { readonly each: VolumeBackupPlan } & Awaited<ReturnType<typeof restoreJob>>,
  workloads: readonly StoppedWorkload[],
  lost: readonly NodeVolume[],
): Promise<Outcome> {
  const { kubectl, namespace, options } = run;
  const claim = request.into;
  const earlier = await getOne(kubectl, "jobs", namespace, request.name);
  const waiting = waitOptionsOf(run, nameOf(each));
  const running = earlier !== undefined && isActive(earlier) && !(await removeIfStuck(kubectl, earlier, waiting));
  const isSame = earlier !== undefined && requestOf(earlier) === requestText(request);
  if (running && !isSame)
    throw new Error(
      `another restore of ${nameOf(each)} is running (Job ${namespace}/${request.name}); wait until it ends`,
    );
  const isResumed = workloads.some(({ unfinished }) => mayBeIncomplete(unfinished, claim));
  const done = isSame && isResumed && conditionsOf(earlier).includes("Complete");
  if (running) waiting.log?.(`following Job ${namespace}/${request.name}, which is already running`);
  else if (!done) {
    if (earlier !== undefined) await removeJob(run, each);
    await waitUntilUnused(context(run), claim);
    await ensureClaim(run, claim, request.inPlace ? claimObject(run, each, workloads) : undefined);
    await kubectl.create(job);
  }
  const { succeeded, exitCode, lines, report } = await waitForVolumeJob(kubectl, job, waiting);
  printLine(`${nameOf(each)}: ${done ? "was restored by the previous run" : succeeded ? "restored" : "not restored"}`);
  for (const line of lines) printLine(`  ${line}`);
  if (succeeded) return { state: "restored", report };
  const isLost = lost.some((volume) => volume.claim === claim);
  // The new volume of a lost host is empty, and an interrupted run can have left a new database without a mark.
  const isDoubtful = isLost
    ? options["allow-empty-volumes"] !== true
    : each.dump?.needsEmptyVolume === true && isResumed;
  if (exitCode === untouchedExitCode && !isDoubtful) return { state: "refused" };
  printLine(`claim ${claim} may be incomplete; fix the error above and run the same command again`);
  if (request.overwrite && !isLost)
    printLine(
      `to go back, restore the last snapshot that has the tag before-restore, but not resumed: npx quorum backup list ${nameOf(each)} shows its ID`,
    );
  return { state: "half" };
}

async function removeJob({ kubectl, namespace }: BackupRun, each: VolumeBackupPlan): Promise<void> {
  await kubectl.delete(
    "jobs",
    { name: restoreJobName(each.claim), namespace },
    { propagationPolicy: "Foreground", wait: true },
  );
}

/**
 * Creates a missing claim. Waits for a claim that is being deleted.
 *
 * @param object undefined for a claim that is not the stack's
 */
async function ensureClaim(run: BackupRun, claim: string, object: object | undefined) {
  const { kubectl, namespace, options } = run;
  const ends = performance.now() + options.timeoutSeconds * 1000;
  for (;;) {
    const present = await getOne(kubectl, "persistentvolumeclaims", namespace, claim);
    if (present === undefined) break;
    if (present.metadata.deletionTimestamp === undefined) return;
    await removeFinishedPods(run, claim);
    if (performance.now() > ends)
      throw new Error(
        `claim ${claim} is being deleted, but still exists after ${options.timeoutSeconds} s; check which pods use it`,
      );
    await pause(500);
  }
  if (object === undefined)
    throw new Error(`claim ${claim} does not exist in ${namespace}; create it, then run the command again`);
  await kubectl.create(object);
  printLine(`made claim ${claim}`);
}

/** Kubernetes keeps a deleted claim while any pod refers to it, including finished backup pods. */
async function removeFinishedPods({ kubectl, namespace }: BackupRun, claim: string): Promise<void> {
  const finished = (await getMany(kubectl, "pods", namespace)).filter((pod) => namesClaim(pod, claim) && hasEnded(pod));
  await Promise.all(finished.map(({ metadata }) => kubectl.delete("pods", metadata, { wait: true })));
}

/** The claim as its StatefulSet or the stack would create it. */
function claimObject(
  { config, namespace, options }: BackupRun,
  each: VolumeBackupPlan,
  [workload]: readonly StoppedWorkload[],
): object {
  const base = { apiVersion: "v1", kind: "PersistentVolumeClaim" };
  const managed = managedLabels(options.stack, config.owner);
  if (each.declared !== undefined) {
    const { metadata } = each.declared;
    return { ...each.declared, metadata: { ...metadata, labels: { ...(metadata["labels"] as object), ...managed } } };
  }
  const { volumeClaimTemplates = [], selector } = specOf(workload?.object);
  const template = volumeClaimTemplates.find(({ metadata }) => metadata.name === each.volume);
  if (template !== undefined) {
    const labels = { ...template.metadata.labels, ...selector?.matchLabels };
    return { ...base, metadata: { name: each.claim, namespace, labels }, spec: template["spec"] };
  }
  const { storageGiB, className } = each;
  const ours = config.storage.provisioner === "local-path" ? "local-path" : undefined;
  const storageClassName = className ?? config.storage.className ?? ours;
  return {
    ...base,
    metadata: {
      name: each.claim,
      namespace,
      labels: { app: each.service, ...managed },
    },
    spec: {
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: `${storageGiB}Gi` } },
      ...(storageClassName === undefined ? {} : { storageClassName }),
    },
  };
}
