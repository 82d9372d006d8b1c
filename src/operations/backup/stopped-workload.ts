import type { Kubectl, Selection } from "../../engine/kubernetes/kubectl.ts";
import { entryOf, isSyncedAutomatically } from "../gitops/entries.ts";
import { getMany, getOne } from "../../engine/kubernetes/read-objects.ts";
import { printLine } from "../../system/output.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { pause } from "../../system/process.ts";
import {
  annotationsOf,
  type LivePodSpec,
  type LivePodTemplate,
  specOf,
  statusOf,
  hasEnded,
} from "../../engine/kubernetes/live-fields.ts";
import { StartDeadline } from "../../engine/diagnosis/start-deadline.ts";
import { findHomeName } from "../../engine/inventory/find-home.ts";
import { Lease } from "../../engine/inventory/lease.ts";
import { count, withoutKeys } from "../../plan/util/index.ts";
import {
  replicasAnnotation,
  unfinishedAnnotation,
  type UnfinishedClaims,
  unfinishedClaims,
} from "../../plan/workloads/index.ts";
import { backupOfLabel } from "../../plan/platform/index.ts";

/** A workload whose pods are stopped while its volumes change. */
export interface StoppedWorkload {
  readonly kind: "deployment" | "statefulset";
  readonly name: string;
  readonly object: KubeObject;
  readonly replicas: number;
  /** The claims for which earlier runs keep it stopped; undefined if none has stopped it. */
  readonly unfinished: UnfinishedClaims | undefined;
  /** Flux applies it, and must not start its pods again in the meantime. */
  readonly byFlux: boolean;
}

export interface WorkloadRun {
  readonly kubectl: Kubectl;
  readonly namespace: string;
  readonly timeoutSeconds: number;
  /** Whether the timeout also applies while a backup reads a claim. @default false */
  readonly hasTimeout?: boolean | undefined;
}

/** A command that replaces the data of claims. */
export interface ClaimOperation {
  readonly claims: readonly string[];
  /** The arguments of quorum that repeat it. */
  readonly command: readonly string[];
}

/** Annotation with which Flux ignores an object. */
const reconciles = "kustomize.toolkit.fluxcd.io/reconcile";

/** Only needed to wait for the stack's other runs: `up` asks who owns an older stack, and a restore must not wait for that answer. */
export async function leaseOfStack(kubectl: Kubectl, stack: string, owner: string | undefined): Promise<Lease> {
  return Lease.acquire(kubectl, await findHomeName(kubectl, { stack, owner }));
}

/** @throws if it does not exist, or would lose its claims when it is stopped */
export async function findWorkload(
  { kubectl, namespace }: WorkloadRun,
  kind: StoppedWorkload["kind"],
  name: string,
): Promise<StoppedWorkload> {
  const object = await getOne(kubectl, `${kind}s`, namespace, name);
  if (object === undefined)
    throw new Error(`${kind} ${namespace}/${name} does not exist in the cluster; create it with npx quorum up`);
  const { replicas = 1, persistentVolumeClaimRetentionPolicy: policy } = specOf(object);
  if (policy?.whenScaled === "Delete")
    throw new Error(
      `${kind} ${namespace}/${name} deletes its claims when it is scaled down, so it cannot be stopped for a restore; set persistentVolumeClaimRetentionPolicy.whenScaled to Retain`,
    );
  // It would start the pods again while their volumes change.
  if (await isSyncedAutomatically(kubectl, object))
    throw new Error(
      `Argo CD syncs ${kind} ${namespace}/${name} automatically, and would start its pods again; turn automated sync off until this command has ended (argocd app set APPLICATION --sync-policy none)`,
    );
  const unfinished = unfinishedClaims(object);
  const before = unfinished === undefined ? replicas : Number(annotationsOf(object)[replicasAnnotation]);
  return { kind, name, object, replicas: before, unfinished, byFlux: entryOf(object)?.tool === "flux" };
}

/** Stops the pods, and records the operation on the workload, so that every command knows of it until it has finished. */
export async function stopWorkload(
  run: WorkloadRun,
  workload: StoppedWorkload,
  operation: ClaimOperation,
): Promise<void> {
  await recordClaims(run, workload, claimsAfter(workload, operation, operation.claims));
  if (workload.unfinished === undefined) printLine(`stopped ${workload.kind} ${workload.name}`);
}

/**
 * Records the end of an operation.
 *
 * @param incomplete the claims of the operation that may be incomplete
 * @returns the workloads that can start, as none of their claims is incomplete, by this operation or by another
 */
export async function endOperation(
  run: WorkloadRun,
  workloads: readonly StoppedWorkload[],
  operation: ClaimOperation,
  incomplete: readonly string[],
): Promise<StoppedWorkload[]> {
  const complete: StoppedWorkload[] = [];
  for (const workload of workloads) {
    const claims = claimsAfter(workload, operation, incomplete);
    if (Object.keys(claims).length === 0) complete.push(workload);
    else await recordClaims(run, workload, claims);
    for (const [claim, command] of Object.entries(claims))
      printLine(
        `${workload.kind} ${workload.name} stays stopped, as claim ${claim} may be incomplete; to finish it, run npx quorum ${command.join(" ")}`,
      );
  }
  return complete;
}

