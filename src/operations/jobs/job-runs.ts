import { type LivePodSpec, specOf, templateOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { repeatJob } from "../../engine/planner/failed-jobs.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { didYouMean } from "../../plan/util/index.ts";
import { followRun } from "./follow-run.ts";
import { isActive, type JobRun, runsOf, titleOf } from "./live-runs.ts";
import { startRun } from "./start-run.ts";

/** Deploys the settings of a failed one-off job if they have changed, and waits until it has succeeded. @returns whether they had */
export type DeployChanged = (failed: KubeObject) => Promise<boolean>;

/** The pods of a Job that is not active have ended, so its deletion is quick. */
const deletionSeconds = 300;
const repeatToFollow = "run the command again before it ends to follow it";

/**
 * Runs a job with a schedule now, or repeats a migration or a failed job, and prints its log until it ends. A run that is active and that
 * the job's rules do not allow another beside is followed instead.
 *
 * @returns 0, or 1 if the run failed
 * @throws if the job does not exist, or is none of these
 */
export async function runJob(run: JobRun, name: string, deployChanged: DeployChanged): Promise<number> {
  const job = Object.hasOwn(run.jobs, name) ? run.jobs[name] : undefined;
  if (job === undefined) throw new Error(noSuchJob(name, Object.keys(run.jobs)));
  const namespace = run.namespaces[namespaceRoleOf(job)];
  const result =
    job.schedule === undefined ? runOnce(run, namespace, name, deployChanged) : runScheduled(run, namespace, name);
  return (await result) ? 0 : 1;
}

async function runScheduled(run: JobRun, namespace: string, name: string): Promise<boolean> {
  const cronJob = await getOne(run.kubectl, "cronjobs", namespace, name);
  if (cronJob === undefined)
    throw new Error(`CronJob ${namespace}/${name} does not exist; create it with npx quorum up`);
  const { suspend, concurrencyPolicy } = specOf(cronJob);
  if (suspend === true) run.log(`the schedule of job ${name} stays suspended`);
  const advice =
    concurrencyPolicy === "Forbid"
      ? repeatToFollow
      : `follow it with npx quorum logs ${name} --follow, as this command would start another run`;
  return followRun(run, name, await startRun(run, cronJob), advice);
}

async function runOnce(run: JobRun, namespace: string, name: string, deployChanged: DeployChanged): Promise<boolean> {
  const { kubectl, log } = run;
  const [last] = await runsOf(kubectl, namespace, name);
  if (last !== undefined && isActive(last)) {
    log(`following Job ${titleOf(last)}, which is already running`);
    return followRun(run, name, last, repeatToFollow);
  }
  const hasFailed = last !== undefined && trueCondition(last, "Failed") !== undefined;
  // A migration skips what it has already applied, and a database that was restored or loaded may lack some of that.
  const isMigration = (run.jobs[name]?.before.length ?? 0) > 0;
  if (last === undefined && isMigration)
    throw new Error(
      `migration "${name}" has no Job to repeat; deploy it with npx quorum up, or if its ttlSeconds has deleted the Job, run its command with npx quorum run`,
    );
  if (last === undefined || !(hasFailed || isMigration))
    throw new Error(
      `job "${name}" has no schedule: it runs once for each configuration, and again only if it has failed; change it, and npx quorum up runs it again`,
    );
  if (hasFailed && (await deployChanged(last))) {
    log(`Job ${titleOf((await runsOf(kubectl, namespace, name))[0] ?? last)} succeeded`);
    return true;
  }
  await repeatJob(kubectl, last, deletionSeconds);
  return followRun(run, name, (await getOne(kubectl, "jobs", namespace, last.metadata.name)) ?? last, repeatToFollow);
}

/** A Job for a manual run of a CronJob, with changes to its pods. */
export function jobFromCronJob(
  cronJob: KubeObject,
  metadata: KubeObject["metadata"],
  change: (spec: LivePodSpec) => LivePodSpec,
): KubeObject {
  const jobTemplate = specOf(cronJob).jobTemplate as KubeObject;
  const template = templateOf(jobTemplate);
  const { namespace = "default" } = cronJob.metadata;
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { namespace, labels: jobTemplate.metadata?.labels ?? {}, ...metadata },
    spec: {
      ...specOf(jobTemplate),
      // The operator who runs it sees the failure, and retries once it is fixed.
      backoffLimit: 0,
      ttlSecondsAfterFinished: 86_400,
      template: { ...template, spec: change(template.spec as LivePodSpec) },
    },
  };
}

function noSuchJob(name: string, names: readonly string[]): string {
  const near = didYouMean(name, names);
  const fix =
    names.length === 0
      ? "this stack has none; declare one in quorum:jobs"
      : near === undefined
        ? `there are ${names.join(", ")}`
        : `did you mean ${near}?`;
  return `"${name}" is not a job of this stack; ${fix}`;
}
