import { setTimeout as sleep } from "node:timers/promises";
import { outageWait } from "../../system/kube-api/outage-wait.ts";
import { refuseIfInterrupted } from "../../system/process.ts";
import { machineToken, runIdentity, runIsDead } from "../../system/lock.ts";
import { hasReason, type Kubectl, type RequestOptions, ApiError } from "../kubernetes/kubectl.ts";
import { inventoryIdentity, recordsNamespace, systemNamespaceObject } from "./inventory.ts";
import {
  describeHolder,
  holderAnnotation,
  howToEnd,
  type LeaseHolder,
  type LeaseObject,
  thisHolder,
} from "./lease-holder.ts";
import { getOne, getPermitted } from "../kubernetes/read-objects.ts";

const durationSeconds = 30;
const renewMilliseconds = 10_000;
/** Delay after a failed renewal: more attempts fit in before the Lease expires, even if one hangs until its timeout. */
const retryMilliseconds = 1000;
/** Another machine's clock may be ahead, and a write takes time to arrive. */
const marginSeconds = 10;
const renewal: RequestOptions = { timeoutSeconds: 15, evenIfInterrupted: true };

/** Identifies the machine and boot that the holder runs on. */
const machineAnnotation = "quorum.dev/machine";

export function leaseName(stack: string): string {
  return inventoryIdentity(stack).name.replace("quorum-inventory-", "quorum-");
}

/** Whether a Lease is free: its holder has not renewed it in time, or was a process on this machine that has exited. */
export function isFree({ metadata, spec }: LeaseObject, now: number): boolean {
  if (spec.holderIdentity === undefined || spec.holderIdentity === "" || spec.renewTime === undefined) return true;
  const ends = Date.parse(spec.renewTime) + (spec.leaseDurationSeconds ?? durationSeconds) * 1000;
  return ends < now || runIsDead(spec.holderIdentity, metadata.annotations?.[machineAnnotation]);
}

/** The Leases that runs of any stack now hold; undefined if this account may not see them. */
export async function listHeldLeases(kubectl: Kubectl): Promise<LeaseObject[] | undefined> {
  const all = await getPermitted<LeaseObject>(kubectl, "leases", { namespace: recordsNamespace() });
  return all?.filter((lease) => !isFree(lease, Date.now()));
}

/** Their names. */
export async function heldLeases(kubectl: Kubectl): Promise<string[]> {
  return ((await listHeldLeases(kubectl)) ?? []).flatMap(({ metadata }) => metadata.name ?? []);
}

export async function findHeldLease(kubectl: Kubectl, stack: string): Promise<LeaseObject | undefined> {
  return (await listHeldLeases(kubectl))?.find(({ metadata }) => metadata.name === leaseName(stack));
}

/** Another run holds the Lease. */
export class LeaseHeldError extends Error {
  readonly lease: LeaseObject;

  constructor(stack: string, lease: LeaseObject, advice: string = "run this command again once that has ended") {
    super(
      `stack ${stack} is being changed by ${describeHolder(lease)}; ${advice}. To end that run, ${howToEnd(lease)}: its Lease is free at most ${durationSeconds} s later`,
    );
    this.lease = lease;
  }
}

/** Another run has taken the Lease while this one could not renew it. */
export class LeaseLostError extends Error {
  constructor(stack: string) {
    super(`this run has lost the Lease of stack ${stack} to another one, and changes nothing more`);
  }
}

export interface LeaseOptions {
  /** Added to what the Lease says about this process. */
  readonly holder?: LeaseHolder;
  /** Whether quorum's namespace is created if the cluster lacks it. @default true */
  readonly createsNamespace?: boolean;
}

/** A moment by both clocks: the monotonic one stands still while a laptop sleeps, and the other can be set back. */
const clocks = (): readonly number[] => [performance.now(), Date.now()];

/** A Lease in the cluster that prevents concurrent runs of a stack from any machine. */
export class Lease {
  /** What other runs are told from the next renewal on. */
  holder: LeaseHolder;
  readonly #kubectl: Kubectl;
  readonly #stack: string;
  #object: LeaseObject;
  #timer: NodeJS.Timeout | undefined;
  #retry: NodeJS.Timeout | undefined;
  #renewing: Promise<Error | undefined> | undefined;
  #renewedAt: readonly number[];
  #isLost = false;

  private constructor(
    kubectl: Kubectl,
    stack: string,
    object: LeaseObject,
    holder: LeaseHolder,
    at: readonly number[],
  ) {
    this.#kubectl = kubectl;
    this.#stack = stack;
    this.#object = object;
    this.holder = holder;
    this.#renewedAt = at;
    this.#timer = setInterval(() => void this.#renewOnce(), renewMilliseconds);
    this.#timer.unref();
  }

  /** A second renewal during a slow one would use the same resourceVersion, and be rejected. @returns why it has failed */
  #renewOnce(): Promise<Error | undefined> {
    return (this.#renewing ??= this.#renew().finally(() => (this.#renewing = undefined)));
  }

