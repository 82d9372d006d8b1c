import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { onTestFinished, vi } from "vitest";

/** Longer timers are timeouts, which must not end before real work has. */
const longestPauseMilliseconds = 5000;
const shortened = (milliseconds = 0): number =>
  milliseconds > longestPauseMilliseconds ? milliseconds : milliseconds / 100;

/** Makes the pauses between retries a hundredth as long, until the test ends. Unlike fake timers, this works beside real processes and sockets. */
export function shortenPauses(): void {
  const [start, sleep] = [setTimeout, timers.setTimeout];
  const spies = [
    vi
      .spyOn(globalThis, "setTimeout")
      .mockImplementation((work, delay, ...rest) => start(work, shortened(delay), ...rest)),
    vi.spyOn(timers, "setTimeout").mockImplementation((delay, ...rest) => sleep(shortened(delay), ...rest)),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
}
