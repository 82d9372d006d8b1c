import { podsOf } from "../calls/index.ts";
import { isMeshed, lowPriorityClass, type MeshMode } from "../catalog/index.ts";
import { type ChartObject, parseQuantity } from "../objects/index.ts";
import { listOf, mapOf, valueAt } from "../util/index.ts";
import { eachResource, parseRequests, type Requests, totalOf } from "./requests.ts";
import { drillLabel } from "../platform/index.ts";

/** A workload, with the requests of one of its pods. */
export interface WorkloadRequests extends Requests {
  /** `NAMESPACE/NAME` */
  readonly name: string;
  /** Pods that always run: an autoscaler's minimum, and 0 for a job. */
  readonly replicas: number | "each node";
  /** Whether it needs one more pod at times: for a rollout, or a job's run. */
  readonly surges: boolean;
  /** Whether other pods can preempt it. */
  readonly yields: boolean;
  /** Whether it may also run on tainted nodes. */
  readonly tolerates: boolean;
}

export interface StackRequests {
  readonly workloads: readonly WorkloadRequests[];
  /** Claims whose data is on a host's disk. */
  readonly claims: readonly { readonly name: string; readonly storageGiB: number }[];
  /** The scratch volumes of restore drills on those disks. */
  readonly drills: StackRequests["claims"];
}

type Mesh = MeshMode & { readonly proxy: Requests };

/** As kubeadm deploys it. */
const coreDns: WorkloadRequests = {
  name: "kube-system/coredns",
  cpuMillis: 100,
  memoryMiB: 70,
  replicas: 2,
  surges: false,
  yields: false,
  tolerates: true,
};

const at = (value: unknown, path: string): unknown => valueAt(value, path.split("."));
const nameOf = ({ metadata }: ChartObject): string => `${metadata.namespace ?? "default"}/${metadata.name}`;

/** The least that a stack's objects request. The pods of operators, and of DaemonSets that select some nodes, are not known. */
export function stackRequests(objects: readonly ChartObject[], mesh: Mesh, isOwner = true): StackRequests {
  const workloads = objects.flatMap((object): WorkloadRequests[] => {
    const { kind } = object;
    const template = podsOf(object);
    if (template === undefined || at(object, "spec.suspend") === true) return [];
    const [isJob, replicas] = [kind.endsWith("Job"), replicasOf(object, objects)];
    if (replicas === 0 || (kind === "DaemonSet" && selectsNodes(template))) return [];
    const rolls = kind === "Deployment" && at(object, "spec.strategy.rollingUpdate.maxUnavailable") === 0;
    const sidecar = isMeshed(mesh) && hasSidecar(object, objects) ? [sidecarOf(template, mesh)] : [];
    return [
      {
        name: nameOf(object),
        ...podRequests(object, objects, sidecar),
        replicas: kind === "DaemonSet" ? "each node" : isJob ? 0 : replicas,
        surges: isJob || rolls || at(object, "spec.updateStrategy.rollingUpdate.maxUnavailable") === 0,
        yields: at(template, "spec.priorityClassName") === lowPriorityClass.name,
        tolerates: listOf(at(template, "spec.tolerations")).some(
          (item) => !String(at(item, "key")).startsWith("node.kubernetes.io/"),
        ),
      },
    ];
  });
  return {
    workloads: isOwner ? [...workloads, coreDns] : workloads,
    claims: localClaims(objects, lastingClaims),
    drills: localClaims(objects, scratchClaims),
  };
}

function replicasOf(object: ChartObject, objects: readonly ChartObject[]): number {
  const { name, namespace } = object.metadata;
  const scaler = objects.find(
    (other) =>
      /^(HorizontalPodAutoscaler|ScaledObject)$/.test(other.kind) &&
      other.metadata.namespace === namespace &&
      at(other, "spec.scaleTargetRef.name") === name,
  );
  const least =
    scaler?.kind === "ScaledObject" ? (at(scaler, "spec.minReplicaCount") ?? 0) : at(scaler, "spec.minReplicas");
  const replicas = at(object, "spec.replicas") ?? least;
  return typeof replicas === "number" ? replicas : 1;
}

