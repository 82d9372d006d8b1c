import { hasReason } from "../../system/kube-api/api-error.ts";
import type { ApiClient, WatchEvent } from "../../system/kube-api/client.ts";
import { pause } from "../../system/process.ts";
import { identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";

/** Each watch holds one of the requests that a connection has at once. */
const maxWatches = 10;
/** Events often come in bursts, and each poll reads all awaited objects. */
const minMilliseconds = 100;

/** The pauses between polls, which a watch ends early. The polls decide everything, so a watch that is lost or forbidden only costs time. */
export class WatchedPause implements Disposable {
  readonly #client: Pick<ApiClient, "watch">;
  readonly #wakes: (event: WatchEvent) => boolean;
  readonly #end = new AbortController();
  /** The kinds and namespaces that are watched, or may not be. */
  readonly #watched = new Set<string>();
  /** The objects whose event has not ended a pause yet. */
  readonly #changed = new Set<string>();
  #onChange: (() => void) | undefined;

  constructor(client: Pick<ApiClient, "watch">, wakes: (event: WatchEvent) => boolean) {
    this.#client = client;
    this.#wakes = wakes;
  }

  /** Waits for this time, or until one of these objects has had such an event. */
  async wait(objects: readonly KubeObject[], milliseconds: number): Promise<void> {
    const identities = objects.map(identityOf);
    for (const identity of identities) void this.#watch(identity);
    await pause(minMilliseconds);
    const woken = new AbortController();
    this.#onChange = () => {
      if (identities.filter((identity) => this.#changed.delete(keyOf(identity))).length > 0) woken.abort();
    };
    this.#onChange();
    await pause(milliseconds - minMilliseconds, woken.signal).finally(() => (this.#onChange = undefined));
  }

  async #watch({ apiVersion, kind, namespace }: ObjectIdentity): Promise<void> {
    const key = [apiVersion, kind, namespace].join(" ");
    if (this.#watched.has(key) || this.#watched.size >= maxWatches) return;
    this.#watched.add(key);
    try {
      for await (const event of this.#client.watch({ apiVersion, kind }, { namespace }, this.#end.signal)) {
        if (!this.#wakes(event)) continue;
        this.#changed.add(keyOf(identityOf(event.object)));
        this.#onChange?.();
      }
    } catch (error) {
      if (hasReason(error, "Forbidden")) return;
    }
    this.#watched.delete(key);
  }

  [Symbol.dispose](): void {
    this.#end.abort();
  }
}
