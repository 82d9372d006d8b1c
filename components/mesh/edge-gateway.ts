import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { EdgePlan } from "../../src/plan/mesh/index.ts";
import { edgeGatewayName } from "../../src/plan/catalog/index.ts";
import { certificate } from "../platform/certificate.ts";

export interface EdgeGatewayArgs extends EdgePlan {
  /** Namespace of the gateway's pods, and of the Secrets with its certificates. */
  readonly namespace: pulumi.Input<string>;
}

/** Listeners of the mesh's ingress gateway, which routes refer to. */
export class EdgeGateway extends pulumi.ComponentResource {
  constructor(name: string, args: EdgeGatewayArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:mesh:EdgeGateway", name, {}, opts);
    const { certificates, namespace, selector, servers } = args;
    const created = certificates.map(({ hostnames, ...item }) =>
      certificate(`${name}-${item.secretName}`, { ...item, namespace, dnsNames: hostnames }, { parent: this }),
    );
    new k8s.apiextensions.CustomResource(
      `${name}-gateway`,
      {
        apiVersion: "networking.istio.io/v1",
        kind: "Gateway",
        metadata: { name: edgeGatewayName, namespace },
        spec: { selector, servers },
      },
      { parent: this, dependsOn: created },
    );
    this.registerOutputs({});
  }
}
