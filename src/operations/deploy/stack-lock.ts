import { findHomeName } from "../../engine/inventory/find-home.ts";
import { describeHolder, howToEnd, type LeaseObject } from "../../engine/inventory/lease-holder.ts";
import { findHeldLease, Lease, LeaseHeldError, listHeldLeases } from "../../engine/inventory/lease.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { isLongMigration, longMigrationLines } from "../jobs/long-migrations.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { attempt } from "../../plan/util/index.ts";
import { asFailure } from "../../system/errors.ts";
import { isFailedRequest, isForbidden, NoResponseError } from "../../system/kube-api/api-error.ts";
import { fenceRequests } from "../../system/kube-api/fence.ts";
import { unshared } from "../../system/kube-api/shared-reads.ts";
import { awaitLock, takeLock } from "../../system/lock.ts";
import { pause } from "../../system/process.ts";
import { shortCommit } from "../records/release.ts";
import { describeCommit } from "../releases/checkout.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { lacksKubeconfig, usesPulumi } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { type Deployment, isNewApp } from "./deployment.ts";
import { readRecords, type StackRecords } from "./stack-records.ts";

const plannedAgain = "the stack may have changed since this run has read it, so it is planned again";
const lookMilliseconds = 1000;
const migrationLookMilliseconds = 10 * lookMilliseconds;

/** Where a stack's Lease is. */
interface Place {
  readonly kubectl: Kubectl;
  readonly name: string;
}

/**
 * Makes the deployments of a stack take turns: those of a checkout by a file, from their start, and those of all machines by the Lease.
 * It also knows the records by which this one has decided, and so whether another run has overtaken it.
 */
export class StackLock implements AsyncDisposable {
  /** The records of the first reading that had any answer, before any wait. */
  atStart: StackRecords | undefined;
  /** Whether it has waited for another run. */
  hasWaited = false;
  readonly #file: Disposable;
  readonly #commit: Promise<string | undefined> | undefined;
  readonly #shownPods = new Set<string>();
  #lease: Lease | undefined;
  #fence: Disposable | undefined;
  #phase: string | undefined;
  #decidedBy: StackRecords | undefined;
  /** What is left of the time for which it waits, in all. */
  #milliseconds: number;
  #awaited: string | undefined;

  private constructor(file: Disposable, { options }: Run, { app }: Deployment) {
    this.#file = file;
    this.#milliseconds = options.timeoutSeconds * 1000;
    this.#commit = isNewApp(app) ? describeCommit() : undefined;
  }

  static async open(run: Run, deployment: Deployment): Promise<StackLock> {
    const free = attempt(() => takeLock(workspace, run.stack.name));
    if (free !== undefined) return new StackLock(free, run, deployment);
    // The other run of this checkout may be a rollback.
    const atStart = (await look(run).catch(ignoreFailure))?.records;
    const file = await awaitLock(workspace, run.stack.name, run.options.timeoutSeconds, run.log);
    return Object.assign(new StackLock(file, run, deployment), { atStart, hasWaited: true });
  }

  get isHeld(): boolean {
    return this.#lease !== undefined;
  }

  /** The releases as they are now: only the holder of the Lease writes them. Undefined without the Lease, or without any. */
  get releases(): StackRecords["stored"] | undefined {
    return this.isHeld && this.#decidedBy?.stored.length !== 0 ? this.#decidedBy?.stored : undefined;
  }

