import { podsOf } from "../kubernetes/workload-pods.ts";
import {
  type ContainerStatus,
  podSpecOf,
  specOf,
  statusOf,
  trueCondition,
  hasEnded,
} from "../kubernetes/live-fields.ts";
import { hasSucceeded, readinessOf } from "../kubernetes/readiness.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { recentWrongAddresses } from "./addresses.ts";
import { type Cause, secondsBetween, type ServiceNamespaces, type Subject, subjectOf } from "./cause.ts";
import { unansweredCauses } from "./connections.ts";
import type { Evidence } from "./evidence.ts";
import { exitCause, hasExited } from "./exits.ts";
import { jobCause, wasStopped } from "./job-failure.ts";
import { creationCause, podCause, waitingCause } from "./pending-pods.ts";
import { unreadyCause } from "./probes.ts";
import { isActive, mayBePulling, readPulls } from "./pulls.ts";
import { refusedForwards } from "./sidecar.ts";

/** What is wrong with a workload. */
export interface Diagnosis {
  readonly workload: KubeObject;
  /** That of the service or the job. */
  readonly name: string;
  /** A few words for a table: `crashing`. */
  readonly state: string;
  /** Each cause is a line that begins with the name; its log and fixes follow, indented. */
  readonly lines: readonly string[];
  /** At least one. */
  readonly causes: readonly Cause[];
}

export interface DiagnosisSettings {
  readonly evidence: Evidence;
  /** The pods of the workload's namespace. */
  readonly pods: readonly KubeObject[];
  /** @default none */
  readonly services?: ServiceNamespaces | undefined;
  /** @default what the labels of its pods say */
  readonly subject?: Subject;
  /** Start of the rollout, in milliseconds since the epoch. @default none is in progress */
  readonly since?: number;
  /** Whether to look for blocked connections of a ready pod too, which starts a process in it. @default false */
  readonly checksConnections?: boolean;
}

/** Most processes are ready by then, and are not looked into. */
const startSeconds = 4;
/** The same for the platform's, whose ports and probes are known to be right. */
const platformStartSeconds = 90;
/** A workload's pods mostly fail in the same way. */
const podsToExamine = 2;

/** Explains a Deployment, StatefulSet, DaemonSet, Job or Pod in terms of the stack file; undefined if nothing is known to be wrong. Only reads. */
export async function diagnose(workload: KubeObject, settings: DiagnosisSettings): Promise<Diagnosis | undefined> {
  if (hasSucceeded(workload)) return undefined;
  const { evidence, services = new Map(), since = Infinity, checksConnections = false } = settings;
  const subject = settings.subject ?? subjectOf(workload, services);
  const own = ownPods(workload, settings.pods);
  const isReady = readinessOf(workload).ready;
  const live = own.filter((pod) => !hasEnded(pod));
  const suspects = suspectPods(workload, subject, own).slice(0, podsToExamine);
  const examined = checksConnections && suspects.length === 0 ? live.slice(0, podsToExamine) : suspects;
  const found = await Promise.all(examined.map((pod) => causesOf(subject, pod, evidence)));
  const { replicas = 1 } = specOf(workload);
  const lacksPods = !isReady && (workload.kind === "Job" ? own : live).length < replicas;
  const isRefused = lacksPods || trueCondition(workload, "ReplicaFailure") !== undefined;
  const creation = isRefused ? await creationCause(subject, workload, since, evidence) : undefined;
  const all = [...found.flat(), creation, await jobCause(subject, workload, own, found.flat(), evidence)];
  const causes = all.filter(
    (cause, index): cause is Cause => cause !== undefined && all.findIndex((each) => each?.id === cause.id) === index,
  );
  return diagnosisOf(workload, subject.name, causes);
}

export function diagnosisOf(workload: KubeObject, name: string, causes: readonly Cause[]): Diagnosis | undefined {
  if (causes[0] === undefined) return undefined;
  return { workload, name, state: causes[0].state, lines: causes.flatMap((cause) => linesOf(name, cause)), causes };
}

export function linesOf(name: string, { text, quoted = [], endsWithLog = false, hints = [] }: Cause): string[] {
  const lead = endsWithLog && quoted.length > 0 ? "; its last lines:" : "";
  return [`${name} ${text}${lead}`, ...quoted.map((line) => `  | ${line}`), ...hints.map((hint) => `  ${hint}`)];
}

const ownPods = (workload: KubeObject, pods: readonly KubeObject[]): KubeObject[] =>
  podsOf(workload, pods).filter(({ metadata }) => metadata.deletionTimestamp === undefined);

