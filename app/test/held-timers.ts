// Loaded before a service: its timers of over a second only end when the test says so, and its sockets never time out.
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import promises from "node:timers/promises";

const LONGEST_RUNNING = 1000;
const NEVER = 2 ** 31 - 1;
const held = new Map<unknown, { readonly millis: number; readonly end: () => void }>();
const { setTimeout: start, clearTimeout: clear } = globalThis;
const sleep = promises.setTimeout;
const timeout = AbortSignal.timeout.bind(AbortSignal);

Object.assign(globalThis, {
  setTimeout(callback: (...args: unknown[]) => void, millis = 0, ...args: unknown[]) {
    const timer = start(callback, millis > LONGEST_RUNNING ? NEVER : millis, ...args);
    const end = () => {
      clear(timer);
      callback(...args);
    };
    if (millis > LONGEST_RUNNING) held.set(timer, { millis, end });
    return timer;
  },
  clearTimeout(timer: NodeJS.Timeout) {
    held.delete(timer);
    clear(timer);
  },
});
Object.assign(promises, {
  async setTimeout(millis = 0, value?: unknown, options?: { signal?: AbortSignal }) {
    if (millis <= LONGEST_RUNNING) return sleep(millis, value, options);
    return Promise.race([sleep(NEVER, value, options), new Promise((end) => setTimeout(end, millis, value))]);
  },
});
syncBuiltinESMExports();
AbortSignal.timeout = (millis) => timeout(millis > LONGEST_RUNNING ? NEVER : millis);
Socket.prototype.setTimeout = function (this: Socket) {
  return this;
};

process.on("SIGUSR2", () => {
  const [[timer, shortest] = []] = [...held].sort(([, a], [, b]) => a.millis - b.millis);
  held.delete(timer);
  console.log(JSON.stringify({ level: "test", msg: "timer ended", millis: shortest?.millis }));
  shortest?.end();
});
