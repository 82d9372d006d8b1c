import * as pulumi from "@pulumi/pulumi";
import { type HostPorts, podSelector, workloadNames } from "../../src/plan/services/index.ts";
import { hostService, type HostServiceArgs } from "../platform/host-service.ts";
import type { WorkloadArgs } from "./args.ts";
import { affinity } from "./service.ts";

interface ServiceOnHostsArgs
  extends
    HostPorts,
    HostServiceArgs,
    Pick<WorkloadArgs, "namespace" | "selectedVersion" | "affinitySeconds" | "priorityClassName"> {}

/** Opens ports of the hosts for the pods of the service `name`. */
export class ServiceOnHosts extends pulumi.ComponentResource {
  constructor(name: string, args: ServiceOnHostsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:workload:ServiceOnHosts", name, {}, opts);
    const { addresses, image, namespace, priorityClassName, sourceRanges } = args;
    const app = workloadNames(name).hosts;
    const spec = {
      ...affinity(args),
      selector: podSelector(name, args.selectedVersion),
      ports: args.ports.map((port) => ({ name: `${port.protocol.toLowerCase()}-${port.port}`, ...port })),
      // kube-proxy forwards these packets before the host's input chain, so its own rules must filter them.
      ...(sourceRanges && { loadBalancerSourceRanges: [...sourceRanges] }),
    };
    const metadata = { name, namespace, labels: { app: name } };
    hostService(app, { addresses, image, metadata, app, spec, priorityClassName }, { parent: this });
    this.registerOutputs({});
  }
}
