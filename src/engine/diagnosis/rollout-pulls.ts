import { selects } from "../kubernetes/workload-pods.ts";
import type { KubeObject, ObjectIdentity } from "../runtime/objects.ts";
import type { Listings } from "./listings.ts";
import { mayBePulling, type Pull, readPulls } from "./pulls.ts";

const jobNameLabel = "batch.kubernetes.io/job-name";

/** The longest pause before a kubelet restarts a container that has crashed. */
const backOffMilliseconds = 300_000;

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
    namespaces.map(async (name) => byNamespace.get(name) ?? (await listings.list("pods", { namespace: name })) ?? []),
  );
  const jobs = new Set(objects.flatMap(({ kind, name }) => (kind === "Job" ? name : [])));
  const isOfOtherJob = ({ metadata: { labels = {} } }: KubeObject) =>
    jobNameLabel in labels && !jobs.has(labels[jobNameLabel] ?? "");
  return readPulls(
    pods.flat().filter((pod) => !isOfOtherJob(pod) && (needsEnded || mayBePulling(pod))),
    listings,
  );
}

/** What to show for a workload that has a pod in one of these pulls. */
export function pullText(workload: KubeObject, pulls: readonly Pull[]): string | undefined {
  const pull = pulls.find(({ pod }) => selects(workload, pod));
  return pull && `pulling ${pull.image}`;
}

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
