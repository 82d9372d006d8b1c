import { defaultProgressSeconds } from "../../plan/services/index.ts";
import { repeatDuring } from "../../system/concurrency.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { subjectOf } from "../diagnosis/cause.ts";
import type { Diagnosis } from "../diagnosis/diagnose.ts";
import type { Pull } from "../diagnosis/pulls.ts";
import { pullText } from "../diagnosis/rollout-pulls.ts";
import { isFailure, RolloutWatch } from "../diagnosis/rollout-watch.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { hasRunningPod, isMigration } from "../kubernetes/migrations.ts";
import { reapplyOverrides } from "../kubernetes/overrides.ts";
import { getMany } from "../kubernetes/read-objects.ts";
import { observed, readinessOf } from "../kubernetes/readiness.ts";
import { pendingOf, type WaitSettings } from "../rollout/wait.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { skipsAwait } from "./annotate-run.ts";

const lookMilliseconds = 4000;
/** How long the provider waits for other Jobs. */
const startSeconds = 600;

/** A workload that has been unready for this long when Pulumi ends has reached the provider's limit of ten minutes. */
const overdueSeconds = 570;

const versionOf = ({ metadata }: KubeObject): string => [metadata["uid"], metadata["generation"]].join();

/**
 * Reports the causes of failing workloads while the Pulumi CLI runs, which waits for ten minutes without naming one.
 *
 * @param runCli gets a signal once a Deployment is stuck beyond its progress deadline, which the provider ignores
 * @param read the stack's workloads and Jobs
 * @param delayedBefore the workloads that the last run of the CLI has changed, and that this one still waits for
 * @returns the CLI's result, and if it has failed, the diagnosis, the workloads and Jobs that it has waited for in vain, and those for
 * which its time has only run out because of pulls
 */
export async function diagnoseDuring<Result extends { readonly failure: string | undefined }>(
  runCli: (stuck: AbortSignal) => Promise<Result>,
  read: () => Promise<readonly KubeObject[]>,
  { kubectl, services = new Map(), log }: Pick<WaitSettings, "kubectl" | "services" | "log">,
  delayedBefore: readonly KubeObject[] = [],
): Promise<{ result: Result; diagnoses: readonly Diagnosis[]; failed: KubeObject[]; delayed: KubeObject[] }> {
  const watch = new RolloutWatch({ kubectl, services });
  const idleSince = new Map<unknown, number>();
  const unreadySince = new Map<string, number>();
  const reportedPulls = new Set<string>();
  const stuck = new AbortController();
  const unfinished = new Set(delayedBefore.map(versionOf));
  let before: ReadonlySet<string> | undefined;
  const observe = async (isLast: boolean) => {
    const workloads = await read();
    // Pulumi knows only the overrides from before its start.
    await reapplyOverrides(kubectl, workloads);
    before ??= new Set(workloads.map(versionOf).filter((version) => !unfinished.has(version)));
    // The CLI may be about to fix the others.
    const changed = workloads.filter((workload) => isLast || !before?.has(versionOf(workload)));
    const state = await watch.observe(
      pendingOf(changed).map(({ object }) => object),
      isLast,
    );
    const waiting = workloads.filter((job) => isMigration(job) && !readinessOf(job).ready && !readinessOf(job).failed);
    if (!isLast) await failUnstarted(kubectl, waiting, state.pulls, idleSince);
    const awaited = pendingOf(workloads)
      .map(({ object }) => object)
      .filter((object) => !before?.has(versionOf(object)) && !skipsAwait(object));
    const causesOf = (object: KubeObject) => state.diagnoses.find(({ workload }) => workload === object)?.causes ?? [];
    const isLate = (object: KubeObject) => observed(object) && causesOf(object).some(({ id }) => id === "deadline");
    if (!isLast && awaited.some((object) => state.stuck.includes(object) && isLate(object))) stuck.abort();
    const now = performance.now();
    for (const version of awaited.map(versionOf)) if (!unreadySince.has(version)) unreadySince.set(version, now);
    // Pulumi waits for a migration without a limit.
    const isOverdue = (object: KubeObject) =>
      !isMigration(object) && now - (unreadySince.get(versionOf(object)) ?? now) > overdueSeconds * 1000;
    const overdue = awaited.filter(isOverdue);
    const delayed = state.secondsSincePull < defaultProgressSeconds ? overdue : [];
    const failed = awaited.filter(
      (object) =>
        readinessOf(object).failed === true ||
        causesOf(object).some(isFailure) ||
        (overdue.includes(object) && !delayed.includes(object)),
    );
    const pulling = changed.flatMap((object) => {
      const text = pullText(object, state.pulls);
      return text === undefined ? [] : `${subjectOf(object, services).name} is ${text}`;
    });
    const news = [...state.news, ...pulling.filter((line) => !reportedPulls.has(line))];
    for (const line of pulling) reportedPulls.add(line);
    return { ...state, news, failed, delayed };
  };
  const report = async () => {
    for (const line of (await observe(false)).news) log(maskSecrets(line));
  };
  const result = await repeatDuring(() => runCli(stuck.signal), report, lookMilliseconds);
  const last = result.failure === undefined ? undefined : await observe(true).catch(() => undefined);
  return {
    result,
    diagnoses: last?.diagnoses ?? [],
    failed: last?.failed ?? [],
    delayed: last?.delayed ?? [],
  };
}

/**
 * Pulumi waits for a migration without a limit, also if its pod can never start. Such a Job gets a deadline that has passed.
 *
 * @param idleSince by their UIDs, since when Jobs have had no pod that runs or pulls its image
 */
async function failUnstarted(
  kubectl: Kubectl,
  jobs: readonly KubeObject[],
  pulls: readonly Pull[],
  idleSince: Map<unknown, number>,
): Promise<void> {
  for (const job of jobs) {
    const { name, namespace = "default", uid } = job.metadata;
    const isRunning = hasRunningPod(job, await getMany(kubectl, "pods", namespace));
    const now = performance.now();
    if (isRunning || pullText(job, pulls) !== undefined || !idleSince.has(uid)) idleSince.set(uid, now);
    if (now - (idleSince.get(uid) ?? now) < startSeconds * 1000) continue;
    const patch = { spec: { activeDeadlineSeconds: startSeconds } };
    await kubectl.patch("jobs", { namespace, name }, patch, { manager: "quorum-job-run" });
  }
}
