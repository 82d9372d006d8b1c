import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { issuerAnnotations, type Listener } from "../../src/plan/ingress/index.ts";

export interface GatewayArgs {
  /** Namespace of the routes, and of the Secrets with their certificates. */
  readonly namespace: pulumi.Input<string>;
  /** A change replaces it. @default the component's name */
  readonly gatewayName?: string;
  /** GatewayClass, whose controller serves it. */
  readonly className: pulumi.Input<string>;
  /** Port, protocol and hostname of each listener, and for HTTPS the Secret with its certificate. */
  readonly listeners: readonly Listener[];
  /** ClusterIssuer of cert-manager for the certificates of all listeners. @default none: their Secrets exist */
  readonly issuer?: string | undefined;
}

/** The Gateway that HTTPRoutes attach to: the hostnames and ports of the controller. */
export class Gateway extends pulumi.ComponentResource {
  /** The name, as an output that waits for the Gateway: routes depend on it. */
  readonly gatewayName: pulumi.Output<string>;

  constructor(name: string, args: GatewayArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Gateway", name, {}, opts);
    const gateway = new k8s.apiextensions.CustomResource(
      `${name}-gateway`,
      {
        apiVersion: "gateway.networking.k8s.io/v1",
        kind: "Gateway",
        metadata: {
          name: args.gatewayName ?? name,
          namespace: args.namespace,
          annotations: issuerAnnotations(args.issuer),
        },
        spec: { gatewayClassName: args.className, listeners: args.listeners },
      },
      { parent: this },
    );
    this.gatewayName = gateway.metadata.name;
    this.registerOutputs({});
  }
}
