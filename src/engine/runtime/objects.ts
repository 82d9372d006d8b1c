import { clusterScopedGroups, groupOf, isClusterScoped, type ObjectIdentity } from "../../plan/objects/index.ts";
import { stringsIn, valueAt } from "../../plan/util/index.ts";
import type { KubeObject } from "../../system/kube-api/client.ts";

export { groupOf, isClusterScoped, type KubeObject, type ObjectIdentity };

type Owner = Readonly<Partial<Record<"uid" | "kind" | "name", string>>>;

/** The object's owners, with which it is garbage collected. */
export function ownersOf({ metadata }: KubeObject): readonly Owner[] {
  return (metadata["ownerReferences"] ?? []) as readonly Owner[];
}

/** The namespace of these objects; undefined, which selects all, if they have several. */
export function commonNamespace(objects: readonly KubeObject[]): string | undefined {
  const namespaces = [...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))];
  return namespaces.length === 1 ? namespaces[0] : undefined;
}

/** An object that the program declares. */
export interface DesiredObject {
  readonly urn: string;
  /** Plain values; `unknown` for those that are only known during `up`. */
  readonly object: KubeObject;
  readonly key: string;
  readonly dependencies: readonly string[];
  readonly protect: boolean;
  readonly retain: boolean;
  /** Whether the user's own code has declared it, and not the stack file. @default false */
  readonly byUser?: boolean;
  readonly ignoreChanges: readonly string[];
  readonly secretPaths: readonly (readonly string[])[];
}

/** The strings that the program has marked as secret in an object, except for its name, which everyone can read. */
export function secretsOf({ object, secretPaths }: DesiredObject): string[] {
  const { name, namespace } = object.metadata;
  const strings = secretPaths.flatMap((path) => stringsIn(valueAt(object, path), path));
  const decoded = strings.flatMap(({ path, text }) =>
    object.kind === "Secret" && path[0] === "data" ? [text, Buffer.from(text, "base64").toString()] : text,
  );
  return decoded.filter((text) => text !== name && text !== namespace);
}

/** Built-in API groups: their kinds are namespaced unless they are known to be cluster-scoped. */
export const builtInGroups = new Set([
  ...clusterScopedGroups,
  "apps",
  "batch",
  "autoscaling",
  "policy",
  "coordination.k8s.io",
  "discovery.k8s.io",
]);

/** Whether an object may own others, which are deleted with it: workloads own their pods, and custom resources may own anything. */
export function mayOwn({ apiVersion }: ObjectIdentity): boolean {
  const group = groupOf(apiVersion);
  return group === "apps" || group === "batch" || !builtInGroups.has(group);
}

/**
 * An object's key. Ignores the API version, which may differ between responses, and the namespace of a cluster-scoped kind, which manifests
 * may set anyway.
 */
export function keyOf(identity: ObjectIdentity): string {
  const { apiVersion, kind, namespace = "", name } = identity;
  return `${groupOf(apiVersion)}/${kind}|${isClusterScoped(identity) ? "" : namespace}|${name}`;
}

export function identityOf(object: KubeObject): ObjectIdentity {
  const { apiVersion, kind, metadata } = object;
  return { apiVersion, kind, namespace: metadata.namespace, name: metadata.name };
}

export const keyOfObject = (object: KubeObject): string => keyOf(identityOf(object));

/** An object's name in a message: `apps/v1 Deployment apps/metricsdemo`. */
export function describe({ apiVersion, kind, namespace, name }: ObjectIdentity): string {
  return `${apiVersion} ${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

/** The id that Pulumi's Kubernetes provider gives an object. */
export function pulumiId({ metadata }: KubeObject): string {
  return metadata.namespace === undefined ? metadata.name : `${metadata.namespace}/${metadata.name}`;
}
