import { coreDnsMetricsPort, nodePorts } from "../../catalog/index.ts";
import { balancerJob, eventsJob } from "../../control-plane/balancer/index.ts";
import type { ControlPlaneLayout, ControlPlaneTarget } from "../../control-plane/layout/index.ts";
import {
  apiServerFamilies,
  apiServerDroppedBuckets,
  balancerFamilies,
  containerFamilies,
  controllerManagerFamilies,
  etcdDropped,
  kubeletFamilies,
  kubeProxyFamilies,
  machineFamilies,
  podFamilies,
  schedulerFamilies,
} from "./kept-series.ts";
import {
  accountDirectory,
  accountToken,
  keep,
  dropMetrics,
  oneOf,
  podJob,
  type Relabelling,
  type ScrapeJob,
} from "./scrape-job.ts";

/** Settings that determine how the cluster itself is scraped. */
export interface ClusterInputs {
  readonly monitoring: { readonly metricsServer: { readonly kubeletInsecureTls: boolean } };
  readonly controlPlane:
    | { readonly mode: "existing" }
    | {
        readonly mode: "kubeadm";
        readonly metrics: boolean;
        readonly kubelet: Readonly<Record<string, unknown>>;
        readonly layout?: ControlPlaneLayout | undefined;
      };
}

const systemNamespace = "kube-system";
const apiServerNamespace = "default";
const token = { authorization: { credentials_file: accountToken } };
const clusterAuthority = { ca_file: `${accountDirectory}/ca.crt` };
const nodeLabel = { source_labels: ["__meta_kubernetes_node_name"], target_label: "node" };

/**
 * Scrape jobs for a cluster that the stack owns: its nodes, API servers and DNS, and the rest of its control plane if
 * it is reachable.
 */
export function clusterJobs(inputs: ClusterInputs): ScrapeJob[] {
  const { controlPlane } = inputs;
  const targets = controlPlane.mode === "kubeadm" ? (controlPlane.layout?.targets ?? {}) : {};
  const jobs = [
    ...nodeJobs(inputs),
    ...apiServerJobs(),
    ...(isReachable(inputs) ? [...controlPlaneJobs(), ...layoutJobs(targets)] : []),
    dnsJob(),
  ];
  return jobs.map((job) => atTargets(job, targets[job.job_name]));
}

/** Jobs that only exist with the static targets of a layout. */
function layoutJobs(targets: ControlPlaneLayout["targets"]): ScrapeJob[] {
  const undiscovered = { kubernetes_sd_configs: [], relabel_configs: [] };
  return [
    // The etcd of events has its own job: in a common one its members would count towards the other cluster's quorum.
    { job_name: eventsJob, ...undiscovered, metric_relabel_configs: [dropMetrics(etcdDropped)] },
    // The API servers' HAProxy on each host: a host that is down stays a target.
    { job_name: balancerJob, ...undiscovered, metric_relabel_configs: [keep(balancerFamilies)] },
  ].filter(({ job_name }) => targets[job_name]?.[0] !== undefined);
}

/**
 * The same job with static targets: their pods have no distinguishing label, or they are not pods. A host that is down
 * stays a target, and counts as down.
 */
function atTargets(job: ScrapeJob, targets: readonly ControlPlaneTarget[] | undefined): ScrapeJob {
  if (targets === undefined) return job;
  return {
    ...job,
    kubernetes_sd_configs: [],
    static_configs: targets.map(({ address, node, pod }) => ({
      targets: [address],
      labels: { namespace: systemNamespace, pod, node },
    })),
    relabel_configs: [],
  };
}

