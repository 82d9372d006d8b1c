import type { KubeObject } from "../runtime/objects.ts";
import { type LiveStatus, specOf, statusOf, trueCondition } from "./live-fields.ts";
import { instancesOf, isPostgresCluster } from "../../plan/objects/index.ts";
import { postgresStateOf } from "./postgres-state.ts";

/** Readiness of an object. */
export interface Readiness {
  readonly ready: boolean;
  /** Why it is not ready. */
  readonly reason: string;
  /** Whether the failure is permanent. */
  readonly failed?: boolean;
}

export interface ReadinessContext {
  /** StorageClasses that bind a claim only when a pod uses it. */
  readonly lateBindingClasses: ReadonlySet<string>;
}

const yes: Readiness = { ready: true, reason: "ready" };
const no = (reason: string): Readiness => ({ ready: false, reason });
const failed = (reason: string): Readiness => ({ ready: false, failed: true, reason });
const unobserved = no("its controller has not processed the change yet");

/** The check of each kind that has a readiness to wait for. */
const checks = new Map<string, (object: KubeObject, context: ReadinessContext) => Readiness>([
  ["Deployment", deployment],
  ["StatefulSet", statefulSet],
  ["DaemonSet", daemonSet],
  ["Job", job],
  ["Pod", pod],
  ["PersistentVolumeClaim", claim],
  ["CustomResourceDefinition", (object) => condition(object, "Established", "its kind is not established yet")],
  ["APIService", (object) => condition(object, "Available", "its API is not available yet")],
  ["Namespace", namespace],
  ["Cluster", postgresCluster],
]);

/** Whether an object is ready. Kinds with nothing to wait for are ready as soon as they exist. */
export function readinessOf(
  object: KubeObject,
  context: ReadinessContext = { lateBindingClasses: new Set() },
): Readiness {
  if (hasSucceeded(object)) return yes;
  if (object.metadata.deletionTimestamp !== undefined) return no("it is being deleted");
  return checks.get(object.kind)?.(object, context) ?? yes;
}

/** Whether an object is a Job that has succeeded. With a TTL it is then deleted, but still counts as succeeded. */
export function hasSucceeded(object: KubeObject): boolean {
  return object.kind === "Job" && trueCondition(object, "Complete") !== undefined;
}

/** Whether objects of this kind have a readiness to wait for. */
export function hasReadiness(kind: string): boolean {
  return checks.has(kind);
}

function deployment(object: KubeObject): Readiness {
  const { replicas: desired = 1 } = specOf(object);
  const { replicas = 0, updatedReplicas: updated = 0, availableReplicas: available = 0 } = statusOf(object);
  const refused = trueCondition(object, "ReplicaFailure");
  if (refused !== undefined) return no(`its pods cannot be created: ${causeOf(refused)}`);
  if (!observed(object)) return unobserved;
  if (updated < desired) return no(`${updated} of ${desired} replicas updated`);
  const old = replicas - updated;
  if (old > 0) return no(`${old} old ${old === 1 ? "replica" : "replicas"} still there`);
  return available < desired ? no(`${available} of ${desired} replicas available`) : yes;
}

function statefulSet(object: KubeObject): Readiness {
  const { replicas: desired = 1, updateStrategy, minReadySeconds = 0 } = specOf(object);
  const { readyReplicas: ready = 0, updatedReplicas: updated = 0, currentRevision, updateRevision } = statusOf(object);
  if (!observed(object)) return unobserved;
  if (ready < desired) return no(`${ready} of ${desired} replicas ready`);
  const { availableReplicas: available = 0 } = statusOf(object);
  if (minReadySeconds > 0 && available < desired) return no(`${available} of ${desired} replicas available`);
  if (updateStrategy?.type === "OnDelete") return yes;
  const toUpdate = Math.max(0, desired - (updateStrategy?.rollingUpdate?.partition ?? 0));
  const rolling = updateRevision !== undefined && currentRevision !== updateRevision;
  return rolling && updated < toUpdate ? no(`${updated} of ${toUpdate} replicas updated`) : yes;
}

function daemonSet(object: KubeObject): Readiness {
  if (!observed(object)) return unobserved;
  const {
    desiredNumberScheduled: desired = 0,
    updatedNumberScheduled: updated = 0,
    numberAvailable = 0,
  } = statusOf(object);
  if (specOf(object).updateStrategy?.type !== "OnDelete" && updated < desired)
    return no(`${updated} of ${desired} pods updated`);
  return numberAvailable < desired ? no(`${numberAvailable} of ${desired} pods available`) : yes;
}

function job(object: KubeObject): Readiness {
  const { suspend, completions = 1 } = specOf(object);
  if (suspend === true) return yes;
  const failure = trueCondition(object, "Failed");
  if (failure !== undefined) return failed(`it failed: ${causeOf(failure)}`);
  return no(`${statusOf(object).succeeded ?? 0} of ${completions} pods have succeeded`);
}

function pod(object: KubeObject): Readiness {
  const status = statusOf(object);
  if (status.phase === "Succeeded") return yes;
  if (status.phase === "Failed") return failed(`it failed: ${causeOf(status)}`);
  return condition(object, "Ready", `its phase is ${status.phase ?? "Pending"}`);
}

function claim(object: KubeObject, context: ReadinessContext): Readiness {
  const { phase } = statusOf(object);
  const { storageClassName } = specOf(object);
  if (phase === "Bound") return yes;
  if (phase === "Lost") return failed("its volume is lost");
  // Such a claim is bound with its first pod, and that pod's owner is waited for.
  if (context.lateBindingClasses.has(storageClassName ?? "")) return yes;
  return no(`no volume is bound to it (storage class ${storageClassName ?? "not set"})`);
}

function namespace(object: KubeObject): Readiness {
  const { phase = "Active" } = statusOf(object);
  return phase === "Active" ? yes : no(`its phase is ${phase}`);
}

function postgresCluster(object: KubeObject): Readiness {
  if (!isPostgresCluster(object) || instancesOf(object).desired === 0) return yes;
  const { takesWrites, text } = postgresStateOf(object);
  if (statusOf(object).phase?.includes("unrecoverable") === true && !takesWrites) return failed(text);
  // After a recovery, the operator restarts the instance once more, and no replica takes over meanwhile.
  const isSettled = instancesOf(object).desired > 1 || statusOf(object).phase === "Cluster in healthy state";
  return takesWrites && isSettled ? yes : no(text);
}

function condition(object: KubeObject, type: string, reason: string): Readiness {
  const found = statusOf(object).conditions?.find((each) => each.type === type);
  if (found?.status === "True") return yes;
  return no(found?.message === undefined || found.message === "" ? reason : `${reason} (${found.message})`);
}

/** Whether the status of a workload is that of its present specification. */
export function observed(object: KubeObject): boolean {
  return (statusOf(object).observedGeneration ?? 0) >= Number(object.metadata["generation"] ?? 0);
}

const causeOf = ({ message, reason }: LiveStatus) => message ?? reason ?? "no reason given";
