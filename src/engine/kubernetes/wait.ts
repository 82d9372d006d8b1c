import { pause } from "../../system/process.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { DeniedPods } from "./denied-pods.ts";
import { SlowTerminations } from "./termination.ts";
import type { Kubectl } from "./kubectl.ts";
import {
  describe,
  identityOf,
  keyOf,
  type KubeObject,
  namespaceFlags,
  type ObjectIdentity,
} from "../runtime/objects.ts";
import type { OneOffJobs } from "../direct/index.ts";
import { hasReadiness, type ReadinessContext, readinessOf } from "./readiness.ts";
import { getItems, getPermitted } from "./read-objects.ts";
import { deadlineExceeded, podsOf, recentExit, FailureClock, failureMessage } from "./stuck-pods.ts";
import { type LiveEvent, servingKinds } from "./live-fields.ts";

export interface WaitSettings {
  readonly kubectl: Kubectl;
  readonly log: (line: string) => void;
  readonly timeoutSeconds: number;
  /** Throws if this run no longer holds the stack's lease. */
  readonly assertLease?: () => void;
  /** Jobs that are observed while waiting for other objects. @default none */
  readonly jobs?: OneOffJobs;
}

/** Objects that do not become ready; `message` has the reason for each. */
export class NotReadyError extends Error {
  /** The objects' state when the wait ended. */
  readonly objects: readonly KubeObject[];

  constructor(message: string, objects: readonly KubeObject[]) {
    // Admission control also repeats values when it rejects a workload's pods.
    super(maskSecrets(message));
    this.name = "NotReadyError";
    this.objects = objects;
  }
}

/** How long a pod can be stuck before the wait fails. */
const stuckSeconds = 30;
const podLookSeconds = 4;

/** State from earlier observations of the pods. */
interface Seen {
  readonly clock: FailureClock;
  readonly denied: DeniedPods;
  readonly slow: SlowTerminations;
}

interface Pending {
  readonly object: KubeObject;
  readonly reason: string;
}

/**
 * Waits until all of these objects are ready, and reports what it waits for whenever that changes. Workloads that were ready before the
 * others are checked again at the end.
 *
 * @throws NotReadyError with the objects that have failed, are stuck, or are not ready before the timeout
 */
export async function waitUntilReady(objects: readonly KubeObject[], settings: WaitSettings): Promise<void> {
  const { kubectl, log, timeoutSeconds } = settings;
  const started = performance.now();
  const seen = { clock: new FailureClock(), denied: new DeniedPods(), slow: new SlowTerminations() };
  let identities = objects.filter(({ kind }) => hasReadiness(kind)).map(identityOf);
  const workloads = identities.filter(({ kind }) => servingKinds.has(kind));
  /** When each workload was first ready, by key. */
  const readyAt = new Map<string, number>();
  let context: ReadinessContext | undefined;
  let output = "";
  let podsSeen = started;
  let unscheduled: ReadonlyMap<string, string> = new Map();
  while (identities.length > 0) {
    settings.assertLease?.();
    const live = await pollObjects(identities, settings);
    if (live.some(({ kind }) => kind === "PersistentVolumeClaim")) context ??= await readContext(kubectl);
    const unready = pendingOf(live, context).map(({ object, reason }) => {
      const cause = unscheduled.get(keyOf(identityOf(object)));
      return { object, reason: cause === undefined ? reason : `${reason} (${cause})` };
    });
    const isUnready = new Set(unready.map(({ object }) => object));
    const ready = live.filter((object) => servingKinds.has(object.kind) && !isUnready.has(object));
    const pending = [...unready, ...(await restartedAmong(ready, readyAt, kubectl))];
    const absent = identities.filter(
      (identity) => !live.some((object) => keyOf(identityOf(object)) === keyOf(identity)),
    );
    if (absent.length > 0)
      throw new Error(`${absent.map(describe).join(", ")} was deleted in the meantime; run up again`);
    if (pending.length === 0) {
      if (ready.length === workloads.length) return;
      identities = workloads;
      continue;
    }
    const text = waitingFor(pending);
    if (text !== output) log(maskSecrets(text));
    output = text;
    const now = performance.now();
    if (now - podsSeen > podLookSeconds * 1000) {
      podsSeen = now;
      unscheduled = await refuseStuck(settings, pending, seen, now);
    }
    if (now - started > timeoutSeconds * 1000) {
      const message = await timeoutMessage(kubectl, pending, timeoutSeconds);
      throw new NotReadyError(
        message,
        pending.map(({ object }) => object),
      );
    }
    identities = pending.map(({ object }) => identityOf(object));
    await pause(now - started < 10_000 ? 1000 : 2000);
  }
}

/** A container that crashes is ready again after each restart. Records the time for workloads that are ready for the first time. */
async function restartedAmong(
  ready: readonly KubeObject[],
  readyAt: Map<string, number>,
  kubectl: Kubectl,
): Promise<Pending[]> {
  const again = ready.filter((object) => readyAt.has(keyOf(identityOf(object))));
  const pods = again.length === 0 ? [] : ((await getPermitted(kubectl, ["pods", ...namespaceFlags(again)])) ?? []);
  return ready.flatMap((object) => {
    const key = keyOf(identityOf(object));
    const since = readyAt.get(key);
    readyAt.set(key, since ?? Date.now());
    const reason = since === undefined ? undefined : recentExit(podsOf(object, pods), since);
    return reason === undefined ? [] : [{ object, reason }];
  });
}

/** Few enough to read at a glance. */
const named = 3;

function waitingFor(pending: readonly Pending[]): string {
  const parts = pending.slice(0, named).map(({ object, reason }) => `${describe(identityOf(object))}: ${reason}`);
  const more = pending.length - parts.length;
  return `waiting for ${parts.join("; ")}${more > 0 ? `; and ${more} more` : ""}`;
}

