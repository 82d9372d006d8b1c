import { describe, expect, it } from "vitest";
import { type ConnectionSettings, planConnections } from "../../../src/plan/connections/connections.ts";
import { within } from "../../../src/plan/calls/cluster-network.ts";
import { planNetworkPolicies } from "../../../src/plan/connections/network-policies.ts";
import { istioRoutes } from "../../../src/plan/mesh/routes/istio-routes.ts";
import { planTraffic, type TrafficInputs } from "../../../src/plan/mesh/traffic.ts";
import { connectionSettings } from "../connections/connection-settings.ts";
import { anExternal, aService, namespaces } from "./settings.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- Istio's objects are untyped here */
type Service = TrafficInputs["services"][string] & Partial<ConnectionSettings["services"][string]>;
interface Wanted {
  readonly services: Readonly<Record<string, Service>>;
  readonly jobs?: Readonly<Record<string, object>>;
  readonly external?: TrafficInputs["mesh"]["external"];
  readonly mode?: "install" | "existing" | "off";
  readonly controller?: "traefik" | "istio" | "existing";
  readonly jwt?: TrafficInputs["mesh"]["jwt"];
  readonly ingress?: Partial<TrafficInputs["ingress"]>;
}

function plan({ services, jobs = {}, external = {}, mode = "install", controller = "existing", jwt, ingress }: Wanted) {
  const mesh = { mode, trustDomain: "example.org", external, jwt };
  const whole = (one: object) => ({ calls: [], outbound: [], scrape: false, kind: "Deployment", volumes: {}, ...one });
  const settings = connectionSettings({
    services: Object.fromEntries(Object.entries(services).map(([name, one]) => [name, whole(one)])) as never,
    jobs: Object.fromEntries(Object.entries(jobs).map(([name, one]) => [name, whole(one)])),
    ingress: { controller, expose: { httpPort: 80, httpsPort: 443 }, ...ingress },
    mesh,
    namespaces,
  });
  const connections = planConnections(settings);
  const needs = {
    ...settings,
    mesh,
    namespaces,
    ingress: { controller, ...ingress },
    jobs,
  } as unknown as TrafficInputs;
  const traffic = planTraffic(connections, needs);
  return { traffic, connections, policies: planNetworkPolicies(connections, namespaces) };
}

function planned(expected: Wanted) {
  const { traffic, policies } = plan(expected);
  if (traffic === undefined) throw new Error("there is no mesh");
  const find = (kind: string, name: string): any =>
    [...traffic.authorization, ...traffic.reach, ...traffic.egress, ...traffic.edge, ...traffic.tokens].find(
      (one) => one.kind === kind && one.name === name,
    )?.spec;
  const network = (name: string) => policies.find((one) => one.name === name)?.spec;
  return { traffic, find, network };
}

const chain = {
  front: aService({ calls: ["svca"] }),
  svca: aService({ calls: [{ service: "svcb", methods: ["GET"], paths: ["/notify"] }] }),
  svcb: aService({ port: 8081, calls: ["msgd"] }),
};
const external = { msgd: anExternal() };
const principal = (account: string) => `example.org/ns/shop/sa/${account}`;

describe("without a mesh", () => {
  it("nothing is planned", () => {
    expect(plan({ services: { a: aService() }, mode: "off" }).traffic).toBeUndefined();
  });
});

