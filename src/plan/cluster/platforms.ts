import type { PlatformName } from "../enums/index.ts";
import type { LiveNode, LiveWebhooks } from "./answers.ts";
import type { ClusterRecord } from "./record.ts";

/** Facts that identify a platform. */
export interface PlatformSigns {
  /** From /version, such as v1.36.2-eks-036c24b. */
  readonly gitVersion: string | undefined;
  readonly nodes: readonly LiveNode[];
  /** Names of all API groups. */
  readonly groups: readonly string[];
  readonly webhooks: readonly LiveWebhooks[];
  /** Names of the resources in the API auto.gke.io/v1. @default none */
  readonly gkeResources?: readonly string[] | undefined;
}

/** The platform of a cluster; undefined if it has no special behavior or is not recognized. */
export function platformOf(signs: PlatformSigns): PlatformName | undefined {
  const { gitVersion = "", nodes, groups, webhooks, gkeResources = [] } = signs;
  const hasLabel = (start: string) =>
    nodes.some(({ metadata }) => Object.keys(metadata.labels ?? {}).some((label) => label.startsWith(start)));
  const hasProvider = (start: string) => nodes.some(({ spec }) => spec?.providerID?.startsWith(start) === true);
  const hasWebhook = (name: string) =>
    webhooks.some((webhook) => webhook.webhooks?.some((webhook) => webhook.name.startsWith(name)) === true);
  const hasImage = (name: string) => nodes.some(({ status }) => status?.nodeInfo?.osImage === name);
  if (groups.includes("security.openshift.io")) return "openshift";
  if (gitVersion.includes("-eks-")) return groups.includes("eks.amazonaws.com") ? "eks-auto" : "eks";
  // GKE Standard also has Autopilot's webhook, and the other resources of that API.
  if (gitVersion.includes("-gke.")) return gkeResources.includes("allowlistedworkloads") ? "gke-autopilot" : "gke";
  if (gitVersion.includes("+k3s"))
    return nodes.some(({ metadata }) => metadata.name.startsWith("k3d-")) ? "k3d" : "k3s";
  if (gitVersion.includes("+rke2")) return "rke2";
  if (hasLabel("kubernetes.azure.com/")) return hasWebhook("validation.gatekeeper.sh") ? "aks-automatic" : "aks";
  if (hasLabel("microk8s.io/")) return "microk8s";
  if (hasLabel("minikube.k8s.io/")) return "minikube";
  // Docker Desktop creates its cluster with kind, and names it desktop.
  if (hasProvider("kind://docker/desktop/")) return "docker-desktop";
  if (hasProvider("kind://")) return "kind";
  if (hasProvider("hcloud://")) return "hetzner";
  return hasImage("Docker Desktop") ? "docker-desktop" : undefined;
}

/** Host directories of the CNI plugins and their configuration, where they differ from the defaults. */
const cniDirectories: Partial<Record<PlatformName, { readonly binDir?: string; readonly confDir?: string }>> = {
  gke: { binDir: "/home/kubernetes/bin" },
  k3d: { binDir: "/bin", confDir: "/var/lib/rancher/k3s/agent/etc/cni/net.d" },
  k3s: { binDir: "/var/lib/rancher/k3s/data/cni", confDir: "/var/lib/rancher/k3s/agent/etc/cni/net.d" },
  microk8s: {
    binDir: "/var/snap/microk8s/current/opt/cni/bin",
    confDir: "/var/snap/microk8s/current/args/cni-network",
  },
  openshift: { binDir: "/var/lib/cni/bin", confDir: "/etc/cni/multus/net.d" },
};

export function cniDirectoriesOf(platform: PlatformName | undefined): {
  readonly binDir?: string;
  readonly confDir?: string;
} {
  return (platform && cniDirectories[platform]) ?? {};
}

/** Labels that identify a node's pool: all kubelets of a pool have the same configuration. */
const poolLabels = [
  "eks.amazonaws.com/nodegroup",
  "cloud.google.com/gke-nodepool",
  "kubernetes.azure.com/agentpool",
  "karpenter.sh/nodepool",
  "node.kubernetes.io/instance-type",
];

/** The nodes, grouped by pool. */
export function nodePools(nodes: readonly LiveNode[]): LiveNode[][] {
  const poolOf = ({ metadata: { labels = {} } }: LiveNode) =>
    poolLabels.map((label) => labels[label]).find((pool) => pool !== undefined) ?? "";
  return [...Map.groupBy(nodes, poolOf).values()];
}

/** Whether pods with the PriorityClass system-node-critical need a ResourceQuota for it, outside kube-system. */
export function limitsCriticalPods(platform: PlatformName | undefined): boolean {
  return platform === "gke" || platform === "gke-autopilot";
}

/** The platform profile of Istio's charts, where it has more than the folders of the network plugins. */
export function istioProfileOf({ platform, dockerLogs }: ClusterRecord): "openshift" | "minikube" | undefined {
  // minikube's profile sets Docker's directory of network namespaces.
  return platform === "openshift" || (platform === "minikube" && dockerLogs === true) ? platform : undefined;
}
