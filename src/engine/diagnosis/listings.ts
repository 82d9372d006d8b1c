import { ApiError, type ResourceType, type Selection } from "../kubernetes/kubectl.ts";
import type { LiveEvent } from "../kubernetes/live-fields.ts";
import type { KubectlReader } from "../kubernetes/read-objects.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** The objects and events of a cluster at one moment. Each list is read when it is first needed, and is empty without permission. */
export class Listings {
  readonly #kubectl: KubectlReader;
  readonly #lists = new Map<string, Promise<readonly unknown[] | undefined>>();

  constructor(kubectl: KubectlReader) {
    this.#kubectl = kubectl;
  }

  list<Item = KubeObject>(type: ResourceType, selection: Selection = {}): Promise<readonly Item[] | undefined> {
    const key = JSON.stringify([type, selection.namespace, selection.labels, selection.fields]);
    const items =
      this.#lists.get(key) ??
      this.#kubectl.list(type, selection).catch((error: unknown): undefined => {
        if (!(error instanceof ApiError)) throw error;
      });
    this.#lists.set(key, items);
    return items as Promise<readonly Item[] | undefined>;
  }

  /** Of the whole cluster, or else of this namespace. */
  async everywhere(type: ResourceType, namespace: string): Promise<readonly KubeObject[]> {
    return (await this.list(type)) ?? (await this.list(type, { namespace })) ?? [];
  }

  /** The warnings of a namespace, the latest first. */
  async warnings(namespace: string = "default"): Promise<LiveEvent[]> {
    const events = await this.list<LiveEvent>("events", { namespace, fields: "type=Warning" });
    // A controller whose write has met another one's tries again, so such a warning is never the cause.
    const causes = (events ?? []).filter(({ message = "" }) => !message.includes("the object has been modified"));
    return causes.toSorted((a, b) => lastSeen(b) - lastSeen(a));
  }

  async warningsOf(object: KubeObject): Promise<LiveEvent[]> {
    return (await this.warnings(object.metadata.namespace)).filter((event) => isAbout(event, object));
  }

  /** All events of a namespace's pods, also the normal ones. */
  async podEvents(namespace: string = "default"): Promise<readonly LiveEvent[]> {
    return (await this.list<LiveEvent>("events", { namespace, fields: "involvedObject.kind=Pod" })) ?? [];
  }
}

/** Compares the UID too, as the pods of a StatefulSet have the names of their predecessors. */
export const isAbout = ({ involvedObject: about }: LiveEvent, { kind, metadata }: KubeObject): boolean =>
  about.kind === kind && about.name === metadata.name && (about.uid ?? metadata["uid"]) === metadata["uid"];

export function lastSeen({ lastTimestamp, series, eventTime, metadata }: LiveEvent): number {
  return Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp);
}