/** Reads the current state of the awaited objects. */
async function pollObjects(
  identities: readonly ObjectIdentity[],
  { kubectl, jobs }: WaitSettings,
): Promise<KubeObject[]> {
  if (jobs === undefined) return kubectl.get(identities);
  const keys = new Set(identities.map(keyOf));
  const seen = await kubectl.get([...identities, ...jobs.running.filter((job) => !keys.has(keyOf(job)))]);
  await jobs.see(seen);
  return seen.filter((object) => keys.has(keyOf(identityOf(object))));
}

/** The objects among these that are not ready. @throws if one of them has failed permanently */
export function pendingOf(live: readonly KubeObject[], context?: ReadinessContext): Pending[] {
  return live.flatMap((object) => {
    const { ready, reason, failed } = readinessOf(object, context);
    if (failed === true)
      throw new NotReadyError(
        `${describe(identityOf(object))}: ${reason}; see kubectl describe ${object.kind.toLowerCase()} ${object.metadata.name}, fix the cause and run up again${object.kind === "Job" ? ", after kubectl delete job if it should run again unchanged" : ""}`,
        [object],
      );
    return ready ? [] : [{ object, reason }];
  });
}

async function readContext(kubectl: Kubectl): Promise<ReadinessContext> {
  const items = await getItems(kubectl, ["storageclasses"]);
  const late = items.filter((item) => item["volumeBindingMode"] === "WaitForFirstConsumer");
  return { lateBindingClasses: new Set(late.map(({ metadata }) => metadata.name)) };
}

/**
 * Fails the wait if pods are stuck. Unschedulable pods do not count: a cluster autoscaler needs several minutes to add a node.
 *
 * @returns why pods have been unschedulable for that long, by the key of their workload
 */
async function refuseStuck(
  { kubectl, log }: WaitSettings,
  pending: readonly Pending[],
  { clock, denied, slow }: Seen,
  now: number,
): Promise<ReadonlyMap<string, string>> {
  const unscheduled = new Map<string, string>();
  const workloads = pending.map(({ object }) => object).filter(({ metadata }) => metadata.namespace !== undefined);
  if (workloads.length === 0) return unscheduled;
  const where = namespaceFlags(workloads);
  const [items, denials] = await Promise.all([
    getItems(kubectl, ["pods", ...where]),
    denied.observe(kubectl, workloads, where),
  ]);
  for (const line of slow.observe(workloads, items, now)) log(line);
  const owners = pending.map(({ object }) => ({ object, pods: podsOf(object, items) }));
  const stuck = new Map<KubeObject, string>();
  for (const [object, reason] of denials)
    stuck.set(
      object,
      `${describe(identityOf(object))} cannot create its pods: ${reason}; fix the reported fields, and run up again`,
    );
  const failures = clock.observe(
    owners.flatMap(({ pods }) => pods),
    now,
  );
  const isFailing = ({ pods }: (typeof owners)[number]) =>
    failures.some(({ failure }) => pods.some(({ metadata }) => metadata.name === failure.pod));
  const progressing = owners.filter((owner) => servingKinds.has(owner.object.kind) && !isFailing(owner));
  for (const { failure, milliseconds } of failures) {
    const owner = owners.find(({ pods }) => pods.some(({ metadata }) => metadata.name === failure.pod));
    if (owner === undefined) continue;
    // Many processes exit if a server that they depend on is not up yet.
    const { namespace } = owner.object.metadata;
    if (failure.restarts !== undefined && progressing.some(({ object }) => object.metadata.namespace === namespace))
      clock.excuse(failure);
    if ((milliseconds < stuckSeconds * 1000 && failure.isFinal !== true) || clock.isExcused(failure)) continue;
    // A workload's pods fail the same way, so one is enough to report.
    if (failure.family === "scheduling") unscheduled.set(keyOf(identityOf(owner.object)), failure.message);
    else stuck.set(owner.object, failureMessage(owner.object, failure, Math.round(milliseconds / 1000)));
  }
  for (const { object } of pending) {
    const exceeded = stuck.has(object)
      ? undefined
      : deadlineExceeded(object, unscheduled.get(keyOf(identityOf(object))));
    if (exceeded !== undefined && clock.lasts(`${describe(identityOf(object))} deadline`, now) >= stuckSeconds * 1000)
      stuck.set(object, exceeded);
  }
  if (stuck.size > 0) throw new NotReadyError([...stuck.values()].join("\n"), [...stuck.keys()]);
  return unscheduled;
}

async function timeoutMessage(kubectl: Kubectl, pending: readonly Pending[], seconds: number): Promise<string> {
  const where = namespaceFlags(pending.map(({ object }) => object));
  const items =
    (await getPermitted<LiveEvent>(kubectl, ["events", ...where, "--field-selector", "type=Warning"])) ?? [];
  const lines = pending.map(({ object, reason }) => {
    const { namespace, name } = object.metadata;
    const last = items
      .filter(
        ({ involvedObject }) =>
          involvedObject.namespace === namespace &&
          (involvedObject.name === name || (involvedObject.name ?? "").startsWith(`${name}-`)),
      )
      .sort((a, b) => (a.lastTimestamp ?? "").localeCompare(b.lastTimestamp ?? ""))
      .at(-1);
    const warning =
      last?.message === undefined || reason.includes(last.message) ? "" : `; last warning: ${last.message}`;
    return `  ${describe(identityOf(object))}: ${reason}${warning}`;
  });
  return `not ready after ${seconds} s; fix the cause, or increase --timeout, and run up again:\n${lines.join("\n")}`;
}
