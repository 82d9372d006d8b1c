import { z } from "zod";
import { knownApis, platforms, policyEnforcers } from "../../plan/enums/index.ts";
import { dnsPods } from "./cluster-network.ts";
import { existingMonitoring } from "./existing-monitoring.ts";
import { address, choice, dnsName, flag, integer, label, list, mapping, text } from "./shapes.ts";
import { scrape } from "./prometheus.ts";
import { offerSchema } from "./offer.ts";

const className = text("the name of a class", "standard", dnsName, 253);
const classes = mapping({
  default: className.optional().describe("The class of objects that name none."),
  names: list(className, "names of classes").describe("All classes."),
}).optional();

const istiod = mapping({
  revision: label("a revision of Istio", "stable")
    .optional()
    .describe("Its revision or tag; none for the default one."),
  namespace: label("a namespace", "istio-system").optional().describe("Its namespace."),
  trustDomain: text("a trust domain", "cluster.local", dnsName, 253).optional().describe("Trust domain of the mesh."),
  proxyImages: list(text("an image", "docker.io/istio/proxyv2:1.30.2", /^\S+$/), "references")
    .optional()
    .describe("Images that it injects into pods."),
  cni: flag().optional().describe("Whether istio-cni redirects the traffic of pods."),
});

/** The content of `cluster.<stack>.yaml`: the properties of an existing cluster that a stack's plan depends on. */
export const clusterRecordSchema = mapping({
  format: z.literal([1, 2, 3, 4], {
    error: "1, 2, 3 or 4; use a newer release of quorum, or write the file again with npx quorum inspect",
  }),
  id: text("the UID of the namespace kube-system", "5f0c7a52-3c1e-4b9d-9a41-6d2e8f1b7c30", /^\S+$/)
    .optional()
    .describe("Identity of the cluster; commands stop if their context is of another one. Since format 2."),
  kubernetes: text("a Kubernetes version without the patch release", "1.36", /^\d+\.\d+$/)
    .optional()
    .describe("Kubernetes version of the API server."),
  platform: choice(platforms).optional().describe("Distribution or managed service."),
  nodes: integer(1, 15_000, 20).optional().describe("Number of nodes, rounded up."),
  nodePlatforms: list(text("os/architecture", "linux/arm64", /^[a-z0-9]+\/[a-z0-9]+$/), "platforms")
    .optional()
    .describe("Platforms of the Linux nodes, unless all are linux/amd64. Since format 3."),
  pods: integer(1, 1_000_000, 600).optional().describe("Number of pods, rounded up."),
  kubeletsSignThemselves: flag().optional().describe("Whether the kubelets' serving certificates are self-signed."),
  dockerLogs: flag().optional().describe("Whether container logs are links into Docker's directory."),
  dns: mapping({
    pods: list(dnsPods, "pods").default([]).describe("DNS servers besides those with the label `k8s-app: kube-dns`."),
    addresses: list(address("an IPv4 address", "10.100.0.10"), "addresses")
      .default([])
      .describe("DNS servers on the nodes' network, which no policy can select by labels."),
    onNode: flag().default(false).describe("Whether pods query a DNS server on their node."),
  })
    .prefault({})
    .describe("Where pods resolve names."),
  apiPorts: list(integer(1, 65535, 6443), "ports")
    .default([])
    .describe("Ports of the API servers."),
  policyEnforcer: choice(policyEnforcers).optional().describe("What enforces NetworkPolicies."),
  storageClasses: classes.describe("StorageClasses."),
  boundClaims: list(text("a claim with its namespace", "apps/db-data", /^[a-z0-9-]+\/[a-z0-9.-]+$/), "claims")
    .optional()
    .describe("Claims in the stack's namespaces that have their volume; only if there is no default StorageClass."),
  ingressClasses: classes.describe("IngressClasses."),
  ingressOnHosts: flag().optional().describe("Whether the ingress controller's pods use the network of their hosts."),
  apis: list(choice(knownApis), "API groups").default([]).describe("API groups of add-ons that change the plan."),
  apiVersions: list(
    text("an API group with its version", "cert-manager.io/v1", /^[a-z0-9.-]+\/[a-z0-9-]+$/),
    "API versions",
  )
    .optional()
    .describe("API versions for which charts are rendered, without those that the stack adds. Since format 3."),
  metricsServer: flag()
    .optional()
    .describe("Whether metrics-server, or another source of resource metrics, is installed."),
  rbac: flag().optional().describe("False if the API server allows every request, whatever the roles are."),
  cilium: mapping({
    socketLbInPods: flag().describe("Whether it translates the addresses of Services inside pods."),
    exclusive: flag().describe("Whether it removes the configuration of other network plugins."),
  })
    .optional()
    .describe("Settings of Cilium with which Istio's proxies get no traffic."),
  istio: list(istiod, "control planes")
    .optional()
    .describe("Control planes of an Istio that the stack did not install."),
  monitoring: existingMonitoring.optional().describe("Prometheus and Grafana that the cluster already has."),
  offer: offerSchema.optional().describe("What the stack that owns the cluster runs for others. Since format 4."),
  scrape: list(scrape, "what is scraped").default([]).describe("Programs in the cluster that expose metrics."),
});
