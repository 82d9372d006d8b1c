import type { ApplyOptions, Kubectl } from "../../src/engine/kubernetes/kubectl.ts";
import { identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../../src/engine/runtime/objects.ts";
import { fakeClient } from "./fake-api/client.ts";
import { type ApiHandler, type ApiRequest, isWrite, ok, readFrom } from "./fake-api/requests.ts";

export interface Write {
  readonly verb: "apply" | "replace" | "request";
  readonly options: Partial<ApplyOptions>;
  readonly objects: readonly KubeObject[];
  /** Any other write, such as a patch. */
  readonly request?: ApiRequest;
}

/** A fake cluster with the given objects, which records writes and lets a test react to them. */
export class FakeCluster {
  readonly objects = new Map<string, KubeObject>();
  readonly writes: Write[] = [];
  /** Simulates the API server and its controllers after a write. */
  onWrite: (write: Write) => void = () => undefined;
  /** Answers the requests for single objects and lists instead, unless it returns undefined. */
  intercept: ApiHandler = () => undefined;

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
    const client = fakeClient(async (request) => {
      if (isWrite(request)) this.#write({ verb: "request", options: {}, objects: [], request });
      const answer = (await this.intercept(request)) ?? readFrom(this.objects.values(), request);
      return answer ?? (request.verb === "delete" ? ok({}) : undefined);
    });
    return Object.assign(client, {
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
    });
  }
}
