import { hasReason, isForbidden } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, specOf, statusOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { podGraceSeconds } from "../../plan/enums/index.ts";
import { pause } from "../../system/process.ts";
import { createJob, isActive, isHeld, type JobRun, patch, runsOf, titleOf } from "./live-runs.ts";

/*
 * Kubernetes applies `concurrencyPolicy` only to the Jobs in the CronJob's `status.active`, and adds only its own. A manual run is
 * therefore created without pods, added to that list, and released once no other run is active. Another start at the same moment sees
 * it, or is seen by it.
 */

/** The deadline of a run until it is released, so that a command that is killed meanwhile does not block the schedule. */
const heldSeconds = 60;
/** Time for the controller to finish a decision that it began before the list changed. */
const settleMilliseconds = 1000;

/** Name of a manual run: unique, and sorts by time. */
export function runName(job: string, now: Date): string {
  return `${job}-run-${now.getTime().toString(36)}`;
}

/** Starts a run of a CronJob as its `concurrencyPolicy` allows. @returns that run, or the active one that takes its place */
export async function startRun(run: JobRun, cronJob: KubeObject): Promise<KubeObject> {
  const { kubectl, log } = run;
  const { name, namespace = "default" } = cronJob.metadata;
  const policy = specOf(cronJob)["concurrencyPolicy"];
  const active = async () => (await runsOf(kubectl, namespace, name)).filter(isActive);
  if (policy !== "Forbid" && policy !== "Replace") {
    for (const other of await active()) log(`Job ${titleOf(other)} keeps running, as concurrencyPolicy is Allow`);
    return createJob(kubectl, manualRun(cronJob, run.now()));
  }
  let givesWay = policy === "Forbid";
  let awaited: string | undefined;
  for (; ; await pause(500)) {
    const others = await active();
    const started = others.find((other) => !isHeld(other));
    if (started !== undefined && givesWay) {
      log(`following Job ${titleOf(started)}, which is already running; concurrencyPolicy is ${policy}`);
      return started;
    }
    const held = others.find(isHeld);
    if (held !== undefined) {
      if (held.metadata.name !== awaited) log(`waiting for Job ${titleOf(held)}, which another command is starting`);
      awaited = held.metadata.name;
      continue;
    }
    const own = await startAlone(run, cronJob, { job: manualRun(cronJob, run.now()), policy, active });
    if (own !== undefined) return own;
    givesWay = true;
  }
}

type Caller = Pick<JobRun, "kubectl" | "log">;

interface SoleRun {
  readonly job: KubeObject;
  readonly policy: "Forbid" | "Replace";
  /** Reads the active runs that exclude each other. */
  readonly active: () => Promise<KubeObject[]>;
}

/** Creates a Job beside which the schedule starts no other. @returns undefined if another run has come first */
export async function startAlone(
  run: Caller,
  cronJob: KubeObject,
  { job, policy, active }: SoleRun,
): Promise<KubeObject | undefined> {
  const { kubectl, log } = run;
  const { name, namespace = "default" } = job.metadata;
  const { parallelism = 1, activeDeadlineSeconds = null } = specOf(job);
  const { terminationGracePeriodSeconds: stopSeconds = podGraceSeconds } = templateOf(job).spec ?? {};
  const waitSeconds = heldSeconds + (policy === "Replace" ? stopSeconds : 0);
  // A Job that sets neither of the two has one completion.
  const spec = { ...(specOf(job)["parallelism"] === undefined && { completions: 1 }), ...specOf(job) };
  const held = await createJob(kubectl, {
    ...job,
    spec: { ...spec, parallelism: 0, activeDeadlineSeconds: waitSeconds },
  }).catch((error: unknown) => {
    if (!hasReason(error, "AlreadyExists")) throw error;
  });
  if (held === undefined) return undefined;
  const createdAt = performance.now();
  let released: KubeObject | undefined;
  try {
    await listAsActive(run, cronJob, held);
    for (await pause(settleMilliseconds); ; await pause(500)) {
      const runs = await active();
      const others = runs.filter(({ metadata }) => metadata.name !== name);
      // Its own deadline has passed, or the schedule has replaced it.
      if (others.length === runs.length) return undefined;
      if (others.length === 0) break;
      // Of two held runs, the one with the lower name waits until the other gives way or is released.
      if (others.some((other) => (isHeld(other) ? other.metadata.name < name : policy === "Forbid"))) return undefined;
      const replaced = others.filter((other) => !isHeld(other));
      for (const other of replaced) log(`stopping Job ${titleOf(other)}, as concurrencyPolicy is Replace`);
      await kubectl.remove(replaced.map(identityOf), waitSeconds);
    }
    // The deadline counts from the Job's creation.
    const waited = Math.round((performance.now() - createdAt) / 1000);
    const deadline = typeof activeDeadlineSeconds === "number" ? activeDeadlineSeconds + waited : null;
    released = await patch(kubectl, held, { spec: { parallelism, activeDeadlineSeconds: deadline } });
    return released;
  } finally {
    if (released === undefined) await kubectl.delete("jobs", { name, namespace }, { evenIfInterrupted: true });
  }
}

/** The Job that `kubectl create job --from` would create. */
function manualRun(cronJob: KubeObject, now: Date): KubeObject {
  const { apiVersion, kind } = cronJob;
  const { name, namespace = "default", uid } = cronJob.metadata;
  const template = specOf(cronJob).jobTemplate as KubeObject;
  const metadata = {
    name: runName(name, now),
    namespace,
    labels: template.metadata.labels ?? {},
    annotations: { ...annotationsOf(template), "cronjob.kubernetes.io/instantiate": "manual" },
    ownerReferences: [{ apiVersion, kind, name, uid, controller: true }],
  };
  return { apiVersion: "batch/v1", kind: "Job", metadata, spec: specOf(template) };
}

/** Adds a run to the CronJob's active Jobs. The controller removes it when it has ended. */
async function listAsActive(run: Caller, cronJob: KubeObject, job: KubeObject): Promise<void> {
  const { name, namespace = "default" } = cronJob.metadata;
  const reference = { ...identityOf(job), uid: job.metadata["uid"] };
  for (;;) {
    const present = (await getOne(run.kubectl, "cronjobs", namespace, name)) ?? cronJob;
    const status = { active: [...(statusOf(present).active ?? []), reference] };
    const metadata = { resourceVersion: present.metadata["resourceVersion"] };
    try {
      return void (await patch(run.kubectl, cronJob, { metadata, status }, "status"));
    } catch (error) {
      if (isForbidden(error))
        return run.log(
          `warning: the schedule can start a run beside this one, as you may not patch cronjobs/status in ${namespace}; ask for that permission`,
        );
      if (!hasReason(error, "Conflict")) throw error;
    }
  }
}
