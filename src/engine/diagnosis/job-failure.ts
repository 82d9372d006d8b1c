import {
  annotationsOf,
  type LiveEvent,
  podSpecOf,
  specOf,
  statusOf,
  trueCondition,
} from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { Cause, Subject } from "./cause.ts";
import type { Evidence } from "./evidence.ts";
import { slowPulls } from "./pulls.ts";
import { excerpt } from "./log-hints.ts";
import { plainText } from "./log-mask.ts";

/** On a Job whose pods were deleted while `job run` watched: the end of their log, as `kubectl logs --timestamps` prints it. */
export const lastLinesAnnotation = "quorum.dev/last-lines";

/** The lines in that annotation. */
export function keptLines(job: KubeObject): { readonly time: string; readonly text: string }[] {
  const log = plainText(annotationsOf(job)[lastLinesAnnotation] ?? "");
  return [...log.matchAll(/^(\S+) (.*)$/gm)].map(([, time = "", text = ""]) => ({ time, text }));
}

/** Whether the kubelet has stopped a pod at the pod's own deadline. */
export const wasStopped = (pod: KubeObject): boolean => statusOf(pod).reason === "DeadlineExceeded";

/** Whether a failed Job has run too long. @param pods the latest first */
export function exceededDeadline(job: KubeObject, [last]: readonly KubeObject[]): boolean {
  return trueCondition(job, "Failed")?.reason === "DeadlineExceeded" || (last !== undefined && wasStopped(last));
}

/**
 * Why a Job has failed, if the exits of its pods do not tell.
 *
 * @param pods the latest first
 * @param ofPods the causes that they have shown
 */
export async function jobCause(
  subject: Subject,
  job: KubeObject,
  pods: readonly KubeObject[],
  ofPods: readonly Cause[],
  evidence: Evidence,
): Promise<Cause | undefined> {
  const failure = job.kind === "Job" ? trueCondition(job, "Failed") : undefined;
  const isLate = exceededDeadline(job, pods);
  if (failure === undefined || (ofPods.length > 0 && !isLate)) return undefined;
  // The name of a pod has at most 58 characters of the Job's.
  const isOfJob = ({ involvedObject: { kind, name } }: LiveEvent) =>
    kind === "Pod" && name.startsWith(`${job.metadata.name}-`.slice(0, 58));
  const warning = (await evidence.warnings(job.metadata.namespace)).find(isOfJob);
  const hints = warning === undefined ? [] : [`the last warning about its pods: ${warning.message ?? warning.reason}`];
  const common = { id: "job", state: "failed" };
  if (!isLate || subject.key === undefined)
    return { ...common, text: `failed: ${failure.message ?? failure.reason ?? "no reason given"}`, hints };
  const stopped = pods.find(wasStopped);
  const seconds = (stopped && podSpecOf(stopped).activeDeadlineSeconds) ?? specOf(job)["activeDeadlineSeconds"];
  const [pull] = slowPulls((await evidence.podEvents(job.metadata.namespace)).filter(isOfJob));
  if (pull !== undefined) hints.push(`Kubernetes has counted the pull of ${pull.image} against that time`);
  const log = stopped === undefined ? keptLines(job).map(({ text }) => text) : await mainLog(stopped, evidence);
  const canKeep = log.length === 0 && specOf(job).template?.spec?.activeDeadlineSeconds === undefined;
  return {
    ...common,
    text: `was stopped after ${String(seconds)} s; if it needs longer, raise ${subject.key}.activeDeadlineSeconds`,
    quoted: excerpt(log),
    hints: [...hints, ...(canKeep ? ["its pod was deleted with its log; from quorum:edition 4 on, it is kept"] : [])],
  };
}

async function mainLog(pod: KubeObject, evidence: Evidence): Promise<readonly string[]> {
  const status = statusOf(pod).containerStatuses?.find(({ name }) => name === podSpecOf(pod).containers[0]?.name);
  return status === undefined ? [] : evidence.lastLog(pod, status);
}
