import { pause } from "../../system/process.ts";
import { specOf } from "../kubernetes/live-fields.ts";
import type { InventoryEntry } from "./inventory.ts";
import { type Kubectl, ApiError } from "../kubernetes/kubectl.ts";
import { identityOf, type KubeObject, type ObjectIdentity, ownersOf } from "../runtime/objects.ts";

/**
 * Detaches the claims of StatefulSets before `up` deletes the sets: Kubernetes would delete the claims too, without any preview listing
 * them. `down` still deletes them.
 */
export async function keepClaims(
  entries: readonly InventoryEntry[],
  { kubectl, timeoutSeconds, log }: { kubectl: Kubectl; timeoutSeconds: number; log: (line: string) => void },
): Promise<void> {
  // A claim is deleted with its namespace anyway.
  const spaces = new Set(entries.filter(({ kind }) => kind === "Namespace").map(({ name }) => name));
  const identities = entries.filter(({ kind, namespace }) => kind === "StatefulSet" && !spaces.has(namespace ?? ""));
  const sets = (await kubectl.get(identities)).filter(
    (set) => specOf(set).persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete",
  );
  const claims = sets.flatMap(claimsOf);
  if (claims.length === 0) return;
  for (const { metadata } of sets) {
    const patch = { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain" } } };
    await kubectl.patch("statefulsets", metadata, patch, { type: "strategic-merge" });
  }
  const ends = performance.now() + timeoutSeconds * 1000;
  for (;;) {
    // The controller removes the claims' owner references; until then they would be deleted with the StatefulSet.
    const found = await kubectl.get(claims);
    const owned = found.filter((claim) => ownersOf(claim).length > 0);
    if (owned.length === 0) {
      for (const { metadata } of found)
        log(
          `! claim ${metadata.name} in ${metadata.namespace ?? "default"} is kept with its data; kubectl delete pvc -n ${metadata.namespace ?? "default"} ${metadata.name} deletes both`,
        );
      return;
    }
    if (performance.now() > ends)
      throw new ApiError(
        {},
        `claim ${owned[0]?.metadata.name ?? ""} would be deleted with its StatefulSet, so the StatefulSet was kept; run up again`,
      );
    await pause(500);
  }
}

/** The claims of a StatefulSet's pods, whether or not they exist. */
export function claimsOf(set: KubeObject): ObjectIdentity[] {
  const { replicas = 1, ordinals, volumeClaimTemplates = [] } = specOf(set);
  const { name, namespace } = identityOf(set);
  return volumeClaimTemplates.flatMap((template) =>
    Array.from({ length: replicas }, (_, index) => ({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      name: `${template.metadata.name}-${name}-${(ordinals?.start ?? 0) + index}`,
      ...(namespace !== undefined && { namespace }),
    })),
  );
}
