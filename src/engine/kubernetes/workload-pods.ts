import { minReadySeconds } from "../../plan/services/index.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { specOf, statusOf } from "./live-fields.ts";
import { compareText } from "../../plan/util/index.ts";
import { isPostgresCluster, postgresClusterLabel } from "../../plan/objects/index.ts";

/** Marks the pod of a one-off command, which also has its service's labels. */
export const runLabel = "quorum.dev/run";

/** Whether a pod belongs to a workload. */
export function selects(owner: KubeObject, { metadata }: KubeObject): boolean {
  if (owner.metadata.namespace !== metadata.namespace) return false;
  if (owner.kind === "Pod") return owner.metadata.name === metadata.name;
  if (isPostgresCluster(owner)) return metadata.labels?.[postgresClusterLabel] === owner.metadata.name;
  const { selector } = specOf(owner);
  const desired =
    owner.kind === "Job" ? { "batch.kubernetes.io/job-name": owner.metadata.name } : selector?.matchLabels;
  if (desired === undefined) return false;
  if (metadata.labels?.[runLabel] !== undefined) return false;
  return Object.entries(desired).every(([key, value]) => metadata.labels?.[key] === value);
}

/** The pods of a workload with its latest template, which is that of the latest pod; the latest first. */
export function podsOf(owner: KubeObject, pods: readonly KubeObject[]): KubeObject[] {
  const mine = newestFirst(pods.filter((pod) => selects(owner, pod)));
  return mine.filter((pod) => revisionOf(pod) === revisionOf(mine[0] ?? pod));
}

/** The latest running pod of a workload that is not being deleted. */
export function runningPodOf(owner: KubeObject, pods: readonly KubeObject[]): KubeObject | undefined {
  return podsOf(owner, pods).find(
    (pod) => statusOf(pod).phase === "Running" && pod.metadata.deletionTimestamp === undefined,
  );
}

export function newestFirst(objects: readonly KubeObject[]): KubeObject[] {
  return objects.toSorted((a, b) => compareText(created(b), created(a)));
}

/** Names of the containers of a pod that are ready. */
export function readyContainers(pod: KubeObject): string[] {
  return (statusOf(pod).containerStatuses ?? []).filter(({ ready }) => ready === true).map(({ name }) => name);
}

/**
 * Describes a container of these pods that has exited after a time, and has not run for long since then; undefined if there is none.
 *
 * @param since milliseconds since the epoch
 */
export function recentExit(pods: readonly KubeObject[], since: number): string | undefined {
  for (const pod of pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined))
    for (const { name, state, lastState } of statusOf(pod).containerStatuses ?? []) {
      const { exitCode, finishedAt = "" } = state?.terminated ?? lastState?.terminated ?? {};
      // The node's clock may be ahead.
      const ranFor = state?.running ? Math.abs(Date.now() - Date.parse(state.running.startedAt ?? "")) : 0;
      if (Date.parse(finishedAt) >= since - 1000 && ranFor < minReadySeconds * 1000)
        return `container ${name} of pod ${pod.metadata.name} has exited with code ${exitCode ?? "unknown"}`;
    }
  return undefined;
}

function created(pod: KubeObject): string {
  const time = pod.metadata["creationTimestamp"];
  return typeof time === "string" ? time : "";
}

/** Identifies the template that a pod was created from. */
export function revisionOf(pod: KubeObject): string {
  const labels = pod.metadata.labels ?? {};
  return labels["pod-template-hash"] ?? labels["controller-revision-hash"] ?? "";
}
