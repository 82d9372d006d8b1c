import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { dnsTokenSecret, hostnameSecretName } from "../../src/plan/ingress/index.ts";
import { certificateIngress } from "./certificate-ingress.ts";

interface DnsCertificatesArgs {
  /** Secret with which cert-manager changes the zones. */
  readonly token: pulumi.Input<string>;
  /** cert-manager's own namespace, in which a ClusterIssuer finds its Secrets. */
  readonly tokenNamespace: pulumi.Input<string>;
  readonly issuer: string;
  /** Certificates for Traefik's pool. @default none */
  readonly wildcards?: readonly string[] | undefined;
  /** Traefik's namespace, in which no other stack can read their keys. */
  readonly namespace: pulumi.Input<string>;
  readonly className: pulumi.Input<string> | undefined;
}

/** The token of a ClusterIssuer with DNS-01 challenges, and the wildcard certificates that ephemeral stacks share. */
export class DnsCertificates extends pulumi.ComponentResource {
  constructor(name: string, args: DnsCertificatesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:DnsCertificates", name, {}, opts);
    const { tokenNamespace, wildcards, namespace, className, issuer } = args;
    const token = pulumi.secret(args.token).apply((text) => Buffer.from(text).toString("base64"));
    const metadata = { name: dnsTokenSecret.name, namespace: tokenNamespace };
    new k8s.core.v1.Secret(`${name}-token`, { metadata, data: { [dnsTokenSecret.key]: token } }, { parent: this });
    for (const hostname of new Set(wildcards)) {
      const secretName = hostnameSecretName("quorum", hostname);
      certificateIngress(
        `${name}-${secretName}`,
        { namespace, className, secretName, hostname, issuer },
        { parent: this },
      );
    }
    this.registerOutputs({});
  }
}
