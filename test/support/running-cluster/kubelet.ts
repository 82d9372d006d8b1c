import { hasEnded, podSpecOf, statusOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { mapOf } from "../../../src/plan/util/index.ts";
import { type Store, timestamp } from "./store.ts";

/** What the first container of a pod has read when it started. */
export interface Process {
  readonly env: Readonly<Record<string, string>>;
  /** The content of its files from ConfigMaps, by path. */
  readonly files: Readonly<Record<string, string>>;
  readonly startedAt: number;
  readonly restarts: number;
}

/** Decides whether a pod's process exits with an error. Otherwise it becomes ready, or completes its Job. */
export type Crashes = (process: Process, pod: KubeObject) => boolean;

/** The seconds that the pull of an image takes, unless its registry lacks it. */
export type PullSeconds = (image: string) => number | "not found";

export interface PodBehavior {
  readonly crashes: Crashes;
  readonly hangs: Crashes;
  readonly pullSeconds: PullSeconds;
}

const startMilliseconds = 1000;
const stopMilliseconds = 5000;

const backOffOf = ({ restarts }: Process): number => Math.min(10_000 * 2 ** restarts, 300_000);

export const processOf = (pod: KubeObject): Process | undefined => pod["process"] as Process | undefined;
export const isTerminating = ({ metadata }: KubeObject): boolean => metadata.deletionTimestamp !== undefined;
export const isReady = (pod: KubeObject): boolean =>
  !isTerminating(pod) && statusOf(pod).containerStatuses?.[0]?.ready === true;

export function terminate(store: Store, pod: KubeObject): void {
  const deletionTimestamp = timestamp(Date.now() + (isReady(pod) ? stopMilliseconds : 0));
  store.put({ ...pod, metadata: { deletionTimestamp, ...pod.metadata } });
}

/** Starts, restarts or removes a pod, and updates its status. */
export function runPod(store: Store, pod: KubeObject, { crashes, hangs, pullSeconds }: PodBehavior): void {
  if (Date.parse(pod.metadata.deletionTimestamp ?? "") <= Date.now()) return store.remove(pod);
  if (isTerminating(pod) || hasEnded(pod)) return;
  const { containers, restartPolicy = "Always" } = podSpecOf(pod);
  const last = processOf(pod);
  const { name, image = "" } = containers[0] ?? {};
  const seconds = last === undefined ? pullSeconds(image) : 0;
  if (seconds === "not found" || isPulling(store, pod, seconds)) {
    const waiting =
      seconds === "not found"
        ? { reason: "ErrImagePull", message: `failed to resolve reference "${image}": not found` }
        : { reason: "ContainerCreating" };
    const containerStatuses = [{ name, image, state: { waiting } }];
    return void store.put({ ...pod, status: { phase: "Pending", containerStatuses } });
  }
  const starts = last === undefined || (crashes(last, pod) && Date.now() - last.startedAt >= backOffOf(last));
  const process = starts && (!last || restartPolicy !== "Never") ? start(store, pod, (last?.restarts ?? -1) + 1) : last;
  const report = (phase: string, state: object, { ready = false, lastState = {} } = {}) => {
    const containerStatuses = [
      { name: containers[0]?.name, ready, started: ready, restartCount: process?.restarts ?? 0, state, lastState },
    ];
    const conditions = [{ type: "Ready", status: ready ? "True" : "False" }];
    store.put({ ...pod, process, status: { phase, conditions, containerStatuses } });
  };
  if (process === undefined)
    return report("Pending", { waiting: { reason: "CreateContainerConfigError", message: "an object is not found" } });
  const fails = crashes(process, pod);
  if (!fails && isReady(pod)) return;
  const [startedAt, isStarting] = [timestamp(process.startedAt), Date.now() - process.startedAt < startMilliseconds];
  const terminated = {
    exitCode: fails ? 1 : 0,
    reason: fails ? "Error" : "Completed",
    startedAt,
    finishedAt: startedAt,
  };
  if ((isStarting && process.restarts === 0) || hangs(process, pod)) report("Running", { running: { startedAt } });
  else if (restartPolicy !== "Always") report(fails ? "Failed" : "Succeeded", { terminated });
  else if (fails) report("Running", { waiting: { reason: "CrashLoopBackOff" } }, { lastState: { terminated } });
  else report("Running", { running: { startedAt } }, { ready: true });
}

/** Reports the start and the end of a pull as events. */
function isPulling(store: Store, pod: KubeObject, seconds: number): boolean {
  const { name, namespace = "", uid } = pod.metadata;
  const image = podSpecOf(pod).containers[0]?.image ?? "";
  if (seconds === 0) return false;
  const report = (reason: string): KubeObject => {
    const metadata = { name: `${String(uid)}.${reason}`, namespace };
    const involvedObject = { kind: "Pod", name, uid };
    const event = { apiVersion: "v1", kind: "Event", metadata, involvedObject, type: "Normal", reason };
    const details = { message: `${reason} image "${image}"`, lastTimestamp: timestamp() };
    return store.get("Event", namespace, metadata.name) ?? store.create({ ...event, ...details });
  };
  if (Date.now() - Date.parse(String(report("Pulling")["lastTimestamp"])) < seconds * 1000) return true;
  report("Pulled");
  return false;
}

/** @returns undefined if the pod refers to something that does not exist */
function start(store: Store, pod: KubeObject, restarts: number): Process | undefined {
  const { containers, volumes = [], serviceAccountName } = podSpecOf(pod);
  let isComplete = true;
  const read = (kind: string, name: string | undefined, key?: string): string => {
    const object = store.get(kind, pod.metadata.namespace, name);
    const value = key === undefined ? object && "" : (mapOf(object?.["data"])[key] as string | undefined);
    isComplete &&= value !== undefined;
    return kind === "Secret" ? atob(value ?? "") : (value ?? "");
  };
  if (serviceAccountName !== undefined) read("ServiceAccount", serviceAccountName);
  for (const { persistentVolumeClaim: claim } of volumes) if (claim) read("PersistentVolumeClaim", claim.claimName);
  const env = (containers[0]?.env ?? []).map(({ name, value = "", valueFrom }) => {
    const secret = valueFrom?.secretKeyRef;
    return [name, secret ? read("Secret", secret.name, secret.key) : value] as const;
  });
  const files = (containers[0]?.volumeMounts ?? []).flatMap(({ name, mountPath, subPath }) => {
    const source = volumes.find((volume) => volume.name === name)?.configMap;
    return source ? [[mountPath, read("ConfigMap", source.name, subPath)] as const] : [];
  });
  const process = { env: Object.fromEntries(env), files: Object.fromEntries(files), startedAt: Date.now(), restarts };
  return isComplete ? process : undefined;
}
