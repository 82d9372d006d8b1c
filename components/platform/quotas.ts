import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ContainerRange, Quota } from "../../src/plan/security/index.ts";
import { binaryQuantity, cpuQuantity, quantities } from "./container-resources.ts";

export interface QuotasArgs {
  /** Namespace of the limits, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Total resources of all pods in the namespace. */
  readonly quota: Quota;
  /** Defaults and limits for a single container. */
  readonly range: ContainerRange;
}

const quotaName = "quorum";

/** A ResourceQuota for a namespace, and a LimitRange for its containers. */
export class Quotas extends pulumi.ComponentResource {
  /** Names of the ResourceQuota and the LimitRange, as outputs that wait for both: the pods that they limit depend on them. */
  readonly names: readonly pulumi.Output<string>[];

  constructor(name: string, args: QuotasArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Quotas", name, {}, opts);
    const metadata = { name: quotaName, namespace: args.namespace };
    const quota = new k8s.core.v1.ResourceQuota(
      `${name}-quota`,
      { metadata, spec: { hard: hardLimits(args.quota) } },
      { parent: this },
    );
    const range = new k8s.core.v1.LimitRange(
      `${name}-range`,
      { metadata, spec: { limits: [containerLimits(args.range)] } },
      { parent: this },
    );
    this.names = [quota.metadata.name, range.metadata.name];
    this.registerOutputs({});
  }
}

/** CPU limits are omitted: they can be overcommitted, since a throttled container affects no others. */
function hardLimits({ pods, cpuMillis, memoryMiB, storageGiB, loadBalancers }: Quota): Record<string, string> {
  return {
    pods: String(pods),
    "requests.cpu": cpuQuantity(cpuMillis),
    "requests.memory": binaryQuantity(memoryMiB),
    "limits.memory": binaryQuantity(memoryMiB),
    "requests.storage": binaryQuantity(1024 * storageGiB),
    "services.loadbalancers": String(loadBalancers),
  };
}

function containerLimits({
  defaultRequest,
  defaultLimit,
  max,
}: ContainerRange): k8s.types.input.core.v1.LimitRangeItem {
  return {
    type: "Container",
    defaultRequest: quantities(defaultRequest),
    default: quantities(defaultLimit),
    max: quantities(max),
  };
}
