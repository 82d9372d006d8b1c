import { parseJson, present, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { isOurs, type StackHome } from "./stack-home.ts";
import type { InventoryEntry } from "./inventory.ts";
import { hasReason, type Kubectl } from "../kubernetes/kubectl.ts";
import { fieldsOf, type ManagedFields, managersOf } from "../kubernetes/managed-fields.ts";
import { type DesiredObject, groupOf, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { preparedNamespace } from "../../config/prepared-namespace.ts";

/** Kinds of which a stack may have objects that are no longer in its program. */
const commonKinds = Object.entries({
  v1: [
    "Namespace",
    "ServiceAccount",
    "ConfigMap",
    "Secret",
    "Service",
    "PersistentVolumeClaim",
    "ResourceQuota",
    "LimitRange",
  ],
  "apps/v1": ["Deployment", "StatefulSet", "DaemonSet"],
  "batch/v1": ["Job", "CronJob"],
  "rbac.authorization.k8s.io/v1": ["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"],
  "networking.k8s.io/v1": ["NetworkPolicy", "Ingress", "IngressClass"],
  "admissionregistration.k8s.io/v1": [
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
    "MutatingWebhookConfiguration",
  ],
  "policy/v1": ["PodDisruptionBudget"],
  "autoscaling/v2": ["HorizontalPodAutoscaler"],
  "scheduling.k8s.io/v1": ["PriorityClass"],
  "storage.k8s.io/v1": ["StorageClass"],
  "apiregistration.k8s.io/v1": ["APIService"],
  "apiextensions.k8s.io/v1": ["CustomResourceDefinition"],
}).flatMap(([apiVersion, kinds]) => kinds.map((kind) => ({ apiVersion, kind })));
/** Without an inventory it is unknown whether these were protected, so they are kept. */
const dataKinds = new Set(["PersistentVolumeClaim", "PersistentVolume"]);
const definitionsFirst = new Set(["Namespace", "CustomResourceDefinition"]);

/** Objects of a stack that are neither in an inventory nor in the program, found by their labels: those that the Pulumi CLI created. */
export async function findByLabel(
  kubectl: Kubectl,
  home: StackHome,
  desired: readonly DesiredObject[],
): Promise<InventoryEntry[]> {
  const keys = new Set(desired.map(({ key }) => key));
  return (await findLabelled(kubectl, home.stack, desired))
    .filter((object) => isOurs(object.metadata.labels, home) && !keys.has(keyOf(identityOf(object))))
    .map(liveEntry);
}

/** An inventory entry for an object that was only found in the cluster. */
export function liveEntry(object: KubeObject): InventoryEntry {
  return {
    ...identityOf(object),
    wave: definitionsFirst.has(object.kind) ? 0 : 1,
    ...(dataKinds.has(object.kind) ? { keep: "protected" as const } : {}),
  };
}

/**
 * Objects with a stack's label, including those of another stack with the same name. Objects that controllers created
 * with a copy of the label do not belong to the stack.
 */
export async function findLabelled(
  kubectl: Kubectl,
  stack: string,
  desired: readonly DesiredObject[],
): Promise<KubeObject[]> {
  // A stack gets a prepared namespace empty, and its account cannot list what is outside.
  if (preparedNamespace() !== undefined) return [];
  const kinds = new Map(
    [...commonKinds, ...desired.map(({ object }) => object)].map(({ apiVersion, kind }) => [
      `${groupOf(apiVersion)}/${kind}`,
      { apiVersion, kind },
    ]),
  );
  const found = await kubectl.listByLabel([...kinds.values()], `${stackLabel}=${stack}`);
  return found.filter((object) => object.metadata["ownerReferences"] === undefined);
}

const ourManager = "quorum";

/** Whether quorum has ever applied an object; otherwise it owns no fields that it could remove by omitting them. */
export function isApplied(live: KubeObject): boolean {
  return managersOf(live).some(({ manager, operation }) => manager === ourManager && operation === "Apply");
}

function isPulumi({ manager, subresource }: ManagedFields): boolean {
  return manager.startsWith("pulumi-") && subresource === undefined;
}

/** The fields of an object that quorum or Pulumi's provider has set, in the format of `managedFields`. */
export function appliedFields(live: KubeObject): Record<string, unknown> {
  return fieldsOf(
    managersOf(live).filter(
      (entry) => isPulumi(entry) || (entry.manager === ourManager && entry.operation === "Apply"),
    ),
  );
}

/** A live object without its status, and without the fields that only others have set. Applying it changes nothing. */
export function appliedPart(live: KubeObject): KubeObject {
  const others = fieldsOf(managersOf(live).filter((entry) => !isPulumi(entry) && entry.manager !== ourManager));
  const ours = appliedFields(live);
  // A key that someone has edited by hand must still get its new value.
  const own =
    Object.keys(ours).length === 0 ? live : (withoutFields(live, { data: live["data"] }, others, ours) as KubeObject);
  const { name, namespace } = live.metadata;
  const { labels, annotations } = own.metadata;
  return {
    ...(withoutKeys(own, "status") as KubeObject),
    metadata: { name, ...present({ namespace, labels, annotations }) },
  };
}

/** Whether fields of an object belong to the Pulumi CLI's provider. */
export function isPulumiManaged(live: KubeObject): boolean {
  return managersOf(live).some(isPulumi);
}

/** Field managers that have applied an object. */
export function appliersOf(live: KubeObject): string[] {
  return managersOf(live).flatMap(({ manager, operation }) => (operation === "Apply" ? [manager] : []));
}

/**
 * Transfers all of Pulumi's managed fields to quorum. Otherwise a field that is later removed from the program would
 * stay in the cluster, because Pulumi's field manager would still own it.
 */
export function handOver(live: KubeObject): KubeObject {
  return transferFields(live, ourManager, []);
}

/**
 * Transfers quorum's managed fields to Pulumi, for the same reason. The provider's own manager has a random name, but at each update it takes
 * over the fields of this one, which it uses for client-side apply.
 */
export function handToPulumi(live: KubeObject): KubeObject {
  return transferFields(live, "pulumi-kubernetes", [], "Update");
}

/** The managers whose fields a transfer moves. Another one, `quorum-scale`, has the number of pods of an autoscaled workload. */
const isMoved = (entry: ManagedFields, to: string, from: readonly string[]): boolean =>
  isPulumi(entry) ||
  (entry.operation === "Apply" && entry.subresource === undefined && [ourManager, to, ...from].includes(entry.manager));

/** Whether an object has fields that a transfer would move. */
export function needsTransfer(live: KubeObject, to: string, from: readonly string[]): boolean {
  return managersOf(live).some((entry) => entry.manager !== to && isMoved(entry, to, from));
}

/**
 * An object whose applied fields all belong to one manager: those of quorum, of Pulumi, and of the managers in `from`. A tool only removes
 * fields that belong to it alone.
 */
export function transferFields(live: KubeObject, to: string, from: readonly string[], operation = "Apply"): KubeObject {
  const managers = managersOf(live);
  const theirs = managers.filter((entry) => isMoved(entry, to, from));
  const [first] = theirs;
  if (first === undefined) return live;
  const merged = { ...first, manager: to, operation, fieldsV1: fieldsOf(theirs) };
  return {
    ...live,
    metadata: { ...live.metadata, managedFields: [...managers.filter((entry) => !theirs.includes(entry)), merged] },
  };
}

/** Writes transferred objects; those that a controller has changed since they were read are read again. */
export async function replaceAll(
  kubectl: Kubectl,
  objects: readonly KubeObject[],
  {
    transfer,
    isLeft,
    ...options
  }: { transfer: (live: KubeObject) => KubeObject; isLeft: (live: KubeObject) => boolean; manager?: string },
): Promise<void> {
  let remaining = objects.filter(isLeft);
  for (let attempt = 1; remaining.length > 0; attempt++) {
    try {
      await kubectl.replace(remaining.map(transfer), { dryRun: false, ...options });
      return;
    } catch (error) {
      if (!hasReason(error, "Conflict") || attempt === 5) throw error;
      remaining = (await kubectl.get(remaining.map(identityOf))).filter(isLeft);
    }
  }
}

/**
 * An object without the fields that only Pulumi owns and that the desired object does not have: the handover removes them.
 * A dry run of apply cannot show that, because it cannot transfer ownership first.
 */
export function withoutPulumiFields(object: KubeObject, live: KubeObject, desired: KubeObject): KubeObject {
  const others = fieldsOf(managersOf(live).filter((entry) => !isPulumi(entry)));
  const theirs = fieldsOf(managersOf(live).filter(isPulumi));
  return withoutFields(object, desired, theirs, others) as KubeObject;
}

/** A value without the fields in `theirs`, except for those that are desired or in `others`. */
export function withoutFields(
  value: unknown,
  desired: unknown,
  theirs: Record<string, unknown>,
  others: Record<string, unknown> | undefined,
): unknown {
  if (typeof value !== "object" || value === null) return value;
  const result: Record<string, unknown> = { ...value };
  for (const [key, below] of Object.entries(theirs) as [string, Record<string, unknown>][]) {
    const part = partOf(key, value);
    if (part === undefined) continue;
    const claimed = others?.[key] as Record<string, unknown> | undefined;
    const desiredValue = child(desired, partOf(key, desired));
    if (desiredValue === undefined && claimed === undefined) Reflect.deleteProperty(result, part);
    else if (Object.keys(below).length > 0) result[part] = withoutFields(result[part], desiredValue, below, claimed);
  }
  return Array.isArray(value) ? Object.values(result) : result;
}

/** The API server fills in these fields of a list's keys, so a program can omit them. */
const keyDefaults: Readonly<Record<string, string>> = { protocol: "TCP" };

/** The field or list index that a key of `managedFields` refers to. */
function partOf(key: string, value: unknown): string | undefined {
  if (key.startsWith("f:")) return key.slice(2);
  if (!key.startsWith("k:") || !Array.isArray(value)) return undefined;
  const desired = Object.entries(parseJson(key.slice(2), "a key of a list") as Record<string, unknown>);
  const index = value.findIndex((item: unknown) =>
    desired.every(([field, expected]) => (child(item, field) ?? keyDefaults[field]) === expected),
  );
  return index === -1 ? undefined : String(index);
}

const child = (value: unknown, part: string | undefined) => (part === undefined ? undefined : valueAt(value, [part]));
