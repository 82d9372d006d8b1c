import { type ChartObject, isBuiltIn, titleOf } from "../objects/index.ts";
import { type StackWorkload, stackWorkloads, type WorkloadSources } from "./workloads.ts";

/** Names of the namespaces in which a workload has volumes. */
export function namespacesWithVolumes(sources: WorkloadSources): ReadonlySet<string> {
  return new Set(withClaims(sources).map(({ namespace }) => namespace));
}

/** Returns a test for whether deleting an object of a manifest or chart would delete a volume. */
export function volumeHolders(sources: WorkloadSources): (object: ChartObject) => boolean {
  const claiming = withClaims(sources);
  const namespaces = new Set(claiming.map(({ namespace }) => namespace));
  const holders = new Set(claiming.filter(({ source }) => source === "addition").map(titleOf));
  const kinds = new Set(claiming.map(({ kind }) => kind));
  return (object) => {
    const { kind, metadata, spec } = object;
    if (kind === "Namespace") return namespaces.has(metadata.name);
    // With a CRD, Kubernetes deletes all objects of its kind, and their operators delete the volumes.
    if (kind === "CustomResourceDefinition")
      return kinds.has((spec as { readonly names?: { readonly kind?: string } }).names?.kind ?? "");
    // A PersistentVolume cannot be deleted before its claim, so it has to stay with it.
    if (["PersistentVolume", "PersistentVolumeClaim"].includes(kind)) return true;
    return (
      !isBuiltIn(object) && holders.has(titleOf({ kind, name: metadata.name, namespace: metadata.namespace ?? "" }))
    );
  };
}

function withClaims(sources: WorkloadSources): StackWorkload[] {
  return stackWorkloads(sources).filter(({ claimsGiB }) => claimsGiB.length > 0);
}
