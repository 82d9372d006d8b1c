import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { dockerConfig, pullSecretName } from "../../src/plan/platform/index.ts";

/** Credentials by registry host. Plain keys: they decide whether there is a Secret. */
export type PullCredentials = Readonly<
  Record<string, { readonly username: string; readonly password: pulumi.Input<string> }>
>;

export interface PullSecretArgs {
  /** Namespace whose pods pull with these credentials. */
  readonly namespace: pulumi.Input<string>;
  /** User and password for each registry, by hostname, such as registry.example.com. */
  readonly credentials: PullCredentials;
}

/** Image pull credentials for the pods of a namespace. */
export class PullSecret extends pulumi.ComponentResource {
  /** For `imagePullSecrets`, as an output that waits for the Secret. */
  readonly secretName: pulumi.Output<string>;

  constructor(name: string, args: PullSecretArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:PullSecret", name, {}, opts);
    const content = pulumi.secret(pulumi.output(args.credentials).apply(dockerConfig));
    this.secretName = new k8s.core.v1.Secret(
      `${name}-secret`,
      {
        metadata: { name: pullSecretName, namespace: args.namespace },
        type: "kubernetes.io/dockerconfigjson",
        stringData: { ".dockerconfigjson": content },
      },
      { parent: this },
    ).metadata.name;
    this.registerOutputs({});
  }
}

/**
 * Adds the Secret to every ServiceAccount of a stack, regardless of the component that creates it: pods inherit it from
 * their ServiceAccount. In a namespace without the Secret, images are pulled without credentials.
 */
export function pullWithSecret(): pulumi.ResourceTransformation {
  return ({ type, props, opts }) => {
    if (type !== "kubernetes:core/v1:ServiceAccount") return undefined;
    const own = props as { readonly imagePullSecrets?: unknown };
    return { props: { ...props, imagePullSecrets: own.imagePullSecrets ?? [{ name: pullSecretName }] }, opts };
  };
}
