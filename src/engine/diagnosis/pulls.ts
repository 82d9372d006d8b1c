import { type LiveEvent, statusOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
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

/** A shorter pull delays no wait, and needs no line. */
const slowMilliseconds = 5000;
/** The first retry may follow a broken connection. Later ones would hide a registry that is unreachable, or that stalls. */
const attempts = 2;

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

export const isActive = ({ endedAt }: Pick<Pull, "endedAt">): boolean => endedAt === undefined;
