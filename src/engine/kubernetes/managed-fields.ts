import { valueAt } from "../../plan/util/index.ts";
import type { KubeObject } from "../runtime/objects.ts";

export interface ManagedFields {
  readonly manager: string;
  readonly operation: string;
  readonly fieldsV1?: Record<string, unknown>;
  readonly subresource?: string;
  readonly [field: string]: unknown;
}

export function managersOf(object: KubeObject): ManagedFields[] {
  return (object.metadata["managedFields"] ?? []) as ManagedFields[];
}

export const fieldsOf = (entries: readonly ManagedFields[]): Record<string, unknown> =>
  entries.map((entry) => entry.fieldsV1 ?? {}).reduce(mergeFields, {});

export function mergeFields(a: Record<string, unknown>, b: Record<string, unknown>): Record<string, unknown> {
  const result = { ...a };
  for (const [key, value] of Object.entries(b)) {
    result[key] = mergeFields((a[key] ?? {}) as Record<string, unknown>, value as Record<string, unknown>);
  }
  return result;
}

const lastApplied = ["f:metadata", "f:annotations", "f:kubectl.kubernetes.io/last-applied-configuration"];

/**
 * The JSON patch that gives the fields of a client-side `kubectl apply` to a manager that has just applied the object, as kubectl itself
 * does on its first server-side apply. Otherwise that manager could never remove them. Undefined if there are none.
 */
export function clientSideTransfer(applied: KubeObject, manager: string): object[] | undefined {
  const entries = managersOf(applied);
  const isOf = (entry: ManagedFields, operation: string) =>
    entry.operation === operation && entry.subresource === undefined;
  const former = entries.filter((entry) => isOf(entry, "Update") && valueAt(entry.fieldsV1, lastApplied) !== undefined);
  const own = entries.find((entry) => isOf(entry, "Apply") && entry.manager === manager);
  if (former.length === 0 || own === undefined) return undefined;
  const fieldsV1 = fieldsOf([own, ...former.filter((entry) => entry["apiVersion"] === own["apiVersion"])]);
  const value = entries.flatMap((entry) =>
    former.includes(entry) ? [] : entry === own ? { ...own, fieldsV1 } : entry,
  );
  return [
    { op: "replace", path: "/metadata/managedFields", value },
    // A write of a controller in between is then a conflict.
    { op: "replace", path: "/metadata/resourceVersion", value: applied.metadata["resourceVersion"] },
  ];
}
