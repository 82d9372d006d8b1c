import { duration, secondsBetween } from "../../engine/diagnosis/cause.ts";
import { hasEnded, specOf, statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";

/**
 * The nodes that are not ready, each with what is known about it: `stopped reporting 2 min ago`.
 *
 * @param nodes undefined if the account may not read them. Kubernetes then still shows such a node in its pods, which it marks as not
 * ready although their containers are.
 */
export function downNodes(nodes: readonly KubeObject[] | undefined, pods: readonly KubeObject[]): Map<string, string> {
  if (nodes === undefined) return new Map(pods.filter(isMarked).map((pod) => [nodeOf(pod), "is not ready"]));
  return new Map(
    nodes.flatMap((node): [string, string][] => {
      const ready = statusOf(node).conditions?.find(({ type }) => type === "Ready");
      if (ready === undefined || ready.status === "True") return [];
      const time = duration(secondsBetween(ready.lastTransitionTime));
      const state = ready.status === "Unknown" ? `stopped reporting ${time} ago` : `has not been ready for ${time}`;
      return [[node.metadata.name, state]];
    }),
  );
}

const nodeOf = (pod: KubeObject): string => specOf(pod).nodeName ?? "";

const isMarked = (pod: KubeObject): boolean =>
  trueCondition(pod, "ContainersReady") !== undefined &&
  trueCondition(pod, "Ready") === undefined &&
  specOf(pod)["readinessGates"] === undefined;

/** A line for each node that is down and has pods of a workload. Terminating pods count, as they can hold up their replacements. */
export function strandedLines(name: string, pods: readonly KubeObject[], down: ReadonlyMap<string, string>): string[] {
  return [...down].flatMap(([node, state]) => {
    const { length } = pods.filter((pod) => nodeOf(pod) === node && !hasEnded(pod));
    return length === 0
      ? []
      : `${name} has ${length === 1 ? "a pod" : `${length} pods`} on node ${node}, which ${state}`;
  });
}
