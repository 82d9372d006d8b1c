import { manifestLabel } from "../../plan/calls/index.ts";
import { minReadySeconds } from "../../plan/services/index.ts";
import { describe, identityOf, type KubeObject } from "../runtime/objects.ts";
import { type ContainerTermination, type ContainerStatus, specOf, statusOf } from "./live-fields.ts";

/** A problem that blocks a pod. */
export interface PodFailure {
  readonly pod: string;
  /** Undefined if the pod is blocked before its containers are created. */
  readonly container: string | undefined;
  /** Groups reasons that alternate during one problem, such as ErrImagePull and ImagePullBackOff. */
  readonly family: string;
  readonly message: string;
  /** Restart count; only set for a container in a crash loop. */
  readonly restarts?: number;
  /** Whether the problem is permanent: a pull has just failed because the registry does not have the image. */
  readonly isFinal?: boolean;
}

const fixes: Readonly<Record<string, string>> = {
  ErrImagePull: "push the image, or correct its reference and the registry's credentials",
  ImagePullBackOff: "push the image, or correct its reference and the registry's credentials",
  ErrImageNeverPull: "load the image on the node, or allow pulling it",
  InvalidImageName: "correct the image's reference",
  RegistryUnavailable: "start the registry, or correct quorum:images",
  CrashLoopBackOff: "check why it exits: kubectl logs --previous",
  CreateContainerConfigError: "create the ConfigMap or Secret that it references",
  CreateContainerError: "correct the container's command, mounts or security context",
  RunContainerError: "correct the container's command, mounts or security context",
};
/** Transient reasons, which resolve when a node joins or a claim is bound. */
const passing = /node\.kubernetes\.io\/not-ready|unbound immediate PersistentVolumeClaims|no nodes available/;

/** Whether a pod belongs to a workload. */
export function selects(owner: KubeObject, { metadata }: KubeObject): boolean {
  if (owner.metadata.namespace !== metadata.namespace) return false;
  if (owner.kind === "Pod") return owner.metadata.name === metadata.name;
  const { selector } = specOf(owner);
  const desired =
    owner.kind === "Job" ? { "batch.kubernetes.io/job-name": owner.metadata.name } : selector?.matchLabels;
  if (desired === undefined) return false;
  return Object.entries(desired).every(([key, value]) => metadata.labels?.[key] === value);
}

/** The pods of a workload with its latest template, which is that of the latest pod. */
export function podsOf(owner: KubeObject, pods: readonly KubeObject[]): KubeObject[] {
  const mine = pods.filter((pod) => selects(owner, pod));
  const newest = mine.reduce<KubeObject | undefined>(
    (latest, pod) => (latest === undefined || created(pod) > created(latest) ? pod : latest),
    undefined,
  );
  const template = newest === undefined ? undefined : revisionOf(newest);
  return mine.filter((pod) => revisionOf(pod) === template);
}

/** A pod's problems: an image that cannot be pulled, a container that cannot start or is in a crash loop, or being unschedulable. */
export function podFailures(pod: KubeObject): PodFailure[] {
  const status = statusOf(pod);
  const name = `pod ${pod.metadata.namespace ?? ""}/${pod.metadata.name}`;
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const failures = containers.flatMap((container) => containerFailure(pod, name, container));
  const scheduled = status.conditions?.find(({ type }) => type === "PodScheduled");
  if (scheduled?.status === "False" && scheduled.reason === "Unschedulable" && !passing.test(scheduled.message ?? "")) {
    const message = `${name} cannot be scheduled: ${scheduled.message ?? "no reason given"}; reduce its requests, or add a node`;
    failures.push({ pod: pod.metadata.name, container: undefined, family: "scheduling", message });
  }
  return failures;
}

