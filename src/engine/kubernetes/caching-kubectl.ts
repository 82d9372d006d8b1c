import { type ApplyOptions, Kubectl, LiveObjects } from "./kubectl.ts";
import { identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";

/** Maximum age of cached reads for a plan: others may change the cluster in the meantime. */
const recentMilliseconds = 60_000;

/**
 * A kubectl for plans only. A command that plans ahead before it deploys plans twice; the second plan only requests
 * what the first one did not, such as objects with an image that was built in between.
 */
export class CachingKubectl extends Kubectl {
  readonly #since = performance.now();
  readonly #live = new Map<string, KubeObject | undefined>();
  readonly #outcomes = new Map<string, KubeObject>();
  #reading: Promise<unknown> | undefined;

  /** Starts reading these objects; other requests wait until they are read. */
  begin(identities: readonly ObjectIdentity[]): void {
    // Failed requests are repeated later, where the error can be reported.
    this.#reading = this.get(identities).catch(() => undefined);
  }

  /** Whether the cached objects are still valid: above all, another user's `up` changes the inventory. */
  async isFresh(kubectl: Kubectl, inventory: ObjectIdentity): Promise<boolean> {
    if (performance.now() - this.#since > recentMilliseconds) return false;
    await this.#reading;
    const [now] = await kubectl.get([inventory]);
    const before = this.#live.get(keyOf(inventory));
    return now?.metadata["resourceVersion"] === before?.metadata["resourceVersion"];
  }

  override async get(identities: readonly ObjectIdentity[]): Promise<KubeObject[]> {
    await this.#reading;
    const missing = identities.filter((identity) => !this.#live.has(keyOf(identity)));
    const found = new LiveObjects(missing.length === 0 ? [] : await super.get(missing));
    for (const identity of missing) this.#live.set(keyOf(identity), found.find(identity));
    return identities.flatMap((identity) => this.#live.get(keyOf(identity)) ?? []);
  }

  override async apply(objects: readonly KubeObject[], options: ApplyOptions): Promise<KubeObject[]> {
    if (!options.dryRun) throw new Error("recent answers are for plans, which change nothing");
    const missing = objects.filter((object) => !this.#outcomes.has(JSON.stringify(object)));
    const tried = new LiveObjects(await super.apply(missing, options));
    for (const object of missing) {
      const outcome = tried.find(identityOf(object));
      if (outcome !== undefined) this.#outcomes.set(JSON.stringify(object), outcome);
    }
    return objects.flatMap((object) => this.#outcomes.get(JSON.stringify(object)) ?? []);
  }
}
