import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { annotationsOf, type LivePodSpec, specOf, statusOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { sameNodeAffinity } from "../../../components/platform/backup-pods.ts";
import {
  backupMountPath,
  backupTaskLabel,
  boundedName,
  dataVolumesAnnotation,
  drillLabel,
  endedDrillSeconds,
  partialDrillExitCode,
  prepareContainer,
  serverContainer,
} from "../../plan/platform/index.ts";
import { parseJson, withoutKeys } from "../../plan/util/index.ts";
import type { LogQuery } from "../../system/kube-api/client.ts";
import { type JobEnd, lastPodOf, waitForJob, type WaitOptions } from "../jobs/job-end.ts";
import { jobFromCronJob } from "../jobs/job-runs.ts";
import { isProgressLine } from "../jobs/job-progress.ts";

type Container = LivePodSpec["containers"][number];
type Volume = NonNullable<LivePodSpec["volumes"]>[number];

/** The task of a Job that is created from the CronJob of a backup or a drill. */
export interface VolumeJobRequest {
  /** `identify` gives a claim its ID, which a backup of a clone cannot. `verify` reads all of a snapshot. `save` backs up files before `fill`. */
  readonly mode:
    "backup" | "identify" | "verify" | "restore" | "drill" | "check" | "list" | "list_json" | "hold" | "fetch" | "save";
  readonly name: string;
  /** @default latest */
  readonly snapshot?: string | undefined;
  /** Names of other repositories, of which the one with the latest backup is read. @default the claim's own */
  readonly sources?: readonly string[] | undefined;
  readonly overwrite?: boolean | undefined;
  /** ID of a snapshot that `verify` has just read, so that a restore need not. @default none */
  readonly verified?: string | undefined;
  /** Whether a backup continues the repository of another volume. @default false */
  readonly replace?: boolean | undefined;
  /** Whether the settings of a backup are new, so that its repository may not exist yet. @default false */
  readonly isFirst?: boolean | undefined;
  /** The release before whose migration a backup is taken, and the last deployed one. @default none */
  readonly release?: { readonly number: number; readonly after: number } | undefined;
  /** When the claim was created. @default unknown */
  readonly claimCreated?: string | undefined;
  /** With `identify` and `save`: labels of the pod that has the claim. @default none */
  readonly beside?: Readonly<Record<string, string>> | undefined;
  /** Claim to restore into, or to identify. @default the one that is backed up */
  readonly into?: string | undefined;
  /** Whether a database's server gets the service's other volumes too. @default false */
  readonly inPlace?: boolean | undefined;
  /** Labels of the nodes that a restore can run on: an unbound claim gets its volume there. @default any */
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
}

/** What a restore's pod reports in its termination message. */
export interface RestoreReport {
  /** ID of the snapshot. */
  readonly snapshot: string;
  /** Of the snapshot. */
  readonly time: string;
  readonly repository: string;
  /** Tag of the snapshot with the generated Secrets; empty if there is none. */
  readonly secrets: string;
  /** Whether the database has this cluster's passwords; null for other volumes. */
  readonly login: boolean | null;
}

/** Annotation with the request that a Job was created for. */
export const requestAnnotation = "quorum.dev/request";

/** Name of a manual run. */
export const uniqueName = (cronJob: string): string => boundedName(`${cronJob}-${Date.now().toString(36)}`, 63);

/** A Job that its CronJob owns counts towards that one's last successful time, and so towards its alerts. */
export function ownedBy({ metadata }: KubeObject): { readonly ownerReferences: readonly object[] } {
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: metadata.name, uid: metadata["uid"] };
  return { ownerReferences: [{ ...owner, controller: true }] };
}

/**
 * A Job from the CronJob of a backup or a drill, optionally with another task but the same image, settings and secrets.
 * `restore`, `identify` and `save` mount the claim read-write; a backup and a drill have the volume of their CronJob, and the other modes none.
 */