/** Whether pods need a label that not every node has. */
function selectsNodes(template: unknown): boolean {
  const terms = at(
    template,
    "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms",
  );
  return (
    Object.values(mapOf(at(template, "spec.nodeSelector"))).some((value) => value !== "linux") ||
    listOf(terms)
      .flatMap((term) => listOf(at(term, "matchExpressions")))
      .some((expression) => at(expression, "operator") !== "NotIn")
  );
}

/** A gateway of the mesh already has the proxy as its container. */
function hasSidecar(object: ChartObject, objects: readonly ChartObject[]): boolean {
  const template = podsOf(object);
  if (listOf(at(template, "spec.containers")).some((container) => at(container, "name") === "istio-proxy"))
    return false;
  const own = { ...mapOf(at(template, "metadata.annotations")), ...mapOf(at(template, "metadata.labels")) }[
    "sidecar.istio.io/inject"
  ];
  const namespace = objects.find(
    ({ kind, metadata }) => kind === "Namespace" && metadata.name === object.metadata.namespace,
  );
  const labels = mapOf(at(namespace, "metadata.labels"));
  return own === undefined ? labels["istio-injection"] === "enabled" || "istio.io/rev" in labels : own === "true";
}

function sidecarOf(template: unknown, { proxy }: Mesh): Requests {
  const { "sidecar.istio.io/proxyCPU": cpu, "sidecar.istio.io/proxyMemory": memory } = mapOf(
    at(template, "metadata.annotations"),
  );
  return (cpu ?? memory) === undefined ? proxy : parseRequests({ cpu, memory });
}

/** As the scheduler counts: the containers that keep running, or the largest init container. */
export function podRequests(
  object: ChartObject,
  objects: readonly ChartObject[] = [],
  injected: readonly Requests[] = [],
): Requests {
  const range = objects.find(
    ({ kind, metadata }) => kind === "LimitRange" && metadata.namespace === object.metadata.namespace,
  );
  const defaults = listOf(at(range, "spec.limits")).map((limit) => at(limit, "defaultRequest"));
  const requestsOf = (container: unknown) =>
    parseRequests(at(container, "resources.requests"), at(container, "resources.limits"), ...defaults);
  const spec = at(podsOf(object), "spec");
  const init = listOf(at(spec, "initContainers"));
  const running = [
    ...listOf(at(spec, "containers")),
    ...init.filter((container) => at(container, "restartPolicy") === "Always"),
  ];
  const phases = [totalOf([...running.map(requestsOf), ...injected]), ...init.map(requestsOf)];
  return eachResource((resource) => Math.max(...phases.map((phase) => phase[resource])));
}

function lastingClaims(object: ChartObject): readonly unknown[] {
  return object.kind === "PersistentVolumeClaim" ? [object] : listOf(at(object, "spec.volumeClaimTemplates"));
}

function scratchClaims(object: ChartObject): readonly unknown[] {
  if (!(drillLabel in mapOf(at(object, "metadata.labels"))) || at(object, "spec.suspend") === true) return [];
  const volumes = listOf(at(object, "spec.jobTemplate.spec.template.spec.volumes"));
  return volumes.flatMap((volume) => at(volume, "ephemeral.volumeClaimTemplate") ?? []);
}

function localClaims(
  objects: readonly ChartObject[],
  claimsOf: (object: ChartObject) => readonly unknown[],
): StackRequests["claims"] {
  const classes = objects
    .filter((object) => object.kind === "StorageClass" && String(object["provisioner"]).endsWith("local-path"))
    .flatMap(({ metadata: { name, annotations } }): unknown[] =>
      annotations?.["storageclass.kubernetes.io/is-default-class"] === "true" ? [name, undefined] : [name],
    );
  return objects.flatMap((object) => {
    return claimsOf(object)
      .filter((claim) => classes.includes(at(claim, "spec.storageClassName")))
      .flatMap((claim) => {
        const storageGiB = (parseQuantity(at(claim, "spec.resources.requests.storage")) ?? 0) / 2 ** 30;
        return Array.from(
          { length: claim === object || object.kind === "CronJob" ? 1 : replicasOf(object, objects) },
          () => ({
            name: nameOf(object),
            storageGiB,
          }),
        );
      });
  });
}
