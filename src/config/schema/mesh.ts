import { meshInstallation } from "./mesh-install.ts";
import {
  address,
  choice,
  dnsName,
  flag,
  hostname,
  hostnameOrWildcard,
  integer,
  label,
  list,
  mapping,
  named,
  subnet,
  text,
} from "./shapes.ts";
import { connections, outliers, retries } from "./traffic.ts";

const externalNameLength = 50;

const originate = mapping({
  plainPort: integer(1, 65535, 80)
    .default(80)
    .describe("Port at which callers send HTTP requests without TLS to their proxy, which uses TLS for the host."),
  sni: hostname("api.example.com")
    .optional()
    .describe("Server name (SNI) that is sent to the host and that its certificate must have. Default: host."),
});

/** An external host that services can call by its name here. */
export const external = mapping({
  host: hostnameOrWildcard("api.example.com")
    .optional()
    .describe('Its DNS name, or for https and tls `"*.example.com"` for every name below. Instead of address.'),
  address: address("an IPv4 address", "192.0.2.7").optional().describe("Its IPv4 address. Instead of host."),
  port: integer(1, 65535, 9997).describe("Port of the host."),
  protocol: choice(["http", "http2", "grpc", "https", "tls", "tcp"]).describe(
    "Protocol of the host. Requests with http, http2 and grpc support timeouts and retries, and appear in traces and metrics.",
  ),
  tls: originate
    .optional()
    .describe("TLS origination: the callers' proxies use TLS for the host, so callers send HTTP without TLS."),
  subnets: list(subnet("198.51.100.0/24"), "ranges")
    .min(1, { error: "one range or more; remove it to allow all addresses outside the cluster" })
    .optional()
    .describe("Address ranges of its DNS name, for the NetworkPolicies. Default: all addresses outside the cluster."),
  gateway: flag()
    .default(false)
    .describe("Whether requests go through the egress gateway, so that they come from few known pods."),
  timeoutMillis: integer(1, 3_600_000, 2000)
    .optional()
    .describe("Timeout of a request, including retries. Default: none."),
  retries: retries.optional().describe("Which failed requests are retried."),
  connections: connections.optional().describe("Limits on connections and requests."),
  outliers: outliers.optional().describe("Ejection of failing endpoints."),
});

/** Authentication of external requests with tokens of this issuer. */
export const jwt = mapping({
  issuer: text("the issuer, as in the `iss` claim", "https://id.example.com", /^\S+$/, 1024).describe(
    "Value of `iss` in the tokens.",
  ),
  jwksUri: text("an https URL", "https://id.example.com/keys", /^https:\/\/\S+$/, 1024)
    .optional()
    .describe("URL of the issuer's public keys. Instead of jwks."),
  jwks: text("a JSON Web Key Set", '{"keys": [ … ]}', /^\s*\{[^]*\}\s*$/, 65_536)
    .optional()
    .describe("The public keys themselves, as a JSON Web Key Set."),
  subnets: list(subnet("198.51.100.0/24"), "ranges")
    .min(1, { error: "one range or more; remove it to allow all addresses outside the cluster" })
    .optional()
    .describe("Address ranges of jwksUri, for istiod's NetworkPolicy. Default: all addresses outside the cluster."),
  audiences: list(text("an audience", "shop", /^[^\n]+$/, 255), "audiences")
    .default([])
    .describe("Accepted audiences of tokens. Default: any."),
  except: list(label("the name of a service", "metricsdemo", 50), "service names")
    .default([])
    .describe("Services that also accept requests without a token. Invalid tokens are rejected there too."),
});

/** The service mesh: its installation, authorization and external hosts. */
export const meshSchema = mapping({
  mode: choice(["off", "install", "existing"])
    .default("off")
    .describe("`install`: the stack installs Istio. `existing`: it uses the cluster's Istio."),
  ...meshInstallation,
  trustDomain: text("a trust domain", "cluster.local", dnsName, 253)
    .default("cluster.local")
    .describe("Trust domain of the mesh's identities; with mode existing, that of the existing mesh."),
  external: named(label("a name", "msgd", externalNameLength), external, "external hosts, by name")
    .default({})
    .describe("External hosts that services can call, by the name that they use in `calls`."),
  jwt: jwt
    .optional()
    .describe("Required tokens of external requests. Only the services in except accept requests without one."),
});
