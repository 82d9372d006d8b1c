import { maskSecrets } from "../../system/secret-values.ts";
import { list } from "../../plan/util/index.ts";
import { subjectOf } from "../diagnosis/cause.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import { Evidence } from "../diagnosis/evidence.ts";
import type { Pull } from "../diagnosis/pulls.ts";
import { pullText } from "../diagnosis/rollout-pulls.ts";
import { type RolloutState, RolloutWatch, type WatchSettings } from "../diagnosis/rollout-watch.ts";
import { SlowTerminations } from "../kubernetes/termination.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import {
  describe,
  identityOf,
  keyOf,
  type KubeObject,
  commonNamespace,
  type ObjectIdentity,
} from "../runtime/objects.ts";
import type { OneOffJobs } from "../planner/one-off.ts";
import { hasReadiness, type ReadinessContext, readinessOf } from "../kubernetes/readiness.ts";
import { hasRunningPod, isMigration } from "../kubernetes/migrations.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { podsOf, recentExit } from "../kubernetes/workload-pods.ts";
import { servingKinds } from "../kubernetes/live-fields.ts";
import { isTaskRunning, isTerminal, verboseOnly } from "../../system/progress.ts";
import type { AnswerWatch } from "./answers.ts";
import { NotReadyError } from "./not-ready.ts";
import { reportReady, reportUnready, runsPods } from "./workload-tasks.ts";
import { WatchedPause } from "../kubernetes/watched-pause.ts";
import type { OffNodes } from "../kubernetes/off-nodes.ts";
import { connectedTime } from "../../system/kube-api/outage-wait.ts";
import { isPostgresCluster } from "../../plan/objects/index.ts";

export interface WaitSettings extends WatchSettings {
  readonly log: (line: string) => void;
  readonly timeoutSeconds: number;
  /** Whether the user has set the timeout. Otherwise it starts again while a migration runs or an image is pulled. @default false */
  readonly hasTimeout?: boolean | undefined;
  /** Whether the command has no `--timeout`, as is the case for Pulumi's own. @default false */
  readonly lacksTimeoutOption?: boolean | undefined;
  /** Whether the run deploys an earlier release, which `up` would replace with the checkout. @default false */
  readonly restores?: boolean | undefined;
  /** Gets the diagnoses of all unready workloads, every few seconds. @default each new cause is logged */
  readonly onDiagnoses?: ((state: Pick<RolloutState, "diagnoses" | "news">) => void) | undefined;
  /** Jobs that are observed while waiting for other objects. @default none */
  readonly jobs?: OneOffJobs;
  /** Objects that are not waited for, but whose progress is shown if they have started. @default none */
  readonly others?: readonly ObjectIdentity[];
  /** Workloads that Pulumi has waited for in vain. They have failed, unless they have changed since. @default none */
  readonly givenUp?: readonly KubeObject[];
  /** @default a ready pod need not answer */
  readonly answers?: AnswerWatch | undefined;
  /** @default the pods of all nodes are waited for */
  readonly offNodes?: OffNodes | undefined;
}

const retryAdvice = (restores: boolean | undefined): string => (restores === true ? "try again" : "run up again");

