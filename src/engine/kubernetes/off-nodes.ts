import { lowPriorityClass } from "../../plan/catalog/index.ts";
import { list, mapOf } from "../../plan/util/index.ts";
import { annotationsOf, podSpecOf, servingKinds, specOf, statusOf, trueCondition, hasEnded } from "./live-fields.ts";
import { isForbidden, type Kubectl } from "./kubectl.ts";
import { nodeVolumes } from "./local-volumes.ts";
import { getPermitted, type KubectlReader } from "./read-objects.ts";
import { observed } from "./readiness.ts";
import { selects } from "./workload-pods.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** Finds the workloads that lack only pods of nodes that are off, for which a deployment would wait in vain. Names each of them once. */
export class OffNodes {
  readonly #nodes: readonly string[];
  readonly #log: (line: string) => void;
  readonly #named = new Set<string>();

  /** @param nodes the names of the nodes that the cluster should have */
  constructor(nodes: readonly string[], log: (line: string) => void) {
    this.#nodes = nodes;
    this.#log = log;
  }

  /** The nodes that are deleted, or whose kubelet has stopped reporting. */
  async read(kubectl: KubectlReader): Promise<string[]> {
    const nodes = await getPermitted(kubectl, "nodes");
    const reporting = nodes?.filter((node) => conditionOf(node, "Ready") !== "Unknown");
    return this.#nodes.filter((name) => reporting?.some(({ metadata }) => metadata.name === name) === false);
  }

  /** Those of these unready objects that are not to be waited for. */
  async stranded(kubectl: KubectlReader, unready: readonly KubeObject[]): Promise<KubeObject[]> {
    return (await this.#observe(kubectl, unready)).stranded;
  }

  /**
   * The same for a rollout. A Deployment cannot replace its old pods while one on a node that is off takes up its surge, and Kubernetes only
   * evicts that after five minutes, when the release has timed out. So it is deleted now, unless it has a claim, which it may still write.
   */
  async unblock(kubectl: Kubectl, unready: readonly KubeObject[]): Promise<KubeObject[]> {
    const { stranded, podsOnOff } = await this.#observe(kubectl, unready);
    const rolling = unready.filter((object) => {
      const { replicas = 0, updatedReplicas = 0 } = statusOf(object);
      return object.kind === "Deployment" && !stranded.includes(object) && updatedReplicas < replicas;
    });
    for (const pod of podsOnOff) {
      const { name, deletionTimestamp } = pod.metadata;
      const isBlocking = deletionTimestamp === undefined && rolling.some((workload) => selects(workload, pod));
      if (!isBlocking || claimsOf(pod).length > 0 || this.#named.has(name)) continue;
      this.#named.add(name);
      const cause = `${specOf(pod).nodeName ?? ""} is off`;
      try {
        await kubectl.delete("pods", pod.metadata);
        this.#log(`${cause}, so its pod ${name} is deleted, and the rollout goes on`);
      } catch (error) {
        if (!isForbidden(error)) throw error;
        this.#log(
          `warning: ${cause}, and this account may not delete its pod ${name}, so the rollout waits for its eviction`,
        );
      }
    }
    return stranded;
  }

  async #observe(
    kubectl: KubectlReader,
    unready: readonly KubeObject[],
  ): Promise<{ stranded: KubeObject[]; podsOnOff: KubeObject[] }> {
    const candidates = unready.filter(({ kind }) => servingKinds.has(kind) || kind === "APIService");
    const off = candidates.length === 0 ? [] : await this.read(kubectl);
    if (off.length === 0) return { stranded: [], podsOnOff: [] };
    const [all = [], volumes = []] = await Promise.all([
      getPermitted(kubectl, "pods"),
      getPermitted(kubectl, "persistentvolumes"),
    ]);
    const unavailable = nodeVolumes(volumes).filter(
      ({ node, object }) => off.includes(node) && statusOf(object).phase === "Bound",
    );
    const isOff = (pod: KubeObject): boolean =>
      off.includes(specOf(pod).nodeName ?? "") ||
      unavailable.some(({ namespace, claim }) => namespace === pod.metadata.namespace && claimsOf(pod).includes(claim));
    const pods = all.filter((pod) => !hasEnded(pod));
    const stranded = candidates.filter((object) => {
      if (object.kind === "APIService") return pods.some((pod) => isOff(pod) && serves(pod, object));
      const own = pods.filter((pod) => selects(object, pod));
      // The other nodes may have no room for the replacement of an evicted pod, or for a pod that has yielded to one.
      const lacksRoom = (pod: KubeObject): boolean =>
        conditionOf(pod, "PodScheduled") === "False" &&
        (own.some(isReady) || specOf(pod)["priorityClassName"] === lowPriorityClass.name);
      const missing = own.filter((pod) => isOff(pod) || lacksRoom(pod));
      const others = own.filter((pod) => !missing.includes(pod));
      return missing.length > 0 && observed(object) && isOtherwiseReady(object, missing, others);
    });
    this.#report(stranded, off);
    return { stranded, podsOnOff: pods.filter((pod) => off.includes(specOf(pod).nodeName ?? "")) };
  }

  #report(stranded: readonly KubeObject[], off: readonly string[]): void {
    const names = stranded
      .map(({ metadata: { namespace, name } }) => (namespace === undefined ? name : `${namespace}/${name}`))
      .filter((name) => !this.#named.has(name));
    for (const name of names) this.#named.add(name);
    if (names.length > 0)
      this.#log(
        `warning: not waited for, as pods are missing while ${list(off)} ${off.length === 1 ? "is" : "are"} off: ${list(names)}`,
      );
  }
}

/** Whether a workload's rollout has got as far as it can without the missing pods. */
function isOtherwiseReady(
  workload: KubeObject,
  missing: readonly KubeObject[],
  others: readonly KubeObject[],
): boolean {
  const { replicas: desired = 1, strategy } = specOf(workload);
  const { replicas = 0, updatedReplicas = 0, availableReplicas = 0, desiredNumberScheduled = 0 } = statusOf(workload);
  switch (workload.kind) {
    case "StatefulSet":
      return others.every(isReady) && others.length + missing.length >= desired;
    case "DaemonSet": {
      const generation = annotationsOf(workload)["deprecated.daemonset.template.generation"];
      const isDone = (pod: KubeObject): boolean =>
        isReady(pod) && pod.metadata.labels?.["pod-template-generation"] === generation;
      return others.every(isDone) && others.length + missing.length >= desiredNumberScheduled;
    }
    default: {
      // Its new pod is only created once the node has confirmed the end of the old one.
      if (strategy?.type === "Recreate" && others.length === 0) return true;
      const counted = missing.filter((pod) => pod.metadata.deletionTimestamp === undefined && !isReady(pod));
      return updatedReplicas >= Math.max(desired, replicas) && availableReplicas + counted.length >= desired;
    }
  }
}

/** The server of an aggregated API, such as metrics-server, has the name of its Service. */
function serves({ metadata }: KubeObject, apiService: KubeObject): boolean {
  const { namespace, name } = mapOf(specOf(apiService)["service"]);
  return metadata.namespace === namespace && metadata.name.startsWith(`${String(name)}-`);
}

const conditionOf = (object: KubeObject, wanted: string): string | undefined =>
  statusOf(object).conditions?.find(({ type }) => type === wanted)?.status;

const isReady = (pod: KubeObject): boolean =>
  pod.metadata.deletionTimestamp === undefined && trueCondition(pod, "Ready") !== undefined;

const claimsOf = (pod: KubeObject): string[] =>
  (podSpecOf(pod).volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