describe("authorization", () => {
  it("admits exactly the declared callers, by certificate, and only for the declared requests", () => {
    const { find } = planned({ services: chain, external });
    expect(find("AuthorizationPolicy", "svcb")).toEqual({
      selector: { matchLabels: { app: "svcb" } },
      action: "ALLOW",
      rules: [
        {
          from: [{ source: { principals: [principal("svca")] } }],
          to: [{ operation: { ports: ["8081"], methods: ["GET"], paths: ["/notify"] } }],
        },
      ],
    });
    expect(find("AuthorizationPolicy", "svca").rules).toEqual([
      { from: [{ source: { principals: [principal("front")] } }], to: [{ operation: { ports: ["8080"] } }] },
    ]);
    expect(find("AuthorizationPolicy", "front").rules).toEqual([]);
  });

  it("denies the rest of the namespace after all allow rules, and requires mutual TLS", () => {
    const { traffic, find } = planned({ services: chain, external });
    expect(traffic.authorization.at(-1)).toMatchObject({ kind: "AuthorizationPolicy", name: "default-deny", spec: {} });
    expect(find("PeerAuthentication", "default")).toEqual({ mtls: { mode: "STRICT" } });
    expect(traffic.authorization.filter(({ kind }) => kind === "PeerAuthentication")).toHaveLength(1);
  });

  it("admits plain text from outside the mesh on that port only, without admitting other mesh clients", () => {
    const { find } = planned({
      services: { web: aService({ expose: { port: 80 } }), svca: aService({ calls: ["web"] }) },
    });
    expect(find("PeerAuthentication", "web")).toEqual({
      selector: { matchLabels: { app: "web" } },
      mtls: { mode: "STRICT" },
      portLevelMtls: { "8080": { mode: "PERMISSIVE" } },
    });
    expect(find("AuthorizationPolicy", "web").rules).toEqual([
      {
        from: [{ source: { principals: [principal("svca")] } }, { source: { notPrincipals: ["*"] } }],
        to: [{ operation: { ports: ["8080"] } }],
      },
    ]);
  });

  it.each([
    ["a controller's namespace", { controllerNamespace: "edge" }, ["edge"]],
    ["the namespace of the Gateway", { gateway: { namespace: "istio-ingress" } }, ["istio-ingress"]],
    ["both", { controllerNamespace: "edge", gateway: { namespace: "routes" } }, ["edge"]],
    ["a gateway on the hosts", { controllerNetwork: "outside", gateway: { namespace: "edge" } }, ["edge"]],
  ] as const)("admits the cluster's gateway by a certificate of its namespace: %s", (_, ingress, namespaces) => {
    const services = { web: aService({ ingress: { hostname: "a.example.com", path: "/" } }) };
    const { find } = planned({ services, mode: "existing", ingress });
    expect(find("AuthorizationPolicy", "web").rules).toEqual([
      {
        from: [{ source: { namespaces } }, { source: { notPrincipals: ["*"] } }],
        to: [{ operation: { ports: ["8080"] } }],
      },
    ]);
  });

  it("admits the mesh's gateway by its certificate, so that no plain text is accepted", () => {
    const ingress = { hostname: "shop.example.com", path: "/" };
    const { find } = planned({ services: { web: aService({ ingress }) }, controller: "istio" });
    expect(find("PeerAuthentication", "web")).toBeUndefined();
    expect(find("AuthorizationPolicy", "web").rules[0].from).toEqual([
      { source: { principals: ["example.org/ns/door/sa/istio-ingress"] } },
    ]);
  });

  it("identifies jobs by their ServiceAccounts, and has no policy for services outside the mesh", () => {
    const { find } = planned({
      services: { web: aService(), old: aService({ mesh: false }) },
      jobs: { tick: { call: "web/wake" } },
    });
    expect(find("AuthorizationPolicy", "web").rules[0].from).toEqual([{ source: { principals: [principal("tick")] } }]);
    expect(find("AuthorizationPolicy", "old")).toBeUndefined();
  });

  it("admits the same callers as the network policies", () => {
    const { find, network } = planned({ services: chain, external });
    for (const [callee, callers] of Object.entries({ svca: ["front"], svcb: ["svca"], front: [] })) {
      const peers = network(`service-${callee}`)?.ingress?.flatMap(({ from = [] }) => from) ?? [];
      expect(peers.map(({ podSelector }) => podSelector?.matchLabels?.["app"])).toEqual(callers);
      const principals = find("AuthorizationPolicy", callee).rules.flatMap(({ from }: any) =>
        from.flatMap(({ source }: any) => source.principals),
      );
      expect(principals).toEqual(callers.map(principal));
    }
  });
});

