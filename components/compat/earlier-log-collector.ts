import * as pulumi from "@pulumi/pulumi";
import type * as k8s from "@pulumi/kubernetes";
import { collectorPod, type LogCollectorArgs } from "../monitoring/log-collector.ts";
import { type Mounted, partPod } from "../platform/part-pods.ts";

/** The container of a collector whose configuration is the volume `config`. */
export function collectorContainer(
  name: string,
  args: LogCollectorArgs,
  securityContext: k8s.types.input.core.v1.SecurityContext,
  mounts: readonly k8s.types.input.core.v1.VolumeMount[] = [],
): k8s.types.input.core.v1.Container {
  const pod = partPod("", collectorPod(name, args, pulumi.output(""), mounts as readonly Mounted[]));
  const [container] = pod.containers as [k8s.types.input.core.v1.Container];
  return { ...container, securityContext };
}
