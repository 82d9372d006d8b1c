import { setTimeout as sleep } from "node:timers/promises";
import { type Answer, Api, type ApiOptions, type StoredObject } from "./api.ts";
import { eventually } from "./quorum.ts";

/** One write that the API server acknowledged. */
export interface AcknowledgedWrite {
  readonly object: string;
  readonly value: number;
  readonly resourceVersion: bigint;
  /** When it was sent and when it was acknowledged, in milliseconds since the writer started. */
  readonly sentAt: number;
  readonly acknowledgedAt: number;
}

/** A write or a read that got no response, or an unexpected one. */
export interface FailedCall {
  readonly at: number;
  readonly reason: string;
}

/** Options for the API client, whose server receives the writes. */
export interface WriterOptions extends ApiOptions {
  /** @default "writer" */
  readonly namespace?: string | undefined;
  /** The pause between a response and the next write. @default 20 */
  readonly pauseMillis?: number | undefined;
}

const counter = "counter";

/**
 * Continuously writes ConfigMaps through the API's endpoint, one at a time: it creates one, then increases a number in
 * an existing one. It records acknowledged writes, and watches for any that are lost.
 */
export class ConstantWriter {
  readonly acknowledged: AcknowledgedWrite[] = [];
  readonly failed: FailedCall[] = [];
  /** Revisions that went backwards: acknowledged ones, or ones that a watcher saw. */
  readonly backwards: string[] = [];
  /** How often the watcher's revision had expired. */
  relisted = 0;
  readonly #options: WriterOptions;
  readonly #api: Api;
  readonly #namespace: string;
  readonly #ended = new AbortController();
  readonly #began = performance.now();
  #counterVersion = "";
  #watched = 0n;
  #seen = 0;
  #work: Promise<unknown> = Promise.resolve();

  private constructor(options: WriterOptions) {
    this.#options = options;
    this.#api = new Api(options);
    this.#namespace = options.namespace ?? "writer";
  }

  /** Creates the namespace and starts; resolves once the first write is acknowledged. */
  static async start(options: WriterOptions): Promise<ConstantWriter> {
    const writer = new ConstantWriter(options);
    // The cluster's address might be moving from one host to another.
    await eventually("the writer's namespace", 30, () => writer.#prepare());
    writer.#work = Promise.all([writer.#write(), writer.#watch()]);
    // `stop` reports the failure; until then it must not count as an unhandled rejection.
    writer.#work.catch(() => undefined);
    await writer.progress(1, 30);
    return writer;
  }

  /** Milliseconds since the writer started, as in the records of its writes. */
  now(): number {
    return performance.now() - this.#began;
  }

  get #path(): string {
    return `/api/v1/namespaces/${this.#namespace}/configmaps`;
  }

