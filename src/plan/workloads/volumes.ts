import { namespaceRoleOf, objectsOf } from "../calls/index.ts";
import { type ChartObject, isBuiltIn, titleOf } from "../objects/index.ts";
import { type StackWorkload, stackWorkloads, type WorkloadSources } from "./workloads.ts";

/** The settings that decide which volumes are retained. */
export interface Retention {
  /** @default all are retained */
  readonly storage?: { readonly retain: boolean };
  /** An ephemeral stack does not even retain the claims that a chart wants to keep. @default false */
  readonly ephemeral?: boolean | undefined;
}

/** Names of the namespaces in which a workload has retained volumes. */
export function namespacesWithVolumes(sources: WorkloadSources, retention: Retention = {}): ReadonlySet<string> {
  if (retention.storage?.retain !== false) return new Set(withClaims(sources).map(({ namespace }) => namespace));
  const { namespaces, services, jobs } = sources;
  const retaining = [...Object.values(services), ...Object.values(jobs)].filter(({ volumes = {} }) =>
    Object.values(volumes).some(({ retain }) => retain === true),
  );
  return new Set([
    ...retaining.map((workload) => namespaces[namespaceRoleOf(workload)]),
    ...keptClaims(sources, retention).map(({ metadata }) => metadata.namespace ?? ""),
  ]);
}

/** Whether an object is a claim that Helm would keep when its release is deleted. */
const isKept = ({ kind, metadata }: ChartObject): boolean =>
  kind === "PersistentVolumeClaim" && metadata.annotations?.["helm.sh/resource-policy"] === "keep";

function keptClaims({ additions = {} }: WorkloadSources, { ephemeral = false }: Retention): ChartObject[] {
  return ephemeral ? [] : Object.values(additions).flatMap(objectsOf).filter(isKept);
}

/** Returns a test for whether deleting an object of a manifest or chart would delete a retained volume. */
export function volumeHolders(sources: WorkloadSources, retention: Retention = {}): (object: ChartObject) => boolean {
  const namespaces = namespacesWithVolumes(sources, retention);
  if (retention.storage?.retain === false)
    return (object) =>
      object.kind === "Namespace"
        ? namespaces.has(object.metadata.name)
        : retention.ephemeral !== true && isKept(object);
  const claiming = withClaims(sources);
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
