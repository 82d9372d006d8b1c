import { KubectlError } from "../kubernetes/kubectl.ts";
import type { LiveEvent } from "../kubernetes/live-fields.ts";
import { getItems, type KubectlCaller } from "../kubernetes/read-objects.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** The objects and events of a cluster at one moment. Each list is read when it is first needed, and is empty without permission. */
export class Listings {
  readonly #kubectl: KubectlCaller;
  readonly #lists = new Map<string, Promise<readonly unknown[] | undefined>>();

  constructor(kubectl: KubectlCaller) {
    this.#kubectl = kubectl;
  }

  /** @param args arguments of `kubectl get` */
  list<Item = KubeObject>(...args: string[]): Promise<readonly Item[] | undefined> {
    const key = args.join(" ");
    const items =
      this.#lists.get(key) ??
      getItems(this.#kubectl, args).catch((error: unknown): undefined => {
        if (!(error instanceof KubectlError)) throw error;
      });
    this.#lists.set(key, items);
    return items as Promise<readonly Item[] | undefined>;
  }

  /** Of the whole cluster, or else of this namespace. */
  async everywhere(kind: string, namespace: string): Promise<readonly KubeObject[]> {
    return (await this.list(kind, "-A")) ?? (await this.list(kind, "-n", namespace)) ?? [];
  }

  /** The warnings of a namespace, the latest first. */
  async warnings(namespace: string = "default"): Promise<LiveEvent[]> {
    const events = await this.list<LiveEvent>("events", "-n", namespace, "--field-selector", "type=Warning");
    // A controller whose write has met another one's tries again, so such a warning is never the cause.
    const causes = (events ?? []).filter(({ message = "" }) => !message.includes("the object has been modified"));
    return causes.toSorted((a, b) => lastSeen(b) - lastSeen(a));
  }

  async warningsOf(object: KubeObject): Promise<LiveEvent[]> {
    return (await this.warnings(object.metadata.namespace)).filter((event) => isAbout(event, object));
  }

  /** All events of a namespace's pods, also the normal ones. */
  async podEvents(namespace: string = "default"): Promise<readonly LiveEvent[]> {
    return (await this.list<LiveEvent>("events", "-n", namespace, "--field-selector", "involvedObject.kind=Pod")) ?? [];
  }
}

/** Compares the UID too, as the pods of a StatefulSet have the names of their predecessors. */
export const isAbout = ({ involvedObject: about }: LiveEvent, { kind, metadata }: KubeObject): boolean =>
  about.kind === kind && about.name === metadata.name && (about.uid ?? metadata["uid"]) === metadata["uid"];

export function lastSeen({ lastTimestamp, series, eventTime, metadata }: LiveEvent): number {
  return Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp);
}