  notePhase(phase: string): void {
    this.#phase = phase;
    if (this.#lease !== undefined) this.#lease.holder = { ...this.#lease.holder, phase };
  }

  /** Sends the requests of `awaitTurn`. */
  static async readAhead(run: Run): Promise<void> {
    await look(run);
  }

  /**
   * Waits until no other run holds the Lease, as its half-written release is no ground for a decision.
   *
   * @returns the records by which this run decides; undefined without a cluster that answers
   */
  async awaitTurn(run: Run): Promise<StackRecords | undefined> {
    // A later step creates or repairs a cluster that cannot be read, or reports the reason.
    const read = () => (this.isHeld ? look(run) : look(run).catch(ignoreFailure));
    let seen = run.engine?.isUnchecked === true && !this.isHeld ? undefined : await read();
    this.atStart ??= seen?.records;
    if (seen?.held !== undefined && !this.isHeld) {
      const { place } = seen;
      await unshared(() => this.#awaitFree(run, place));
      seen = await read();
    }
    return (this.#decidedBy = seen?.records);
  }

  /**
   * Takes the Lease, unless this run has it.
   *
   * @param isRequired false if there may be no cluster, or one that host steps have yet to repair
   * @param name the stack's name in the cluster, if its plan has found it. Only then, or if it is required, quorum's namespace is created.
   * @returns false if another run has overtaken this one, which must then decide again
   */
  async take(run: Run, isRequired: boolean, name?: string): Promise<boolean> {
    if (this.isHeld || (!isRequired && lacksKubeconfig(run))) return true;
    try {
      const hasWaited = await this.#acquire(run, await placeOf(run, name), isRequired || name !== undefined);
      if (!hasWaited && (await readRecords(run)).version === (this.#decidedBy?.version ?? "")) return true;
      run.log(plannedAgain);
      return false;
    } catch (error) {
      await this.#releaseLease();
      if (!isRequired && isFailedRequest(error)) return true;
      // An account for Pulumi may have no access to quorum's namespace.
      if (!isForbidden(error) || !usesPulumi(run)) throw error;
      const [reason] = asFailure(error).message.split("\n");
      run.log(
        `warning: a restore is not kept from running at the same time, as the stack's Lease cannot be written: ${reason ?? ""}`,
      );
      return true;
    }
  }

  /** A plan may fail only because another run has written between two of its reads. @returns a handler that throws any other failure */
  ignoreIfOvertaken(run: Run): (error: unknown) => Promise<undefined> {
    return async (error) => {
      const before = this.#decidedBy;
      if (this.isHeld || before === undefined || asFailure(error) instanceof NoResponseError) throw error;
      const now = await unshared(() => readRecords(run)).catch(ignoreFailure);
      if (now === undefined || now.version === before.version) throw error;
      run.log(plannedAgain);
    };
  }

  /** @returns whether it has waited */
  async #acquire(run: Run, place: Place, createsNamespace: boolean): Promise<boolean> {
    const commit = await this.#commit;
    const holder = { commit: commit && shortCommit(commit), phase: this.#phase };
    for (let hasWaited = false; ; hasWaited = true) {
      const lease = await Lease.acquire(place.kubectl, place.name, { holder, createsNamespace }).catch(
        (error: unknown) => {
          if (!(error instanceof LeaseHeldError)) throw error;
          return error;
        },
      );
      if (lease instanceof LeaseHeldError) {
        await this.#pause(run, lease.lease);
        continue;
      }
      this.#lease = lease;
      this.#fence = fenceRequests(async (isWrite) => (isWrite ? lease.confirm() : lease.assertHeld()));
      return hasWaited;
    }
  }

  async #awaitFree(run: Run, { kubectl, name }: Place): Promise<void> {
    for (let held; (held = await findHeldLease(kubectl, name)) !== undefined;) await this.#pause(run, held);
  }

  /** One step of a wait. @throws LeaseHeldError once the time is used up */
  async #pause(run: Run, held: LeaseObject): Promise<void> {
    const { stack, options, program, log } = run;
    if (this.#milliseconds <= 0) {
      // Pulumi's own command has no such option.
      const again = `run this command again${program === undefined ? ", with a longer --timeout" : ""}`;
      throw new LeaseHeldError(
        stack.name,
        held,
        `this run has waited ${options.timeoutSeconds} s, and changed nothing; ${again}`,
      );
    }
    const holder = describeHolder(held);
    if (holder !== this.#awaited)
      log(`waiting up to ${Math.ceil(this.#milliseconds / 1000)} s for ${holder}; to end that run, ${howToEnd(held)}`);
    [this.#awaited, this.hasWaited] = [holder, true];
    if (this.#milliseconds % migrationLookMilliseconds === 0) await this.#showMigrations(run).catch(ignoreFailure);
    await pause(lookMilliseconds);
    this.#milliseconds -= lookMilliseconds;
  }

  /** The other run may be waiting for a migration that hangs, which its end would not stop. */
  async #showMigrations({ stack, log }: Run): Promise<void> {
    const { kubectl, config } = await openStackCluster(stack);
    const pods = await getMany(kubectl, "pods", config.namespaces.apps, jobLabel);
    for (const pod of pods.filter((each) => isLongMigration(each) && !this.#shownPods.has(each.metadata.name))) {
      this.#shownPods.add(pod.metadata.name);
      for (const line of await longMigrationLines(kubectl, pod, stack.name)) log(line);
    }
  }

  async #releaseLease(): Promise<void> {
    const [lease, fence] = [this.#lease, this.#fence];
    this.#lease = this.#fence = undefined;
    fence?.[Symbol.dispose]();
    await lease?.release();
  }

  /** Lets the next run begin, on any machine. */
  async release(): Promise<void> {
    await this.#releaseLease();
    this.#file[Symbol.dispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

async function placeOf({ stack, options }: Run, name?: string): Promise<Place> {
  const { kubectl, config } = await openStackCluster(stack);
  const id = { stack: stack.name, owner: config.owner };
  return { kubectl, name: name ?? (await findHomeName(kubectl, id, options.existing)) };
}

const ignoreFailure = (error: unknown): undefined => void asFailure(error);

/** The stack's Lease and records; undefined if its hosts are not a cluster yet. */
async function look(
  run: Run,
): Promise<{ place: Place; held: LeaseObject | undefined; records: StackRecords } | undefined> {
  if (lacksKubeconfig(run)) return undefined;
  const { kubectl } = await openStackCluster(run.stack);
  // The Leases are one list, whatever the stack's name turns out to be.
  const [place, records] = await Promise.all([placeOf(run), readRecords(run), listHeldLeases(kubectl)]);
  return { place, records, held: await findHeldLease(kubectl, place.name) };
}
