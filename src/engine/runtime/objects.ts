import { clusterScopedGroups, groupOf, isClusterScoped, type ObjectIdentity } from "../../plan/objects/index.ts";
import { stackLabel } from "../../../components/platform/managed-labels.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { count, mapValues, stringsIn, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { isKubernetesObject, type Skip } from "./monitor.ts";
import { type Registration, unknown } from "./registration.ts";

/** A Kubernetes object, with the fields that the engine uses. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    /** When its deletion was requested. */
    readonly deletionTimestamp?: string;
    /** Cleanup that must finish before the object is deleted. */
    readonly finalizers?: readonly string[];
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

export { groupOf, isClusterScoped, type ObjectIdentity };

/** The object's owners, with which it is garbage collected. */
export function ownersOf({ metadata }: KubeObject): readonly { readonly uid?: string }[] {
  return (metadata["ownerReferences"] ?? []) as readonly { readonly uid?: string }[];
}

/** kubectl flags that select the namespaces of these objects. */
export function namespaceFlags(objects: readonly KubeObject[]): string[] {
  const namespaces = [...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))];
  return namespaces.length === 1 ? ["-n", ...namespaces] : ["-A"];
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
const builtInGroups = new Set([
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

/** An object's name in a message: `apps/v1 Deployment apps/metricsdemo`. */
export function describe({ apiVersion, kind, namespace, name }: ObjectIdentity): string {
  return `${apiVersion} ${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

/** The id that Pulumi's Kubernetes provider gives an object. */
export function pulumiId({ metadata }: KubeObject): string {
  return metadata.namespace === undefined ? metadata.name : `${metadata.namespace}/${metadata.name}`;
}

/**
 * The Kubernetes objects among a program's resources.
 *
 * @param skip receives those that only the Pulumi CLI can create, such as objects with a generated name
 * @throws with all duplicate objects, and without `skip` with all objects that have no name or could never be deleted
 */
export function collectObjects(resources: Iterable<Registration>, stack: string, skip?: Skip): DesiredObject[] {
  const problems: string[] = [];
  const seen = new Map<string, string>();
  const objects: DesiredObject[] = [];
  for (const resource of resources) {
    if (!isKubernetesObject(resource)) continue;
    const problem = problemOf(resource, stack);
    if (problem !== undefined) {
      if (skip === undefined) problems.push(`  "${resource.name}" (${resource.type}) ${problem}`);
      else skip(`"${resource.name}" (${resource.type})`);
      continue;
    }
    const object = toObject(resource);
    const key = keyOf(identityOf(object));
    const duplicate = seen.get(key);
    if (duplicate !== undefined)
      problems.push(
        `  "${resource.name}" and "${duplicate}" are both ${describe(identityOf(object))}; rename one of them`,
      );
    seen.set(key, resource.name);
    objects.push({
      urn: resource.urn,
      object,
      key,
      dependencies: resource.dependencies,
      protect: resource.protect,
      retain: resource.retainOnDelete,
      ignoreChanges: resource.ignoreChanges,
      secretPaths: resource.secretPaths,
    });
  }
  if (problems.length > 0)
    throw new Error(`the program's objects have ${count(problems.length, "problem")}:\n${problems.join("\n")}`);
  return objects;
}

function problemOf(resource: Registration, stack: string): string | undefined {
  const metadata = resource.inputs["metadata"];
  if (metadata === unknown) return "has metadata that is only known after up; use plain values for its name and labels";
  const { namespace, labels, ...rest } = (metadata ?? {}) as Record<string, unknown>;
  const name = nameUntilKnown(resource) ?? rest["name"];
  if ((name === unknown && nameUntilKnown(resource) === undefined) || namespace === unknown)
    return "has a name that is only known after up; use a plain value";
  if (typeof name !== "string" || name === "")
    return "has no metadata.name; set one, as generated names differ between engines";
  const label = (labels as Record<string, unknown> | undefined)?.[stackLabel];
  if (label !== stack) {
    return `has no label ${stackLabel}: ${stack}, so it could never be deleted; create it in the function extend of deploy()`;
  }
  return undefined;
}

/**
 * Name in a preview for a Job whose name depends on an image that is not built yet: its real name has a hash of its
 * content, so it differs from all existing Jobs.
 */
function nameUntilKnown({ type, inputs }: Registration): string | undefined {
  const { name, labels } = (inputs["metadata"] ?? {}) as Record<string, unknown>;
  if (name !== unknown || !type.endsWith(":Job")) return undefined;
  const job = (labels as Record<string, unknown> | undefined)?.[jobLabel];
  return typeof job === "string" ? `${job}-after-up` : undefined;
}

/** The object for kubectl: without status, with Secrets in their stored form, and with a namespace where one is required. */
function toObject(resource: Registration): KubeObject {
  const inputs = withoutKeys(resource.inputs, "status");
  const name = nameUntilKnown(resource);
  const given = inputs as unknown as KubeObject;
  const object = name === undefined ? given : { ...given, metadata: { ...given.metadata, name } };
  const namespace = object.metadata.namespace;
  const needsNamespace =
    namespace === undefined && builtInGroups.has(groupOf(object.apiVersion)) && !isClusterScoped(identityOf(object));
  const namespaced = needsNamespace ? { ...object, metadata: { ...object.metadata, namespace: "default" } } : object;
  return namespaced.kind === "Secret" && namespaced.apiVersion === "v1" ? storedSecret(namespaced) : namespaced;
}

/** `stringData` is write-only: with server-side apply, a key that is removed from it would stay in the Secret. */
function storedSecret(object: KubeObject): KubeObject {
  const { stringData, data, ...rest } = object as KubeObject & { stringData?: Record<string, unknown>; data?: object };
  if (stringData === undefined) return object;
  const encode = (value: unknown) => (value === unknown ? unknown : Buffer.from(String(value)).toString("base64"));
  return { ...rest, data: { ...data, ...mapValues(stringData, encode) } };
}
