/** The suggested replacement. @param value in a form that is safe to show */
type Fix = (value: string) => string;
type Row = readonly [place: string, names: string, fix: Fix];

const app = "(services|jobs)\\.[^.]+";
const version = `${app}(\\.versions\\.[^.]+)?`;
const part = "monitoring\\.[^.]+";

const as =
  (key: string): Fix =>
  (value) =>
    `write ${key}: ${value}`;
const asSize =
  (key: string): Fix =>
  (value) =>
    `write ${key}: ${value.replace(/^([\d.]+) ?([kmgt])i?b?$/i, (_, size: string, unit: string) => `${size}${unit.toUpperCase()}i`)}`;
/** The fix for a duration such as 15d, converted to the key's unit. */
const asAmount =
  (key: string): Fix =>
  (value) =>
    `write ${key}: ${/^\d+/.exec(value)?.[0] ?? "…"}`;
const always =
  (fix: string): Fix =>
  () =>
    fix;

/** Keys of Kubernetes, charts and other tools, by the paths where users write them. */
const keys: readonly Row[] = [
  [version, "replicaCount", as("replicas")],
  [
    app,
    "autoscaling|minReplicas|maxReplicas|targetCPUUtilizationPercentage",
    always("write autoscale: { minReplicas: 2, maxReplicas: 10, cpuPercent: 70 }"),
  ],
  [app, "serviceType", always("write expose: { port: 80 } for a Service of type LoadBalancer")],
  [app, "containerPort|targetPort", as("port")],
  [app, "sessionAffinity", always("write affinitySeconds: 10800")],
  [version, "healthCheck", as("probes")],
  [
    app,
    "networkPolicy",
    always("use calls, outbound and exposedTo, or add your own NetworkPolicy with quorum:manifests"),
  ],
  [app, "clusterIP", always("write headless: true")],
  [version, "readOnlyRootFilesystem", always("write writable: [/tmp], or [/] for the whole image")],
  [app, "rbac|rules", always("write access: { configmaps: [get] }")],
  [version, "volumeMounts|persistence", always("write volumes: { data: { mountPath: /data, storageGiB: 10Gi } }")],
  [
    version,
    "imagePullSecrets",
    always("write quorum:images.pull, or pod: { imagePullSecrets: … } for a Secret that exists"),
  ],
  [`${version}\\.volumes\\.[^.]+`, "storage|size", asSize("storageGiB")],
  [`${version}\\.volumes\\.[^.]+`, "persistentVolumeReclaimPolicy", always("write retain: true")],
  [`${version}\\.resources`, "cpu", (value) => `write requests: { cpu: ${value} }, or limits`],
  [`${version}\\.resources`, "memory", (value) => `${asSize("requests: { memory")(value)} }, or limits`],
  [`${app}\\.strategy`, "rollingUpdate", always("set maxSurge and maxUnavailable with quorum:patches")],
  [`${app}\\.ingress`, "ingressClassName|className", (value) => `set quorum:ingress.className: ${value}`],
  [`${app}\\.ingress`, "hosts", always("write hostname: [a.example.com, b.example.com]")],
  [".*\\.tls", "clusterIssuer", as("issuer")],
  [".*\\.outbound\\.\\d+", "host|hostname|cidr", always("write subnet, such as 198.51.100.7/32")],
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
  [`${app}\\.type`, "LoadBalancer|NodePort", always("write expose: { port: 80 } for a Service of type LoadBalancer")],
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
  const dot = at.lastIndexOf(".");
  return find(keys, at.slice(0, dot), at.slice(dot + 1))?.(value);
}

/** The fix for a value that the schema rejects at a key. */
export function otherValue(at: string, value: string): string | undefined {
  return find(values, at, value)?.(value);
}

const find = (rows: readonly Row[], place: string, name: string): Fix | undefined =>
  rows.find(
    ([item, names]) => new RegExp(`^quorum:${item}$`).test(place) && new RegExp(`^(${names})$`).test(name),
  )?.[2];
