import type { StackKeys } from "../../config/schema/slice.ts";
import { certManagerChart, certManagerPrograms } from "../enums/index.ts";
import { type ImageCatalog, imageReference, repositoryOf } from "../images/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { dnsSolver } from "./dns-challenges.ts";

type Ingress = StackKeys["ingress"];

export const certManagerImages: readonly string[] = certManagerPrograms.map((name) => `cert-manager-${name}`);
export const certManagerMetricsPort = 9402;
const webhookPort = 10_250;
const { namespace } = certManagerChart;

/** quorum's values of the chart. */
export function certManagerValues(
  { catalog, mirror }: { readonly catalog: ImageCatalog; readonly mirror?: string | undefined },
  gatewayApi: boolean,
): Readonly<Record<string, unknown>> {
  const imageOf = (program: string, registry?: string) => {
    const name = `cert-manager-${program}`;
    return { repository: repositoryOf(imageReference(catalog, name, registry)), tag: catalog[name]?.tag };
  };
  const pods = (program: string, memory: string) => ({
    image: imageOf(program),
    resources: {
      requests: { cpu: "10m", memory: "64Mi", "ephemeral-storage": "16Mi" },
      limits: { cpu: "1", memory, "ephemeral-storage": "64Mi" },
    },
  });
  return {
    crds: { enabled: true },
    global: { leaderElection: { namespace } },
    ...pods("controller", "512Mi"),
    webhook: pods("webhook", "128Mi"),
    cainjector: pods("cainjector", "512Mi"),
    // The images of a chart's pods move to the mirror anyway; this one is only an argument.
    acmesolver: { image: imageOf("acmesolver", mirror) },
    // The issuer waits for the webhook instead.
    startupapicheck: { enabled: false },
    ...(gatewayApi && { extraArgs: ["--enable-gateway-api"] }),
  };
}

/**
 * The ClusterIssuer, and the NetworkPolicies of cert-manager's namespace.
 *
 * @param scraper namespace of the stack's Prometheus
 */
export function certManagerObjects(
  { email, issuer, server, caCertificate, dns }: NonNullable<Ingress["acme"]>,
  { controller, className = controller === "traefik" ? "traefik" : undefined }: Ingress,
  scraper: string,
): ChartObject[] {
  const ingress = {
    ...(className !== undefined && { ingressClassName: className }),
    // The default is a NodePort, which nothing needs.
    serviceType: "ClusterIP",
    podTemplate: { metadata: { labels: { "sidecar.istio.io/inject": "false" } } },
  };
  const acme = {
    ...(email !== undefined && { email }),
    server,
    ...(caCertificate !== undefined && { caBundle: Buffer.from(caCertificate).toString("base64") }),
    privateKeySecretRef: { name: `${issuer}-account` },
    solvers: [{ http01: { ingress } }, ...(dns === undefined ? [] : [dnsSolver(dns)])],
  };
  const policy = (name: string, rules: object): ChartObject => ({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name, namespace },
    spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"], ...rules },
  });
  const from = [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": scraper } } }];
  return [
    { apiVersion: "cert-manager.io/v1", kind: "ClusterIssuer", metadata: { name: issuer }, spec: { acme } },
    policy("default-deny", {}),
    policy(certManagerChart.name, {
      ingress: [
        { ports: [{ protocol: "TCP", port: webhookPort }] },
        { from, ports: [{ protocol: "TCP", port: certManagerMetricsPort }] },
      ],
      egress: [{}],
    }),
  ];
}
