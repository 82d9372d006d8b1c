import { setTimeout as sleep } from "node:timers/promises";

/** Sends sequential requests to one address for the duration of a test. */
export class Traffic {
  /** Every response status since the last start. */
  readonly statuses = new Set<number>();
  readonly #url: string;
  #end = new AbortController();
  #ended: Promise<void> = Promise.resolve();

  constructor(url: string) {
    this.#url = url;
  }

  /** Starts, or continues at a different rate. */
  start({ everyMilliseconds }: { readonly everyMilliseconds: number }): void {
    this.#end.abort();
    this.#end = new AbortController();
    this.statuses.clear();
    this.#ended = this.#run(everyMilliseconds, this.#end.signal);
  }

  async stop(): Promise<void> {
    this.#end.abort();
    await this.#ended;
  }

  async #run(everyMilliseconds: number, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const { status, body } = await fetch(this.#url, {
          signal: AbortSignal.any([signal, AbortSignal.timeout(5000)]),
        });
        await body?.cancel();
        this.statuses.add(status);
      } catch {
        // Pods come and go during a test: a client that loses its pod retries.
      }
      // The only rejection is the abort, which ends the loop.
      await sleep(everyMilliseconds, undefined, { signal }).catch(() => undefined);
    }
  }
}
