import { isForbidden, type Kubectl } from "../kubernetes/kubectl.ts";
import { getMany } from "../kubernetes/read-objects.ts";
import { engineLabel, inventoryLabel, recordsNamespace, releaseLabel, systemNamespace } from "./inventory.ts";

/** Deletes the namespace of inventories, releases and Leases with the cluster's last stack. */
export async function removeSystemNamespace(kubectl: Kubectl, timeoutSeconds: number): Promise<void> {
  if (recordsNamespace() !== systemNamespace) return;
  const items = await getMany(kubectl, ["configmaps", "leases"], systemNamespace);
  const inUse = items.some(
    ({ kind, metadata }) =>
      kind === "Lease" ||
      [inventoryLabel, releaseLabel, engineLabel].some((label) => metadata.labels?.[label] !== undefined),
  );
  if (inUse) return;
  await kubectl
    .remove([{ apiVersion: "v1", kind: "Namespace", name: systemNamespace }], timeoutSeconds)
    .catch((error: unknown) => {
      // The account of a shared stack has no rights to it.
      if (!isForbidden(error)) throw error;
    });
}