  async #prepare(): Promise<true> {
    const created = await this.#api.call("POST", "/api/v1/namespaces", { metadata: { name: this.#namespace } });
    if (created.status !== 201 && created.status !== 409)
      throw new Error(`the namespace ${this.#namespace} could not be made: ${created.status} ${created.body.message}`);
    const first = await this.#api.call("POST", this.#path, { metadata: { name: counter }, data: { value: "0" } });
    const held = first.status === 409 ? await this.#api.call("GET", `${this.#path}/${counter}`) : first;
    this.#counterVersion = held.body.metadata?.resourceVersion ?? "";
    this.#watched = BigInt(this.#counterVersion);
    return true;
  }

  async #write(): Promise<void> {
    for (let value = 1; !this.#ended.signal.aborted; value++) {
      const sentAt = this.now();
      try {
        const object = value % 2 === 0 ? counter : `write-${value}`;
        const answer = object === counter ? await this.#raise(value) : await this.#create(object, value);
        if (answer.status >= 300) this.failed.push({ at: sentAt, reason: `${answer.status} ${answer.body.message}` });
        else this.#note(object, value, sentAt, answer.body);
        if (answer.status === 409) await this.#readCounter();
      } catch (error) {
        this.failed.push({ at: sentAt, reason: (error as Error).message });
      }
      await sleep(this.#options.pauseMillis ?? 20);
    }
  }

  #create(name: string, value: number): Promise<Answer> {
    return this.#api.call("POST", this.#path, { metadata: { name }, data: { value: String(value) } });
  }

  /** With the resourceVersion that was read: a request that timed out but is still processed later overwrites nothing. */
  #raise(value: number): Promise<Answer> {
    return this.#api.call("PUT", `${this.#path}/${counter}`, {
      metadata: { name: counter, resourceVersion: this.#counterVersion },
      data: { value: String(value) },
    });
  }

  async #readCounter(): Promise<void> {
    const { status, body } = await this.#api.call("GET", `${this.#path}/${counter}`);
    if (status === 200) this.#counterVersion = body.metadata?.resourceVersion ?? this.#counterVersion;
  }

  #note(object: string, value: number, sentAt: number, { metadata }: StoredObject): void {
    const version = metadata?.resourceVersion ?? "0";
    if (object === counter) this.#counterVersion = version;
    const resourceVersion = BigInt(version);
    const before = this.acknowledged.at(-1)?.resourceVersion ?? 0n;
    if (resourceVersion <= before) this.backwards.push(`${object} was written at ${version}, after one at ${before}`);
    this.acknowledged.push({ object, value, resourceVersion, sentAt, acknowledgedAt: this.now() });
  }

  /** Resumes at the end of the last watch, as every controller does. */
  async #watch(): Promise<void> {
    let gone = false;
    while (!this.#ended.signal.aborted) {
      try {
        if (gone) await this.#listAnew();
        gone = false;
        await this.#api.watch(
          `${this.#path}?watch=1&resourceVersion=${this.#watched}`,
          this.#ended.signal,
          ({ type, object }) => {
            if (type === "ERROR") {
              gone = object.message?.includes("too old") === true || object.message?.includes("too large") === true;
              throw new Error(`the watch ended: ${object.message}`);
            }
            const version = BigInt(object.metadata?.resourceVersion ?? "0");
            if (version <= this.#watched)
              this.backwards.push(`a watcher saw revision ${version} after ${this.#watched}`);
            this.#watched = version;
            this.#seen++;
          },
        );
      } catch (error) {
        gone ||= (error as Error).message.endsWith(" 410");
        if (!this.#ended.signal.aborted)
          this.failed.push({ at: this.now(), reason: `watch: ${(error as Error).message}` });
      }
      if (!this.#ended.signal.aborted) await sleep(200);
    }
  }

  /** A watcher whose resourceVersion has expired lists everything again, and continues from there. */
  async #listAnew(): Promise<void> {
    const { status, body } = await this.#api.call("GET", `${this.#path}?limit=1`);
    if (status !== 200) throw new Error(`the ConfigMaps could not be listed: ${status} ${body.message}`);
    const version = BigInt(body.metadata?.resourceVersion ?? "0");
    if (version < this.#watched) this.backwards.push(`a list has revision ${version} after ${this.#watched}`);
    this.#watched = version;
    this.relisted++;
  }

  /** Waits until this many more writes are acknowledged. @throws on timeout */
  async progress(writes: number, seconds: number): Promise<void> {
    const aim = this.acknowledged.length + writes;
    const deadline = this.now() + seconds * 1000;
    while (this.acknowledged.length < aim) {
      if (this.now() > deadline)
        throw new Error(
          `${aim - this.acknowledged.length} of ${writes} further writes were not acknowledged within ${seconds} s; last: ${this.failed.at(-1)?.reason ?? "nothing failed"}`,
        );
      await sleep(20);
    }
  }

  /** Stops writing. Its records can be read afterwards. */
  async stop(): Promise<void> {
    this.#ended.abort();
    await this.#work;
    this.#api.close();
  }

  /** The longest interval between two acknowledged writes since a given time, and when it started. */
  longestGap(since = 0): { readonly millis: number; readonly at: number } {
    const times = this.acknowledged.map(({ acknowledgedAt }) => acknowledgedAt);
    let longest = { millis: 0, at: since };
    for (const [index, time] of times.entries()) {
      const before = times[index - 1];
      if (before === undefined || time < since) continue;
      if (time - before > longest.millis) longest = { millis: time - before, at: before };
    }
    return longest;
  }

  /** Acknowledged writes per second between two times of `now()`. */
  rate(from: number, to: number): number {
    const within = this.acknowledged.filter(({ acknowledgedAt: at }) => at >= from && at < to).length;
    return (within / (to - from)) * 1000;
  }

  /** Events that the watcher saw. */
  get events(): number {
    return this.#seen;
  }

  /**
   * Reads everything again, and returns the acknowledged writes that are missing.
   *
   * @param server used instead of the endpoint
   */
  async lost(server?: string): Promise<string[]> {
    const api = new Api({ ...this.#options, timeoutMillis: 30_000, ...(server === undefined ? {} : { server }) });
    const { status, body } = await api.call("GET", this.#path);
    api.close();
    if (status !== 200)
      throw new Error(`the ConfigMaps of ${this.#namespace} cannot be read: ${status} ${body.message}`);
    const held = new Map((body.items ?? []).map((item) => [item.metadata?.name, Number(item.data?.["value"])]));
    const highest = Math.max(0, ...this.acknowledged.map(({ object, value }) => (object === counter ? value : 0)));
    const counted = held.get(counter) ?? -1;
    return [
      ...this.acknowledged.flatMap(({ object, value }) =>
        object === counter || held.get(object) === value ? [] : [`${object} is ${held.get(object) ?? "gone"}`],
      ),
      ...(counted < highest ? [`${counter} is ${counted}, but ${highest} was acknowledged`] : []),
    ];
  }
}
