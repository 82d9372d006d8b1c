import type { Selection } from "../kubernetes/kubectl.ts";
import type { KubectlReader } from "../kubernetes/read-objects.ts";
import { Listings } from "./listings.ts";
import { isActive, mayBePulling, readPulls } from "./pulls.ts";

export interface StartLimit {
  readonly timeoutSeconds: number;
  /** Whether the user has set the timeout, which a pull then does not extend. @default false */
  readonly hasTimeout?: boolean | undefined;
  /** Gets a line for each image that is being pulled. @default none */
  readonly log?: ((line: string) => void) | undefined;
}

const lookMilliseconds = 5000;

/** The end of a wait for pods to start. Its time begins again while one of them pulls an image. */
export class StartDeadline {
  readonly #kubectl: KubectlReader;
  readonly #selection: Selection;
  readonly #limit: StartLimit;
  readonly #shown = new Set<string>();
  #timedFrom = performance.now();
  #lookedAt = performance.now();

  /** @param selection selects the pods */
  constructor(kubectl: KubectlReader, selection: Selection, limit: StartLimit) {
    [this.#kubectl, this.#selection, this.#limit] = [kubectl, selection, limit];
  }

  async isOver(): Promise<boolean> {
    const { timeoutSeconds, hasTimeout = false, log } = this.#limit;
    if (performance.now() - this.#lookedAt >= lookMilliseconds) {
      const listings = new Listings(this.#kubectl);
      const pods = (await listings.list("pods", this.#selection)) ?? [];
      const pulls = (await readPulls(pods.filter(mayBePulling), listings)).filter(isActive);
      this.#lookedAt = performance.now();
      if (pulls.length > 0 && !hasTimeout) this.#timedFrom = this.#lookedAt;
      for (const { pod, image } of pulls) {
        if (!this.#shown.has(image)) log?.(`pod ${pod.metadata.name} is pulling ${image}`);
        this.#shown.add(image);
      }
    }
    return performance.now() - this.#timedFrom >= timeoutSeconds * 1000;
  }
}
