import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { PartMetadata } from "./part-pods.ts";

/** A PodDisruptionBudget that limits how many pods with these labels are evicted at a time, when nodes are drained. */
export function podBudget(
  name: string,
  metadata: PartMetadata,
  opts: pulumi.CustomResourceOptions,
  maxUnavailable: number | string = 1,
): k8s.policy.v1.PodDisruptionBudget {
  return new k8s.policy.v1.PodDisruptionBudget(
    name,
    {
      metadata,
      spec: {
        maxUnavailable,
        selector: { matchLabels: metadata.labels },
        // A pod that is not ready serves no requests: it must not prevent its node from being drained.
        unhealthyPodEvictionPolicy: "AlwaysAllow",
      },
    },
    opts,
  );
}
