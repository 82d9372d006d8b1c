import { choice, dnsName, flag, hostname, integer, label, list, mapping, text, wildcard } from "./shapes.ts";
import { sharedPages } from "../../plan/enums/index.ts";

const namespace = (example: string) => label("a namespace", example).describe("Its namespace.");
const hostAddresses = list(text("an address", "203.0.113.11", /^\S+$/), "addresses").optional();

const offeredMonitoring = mapping({
  namespace: namespace("monitoring"),
  metrics: flag().optional().describe("Whether its Prometheus has the metrics of all pods and objects."),
  logs: mapping({ store: choice(["victoriaLogs", "loki"]).describe("The component that stores them.") })
    .optional()
    .describe("The logs of all pods."),
  issuer: text("the name of a ClusterIssuer", "cluster-ca", dnsName, 253)
    .optional()
    .describe("The ClusterIssuer for TLS between its components."),
  pages: list(
    mapping({
      name: choice(sharedPages).describe("The component."),
      url: text("a URL", "https://grafana.example.com", /^https?:\/\/\S+$/, 2048)
        .optional()
        .describe("Its public URL."),
      tls: flag().optional().describe("Whether its own port has TLS."),
    }),
    "pages",
  ).describe("Its UIs."),
});

/** What the stack that owns a cluster runs for the other stacks there, its tenants. */
export const offerSchema = mapping({
  stack: text("the name of a stack", "prod", /^[\w.-]+$/).describe("The stack that owns the cluster."),
  owner: label("an owner's ID", "shop-3f9a1c", 40).optional().describe("`quorum:owner` of its repository."),
  ingress: mapping({
    namespace: namespace("ingress"),
    className: text("the name of an IngressClass", "traefik", dnsName, 253).describe("Its IngressClass."),
    issuer: label("the name of a ClusterIssuer", "letsencrypt").optional().describe("Its ClusterIssuer."),
    dnsZones: list(hostname("example.com"), "DNS zones").optional().describe("The owner's `acme.dns.zones`."),
    wildcards: list(wildcard("*.preview.example.com"), "wildcards")
      .optional()
      .describe("The owner's `acme.dns.wildcards`."),
    httpPort: integer(1, 65_535, 8080).optional().describe("Its port for HTTP. Default: 80."),
    httpsPort: integer(1, 65_535, 8443).optional().describe("Its port for HTTPS. Default: 443."),
    addresses: hostAddresses.describe("With `hostPorts`, all addresses at which it answers."),
    publicAddresses: hostAddresses.describe("With `hostPorts`, the addresses for DNS records."),
    checkDns: flag().optional().describe("The owner's `acme.checkDns`. Default: true."),
    behindProxy: flag().optional().describe("Whether it has `trustedProxies`. Default: false."),
  })
    .optional()
    .describe("Its Traefik."),
  monitoring: offeredMonitoring.optional().describe("Its metrics, logs and dashboards."),
  storage: mapping({
    scratchClassName: text("the name of a StorageClass", "local-path-scratch", dnsName, 253)
      .optional()
      .describe("The class for restore drills, if the default one retains volumes."),
  })
    .optional()
    .describe("Its local volumes."),
  registry: mapping({ namespace: namespace("registry") })
    .optional()
    .describe("Its registry for built images."),
});
