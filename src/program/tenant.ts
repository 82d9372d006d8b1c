import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { isProduction } from "../../policy/check-policy.ts";
import { preemptibleClass } from "../plan/catalog/index.ts";
import { kubernetesTypes, merge } from "../plan/objects/index.ts";
import { offerOf, tenantLabel, tenantRecord, usedParts } from "../plan/platform/index.ts";
import type { StackContext } from "./context.ts";
import { later } from "./patches.ts";
import type { Platform } from "./platform.ts";

/** Tells the cluster's owner that this stack is its tenant, and on what it relies. */
export function registerTenant({ config, provider }: StackContext, { nameOf }: Platform): void {
  if (offerOf(config) === undefined) return;
  const metadata = { name: tenantRecord, namespace: nameOf("apps"), labels: { [tenantLabel]: "true" } };
  new k8s.core.v1.ConfigMap(
    "tenant",
    { metadata, data: { format: "1", uses: usedParts(config).join(" ") } },
    { provider },
  );
}

const pod = { spec: { priorityClassName: preemptibleClass.name } };
const workload = { spec: { template: pod } };

/** Lets all pods of a tenant that is not production yield, also those of manifests and charts; false for any other stack. */
export function yieldToProduction({ stack, config }: StackContext): pulumi.ResourceTransformation | false {
  const isEphemeral = config.ephemeral === true;
  if (offerOf(config) === undefined || (isProduction(stack) && !isEphemeral)) return false;
  const patches: Readonly<Record<string, object>> = {
    "apps/v1/Deployment": workload,
    "apps/v1/StatefulSet": workload,
    "apps/v1/DaemonSet": workload,
    "batch/v1/CronJob": { spec: { jobTemplate: workload } },
    // These cannot be changed, and another stack may have created them before it became a tenant.
    ...((isEphemeral || config.controlPlane.login !== undefined) && { "batch/v1/Job": workload, "v1/Pod": pod }),
  };
  return ({ type, props, opts }) => {
    const kind = type.replace(/^kubernetes:(core\/)?/, "").replace(":", "/");
    const patch = patches[kind];
    return patch && { props: merge(props, patch, kubernetesTypes.kinds[kind], later) as pulumi.Inputs, opts };
  };
}
