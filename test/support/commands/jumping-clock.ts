import { addAbortListener } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { onTestFinished, vi } from "vitest";

let isInstalled = false;

/** Turns of the event loop without work, after which a command can only be waiting for a timer. */
const idleTurns = 4;
let isActive = false;

/** Tells the clock that a server of the test has received or sent something, so that the other end has work in the next turn. */
export const noteActivity = (): void => void (isActive = true);

const sleep = (milliseconds: number, value: unknown, { signal }: { signal?: AbortSignal } = {}): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const listener = signal && addAbortListener(signal, () => reject(signal.reason as Error));
    setTimeout(() => {
      listener?.[Symbol.dispose]();
      resolve(value);
    }, milliseconds);
  });

/** Until the test ends, time stands still while a command works, and jumps to its next timer when it waits. */
export function useJumpingClock(): void {
  const { setTimeout: realSleep } = timers;
  vi.useFakeTimers({ toFake: ["Date", "performance", "setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
  const install = (setTimeout: unknown) => {
    isInstalled = setTimeout === sleep;
    Object.assign(timers, { setTimeout });
    syncBuiltinESMExports();
  };
  install(sleep);
  onTestFinished(() => {
    vi.useRealTimers();
    install(realSleep);
  });
}

/** Moves the test's jumping clock, if it has one, until the result is disposed. */
export function jumpWhile(hasNoChildren: () => boolean): Disposable | undefined {
  if (!isInstalled) return undefined;
  const isIdle = () => hasNoChildren() && !process.getActiveResourcesInfo().some((name) => /Req|Connect/.test(name));
  const turn = (idle: number) => {
    if (idle === idleTurns) vi.advanceTimersToNextTimer();
    next = setImmediate(turn, idle < idleTurns && !isActive && isIdle() ? idle + 1 : 0);
    isActive = false;
  };
  let next = setImmediate(turn, 0);
  return { [Symbol.dispose]: () => clearImmediate(next) };
}