const reachOf = (find: (kind: string, name: string) => any, name: string) => {
  const { egress, outboundTrafficPolicy } = find("Sidecar", name);
  expect(outboundTrafficPolicy).toEqual({ mode: "REGISTRY_ONLY" });
  return (egress[0].hosts as string[]).filter((host) => !host.startsWith("kube-system/"));
};

describe("sidecars", () => {
  it("are scoped to the services that their service calls", () => {
    const { find } = planned({ services: chain, external });
    expect(reachOf(find, "front")).toEqual(["./svca.shop.svc.cluster.local"]);
    expect(reachOf(find, "svca")).toEqual(["./svcb.shop.svc.cluster.local"]);
    expect(reachOf(find, "svcb")).toEqual(["./msgd.external.quorum.internal"]);
    expect(reachOf(find, "default")).toEqual([]);
  });

  it("include per-version Services if the Gateway API uses them, and a StatefulSet's peers", () => {
    const { find } = planned({
      services: {
        svcb: aService({ versions: { "v0.1": {}, "v0.2": {} }, route: { api: "gateway", matches: [] } }),
        ledger: { ...aService({ calls: ["ledger"] }), kind: "StatefulSet" },
        front: aService({ calls: ["svcb"] }),
      },
    });
    const shop = (service: string) => `./${service}.shop.svc.cluster.local`;
    expect(reachOf(find, "front")).toEqual([shop("svcb-v0-1"), shop("svcb-v0-2"), shop("svcb")]);
    expect(reachOf(find, "ledger")).toEqual([shop("ledger-peers"), shop("ledger")]);
  });

  it("include named Services of other namespaces, and a whole namespace if its pods are selected by labels", () => {
    const calls = ["redis.data:6379", "mail.post", { namespace: "bank", labels: { app: "ledger" } }];
    const { find } = planned({ services: { web: aService({ calls }) } });
    expect(reachOf(find, "web")).toEqual([
      "bank/*",
      "data/redis.data.svc.cluster.local",
      "post/mail.post.svc.cluster.local",
    ]);
  });

  it("allow outbound ranges, each through a ServiceEntry that only its caller sees", () => {
    const outbound = [{ subnet: "198.51.100.0/24", port: 443, protocol: "TCP" as const }];
    const { traffic, find } = planned({ services: { web: { ...aService(), outbound }, other: aService() } });
    const entry = traffic.reach.find(({ kind }) => kind === "ServiceEntry");
    expect(entry?.spec).toMatchObject({
      addresses: ["198.51.100.0/24"],
      resolution: "NONE",
      ports: [{ number: 443, protocol: "TCP" }],
    });
    expect(reachOf(find, "web")).toEqual([`./${(entry?.spec["hosts"] as string[])[0] ?? ""}`]);
    expect(reachOf(find, "other")).toEqual([]);
  });
});

describe("a range that contains the cluster", () => {
  it("is allowed without the cluster's ranges, whose services would otherwise be called without TLS on that port", () => {
    const outbound = [{ subnet: "10.0.0.0/8", port: 8080, protocol: "TCP" as const }];
    const services = { web: { ...aService({ calls: ["svcb"] }), outbound }, svcb: aService() };
    const { traffic } = planned({ services });
    const passed = traffic.reach.find(({ kind }) => kind === "ServiceEntry")?.spec["addresses"] as string[];
    const holds = (address: string) => passed.some((range) => within(`${address}/32`, range));
    expect(["10.1.2.3", "10.243.255.255", "10.245.0.0", "10.95.0.1"].filter(holds)).toHaveLength(4);
    expect(["10.96.0.10", "10.244.1.2"].filter(holds)).toEqual([]);
  });
});

