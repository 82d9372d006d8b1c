import { type LiveEvent, statusOf } from "../kubernetes/live-fields.ts";
import { selects } from "../kubernetes/workload-pods.ts";
import type { KubeObject, ObjectIdentity } from "../runtime/objects.ts";
import { isAbout, lastSeen, type Listings } from "./listings.ts";

/** The download of an image by a kubelet, including its time in the kubelet's queue. */
export interface Pull {
  readonly pod: KubeObject;
  /** Without its digest. */
  readonly image: string;
  /** Milliseconds since the epoch, by the node's clock. */
  readonly startedAt: number;
  /** Undefined while the pull lasts. */
  readonly endedAt: number | undefined;
}

const jobNameLabel = "batch.kubernetes.io/job-name";

/** A shorter pull delays no wait, and needs no line. */
const slowMilliseconds = 5000;
/** The first retry may follow a broken connection. Later ones would hide a registry that is unreachable, or that stalls. */
const attempts = 2;
/** The longest pause before a kubelet restarts a container that has crashed. */
const backOffMilliseconds = 300_000;

/** A kubelet does not update a pod's status during a pull, so a retry still shows the failure before it. */
const waitingReasons = ["ContainerCreating", "PodInitializing", "ErrImagePull", "ImagePullBackOff"];

/** Whether a pod's status allows that it is in a slow pull. Only its events tell. */
export function mayBePulling(pod: KubeObject): boolean {
  const { initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
  return (
    pod.metadata.deletionTimestamp === undefined &&
    statusOf(pod).phase !== "Failed" &&
    Date.now() - Date.parse(String(pod.metadata["creationTimestamp"])) >= slowMilliseconds &&
    [...initContainerStatuses, ...containerStatuses].some(({ state }) =>
      waitingReasons.includes(state?.waiting?.reason ?? ""),
    )
  );
}

/** The slow pulls of pods, as far as the cluster still has their events, which is an hour by default. */
export async function readPulls(pods: readonly KubeObject[], listings: Listings): Promise<Pull[]> {
  const read = async (pod: KubeObject): Promise<Pull[]> => {
    const events = (await listings.podEvents(pod.metadata.namespace)).filter((event) => isAbout(event, pod));
    // A kubelet cancels the pull of a pod that is stopped, without an event.
    return slowPulls(events).flatMap((pull) => (isActive(pull) && !mayBePulling(pod) ? [] : { ...pull, pod }));
  };
  return (await Promise.all(pods.map(read))).flat();
}

/**
 * The slow pulls in the namespaces of a rollout's objects. Those of other Jobs are left out, as cron jobs would never stop extending a wait.
 *
 * @param listed pods that are already read: all of their namespaces
 * @param needsEnded whether to read the events of running pods too
 */
export async function readRolloutPulls(
  listings: Listings,
  listed: readonly KubeObject[],
  objects: readonly ObjectIdentity[],
  needsEnded: boolean,
): Promise<Pull[]> {
  const byNamespace = Map.groupBy(listed, ({ metadata }) => metadata.namespace);
  const namespaces = [...new Set(objects.flatMap(({ namespace }) => namespace ?? []))];
  const pods = await Promise.all(
    namespaces.map(async (name) => byNamespace.get(name) ?? (await listings.list("pods", "-n", name)) ?? []),
  );
  const jobs = new Set(objects.flatMap(({ kind, name }) => (kind === "Job" ? name : [])));
  const isOfOtherJob = ({ metadata: { labels = {} } }: KubeObject) =>
    jobNameLabel in labels && !jobs.has(labels[jobNameLabel] ?? "");
  return readPulls(
    pods.flat().filter((pod) => !isOfOtherJob(pod) && (needsEnded || mayBePulling(pod))),
    listings,
  );
}

/** The slow pulls that the events of a pod tell of. */
export function slowPulls(events: readonly LiveEvent[]): Omit<Pull, "pod">[] {
  const starts = events.filter(({ reason, count = 1 }) => reason === "Pulling" && count <= attempts);
  return starts.flatMap((start) => {
    const startedAt = lastSeen(start);
    const ends = events
      .filter(({ involvedObject }) => involvedObject.fieldPath === start.involvedObject.fieldPath)
      .filter(({ reason }) => reason === "Pulled" || reason === "Failed")
      .map(lastSeen)
      .filter((time) => time >= startedAt);
    const endedAt = ends.length === 0 ? undefined : Math.min(...ends);
    const [, image = "its image"] = /"([^"@]+)/.exec(start.message ?? "") ?? [];
    return (endedAt ?? Date.now()) - startedAt < slowMilliseconds ? [] : { image, startedAt, endedAt };
  });
}

/** What to show for a workload that has a pod in one of these pulls. */
export function pullText(workload: KubeObject, pulls: readonly Pull[]): string | undefined {
  const pull = pulls.find(({ pod }) => selects(workload, pod));
  return pull && `pulling ${pull.image}`;
}

export const isActive = ({ endedAt }: Pick<Pull, "endedAt">): boolean => endedAt === undefined;

/**
 * Seconds since the last of these pulls has ended: 0 during a pull, and Infinity without any.
 *
 * @param hasCrashed whether a container has crashed meanwhile, as one does whose database is still being pulled. Its kubelet's pause before
 * the next start can be as long as the pull, and does not count.
 */
export function secondsSincePull(pulls: readonly Pull[], hasCrashed: boolean = false): number {
  const now = Date.now();
  const ends = pulls.map(
    ({ startedAt, endedAt = now }) => endedAt + (hasCrashed ? Math.min(endedAt - startedAt, backOffMilliseconds) : 0),
  );
  return Math.max(0, now - Math.max(...ends)) / 1000;
}
