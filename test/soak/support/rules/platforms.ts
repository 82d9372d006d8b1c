import { apiServerSeries, nodeSeries, type PlatformNode, podSeries, type Series } from "./platform-series.ts";

/** A scenario on a cluster, and the alerts that report it. */
export interface PlatformStory {
  readonly what: string;
  /** The alerts that fire at its end, each with its count; none for planned or routine events. */
  readonly alerts: Readonly<Record<string, number>>;
  /** Series that differ from those of the same cluster when healthy. */
  readonly series: Series;
}

/** A cluster as a platform creates it, according to its documentation. */
export interface Platform {
  readonly name: string;
  readonly series: Series;
  readonly stories: readonly PlatformStory[];
}

const day = 86_400;
const year = 365 * day;
/** A kubelet without such a certificate reports infinity, which promtool cannot express. */
const none = "10000000000000";
const lost = "1x60 0x90";

const defaultNode = {
  certificates: { client: String(year), server: String(year) },
  allocatable: { cpu: 4, memoryGiB: 16 },
  fileSystems: { "/": { used: 0.4 } },
} as const;

const pods = (nodes: readonly string[], cpu: number) =>
  Object.assign(
    {},
    ...nodes.map((node) => podSeries({ namespace: "apps", pod: `shop-${node}`, node, cpu, memoryGiB: 2 })),
  ) as Series;

function cluster(nodes: readonly PlatformNode[], apiServers: readonly string[], cpu = 1): Series {
  const hosts = nodes.filter(({ host = true }) => host).map(({ name }) => name);
  return {
    ...(Object.assign({}, ...nodes.map(nodeSeries)) as Series),
    ...apiServerSeries(apiServers),
    ...pods(hosts, cpu),
  };
}

/** A node that is removed: first it is tainted, then all its series end. */
function takenAway(node: PlatformNode, taint: string): Series {
  const known = Object.entries(nodeSeries(node));
  const gone = Object.fromEntries(known.map(([series, values]) => [series, values.replace("x150", "x60 _x90")]));
  const of = `node="${node.name}"`;
  return {
    ...gone,
    // Its host is off for some minutes before the node is deleted.
    [`up{job="kubelet", ${of}}`]: "1x30 0x30 _x90",
    [`up{job="cadvisor", ${of}}`]: "1x30 0x30 _x90",
    [`up{job="node-exporter", ${of}}`]: "1x30 0x30 _x90",
    [`kube_node_status_condition{${of}, condition="Ready", status="true"}`]: "1x30 0x30 _x90",
    [`kube_node_spec_taint{${of}, ${taint}}`]: "_x25 1x35 _x90",
  };
}

const silent = ({ name }: PlatformNode): Series => ({
  [`up{job="kubelet", node="${name}"}`]: lost,
  [`up{job="cadvisor", node="${name}"}`]: lost,
  [`up{job="node-exporter", node="${name}"}`]: lost,
  [`kube_node_status_condition{node="${name}", condition="Ready", status="true"}`]: lost,
});
const nodeLost = { NodeDown: 1, NodeNotReady: 1 };

/**
 * Kubelets authenticate to the API server with their host's token instead of a certificate; their serving certificate
 * is valid for 45 days and renewed after 70 to 90 % of that. Fargate has a dedicated node for each pod.
 *
 * @see https://docs.aws.amazon.com/eks/latest/userguide/fargate-pod-configuration.html
 */
const eksNode = (name: string): PlatformNode => ({
  ...defaultNode,
  name,
  certificates: { client: none, server: String(4.6 * day) },
  // Bottlerocket's root is a read-only image, and always full.
  fileSystems: { "/": { used: 1, readOnly: true }, "/local": { used: 0.3 } },
});
const fargate = 'key="eks.amazonaws.com/compute-type", value="fargate", effect="NoSchedule"';
const eksNodes = [eksNode("a"), eksNode("b")];
const eks: Platform = {
  name: "EKS, with Karpenter and Fargate",
  series: cluster(
    [...eksNodes, { ...eksNode("fargate-1"), taints: [fargate], host: false }],
    ["10.0.1.10:443", "10.0.2.10:443"],
    3.5,
  ),
  stories: [
    {
      what: "Karpenter removes a node while little capacity is left",
      alerts: {},
      series: takenAway(eksNode("b"), 'key="karpenter.sh/disrupted", effect="NoSchedule"'),
    },
    { what: "an instance fails", alerts: nodeLost, series: silent(eksNode("b")) },
    {
      what: "a kubelet's certificate is not renewed, and expires within a day",
      alerts: { KubeletCertificateExpires: 1, KubeletCertificateRenewalFails: 1 },
      series: {
        'kubelet_certificate_manager_server_ttl_seconds{job="kubelet", node="a"}': "70000-60x150",
        'kubelet_server_expiration_renew_errors{job="kubelet", node="a"}': "0+1x150",
      },
    },
  ],
};