/** The fix for a crash with a recognized cause. */
function fixOfEnd(pod: KubeObject, result: ContainerTermination | undefined): string | undefined {
  const isAdded = pod.metadata.labels?.[manifestLabel] !== undefined;
  if (result?.reason === "OOMKilled" && isAdded)
    return "it needs more memory than its limit: increase resources.limits.memory of the container, in the manifest or with quorum:patches";
  if (result?.reason === "OOMKilled")
    return "it needs more memory than its limit: increase resources.memoryLimitMiB of the service, or memoryMiB of a platform component";
  return closedDirectory(result?.message ?? "");
}

/** The fix for a container that the kubelet does not start because of its user; undefined for any other reason. */
function fixOfUser(pod: KubeObject, { image = "IMAGE", state }: ContainerStatus): string | undefined {
  const { message = "" } = state?.waiting ?? {};
  if (!/runAsNonRoot|non-root policy/.test(message)) return undefined;
  const write =
    "set securityContext: { runAsUser: UID } in the spec of its pods, in the manifest or with quorum:patches, with the ID of";
  const name = /non-numeric user \(([^)]+)\)/.exec(message)?.[1];
  if (name !== undefined)
    return `${write} the image's user ${name}, which this prints: docker run --rm --entrypoint id ${image}`;
  const entry = pod.metadata.labels?.[manifestLabel];
  const asRoot =
    entry === undefined
      ? ""
      : `; if it must start as root, set podSecurity: baseline in the entry ${entry} of quorum:manifests or quorum:charts`;
  return `${write} a user that the image can run as${asRoot}`;
}

function containerFailure(pod: KubeObject, name: string, container: ContainerStatus): PodFailure[] {
  const { reason, message } = container.state?.waiting ?? {};
  const terminated = container.lastState?.terminated;
  const crashes = reason === "CrashLoopBackOff";
  const fix = (crashes ? fixOfEnd(pod, terminated) : fixOfUser(pod, container)) ?? (reason && fixes[reason]);
  if (reason === undefined || fix === undefined) return [];
  const details = [
    container.image === undefined ? undefined : `image ${container.image}`,
    terminated === undefined
      ? undefined
      : `last ended with exit code ${terminated.exitCode ?? "unknown"}${terminated.reason === undefined ? "" : ` (${terminated.reason})`}`,
    container.restartCount === undefined || container.restartCount === 0
      ? undefined
      : `${container.restartCount} restarts`,
    message,
  ].filter((detail) => detail !== undefined && detail !== "");
  const text = `${name}, container ${container.name}: ${reason} (${details.join("; ")}); ${fix}`;
  return [
    {
      pod: pod.metadata.name,
      container: container.name,
      family: /Image|Registry/.test(reason) ? "image" : reason,
      message: text,
      ...(crashes && { restarts: container.restartCount ?? 0 }),
      ...(reason === "ErrImagePull" && /not found|manifest unknown/.test(message ?? "") && { isFinal: true }),
    },
  ];
}

/**
 * A fix for a process that has no write permission; undefined if its last log lines show no such error. They are not
 * quoted, as they may contain a secret.
 */
export function closedDirectory(lastWords: string): string | undefined {
  const line = lastWords.split("\n").findLast((each) => /permission denied|read-only file system/i.test(each));
  const path = /(?<![\w:/.-])\/[\w.@+/-]*[\w@+]/.exec(line ?? "")?.[0];
  if (path === undefined) return undefined;
  const directory = path.slice(0, path.lastIndexOf("/"));
  const directories = directory === "" ? "/" : `/, ${directory}`;
  return `it has no write permission for ${path}: add writable: [${directories}] to the service, which mounts an empty directory there; or user: with the ID of the image's user, if it needs files of the image there; or a volume for persistent data`;
}

/** Names of the containers of a pod that are ready. */
export function readyContainers(pod: KubeObject): string[] {
  return (statusOf(pod).containerStatuses ?? []).filter(({ ready }) => ready === true).map(({ name }) => name);
}

/**
 * Describes a container of these pods that has exited after a time, and has not run for long since then; undefined if there is none.
 *
 * @param since milliseconds since the epoch
 */
