import type { KubernetesObject } from "./quorum.ts";

/** Manifests, kustomizations and a chart as people have them: none of them knows of a stack. They run the image `app` that it builds. */
export const members = "test/fixtures/members";

/** The kubectl of a cluster. */
type Kubectl = (args: readonly string[]) => Promise<string>;

/** What a test reads of the objects in one namespace. */
export class Members {
  readonly #kubectl: Kubectl;

  constructor(kubectl: Kubectl, namespace: string) {
    this.#kubectl = (args) => kubectl(["--namespace", namespace, ...args]);
  }

  async list(kind: string, selector = ""): Promise<KubernetesObject[]> {
    const answer = await this.#kubectl(["get", kind, `--selector=${selector}`, "--output=json"]);
    const { items } = JSON.parse(answer) as { items: KubernetesObject[] };
    return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  field(object: string, path: string): Promise<string> {
    return this.#kubectl(["get", object, `--output=jsonpath={${path}}`]);
  }

  /** When the only Job with a label ended, in seconds. */
  async endOf(selector: string): Promise<number> {
    const [job, other] = await this.list("jobs", selector);
    if (job === undefined || other !== undefined) throw new Error(`one Job with ${selector} was expected`);
    return Date.parse(String(job.status["completionTime"])) / 1000;
  }

  /** When an object was created, in seconds. */
  async startOf(object: string): Promise<number> {
    return Date.parse(await this.field(object, ".metadata.creationTimestamp")) / 1000;
  }

  /** The response that a workload's pod gets from a URL; `none` if it cannot connect. */
  async fetch(workload: string, url: string): Promise<string> {
    const request = `fetch("${url}", { signal: AbortSignal.timeout(3000) }).then((answer) => answer.text(), () => "none")`;
    return (await this.#kubectl(["exec", workload, "--", "node", "-e", `${request}.then(console.log)`])).trim();
  }
}