const podLookSeconds = 3;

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
  const started = connectedTime();
  const [watch, slow] = [new RolloutWatch(settings), new SlowTerminations()];
  let identities = objects.filter(({ kind }) => hasReadiness(kind)).map(identityOf);
  const workloads = identities.filter(({ kind }) => servingKinds.has(kind));
  /** When each workload was first ready, by key. */
  const readyAt = new Map<string, number>();
  /** Those that are not polled any more. */
  const settled = new Map<string, KubeObject>();
  let context: ReadinessContext | undefined;
  let output = "";
  let podsSeen = started;
  let timedFrom = started;
  let diagnoses: readonly Diagnosis[] = [];
  let pulls: readonly Pull[] = [];
  const diagnosisOf = (object: KubeObject) =>
    diagnoses.find(({ workload }) => keyOf(identityOf(workload)) === keyOf(identityOf(object)));
  using pauses = new WatchedPause(kubectl, ({ type, object }) => {
    const { ready, failed = false } = readinessOf(object, context);
    return type === "DELETED" || ready || failed;
  });
  while (identities.length > 0) {
    const live = await pollObjects(identities, pulls, settings);
    if (live.some(({ kind }) => kind === "PersistentVolumeClaim")) context ??= await readContext(kubectl);
    const erring = (await settings.answers?.observe(live)) ?? [];
    const failures = erring.filter(({ failure }) => failure !== undefined);
    for (const { object, reason } of failures) reportUnready(object, "failed", reason);
    if (failures.length > 0)
      throw new NotReadyError({
        objects: failures.map(({ object }) => object),
        causes: failures.flatMap(({ failure }) => failure ?? []),
        advice: `fix the cause and ${retryAdvice(settings.restores)}`,
      });
    const lacking = pendingOf(
      live.filter((object) => !erring.some((each) => each.object === object)),
      context,
    );
    const candidates = lacking.map(({ object }) => object);
    const stranded = (await settings.offNodes?.unblock(kubectl, candidates)) ?? [];
    for (const object of stranded) reportUnready(object, "stopped", "a host is off");
    const unready = [...erring, ...lacking.filter(({ object }) => !stranded.includes(object))];
    const isUnready = new Set(unready.map(({ object }) => object));
    const ready = live.filter((object) => servingKinds.has(object.kind) && !isUnready.has(object));
    const pending = [...unready, ...(await restartedAmong(ready, readyAt, kubectl))];
    for (const object of ready) settled.set(keyOf(identityOf(object)), object);
    for (const { object } of pending) settled.delete(keyOf(identityOf(object)));
    const absent = identities.filter(
      (identity) => !live.some((object) => keyOf(identityOf(object)) === keyOf(identity)),
    );
    if (absent.length > 0)
      throw new Error(`${absent.map(describe).join(", ")} was deleted in the meantime; run up again`);
    for (const object of live)
      if (!stranded.includes(object) && !pending.some((each) => each.object === object))
        reportReady(object, diagnosisOf(object));
    for (const each of pending) reportRunning(each, pulls, diagnosisOf(each.object));
    if (pending.length === 0) {
      if (ready.length === workloads.length) return;
      identities = workloads;
      continue;
    }
    const text = waitingFor(withPulls(pending, pulls));
    if (text !== output) verboseOnly(log)(maskSecrets(text));
    output = text;
    const now = connectedTime();
    const awaited = pending.map(({ object }) => object);
    const failed = pending.filter(
      ({ object }) => readinessOf(object, context).failed === true || isGivenUp(object, settings),
    );
    let isOver = now - timedFrom > timeoutSeconds * 1000;
    if (now - podsSeen > podLookSeconds * 1000 || failed.length > 0 || isOver) {
      podsSeen = now;
      const others = (settings.others ?? []).filter((each) => runsPods(each) && (isOver || isTaskRunning(keyOf(each))));
      const state = await watch.observe(awaited, isOver, others);
      pulls = state.pulls;
      if (settings.hasTimeout !== true) {
        const idleSeconds = awaited.some((object) => isAtLongWork(object, state.pods)) ? 0 : state.secondsSincePull;
        timedFrom = Math.max(timedFrom, now - idleSeconds * 1000);
        isOver = now - timedFrom > timeoutSeconds * 1000;
      }
      const crashed = [...settled].filter(([key, object]) =>
        recentExit(podsOf(object, state.pods), readyAt.get(key) ?? 0),
      );
      if (crashed.length > 0) {
        // They belong in this report, so the observation is repeated with them.
        identities = [...awaited, ...crashed.map(([, object]) => object)].map(identityOf);
        podsSeen = -Infinity;
      }
      const stuck = pending.filter((each) => state.stuck.includes(each.object) || failed.includes(each));
      diagnoses = state.diagnoses;
      if ((stuck.length > 0 && crashed.length === 0) || isOver) {
        for (const each of pending) {
          const diagnosis = diagnosisOf(each.object);
          const hasFailed = isOver || stuck.includes(each) || diagnosis !== undefined;
          const reason = pullText(each.object, pulls) ?? each.reason;
          reportUnready(each.object, hasFailed ? "failed" : "stopped", reason, diagnosis);
        }
        throw await notReady(withPulls(pending, pulls), stuck, diagnoses, settings);
      }
      for (const line of slow.observe(awaited, state.pods, now)) log(line);
      if (settings.onDiagnoses !== undefined) settings.onDiagnoses(state);
      // A terminal shows them below the workload's line.
      else if (!isTerminal()) for (const line of state.news) log(maskSecrets(line));
      if (crashed.length > 0) continue;
    }
    identities = pending.map(({ object }) => identityOf(object));
    // Visitors get the errors of a failing release until it is rolled back.
    const watched = lacking.map(({ object }) => object);
    await pauses.wait(watched, erring.length > 0 ? 1000 : pollMilliseconds(now - started));
  }
}

const withPulls = (pending: readonly Pending[], pulls: readonly Pull[]): Pending[] =>
  pending.map(({ object, reason }) => ({ object, reason: pullText(object, pulls) ?? reason }));

function reportRunning({ object, reason }: Pending, pulls: readonly Pull[], diagnosis?: Diagnosis): void {
  reportUnready(object, "running", pullText(object, pulls) ?? (object.kind === "Job" ? "running" : reason), diagnosis);
}

/** The pause grows with the time already waited: a controller only needs moments to see a change, and most pods start within a minute. */
function pollMilliseconds(waited: number): number {
  if (waited < 1000) return 200;
  return waited < 60_000 ? 1000 : 2000;
}

