import { isDeepStrictEqual } from "node:util";
import type { DiffResult } from "@pulumi/pulumi/provider/provider.js";
import type { KubeObject } from "../../../../src/engine/runtime/objects.ts";
import { valueAt } from "../../../../src/plan/util/index.ts";

/** The fields that replace an object, from the provider's `pkg/provider/diff.go`, for the kinds that quorum creates. */
const immutableFields: Readonly<Record<string, readonly string[]>> = {
  ClusterRoleBinding: ["roleRef"],
  DaemonSet: ["spec.selector"],
  Deployment: ["spec.selector"],
  Job: ["spec.completions", "spec.parallelism", "spec.selector", "spec.template"],
  PersistentVolumeClaim: ["spec.accessModes", "spec.selector", "spec.storageClassName", "spec.volumeName"],
  ResourceQuota: ["spec.scopes"],
  RoleBinding: ["roleRef"],
  Secret: ["type"],
  Service: ["spec.clusterIP"],
  StatefulSet: [
    "spec.podManagementPolicy",
    "spec.revisionHistoryLimit",
    "spec.selector",
    "spec.serviceName",
    "spec.volumeClaimTemplates",
  ],
  StorageClass: ["parameters", "provisioner"],
};

/** What the stand-in for the Kubernetes provider does with a change. In a preview, a name can be the symbol for an unknown value. */
export function diff(before: KubeObject, after: KubeObject): DiffResult {
  const differs = (field: string) =>
    !isDeepStrictEqual(valueAt(before, field.split(".")), valueAt(after, field.split(".")));
  const replaces = ["metadata.name", "metadata.namespace", ...(immutableFields[after.kind] ?? [])].filter(differs);
  const deleteBeforeReplace = !differs("metadata.name") && !differs("metadata.namespace");
  return { changes: !isDeepStrictEqual(before, after), replaces, deleteBeforeReplace };
}
