import { type Additions, objectsOf, type PodSecurityLevel } from "../calls/index.ts";
import { type ChartObject, isClusterScopedBy } from "../objects/index.ts";
import { mapValues, withoutKeys } from "../util/index.ts";

/** Namespaces that every cluster has. */
const givenNamespaces = ["default", "kube-node-lease", "kube-public", "kube-system"];

/** Names of the namespaces that manifests and charts create. */
export function createdNamespaces(additions: Additions): string[] {
  const objects = Object.values(additions).flatMap(objectsOf);
  return objects.flatMap(({ kind, metadata }) => (kind === "Namespace" ? [metadata.name] : []));
}

/**
 * Creates the namespaces that entries specify, unless their own objects do.
 *
 * @param labelsOf labels for the Pod Security level of a namespace
 */
export function withOwnNamespaces(
  additions: Additions,
  labelsOf: (level: PodSecurityLevel) => Readonly<Record<string, string>>,
): Additions {
  const there = new Set([...givenNamespaces, ...createdNamespaces(additions)]);
  return mapValues(additions, (one) => {
    const { ownNamespace: name, podSecurity = "baseline", objects } = one;
    if (name === undefined || there.has(name)) return one;
    there.add(name);
    const metadata = { name, labels: labelsOf(podSecurity) };
    const namespace: ChartObject = { apiVersion: "v1", kind: "Namespace", metadata };
    return { ...one, objects: { ...objects, first: [namespace, ...objects.first] } };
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
export function withScopes(additions: Additions): Additions {
  const definitions = Object.values(additions)
    .flatMap(({ objects }) => objects.first)
    .filter(({ kind }) => kind === "CustomResourceDefinition");
  if (definitions.length === 0) return additions;
  return mapValues(additions, (one) => {
    const placed = (object: ChartObject): ChartObject => {
      if (!isClusterScopedBy(definitions, object)) return object;
      return { ...object, metadata: withoutKeys(object.metadata, "namespace") as ChartObject["metadata"] };
    };
    return { ...one, objects: { ...one.objects, rest: one.objects.rest.map(placed) } };
  });
}
