import { podsToPreempt } from "../../plan/capacity/index.ts";
import { priorityClassName } from "../../plan/catalog/index.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { Kubectl } from "./kubectl.ts";
import { specOf, statusOf } from "./live-fields.ts";
import { getPermitted } from "./read-objects.ts";

/** How often this command has made room for each pod. A rollout may take that room, but so may the pods that have just ended. */
const attempts = new Map<string, number>();
const maxAttempts = 3;

/**
 * Ends pods of staging and previews for the jobs among these pods that lack room. The class of an owner's jobs preempts nothing, so its
 * migration would otherwise wait for them.
 *
 * @returns a line for each pod that it has ended
 */
export async function preemptForJobs(kubectl: Kubectl, pods: readonly KubeObject[]): Promise<string[]> {
  const waiting = pods.find(
    (pod) =>
      (attempts.get(pod.metadata.name) ?? 0) < maxAttempts &&
      specOf(pod)["priorityClassName"] === priorityClassName("batch") &&
      statusOf(pod).conditions?.some(({ message = "" }) => /Insufficient (cpu|memory)/.test(message)) === true,
  );
  if (waiting === undefined) return [];
  const [nodes = [], all = []] = await Promise.all([
    getPermitted(kubectl, ["nodes"]),
    getPermitted(kubectl, ["pods", "-A"]),
  ]);
  const ended = podsToPreempt(waiting, nodes, all).map(async ({ metadata: { name, namespace = "" } }) => {
    if (await kubectl.denies({ verb: "delete", resource: "pods", namespace })) return [];
    await kubectl.call(["delete", "pod", name, "-n", namespace, "--ignore-not-found", "--wait=false"]);
    return [`pod ${namespace}/${name} is preempted, as ${waiting.metadata.name} needs its room`];
  });
  if (ended.length > 0) attempts.set(waiting.metadata.name, (attempts.get(waiting.metadata.name) ?? 0) + 1);
  return (await Promise.all(ended)).flat();
}
