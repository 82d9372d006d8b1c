import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import { newestFirst } from "../../engine/kubernetes/workload-pods.ts";
import { diagnose } from "../../engine/diagnosis/diagnose.ts";
import { Evidence } from "../../engine/diagnosis/evidence.ts";
import { pause } from "../../system/process.ts";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";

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
      return { succeeded, exitCode, lines: wordless ? await explainJob(kubectl, present) : lines };
    }
    if (await givesUp?.()) return { succeeded: false, exitCode: undefined, lines: [] };
    if (performance.now() > ends) {
      const [reason] = await explainJob(kubectl, present);
      throw new JobTimeoutError(
        `Job ${namespace}/${name} has not finished after ${timeoutSeconds} s${reason === undefined ? "" : ` (${reason})`}; it keeps running: run the command again to wait for it, with --timeout SECONDS for longer`,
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

function newestOf(objects: readonly KubeObject[]): KubeObject | undefined {
  return newestFirst(objects)[0];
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

/** Why a Job has failed, or its pod does not start. */
export async function explainJob(kubectl: Kubectl, job: KubeObject): Promise<readonly string[]> {
  const { name, namespace = "default" } = job.metadata;
  const pods = await getMany(kubectl, "pods", namespace, podsOf(name));
  return (await diagnose(job, { evidence: new Evidence(kubectl), pods }))?.lines ?? [];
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
    if (performance.now() > ends || phase === "Failed") {
      const present = await getOne(kubectl, "job", namespace, job);
      const lines = present === undefined ? [] : await explainJob(kubectl, present);
      throw new Error([`the pod of Job ${namespace}/${job} is not running`, ...lines].join("\n"));
    }
    await pause(500);
  }
}
