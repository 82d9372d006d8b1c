import { duration, secondsBetween } from "../../engine/diagnosis/cause.ts";
import { diagnose, type Diagnosis } from "../../engine/diagnosis/diagnose.ts";
import { Evidence } from "../../engine/diagnosis/evidence.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { type ContainerStatus, hasEnded, specOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { newestFirst } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { backupOfLabel, drillLabel, progressPrefix, stalledPrefix } from "../../plan/platform/index.ts";

/** What an active Job is doing. */
export interface JobProgress {
  /** A `queued` pod waits for that of another backup or drill. A `blocked` one will not start without a change. */
  readonly state: "starting" | "pulling" | "blocked" | "queued" | "running" | "stalled";
  readonly lines: readonly string[];
  /** Whether the pod measures its own progress, and ends when it has stalled. @default false */
  readonly endsItself?: boolean;
}

export const isProgressLine = (line: string): boolean =>
  line.startsWith(progressPrefix) || line.startsWith(stalledPrefix);

/** The pods of a Job, the latest first. */
export async function podsOfJob(kubectl: Kubectl, namespace: string, job: string): Promise<KubeObject[]> {
  return newestFirst(await getMany(kubectl, "pods", namespace, `batch.kubernetes.io/job-name=${job}`));
}

/** A pod that reports nothing, as those of etcd and of earlier releases, counts as running until the Job's deadline ends it. */
export async function readProgress(kubectl: Kubectl, job: KubeObject): Promise<JobProgress> {
  const { name, namespace = "default" } = job.metadata;
  const pods = await podsOfJob(kubectl, namespace, name);
  const [pod] = pods;
  if (pod?.metadata.deletionTimestamp !== undefined)
    return { state: "stalled", lines: [`pod ${pod.metadata.name} is being deleted; if that lasts, check its node`] };
  const { initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
  const steps = [...initContainerStatuses, ...containerStatuses.slice(0, 1)];
  const current = steps.findLast(({ state }) => state?.running !== undefined);
  if (pod !== undefined && current !== undefined && !steps.some(cannotStart)) return progressOf(kubectl, pod, current);
  // Its pods have the label of a job, but no key in `quorum:jobs`.
  const subject = { name: "the Job", key: undefined, entry: undefined };
  const diagnosis = await diagnose(job, { evidence: new Evidence(kubectl), pods, subject });
  const ahead = specOf(pod).nodeName === undefined ? await runAhead(kubectl, job, diagnosis) : undefined;
  if (ahead !== undefined) return { state: "queued", lines: [`waiting until ${ahead} has ended`] };
  if (diagnosis?.causes[0]?.id === "pull") return { state: "pulling", lines: diagnosis.lines };
  const isFinal = diagnosis?.causes.some(({ id, blocks }) => id.startsWith("image") && blocks === "final") === true;
  return { state: isFinal ? "blocked" : "starting", lines: diagnosis?.lines ?? [] };
}

const cannotStart = ({ state }: ContainerStatus): boolean => /Err|BackOff|Invalid/.test(state?.waiting?.reason ?? "");

async function progressOf(kubectl: Kubectl, pod: KubeObject, container: ContainerStatus): Promise<JobProgress> {
  const { name, namespace = "default", labels = {} } = pod.metadata;
  const log = await kubectl.logs({ name, namespace, container: container.name }, { tailLines: 20 }).catch(() => "");
  const lines = log.trimEnd().split("\n");
  const last = lines.findLast(isProgressLine);
  if (last === undefined) {
    const seconds = Math.floor(secondsBetween(container.state?.running?.startedAt) / 60) * 60;
    const age = `container ${container.name} of pod ${name} has run for ${duration(seconds)}`;
    return { state: "running", lines: seconds === 0 ? [] : [age] };
  }
  // A drill whose server does not start may go unnoticed, so it needs its deadline until then.
  const endsItself = statusOf(pod).phase === "Running" || labels[drillLabel] === undefined;
  if (last.startsWith(progressPrefix))
    return { state: "running", lines: [last.slice(progressPrefix.length)], endsItself };
  const said = lines.filter((line) => !isProgressLine(line)).slice(-1);
  return { state: "stalled", lines: [last.slice(stalledPrefix.length), ...said.map((line) => `  | ${line}`)] };
}

/** A node runs one drill at a time, and a node or a quota may have room for only one pod of a backup. */
async function runAhead(
  kubectl: Kubectl,
  { metadata: { name, namespace = "default", labels = {} } }: KubeObject,
  diagnosis: Diagnosis | undefined,
): Promise<string | undefined> {
  if (diagnosis === undefined || labels[backupOfLabel] === undefined) return undefined;
  const pods = (await getMany(kubectl, "pods", namespace, backupOfLabel)).filter((pod) => !hasEnded(pod));
  const other = pods.find((pod) => {
    const { initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
    return specOf(pod).nodeName !== undefined && ![...initContainerStatuses, ...containerStatuses].some(cannotStart);
  });
  if (other !== undefined) return `pod ${other.metadata.name}`;
  const own = pods.find(({ metadata }) => metadata.labels?.["batch.kubernetes.io/job-name"] === name);
  const isExcluded = statusOf(own).conditions?.some(({ message = "" }) => message.includes("anti-affinity"));
  return isExcluded === true && own?.metadata.labels?.[drillLabel] !== undefined
    ? "another drill on its node"
    : undefined;
}
