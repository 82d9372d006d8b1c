import { type Kubectl, ApiError } from "../../engine/kubernetes/kubectl.ts";
import { podSpecOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { list } from "../../plan/util/index.ts";
import { mapLimited } from "../../system/concurrency.ts";
import type { LiveMember } from "./live-app.ts";

/** What is known of a member's deleted pods. */
export interface DeletedPods {
  /** The time of the first line that was found of them. */
  readonly firstLine?: string | undefined;
  /** Whether the log store reaches back to the time that was asked for; undefined without a store. */
  readonly isCovered?: boolean | undefined;
}

interface Start {
  readonly time: number;
  readonly cause: keyof typeof reasons;
}

const reasons = {
  deleted: "a pod's log is deleted with the pod, and no log store has those of earlier pods",
  store: "the log store has nothing older, as it is new or has deleted the lines by its retention",
  restarts: "its container has restarted, and the node keeps only the log of the previous run",
  rotation: "the node keeps only the end of a long log, unless the container wrote nothing before",
};
/** A first line within this time after a container's start is taken for the first that it wrote. */
const startMilliseconds = 300_000;
const readMilliseconds = 10_000;
const readsAtATime = 8;

/** One line about the members whose logs begin later than `since`; undefined if none does. */
export async function lateStartLine(
  kubectl: Kubectl,
  members: readonly LiveMember[],
  since: Date,
  deletedPodsOf: (member: LiveMember) => DeletedPods,
): Promise<string | undefined> {
  const starts = await mapLimited(members, readsAtATime, async (member) => {
    // The oldest pod has the longest log.
    const pod = member.pods.at(-1);
    const start = startOf(pod && (await podStart(kubectl, pod)), deletedPodsOf(member));
    return start !== undefined && start.time > since.getTime() ? [{ ...start, name: member.name }] : [];
  });
  const [latest, ...others] = starts.flat().sort((a, b) => b.time - a.time);
  if (latest === undefined) return undefined;
  const time = `${new Date(latest.time).toISOString().slice(0, 19).replace("T", " ")} UTC`;
  const rest = others.length === 0 ? "" : `; the log also begins late for ${list(others.map(({ name }) => name))}`;
  return `the log of ${latest.name} begins only at ${time}: ${reasons[latest.cause]}${rest}`;
}

function startOf(ofPod: Start | undefined, { firstLine, isCovered }: DeletedPods): Start | undefined {
  // The store is only asked for deleted pods, so it fills no gap in the log of an existing one.
  if (ofPod !== undefined && ofPod.cause !== "deleted") return ofPod;
  const time = Math.min(ofPod?.time ?? Infinity, firstLine === undefined ? Infinity : Date.parse(firstLine));
  if (isCovered === true || time === Infinity) return undefined;
  return { time, cause: isCovered === undefined ? "deleted" : "store" };
}

/** When the log of a pod's main container begins. */
async function podStart(kubectl: Kubectl, pod: KubeObject): Promise<Start> {
  const name = podSpecOf(pod).containers[0]?.name ?? "";
  const status = statusOf(pod).containerStatuses?.find((each) => each.name === name);
  const { state, lastState, restartCount = 0 } = status ?? {};
  const startedAt = Date.parse((state?.running ?? state?.terminated)?.startedAt ?? "");
  const first = Number.isNaN(startedAt) ? NaN : await firstLineTime(kubectl, pod, name);
  if (first > startedAt + startMilliseconds) return { time: first, cause: "rotation" };
  // While a container waits for its restart, its last run is the only one with a log.
  const previous = lastState?.terminated?.startedAt;
  if (previous !== undefined && restartCount > (state?.waiting === undefined ? 1 : 0))
    return { time: Date.parse(previous), cause: "restarts" };
  return { time: Date.parse(String(pod.metadata["creationTimestamp"])), cause: "deleted" };
}

/** NaN for an empty log, and for one that cannot be read, which the reading of its lines has reported. */
async function firstLineTime(kubectl: Kubectl, { metadata }: KubeObject, container: string): Promise<number> {
  const signal = AbortSignal.timeout(readMilliseconds);
  const source = { name: metadata.name, namespace: metadata.namespace ?? "default", container };
  const text = await kubectl.logs(source, { timestamps: true, limitBytes: 64 }, { signal }).catch((error: unknown) => {
    if (!signal.aborted && !(error instanceof ApiError)) throw error;
    return "";
  });
  return Date.parse(/^\d{4}-\S+/.exec(text)?.[0] ?? "");
}