export function volumeJob(cronJob: KubeObject, request: VolumeJobRequest): KubeObject {
  const { mode, name, overwrite, replace, snapshot, release, sources = [] } = request;
  const metadata = {
    name,
    annotations: { [requestAnnotation]: requestText(request) },
    ...(mode === "backup" && ownedBy(cronJob)),
  };
  const environment = {
    MODE: mode,
    SNAPSHOT: snapshot ?? "latest",
    SOURCES: sources.join(" "),
    OVERWRITE: overwrite === true ? "yes" : "no",
    VERIFIED: request.verified ?? "",
    CLAIM_CREATED: request.claimCreated ?? "",
    ...(mode === "identify" && { WRITABLE_PATH: backupMountPath }),
    REPLACE: replace === true ? "yes" : "no",
    FIRST_BACKUP: request.isFirst === true ? "yes" : "no",
    RELEASE_TAGS: release === undefined ? "" : `before-release-${release.number},after=${release.after}`,
  };
  const others = request.inPlace === true ? (annotationsOf(cronJob)[dataVolumesAnnotation] ?? "[]") : "[]";
  const job = jobFromCronJob(cronJob, metadata, (spec) => {
    // An earlier release's script would ignore it, and restore other data.
    if (sources.length > 0 && !knowsVariable(cronJob, "SOURCES"))
      throw new Error(`--from needs the current CronJob ${cronJob.metadata.name}; update it with npx quorum up`);
    return withVolume(
      withEnvironment(spec, environment),
      request,
      parseJson(others, dataVolumesAnnotation) as Volume[],
    );
  });
  if (mode === "drill") return { ...job, spec: { ...specOf(job), ttlSecondsAfterFinished: endedDrillSeconds } };
  // With the label of its template, a restore would have to wait for any drill on its node.
  const template = templateOf(job);
  const labels = {
    ...withoutKeys(template.metadata?.labels ?? {}, drillLabel),
    ...((mode !== "backup" || release !== undefined) && { [backupTaskLabel]: mode }),
  };
  // However late a restore is resumed, its Job shows that the data is there.
  const spec = request.inPlace === true ? withoutKeys(specOf(job), "ttlSecondsAfterFinished") : specOf(job);
  return { ...job, spec: { ...spec, template: { ...template, metadata: { ...template.metadata, labels } } } };
}

/** Whether the release that has deployed a CronJob has a script that reads this variable. */
export function knowsVariable(cronJob: KubeObject, variable: string): boolean {
  const { containers = [] } = templateOf(specOf(cronJob).jobTemplate as KubeObject).spec ?? {};
  return containers.some(({ env = [] }) => env.some(({ name }) => name === variable));
}

export function requestText(request: VolumeJobRequest): string {
  const { mode, snapshot, overwrite, into, sources, replace, isFirst, release } = request;
  return JSON.stringify({
    mode,
    snapshot: snapshot ?? "latest",
    overwrite: overwrite ?? false,
    into: into ?? "",
    sources,
    ...(replace === true && { replace }),
    ...(isFirst === true && { isFirst }),
    release,
  });
}

export function requestOf(job: KubeObject): string | undefined {
  return annotationsOf(job)[requestAnnotation];
}

/** A service's own containers can have variables of the same names. */
const runsScript = ({ env = [] }: Container): boolean => env.some(({ name }) => name === "VOLUME_TAG");

function withEnvironment(spec: LivePodSpec, values: Readonly<Record<string, string>>): LivePodSpec {
  const change = (container: Container): Container => {
    const env = container.env?.map((item) =>
      item.name in values ? { ...item, value: values[item.name] ?? "" } : item,
    );
    return runsScript(container) && env !== undefined ? { ...container, env } : container;
  };
  const { containers, initContainers } = spec;
  return {
    ...spec,
    containers: containers.map(change),
    ...(initContainers && { initContainers: initContainers.map(change) }),
  };
}