describe("external hosts", () => {
  it("are opened only for the callers that declare them, in the proxy and in the network", () => {
    const { find, network } = planned({ services: chain, external });
    expect(find("ServiceEntry", "msgd")).toEqual({
      hosts: ["msgd.external.quorum.internal"],
      addresses: ["192.0.2.7"],
      location: "MESH_EXTERNAL",
      ports: [{ number: 9997, name: "http-msgd", protocol: "HTTP" }],
      resolution: "STATIC",
      endpoints: [{ address: "192.0.2.7" }],
      exportTo: ["."],
    });
    const leave = (name: string) => JSON.stringify(network(`service-${name}`)?.egress);
    expect(leave("svcb")).toContain("192.0.2.7/32");
    for (const other of ["front", "svca"]) expect(leave(other)).not.toContain("192.0.2.7");
  });

  it("have TLS originated by the callers' proxies, and timeouts and retries if set", () => {
    const { find, network } = planned({
      services: { web: aService({ calls: ["api"] }) },
      external: {
        api: anExternal({
          address: undefined,
          host: "api.example.com",
          port: 443,
          tls: { plainPort: 80 },
          timeoutMillis: 2000,
          retries: { attempts: 1, perTryMillis: 800 },
          subnets: ["198.51.100.0/24"],
        }),
      },
    });
    expect(find("ServiceEntry", "api")).toMatchObject({
      hosts: ["api.example.com"],
      resolution: "DNS",
      ports: [{ number: 80, protocol: "HTTP", targetPort: 443 }],
    });
    expect(find("DestinationRule", "api").trafficPolicy).toEqual({
      tls: {
        mode: "SIMPLE",
        sni: "api.example.com",
        subjectAltNames: ["api.example.com"],
        caCertificates: "system",
      },
    });
    expect(find("VirtualService", "api").http[0]).toMatchObject({
      timeout: "2s",
      retries: { attempts: 1, perTryTimeout: "800ms" },
      route: [{ destination: { host: "api.example.com", port: { number: 80 } } }],
    });
    expect(JSON.stringify(network("service-web")?.egress)).toContain('"cidr":"198.51.100.0/24"');
    expect(network("service-web")?.egress?.map(({ ports }) => ports?.[0]?.port)).toContain(443);
  });

  it.each([true, false])("must present a certificate for the requested name (egress gateway %s)", (gateway) => {
    const tls = { plainPort: 8085, sni: "bank.example.com" };
    const { find } = planned({
      services: { web: aService({ calls: ["bank"] }) },
      external: { bank: anExternal({ port: 443, tls, gateway }) },
    });
    expect(find("DestinationRule", "bank").trafficPolicy.tls).toMatchObject({
      sni: "bank.example.com",
      subjectAltNames: ["bank.example.com"],
    });
  });
});

describe("wildcard external hosts", () => {
  it("are matched by the callers' own TLS, and called at the address that the callers resolved", () => {
    const { find, network } = planned({
      services: { feed: aService({ calls: ["google"] }) },
      external: { google: anExternal({ address: undefined, host: "*.googleapis.com", port: 443, protocol: "tls" }) },
    });
    expect(find("ServiceEntry", "google")).toMatchObject({
      hosts: ["*.googleapis.com"],
      ports: [{ number: 443, protocol: "TLS" }],
      resolution: "NONE",
    });
    expect(find("Sidecar", "feed").egress[0].hosts).toContain("./*.googleapis.com");
    expect(network("service-feed")?.egress?.map(({ ports }) => ports?.[0]?.port)).toContain(443);
  });
});

describe("session affinity", () => {
  it.each([
    ["internally by its address", {}, { useSourceIp: true }],
    [
      "externally by a cookie",
      { ingress: { hostname: "shop.example.com", path: "/" } },
      { httpCookie: { name: "quorum-affinity", path: "/", ttl: "600s" } },
    ],
  ])("identifies a client %s", (_, more, consistentHash) => {
    const services = { shop: aService({ affinitySeconds: 600, ...more }) };
    const { tables, visibleIn } = planned({ services, controller: "istio" }).traffic;
    const [rule] = tables.flatMap((table) => istioRoutes(table, visibleIn).destinations);
    expect(rule?.spec["trafficPolicy"]).toEqual({ loadBalancer: { consistentHash } });
  });
});

