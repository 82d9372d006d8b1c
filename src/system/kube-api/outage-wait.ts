/** Maximum outage of the API: within this time another host takes over from a failed one, even on a busy machine. */
export const outageSeconds = 60;
/** A shorter outage, as while another server takes over, needs no line. */
const quietSeconds = 5;

const scope: { current?: OutageWait | undefined } = {};

export const outageWait = (): OutageWait | undefined => scope.current;

/** A clock in milliseconds that stands still while the cluster does not answer: pods that no one can see must not run out of time. */
export const connectedTime = (): number => performance.now() - (scope.current?.milliseconds ?? 0);

/** Until it is disposed, requests without a timeout of their own wait for a cluster that does not answer, and the user is told so. */
export class OutageWait implements Disposable {
  readonly #seconds: number;
  readonly #log: (line: string) => void;
  #since: number | undefined;
  #isReported = false;
  #waited = 0;

  /** @param seconds the longest wait for one outage, which is at least `outageSeconds` */
  constructor(seconds: number, log: (line: string) => void) {
    this.#seconds = Math.max(seconds, outageSeconds);
    this.#log = log;
    scope.current = this;
  }

  /** The time that all outages have taken. */
  get milliseconds(): number {
    return this.#waited + (this.#since === undefined ? 0 : performance.now() - this.#since);
  }

  /** Notes a request without an answer. @returns whether to try it again */
  noteFault(startedAt: number, reason: string): boolean {
    this.#since ??= performance.now();
    const seconds = (performance.now() - this.#since) / 1000;
    if (performance.now() - Math.min(startedAt, this.#since) > this.#seconds * 1000) return false;
    if (seconds >= quietSeconds && !this.#isReported) {
      this.#isReported = true;
      this.#log(`the connection to the cluster is lost (${reason}); waiting up to ${this.#seconds} s for it to return`);
    }
    return true;
  }

  noteResponse(): void {
    if (this.#since === undefined) return;
    const milliseconds = performance.now() - this.#since;
    if (this.#isReported) this.#log(`the connection is back after ${Math.round(milliseconds / 1000)} s`);
    [this.#waited, this.#since, this.#isReported] = [this.#waited + milliseconds, undefined, false];
  }

  [Symbol.dispose](): void {
    scope.current = undefined;
  }
}
