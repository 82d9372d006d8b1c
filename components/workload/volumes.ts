import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { podVolumeName, workloadNames } from "../../plan/workload/index.ts";
import { claimSpec } from "../platform/data-volume.ts";
import type { VolumeArgs, WorkloadArgs } from "./args.ts";

type ClaimingArgs = Pick<WorkloadArgs, "namespace" | "volumes" | "retainVolumes" | "storageClassName">;

/** Creates the claims of a Deployment, and returns the volumes of its pod. */
export function claimedVolumes(
  name: string,
  serviceName: string,
  args: ClaimingArgs,
  parent: pulumi.Resource,
): k8s.types.input.core.v1.Volume[] {
  return Object.entries(args.volumes ?? {}).map(([volume, settings]) => {
    const retain = settings.retain ?? args.retainVolumes ?? true;
    const claim = new k8s.core.v1.PersistentVolumeClaim(
      `${name}-volume-${volume}`,
      {
        metadata: {
          name: workloadNames(serviceName).claim(volume),
          namespace: args.namespace,
          labels: { app: serviceName },
          // A StorageClass may bind a claim only when a pod uses it, and `up` waits for the pod's workload anyway.
          annotations: { "pulumi.com/skipAwait": "true" },
        },
        spec: specOf(settings, args),
      },
      { parent, protect: retain, retainOnDelete: retain },
    );
    return { name: podVolumeName(volume), persistentVolumeClaim: { claimName: claim.metadata.name } };
  });
}

/** The volumeClaimTemplates of a StatefulSet. */
export function claimTemplates(
  serviceName: string,
  args: WorkloadArgs,
): Pick<k8s.types.input.apps.v1.StatefulSetSpec, "persistentVolumeClaimRetentionPolicy" | "volumeClaimTemplates"> {
  const volumes = Object.entries(args.volumes ?? {});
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
