import type { types } from "@pulumi/kubernetes";
import type { Unwrap } from "@pulumi/pulumi";
import { machineToken, runIdentity, runIsDead } from "../../system/lock.ts";
import { hasReason, type Kubectl, type RequestOptions, ApiError } from "../kubernetes/kubectl.ts";
import { inventoryIdentity, recordsNamespace, systemNamespaceObject } from "./inventory.ts";
import { getOne, getPermitted } from "../kubernetes/read-objects.ts";

const durationSeconds = 30;
const renewMilliseconds = 10_000;
/** Delay after a failed renewal: more attempts fit in before the Lease expires, even if one hangs until its timeout. */
const retryMilliseconds = 1000;
const renewal: RequestOptions = { timeoutSeconds: 15, evenIfInterrupted: true };

/** Identifies the machine and boot that the holder runs on. */
const machineAnnotation = "quorum.dev/machine";

interface LeaseObject {
  readonly metadata: Unwrap<types.input.meta.v1.ObjectMeta>;
  readonly spec: Unwrap<types.input.coordination.v1.LeaseSpec>;
}

export function leaseName(stack: string): string {
  return inventoryIdentity(stack).name.replace("quorum-inventory-", "quorum-");
}

/** Whether a Lease is free: its holder has not renewed it in time, or was a process on this machine that has exited. */
export function isFree({ metadata, spec }: LeaseObject, now: number): boolean {
  if (spec.holderIdentity === undefined || spec.holderIdentity === "" || spec.renewTime === undefined) return true;
  const ends = Date.parse(spec.renewTime) + (spec.leaseDurationSeconds ?? durationSeconds) * 1000;
  return ends < now || runIsDead(spec.holderIdentity, metadata.annotations?.[machineAnnotation]);
}

const listLeases = async (kubectl: Kubectl): Promise<LeaseObject[]> =>
  (await getPermitted<LeaseObject>(kubectl, "leases", { namespace: recordsNamespace() })) ?? [];

/** The names of the Leases that runs of any stack now hold. */
export async function heldLeases(kubectl: Kubectl): Promise<string[]> {
  const all = await listLeases(kubectl);
  return all.flatMap((lease) => (isFree(lease, Date.now()) ? [] : (lease.metadata.name ?? [])));
}

function refuseHeld(lease: LeaseObject | undefined, stack: string): void {
  if (lease === undefined || isFree(lease, Date.now())) return;
  const { holderIdentity, acquireTime } = lease.spec;
  throw new Error(
    `stack ${stack} is being changed by another run (${holderIdentity ?? "unknown"}, since ${acquireTime ?? "unknown"}); wait until it ends, or stop it: its Lease expires ${durationSeconds} s later`,
  );
}

/** Changes nothing. @throws if another run holds the stack's Lease */
export async function refuseHeldLease(kubectl: Kubectl, stack: string): Promise<void> {
  const all = await listLeases(kubectl);
  refuseHeld(
    all.find(({ metadata }) => metadata.name === leaseName(stack)),
    stack,
  );
}

/** A Lease in the cluster that prevents concurrent runs of a stack from any machine. */
export class Lease {
  readonly #kubectl: Kubectl;
  readonly #stack: string;
  #object: LeaseObject;
  #timer: NodeJS.Timeout | undefined;
  #retry: NodeJS.Timeout | undefined;
  #renewing: Promise<void> | undefined;
  #renewedAt = performance.now();
  #lost: Error | undefined;

  private constructor(kubectl: Kubectl, stack: string, object: LeaseObject) {
    this.#kubectl = kubectl;
    this.#stack = stack;
    this.#object = object;
    this.#timer = setInterval(() => this.#renewOnce(), renewMilliseconds);
    this.#timer.unref();
  }

  /** A second renewal during a slow one would use the same resourceVersion, and be rejected. */
  #renewOnce(): void {
    this.#renewing ??= this.#renew().finally(() => (this.#renewing = undefined));
  }

  /** @throws with the holder and the time of acquisition if another run holds the Lease */
  static async acquire(kubectl: Kubectl, stack: string): Promise<Lease> {
    const desired = leaseObject(stack, {}, 0);
    for (let attempt = 0; attempt < 5; attempt++) {
      const response = await write(kubectl, "create", desired, { idempotent: true });
      if (!(response instanceof Error)) return new Lease(kubectl, stack, response);
      if (response.reason === "NotFound") {
        await kubectl.apply([systemNamespaceObject], { dryRun: false });
        continue;
      }
      if (response.reason !== "AlreadyExists") throw response;
      const present = await read(kubectl, stack);
      if (present === undefined) continue;
      // A write whose response was lost.
      if (isSameLeaseTerm(present, desired)) return new Lease(kubectl, stack, present);
      refuseHeld(present, stack);
      const taken = await write(
        kubectl,
        "update",
        leaseObject(stack, present.metadata, (present.spec.leaseTransitions ?? 0) + 1, desired.spec.acquireTime),
      );
      if (!(taken instanceof Error)) return new Lease(kubectl, stack, taken);
    }
    throw new Error(`other runs repeatedly acquire the Lease of stack ${stack}; wait until they end`);
  }

  /** @throws if the Lease was lost */
  assertHeld(): void {
    if (this.#lost !== undefined) throw this.#lost;
  }

  /** Releases the Lease, unless another run has acquired it. */
  async release(): Promise<void> {
    this.#stop();
    await this.#renewing;
    this.#stop();
    if (this.#lost !== undefined) return;
    const { uid, resourceVersion, name = "", namespace } = this.#object.metadata;
    const options = { ...renewal, preconditions: { uid, resourceVersion } };
    // The Lease expires automatically, so an unreachable cluster is no reason to fail.
    await this.#kubectl.delete("leases", { namespace, name }, options).catch(() => undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  async #renew(): Promise<void> {
    const startedAt = performance.now();
    const response = await this.#write().catch((error: unknown) => error as Error);
    if (!(response instanceof Error)) {
      this.#object = response;
      this.#renewedAt = startedAt;
    } else if (
      hasReason(response, "Conflict", "NotFound") ||
      performance.now() - this.#renewedAt > durationSeconds * 1000
    ) {
      this.#lost = new Error(
        `this run lost the Lease of stack ${this.#stack} (${response.message}); check whether another run is active, then run the command again`,
      );
      this.#stop();
    } else {
      this.#retry = setTimeout(() => this.#renewOnce(), retryMilliseconds).unref();
    }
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
    const renewed = leaseObject(this.#stack, metadata, spec.leaseTransitions ?? 0, spec.acquireTime);
    return write(this.#kubectl, "update", renewed, renewal);
  }
}

/** Whether one run has held the Lease continuously: a run's name alone may recur on another machine. */
function isSameLeaseTerm({ spec: a }: LeaseObject, { spec: b }: LeaseObject): boolean {
  return a.holderIdentity === b.holderIdentity && a.acquireTime === b.acquireTime;
}

function leaseObject(
  stack: string,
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
      ...(machine === undefined ? {} : { annotations: { [machineAnnotation]: machine } }),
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