describe("the edge", () => {
  const ingress = (path: string, more: object = {}) => ({ hostname: "shop.example.com", path, ...more });
  const versions = { "v0.1": { weight: 90 }, "v0.2": { weight: 10 } };

  it("has one route for each hostname, longest paths first, with the same weights as inside", () => {
    const { traffic, find } = planned({
      services: {
        shop: aService({ ingress: ingress("/"), versions }),
        pay: aService({ ingress: ingress("/pay", { rewritePath: "/" }) }),
      },
      controller: "istio",
    });
    expect(traffic.visibleIn).toEqual([".", "door"]);
    const { hosts, gateways, exportTo, http } = find("VirtualService", "edge.shop.example.com");
    expect([hosts, gateways, exportTo]).toEqual([["shop.example.com"], ["door/quorum"], ["door"]]);
    expect(http.map(({ name, match, rewrite }: any) => [name, match, rewrite])).toEqual([
      ["pay-default-itself", [{ uri: { exact: "/pay" } }], { uri: "/" }],
      ["pay-default", [{ uri: { prefix: "/pay/" } }], { uri: "/" }],
      ["shop-default", [{ uri: { prefix: "/" } }], undefined],
    ]);
    expect(http[2].route.map(({ weight }: any) => weight)).toEqual([90, 10]);
  });

  it("translates internal path matches to the external paths that lead to them", () => {
    const { find } = planned({
      services: {
        pay: aService({
          ingress: ingress("/pay", { rewritePath: "/" }),
          versions,
          route: { api: "istio", matches: [{ headers: {}, path: { prefix: "/admin" }, to: "v0.2" }] },
        }),
      },
      controller: "istio",
    });
    const { http } = find("VirtualService", "edge.shop.example.com");
    expect(http.map(({ name, match, rewrite }: any) => [name, match, rewrite])).toEqual([
      ["pay-match-0", [{ uri: { prefix: "/pay/admin" } }], { uri: "/admin" }],
      ["pay-default-itself", [{ uri: { exact: "/pay" } }], { uri: "/" }],
      ["pay-default", [{ uri: { prefix: "/pay/" } }], { uri: "/" }],
    ]);
  });

  it("requires tokens on wildcard hostnames too, with any port in the request", () => {
    const { traffic } = planned({
      services: {
        tenants: aService({ ingress: ingress("/", { hostname: "*.example.com" }) }),
        shop: aService({ ingress: ingress("/") }),
      },
      controller: "istio",
      jwt: { issuer: "https://id.example.com", jwks: "{}", audiences: [], except: ["shop"] },
    });
    const { rules } = traffic.tokens[1]?.spec as any;
    expect(rules.map(({ to }: any) => to[0].operation)).toEqual([
      { notHosts: ["shop.example.com", "shop.example.com:*"], paths: ["/*"], notMethods: ["OPTIONS"] },
    ]);
  });

  it("requires tokens, except for services that opt out", () => {
    const { traffic, find } = planned({
      services: { shop: aService({ ingress: ingress("/") }), open: aService({ ingress: ingress("/open") }) },
      controller: "istio",
      jwt: {
        issuer: "https://id.example.com",
        jwksUri: "https://id.example.com/keys",
        audiences: ["shop"],
        except: ["open"],
      },
    });
    expect(traffic.tokens).toHaveLength(2);
    expect(find("RequestAuthentication", "edge")).toMatchObject({
      selector: { matchLabels: { istio: "istio-ingress" } },
      jwtRules: [{ issuer: "https://id.example.com", audiences: ["shop"] }],
    });
    const { action, rules } = traffic.tokens[1]?.spec as any;
    expect(action).toBe("DENY");
    expect(rules).toEqual([
      {
        from: [{ source: { notRequestPrincipals: ["*"] } }],
        to: [
          {
            operation: {
              hosts: ["shop.example.com", "shop.example.com:*"],
              paths: ["/*"],
              // Browsers use it for CORS preflight requests, which never carry a token.
              notMethods: ["OPTIONS"],
              notPaths: ["/open", "/open/*"],
            },
          },
        ],
      },
    ]);
  });
});
