/** Series of a promtool test, by selector: values in promtool's notation, one per minute. */
export type Series = Readonly<Record<string, string>>;

/** A node as a platform creates it. */
export interface PlatformNode {
  readonly name: string;
  /** Its taints, as labels of kube_node_spec_taint. */
  readonly taints?: readonly string[];
  /** Whether a host is behind it. @default true */
  readonly host?: boolean;
  /** Seconds until its kubelet's certificates expire. */
  readonly certificates: { readonly client: string; readonly server: string };
  /** Allocatable cores and GiB. */
  readonly allocatable: { readonly cpu: number; readonly memoryGiB: number };
  /** File systems by their mount points: how much of them is in use, and whether they are read-only. */
  readonly fileSystems: Readonly<Record<string, { readonly used: number; readonly readOnly?: boolean }>>;
}

/** A healthy pod. */
export interface PlatformPod {
  readonly namespace: string;
  readonly pod: string;
  readonly node: string;
  readonly cpu: number;
  readonly memoryGiB: number;
}

const gibibyte = 1024 ** 3;
const whole = "x150";

const constant = (value: number | string) => `${value}${whole}`;

/** All series of a healthy node. */
export function nodeSeries({ name, taints = [], host = true, ...node }: PlatformNode): Series {
  const { certificates, allocatable, fileSystems } = node;
  const of = `node="${name}"`;
  const kubelet = `{job="kubelet", ${of}}`;
  const exporter = (more = "") => `{job="node-exporter", ${of}${more}}`;
  const state = {
    [`kube_node_info{${of}}`]: constant(1),
    [`kube_node_spec_unschedulable{${of}}`]: constant(0),
    [`kube_node_status_condition{${of}, condition="Ready", status="true"}`]: constant(1),
    ...Object.fromEntries(
      ["MemoryPressure", "DiskPressure", "PIDPressure"].map((condition) => [
        `kube_node_status_condition{${of}, condition="${condition}", status="true"}`,
        constant(0),
      ]),
    ),
    ...Object.fromEntries(taints.map((taint) => [`kube_node_spec_taint{${of}, ${taint}}`, constant(1)])),
    [`kube_node_status_allocatable{${of}, resource="cpu"}`]: constant(allocatable.cpu),
    [`kube_node_status_allocatable{${of}, resource="memory"}`]: constant(allocatable.memoryGiB * gibibyte),
    [`kube_node_status_allocatable{${of}, resource="pods"}`]: constant(host ? 110 : 1),
  };
  // Fargate and virtual kubelets return no metrics, or do not respond.
  if (!host) return { ...state, [`up${kubelet}`]: constant(0), [`up{job="cadvisor", ${of}}`]: constant(0) };
  return {
    ...state,
    [`up${kubelet}`]: constant(1),
    [`up{job="cadvisor", ${of}}`]: constant(1),
    [`up${exporter()}`]: constant(1),
    [`kubelet_certificate_manager_client_ttl_seconds${kubelet}`]: constant(certificates.client),
    [`kubelet_certificate_manager_server_ttl_seconds${kubelet}`]: constant(certificates.server),
    [`kubelet_certificate_manager_client_expiration_renew_errors${kubelet}`]: constant(0),
    [`kubelet_server_expiration_renew_errors${kubelet}`]: constant(0),
    [`node_memory_MemTotal_bytes${exporter()}`]: constant(100),
    [`node_memory_MemAvailable_bytes${exporter()}`]: constant(40),
    [`node_cpu_seconds_total${exporter(', cpu="0", mode="idle"')}`]: `0+30${whole}`,
    [`node_cpu_seconds_total${exporter(', cpu="0", mode="user"')}`]: `0+30${whole}`,
    [`node_timex_sync_status${exporter()}`]: constant(1),
    [`node_timex_maxerror_seconds${exporter()}`]: constant(0.01),
    ...Object.fromEntries(
      Object.entries(fileSystems).flatMap(([mountpoint, { used, readOnly = false }]) => {
        const labels = exporter(`, mountpoint="${mountpoint}", device="/dev${mountpoint}"`);
        return [
          [`node_filesystem_size_bytes${labels}`, constant(1000)],
          [`node_filesystem_avail_bytes${labels}`, constant(Math.round(1000 * (1 - used)))],
          [`node_filesystem_files${labels}`, constant(1000)],
          [`node_filesystem_files_free${labels}`, constant(Math.round(1000 * (1 - used)))],
          [`node_filesystem_readonly${labels}`, constant(readOnly ? 1 : 0)],
        ];
      }),
    ),
  };
}

/** The kube-state-metrics series of a running, ready pod. */
export function podSeries({ namespace, pod, node, cpu, memoryGiB }: PlatformPod): Series {
  const of = `namespace="${namespace}", pod="${pod}", uid="${pod}"`;
  const requests = (resource: string) =>
    `kube_pod_container_resource_requests{${of}, node="${node}", container="main", resource="${resource}"}`;
  return {
    [`kube_pod_info{${of}, node="${node}"}`]: constant(1),
    [`kube_pod_status_phase{${of}, phase="Running"}`]: constant(1),
    [`kube_pod_status_ready{${of}, condition="true"}`]: constant(1),
    [requests("cpu")]: constant(cpu),
    [requests("memory")]: constant(memoryGiB * gibibyte),
  };
}

/** Healthy API servers, whose clients have long-lived certificates. */
export function apiServerSeries(instances: readonly string[]): Series {
  return Object.fromEntries(
    instances.flatMap((instance) => {
      const of = `job="apiserver", instance="${instance}"`;
      const clients = (le: string) => `apiserver_client_certificate_expiration_seconds_bucket{${of}, le="${le}"}`;
      return [
        [`up{${of}}`, constant(1)],
        [clients("86400"), constant(0)],
        [clients("345600"), constant(0)],
        [clients("+Inf"), `0+60${whole}`],
      ];
    }),
  );
}
