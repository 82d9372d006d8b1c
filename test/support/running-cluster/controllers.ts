import { hash } from "node:crypto";
import { annotationsOf, specOf, statusOf, templateOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { isReady, isTerminating, type PodBehavior, processOf, runPod, terminate } from "./kubelet.ts";
import { type Store, timestamp } from "./store.ts";

const revisionAnnotation = "deployment.kubernetes.io/revision";
const revisionLabel = "controller-revision-hash";

/** Lets the kubelet and each controller act once. */
export function reconcile(store: Store, behavior: PodBehavior): void {
  for (const pod of store.list("Pod")) runPod(store, pod, behavior);
  const controllers = { Deployment: rollDeployment, StatefulSet: rollStatefulSet, Job: runJob };
  for (const [kind, control] of Object.entries(controllers))
    for (const object of store.list(kind))
      store.put({
        ...object,
        status: { observedGeneration: object.metadata["generation"], ...control(store, object) },
      });
  for (const pod of store.list("Pod")) if (pod["status"] === undefined) runPod(store, pod, behavior);
}

const hashOf = (workload: KubeObject): string => hash("sha1", JSON.stringify(templateOf(workload))).slice(0, 10);

const podsOf = (store: Store, owner: KubeObject): KubeObject[] =>
  store.list("Pod", owner).filter((pod) => !isTerminating(pod));

function createPod(
  store: Store,
  owner: KubeObject,
  { suffix = store.created, labels = {}, claims = [] as object[] } = {},
): void {
  const { metadata, spec } = templateOf(owner);
  const pod = {
    metadata: { ...metadata, name: `${owner.metadata.name}-${suffix}`, labels: { ...metadata?.labels, ...labels } },
    spec: { ...spec, nodeName: "node", volumes: [...claims, ...(spec?.volumes ?? [])] },
  };
  store.create({ apiVersion: "v1", kind: "Pod", ...pod }, owner);
}

function countsOf(pods: readonly KubeObject[], workload: KubeObject) {
  const ready = pods.filter(isReady);
  const latestStart = Date.now() - (specOf(workload).minReadySeconds ?? 0) * 1000;
  const available = ready.filter((pod) => (processOf(pod)?.startedAt ?? Infinity) <= latestStart);
  return { replicas: pods.length, readyReplicas: ready.length, availableReplicas: available.length };
}

/** The ReplicaSet of a Deployment's template. One that returns gets the highest revision again. */
function currentReplicaSet(store: Store, deployment: KubeObject): KubeObject {
  const [template, suffix] = [templateOf(deployment), hashOf(deployment)];
  const name = `${deployment.metadata.name}-${suffix}`;
  const others = store.list("ReplicaSet", deployment).filter(({ metadata }) => metadata.name !== name);
  const revision = Math.max(0, ...others.map((set) => Number(annotationsOf(set)[revisionAnnotation]))) + 1;
  const labels = { ...template.metadata?.labels, "pod-template-hash": suffix };
  const spec = { template: { ...template, metadata: { ...template.metadata, labels } } };
  const set =
    store.get("ReplicaSet", deployment.metadata.namespace, name) ??
    store.create({ apiVersion: "apps/v1", kind: "ReplicaSet", metadata: { name, labels }, spec }, deployment);
  return store.put({ ...set, metadata: { ...set.metadata, annotations: { [revisionAnnotation]: String(revision) } } });
}

/** A rolling update has one pod more than the replicas, and none unavailable. */
function rollDeployment(store: Store, deployment: KubeObject): object {
  const { replicas = 1, strategy, progressDeadlineSeconds = 600 } = specOf(deployment);
  const current = currentReplicaSet(store, deployment);
  const sets = store.list("ReplicaSet", deployment);
  const oldPods = () => sets.flatMap((set) => (set === current ? [] : store.list("Pod", set)));
  const all = () => sets.flatMap((set) => podsOf(store, set));
  const isRecreated = strategy?.type === "Recreate";
  for (const pod of podsOf(store, current).slice(replicas)) terminate(store, pod);
  const needed = isRecreated ? 0 : replicas - countsOf(podsOf(store, current), deployment).availableReplicas;
  const old = oldPods().filter((pod) => !isTerminating(pod));
  const bestFirst = old.toReversed().sort((a, b) => Number(isReady(b)) - Number(isReady(a)));
  for (const pod of bestFirst.slice(needed)) terminate(store, pod);
  while (podsOf(store, current).length < replicas && (isRecreated ? oldPods().length === 0 : all().length <= replicas))
    createPod(store, current);
  for (const set of sets) store.put({ ...set, status: countsOf(podsOf(store, set), deployment) });
  const latest = podsOf(store, current).at(-1);
  const waited = Date.now() - Date.parse(String(latest?.metadata["creationTimestamp"]));
  const isLate = latest && !isReady(latest) && waited > progressDeadlineSeconds * 1000;
  return {
    ...countsOf(all(), deployment),
    updatedReplicas: podsOf(store, current).length,
    ...(isLate && { conditions: [{ type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded" }] }),
  };
}

/** Replaces one pod at a time, from the highest ordinal down, as the policy `Parallel` does. */
function rollStatefulSet(store: Store, set: KubeObject): object {
  const { name, namespace } = set.metadata;
  const { replicas = 1 } = specOf(set);
  const updateRevision = recordRevision(store, set);
  const ordinalOf = (pod: KubeObject) => Number(pod.metadata.name.slice(name.length + 1));
  const isUpdated = (pod: KubeObject) => pod.metadata.labels?.[revisionLabel] === updateRevision;
  for (const pod of podsOf(store, set)) if (ordinalOf(pod) >= replicas) terminate(store, pod);
  for (let suffix = 0; suffix < replicas; suffix++)
    if (store.get("Pod", namespace, `${name}-${suffix}`) === undefined)
      createPod(store, set, { suffix, labels: { [revisionLabel]: updateRevision }, claims: claim(store, set, suffix) });
  const highestFirst = store.list("Pod", set).sort((a, b) => ordinalOf(b) - ordinalOf(a));
  const next = highestFirst.find((pod) => !isUpdated(pod) || !isReady(pod));
  if (next !== undefined && !isUpdated(next)) terminate(store, next);
  const currentRevision = (next && statusOf(set).currentRevision) ?? updateRevision;
  const pods = podsOf(store, set);
  return { ...countsOf(pods, set), updatedReplicas: pods.filter(isUpdated).length, currentRevision, updateRevision };
}

function recordRevision(store: Store, set: KubeObject): string {
  const [kind, name] = ["ControllerRevision", `${set.metadata.name}-${hashOf(set)}`];
  const others = store.list(kind, set).filter(({ metadata }) => metadata.name !== name);
  const data = { spec: { template: { $patch: "replace", ...templateOf(set) } } };
  const object =
    store.get(kind, set.metadata.namespace, name) ??
    store.create({ apiVersion: "apps/v1", kind, metadata: { name }, data }, set);
  store.put({ ...object, revision: Math.max(0, ...others.map((other) => Number(other["revision"]))) + 1 });
  return name;
}

/** Creates the missing claims of a StatefulSet's pod. @returns their volumes */
function claim(store: Store, set: KubeObject, ordinal: number): object[] {
  const { volumeClaimTemplates = [], persistentVolumeClaimRetentionPolicy: retention } = specOf(set);
  const { namespace = "" } = set.metadata;
  return volumeClaimTemplates.map(({ metadata, spec }) => {
    const name = `${metadata.name}-${set.metadata.name}-${ordinal}`;
    const object = {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { ...metadata, name, namespace },
      spec,
    };
    if (store.get(object.kind, namespace, name) === undefined)
      store.create(bound(object), retention?.whenDeleted === "Delete" ? set : undefined);
    return { name: metadata.name, persistentVolumeClaim: { claimName: name } };
  });
}

export const bound = (object: KubeObject): KubeObject => ({
  ...object,
  spec: { storageClassName: "standard", ...specOf(object), volumeName: `volume-${object.metadata.name}` },
  status: { phase: "Bound" },
});

/** A Job has one pod, and no retries. */
function runJob(store: Store, job: KubeObject): object {
  if (statusOf(job).conditions !== undefined || specOf(job).suspend === true) return statusOf(job);
  const [pod] = store.list("Pod", job);
  const labels = { "batch.kubernetes.io/job-name": job.metadata.name, "job-name": job.metadata.name };
  if (pod === undefined) createPod(store, job, { labels });
  const [{ phase }, ended] = [statusOf(pod), { status: "True", lastTransitionTime: timestamp() }];
  if (phase === "Succeeded")
    return { succeeded: 1, completionTime: timestamp(), conditions: [{ type: "Complete", ...ended }] };
  const ranSeconds = (Date.now() - Date.parse(String(job.metadata["creationTimestamp"]))) / 1000;
  if (ranSeconds > Number(specOf(job)["activeDeadlineSeconds"] ?? Infinity)) {
    if (pod !== undefined) store.remove(pod);
    return { failed: 1, conditions: [{ type: "Failed", reason: "DeadlineExceeded", ...ended }] };
  }
  if (phase !== "Failed") return { active: 1 };
  return { failed: 1, conditions: [{ type: "Failed", reason: "BackoffLimitExceeded", ...ended }] };
}
