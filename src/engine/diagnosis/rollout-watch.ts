import { defaultProgressSeconds, minReadySeconds } from "../../plan/services/index.ts";
import { mapLimited } from "../../system/concurrency.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { podSpecOf, servingKinds, specOf, statusOf } from "../kubernetes/live-fields.ts";
import { isMigration } from "../kubernetes/migrations.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { podsOf, selects } from "../kubernetes/workload-pods.ts";
import { identityOf, keyOfObject, type KubeObject, commonNamespace, type ObjectIdentity } from "../runtime/objects.ts";
import { type Cause, type ServiceNamespaces, settingOf, subjectOf } from "./cause.ts";
import { diagnose, type Diagnosis, diagnosisOf, linesOf } from "./diagnose.ts";
import { Evidence } from "./evidence.ts";
import { probeSeconds } from "./probes.ts";
import { isActive, type Pull } from "./pulls.ts";
import { readRolloutPulls, secondsSincePull } from "./rollout-pulls.ts";
import { preemptForJobs } from "../kubernetes/preempt.ts";
import { isPostgresCluster } from "../../plan/objects/index.ts";

/** How long a pod can be stuck before its rollout has failed. */
const stuckSeconds = 30;
/** Workloads of one observation, as each may need a process here and in its pod; the others have their turn next. */
const batchSize = 12;
/** How long a server may take to start once its image is there. Until then, its clients' crashes are not theirs. */
const serverStartSeconds = 60;

export interface WatchSettings {
  readonly kubectl: Kubectl;
  /** For the keys in messages. @default none */
  readonly services?: ServiceNamespaces | undefined;
  /** Whether the first crash or wrong port counts as stuck, for a developer who is about to fix it. @default false */
  readonly failsFast?: boolean;
}

/** The state of a rollout's unready workloads. */
export interface RolloutState {
  /** Of each workload with a known problem. */
  readonly diagnoses: readonly Diagnosis[];
  /** The lines of the causes that no earlier observation had. */
  readonly news: readonly string[];
  /** Workloads that do not become ready without a change. */
  readonly stuck: readonly KubeObject[];
  /** All pods of their namespaces. */
  readonly pods: readonly KubeObject[];
  /** The slow pulls in progress, also those of other workloads in these namespaces. */
  readonly pulls: readonly Pull[];
  /** The time that counts against a deadline at most, as pulls have taken the time before it. */
  readonly secondsSincePull: number;
}

/** A cause over time: a crashing container runs between its crashes, and can be ready then. */
interface Sighting {
  cause: Cause;
  lastAt: number;
  /** When it first blocked its pod. */
  blocksSince?: number;
  /** Restarts up to which another workload may have caused the crash. */
  excused?: number;
  isReported?: boolean;
}

/** Diagnoses the workloads of a rollout again and again, and decides which of them are stuck. */
export class RolloutWatch {
  readonly #kubectl: Kubectl;
  readonly #services: ServiceNamespaces;
  readonly #since = Date.now();
  readonly #logs = new Map<string, readonly string[]>();
  /** By the workload's key, then by the cause's ID. */
  readonly #sightings = new Map<string, Map<string, Sighting>>();

  readonly #last = new Map<string, { readonly diagnosis: Diagnosis | undefined; readonly at: number }>();
  readonly #failsFast: boolean;

  constructor({ kubectl, services = new Map(), failsFast = false }: WatchSettings) {
    this.#kubectl = kubectl;
    this.#services = services;
    this.#failsFast = failsFast;
  }