function claimsAfter(
  { unfinished = {} }: StoppedWorkload,
  { claims, command }: ClaimOperation,
  incomplete: readonly string[],
): UnfinishedClaims {
  return { ...withoutKeys(unfinished, ...claims), ...Object.fromEntries(incomplete.map((claim) => [claim, command])) };
}

/** A single patch, so that the previous number of replicas is always recorded when the pods are deleted. */
async function recordClaims(
  { kubectl, namespace }: WorkloadRun,
  { kind, name, replicas, byFlux }: StoppedWorkload,
  claims: UnfinishedClaims,
): Promise<void> {
  const annotations = {
    [replicasAnnotation]: String(replicas),
    [unfinishedAnnotation]: JSON.stringify(claims),
    ...(byFlux && { [reconciles]: "disabled" }),
  };
  const patch = { metadata: { annotations }, spec: { replicas: 0 } };
  await kubectl.patch(`${kind}s`, { name, namespace }, patch, { evenIfInterrupted: true });
}

/**
 * Starts the pods again and waits until they are available: without a probe, a pod is ready before it can crash.
 *
 * @param done start of the message if they are not, such as `the data is restored`
 */
export async function startWorkload(run: WorkloadRun, workload: StoppedWorkload, done: string): Promise<void> {
  const { kubectl, namespace, timeoutSeconds } = run;
  const { kind, name, replicas } = workload;
  await scaleBack(run, workload);
  const deadline = podDeadline(run, { labels: selectorOf(workload) });
  for (;;) {
    const { availableReplicas = 0 } = statusOf(await getOne(kubectl, `${kind}s`, namespace, name));
    if (availableReplicas >= replicas) break;
    if (await deadline.isOver())
      throw new Error(
        `${done}, but ${availableReplicas} of ${replicas} pods of ${kind} ${namespace}/${name} are available after ${timeoutSeconds} s; see kubectl describe pods -n ${namespace} -l ${selectorOf(workload)}`,
      );
    await pause(500);
  }
  printLine(`started ${count(replicas, "pod")} of ${kind} ${name}`);
}

/** The deadline for pods of a run's namespace to start. */
export const podDeadline = (run: WorkloadRun, selection: Omit<Selection, "namespace">): StartDeadline =>
  new StartDeadline(run.kubectl, { ...selection, namespace: run.namespace }, { ...run, log: printLine });

function selectorOf({ object, name }: StoppedWorkload): string {
  const { selector } = specOf(object);
  return Object.entries(selector?.matchLabels ?? { app: name })
    .map((label) => label.join("="))
    .join(",");
}

/** Sets the previous number of pods, also after Ctrl-C. */
export async function scaleBack(
  { kubectl, namespace }: WorkloadRun,
  { kind, name, replicas, byFlux }: StoppedWorkload,
): Promise<void> {
  const annotations = {
    [replicasAnnotation]: null,
    [unfinishedAnnotation]: null,
    ...(byFlux && { [reconciles]: null }),
  };
  const patch = { metadata: { annotations }, spec: { replicas } };
  await kubectl.patch(`${kind}s`, { name, namespace }, patch, { evenIfInterrupted: true });
}

/** A claim has one writer at a time: waits for pods that still mount it. */
export async function waitUntilUnused(
  { kubectl, namespace, timeoutSeconds, hasTimeout }: WorkloadRun,
  claim: string,
): Promise<void> {
  let ends = performance.now() + timeoutSeconds * 1000;
  let awaited: string | undefined;
  for (;;) {
    const users = (await getMany(kubectl, "pods", namespace)).filter((pod) => usesClaim(pod, claim));
    if (users.length === 0) return;
    const backup = users.find(isRunningBackup)?.metadata.labels?.["batch.kubernetes.io/job-name"];
    if (backup !== undefined && backup !== awaited)
      printLine(
        `waiting for Job ${backup}, which uses claim ${claim}; to end it now, run kubectl delete job ${backup} -n ${namespace}`,
      );
    if (backup !== undefined && hasTimeout !== true) ends = performance.now() + timeoutSeconds * 1000;
    awaited = backup;
    if (performance.now() > ends) {
      const names = users.map(({ metadata }) => metadata.name).join(", ");
      throw new Error(
        `claim ${claim} is still used by ${names} after ${timeoutSeconds} s; delete those pods, then run the command again`,
      );
    }
    await pause(500);
  }
}

const isRunningBackup = (pod: KubeObject): boolean =>
  pod.metadata.labels?.[backupOfLabel] !== undefined &&
  pod.metadata.deletionTimestamp === undefined &&
  statusOf(pod).phase === "Running";

/** An unscheduled pod has not mounted anything: for example, a backup that waits for the service's pod. */
function usesClaim(pod: KubeObject, claim: string): boolean {
  const { nodeName } = specOf(pod);
  return nodeName !== undefined && namesClaim(pod, claim) && !hasEnded(pod);
}

/** @param pod a pod, or the template of one */
export function namesClaim(pod: LivePodTemplate | KubeObject, claim: string): boolean {
  const { volumes = [] } = (pod.spec ?? {}) as LivePodSpec;
  return volumes.some((volume) => volume.persistentVolumeClaim?.claimName === claim);
}
