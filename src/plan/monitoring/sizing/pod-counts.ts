import { type CountedSettings, countParts, type PartCounts } from "../../control-plane/layout/index.ts";
import { scaleOf, workloadsOf } from "../../services/index.ts";
import { type StackWorkload, stackWorkloads, type WorkloadSources } from "../../workloads/index.ts";
import { sum } from "../../util/index.ts";
import { type MonitoringPods, nodePods, ownPods } from "./pods.ts";

/** Settings of a stack that determine how many pods and hosts it has. */
export interface CountInputs extends Omit<WorkloadSources, "backup"> {
  readonly platform: "owned" | "shared";
  readonly services: Readonly<Record<string, WorkloadSources["services"][string] & { readonly scrape: boolean }>>;
  readonly monitoring: MonitoringPods;
  readonly controlPlane:
    | { readonly mode: "existing"; readonly nodes?: number | undefined; readonly pods?: number | undefined }
    | ({
        readonly mode: "kubeadm";
        readonly metrics: boolean;
      } & CountedSettings);
}

/**
 * The cluster's system pods, in addition to the static pods of its control plane: kube-proxy on each node, and DNS and
 * the like.
 */
const systemPods = { node: 1, cluster: 5 };
/** Pods per node that this stack does not know of: other stacks, manual runs. */
const otherPodsPerNode = 10;
/** Runs of a job that exist at the same time: the last ones, a failed one and an active one. */
export const runsPerJob = 5;
/** Assumed number of nodes of an existing cluster if it is not set, and of pods on each if only the nodes are known: typical values. */
const assumed = { nodes: 3, podsPerNode: 30 };
const assumedParts: PartCounts = { apiServers: 1, members: 1, events: 0, staticPods: 4 };

/** Pods of a cluster that the stack owns. */
export function podsOfCluster(inputs: CountInputs, nodes: number): number {
  const system = nodes * (systemPods.node + otherPodsPerNode) + partsOf(inputs).staticPods;
  return Math.max(podsOfStack(inputs, nodes) + system + systemPods.cluster, knownPods(inputs));
}

/** The detected number of pods in an existing cluster includes the stack's own, if they already exist. */
function knownPods({ controlPlane }: CountInputs): number {
  if (controlPlane.mode !== "existing") return 0;
  return controlPlane.pods ?? (controlPlane.nodes ?? 0) * assumed.podsPerNode;
}

/** Pods of the stack itself. */
export function podsOfStack(inputs: CountInputs, nodes: number): number {
  const { monitoring } = inputs;
  return (
    servingPods(inputs, nodes) +
    workloadsWithPods(inputs).filter(runsToCompletion).length * runsPerJob +
    sum(ownPods(monitoring).map(({ replicas = 1 }) => replicas)) +
    nodePods(monitoring).length * nodes
  );
}

/** Maximum number of pods of services, manifests and charts, without those of jobs. */
export function servingPods(inputs: CountInputs, nodes: number): number {
  const serving = workloadsWithPods(inputs).filter((workload) => !runsToCompletion(workload));
  return sum(serving.map(({ scale }) => scale?.maxReplicas ?? nodes));
}

/** Without backups, whose pods are few and short-lived. */
function workloadsWithPods({ namespaces, services, jobs, additions }: CountInputs): StackWorkload[] {
  return stackWorkloads({ namespaces, services, jobs, additions }).filter(({ containers }) => containers.length > 0);
}

const runsToCompletion = ({ kind }: StackWorkload) => kind === "Job" || kind === "CronJob";

/** Maximum number of pods of a service. */
export function podsOf(service: CountInputs["services"][string], nodes: number): number {
  return sum(workloadsOf(service).map(({ settings }) => scaleOf(settings)?.maxReplicas ?? nodes));
}

/** Number of the cluster's nodes, which dedicated etcd hosts are not. */
export function nodesOf({ controlPlane }: CountInputs): number {
  if (controlPlane.mode === "existing") return controlPlane.nodes ?? assumed.nodes;
  return Object.values(controlPlane.hosts).filter(({ role }) => role === "control-plane" || role === "worker").length;
}

/** Number of control-plane components; an existing cluster may have several of each, of which only one API server responds. */
export function partsOf({ controlPlane }: CountInputs): PartCounts {
  return controlPlane.mode === "existing" ? assumedParts : countParts(controlPlane);
}
