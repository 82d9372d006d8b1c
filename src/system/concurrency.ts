import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { withLock } from "./lock.ts";

/**
 * Processes the items two at a time: one can compile while the other downloads or links, which uses at most one CPU.
 * Starts no more items after a failure.
 *
 * @throws the first error, once no item is in progress
 */
export async function twoAtATime<Item>(items: Iterable<Item>, work: (item: Item) => Promise<void>): Promise<void> {
  const remaining = [...items].values();
  const failures: unknown[] = [];
  const worker = async () => {
    for (const item of remaining) {
      if (failures.length > 0) return;
      await work(item).catch((error: unknown) => failures.push(error));
    }
  };
  await Promise.all([worker(), worker()]);
  if (failures.length > 0) throw failures[0];
}

/** Like `Promise.all` of a `map`, with at most this many items in progress. */
export async function mapLimited<Item, Result>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const remaining = items.entries();
  const worker = async () => {
    for (const [index, item] of remaining) results[index] = await work(item);
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
  return results;
}

/** Lets a number of tasks run at once, and the others in their order. */
export class Slots {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(count: number) {
    this.#free = count;
  }

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.add(resolve));
    try {
      return await work();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#free++;
      else this.#waiting.delete(next);
      next?.();
    }
  }
}

/** Repeats an observation with pauses until the work has ended. Its errors are ignored: the work reports its own. */
export async function repeatDuring<Result>(
  work: () => Promise<Result>,
  observe: () => Promise<void>,
  pauseMilliseconds: number,
): Promise<Result> {
  const ended = new AbortController();
  const repeat = async () => {
    while (!ended.signal.aborted) {
      await observe().catch(() => undefined);
      await sleep(pauseMilliseconds, undefined, { signal: ended.signal }).catch(() => undefined);
    }
  };
  const repeating = repeat();
  try {
    return await work();
  } finally {
    ended.abort();
    await repeating;
  }
}

const inProgress = new Map<string, Promise<void>>();

/** Creates a file or directory unless it exists. Concurrent callers, in any process on this machine, wait for the same creation. */
export async function createOnce(path: string, create: () => Promise<void>): Promise<void> {
  if (existsSync(path)) return;
  const createMissing = async () => {
    if (!existsSync(path)) await create();
  };
  const making = inProgress.get(path) ?? withLock(`${path}.lock`, createMissing).finally(() => inProgress.delete(path));
  inProgress.set(path, making);
  await making;
}