/** Kubelets and their container metrics. Their certificates are signed by the cluster's CA, unless configured otherwise. */
function nodeJobs({ monitoring, controlPlane }: ClusterInputs): ScrapeJob[] {
  const unsigned =
    monitoring.metricsServer.kubeletInsecureTls ||
    (controlPlane.mode === "kubeadm" && controlPlane.kubelet["serverTLSBootstrap"] === false);
  const kubelet = {
    scheme: "https",
    ...token,
    tls_config: unsigned ? ({ insecure_skip_verify: true } as const) : clusterAuthority,
    kubernetes_sd_configs: [{ role: "node" }],
    relabel_configs: [nodeLabel],
  } as const;
  return [
    { job_name: "kubelet", ...kubelet, metric_relabel_configs: [keep(kubeletFamilies)] },
    {
      job_name: "cadvisor",
      ...kubelet,
      metrics_path: "/metrics/cadvisor",
      // It timestamps each sample itself, so a deleted container would seem to exist for 5 more minutes.
      track_timestamps_staleness: true,
      metric_relabel_configs: [
        keep([...containerFamilies, ...podFamilies, ...machineFamilies]),
        // Sums over pods and system slices: the series of their containers are kept.
        { action: "drop", source_labels: ["__name__", "container"], regex: `${oneOf(containerFamilies)};` },
        { action: "drop", source_labels: ["__name__", "pod"], regex: `${oneOf(podFamilies)};` },
        // The last part of `id`.
        { action: "labeldrop", regex: "name" },
      ],
    },
  ];
}

function apiServerJobs(): ScrapeJob[] {
  return [
    {
      job_name: "apiserver",
      scheme: "https",
      ...token,
      // Every API server's certificate has this name; not each has its address.
      tls_config: { ...clusterAuthority, server_name: "kubernetes" },
      kubernetes_sd_configs: [{ role: "endpointslice", namespaces: { names: [apiServerNamespace] } }],
      relabel_configs: [
        {
          action: "keep",
          regex: "kubernetes;https",
          source_labels: ["__meta_kubernetes_service_name", "__meta_kubernetes_endpointslice_port_name"],
        },
      ],
      metric_relabel_configs: [
        keep(apiServerFamilies),
        {
          action: "drop",
          source_labels: ["__name__", "le"],
          regex: `apiserver_request_sli_duration_seconds_bucket;${skippedBuckets()}`,
        },
      ],
    },
  ];
}

/** Prometheus normalizes integer bounds, as in 3.0. */
function skippedBuckets(): string {
  return oneOf(
    apiServerDroppedBuckets.map((bound) => `${bound.replace(".", "\\.")}${bound.includes(".") ? "" : "(\\.0)?"}`),
  );
}

/**
 * Ports that kubeadm binds to loopback are only reachable with `quorum:controlPlane.metrics`, so never on an existing
 * cluster.
 */
function isReachable({ controlPlane }: ClusterInputs): boolean {
  return controlPlane.mode === "kubeadm" && controlPlane.metrics;
}

function controlPlaneJobs(): ScrapeJob[] {
  const secure = {
    scheme: "https",
    ...token,
    // Both generate a certificate for localhost in memory when they start, so there is no CA to verify it with. An
    // attacker who impersonates one of them, as root on a control-plane host, gets a token that can read metrics and pods.
    tls_config: { insecure_skip_verify: true },
  } as const;
  const member = (component: string, port: number) =>
    podJob(component, systemNamespace, { component, tier: "control-plane" }, port);
  return [
    { ...member("etcd", nodePorts.etcd), metric_relabel_configs: [dropMetrics(etcdDropped)] },
    {
      ...member("kube-controller-manager", nodePorts.controllerManager),
      ...secure,
      metric_relabel_configs: [keep(controllerManagerFamilies)],
    },
    {
      ...member("kube-scheduler", nodePorts.scheduler),
      ...secure,
      metric_relabel_configs: [keep(schedulerFamilies)],
    },
    {
      ...podJob("kube-proxy", systemNamespace, { "k8s-app": "kube-proxy" }, nodePorts.kubeProxy),
      metric_relabel_configs: [keep(kubeProxyFamilies)],
    },
  ];
}

/** Other DNS servers have the same label; only CoreDNS declares this port. */
function dnsJob(): ScrapeJob {
  const job = podJob("coredns", systemNamespace, { "k8s-app": "kube-dns" }, coreDnsMetricsPort);
  const declared: Relabelling = {
    action: "keep",
    source_labels: ["__meta_kubernetes_pod_container_port_number"],
    regex: String(coreDnsMetricsPort),
  };
  return { ...job, relabel_configs: [declared, ...job.relabel_configs] };
}
