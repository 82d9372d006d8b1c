import { podsToPreempt } from "../../plan/capacity/index.ts";
import { priorityClassName } from "../../plan/catalog/index.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { isFailedRequest, type Kubectl } from "./kubectl.ts";
import { specOf, statusOf } from "./live-fields.ts";
import { getPermitted } from "./read-objects.ts";

/** How often this command has made room for each pod. A rollout may take it again, or the pod may not fit for other reasons. */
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
  const [nodes = [], all = []] = await Promise.all([getPermitted(kubectl, "nodes"), getPermitted(kubectl, "pods")]);
  const victims = podsToPreempt(waiting, nodes, all);
  const { name: job } = waiting.metadata;
  if (victims.length === 0) return [];
  attempts.set(job, (attempts.get(job) ?? 0) + 1);
  const lines: string[] = [];
  try {
    // The scheduler keeps the room on a nominated node free. The victims' replacements would otherwise take it at once.
    const patch = { status: { nominatedNodeName: specOf(victims[0])["nodeName"] } };
    await kubectl.patch("pods", waiting.metadata, patch, { subresource: "status" });
    for (const { metadata } of victims) {
      const { name, namespace = "" } = metadata;
      await kubectl.delete("pods", metadata);
      lines.push(`pod ${namespace}/${name} is preempted, as ${job} needs its room`);
    }
  } catch (error) {
    // The job may have got a node meanwhile. If not, its diagnosis says what it lacks.
    if (!isFailedRequest(error)) throw error;
  }
  return lines;
}
