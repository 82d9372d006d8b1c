import { z } from "zod";
import { annotations, versionResources } from "./containers.ts";
import { pemCertificate } from "./remote-stores.ts";
import { expose } from "./services.ts";
import {
  aliases,
  allowed,
  integer,
  text,
  label,
  choice,
  flag,
  address,
  mapping,
  dnsName,
  fields,
  localName,
  subnet,
  hostname,
  list,
  named,
  anyText,
  wildcard,
} from "./shapes.ts";
import { dnsProviderNames } from "../../plan/enums/index.ts";

/** Whether the stack configures the whole cluster, or creates nothing outside its own namespaces. */
export const platformSchema = choice(["owned", "shared"]).default("owned");

/** Used as a label value and in names of the objects that store the stack's state. */
export const ownerSchema = label("an owner's ID", "shop-3f9a1c", 40);

export const namespacesSchema = mapping({
  apps: label("a namespace", "apps").default("apps").describe("Namespace of services and jobs."),
  appsBaseline: label("a namespace", "apps-baseline")
    .optional()
    .describe(
      "Namespace of workloads with podSecurity: baseline, created if there are any. Default: that of apps with -baseline.",
    ),
  appsPrivileged: label("a namespace", "apps-privileged")
    .optional()
    .describe(
      "Namespace of the services and jobs with podSecurity: privileged. Default: that of apps with -privileged.",
    ),
  monitoring: label("a namespace", "monitoring")
    .default("monitoring")
    .describe("Namespace of Prometheus, Alertmanager, Grafana and the other monitoring components."),
  agents: label("a namespace", "monitoring-agents")
    .default("monitoring-agents")
    .describe("Namespace of the agents on the nodes: node-exporter and the log collector."),
  ingress: label("a namespace", "ingress").default("ingress").describe("Namespace of the stack's ingress controller."),
  registry: label("a namespace", "registry").default("registry").describe("Namespace of the stack's registry."),
  ui: label("a namespace", "cluster-ui").default("cluster-ui").describe("Namespace of the cluster UI."),
  mesh: label("a namespace", "istio-system")
    .default("istio-system")
    .describe(
      "Namespace of istiod and of mesh-wide objects. With quorum:mesh.mode existing, that of the existing istiod.",
    ),
  meshAgents: label("a namespace", "istio-cni")
    .default("istio-cni")
    .describe("Namespace of Istio's agents on the nodes."),
});

const acmeDns = mapping({
  provider: choice(dnsProviderNames).describe("Host of the zones, by cert-manager's name."),
  token: text("the provider's secret", "{ secure: unset }", /\S/, 16_384).describe(
    "Secret that can change the zones: an API token, or what [the provider](docs/apps/certificates.md#providers) has instead.",
  ),
  zones: list(hostname("example.com"), "DNS zones")
    .min(1, { error: "one zone or more; add one, for example [example.com]" })
    .describe("Zones that the token can change. Other hostnames keep their HTTP-01 challenges."),
  // They cannot be secret, as each Challenge shows them.
  settings: named(anyText, text("a string", "eu-central-1", localName), "the provider's settings")
    .default({})
    .describe("Other fields of cert-manager's solver for the provider, such as `nameserver`."),
  wildcards: list(wildcard("*.preview.example.com"), "wildcards")
    .optional()
    .describe("Certificates that the stack's Traefik has for ephemeral stacks, which then order none. Default: none."),
});

