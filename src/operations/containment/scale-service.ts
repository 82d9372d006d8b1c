import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { editedPaths } from "../../engine/inventory/kubectl-fields.ts";
import { specOf } from "../../engine/kubernetes/live-fields.ts";
import { declaredOf, overrideOf, reapplyOverrides } from "../../engine/kubernetes/overrides.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { NotReadyError } from "../../engine/rollout/not-ready.ts";
import { waitUntilReady } from "../../engine/rollout/wait.ts";
import { identityOf, type KubeObject, ownersOf } from "../../engine/runtime/objects.ts";
import { count, list, valueAt } from "../../plan/util/index.ts";
import { readMembers, selectMembers } from "../pods/live-app.ts";
import { type ContainmentRun, removeOverride, sayHowLong, setOverride } from "./write-override.ts";

export interface ScaleRun extends ContainmentRun {
  readonly timeoutSeconds: number;
}

/** A workload of a service, and the autoscaler that has it as its target. */
interface Scaled {
  readonly workload: KubeObject;
  readonly autoscaler: KubeObject | undefined;
  /** Its number of pods, or that of its release if kubectl has changed it. */
  readonly normal: number | undefined;
}

/**
 * Gives each version of a service this number of pods, until `resetScale`.
 *
 * @param validate throws if the stack file could not have that number
 */
export async function scaleService(
  run: ScaleRun,
  name: string,
  replicas: number,
  validate: () => Promise<void>,
): Promise<void> {
  const { kubectl, log } = run;
  const all = await readScaled(run, name);
  for (const each of all) refuseScale(run, name, each, replicas);
  if (replicas > 1) await validate();
  for (const { workload, autoscaler, normal } of all) {
    const title = workload.metadata.name;
    // An autoscaler leaves a workload without pods alone.
    if (autoscaler !== undefined && replicas > 0)
      await setOverride(kubectl, autoscaler, { minReplicas: replicas, maxReplicas: replicas });
    await setOverride(kubectl, workload, { replicas }, { values: { replicas: normal } });
    log(`${title}: ${count(specOf(workload).replicas ?? 0, "pod")} → ${replicas}`);
    if (autoscaler !== undefined)
      log(`the autoscaler of ${title} ${replicas === 0 ? "starts no pod" : "keeps that number"} meanwhile`);
  }
  await pauseBackups(run, name, replicas === 0);
  await sayHowLong(run, `scale ${name} reset`, `quorum:services.${name}.replicas`);
  await awaitPods(run, name, all, `to undo it: npx quorum scale ${name} reset --stack ${run.stack}`);
}

/** Gives a service the number of pods of its release again, or leaves that to its autoscaler. */
export async function resetScale(run: ScaleRun, name: string): Promise<void> {
  const { kubectl, log } = run;
  const all = (await readScaled(run, name)).filter((each) => overrideOf(each.workload) ?? overrideOf(each.autoscaler));
  await pauseBackups(run, name, false);
  if (all.length === 0) return log(`${name} was not scaled with this command, so nothing has changed`);
  for (const { workload, autoscaler } of all) {
    const title = workload.metadata.name;
    if (autoscaler !== undefined && overrideOf(autoscaler) !== undefined) await removeOverride(kubectl, autoscaler);
    const { replicas = 0 } = specOf(await removeOverride(kubectl, workload));
    log(`${title}: ${count(specOf(workload).replicas ?? 0, "pod")} → ${replicas}`);
    if (autoscaler !== undefined) log(`the autoscaler of ${title} decides again`);
  }
  await awaitPods(run, name, all, `to stop it: npx quorum scale ${name} 0 --stack ${run.stack}`);
}

