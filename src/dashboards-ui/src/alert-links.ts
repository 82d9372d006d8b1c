const workload = { namespace: "namespace", deployment: "workload", statefulset: "workload", daemonset: "workload" };
const node = { node: "node" };
const namespace = { namespace: "namespace" };

interface Target {
  readonly uid: string;
  /** The dashboard's variables, by the label that has their value. */
  readonly variables?: Readonly<Record<string, string>>;
}

/** Dashboards of components, by the beginning of an alert's name. */
const byName: readonly (readonly [beginning: RegExp, target: Target])[] = [
  [/^(?:Etcd(?:Backup|Maintenance|Defragmentation)|RestoreDrill)/, { uid: "quorum-control-plane-care" }],
  [/^Etcd/, { uid: "quorum-etcd" }],
  [/^(?:ApiServer|Admission|AggregatedApi|DeprecatedApi|KubernetesClient)/, { uid: "quorum-api-server" }],
  [/^(?:Controller|Scheduler|PodsUnschedulable)/, { uid: "quorum-controllers" }],
  [/Certificate/, { uid: "quorum-certificates" }],
  [/^CoreDns/, { uid: "quorum-coredns" }],
  [/^Kube(?:let|Proxy)/, { uid: "quorum-kubelets", variables: node }],
  [/^Loki/, { uid: "quorum-loki" }],
  [/^VictoriaLogs/, { uid: "quorum-victoria-logs" }],
  [/^(?:Log|Trace|Zipkin)/, { uid: "quorum-collector" }],
  [/^Alertmanager/, { uid: "quorum-alertmanager" }],
  [/^(?:Prometheus|Targets|Samples|Scrape|KubeState)/, { uid: "quorum-prometheus" }],
  [/^Ingress/, { uid: "quorum-ingress" }],
  [/^Mesh/, { uid: "quorum-mesh" }],
  [/^VolumeBackup/, { uid: "quorum-backups" }],
  [/^(?:Scheduled|OneOff)Job/, { uid: "quorum-jobs", variables: namespace }],
  [/^(?:PersistentVolume|Quota)/, { uid: "quorum-volumes", variables: namespace }],
  [/^Cluster/, { uid: "quorum-resources" }],
];

/** Dashboards of other objects, by the label that names the object, the most specific first. */
const byLabel: readonly (readonly [label: string, target: Target])[] = [
  ["pod", { uid: "quorum-pods", variables: { namespace: "namespace", pod: "pod" } }],
  ...["deployment", "statefulset", "daemonset"].map(
    (label) => [label, { uid: "quorum-pods", variables: workload }] as const,
  ),
  ["service", { uid: "quorum-workloads", variables: { namespace: "namespace", service: "service" } }],
  ["node", { uid: "quorum-nodes", variables: node }],
  ["namespace", { uid: "quorum-resources", variables: namespace }],
];

/** An alert, as far as its links depend on it. Times are in milliseconds. */
export interface LinkedAlert {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly fires: boolean;
  readonly since: number | undefined;
  readonly until: number;
}

const hour = 3_600_000;

/** Path of the dashboard that shows an alert's object at that time; undefined if the page has none. */
export function dashboardOf(alert: LinkedAlert, uids: ReadonlySet<string>): string | undefined {
  const { name, labels } = alert;
  const found = [
    ...byName.filter(([beginning]) => beginning.test(name)),
    ...byLabel.filter(([label]) => labels[label] !== undefined),
  ].find(([, { uid }]) => uids.has(uid));
  if (found === undefined) return undefined;
  const [, { uid, variables: names = {} }] = found;
  const variables = Object.entries(names).flatMap(([label, variable]): [string, string][] => {
    const value = labels[label];
    return value === undefined ? [] : [[`var-${variable}`, value]];
  });
  return `/d/${uid}?${new URLSearchParams([...variables, ...timeOf(alert)])}`;
}

/** From before the alert until now, or until after it ended. */
function timeOf({ fires, since, until }: LinkedAlert): [string, string][] {
  const start = (since ?? until) - hour / 2;
  if (!fires)
    return [
      ["start", String(start)],
      ["end", String(until + hour / 2)],
    ];
  const hours = (until - start) / hour;
  return [["start", ["1h", "6h", "12h"].find((duration) => Number.parseInt(duration, 10) >= hours) ?? "24h"]];
}

/** Pods of a workload, as a regular expression: `web` also begins the names of the pods of `web-admin`. */
export function podsOf(kind: string, name: string): string {
  // Kubernetes' random names have no vowels, and no digits that look like them.
  const random = "[b-df-hj-np-tv-z2-9]";
  if (kind === "StatefulSet" || kind === "Cluster") return `${name}-[0-9]+`;
  // The name of a run has its time, or the hash of a one-off job. The pods of an indexed Job have their index too.
  if (kind === "CronJob" || kind === "Job") return `${name}(-[0-9a-f]{8,10})?(-[0-9]+)?-${random}{5}`;
  return kind === "Deployment" ? `${name}-${random}{6,10}-${random}{5}` : `${name}-${random}{5}`;
}
