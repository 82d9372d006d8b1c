import { type ManifestSources, objectsOf, type PodSecurityLevel } from "../calls/index.ts";
import { type ChartObject, isClusterScopedBy } from "../objects/index.ts";
import { mapValues, withoutKeys } from "../util/index.ts";

/** Namespaces that every cluster has. */
const givenNamespaces = ["default", "kube-node-lease", "kube-public", "kube-system"];

/** Names of the namespaces that manifests and charts create. */
export function createdNamespaces(sources: ManifestSources): string[] {
  const objects = Object.values(sources).flatMap(objectsOf);
  return objects.flatMap(({ kind, metadata }) => (kind === "Namespace" ? [metadata.name] : []));
}

/**
 * Creates the namespaces that entries specify, unless their own objects do.
 *
 * @param labelsOf labels for the Pod Security level of a namespace
 */
export function withOwnNamespaces(
  sources: ManifestSources,
  labelsOf: (level: PodSecurityLevel) => Readonly<Record<string, string>>,
): ManifestSources {
  const known = new Set([...givenNamespaces, ...createdNamespaces(sources)]);
  return mapValues(sources, (item) => {
    const { ownNamespace: name, podSecurity = "baseline", objects } = item;
    if (name === undefined || known.has(name)) return item;
    known.add(name);
    const metadata = { name, labels: labelsOf(podSecurity) };
    const namespace: ChartObject = { apiVersion: "v1", kind: "Namespace", metadata };
    return { ...item, objects: { ...objects, first: [namespace, ...objects.first] } };
  });
}

/**
 * Moves an object, and its references to other objects, out of the namespace `default`, which exports and many
 * manifests specify unintentionally.
 *
 * @param namespace the target namespace
 */
export function movedFromDefault(object: ChartObject, namespace: string): ChartObject {
  // Their values are application data.
  if (["ConfigMap", "Secret"].includes(object.kind))
    return object.metadata.namespace === "default"
      ? { ...object, metadata: { ...object.metadata, namespace } }
      : object;
  const moved = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(moved);
    if (typeof value !== "object" || value === null) return value;
    return mapValues(value, (field, name) => (name === "namespace" && field === "default" ? namespace : moved(field)));
  };
  return moved(object) as ChartObject;
}

/** Removes the namespace from cluster-scoped objects, even if another entry defines the kind. */
export function withScopes(sources: ManifestSources): ManifestSources {
  const definitions = Object.values(sources)
    .flatMap(({ objects }) => objects.first)
    .filter(({ kind }) => kind === "CustomResourceDefinition");
  if (definitions.length === 0) return sources;
  return mapValues(sources, (item) => {
    const placed = (object: ChartObject): ChartObject => {
      if (!isClusterScopedBy(definitions, object)) return object;
      return { ...object, metadata: withoutKeys(object.metadata, "namespace") as ChartObject["metadata"] };
    };
    return { ...item, objects: { ...item.objects, rest: item.objects.rest.map(placed) } };
  });
}
