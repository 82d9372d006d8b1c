import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { jobLabel, provisionalJobName } from "../../plan/jobs/index.ts";
import { count, mapValues, withoutKeys } from "../../plan/util/index.ts";
import { isKubernetesObject, type Skip } from "./monitor.ts";
import {
  builtInGroups,
  describe,
  type DesiredObject,
  groupOf,
  identityOf,
  isClusterScoped,
  keyOf,
  type KubeObject,
} from "./objects.ts";
import { type Registration, unknown } from "./registration.ts";
import { userResources } from "./user-resources.ts";

/**
 * The Kubernetes objects among a program's resources.
 *
 * @param skip receives those that only the Pulumi CLI can create, such as objects with a generated name
 * @throws with all duplicate objects, and without `skip` with all objects that have no name or could never be deleted
 */
export function collectObjects(resources: readonly Registration[], stack: string, skip?: Skip): DesiredObject[] {
  const problems: string[] = [];
  const seen = new Map<string, string>();
  const objects: DesiredObject[] = [];
  const byUser = userResources(resources);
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
      ...(byUser.has(resource.urn) && { byUser: true }),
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
  return typeof job === "string" ? provisionalJobName(job) : undefined;
}

/** The object for the API server: without status, with Secrets in their stored form, and with a namespace where one is required. */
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
