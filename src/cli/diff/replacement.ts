import type { FieldChange } from "../../engine/runtime/object-diff.ts";
import { groupOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { parseQuantity } from "../../plan/objects/index.ts";
import { listOf, mapOf } from "../../plan/util/index.ts";
import { at, podSpec } from "./tree-values.ts";

/** Immutable fields by kind. Source: the update validations of Kubernetes 1.37, pkg/apis. */
const fixedFields: Readonly<Record<string, readonly string[]>> = {
  "apps/Deployment": ["spec.selector"],
  "apps/DaemonSet": ["spec.selector"],
  "apps/ReplicaSet": ["spec.selector"],
  "batch/Job": [
    "spec.template",
    "spec.selector",
    "spec.completionMode",
    "spec.podFailurePolicy",
    "spec.backoffLimitPerIndex",
  ],
  "/Service": ["spec.clusterIP", "spec.clusterIPs", "spec.loadBalancerClass"],
  "/PersistentVolume": ["spec.nfs", "spec.csi", "spec.hostPath", "spec.local", "spec.nodeAffinity", "spec.volumeMode"],
  "rbac.authorization.k8s.io/RoleBinding": ["roleRef"],
  "rbac.authorization.k8s.io/ClusterRoleBinding": ["roleRef"],
  "storage.k8s.io/StorageClass": ["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"],
  "scheduling.k8s.io/PriorityClass": ["value", "preemptionPolicy"],
  "networking.k8s.io/IngressClass": ["spec.controller"],
  "gateway.networking.k8s.io/GatewayClass": ["spec.controllerName"],
  "node.k8s.io/RuntimeClass": ["handler"],
  "apiextensions.k8s.io/CustomResourceDefinition": ["spec.group", "spec.scope", "spec.names.kind", "spec.names.plural"],
};

/** Kinds whose spec is immutable except for these fields. */
const changeableFields: Readonly<Record<string, readonly string[]>> = {
  "apps/StatefulSet": [
    "spec.replicas",
    "spec.ordinals",
    "spec.template",
    "spec.updateStrategy",
    "spec.revisionHistoryLimit",
    "spec.persistentVolumeClaimRetentionPolicy",
    "spec.minReadySeconds",
  ],
  "/PersistentVolumeClaim": ["spec.resources", "spec.volumeAttributesClassName"],
};

/** The changed fields that require the object to be re-created. */
export function fixedFieldsOf(before: KubeObject, fields: readonly FieldChange[]): FieldChange[] {
  const kind = `${groupOf(before.apiVersion)}/${before.kind}`;
  const fixed = fixedFields[kind] ?? [];
  const changeable = changeableFields[kind];
  const frozen = before["immutable"] === true && (kind === "/ConfigMap" || kind === "/Secret");
  return fields.filter(({ path }) => {
    if (frozen && within(path, ["data", "binaryData", "stringData", "immutable"])) return true;
    if (changeable !== undefined) return within(path, ["spec"]) && !within(path, changeable);
    return within(path, fixed);
  });
}

function within(path: string, roots: readonly string[]): boolean {
  return roots.some((root) => path === root || path.startsWith(`${root}.`) || path.startsWith(`${root}[`));
}

/** Why deleting the object may lose data; undefined if no data depend on it. */
export function lossByRemoval(object: KubeObject): string | undefined {
  switch (`${groupOf(object.apiVersion)}/${object.kind}`) {
    case "/Namespace":
      return "everything in the namespace is deleted with it, including volumes";
    case "/PersistentVolumeClaim":
      return "the claim's volume is deleted with it, unless the StorageClass retains it";
    case "/PersistentVolume":
      return "the volume is no longer known to the cluster";
    case "apiextensions.k8s.io/CustomResourceDefinition":
      return "all objects of this kind are deleted with it";
    case "apps/StatefulSet":
      return at(object, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted") === "Delete"
        ? "its claims are deleted with it (whenDeleted: Delete)"
        : undefined;
    default:
      return undefined;
  }
}

/** Why a change of an object may lose data. */
export function lossByChange(before: KubeObject, after: KubeObject, fields: readonly FieldChange[]): string[] {
  const reasons: string[] = [];
  const fixed = fixedFieldsOf(before, fields);
  if (fixed.length > 0) {
    const loss = lossByRemoval(before);
    if (loss !== undefined) reasons.push(loss);
    if (fixed.some(({ path }) => within(path, ["spec.volumeClaimTemplates"])))
      reasons.push(
        "volumeClaimTemplates: existing claims keep their size and class; with renamed ones, the pods start with empty volumes",
      );
  }
  if (before.kind === "PersistentVolumeClaim" && shrinks(before, after))
    reasons.push("the claim shrinks, which volumes do not support");
  if (before.kind === "StatefulSet") {
    const policy = (object: KubeObject, when: string) =>
      at(object, "spec", "persistentVolumeClaimRetentionPolicy", when) ?? "Retain";
    for (const when of ["whenDeleted", "whenScaled"])
      if (policy(before, when) !== "Delete" && policy(after, when) === "Delete")
        reasons.push(`${when}: Delete: its claims are no longer retained`);
    const [from, to] = [before, after].map((object) => Number(at(object, "spec", "replicas") ?? 1));
    if (policy(after, "whenScaled") === "Delete" && (to ?? 1) < (from ?? 1))
      reasons.push("the claims of removed pods are deleted (whenScaled: Delete)");
  }
  for (const path of [["reclaimPolicy"], ["spec", "persistentVolumeReclaimPolicy"]])
    if (at(before, ...path) === "Retain" && at(after, ...path) === "Delete")
      reasons.push("volumes will be deleted with their claims (Retain → Delete)");
  const kept = claimsOf(after);
  for (const claim of claimsOf(before))
    if (!kept.includes(claim)) reasons.push(`the pods no longer use the claim ${claim}`);
  const served = versionsOf(after);
  for (const version of versionsOf(before))
    if (!served.includes(version)) reasons.push(`objects that are stored as ${version} can no longer be read`);
  return reasons;
}

function claimsOf(object: KubeObject): string[] {
  return listOf(podSpec(object)?.["volumes"])
    .map((volume) => at(volume, "persistentVolumeClaim", "claimName"))
    .filter((name) => typeof name === "string");
}

function versionsOf(object: KubeObject): string[] {
  if (object.kind !== "CustomResourceDefinition") return [];
  return listOf(at(object, "spec", "versions")).map((version) => String(mapOf(version)["name"]));
}

function shrinks(before: KubeObject, after: KubeObject): boolean {
  const [from, to] = [before, after].map((object) =>
    parseQuantity(at(object, "spec", "resources", "requests", "storage")),
  );
  return from !== undefined && to !== undefined && to < from;
}
