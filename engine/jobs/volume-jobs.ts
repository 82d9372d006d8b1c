import type { KubeObject } from "../program/objects.ts";
import { annotationsOf, type LivePodSpec } from "../cluster/live-fields.ts";
import { jobFromCronJob } from "./job-runs.ts";
import { withoutKeys } from "../../plan/texts/index.ts";

/** The task of a Job that is created from a backup's CronJob. */
export interface VolumeJobRequest {
  readonly mode: "backup" | "restore" | "check" | "list";
  readonly name: string;
  /** @default latest */
  readonly snapshot?: string | undefined;
  readonly overwrite?: boolean | undefined;
  /** Claim to restore into. @default the one that is backed up */
  readonly into?: string | undefined;
  /** Labels of the nodes that a restore can run on: an unbound claim gets its volume there. @default any */
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
}

/** Annotation with the request that a Job was created for. */
const requestAnnotation = "quorum.dev/request";

/**
 * A Job from a backup's CronJob, optionally with another command but the same image, settings and secrets.
 * A backup mounts the volume read-only, a restore read-write, and the other modes do not mount it.
 */
export function volumeJob(cronJob: KubeObject, request: VolumeJobRequest): KubeObject {
  const { mode, name, overwrite, snapshot } = request;
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: cronJob.metadata.name, uid: cronJob.metadata["uid"] };
  const metadata = {
    name,
    annotations: { [requestAnnotation]: requestText(request) },
    // Owned by the CronJob, so that it counts towards the CronJob's last successful time.
    ...(mode === "backup" ? { ownerReferences: [{ ...owner, controller: true }] } : {}),
  };
  const environment = { MODE: mode, SNAPSHOT: snapshot ?? "latest", OVERWRITE: overwrite === true ? "yes" : "no" };
  return jobFromCronJob(cronJob, metadata, (spec) => withVolume(withEnvironment(spec, environment), request));
}

export function requestText({ mode, snapshot, overwrite, into }: VolumeJobRequest): string {
  return JSON.stringify({ mode, snapshot: snapshot ?? "latest", overwrite: overwrite ?? false, into: into ?? "" });
}

export function requestOf(job: KubeObject): string | undefined {
  return annotationsOf(job)[requestAnnotation];
}

function withEnvironment(spec: LivePodSpec, values: Readonly<Record<string, string>>): LivePodSpec {
  const containers = spec.containers.map((container) => ({
    ...container,
    env: (container.env ?? []).map((each) =>
      each.name in values ? { name: each.name, value: values[each.name] ?? "" } : each,
    ),
  }));
  return { ...spec, containers };
}

function withVolume(spec: LivePodSpec, { mode, into, nodeSelector = {} }: VolumeJobRequest): LivePodSpec {
  if (mode === "backup") return spec;
  const rest = withoutKeys<unknown>(spec, "affinity");
  const volumes = (spec.volumes ?? []).map((volume) => {
    if (volume.name !== "data") return volume;
    if (mode !== "restore") return { name: "data", emptyDir: {} };
    const claimName = into ?? volume.persistentVolumeClaim?.claimName ?? "";
    return { name: "data", persistentVolumeClaim: { claimName } };
  });
  const containers = spec.containers.map((container) => ({
    ...container,
    volumeMounts: (container.volumeMounts ?? []).map((mount) =>
      mount.name === "data" && mode === "restore" ? { ...mount, readOnly: false } : mount,
    ),
  }));
  return { ...rest, ...(Object.keys(nodeSelector).length > 0 && { nodeSelector }), containers, volumes };
}
