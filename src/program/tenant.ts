import type * as pulumi from "@pulumi/pulumi";
import { isProduction } from "../../policy/check-policy.ts";
import { preemptibleClass } from "../plan/catalog/index.ts";
import { kubernetesTypes, merge } from "../plan/objects/index.ts";
import { offerOf } from "../plan/platform/index.ts";
import type { StackContext } from "./context.ts";
import { later } from "./patches.ts";
import { planResources, type ResourceSettings, serviceResources } from "../plan/services/index.ts";

const yields = ({ stack, config }: Pick<StackContext, "stack" | "config">): boolean =>
  offerOf(config) !== undefined && (!isProduction(stack) || config.ephemeral === true);

/**
 * The resources of a service. Staging and previews are mostly idle, and a few of them would fill a small server with the default requests,
 * so they get lower ones there. Limits stay, and so do the requests by which an autoscaler measures.
 */
export function resourcesOnServer(
  { role, resources, autoscale }: StackContext["config"]["services"][string],
  context: Pick<StackContext, "stack" | "config">,
): ResourceSettings {
  if (!yields(context) || context.config.controlPlane.login === undefined || autoscale !== undefined) return resources;
  const [own, usual] = [planResources(serviceResources(role, resources)), planResources()];
  return {
    ...resources,
    ...(own.cpuMillis === usual.cpuMillis && { cpuMillis: 20 }),
    ...(own.memoryMiB === usual.memoryMiB && { memoryMiB: 64, memoryLimitMiB: own.memoryLimitMiB }),
  };
}

const pod = { spec: { priorityClassName: preemptibleClass.name } };
const workload = { spec: { template: pod } };

/** Lets all pods of a tenant that is not production yield, also those of manifests and charts; false for any other stack. */
export function yieldToProduction(context: StackContext): pulumi.ResourceTransformation | false {
  if (!yields(context)) return false;
  const { config } = context;
  const patches: Readonly<Record<string, object>> = {
    "apps/v1/Deployment": workload,
    "apps/v1/StatefulSet": workload,
    "apps/v1/DaemonSet": workload,
    "batch/v1/CronJob": { spec: { jobTemplate: workload } },
    // These cannot be changed, and another stack may have created them before it became a tenant.
    ...((config.ephemeral === true || config.controlPlane.login !== undefined) && {
      "batch/v1/Job": workload,
      "v1/Pod": pod,
    }),
  };
  return ({ type, props, opts }) => {
    const kind = type.replace(/^kubernetes:(core\/)?/, "").replace(":", "/");
    const patch = patches[kind];
    return patch && { props: merge(props, patch, kubernetesTypes.kinds[kind], later) as pulumi.Inputs, opts };
  };
}
