import { setTimeout as sleep } from "node:timers/promises";
import { exceededDeadline, lastLinesAnnotation, wasStopped } from "../../engine/diagnosis/job-failure.ts";
import { logMask } from "../../engine/diagnosis/log-mask.ts";
import { type Kubectl, ApiError } from "../../engine/kubernetes/kubectl.ts";
import {
  type LiveEvent,
  podSpecOf,
  specOf,
  statusOf,
  templateOf,
  trueCondition,
} from "../../engine/kubernetes/live-fields.ts";
import { getMany, getOne, getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { newestFirst } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { podGraceSeconds } from "../../plan/enums/index.ts";
import { pause } from "../../system/process.ts";
import { type LogLine, PodLogs } from "../pods/pod-logs.ts";
import { explainJob } from "./job-end.ts";
import { type JobRun, patch, titleOf } from "./live-runs.ts";

const keptLineCount = 20;
const keptLineLength = 500;
/** How often a pod that does not start is examined. */
const diagnosisMilliseconds = 10_000;
/** How long the last lines may take once a run has ended: a lost node never closes its streams. */
const drainMilliseconds = 60_000;

/** Seconds after which Kubernetes has ended a run at the latest, with a minute for a slow cluster. */
export function longestRunSeconds(job: KubeObject): number {
  const { terminationGracePeriodSeconds = podGraceSeconds } = templateOf(job).spec ?? {};
  return Number(specOf(job)["activeDeadlineSeconds"] ?? Infinity) + terminationGracePeriodSeconds + 60;
}

/**
 * Prints the log of all pods of a run as they write it, and then its result.
 *
 * @param name the name in `quorum:jobs`
 * @param advice how to follow the run later
 * @returns whether it has succeeded
 * @throws after the timeout; the run continues
 */
export async function followRun(run: JobRun, name: string, started: KubeObject, advice: string): Promise<boolean> {
  const { kubectl, log, timeoutSeconds = longestRunSeconds(started) } = run;
  const { namespace = "default" } = started.metadata;
  let last: LogLine[] = [];
  const print = (line: LogLine) => {
    last = [...last, line].slice(-keptLineCount);
    log(line.source === name ? line.text : `${line.source} | ${line.text}`);
  };
  using logs = new PodLogs({ kubectl, print, showsUnmasked: true });
  const membersOf = (pods: readonly KubeObject[]) => [{ name, kind: "job" as const, namespace, workloads: [], pods }];
  const reported = new Set<string>();
  const report = (lines: readonly string[]) => {
    for (const line of lines) if (!reported.has(line)) log(line);
    for (const line of lines) reported.add(line);
  };
  const explain = async (job: KubeObject) => {
    // Otherwise the log is on the screen already.
    report(await explainJob(kubectl, job, { quotesLog: last.length === 0 }));
  };
  const ends = performance.now() + timeoutSeconds * 1000;
  let examinedAt = performance.now();
  let { job, pods } = await readRun(kubectl, started);
  await logs.printPresent(membersOf(pods), -1).catch(unlessRefused);
  while (job !== undefined && (trueCondition(job, "Complete") ?? trueCondition(job, "Failed")) === undefined) {
    if (performance.now() > ends) {
      if (isStarting(pods)) await explain(job);
      throw new Error(`Job ${titleOf(job)} has not finished after ${timeoutSeconds} s, and keeps running; ${advice}`);
    }
    const failed = pods.find((pod) => statusOf(pod).phase === "Failed");
    if (failed !== undefined && failed !== pods[0])
      report([`pod ${failed.metadata.name} failed${exitOf([failed])}; the run continues with another pod`]);
    logs.follow(membersOf(pods));
    if (isStarting(pods) && performance.now() - examinedAt > diagnosisMilliseconds) {
      await explain(job);
      examinedAt = performance.now();
    }
    await pause(500);
    ({ job, pods } = await readRun(kubectl, started));
  }
  // The second turn reads the pods that ended before they were followed, and the rest of a stream that was cut.
  const drained = logs.ended().then(() => (logs.follow(membersOf(pods)), logs.ended()));
  await Promise.race([drained, sleep(drainMilliseconds, undefined, { ref: false })]);
  if (job === undefined) return reportDeleted(run, started);
  if (trueCondition(job, "Complete") !== undefined) {
    log(`Job ${titleOf(job)} succeeded`);
    return true;
  }
  const isLate = exceededDeadline(job, pods);
  await explain(isLate && !pods.some(wasStopped) ? await withKeptLines(kubectl, job, last) : job);
  log(`Job ${titleOf(job)} failed${isLate ? "" : exitOf(pods)}`);
  return false;
}

const isStarting = ([latest]: readonly KubeObject[]): boolean => (statusOf(latest).phase ?? "Pending") === "Pending";

/** A Job, unless it is deleted, and its pods, the latest first. */
async function readRun(
  kubectl: Kubectl,
  { metadata: { namespace = "default", name, uid } }: KubeObject,
): Promise<{ job: KubeObject | undefined; pods: KubeObject[] }> {
  // In this order: the pods of a Job that has ended are then final.
  const job = await getOne(kubectl, "jobs", namespace, name);
  const pods = await getMany(kubectl, "pods", namespace, `batch.kubernetes.io/controller-uid=${String(uid)}`);
  return { job: job?.metadata["uid"] === uid ? job : undefined, pods: newestFirst(pods) };
}

function exitOf(pods: readonly KubeObject[]): string {
  const pod = pods.find((each) => statusOf(each).phase === "Failed");
  const main = pod && statusOf(pod).containerStatuses?.find(({ name }) => name === podSpecOf(pod).containers[0]?.name);
  const code = main?.state?.terminated?.exitCode;
  return code === undefined ? "" : ` with exit code ${code}`;
}

/** Stores the end of a log whose pods Kubernetes has deleted, for `logs` and `status`; never with the value of a secret. */
async function withKeptLines(kubectl: Kubectl, job: KubeObject, last: readonly LogLine[]): Promise<KubeObject> {
  if (last.length === 0 || (await logMask(kubectl, { ...job, spec: templateOf(job).spec })) === undefined) return job;
  const lines = last.map(({ time, text }) => `${time} ${text.slice(0, keptLineLength)}`).join("\n");
  const metadata = { annotations: { [lastLinesAnnotation]: lines } };
  return (await patch(kubectl, job, { metadata }).catch(unlessRefused)) ?? job;
}

/** A run can be deleted the moment it ends, by its TTL or the history limits. Its events stay. */
async function reportDeleted({ kubectl, log }: JobRun, job: KubeObject): Promise<boolean> {
  const { namespace = "default", uid } = job.metadata;
  const fields = `involvedObject.uid=${String(uid)}`;
  const events = (await getPermitted<LiveEvent>(kubectl, "events", { namespace, fields })) ?? [];
  const end = events.find(({ reason = "" }) => /^(Completed|\w+Exceeded|PodFailurePolicy)$/.test(reason));
  const succeeded = end?.reason === "Completed";
  const failure = end === undefined ? "was deleted or replaced before it had a result" : `failed: ${end.message}`;
  log(`Job ${titleOf(job)} ${succeeded ? "succeeded" : failure}`);
  return succeeded;
}

/** The result of a run does not depend on its log, which an account may not be allowed to read or to store. */
function unlessRefused(error: unknown): undefined {
  if (!(error instanceof ApiError)) throw error;
}