export function recentExit(pods: readonly KubeObject[], since: number): string | undefined {
  for (const pod of pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined))
    for (const { name, state, lastState } of statusOf(pod).containerStatuses ?? []) {
      const { exitCode, finishedAt = "" } = state?.terminated ?? lastState?.terminated ?? {};
      // The node's clock may be ahead.
      const ranFor = state?.running ? Math.abs(Date.now() - Date.parse(state.running.startedAt ?? "")) : 0;
      if (Date.parse(finishedAt) >= since - 1000 && ranFor < minReadySeconds * 1000)
        return `container ${name} of pod ${pod.metadata.name} has exited with code ${exitCode ?? "unknown"}`;
    }
  return undefined;
}

function keyOfFailure({ pod, container, family }: PodFailure): string {
  return `${pod}/${container ?? ""}/${family}`;
}

/**
 * Tracks how long pods have had problems. A crashing container runs briefly between crashes, and can be ready then, so a problem only ends
 * when its container stays ready or its pod is deleted.
 */
export class FailureClock {
  readonly #since = new Map<string, number>();
  #readySince = new Map<string, number>();
  readonly #asked = new Map<string, number>();
  readonly #excused = new Map<string, number>();

  /** A crash that another pod may have caused only counts if it is repeated. */
  excuse(failure: PodFailure): void {
    this.#excused.set(keyOfFailure(failure), failure.restarts ?? 0);
  }

  isExcused(failure: PodFailure): boolean {
    return (failure.restarts ?? Infinity) <= (this.#excused.get(keyOfFailure(failure)) ?? -1);
  }

  /** Milliseconds that a state has lasted, since it was first observed. */
  lasts(what: string, now: number): number {
    const since = this.#asked.get(what) ?? now;
    this.#asked.set(what, since);
    return now - since;
  }

  /** Records the pods' current state; returns their problems, each with its duration. */
  observe(pods: readonly KubeObject[], now: number): { failure: PodFailure; milliseconds: number }[] {
    const names = new Set(pods.map(({ metadata }) => metadata.name));
    const ready = pods.flatMap((pod) => readyContainers(pod).map((container) => `${pod.metadata.name}/${container}`));
    this.#readySince = new Map(ready.map((key) => [key, this.#readySince.get(key) ?? now]));
    for (const key of this.#since.keys()) {
      const [pod = "", container = ""] = key.split("/");
      const readyFor = now - (this.#readySince.get(`${pod}/${container}`) ?? now);
      if (!names.has(pod) || readyFor >= minReadySeconds * 1000) this.#since.delete(key);
    }
    return pods.flatMap(podFailures).map((failure) => {
      const key = keyOfFailure(failure);
      const since = this.#since.get(key) ?? now;
      this.#since.set(key, since);
      return { failure, milliseconds: now - since };
    });
  }
}

/**
 * Message for a Deployment that has exceeded its progress deadline; undefined if it has not.
 *
 * @param reason a more specific reason than the Deployment's own status
 */
export function deadlineExceeded(owner: KubeObject, reason?: string): string | undefined {
  const progress = statusOf(owner).conditions?.find(({ type }) => type === "Progressing");
  if (progress?.reason !== "ProgressDeadlineExceeded") return undefined;
  const { progressDeadlineSeconds } = specOf(owner);
  return `${describe(identityOf(owner))} does not become ready: no progress for ${progressDeadlineSeconds ?? 600} s (${reason ?? progress.message ?? "no message given"}); see kubectl describe pod and kubectl logs of its pods, fix the cause and run up again`;
}

export function failureMessage(owner: KubeObject, failure: PodFailure, seconds: number): string {
  return `${describe(identityOf(owner))} does not become ready; ${seconds === 0 ? "" : `for ${seconds} s, `}${failure.message}; then run up again, which continues from there`;
}

function created(pod: KubeObject): string {
  const time = pod.metadata["creationTimestamp"];
  return typeof time === "string" ? time : "";
}

function revisionOf(pod: KubeObject): string {
  const labels = pod.metadata.labels ?? {};
  return labels["pod-template-hash"] ?? labels["controller-revision-hash"] ?? "";
}
