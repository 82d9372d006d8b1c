import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { diagnose, linesOf } from "../../engine/diagnosis/diagnose.ts";
import { Evidence } from "../../engine/diagnosis/evidence.ts";
import { StartDeadline, type StartLimit } from "../../engine/diagnosis/start-deadline.ts";
import { pause } from "../../system/process.ts";
import { specOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import { hasReason, NoResponseError } from "../../system/kube-api/api-error.ts";
import { type Log, printToStderr } from "../../system/output.ts";
import { isProgressLine, type JobProgress, podsOfJob, readProgress } from "./job-progress.ts";
import { patch } from "./live-runs.ts";

export interface JobEnd {
  readonly succeeded: boolean;
  /** Exit code of the Job's last pod; undefined if it had no pod. */
  readonly exitCode: number | undefined;
  /** The last pod's log; for a Job that failed without output, the reason from Kubernetes. */
  readonly lines: readonly string[];
}

export interface WaitOptions {
  /** The longest wait without progress; with `hasTimeout`, the longest wait in all. */
  readonly timeoutSeconds: number;
  /** @default false */
  readonly hasTimeout?: boolean | undefined;
  /** The `performance.now()` from which `hasTimeout` counts. @default the start of this wait */
  readonly since?: number | undefined;
  /** Gets the progress, and the reason why a pod does not start. @default they are not shown */
  readonly log?: Log | undefined;
  /** Whether a Job that is still running counts as failed. @default never */
  readonly shouldStop?: () => Promise<boolean>;
}

/** The wait for a Job has ended before the Job, which stays active. */
export class JobTimeoutError extends Error {
  /** Whether its pod has started, or only waits for its turn. */
  readonly isRunning: boolean;

  constructor(message: string, isRunning: boolean) {
    super(message);
    this.isRunning = isRunning;
  }
}

export class JobDeletedError extends Error {}

/** How often the pod of an active Job is examined. */
const examineMilliseconds = 10_000;

/**
 * Waits for a Job as long as it makes progress, and returns its result and its log. A Job that ends by itself when it stalls loses its
 * deadline.
 *
 * @throws JobTimeoutError after the timeout, or if its image does not exist
 */
export async function waitForJob(kubectl: Kubectl, job: KubeObject, options: WaitOptions): Promise<JobEnd> {
  const { timeoutSeconds, hasTimeout = false, log } = options;
  const { name, namespace = "default" } = job.metadata;
  const startedAt = performance.now();
  let [examinedAt, progressedAt] = [startedAt, startedAt];
  let shown: readonly string[] = [];
  const isOver = (): boolean =>
    performance.now() - (hasTimeout ? (options.since ?? startedAt) : progressedAt) >= timeoutSeconds * 1000;
  const examine = async (present: KubeObject): Promise<void> => {
    const progress = await readProgress(kubectl, present);
    examinedAt = performance.now();
    if (["running", "queued", "pulling"].includes(progress.state)) progressedAt = examinedAt;
    if (progress.endsItself === true && typeof specOf(present)["activeDeadlineSeconds"] === "number")
      await patch(kubectl, present, { spec: { activeDeadlineSeconds: null } });
    if (progress.state === "blocked" || isOver()) throw timeoutOf(present, progress, options);
    for (const line of progress.lines) if (!shown.includes(line)) log?.(line);
    shown = progress.lines;
  };
  for (; ; await pause(performance.now() - startedAt < 30_000 ? 500 : 2000)) {
    try {
      const present = await getOne(kubectl, "jobs", namespace, name);
      if (present === undefined)
        throw new JobDeletedError(`Job ${namespace}/${name} was deleted; run the command again`);
      const conditions = conditionsOf(present);
      const succeeded = conditions.includes("Complete");
      if (succeeded || conditions.includes("Failed")) {
        const { exitCode, lines } = await lastPod(kubectl, namespace, name);
        const wordless = !succeeded && lines.length === 0;
        return { succeeded, exitCode, lines: wordless ? await explainJob(kubectl, present) : lines };
      }
      if (await options.shouldStop?.()) return { succeeded: false, exitCode: undefined, lines: [] };
      if (isOver() || performance.now() - examinedAt >= examineMilliseconds) await examine(present);
    } catch (error) {
      // The run does not depend on this machine's connection, and a Job can be deleted before it is patched.
      if (!(error instanceof NoResponseError || hasReason(error, "NotFound")) || isOver()) throw error;
      if (!shown.includes(noResponse) && error instanceof NoResponseError) log?.(noResponse);
      shown = [noResponse];
    }
  }
}

const noResponse = "the cluster does not respond; still waiting";

function timeoutOf(job: KubeObject, { state, lines }: JobProgress, options: WaitOptions): JobTimeoutError {
  const { name, namespace = "default" } = job.metadata;
  const title = `Job ${namespace}/${name}`;
  if (state === "blocked") return new JobTimeoutError(`${title} does not start: ${lines.join("\n")}`, false);
  const elapsed = `${options.timeoutSeconds} s${lines[0] === undefined ? "" : ` (${lines[0]})`}`;
  const message =
    options.hasTimeout === true
      ? `${title} has not finished after ${elapsed}; it keeps running: run the command again to wait for it`
      : `${title} has made no progress for ${elapsed}; it keeps trying: run the command again to wait for it, or end it with kubectl delete job ${name} -n ${namespace}`;
  return new JobTimeoutError(message, state !== "starting" && state !== "pulling");
}

/** Conditions of an object that are true. */
export function conditionsOf(object: KubeObject): string[] {
  const { conditions = [] } = statusOf(object);
  return conditions.filter(({ status }) => status === "True").map(({ type }) => type);
}

export async function lastPodOf(kubectl: Kubectl, namespace: string, job: string): Promise<KubeObject | undefined> {
  return (await podsOfJob(kubectl, namespace, job))[0];
}

async function lastPod(kubectl: Kubectl, namespace: string, job: string): Promise<Omit<JobEnd, "succeeded">> {
  const last = await lastPodOf(kubectl, namespace, job);
  if (last === undefined) return { exitCode: undefined, lines: [] };
  const { containerStatuses = [] } = statusOf(last);
  const log = (await kubectl.logs({ name: last.metadata.name, namespace }).catch(() => "")).trimEnd();
  const lines = log === "" ? [] : log.split("\n").filter((line) => !isProgressLine(line));
  return { exitCode: containerStatuses[0]?.state?.terminated?.exitCode, lines };
}

/** Why a Job has failed, or its pod does not start. */
export async function explainJob(
  kubectl: Kubectl,
  job: KubeObject,
  { quotesLog = true } = {},
): Promise<readonly string[]> {
  const { name, namespace = "default" } = job.metadata;
  const pods = await podsOfJob(kubectl, namespace, name);
  const diagnosis = await diagnose(job, { evidence: new Evidence(kubectl), pods });
  return (
    diagnosis?.causes.flatMap((cause) => linesOf(diagnosis.name, quotesLog ? cause : { ...cause, quoted: [] })) ?? []
  );
}

/** Name of a Job's pod, once it runs. */
export async function runningPod(
  kubectl: Kubectl,
  namespace: string,
  job: string,
  limit: Omit<StartLimit, "log">,
): Promise<string> {
  const selection = { namespace, labels: `batch.kubernetes.io/job-name=${job}` };
  const deadline = new StartDeadline(kubectl, selection, { ...limit, log: printToStderr });
  for (;;) {
    const [pod] = await podsOfJob(kubectl, namespace, job);
    const { phase, containerStatuses } = statusOf(pod);
    if (pod !== undefined && containerStatuses?.some(({ state }) => state?.running !== undefined))
      return pod.metadata.name;
    if (phase === "Failed" || (await deadline.isOver())) {
      const present = await getOne(kubectl, "jobs", namespace, job);
      const lines = present === undefined ? [] : await explainJob(kubectl, present);
      throw new Error([`the pod of Job ${namespace}/${job} is not running`, ...lines].join("\n"));
    }
    await pause(500);
  }
}
