import { listOf, mapOf, valueAt } from "../../src/plan/util/index.ts";

/** What was seen of one container of one pod. */
export interface ObservedContainer {
  /** `namespace/container`, without the pod, as the name of a static pod ends with that of its node. */
  readonly name: string;
  readonly image: string;
  readonly digest: string | undefined;
  readonly restarts: number;
  readonly wasOutOfMemory: boolean;
  /** The largest working set of all samples. */
  readonly peakBytes: number | undefined;
}

type Kubectl = (args: readonly string[]) => Promise<string>;

function textAt(value: unknown, ...path: string[]): string {
  const field = valueAt(value, path);
  return typeof field === "string" || typeof field === "number" ? String(field) : "";
}

/** Samples a cluster while a story runs, so that it also knows the pods which the story replaces or deletes. */
export class Observer {
  readonly #kubectl: Kubectl;
  readonly #namespaces: readonly string[] | undefined;
  /** By the pod's UID and the container's name, as the pods of a StatefulSet have the names of their predecessors. */
  readonly #containers = new Map<string, ObservedContainer>();
  /** The versions of each node that has run one of those containers. */
  readonly #nodes = new Map<string, string>();

  /** @param namespaces undefined for all */
  constructor(kubectl: Kubectl, namespaces?: readonly string[]) {
    this.#kubectl = kubectl;
    this.#namespaces = namespaces;
  }

  get containers(): ObservedContainer[] {
    return [...this.#containers.values()];
  }

  get nodeVersions(): string[] {
    return [...new Set(this.#nodes.values())];
  }

  /** Reads the pods and their memory once. A cluster that does not answer, or does not exist yet, adds nothing. */
  async sample(): Promise<void> {
    const paths = this.#namespaces?.map((name) => `namespaces/${name}/pods`) ?? ["pods"];
    const lists = await Promise.all(paths.map((path) => this.#get(path)));
    const pods = lists.flatMap((answer) => listOf(valueAt(answer, ["items"])));
    for (const pod of pods) this.#addPod(pod);
    const nodes = new Set(pods.flatMap((pod) => textAt(pod, "spec", "nodeName") || []));
    await Promise.all([...nodes].map((name) => this.#addNode(name)));
  }

  #get(path: string): Promise<unknown> {
    return this.#kubectl(["get", "--raw", `/api/v1/${path}`])
      .then((text) => JSON.parse(text) as unknown)
      .catch(() => undefined);
  }

  #addPod(pod: unknown): void {
    const both = (part: string, ...fields: string[]): unknown[] =>
      fields.flatMap((field) => listOf(valueAt(pod, [part, field])));
    const specs = both("spec", "initContainers", "containers");
    for (const status of both("status", "initContainerStatuses", "containerStatuses")) {
      const container = textAt(status, "name");
      const key = this.#keyOf(pod, container);
      const earlier = this.#containers.get(key);
      const reasons = ["state", "lastState"].map((state) => textAt(status, state, "terminated", "reason"));
      const spec = specs.find((each) => textAt(each, "name") === container);
      this.#containers.set(key, {
        name: `${textAt(pod, "metadata", "namespace")}/${container}`,
        image: textAt(spec, "image"),
        digest: /sha256:\w+/.exec(textAt(status, "imageID"))?.[0] ?? earlier?.digest,
        restarts: Math.max(earlier?.restarts ?? 0, Number(textAt(status, "restartCount"))),
        wasOutOfMemory: earlier?.wasOutOfMemory === true || reasons.includes("OOMKilled"),
        peakBytes: earlier?.peakBytes,
      });
    }
  }

  /** The kubelet knows a static pod by another UID than the API server does. */
  #keyOf(pod: unknown, container: string): string {
    const mirrored = textAt(pod, "metadata", "annotations", "kubernetes.io/config.mirror");
    return `${mirrored || textAt(pod, "metadata", "uid")}/${container}`;
  }

  async #addNode(name: string): Promise<void> {
    const node = this.#nodes.has(name) ? undefined : await this.#get(`nodes/${name}`);
    if (node !== undefined) {
      const info = mapOf(valueAt(node, ["status", "nodeInfo"]));
      const fields = ["kubeletVersion", "containerRuntimeVersion", "osImage", "kernelVersion", "architecture"];
      this.#nodes.set(name, fields.map((field) => textAt(info, field)).join(", "));
    }
    for (const pod of listOf(valueAt(await this.#get(`nodes/${name}/proxy/stats/summary`), ["pods"])))
      for (const usage of listOf(valueAt(pod, ["containers"]))) {
        const key = `${textAt(pod, "podRef", "uid")}/${textAt(usage, "name")}`;
        const [container, bytes] = [this.#containers.get(key), Number(textAt(usage, "memory", "workingSetBytes"))];
        if (container !== undefined && bytes > (container.peakBytes ?? 0))
          this.#containers.set(key, { ...container, peakBytes: bytes });
      }
  }
}
