import { preemptibleClass } from "../catalog/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { listOf, valueAt } from "../util/index.ts";
import type { HostRoom } from "./host-room.ts";
import { eachResource, parseRequests, totalOf } from "./requests.ts";
import { podRequests } from "./stack-requests.ts";

const at = (value: unknown, path: string): unknown => valueAt(value, path.split("."));

const holdsRoom = (pod: ChartObject): boolean =>
  at(pod, "spec.nodeName") !== undefined &&
  at(pod, "metadata.deletionTimestamp") === undefined &&
  !["Succeeded", "Failed"].includes(String(at(pod, "status.phase")));

const yields = (pod: ChartObject): boolean => at(pod, "spec.priorityClassName") === preemptibleClass.name;

/** The room of nodes for all pods. A node that is cordoned or off still counts, as that ends. */
export const nodeRooms = (nodes: readonly ChartObject[]): HostRoom[] =>
  nodes.map((node) => ({
    name: node.metadata.name,
    diskGiB: undefined,
    takesPods: listOf(at(node, "spec.taints")).every(
      (taint) =>
        at(taint, "effect") === "PreferNoSchedule" || String(at(taint, "key")).startsWith("node.kubernetes.io/"),
    ),
    ...parseRequests(at(node, "status.allocatable")),
  }));

/**
 * The room that the pods of other stacks leave. Only those on a node count, so a stack that asks for too much blocks no other. Jobs end,
 * and staging and previews yield.
 */
export function besideOthers(rooms: readonly HostRoom[], pods: readonly ChartObject[]): HostRoom[] {
  const lasting = pods.filter(
    (pod) => holdsRoom(pod) && !yields(pod) && at(pod, "metadata.ownerReferences.0.kind") !== "Job",
  );
  return rooms.map((room) => {
    const here = lasting.filter((pod) => at(pod, "spec.nodeName") === room.name);
    const taken = totalOf(here.map((pod) => podRequests(pod)));
    return {
      ...room,
      isShared: here.length > 0,
      ...eachResource((resource) => Math.max(0, room[resource] - taken[resource])),
    };
  });
}

/** The pods of staging and previews on one node whose end makes room for a pod; none if it would not fit even then. */
export function podsToPreempt(
  waiting: ChartObject,
  nodes: readonly ChartObject[],
  pods: readonly ChartObject[],
): ChartObject[] {
  const choices = nodeRooms(nodes)
    .filter(({ takesPods }) => takesPods)
    .flatMap((room) => {
      const here = pods.filter((pod) => holdsRoom(pod) && at(pod, "spec.nodeName") === room.name);
      const fitsWithout = (gone: readonly ChartObject[]): boolean => {
        const { cpuMillis, memoryMiB } = totalOf(
          [waiting, ...here.filter((pod) => !gone.includes(pod))].map((pod) => podRequests(pod)),
        );
        return cpuMillis <= room.cpuMillis && memoryMiB <= room.memoryMiB;
      };
      const largest = here.filter(yields).sort((a, b) => podRequests(b).memoryMiB - podRequests(a).memoryMiB);
      return fitsWithout([]) ? [[]] : largest.map((_, index) => largest.slice(0, index + 1)).filter(fitsWithout);
    });
  return choices.sort((a, b) => a.length - b.length)[0] ?? [];
}