  /** @throws LeaseHeldError */
  static async acquire(kubectl: Kubectl, stack: string, options: LeaseOptions = {}): Promise<Lease> {
    const [holder, startedAt] = [{ ...thisHolder(), ...options.holder }, clocks()];
    const desired = leaseObject(stack, holder, {}, 0);
    const held = (object: LeaseObject) => new Lease(kubectl, stack, object, holder, startedAt);
    for (let attempt = 0; attempt < 5; attempt++) {
      const response = await write(kubectl, "create", desired, { idempotent: true });
      if (!(response instanceof Error)) return held(response);
      if (response.reason === "NotFound" && options.createsNamespace !== false) {
        await kubectl.apply([systemNamespaceObject], { dryRun: false });
        continue;
      }
      if (response.reason !== "AlreadyExists") throw response;
      const present = await read(kubectl, stack);
      if (present === undefined) continue;
      // A write whose response was lost.
      if (isSameLeaseTerm(present, desired)) return held(present);
      if (!isFree(present, Date.now())) throw new LeaseHeldError(stack, present);
      const transitions = (present.spec.leaseTransitions ?? 0) + 1;
      const next = leaseObject(stack, holder, present.metadata, transitions, desired.spec.acquireTime);
      const taken = await write(kubectl, "update", next);
      if (!(taken instanceof Error)) return held(taken);
    }
    throw new Error(`other runs repeatedly acquire the Lease of stack ${stack}; wait until they end`);
  }

  /** @throws LeaseLostError */
  assertHeld(): void {
    if (this.#isLost) throw new LeaseLostError(this.#stack);
  }

  /**
   * Makes sure that no other run can have the Lease. One that has expired is renewed first, which only succeeds if no run has held it since.
   *
   * @throws LeaseLostError, or why the cluster does not renew it
   */
  async confirm(): Promise<void> {
    const isRecent = (now: number, index: number) =>
      now - (this.#renewedAt[index] ?? 0) < (durationSeconds - marginSeconds) * 1000;
    for (const startedAt = performance.now(); ;) {
      this.assertHeld();
      if (clocks().every(isRecent)) return;
      const failure = await this.#renewOnce();
      if (failure === undefined) continue;
      refuseIfInterrupted();
      if (failure instanceof ApiError || outageWait()?.noteFault(startedAt, "its Lease cannot be renewed") !== true)
        throw failure;
      await sleep(retryMilliseconds);
    }
  }

  /** Releases the Lease, unless another run has acquired it. */
  async release(): Promise<void> {
    this.#stop();
    await this.#renewing;
    this.#stop();
    if (this.#isLost) return;
    const { uid, resourceVersion, name = "", namespace } = this.#object.metadata;
    const options = { ...renewal, preconditions: { uid, resourceVersion } };
    // The Lease expires automatically, so an unreachable cluster is no reason to fail.
    await this.#kubectl.delete("leases", { namespace, name }, options).catch(() => undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #renew(): Promise<Error | undefined> {
    const startedAt = clocks();
    clearTimeout(this.#retry);
    const response = await this.#write().catch((error: unknown) => error as Error);
    if (!(response instanceof Error)) {
      this.#object = response;
      this.#renewedAt = startedAt;
    } else if (hasReason(response, "Conflict", "NotFound")) {
      this.#isLost = true;
      this.#stop();
    } else {
      this.#retry = setTimeout(() => void this.#renewOnce(), retryMilliseconds).unref();
      return response;
    }
    return undefined;
  }

  #stop(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#retry);
  }

  /** The renewed Lease, or the API server's error. */
  async #write(): Promise<LeaseObject | ApiError> {
    const response = await this.#replace();
    if (!hasReason(response, "Conflict")) return response;
    // A renewal whose response was lost has also changed the resourceVersion.
    const present = await read(this.#kubectl, this.#stack, renewal);
    if (present === undefined || !isSameLeaseTerm(present, this.#object)) return response;
    this.#object = present;
    return this.#replace();
  }

  #replace(): Promise<LeaseObject | ApiError> {
    const { metadata, spec } = this.#object;
    const renewed = leaseObject(this.#stack, this.holder, metadata, spec.leaseTransitions ?? 0, spec.acquireTime);
    return write(this.#kubectl, "update", renewed, renewal);
  }
}

/** Whether one run has held the Lease continuously: a run's name alone may recur on another machine. */
function isSameLeaseTerm({ spec: a }: LeaseObject, { spec: b }: LeaseObject): boolean {
  return a.holderIdentity === b.holderIdentity && a.acquireTime === b.acquireTime;
}

function leaseObject(
  stack: string,
  holder: LeaseHolder,
  metadata: LeaseObject["metadata"],
  leaseTransitions: number,
  acquireTime?: string,
): LeaseObject & { readonly apiVersion: string; readonly kind: string } {
  const machine = machineToken();
  // The API requires microseconds; a Date has milliseconds.
  const now = new Date().toISOString().replace("Z", "000Z");
  return {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: {
      ...metadata,
      name: leaseName(stack),
      namespace: recordsNamespace(),
      annotations: { [holderAnnotation]: JSON.stringify(holder), ...(machine && { [machineAnnotation]: machine }) },
    },
    spec: {
      holderIdentity: runIdentity(),
      leaseDurationSeconds: durationSeconds,
      acquireTime: acquireTime ?? now,
      renewTime: now,
      leaseTransitions,
    },
  };
}

const read = (kubectl: Kubectl, stack: string, call?: RequestOptions) =>
  getOne<LeaseObject>(kubectl, "leases", recordsNamespace(), leaseName(stack), call);

/** The written Lease, or the API server's error. */
async function write(
  kubectl: Kubectl,
  verb: "create" | "update",
  lease: object,
  call: RequestOptions = {},
): Promise<LeaseObject | ApiError> {
  try {
    return await kubectl[verb]<LeaseObject>(lease, { ...call, evenIfInterrupted: true });
  } catch (error) {
    if (error instanceof ApiError) return error;
    throw error;
  }
}
