import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { podVolumeName, sharedClaimOf } from "../../src/plan/services/index.ts";
import { claimSpec } from "../platform/data-volume.ts";
import type { VolumeArgs, WorkloadArgs } from "./args.ts";

type ClaimingArgs = Pick<WorkloadArgs, "kind" | "namespace" | "volumes" | "retainVolumes" | "storageClassName">;

/** Creates the claims that do not come from the templates of a StatefulSet, and returns the volumes of the pod. */
export function claimedVolumes(
  name: string,
  serviceName: string,
  args: ClaimingArgs,
  parent: pulumi.Resource,
): k8s.types.input.core.v1.Volume[] {
  return Object.entries(args.volumes ?? {}).flatMap(([volume, settings]) => {
    const claimName = sharedClaimOf(serviceName, args.kind, volume, settings);
    if (claimName === undefined) return [];
    // With its own name, the resource is independent of service and volume. Aliases cover setting and removing that name.
    const named = `claim-${claimName}`;
    const [resource, earlier] =
      settings.claimName === undefined ? [`${name}-volume-${volume}`, [named]] : [named, derivedNames(claimName)];
    const retain = settings.retain ?? args.retainVolumes ?? true;
    const claim = new k8s.core.v1.PersistentVolumeClaim(
      resource,
      {
        metadata: {
          name: claimName,
          namespace: args.namespace,
          labels: { app: serviceName },
          // A StorageClass may bind a claim only when a pod uses it, and `up` waits for the pod's workload anyway.
          annotations: { "pulumi.com/skipAwait": "true" },
        },
        spec: specOf(settings, args),
      },
      { parent, protect: retain, retainOnDelete: retain, aliases: earlier.map((item) => ({ name: item })) },
    );
    return { name: podVolumeName(volume), persistentVolumeClaim: { claimName: claim.metadata.name } };
  });
}

/** The resource names of all volumes whose claim has this name by default: any hyphen may be the one after the service. */
function derivedNames(claimName: string): string[] {
  return [...claimName.matchAll(/-/g)].map(
    ({ index }) => `${claimName.slice(0, index)}-volume${claimName.slice(index)}`,
  );
}

/** The volumeClaimTemplates of a StatefulSet. */
export function claimTemplates(
  serviceName: string,
  args: WorkloadArgs,
): Pick<k8s.types.input.apps.v1.StatefulSetSpec, "persistentVolumeClaimRetentionPolicy" | "volumeClaimTemplates"> {
  const volumes = Object.entries(args.volumes ?? {}).filter(([, { claimName }]) => claimName === undefined);
  const [first] = volumes;
  if (first === undefined) return {};
  const retain = first[1].retain ?? args.retainVolumes ?? true;
  return {
    // Scaling in may be a mistake, or temporary: it never deletes data.
    persistentVolumeClaimRetentionPolicy: { whenDeleted: retain ? "Retain" : "Delete", whenScaled: "Retain" },
    volumeClaimTemplates: volumes.map(([volume, settings]) => ({
      metadata: { name: volume, labels: { app: serviceName } },
      spec: specOf(settings, args),
    })),
  };
}

function specOf({ storageGiB, className, accessMode }: VolumeArgs, args: ClaimingArgs) {
  return claimSpec(storageGiB, className ?? args.storageClassName, accessMode);
}