/** The pods of a workload whose status shows a fault. If it has any, `diagnose` examines only those, even with `checksConnections`. */
export function suspectPods(workload: KubeObject, subject: Subject, pods: readonly KubeObject[]): KubeObject[] {
  const own = ownPods(workload, pods);
  const isReady = readinessOf(workload).ready;
  // The exit code of a job's pod that was stopped says nothing.
  const exited = workload.kind === "Job" && subject.key !== undefined ? own.filter((pod) => !wasStopped(pod)) : own;
  return exited.filter((pod) => isSuspect(pod, isReady));
}

function containersOf(pod: KubeObject): ContainerStatus[] {
  const { initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
  return [...initContainerStatuses, ...containerStatuses];
}

function isSuspect(pod: KubeObject, isWorkloadReady: boolean): boolean {
  const { phase, reason, startTime, containerStatuses = [] } = statusOf(pod);
  if (phase === "Succeeded") return false;
  // An evicted pod stays until it is garbage collected, long after its successor works.
  if (phase === "Failed" && podSpecOf(pod).restartPolicy !== "Never")
    return (
      reason === "Evicted" &&
      secondsBetween(trueCondition(pod, "DisruptionTarget")?.lastTransitionTime ?? endOf(pod) ?? startTime) < 600
    );
  if (containersOf(pod).some((container) => hasExited(pod, container))) return true;
  // The pods of a job, or of a service without probes, are ready as soon as they run.
  return (
    !isWorkloadReady &&
    (containerStatuses.some(({ ready }) => !ready) || phase !== "Running" || podSpecOf(pod).restartPolicy === "Never")
  );
}

const endOf = (pod: KubeObject): string | undefined => containersOf(pod).at(-1)?.state?.terminated?.finishedAt;

async function causesOf(subject: Subject, pod: KubeObject, evidence: Evidence): Promise<Cause[]> {
  const pull = mayBePulling(pod) ? (await readPulls([pod], evidence)).find(isActive) : undefined;
  if (pull !== undefined) return [{ id: "pull", state: "pulling", text: `is pulling ${pull.image}` }];
  const ofPod = await podCause(subject, pod, evidence);
  if (ofPod !== undefined) return [ofPod];
  const containers = containersOf(pod);
  const main = podSpecOf(pod).containers[0]?.name ?? containers[0]?.name;
  const patience = (subject.key ?? subject.entry) === undefined ? platformStartSeconds : startSeconds;
  const running = containers.filter(
    ({ state }) => state?.running !== undefined && secondsBetween(state.running.startedAt) >= patience,
  );
  // All containers of a pod have the same sockets.
  const reader = running.find(({ name }) => name === main) ?? running.at(-1);
  const [read, wrong, ...exits] = await Promise.all([
    reader && evidence.sockets(pod, reader.name),
    // The cause of an exit has those of its own log.
    reader !== undefined && reader.name === main && !hasExited(pod, reader)
      ? recentWrongAddresses(subject, pod, main, evidence)
      : [],
    ...containers.map(async (status) =>
      hasExited(pod, status) ? exitCause(subject, pod, status, evidence) : undefined,
    ),
  ]);
  const sockets = read === "later" ? undefined : read;
  const calls = [
    ...(sockets === undefined ? [] : await unansweredCauses(subject, pod, sockets, evidence)),
    ...(reader !== undefined && reader.name === main ? await refusedForwards(pod, main, evidence) : []),
  ];
  const causes = containers.map(async (status, index) => {
    // A process that waits for a connection has not got to its own port yet.
    const isUnready = !status.ready && running.includes(status) && calls.length === 0 && read !== "later";
    const exit = exits[index];
    const unready = isUnready ? await unreadyCause(subject, pod, status, sockets, evidence) : undefined;
    const waiting = waitingCause(subject, pod, status);
    // A restart by a probe has the same cause as the next one; a process that has crashed, or retries a wrong address, is not just slow.
    const since = unready?.id === "slow" && (exit !== undefined || wrong.length > 0) ? undefined : unready;
    const own = waiting === undefined ? [since && exit?.id === "restarted" ? undefined : exit, since] : [waiting];
    return own
      .filter((cause) => cause !== undefined)
      .map((cause) =>
        status.name === main
          ? cause
          : { ...cause, id: `${cause.id} of ${status.name}`, text: `(container ${status.name}) ${cause.text}` },
      );
  });
  return [...calls, ...wrong, ...(await Promise.all(causes)).flat()];
}
