import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ExposureArgs } from "../platform/exposure.ts";
import { type PartPods, partStatefulSet } from "../platform/part-pods.ts";
import { partService, selectingService, servicePort } from "../platform/part-services.ts";

interface LogStorePods extends PartPods {
  /** Port of its container, named `http`. */
  readonly port: number;
  readonly storageGiB: number;
  /** Arguments of the component. */
  readonly args: {
    readonly storageClassName?: pulumi.Input<string> | undefined;
    readonly retainVolume?: boolean;
    readonly expose?: ExposureArgs | undefined;
  };
}

/** A log store: one pod with a volume `data`, a Service for clients in the cluster, and another for external clients if it is exposed. */
export function logStore(
  name: string,
  { port, args, ...pods }: LogStorePods,
  opts: pulumi.CustomResourceOptions,
): { readonly service: k8s.core.v1.Service; readonly statefulSet: k8s.apps.v1.StatefulSet } {
  const { metadata } = pods;
  const { storageClassName, retainVolume, expose } = args;
  const named = { ...metadata, name: `${metadata.name}-headless` };
  const ports = [servicePort("http", port)];
  const headless = selectingService(`${name}-headless`, { metadata: named, clusterIP: "None", ports }, opts);
  const service = partService(name, { metadata, ports: { http: port }, expose }, opts);
  const statefulSet = partStatefulSet(
    name,
    { ...pods, serviceName: headless.metadata.name, storageClassName, retain: retainVolume },
    opts,
  );
  return { service, statefulSet };
}
