import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { derive } from "./derive.ts";

/** A volume for each pod of a StatefulSet. */
export interface DataVolume {
  readonly labels: Readonly<Record<string, string>>;
  /** Size of each volume. A change replaces the StatefulSet; existing volumes keep their size. */
  readonly storageGiB: number;
  /** @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether volumes are kept when the StatefulSet is deleted. @default true */
  readonly retain?: boolean | undefined;
}

/** Fields of a StatefulSet that add the volume `data` to each pod. */
export function dataVolume({
  labels,
  storageGiB,
  storageClassName,
  retain = true,
}: DataVolume): Pick<
  k8s.types.input.apps.v1.StatefulSetSpec,
  "persistentVolumeClaimRetentionPolicy" | "volumeClaimTemplates"
> {
  return {
    persistentVolumeClaimRetentionPolicy: { whenDeleted: retain ? "Retain" : "Delete", whenScaled: "Retain" },
    volumeClaimTemplates: [{ metadata: { name: "data", labels }, spec: claimSpec(storageGiB, storageClassName) }],
  };
}

/** The spec of a PersistentVolumeClaim. @param storageClassName undefined: the cluster's default class */
export function claimSpec(
  storageGiB: pulumi.Input<number>,
  storageClassName: pulumi.Input<string> | undefined,
  accessMode = "ReadWriteOnce",
): k8s.types.input.core.v1.PersistentVolumeClaimSpec {
  return {
    accessModes: [accessMode],
    resources: { requests: { storage: derive(storageGiB, (size: number) => `${size}Gi`) } },
    ...(storageClassName === undefined ? {} : { storageClassName }),
  };
}
