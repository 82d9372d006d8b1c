import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { tenantLabel, tenantRecord } from "../../src/plan/platform/index.ts";

export interface TenantArgs {
  /** Namespace of the stack's services. */
  readonly namespace: pulumi.Input<string>;
  /** The keys of the owner's offer on which the stack relies. */
  readonly uses: readonly string[];
}

/** Tells the cluster's owner that a stack is its tenant. */
export class Tenant extends pulumi.ComponentResource {
  constructor(name: string, { namespace, uses }: TenantArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Tenant", name, {}, opts);
    const metadata = { name: tenantRecord, namespace, labels: { [tenantLabel]: "true" } };
    new k8s.core.v1.ConfigMap(name, { metadata, data: { format: "1", uses: uses.join(" ") } }, { parent: this });
    this.registerOutputs({});
  }
}