function withVolume(
  spec: LivePodSpec,
  { mode, into, nodeSelector = {}, beside = {} }: VolumeJobRequest,
  others: readonly Volume[],
): LivePodSpec {
  if (mode === "backup" || mode === "drill") return spec;
  const writes = mode === "restore" || mode === "identify" || mode === "save";
  const rest = {
    ...withoutKeys<unknown>(spec, "affinity", "nodeSelector"),
    ...(Object.keys(beside).length > 0 && {
      affinity: sameNodeAffinity({ beside }) as NonNullable<LivePodSpec["affinity"]>,
    }),
  };
  const volumes = (spec.volumes ?? []).map((volume) => {
    if (volume.name !== "data") return others.find(({ name }) => name === volume.name) ?? volume;
    if (!writes) return { name: "data", emptyDir: {} };
    const claimName = into ?? volume.persistentVolumeClaim?.claimName ?? "";
    return { name: "data", persistentVolumeClaim: { claimName } };
  });
  const containers = spec.containers.map((container) => ({
    ...container,
    volumeMounts: (container.volumeMounts ?? []).map((mount) =>
      mount.name === "data" && writes ? { ...mount, readOnly: false } : mount,
    ),
  }));
  return { ...rest, ...(Object.keys(nodeSelector).length > 0 && { nodeSelector }), containers, volumes };
}

/** The end of a Job of `volumeJob`. */
export interface VolumeJobEnd extends JobEnd {
  /** Undefined if the Job failed, restored nothing, or is from an earlier release's CronJob. */
  readonly report?: RestoreReport | undefined;
}

const serverLines = 15;

/** Like `waitForJob`, with the log of every step. A Job whose database crashes is deleted, as Kubernetes would restart that for hours. */
export async function waitForVolumeJob(kubectl: Kubectl, job: KubeObject, options: WaitOptions): Promise<VolumeJobEnd> {
  const { name, namespace = "default" } = job.metadata;
  const steps = async () => {
    const pod = await lastPodOf(kubectl, namespace, name);
    const { initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
    const log = async (container: string, query?: LogQuery) => {
      return (await kubectl.logs({ name: pod?.metadata.name ?? "", namespace, container }, query).catch(() => ""))
        .split("\n")
        .filter((line) => line !== "" && !isProgressLine(line));
    };
    const server = initContainerStatuses.find((status) => status.name === serverContainer);
    const prepare = initContainerStatuses.find((status) => status.name === prepareContainer);
    return { log, server, prepare, main: containerStatuses[0] };
  };
  const hasServer = (templateOf(job).spec?.initContainers ?? []).some(
    (container) => container.name === prepareContainer,
  );
  const hasCrashed = async (): Promise<boolean> => {
    const { server, main } = hasServer ? await steps() : {};
    // Once the client has started, it ends the Job itself. A drill may have emptied the volume of its server by then.
    return (server?.restartCount ?? 0) > 0 && (main?.state?.running ?? main?.state?.terminated) === undefined;
  };
  const end = await waitForJob(kubectl, job, { ...options, shouldStop: hasCrashed });
  const { log, server, prepare, main } = await steps();
  const before = prepare === undefined ? [] : await log(prepare.name);
  if (server !== undefined && server.restartCount > 0 && !end.succeeded && end.exitCode !== partialDrillExitCode) {
    const output = await log(server.name, { previous: true, tailLines: serverLines });
    const { reason = "Error" } = server.lastState?.terminated ?? {};
    await kubectl.delete("jobs", { name, namespace }, { propagationPolicy: "Foreground", wait: true });
    return {
      succeeded: false,
      exitCode: 1,
      lines: [...before, ...end.lines, `the database's server ended (${reason}):`, ...output],
    };
  }
  const { exitCode = 0 } = prepare?.state?.terminated ?? {};
  if (exitCode !== 0) return { succeeded: false, exitCode, lines: before };
  const { message = "" } = main?.state?.terminated ?? {};
  const report =
    end.succeeded && message !== "" ? (parseJson(message, "a restore's report") as RestoreReport) : undefined;
  return { ...end, lines: [...before, ...end.lines], report };
}