async function readScaled({ kubectl, outline, stack }: ScaleRun, name: string): Promise<Scaled[]> {
  const members = selectMembers(outline.members, [name]);
  const service = members.find(({ kind }) => kind === "service");
  if (service === undefined)
    throw new Error(
      members[0]?.kind === "job"
        ? `${name} is a job; to stop its schedule: npx quorum job suspend ${name} --stack ${stack}`
        : `${name} is an entry of manifests or charts, which set its replicas; change them there, and run npx quorum up`,
    );
  const [[{ workloads = [] } = {}], autoscalers = []] = await Promise.all([
    readMembers(kubectl, [service], ["deployments", "statefulsets", "daemonsets"], { managedFields: true }),
    getPermitted(kubectl, autoscalerKind, { namespace: service.namespace }),
  ]);
  if (workloads.length === 0) throw new Error(`${name} is not deployed; run npx quorum up --stack ${stack}`);
  refuseUnfinishedRestores(workloads);
  const targetOf = (autoscaler: KubeObject) =>
    ["kind", "name"].map((field) => valueAt(autoscaler, ["spec", "scaleTargetRef", field])).join();
  return workloads.map((workload) => {
    const autoscaler = autoscalers.find((each) => targetOf(each) === [workload.kind, workload.metadata.name].join());
    const [released, { replicas }] = [service.replicas?.[workload.metadata.name], specOf(workload)];
    // An autoscaler never starts the first pod.
    if (autoscaler !== undefined) return { workload, autoscaler, normal: Math.max(replicas ?? 1, 1) };
    return {
      workload,
      autoscaler,
      normal: editedPaths(workload, released).includes("spec.replicas") ? released : replicas,
    };
  });
}

/** A backup runs beside the service's pod, or connects to it. */
async function pauseBackups({ kubectl, outline, log }: ScaleRun, name: string, isPaused: boolean): Promise<void> {
  const identities = selectMembers(outline.members, [name]).flatMap(({ namespace, backups = [] }) =>
    backups.map(({ cronJob }) => ({ apiVersion: "batch/v1", kind: "CronJob", namespace, name: cronJob })),
  );
  const changed = (await kubectl.get(identities)).filter((cronJob) => (overrideOf(cronJob) === undefined) === isPaused);
  for (const cronJob of changed)
    await (isPaused ? setOverride(kubectl, cronJob, { suspend: true }) : removeOverride(kubectl, cronJob));
  if (changed.length > 0) log(`the backups of ${name} ${isPaused ? "are suspended while it is stopped" : "run again"}`);
}

const autoscalerKind = { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler" };

function refuseScale({ stack }: ScaleRun, name: string, { workload, autoscaler }: Scaled, replicas: number): void {
  const refuse = (text: string): Error => new Error(`nothing was changed: ${text}`);
  if (workload.kind === "DaemonSet") throw refuse(`${name} is a DaemonSet, which has one pod on each node`);
  const [owner] = autoscaler === undefined ? [] : ownersOf(autoscaler);
  if (owner !== undefined)
    throw refuse(`${owner.kind} ${owner.name} scales ${name}, and would undo this; pause or change that object`);
  const { replicas: now = 1, volumeClaimTemplates = [], persistentVolumeClaimRetentionPolicy } = specOf(workload);
  if (volumeClaimTemplates.length === 0) return;
  const inFile = `set quorum:services.${name}.replicas, and run npx quorum up --stack ${stack}`;
  if (replicas < now && persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete")
    throw refuse(`${name} deletes the claims of the pods that it loses; if you want that, ${inFile}`);
  const most = valueAt(declaredOf(autoscaler) ?? specOf(autoscaler), ["maxReplicas"]);
  if (replicas > Math.max(now, Number(most ?? declaredOf(workload)?.["replicas"] ?? now)))
    throw refuse(`each further pod of ${name} gets a claim, which only the stack file can give a backup; ${inFile}`);
}

/** @param next the advice if the pods do not start */
async function awaitPods(run: ScaleRun, name: string, all: readonly Scaled[], next: string): Promise<void> {
  const { kubectl, outline, timeoutSeconds, log } = run;
  const workloads = all.map(({ workload }) => workload);
  const services = new Map(selectMembers(outline.members, [name]).map(({ namespace }) => [name, namespace]));
  const onDiagnoses = ({ news }: { readonly news: readonly string[] }): void => news.forEach((line) => log(line));
  const wait = () =>
    waitUntilReady(workloads, { kubectl, services, timeoutSeconds, log: () => undefined, onDiagnoses });
  await wait().catch((error: unknown) => {
    throw error instanceof NotReadyError
      ? new NotReadyError({ ...error.failure, advice: undefined, shortcut: next })
      : error;
  });
  // A deployment may have read the object just before this command, and written it just after.
  await reapplyOverrides(kubectl, await kubectl.get(workloads.map(identityOf)));
  const [{ pods = [] } = {}] = await readMembers(kubectl, selectMembers(outline.members, [name]), "pods");
  const stopping = pods.flatMap(({ metadata }) => (metadata.deletionTimestamp === undefined ? [] : metadata.name));
  if (stopping.length > 0) log(`still finishing its work, within the grace period: ${list(stopping)}`);
}
