import type { ApplyOptions, Kubectl } from "../../src/engine/kubernetes/kubectl.ts";
import { identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../../src/engine/runtime/objects.ts";

export interface Write {
  readonly verb: "apply" | "replace" | "call";
  readonly options: Partial<ApplyOptions>;
  readonly objects: readonly KubeObject[];
  readonly args?: readonly string[];
}

/** A fake cluster with the given objects, which records writes and lets a test react to them. */
export class FakeCluster {
  readonly objects = new Map<string, KubeObject>();
  readonly writes: Write[] = [];
  /** Simulates the API server and its controllers after a write. */
  onWrite: (write: Write) => void = () => undefined;

  constructor(objects: readonly KubeObject[]) {
    this.put(...objects);
  }

  put(...objects: readonly KubeObject[]): void {
    for (const object of objects) this.objects.set(keyOf(identityOf(object)), object);
  }

  #write(write: Write): void {
    this.writes.push(write);
    this.onWrite(write);
  }

  /** The client that the engine gets. */
  get kubectl(): Kubectl {
    return {
      get: (asked: readonly ObjectIdentity[]) =>
        Promise.resolve(asked.flatMap((identity) => this.objects.get(keyOf(identity)) ?? [])),
      listByLabel: (_kinds: unknown, selector: string) =>
        Promise.resolve(
          [...this.objects.values()].filter(({ metadata: { labels = {} } }) =>
            Object.entries(labels).some(([key, value]) => `${key}=${value}` === selector),
          ),
        ),
      apply: async (objects: readonly KubeObject[], options: ApplyOptions) => {
        await Promise.resolve();
        if (options.dryRun) return objects;
        this.#write({ verb: "apply", options, objects });
        return [];
      },
      replace: async (objects: readonly KubeObject[], options: ApplyOptions) => {
        await Promise.resolve();
        this.#write({ verb: "replace", options, objects });
        return objects;
      },
      waitUntilGone: async (asked: readonly ObjectIdentity[]) => {
        while (asked.some((identity) => this.objects.has(keyOf(identity))))
          await new Promise((resolve) => setTimeout(resolve, 500));
      },
      call: async (args: readonly string[]) => {
        await Promise.resolve();
        if (args[0] !== "get") this.#write({ verb: "call", options: {}, objects: [], args });
        const kinds = (args[1] ?? "").split(",").map((resource) => resource.replace(/s(\..*)?$/, ""));
        const namespace = args.includes("-n") ? args[args.indexOf("-n") + 1] : undefined;
        const items = [...this.objects.values()].filter(
          ({ kind, metadata }) =>
            kinds.includes(kind.toLowerCase()) && (namespace ?? metadata.namespace) === metadata.namespace,
        );
        return JSON.stringify({ items });
      },
    } as unknown as Kubectl;
  }
}