  /**
   * @param objects those that are not ready
   * @param isLast whether all must be diagnosed now, for a final report
   * @param others further objects of the rollout, whose pulls these may be waiting for
   */
  async observe(
    objects: readonly KubeObject[],
    isLast: boolean = false,
    others: readonly ObjectIdentity[] = [],
  ): Promise<RolloutState> {
    const workloads = objects.filter(
      (object) => servingKinds.has(object.kind) || ["Job", "Pod"].includes(object.kind) || isPostgresCluster(object),
    );
    const pods = await readPods(this.#kubectl, workloads);
    const evidence = new Evidence(this.#kubectl, this.#logs);
    const hasCrashed = workloads.some((workload) => lastCrash(workload, pods) !== undefined);
    const needsEnded = isLast || hasCrashed || workloads.some(isPastDeadline);
    const pulls = await readRolloutPulls(evidence, pods, [...workloads.map(identityOf), ...others], needsEnded);
    const sincePull = secondsSincePull(pulls, hasCrashed);
    const settings = { evidence, pods, services: this.#services, since: this.#since };
    const lastAt = (workload: KubeObject) =>
      readinessOf(workload).failed === true ? -2 : (this.#last.get(keyOfObject(workload))?.at ?? -1);
    const batch = workloads.toSorted((a, b) => lastAt(a) - lastAt(b)).slice(0, isLast ? undefined : batchSize);
    await mapLimited(batch, batchSize, async (workload) => {
      const diagnosis = await diagnose(workload, settings);
      this.#last.set(keyOfObject(workload), { diagnosis, at: performance.now() });
    });
    const found = workloads.map((workload) => this.#last.get(keyOfObject(workload))?.diagnosis);
    const progressing = workloads.filter(
      ({ kind }, index) => servingKinds.has(kind) && !found[index]?.causes.some(isFailure),
    );
    const news = await preemptForJobs(this.#kubectl, pods);
    const now = performance.now();
    const state = { diagnoses: [] as Diagnosis[], news, stuck: [] as KubeObject[], pods };
    const pulling = { pulls: pulls.filter(isActive), secondsSincePull: sincePull };
    for (const [index, workload] of workloads.entries()) {
      const { name } = subjectOf(workload, this.#services);
      // A pull is no fault of the workload.
      const faults = found[index]?.causes.filter(({ id }) => id !== "pull") ?? [];
      const causes = [...faults, ...this.#deadlineCause(workload, pods, sincePull)];
      // Many processes exit if a server that they depend on is not up yet.
      const crashedAt = lastCrash(workload, pods) ?? Infinity;
      const arriving = pulls
        .filter(({ endedAt = Infinity }) => crashedAt < endedAt + serverStartSeconds * 1000)
        .flatMap(({ pod }) => (selects(workload, pod) ? [] : pod));
      const mayDepend = [...progressing, ...arriving].some((other) => this.#appOf(other) === this.#appOf(workload));
      const sightings = this.#record(workload, causes, mayDepend, now);
      const isExcused = ({ cause, excused = -1 }: Sighting) => (cause.restarts ?? Infinity) <= excused;
      const shown = sightings.filter((each) => !(each.cause.lacksServer === true && isExcused(each)));
      const isStuck = ({ cause, blocksSince = now, lastAt }: Sighting) =>
        cause.blocks === "final" ||
        (this.#failsFast && isFailure(cause)) ||
        (cause.blocks !== undefined && lastAt === now && now - blocksSince >= stuckSeconds * 1000);
      const hasFailed = readinessOf(workload).failed === true;
      const candidates = !batch.includes(workload)
        ? []
        : this.#failsFast
          ? shown
          : sightings.filter((each) => !isExcused(each));
      if (hasFailed || candidates.some(isStuck)) state.stuck.push(workload);
      const reported = hasFailed ? sightings : shown;
      const diagnosis = diagnosisOf(
        workload,
        name,
        reported.map(({ cause }) => cause),
      );
      if (diagnosis !== undefined) state.diagnoses.push(diagnosis);
      for (const sighting of reported.filter(({ isReported }) => isReported !== true)) {
        sighting.isReported = true;
        // The deployment prints the log of a migration as it is written.
        state.news.push(...linesOf(name, isMigration(workload) ? { ...sighting.cause, quoted: [] } : sighting.cause));
      }
    }
    const isPartial = batch.length < workloads.length && state.stuck.length > 0;
    return isPartial ? { ...(await this.observe(objects, true)), stuck: state.stuck } : { ...state, ...pulling };
  }

  /** Services call each other across their namespaces, which only differ in their privileges. */
  #appOf({ metadata: { namespace = "" } }: KubeObject): string | undefined {
    return [...this.#services.values()].includes(namespace) ? undefined : namespace;
  }

  /** @returns the sightings of these causes, and of blocked connections, which only show during an attempt */
  #record(workload: KubeObject, causes: readonly Cause[], mayDepend: boolean, now: number): Sighting[] {
    const key = keyOfObject(workload);
    const known = this.#sightings.get(key) ?? new Map<string, Sighting>();
    this.#sightings.set(key, known);
    for (const cause of causes) {
      const sighting = Object.assign(known.get(cause.id) ?? {}, { cause, lastAt: now }) as Sighting;
      if (cause.blocks !== undefined) sighting.blocksSince ??= now;
      if (cause.restarts !== undefined && mayDepend) sighting.excused = cause.restarts;
      known.set(cause.id, sighting);
    }
    for (const sighting of known.values())
      if (now - sighting.lastAt > minReadySeconds * 1000) delete sighting.blocksSince;
    const hints = causes.flatMap(({ hints = [] }) => hints);
    return [...known.values()].filter(
      ({ cause, lastAt }) =>
        !hints.some((hint) => hint.endsWith(cause.text)) && (lastAt === now || cause.state === "blocked"),
    );
  }

  #deadlineCause(workload: KubeObject, pods: readonly KubeObject[], sincePull: number): Cause[] {
    const { progressDeadlineSeconds: seconds = 600 } = specOf(workload);
    // Kubernetes counts the time of a pull against the deadline.
    if (!isPastDeadline(workload) || sincePull < seconds) return [];
    // Before edition 3 the default deadline does not follow from the time that a pod has to start.
    const isStarting = (pod: KubeObject) =>
      probeSeconds(podSpecOf(pod).containers[0]?.startupProbe) > seconds &&
      statusOf(pod).containerStatuses?.every(({ state, restartCount }) => state?.running && !restartCount);
    if (seconds === defaultProgressSeconds && podsOf(workload, pods).some(isStarting)) return [];
    const setting = settingOf(subjectOf(workload, this.#services), "progressSeconds", "progressDeadlineSeconds");
    const text = `made no progress for ${seconds} s; if it needs longer, raise ${setting}`;
    return [{ id: "deadline", state: "no progress", text, blocks: "lasting" }];
  }
}

async function readPods(kubectl: Kubectl, workloads: readonly KubeObject[]): Promise<KubeObject[]> {
  return workloads.length === 0
    ? []
    : ((await getPermitted(kubectl, "pods", { namespace: commonNamespace(workloads) })) ?? []);
}

const isPastDeadline = (workload: KubeObject): boolean =>
  statusOf(workload).conditions?.some(({ reason }) => reason === "ProgressDeadlineExceeded") === true;

/** When a container of a workload has last ended, in milliseconds since the epoch; undefined if none has. */
function lastCrash(workload: KubeObject, pods: readonly KubeObject[]): number | undefined {
  const times = podsOf(workload, pods)
    .flatMap((pod) => statusOf(pod).containerStatuses ?? [])
    .flatMap(({ state, lastState }) => (state?.terminated ?? lastState?.terminated)?.finishedAt ?? []);
  return times.length === 0 ? undefined : Math.max(...times.map(Date.parse));
}

/** Whether others would wait in vain for a workload with this cause. */
export const isFailure = ({ blocks, restarts, id }: Cause): boolean =>
  blocks !== undefined || restarts !== undefined || ["scheduling", "port", "loopback"].includes(id);
