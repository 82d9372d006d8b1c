import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { getItems, getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import { pause } from "../../system/process.ts";
import { type LiveEvent, statusOf } from "../../engine/kubernetes/live-fields.ts";

export interface JobEnd {
  readonly succeeded: boolean;
  /** Exit code of the Job's last pod; undefined if it had no pod. */
  readonly exitCode: number | undefined;
  /** The last pod's log; for a Job that failed without output, the reason from Kubernetes. */
  readonly lines: readonly string[];
}

export interface WaitOptions {
  readonly timeoutSeconds: number;
  /** Whether a Job that is still running counts as failed. @default never */
  readonly shouldStop?: () => Promise<boolean>;
}

/** A Job has not finished in time, and keeps running. */
export class JobTimeoutError extends Error {
  /** Whether its pod has started. */
  readonly isRunning: boolean;

  constructor(message: string, isRunning: boolean) {
    super(message);
    this.isRunning = isRunning;
  }
}

/** The result and the log of a Job. @throws if it does not finish before the timeout: it keeps running */
export async function waitForJob(
  kubectl: Kubectl,
  job: KubeObject,
  { timeoutSeconds, shouldStop: givesUp }: WaitOptions,
): Promise<JobEnd> {
  const { name, namespace = "default" } = job.metadata;
  const ends = performance.now() + timeoutSeconds * 1000;
  for (;;) {
    const present = await getOne(kubectl, "job", namespace, name);
    if (present === undefined) throw new Error(`Job ${namespace}/${name} was deleted; run the command again`);
    const conditions = conditionsOf(present);
    const succeeded = conditions.includes("Complete");
    if (succeeded || conditions.includes("Failed")) {
      const { exitCode, lines } = await lastPod(kubectl, namespace, name);
      const wordless = !succeeded && lines.length === 0;
      return { succeeded, exitCode, lines: wordless ? await failureReason(kubectl, namespace, present) : lines };
    }
    if (await givesUp?.()) return { succeeded: false, exitCode: undefined, lines: [] };
    if (performance.now() > ends) {
      throw new JobTimeoutError(
        `Job ${namespace}/${name} has not finished after ${timeoutSeconds} s${await pendingReason(kubectl, namespace, name)}; it keeps running: run the command again to wait for it, with --timeout SECONDS for longer`,
        statusOf(await lastPodOf(kubectl, namespace, name)).phase === "Running",
      );
    }
    await pause(500);
  }
}

/** Conditions of an object that are true. */
export function conditionsOf(object: KubeObject): string[] {
  const { conditions = [] } = statusOf(object);
  return conditions.filter(({ status }) => status === "True").map(({ type }) => type);
}

export function newestOf(objects: readonly KubeObject[]): KubeObject | undefined {
  const created = (object: KubeObject) => String(object.metadata["creationTimestamp"]);
  return objects.toSorted((a, b) => (created(a) < created(b) ? -1 : 1)).at(-1);
}

const podsOf = (job: string) => `batch.kubernetes.io/job-name=${job}`;

export async function lastPodOf(kubectl: Kubectl, namespace: string, job: string): Promise<KubeObject | undefined> {
  return newestOf(await getMany(kubectl, "pods", namespace, podsOf(job)));
}

async function lastPod(kubectl: Kubectl, namespace: string, job: string): Promise<Omit<JobEnd, "succeeded">> {
  const last = await lastPodOf(kubectl, namespace, job);
  if (last === undefined) return { exitCode: undefined, lines: [] };
  const { containerStatuses = [] } = statusOf(last);
  const log = (await kubectl.call(["logs", last.metadata.name, "-n", namespace]).catch(() => "")).trimEnd();
  return { exitCode: containerStatuses[0]?.state?.terminated?.exitCode, lines: log === "" ? [] : log.split("\n") };
}

/** Kubernetes' reason for a failed Job, and the last warning about its pods: events still exist for deleted pods. */
async function failureReason(kubectl: Kubectl, namespace: string, job: KubeObject): Promise<string[]> {
  const { conditions = [] } = statusOf(job);
  const failed = conditions.find(({ type }) => type === "Failed");
  const ofPod = await lastWarning(kubectl, namespace, job.metadata.name);
  return [
    [failed?.reason, failed?.message].filter((part) => part !== undefined).join(": "),
    ofPod ?? "its pods have no logs; see kubectl describe job",
  ].filter((line) => line !== "");
}

/** Maximum length of the Job's name within a pod's name. */
const podNamePrefix = 58;

/** The last warning of the scheduler or a kubelet about a Job's pods. */
async function lastWarning(kubectl: Kubectl, namespace: string, job: string): Promise<string | undefined> {
  const selector = "--field-selector=type=Warning,involvedObject.kind=Pod";
  const items = await getItems<LiveEvent>(kubectl, ["events", "-n", namespace, selector]).catch(() => []);
  const seen = ({ lastTimestamp, series, eventTime, metadata }: LiveEvent) =>
    Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp);
  const last = items
    .filter(({ involvedObject }) => involvedObject.name.startsWith(`${job}-`.slice(0, podNamePrefix)))
    .sort((a, b) => seen(a) - seen(b))
    .at(-1);
  return last && `pod ${last.involvedObject.name}: ${last.reason ?? "Warning"}: ${last.message ?? ""}`;
}

/** Why a Job's pod does not start, according to the scheduler and the kubelet. */
async function pendingReason(kubectl: Kubectl, namespace: string, job: string): Promise<string> {
  const [pod] = await getMany(kubectl, "pods", namespace, podsOf(job)).catch(() => []);
  if (pod === undefined) return " (it has no pod: see kubectl describe job)";
  const { phase, conditions = [], containerStatuses = [] } = statusOf(pod);
  const waiting = containerStatuses[0]?.state?.waiting;
  const reason = waiting?.message ?? waiting?.reason ?? conditions.find(({ message }) => message)?.message;
  return ` (its pod is ${phase}${reason === undefined ? "" : `: ${reason}`})`;
}

/** Name of a Job's pod, once it runs. */
export async function runningPod(
  kubectl: Kubectl,
  namespace: string,
  job: string,
  timeoutSeconds: number,
): Promise<string> {
  const ends = performance.now() + timeoutSeconds * 1000;
  for (;;) {
    const [pod] = await getMany(kubectl, "pods", namespace, `batch.kubernetes.io/job-name=${job}`);
    const { phase, containerStatuses } = statusOf(pod);
    if (pod !== undefined && containerStatuses?.some(({ state }) => state?.running !== undefined))
      return pod.metadata.name;
    if (performance.now() > ends || phase === "Failed")
      throw new Error(`the pod of Job ${namespace}/${job} is not running; see kubectl describe pod -n ${namespace}`);
    await pause(500);
  }
}
