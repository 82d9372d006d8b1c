import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { podSelector, scaleMetrics, versionedName, type WorkloadPlan } from "../../src/plan/services/index.ts";
import { podBudget } from "../platform/pod-budget.ts";
import type { WorkloadArgs } from "./args.ts";
import type { Controller } from "./controller.ts";

/** Creates the PodDisruptionBudget and the HorizontalPodAutoscaler. */
export function createScaling(
  name: string,
  controller: Controller,
  plan: WorkloadPlan,
  args: WorkloadArgs & { readonly serviceName: string; readonly version?: string | undefined },
  opts: pulumi.CustomResourceOptions,
): void {
  const { serviceName, version } = args;
  const labels = podSelector(serviceName, version);
  const metadata = { name: versionedName(serviceName, version), namespace: args.namespace, labels };
  if (plan.budget !== undefined) podBudget(`${name}-budget`, metadata, opts, plan.budget);
  const { autoscale } = args;
  if (autoscale === undefined || plan.scale === undefined) return;
  new k8s.autoscaling.v2.HorizontalPodAutoscaler(
    `${name}-autoscaler`,
    {
      metadata,
      spec: {
        scaleTargetRef: { apiVersion: "apps/v1", kind: plan.kind, name: controller.metadata.name },
        minReplicas: plan.scale.minReplicas,
        maxReplicas: plan.scale.maxReplicas,
        metrics: scaleMetrics(autoscale).map(({ name: resource, percent }) => {
          const measured = { name: resource, target: { type: "Utilization", averageUtilization: percent } };
          // Usage of the whole pod would include the proxy, whose requests do not reflect the service's load.
          return args.besideProxy === true
            ? { type: "ContainerResource", containerResource: { ...measured, container: serviceName } }
            : { type: "Resource", resource: measured };
        }),
        behavior: { scaleDown: { stabilizationWindowSeconds: autoscale.scaleInSeconds ?? 300 } },
      },
    },
    opts,
  );
}