/**
 * A zonal cluster's one control plane cannot be reached while it is upgraded. The root file system is read-only.
 *
 * @see https://cloud.google.com/kubernetes-engine/docs/concepts/cluster-upgrades
 */
const gkeNode = (name: string): PlatformNode => ({
  ...defaultNode,
  name,
  fileSystems: { "/": { used: 0.95, readOnly: true }, "/mnt/stateful_partition": { used: 0.5 } },
});
const gke: Platform = {
  name: "GKE, zonal, with Spot VMs",
  series: cluster([gkeNode("a"), gkeNode("b"), gkeNode("c")], ["172.16.0.2:443"]),
  stories: [
    {
      what: "the control plane is upgraded",
      alerts: {},
      series: { 'up{job="apiserver", instance="172.16.0.2:443"}': "1x60 0x9 1x81" },
    },
    {
      what: "the control plane does not come back",
      alerts: { ApiServerDown: 1, TargetsDown: 1 },
      series: { 'up{job="apiserver", instance="172.16.0.2:443"}': lost },
    },
    {
      what: "a Spot VM is preempted",
      alerts: {},
      series: takenAway(gkeNode("c"), 'key="cloud.google.com/impending-node-termination", effect="NoSchedule"'),
    },
    {
      what: "the disk of a node is full",
      alerts: { NodeFilesystemAlmostFull: 2, NodeFilesystemFillingUp: 1, NodeInodesAlmostFull: 2 },
      series: {
        'node_filesystem_avail_bytes{job="node-exporter", node="a", mountpoint="/mnt/stateful_partition", device="/dev/mnt/stateful_partition"}':
          "500x60 50x90",
        'node_filesystem_files_free{job="node-exporter", node="a", mountpoint="/mnt/stateful_partition", device="/dev/mnt/stateful_partition"}':
          "500x60 50x90",
      },
    },
  ],
};

/** @see https://learn.microsoft.com/azure/aks/virtual-nodes, https://learn.microsoft.com/azure/aks/upgrade-aks-cluster */
const virtual = 'key="virtual-kubelet.io/provider", value="azure", effect="NoSchedule"';
const aksNode = (name: string): PlatformNode => ({ ...defaultNode, name });
const aks: Platform = {
  name: "AKS, with virtual nodes",
  series: cluster(
    [
      aksNode("a"),
      aksNode("b"),
      aksNode("c"),
      { ...aksNode("virtual-node-aci-linux"), taints: [virtual], host: false },
    ],
    ["10.224.0.4:443"],
  ),
  stories: [
    {
      what: "a node is cordoned and gets a new image",
      alerts: {},
      series: { ...silent(aksNode("b")), 'kube_node_spec_unschedulable{node="b"}': "0x55 1x95" },
    },
    { what: "a node fails", alerts: nodeLost, series: silent(aksNode("b")) },
  ],
};

/**
 * One process runs the whole control plane and the kubelet, whose certificates are files that a restart renews.
 *
 * @see https://docs.k3s.io/cli/certificate
 */
const k3sNode: PlatformNode = { ...defaultNode, name: "box", certificates: { client: none, server: none } };
const k3s: Platform = {
  name: "k3s, on one machine",
  series: cluster([k3sNode], ["192.0.2.10:6443"], 3.9),
  stories: [
    {
      what: "it was not restarted for a year, and its certificates expire within four days",
      alerts: { ClientCertificateExpires: 1 },
      series: {
        'apiserver_client_certificate_expiration_seconds_bucket{job="apiserver", instance="192.0.2.10:6443", le="345600"}':
          "0x60 0+60x90",
      },
    },
    {
      what: "its memory is full",
      alerts: { NodeMemoryFull: 1 },
      series: { 'node_memory_MemAvailable_bytes{job="node-exporter", node="box"}': "40x60 3x90" },
    },
  ],
};

/** Nodes are containers of one machine, whose disk they share. @see https://kind.sigs.k8s.io/docs/design/initial */
const controlPlane = 'key="node-role.kubernetes.io/control-plane", effect="NoSchedule"';
const kindNode = (name: string, taints: readonly string[] = []): PlatformNode => ({ ...defaultNode, name, taints });
const kind: Platform = {
  name: "kind, with two workers",
  series: cluster(
    [kindNode("kind-control-plane", [controlPlane]), kindNode("kind-worker"), kindNode("kind-worker2")],
    ["172.18.0.2:6443"],
  ),
  stories: [{ what: "a worker is stopped", alerts: nodeLost, series: silent(kindNode("kind-worker2")) }],
};

export const platforms = [eks, gke, aks, k3s, kind];
