import { type Labels, type ManifestSources, objectsOf, podsOf } from "../calls/index.ts";
import { type ChartObject, instancesOf, isPostgresCluster } from "../objects/index.ts";
import { listOf, mapOf, valueAt } from "../util/index.ts";

/** The ports of an instance of CloudNativePG. The operator reads its state at `status`. */
export const instancePorts = { postgres: 5432, status: 8000, metrics: 9187 } as const;

/** The Clusters of CloudNativePG in these manifests and charts. */
export const postgresClusters = (sources: ManifestSources = {}): ChartObject[] =>
  Object.values(sources).flatMap(objectsOf).filter(isPostgresCluster);

/** The Services that the operator creates for a Cluster: of its primary, of its replicas, and of all instances. */
export const clusterServiceNames = ({ metadata }: ChartObject): string[] =>
  ["rw", "ro", "r"].map((suffix) => `${metadata.name}-${suffix}`);

/** A Cluster whose pods get these labels, and for whose first instance Pulumi waits. */
export function settledCluster(cluster: ChartObject, labels: Labels): ChartObject {
  const { metadata } = cluster;
  const spec = mapOf(cluster["spec"]);
  const inherited = mapOf(spec["inheritedMetadata"]);
  // The condition Ready would also wait for an instance whose host is off. The operator omits this field while it is 0.
  const awaited = instancesOf(cluster).desired > 0 && { "pulumi.com/waitFor": "jsonpath={.status.readyInstances}" };
  return {
    ...cluster,
    metadata: { ...metadata, annotations: { ...awaited, ...metadata.annotations } },
    spec: { ...spec, inheritedMetadata: { ...inherited, labels: { ...labels, ...mapOf(inherited["labels"]) } } },
  };
}

const operatorName = ["app.kubernetes.io/name", "cloudnative-pg"] as const;

/** The operator's pods. If another stack has installed it, it is taken to be in its default namespace. */
export function operatorPods(sources: ManifestSources): { readonly namespace: string; readonly labels: Labels } {
  const [label, value] = operatorName;
  const own = Object.values(sources)
    .flatMap(objectsOf)
    .find((object) => podsOf(object)?.metadata?.labels?.[label] === value);
  return { namespace: own?.metadata.namespace ?? "cnpg-system", labels: { [label]: value } };
}

/** The images in the instances' pods: PostgreSQL, the operator's own, and the sidecar of the Barman Cloud plugin. */
export function instanceImages(sources: ManifestSources = {}): string[] {
  const clusters = postgresClusters(sources);
  if (clusters.length === 0) return [];
  const added = Object.values(sources)
    .flatMap(objectsOf)
    .flatMap((object) => {
      const sidecar = valueAt(object, ["data", "SIDECAR_IMAGE"]);
      if (typeof sidecar === "string")
        return object.kind === "Secret" ? Buffer.from(sidecar, "base64").toString().trim() : sidecar;
      return (podsOf(object)?.spec?.containers ?? [])
        .flatMap((container) => listOf(mapOf(container)["env"]).map(mapOf))
        .flatMap(({ name, value }) => (name === "OPERATOR_IMAGE_NAME" ? [value] : []));
    });
  const named = clusters.map((cluster) => valueAt(cluster, ["spec", "imageName"]));
  return [...named, ...added].filter((image) => typeof image === "string");
}
