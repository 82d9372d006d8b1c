import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { issuerAnnotations, skipAwait } from "../../src/plan/ingress/index.ts";

interface CertificateIngressArgs {
  readonly namespace: pulumi.Input<string>;
  /** Secret with the certificate, and name of the Ingress. */
  readonly secretName: string;
  /** Host of its only rule, which has no paths. The API server rejects an Ingress without rules. */
  readonly hostname: string;
  readonly className: pulumi.Input<string> | undefined;
  /** ClusterIssuer from which it orders the certificate of `hostname`. @default another Ingress orders it */
  readonly issuer?: string | undefined;
  /** @default none */
  readonly labels?: Readonly<Record<string, string>>;
}

/** An Ingress without routes, which adds one certificate to the pool from which Traefik chooses by the requested name. */
export function certificateIngress(
  name: string,
  { namespace, secretName, hostname, className, issuer, labels }: CertificateIngressArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.CustomResource {
  // Without a route it never gets an address, for which Argo CD would wait.
  const annotations = { ...skipAwait, "argocd.argoproj.io/ignore-healthcheck": "true", ...issuerAnnotations(issuer) };
  const spec = {
    ...(className !== undefined && { ingressClassName: className }),
    tls: [{ secretName, ...(issuer !== undefined && { hosts: [hostname] }) }],
    rules: [{ host: hostname }],
  };
  const metadata = { name: secretName, namespace, annotations, ...(labels && { labels }) };
  return new k8s.networking.v1.Ingress(name, { metadata, spec }, opts);
}
