import { setMaxListeners } from "node:events";
import { logMask, plainText } from "../../engine/diagnosis/log-mask.ts";
import { hasReason, isNodeFailure, type Kubectl, NoResponseError } from "../../engine/kubernetes/kubectl.ts";
import { type ContainerStatus, podSpecOf, specOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { mapLimited } from "../../system/concurrency.ts";
import type { ContainerName, LogQuery } from "../../system/kube-api/client.ts";
import type { LiveMember } from "./live-app.ts";

export interface LogLine {
  /** The service or job, with the end of the pod's name if it has several, and the container if that is not the main one. */
  readonly source: string;
  /** RFC 3339, with nanoseconds. */
  readonly time: string;
  readonly text: string;
}

export interface LogSettings {
  readonly kubectl: Kubectl;
  readonly print: (line: LogLine) => void;
  /** Whether a log is printed although its pod's Secrets cannot be read to mask them. */
  readonly showsUnmasked: boolean;
  /** Reports a log that its node does not deliver, so that the others are still printed. @default that is an error */
  readonly warn?: (line: string) => void;
  /** Earlier lines are omitted. @default none */
  readonly since?: Date | undefined;
}

interface Source {
  readonly name: string;
  readonly pod: KubeObject;
  readonly status: ContainerStatus;
  /** Of the container in its pod, across restarts. */
  readonly key: string;
}

/** An API server allows 100 requests at once on a connection. */
const maxStreams = 50;
const readsAtATime = 8;
/** A node that is up delivers this many lines in this time. */
const shortLog = { lines: 1000, milliseconds: 10_000 };

/** The logs of the containers of services and jobs. */
export class PodLogs {
  readonly #settings: LogSettings;
  /** The time of each source's last printed line. */
  readonly #printedUntil = new Map<string, string>();
  readonly #streams = new Map<string, Promise<void>>();
  /** IDs of the containers that had ended when their log was read. */
  readonly #complete = new Set<string | undefined>();
  readonly #masks = new Map<string, ReturnType<typeof logMask>>();
  readonly #stop = new AbortController();

  constructor(settings: LogSettings) {
    this.#settings = settings;
    setMaxListeners(0, this.#stop.signal);
  }

  /**
   * Prints the present logs in the order of their times, with the previous run of a container that was restarted.
   *
   * @param tail lines of each run; -1 for all
   * @param kept lines of pods that are deleted
   * @returns the number of lines
   */
  async printPresent(members: readonly LiveMember[], tail: number, kept: readonly LogLine[] = []): Promise<number> {
    const read = async (source: Source) => {
      const { state, lastState, containerID } = source.status;
      if (state?.running === undefined) this.#complete.add(containerID);
      const hasPrevious = state?.waiting === undefined && lastState?.terminated !== undefined;
      const isShort = this.#settings.warn !== undefined && tail !== -1 && tail <= shortLog.lines;
      const call = isShort ? { signal: AbortSignal.timeout(shortLog.milliseconds) } : {};
      const query = { ...this.#query(source), tailLines: tail === -1 ? undefined : tail };
      const runs = [...(hasPrevious ? [true] : []), undefined].map((previous) =>
        this.#settings.kubectl.logs(containerOf(source), { ...query, previous }, call).catch((error: unknown) => {
          // The pod or its previous container has just been deleted.
          if (hasReason(error, "NotFound", "NotServed", "BadRequest")) return "";
          const { warn } = this.#settings;
          const isSilent = call.signal?.aborted === true || error instanceof NoResponseError || isNodeFailure(error);
          if (warn === undefined || !isSilent) throw error;
          const { nodeName = "" } = specOf(source.pod);
          if (previous === undefined)
            warn(`the log of ${source.name} is missing, as no answer came from node ${nodeName}`);
          return "";
        }),
      );
      const [parse, ...texts] = await Promise.all([this.#parserOf(source), ...runs]);
      return texts.flatMap((text) => text.split("\n")).flatMap((line) => parse(line) ?? []);
    };
    const lines = [...kept, ...(await mapLimited(sourcesOf(members), readsAtATime, read)).flat()];
    for (const line of lines.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0)))
      this.#settings.print(line);
    return lines.length;
  }

  /**
   * Follows the containers that are not followed yet: new ones, and those whose connection was lost.
   *
   * @returns how many it has to omit
   */
  follow(members: readonly LiveMember[]): number {
    const missing = sourcesOf(members).filter(
      ({ key, status }) => !this.#streams.has(key) && !this.#complete.has(status.containerID),
    );
    const free = maxStreams - this.#streams.size;
    for (const source of missing.slice(0, free)) {
      if (source.status.state?.running === undefined) this.#complete.add(source.status.containerID);
      const stream = this.#stream(source).catch(() => undefined);
      this.#streams.set(
        source.key,
        stream.finally(() => this.#streams.delete(source.key)),
      );
    }
    return Math.max(0, missing.length - free);
  }

  /** Resolves once all followed containers have ended. */
  async ended(): Promise<void> {
    await Promise.all(this.#streams.values());
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #stream(source: Source): Promise<void> {
    const parse = await this.#parserOf(source);
    const { signal } = this.#stop;
    for await (const text of this.#settings.kubectl.followLog(containerOf(source), this.#query(source), signal)) {
      const line = parse(text);
      if (line !== undefined && !signal.aborted) this.#settings.print(line);
    }
  }

  #query({ key }: Source): LogQuery {
    return { timestamps: true, sinceTime: this.#printedUntil.get(key) ?? this.#settings.since?.toISOString() };
  }

  /** Parses a source's lines from now on, and drops those that were printed: the API's start time is in whole seconds. */
  async #parserOf({ name, pod, key }: Source): Promise<(line: string) => LogLine | undefined> {
    const id = String(pod.metadata["uid"]);
    const known = this.#masks.get(id) ?? logMask(this.#settings.kubectl, pod);
    this.#masks.set(id, known);
    const printedUntil = this.#printedUntil.get(key) ?? "";
    const mask = (await known) ?? (this.#settings.showsUnmasked ? plainText : undefined);
    return (line) => {
      const [, time, text = ""] = /^(\d{4}-\S+) ?(.*)$/s.exec(line) ?? [];
      if (time === undefined || time <= printedUntil || mask === undefined) return undefined;
      if (time > (this.#printedUntil.get(key) ?? "")) this.#printedUntil.set(key, time);
      return { source: name, time, text: mask(text) };
    };
  }
}

const containerOf = ({ pod: { metadata }, status }: Source): ContainerName => ({
  name: metadata.name,
  namespace: metadata.namespace ?? "default",
  container: status.name,
});

function sourcesOf(members: readonly LiveMember[]): Source[] {
  return members.flatMap(({ name, kind, pods }) =>
    pods.flatMap((pod) => {
      const { initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
      const suffix = kind !== "job" && pods.length > 1 ? `-${pod.metadata.name.replace(/.*-/, "")}` : "";
      const title = kind === "entry" ? pod.metadata.name : `${name}${suffix}`;
      return [...initContainerStatuses, ...containerStatuses]
        .filter(({ name, containerID }) => containerID !== undefined && !name.startsWith("istio-"))
        .map((status) => ({
          name: status.name === podSpecOf(pod).containers[0]?.name ? title : `${title}/${status.name}`,
          pod,
          status,
          key: `${String(pod.metadata["uid"])}/${status.name}`,
        }));
    }),
  );
}