export const ingressSchema = mapping({
  controller: choice(["traefik", "istio", "existing"])
    .default("existing")
    .describe(
      "Ingress controller that the stack installs; `istio` is a gateway of its mesh. `existing` uses the cluster's controller.",
    ),
  controllerNamespace: label("a namespace", "ingress-nginx")
    .optional()
    .describe(
      "Namespace of an existing controller, whose pods are then the only ones that can connect to services with `ingress`. Default: all namespaces.",
    ),
  controllerNetwork: choice(["pods", "outside"])
    .optional()
    .describe(
      "Source of an existing controller's connections: `outside` for a controller on its hosts' network, or for a cloud load balancer that connects to pods directly. Services with an ingress then accept connections from any address. Default: pods.",
    ),
  className: text("the name of an IngressClass", "nginx", dnsName, 253)
    .optional()
    .register(aliases, { names: ["ingressClassName"] })
    .describe(
      "IngressClass of every Ingress. Default: traefik with a controller of the stack, otherwise the cluster's default class.",
    ),
  migrateFrom: text("the name of an IngressClass", "nginx", dnsName, 253)
    .optional()
    .describe(
      "IngressClass of the controller that the stack's Traefik replaces. Both serve every service until you remove the key; see [docs/apps/ingress.md](docs/apps/ingress.md#migrate-from-ingress-nginx).",
    ),
  annotations: choice(["nginx"])
    .optional()
    .describe(
      "Annotations that an existing controller supports, which are needed for basicAuth and rewritePath. The stack's controllers support those of nginx. Default: none.",
    ),
  gateway: mapping({
    name: text("the name of a Gateway", "public", dnsName, 253).default("quorum").describe("Name of the Gateway."),
    namespace: label("a namespace", "ingress").optional().describe("Namespace of an existing controller's Gateway."),
    listeners: mapping({
      http: text("the name of a listener", "http", dnsName, 253).describe("Listener for HTTP."),
      https: text("the name of a listener", "https", dnsName, 253).describe("Listener for HTTPS."),
    })
      .optional()
      .describe(
        "Names of the Gateway's listeners. Default: routes attach to all listeners that accept them, so services with tls are also available without TLS.",
      ),
  })
    .prefault({})
    .describe(
      "Gateway of every HTTPRoute. With a controller of the stack, it is created in quorum:namespaces.apps; otherwise it must exist.",
    ),
  acme: mapping({
    email: text("an email address", "ops@example.com", /^[^\s@]+@[^\s@]+\.[^\s@]+$/, 254)
      .optional()
      .describe("Contact of the ACME account. Default: none."),
    issuer: label("the name of a ClusterIssuer", "letsencrypt")
      .default("letsencrypt")
      .describe("Name of the ClusterIssuer, for `tls.issuer`."),
    server: text("an HTTPS URL", "https://acme-staging-v02.api.letsencrypt.org/directory", /^https:\/\/\S+$/, 1024)
      .default("https://acme-v02.api.letsencrypt.org/directory")
      .describe("Directory of the ACME server."),
    caCertificate: pemCertificate
      .optional()
      .describe("CA of the ACME server's own certificate, if it is not a public one."),
    dns: acmeDns.optional().describe("Gets the certificates of your own zones by DNS-01 challenges. Default: none."),
    checkDns: flag()
      .optional()
      .describe(
        "With `hostPorts`, whether `up` resolves each hostname on this machine. For one that leads elsewhere, it prints the record to set, and waits for no certificate. Default: true from edition 4 on.",
      ),
    chart: text("a directory or an archive of the project", "vendor/cert-manager.tgz", localName)
      .optional()
      .describe("cert-manager's chart. Default: from its repository or, if that is unreachable, from its Go module."),
    values: fields.default({}).describe("Values of cert-manager's chart, merged over quorum's."),
  })
    .optional()
    .describe(
      "Installs cert-manager, and a ClusterIssuer that gets certificates by HTTP-01 challenges, or by those of `dns`. Default: neither.",
    ),
  replicas: integer(1, 100, 2).default(2).describe("Pods of the controller, unless it has `hostPorts`."),
  resources: versionResources
    .optional()
    .describe(
      "Requests and limits of the stack's Traefik. A limit leaves the request as it is. Default: requests of 50m and 128Mi, and [limits that follow the smallest host](docs/apps/resources.md#traefik).",
    ),
  gracePeriodSeconds: integer(20, 86_400, 600)
    .default(45)
    .describe(
      "Time from SIGTERM until a pod of the stack's controller is killed: open requests, such as uploads and WebSockets, can take that long.",
    ),
  compress: flag()
    .optional()
    .describe(
      "Whether the stack's Traefik compresses text, except for streams of events. Default: true from edition 6 on.",
    ),
  trustedProxies: z
    .array(subnet("173.245.48.0/20"), allowed("a list of IPv4 ranges", "[173.245.48.0/20]"))
    .optional()
    .describe(
      "Ranges of the proxies or load balancers in front of the stack's Traefik, which may pass on the client's address in `X-Forwarded-For` or by the PROXY protocol. Default: none.",
    ),
  expose: mapping({
    httpPort: integer(1, 65535, 80).default(80).describe("Port for HTTP."),
    httpsPort: integer(1, 65535, 443).default(443).describe("Port for HTTPS."),
    hostPorts: flag()
      .optional()
      .describe(
        "Whether Traefik runs on every node, at these ports of the host, instead of behind a load balancer. Default: false.",
      ),
    loadBalancerClass: text("a load balancer class", "metallb.io/metallb", /^[a-z0-9]([a-z0-9.\/-]*[a-z0-9])?$/)
      .optional()
      .describe("Class of the load balancer, if the cluster has several."),
    address: address("an IPv4 address", "192.0.2.80").optional().describe("Requested IP address of the load balancer."),
    annotations: annotations
      .optional()
      .describe("Annotations of its Service, which configure the load balancer of many clouds."),
  })
    .prefault({})
    .describe("Ports of the controller, and its Service of type LoadBalancer."),
});

export const uiSchema = mapping({
  headlamp: mapping({
    enabled: flag().default(false).describe("Whether the stack has Headlamp."),
    expose: expose.optional().describe("Exposes it outside the cluster with a Service of type LoadBalancer."),
  })
    .prefault({})
    .describe("Headlamp, a web UI for the cluster."),
});
