/** The suggested replacement. */
interface Fix {
  /** The key to write instead, in the same mapping. */
  readonly key?: string;
  /** @param value in a form that is safe to show */
  readonly advice: (value: string) => string;
}
type Row = readonly [parent: string, names: string, fix: Fix];

const app = "(services|jobs)\\.[^.]+";
const version = `${app}(\\.versions\\.[^.]+)?`;
const part = "monitoring\\.[^.]+";

const as = (key: string, convert = (value: string) => value): Fix => ({
  key,
  advice: (value) => `write ${key}: ${convert(value)}`,
});
const toSize = (value: string): string =>
  value.replace(/^([\d.]+) ?([kmgt])i?b?$/i, (_, size: string, unit: string) => `${size}${unit.toUpperCase()}i`);
/** The fix for a duration such as 15d, converted to the key's unit. */
const asAmount = (key: string): Fix => as(key, (value) => /^\d+/.exec(value)?.[0] ?? "…");
const always = (text: string): Fix => ({ advice: () => text });

/** Keys of Kubernetes, charts and other tools, by the paths where users write them. */
const keys: readonly Row[] = [
  [version, "replicaCount", as("replicas")],
  [
    app,
    "autoscaling|minReplicas|maxReplicas|targetCPUUtilizationPercentage",
    as("autoscale", () => "{ minReplicas: 2, maxReplicas: 10, cpuPercent: 70 }"),
  ],
  [app, "serviceType", as("expose", () => "{ port: 80 } for a Service of type LoadBalancer")],
  [app, "containerPort|targetPort", as("port")],
  [app, "sessionAffinity", as("affinitySeconds", () => "10800")],
  [version, "healthCheck", as("probes")],
  [
    app,
    "networkPolicy",
    always("use calls, outbound and exposedTo, or add your own NetworkPolicy with quorum:manifests"),
  ],
  [app, "clusterIP", as("headless", () => "true")],
  [version, "readOnlyRootFilesystem", as("writable", () => "[/tmp], or [/] for the whole image")],
  [app, "rbac|rules", as("access", () => "{ configmaps: [get] }")],
  [version, "volumeMounts|persistence", as("volumes", () => "{ data: { mountPath: /data, storageGiB: 10Gi } }")],
  [
    version,
    "imagePullSecrets",
    always("write quorum:images.pull, or pod: { imagePullSecrets: … } for a Secret that exists"),
  ],
  [`${version}\\.volumes\\.[^.]+`, "storage|size", as("storageGiB", toSize)],
  [`${version}\\.volumes\\.[^.]+`, "persistentVolumeReclaimPolicy", as("retain", () => "true")],
  [
    `(${version}\\.volumes\\.[^.]+|storage|backup\\.drill|controlPlane\\..*\\.claim)`,
    "storageClass(Name)?",
    as("className"),
  ],
  [part, "storageClass(Name)?", { advice: (value) => `set quorum:storage.className: ${value}` }],
  [`${version}\\.resources`, "cpu", as("requests", (value) => `{ cpu: ${value} }, or limits`)],
  [`${version}\\.resources`, "memory", as("requests", (value) => `{ memory: ${toSize(value)} }, or limits`)],
  [`${app}\\.strategy`, "rollingUpdate", always("set maxSurge and maxUnavailable with quorum:patches")],
  [`${app}\\.ingress`, "ingressClassName|className", { advice: (value) => `set quorum:ingress.className: ${value}` }],
  [`${app}\\.ingress`, "hosts", as("hostname", () => "[a.example.com, b.example.com]")],
  [".*\\.tls", "clusterIssuer", as("issuer")],
  [".*\\.outbound\\.\\d+", "cidr", { ...always("write subnet, such as 198.51.100.7/32"), key: "subnet" }],
  [
    ".*\\.outbound\\.\\d+",
    "host|hostname|hosts|domain|fqdn|url",
    {
      ...always(
        "write subnet, such as 198.51.100.7/32, or 0.0.0.0/0 if the addresses change: a NetworkPolicy cannot enforce a hostname, unlike quorum:mesh.external",
      ),
      key: "subnet",
    },
  ],
  [".*\\.outbound\\.\\d+", "ports|portRange", always("write port, with endPort for a range")],
  ["controlPlane\\.network", "podCIDR|clusterCIDR", as("podSubnet")],
  ["controlPlane\\.network", "serviceCIDR", as("serviceSubnet")],
  [part, "retention", asAmount("retentionDays")],
  [part, "scrapeInterval", asAmount("scrapeIntervalSeconds")],
  [part, "group_?[wW]ait", asAmount("groupWaitSeconds")],
  [part, "group_?[iI]nterval", asAmount("groupIntervalSeconds")],
  [part, "repeat_?[iI]nterval", asAmount("repeatHours")],
];

/** Values that have another meaning for a key than users expect. */
const values: readonly Row[] = [
  [`${app}\\.type`, "LoadBalancer|NodePort", as("expose", () => "{ port: 80 } for a Service of type LoadBalancer")],
  [`${app}\\.type`, "ClusterIP", always("remove it, as this is the type of every Service without expose")],
  [`${app}\\.scrape`, "[Yy]es|[Oo]n", always("write true")],
  [`${app}\\.scrape`, "[Nn]o|[Oo]ff", always("write false")],
];

/**
 * quorum's equivalent of an unknown key.
 *
 * @param at such as `quorum:services.web.replicaCount`
 */
export function otherKey(at: string, value: string): string | undefined {
  return fixOfKey(at)?.advice(value);
}

/** The name of quorum's equivalent of an unknown key, if it is in the same mapping. */
export function replacementKey(at: string): string | undefined {
  return fixOfKey(at)?.key;
}

function fixOfKey(at: string): Fix | undefined {
  const dot = at.lastIndexOf(".");
  return find(keys, at.slice(0, dot), at.slice(dot + 1));
}

/** The fix for a value that the schema rejects at a key. */
export function otherValue(at: string, value: string): string | undefined {
  return find(values, at, value)?.advice(value);
}

const find = (rows: readonly Row[], parent: string, name: string): Fix | undefined =>
  rows.find(
    ([item, names]) => new RegExp(`^quorum:${item}$`).test(parent) && new RegExp(`^(${names})$`).test(name),
  )?.[2];