/** Whether it takes as long as the data are large: a migration, or a Job that imports, recovers or clones an instance of CloudNativePG. */
function isAtLongWork(object: KubeObject, pods: readonly KubeObject[]): boolean {
  if (!isPostgresCluster(object)) return isMigration(object) && hasRunningPod(object, pods);
  return hasRunningPod(
    object,
    pods.filter(({ metadata }) => metadata.labels?.["cnpg.io/jobRole"] !== undefined),
  );
}

const isGivenUp = ({ metadata }: KubeObject, { givenUp = [] }: WaitSettings): boolean =>
  givenUp.some((other) => ["uid", "generation"].every((field) => other.metadata[field] === metadata[field]));

/** A container that crashes is ready again after each restart. Records the time for workloads that are ready for the first time. */
async function restartedAmong(
  ready: readonly KubeObject[],
  readyAt: Map<string, number>,
  kubectl: Kubectl,
): Promise<Pending[]> {
  const again = ready.filter((object) => readyAt.has(keyOf(identityOf(object))));
  const pods =
    again.length === 0 ? [] : ((await getPermitted(kubectl, "pods", { namespace: commonNamespace(again) })) ?? []);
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
  pulls: readonly Pull[],
  { kubectl, jobs, others = [] }: WaitSettings,
): Promise<KubeObject[]> {
  const keys = new Set(identities.map(keyOf));
  const observed = [...(jobs?.running ?? []), ...others.filter((other) => isTaskRunning(keyOf(other)))];
  const seen = await kubectl.get([
    ...new Map([...observed, ...identities].map((each) => [keyOf(each), each])).values(),
  ]);
  await jobs?.see(seen);
  for (const object of seen.filter((each) => !keys.has(keyOf(identityOf(each))))) {
    const { ready, reason } = readinessOf(object);
    if (ready) reportReady(object);
    else reportRunning({ object, reason }, pulls);
  }
  return seen.filter((object) => keys.has(keyOf(identityOf(object))));
}

/** The objects among these that are not ready, or have failed. */
export function pendingOf(live: readonly KubeObject[], context?: ReadinessContext): Pending[] {
  return live.flatMap((object) => {
    const { ready, reason } = readinessOf(object, context);
    return ready ? [] : [{ object, reason }];
  });
}

async function readContext(kubectl: Kubectl): Promise<ReadinessContext> {
  const items = await kubectl.list("storageclasses");
  const late = items.filter((item) => item["volumeBindingMode"] === "WaitForFirstConsumer");
  return { lateBindingClasses: new Set(late.map(({ metadata }) => metadata.name)) };
}

/**
 * Lists every workload with a known problem, also those that are not stuck yet.
 *
 * @param stuck none after the timeout
 */
async function notReady(
  pending: readonly Pending[],
  stuck: readonly Pending[],
  diagnoses: readonly Diagnosis[],
  {
    kubectl,
    timeoutSeconds,
    services = new Map(),
    failsFast = false,
    lacksTimeoutOption = false,
    restores,
  }: WaitSettings,
): Promise<NotReadyError> {
  const failed = stuck.length > 0 ? stuck : pending;
  const evidence = new Evidence(kubectl);
  const unexplained = failed.filter(({ object }) => !diagnoses.some(({ workload }) => workload === object));
  const others = unexplained.map(async ({ object, reason }) => {
    const { namespace, name } = object.metadata;
    const { message = reason } =
      (await evidence.warnings(namespace)).find(({ involvedObject }) =>
        `${involvedObject.name}-`.startsWith(`${name}-`),
      ) ?? {};
    return `${describe(identityOf(object))}: ${reason}${reason.includes(message) ? "" : `; last warning: ${message}`}`;
  });
  const names = [...new Set([...failed.map(({ object }) => object), ...diagnoses.map(({ workload }) => workload)])].map(
    (object) => subjectOf(object, services).name,
  );
  const jobs = stuck.map(({ object }) => subjectOf(object, services)).filter(({ key }) => key?.startsWith("jobs."));
  const fix = `fix the cause${stuck.length === 0 && !lacksTimeoutOption ? ", or increase --timeout," : ""} and ${retryAdvice(restores)}`;
  return new NotReadyError({
    objects: failed.map(({ object }) => object),
    heading:
      stuck.length === 0
        ? `not ready after ${timeoutSeconds} s`
        : `${list(names)} ${names.length === jobs.length ? "failed" : `${names.length === 1 ? "does" : "do"} not become ready`}`,
    causes: [...diagnoses, ...(await Promise.all(others))],
    advice: stuck.length > 0 && failsFast ? undefined : fix,
    shortcut:
      jobs[0] && jobs.map(({ name }) => `to repeat ${name} without a change: npx quorum job run ${name}`).join("; "),
  });
}
