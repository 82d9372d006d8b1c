import { setTimeout as sleep } from "node:timers/promises";

/** Repeats an action, with a pause before each, for as long as some work takes. The last one begins after that work has ended. */
export async function repeatDuring<Result>(
  work: () => Promise<Result>,
  pauseMilliseconds: number,
  action: () => Promise<unknown>,
): Promise<Result> {
  const ended = new AbortController();
  const repeating = (async (): Promise<void> => {
    for (let isLast = false; !isLast;) {
      await sleep(pauseMilliseconds, undefined, { signal: ended.signal }).catch(() => undefined);
      isLast = ended.signal.aborted;
      await action();
    }
  })();
  return work().finally(() => {
    ended.abort();
    return repeating;
  });
}
