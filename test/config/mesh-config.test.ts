import { describe, expect, it } from "vitest";
import { InputError } from "../../src/plan/util/problems.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

const base = runnableSections("dev");
const half = { "v0.1": { weight: 50 }, "v0.2": { weight: 50 } };
const versioned = { image: "app", versions: half };

interface Wanted {
  readonly services?: Readonly<Record<string, object>>;
  readonly jobs?: Readonly<Record<string, object>>;
  readonly mesh?: object;
  readonly more?: Sections;
}

function problems({ services = {}, jobs = {}, mesh = {}, more = {} }: Wanted, stack: Sections = base): string[] {
  const named = Object.entries(services).map(([name, one]) => [name, { role: "web", ...one }]);
  const sections = {
    ...stack,
    services: Object.fromEntries(named),
    jobs,
    mesh: { mode: "existing", ...mesh },
    ...more,
  } as Sections;
  try {
    parseConfig(sections);
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.problems.map(({ key, text }) => `${key} ${text}`);
  }
}

const svcb = (more: object): Wanted => ({ services: { svcb: { ...versioned, ...more } } });
const route = (more: object) => svcb({ route: more });
const external = (more: object): Wanted => ({
  mesh: { external: { msgd: { address: "192.0.2.7", port: 9997, protocol: "http", ...more } } },
});

const bank = { address: "192.0.2.8", port: 9998, protocol: "http" };
/** Services behind the mesh's ingress gateway. */
const edge = (
  ingresses: Readonly<Record<string, object>>,
  expose = {},
  more: Readonly<Record<string, object>> = {},
): Wanted => ({
  services: Object.fromEntries(
    Object.entries(ingresses).map(([name, one]) => [
      name,
      { image: "app", ingress: { hostname: "a.example.com", ...one }, ...more[name] },
    ]),
  ),
  mesh: { mode: "install" },
  more: { ingress: { controller: "istio", expose } },
});

describe("valid mesh settings", () => {
  it.each<[string, Wanted]>([
    ["versions whose weights cover all requests", svcb({})],
    ["the only version, without a weight", { services: { svcb: { image: "app", versions: { "v0.1": {} } } } }],
    [
      "a canary",
      svcb({ versions: { "v0.1": { weight: 100 }, "v0.2": {} }, canary: { to: "v0.2", steps: [10, 50, 100], at: 1 } }),
    ],
    [
      "a route table",
      route({
        timeoutMillis: 2000,
        retries: { attempts: 2, perTryMillis: 600 },
        matches: [{ headers: { "x-tester": { exact: "1" } }, to: "v0.2" }],
      }),
    ],
    [
      "locality weights, which need no outlier detection",
      route({ locality: { "eu/a": { "eu/a": 80, "eu/b": 20 }, us: { "*": 100 } } }),
    ],
    [
      "calls with methods and paths, of services and jobs",
      {
        services: {
          svcb: versioned,
          svca: { image: "app", calls: [{ service: "svcb", methods: ["GET"], paths: ["/notify*"] }] },
        },
        jobs: { tick: { image: "app", calls: [{ service: "svcb", paths: ["/x"] }] } },
      },
    ],
    [
      "an external host that a service calls",
      { ...external({}), services: { svcb: { ...versioned, calls: ["msgd"] } } },
    ],
    [
      "a service outside the mesh",
      { services: { old: { image: "app", mesh: false }, svca: { image: "app", calls: ["old"] } } },
    ],
    ["paths that its gateway rewrites", edge({ a: { path: "/pay", rewritePath: "/" } })],
    ["several hostnames, and a wildcard", edge({ a: { hostname: ["*.example.com", "example.com"] } })],
    [
      "two ports of one host",
      {
        mesh: {
          external: {
            a: { host: "x.example.com", port: 80, protocol: "http" },
            b: { host: "x.example.com", port: 81, protocol: "http" },
          },
        },
      },
    ],
    [
      "a wildcard host, with the callers' own TLS",
      { mesh: { external: { google: { host: "*.googleapis.com", port: 443, protocol: "tls" } } } },
    ],
    [
      "gateway hostnames that share a certificate",
      edge({
        a: { tls: { secretName: "wild", issuer: "letsencrypt" } },
        b: { hostname: "b.example.com", tls: { secretName: "wild", issuer: "letsencrypt" } },
      }),
    ],
  ])("%s", (_, expected) => {
    expect(problems(expected)).toEqual([]);
  });
});

describe("invalid mesh settings, reported by key", () => {
  it.each<[string, Wanted, string[]]>([
    [
      "weights that do not sum to 100",
      svcb({ versions: { "v0.1": { weight: 50 }, "v0.2": { weight: 49 } } }),
      [
        "quorum:services.svcb.versions has weights with a sum of 99 (v0.1 50, v0.2 49), but it must be 100; change one of them",
      ],
    ],
    [
      "match weights that do not sum to 100, and unknown versions",
      route({
        matches: [
          { methods: ["GET"], weights: { "v0.1": 1, "v0.3": 2 } },
          { path: { exact: "/x" }, to: "v0.9" },
        ],
      }),
      [
        'quorum:services.svcb.route.matches.0.weights.v0.3 is "v0.3", but the service has v0.1 and v0.2; did you mean v0.1?',
        "quorum:services.svcb.route.matches.0.weights have a sum of 3, but it must be 100; change one of them",
        'quorum:services.svcb.route.matches.1.to is "v0.9", but the service has v0.1 and v0.2; did you mean v0.1?',
      ],
    ],
    [
      "a canary without two versions",
      {
        services: {
          svcb: { image: "app", versions: { "v0.2": { weight: 100 } }, canary: { to: "v0.2", steps: [10], at: 1 } },
        },
      },
      ["quorum:services.svcb.canary is set, but v0.2 is its only version; add the old and the new one to versions"],
    ],
    [
      "a canary of an unknown version, beyond its last step, with decreasing steps",
      svcb({ versions: { "v0.1": { weight: 100 }, "v0.2": {} }, canary: { to: "v0.3", steps: [50, 10], at: 3 } }),
      [
        'quorum:services.svcb.canary.to is "v0.3", but the service has v0.1 and v0.2; did you mean v0.1?',
        "quorum:services.svcb.canary.at is 3, but there are 2 steps; set it to at most 2, or 0 for none",
        "quorum:services.svcb.canary.steps.1 is 10, but the previous step is 50, and steps must increase; order them",
      ],
    ],
    [
      "a weight on a version whose canary step sets it",
      svcb({
        versions: { "v0.1": { weight: 100 }, "v0.2": { weight: 0 } },
        canary: { to: "v0.2", steps: [10], at: 1 },
      }),
      ["quorum:services.svcb.versions.v0.2.weight is 0, but the step of the canary sets the weight of v0.2; remove it"],
    ],
    [
      "a canary whose old versions' weights do not sum to 100",
      svcb({
        versions: { "v0.1": { weight: 90 }, "v0.2": {} },
        canary: { to: "v0.2", steps: [10], at: 1 },
      }),
      [
        "quorum:services.svcb.versions has weights of the versions except v0.2 with a sum of 90 (v0.1 90), but it must be 100; change one of them",
      ],
    ],
    [
      "a call to an undeclared service",
      { services: { svca: { image: "app", calls: ["payments", { service: "msgb" }] }, msgd: { image: "app" } } },
      [
        'quorum:services.svca.calls.0 is "payments", but payments must be one of quorum:services; declare it in quorum:services, write payments.NAMESPACE for one in another namespace, or use outbound for what is outside the cluster',
        'quorum:services.svca.calls.1.service is "msgb", but msgb must be one of quorum:services; did you mean msgd?',
      ],
    ],
    [
      "a call to an undeclared host",
      { ...external({}), services: { svca: { image: "app", calls: ["msgg"] } } },
      [
        'quorum:services.svca.calls.0 is "msgg", but msgg must be one of quorum:services or quorum:mesh.external; did you mean msgd?',
      ],
    ],
    [
      "an external host without port or protocol",
      { mesh: { external: { msgd: { address: "192.0.2.7" } } } },
      [
        "quorum:mesh.external.msgd.port is missing, but it must be an integer from 1 to 65535; set it, for example to 9997",
        "quorum:mesh.external.msgd.protocol is missing, but it must be one of http, http2, grpc, https, tls, tcp; set it to one of them",
      ],
    ],
    [
      "an external host with neither host nor address, or with both",
      {
        mesh: {
          external: {
            a: { port: 80, protocol: "http" },
            b: { host: "b.example.com", address: "192.0.2.8", port: 80, protocol: "http" },
          },
        },
      },
      [
        "quorum:mesh.external.a.host is missing, but the host needs an address; set host to its DNS name or address to its IPv4 address",
        'quorum:mesh.external.b.address is "192.0.2.8", but host is set too; remove one of them',
      ],
    ],
    [
      "an external host inside the cluster",
      external({ address: "10.244.1.2" }),
      [
        'quorum:mesh.external.msgd.address is "10.244.1.2", but that is within the cluster\'s own 10.244.0.0/16; add the service to calls instead',
      ],
    ],
    [
      "one host under two names",
      {
        mesh: {
          external: {
            a: { host: "x.example.com", port: 80, protocol: "http" },
            b: { host: "x.example.com", port: 80, protocol: "http" },
            c: { host: "x.example.com", port: 81, protocol: "http", timeoutMillis: 1000 },
          },
        },
      },
      [
        'quorum:mesh.external.b.host is "x.example.com", but quorum:mesh.external.a is the same host; use one name for it',
        'quorum:mesh.external.c.host is "x.example.com", as that of quorum:mesh.external.a, and the settings of one would also apply to the other port; remove tls, gateway, timeoutMillis, retries, connections and outliers of both, or use outbound for one of them',
      ],
    ],
    [
      "hosts that a caller's proxy could not distinguish",
      {
        mesh: {
          external: {
            orders: { host: "orders.example.com", port: 5432, protocol: "tcp" },
            users: { host: "users.example.com", port: 5432, protocol: "tcp" },
            known: { address: "192.0.2.9", port: 5432, protocol: "tcp" },
            pay: { address: "192.0.2.7", port: 443, protocol: "http", tls: { sni: "pay.example.com" } },
          },
        },
        services: {
          svca: { image: "app", calls: ["orders", "known"] },
          svcb: { image: "app", calls: ["orders", "users"] },
          out: { image: "app", calls: ["users"], outbound: [{ subnet: "0.0.0.0/0", port: 5432 }] },
          shop: {
            image: "app",
            calls: ["pay"],
            outbound: [
              { subnet: "192.0.2.0/24", port: 80 },
              { subnet: "192.0.2.0/24", port: 443 },
            ],
          },
          old: { image: "app", mesh: false, calls: ["orders", "users"] },
        },
      },
      [
        "quorum:services.out.outbound.0 is 0.0.0.0/0 5432/TCP, but quorum:mesh.external.users, which it calls, has the same port, and with tcp a proxy would send both to one address; remove the call, as outbound also allows that host",
        "quorum:services.shop.outbound.0 is 192.0.2.0/24 80/TCP, but quorum:mesh.external.pay, which it calls, has the same port, and its requests would be sent without TLS; set another tls.plainPort there",
        'quorum:services.svcb.calls.1 is "users", but port 5432 is also that of quorum:mesh.external.orders, and with tcp a proxy would send both to one host; set address instead of host for one of them, or use outbound instead of calls for both',
      ],
    ],
    [
      "an external host with a service's name",
      { services: { msgd: { image: "app" } }, ...external({}) },
      [
        "quorum:mesh.external.msgd is a name that is not allowed; it must differ from the names of services, as calls uses both",
      ],
    ],
    [
      "HTTP settings for a protocol that proxies do not parse",
      external({ protocol: "tcp", timeoutMillis: 100, tls: { sni: "x.example.com" } }),
      [
        'quorum:mesh.external.msgd.tls is set, but protocol is "tcp"; set protocol to http, http2 or grpc, or remove tls',
        'quorum:mesh.external.msgd.timeoutMillis is set, but proxies cannot parse requests in "tcp"; remove it, or set protocol to http, http2 or grpc',
      ],
    ],
    [
      "a mirror to the version that gets all requests",
      {
        services: {
          svcb: { image: "app", versions: { "v0.1": { weight: 100 }, "v0.2": {} }, route: { mirror: { to: "v0.1" } } },
        },
      },
      [
        'quorum:services.svcb.route.mirror.to is "v0.1", but all requests already go there; use another version or remove mirror',
      ],
    ],
    [
      "retries that do not fit into the timeout",
      route({ timeoutMillis: 1000, retries: { attempts: 2, perTryMillis: 400 } }),
      [
        "quorum:services.svcb.route.retries.perTryMillis is 400, which with 3 attempts is 1200 ms, but timeoutMillis is 1000; reduce it to at most 333, or increase timeoutMillis",
      ],
    ],
    [
      "retries of a match that do not fit into the route's timeout",
      route({ timeoutMillis: 1000, matches: [{ methods: ["GET"], retries: { attempts: 3, perTryMillis: 300 } }] }),
      [
        "quorum:services.svcb.route.matches.0.retries.perTryMillis is 300, which with 4 attempts is 1200 ms, but timeoutMillis is 1000; reduce it to at most 250, or increase timeoutMillis",
      ],
    ],
    [
      "settings for disabled retries",
      route({ retries: { attempts: 0, on: ["5xx"] } }),
      ["quorum:services.svcb.route.retries.on is set, but attempts is 0, so there are no retries; remove it"],
    ],
    [
      "a catch-all match, an unreachable match, and one with two forms",
      route({
        matches: [
          { to: "v0.2" },
          { methods: ["GET", "POST"], to: "v0.1" },
          { methods: ["POST", "GET"] },
          { path: { exact: "/a", prefix: "/b" } },
          { headers: { x: { regex: "(?=a)" } } },
        ],
      }),
      [
        "quorum:services.svcb.route.matches.0 has neither headers nor path nor methods, so later matches and weights would have no effect; add a condition",
        "quorum:services.svcb.route.matches.2 matches the same requests as matches.1, which is first, so it would have no effect; remove it",
        "quorum:services.svcb.route.matches.3.path has exact and prefix, but it must have one of exact, prefix and regex; set one",
        'quorum:services.svcb.route.matches.4.headers.x.regex is "(?=a)", but RE2 supports neither lookarounds nor backreferences; remove them',
      ],
    ],
    [
      "locality weights that do not sum to 100, overlap, or have an invalid locality",
      {
        services: {
          svcb: { ...versioned, route: { locality: { eu: { "eu/a": 80, "eu/b": 19 }, "eu/a": { "*": 50, us: 50 } } } },
          svcc: { ...versioned, route: { locality: {} } },
        },
      },
      [
        "quorum:services.svcb.route.locality.eu has percentages with a sum of 99, but it must be 100; change one of them",
        "quorum:services.svcb.route.locality.eu/a.us overlaps with *; use localities that do not",
        "quorum:services.svcb.route.locality.eu/a overlaps with eu; use localities that do not",
        "quorum:services.svcc.route.locality is empty; add a locality of callers with its percentages, or remove it",
      ],
    ],
    [
      "a locality of the wrong shape",
      {
        services: {
          svcb: { ...versioned, route: { locality: "near" } },
          svcc: { ...versioned, route: { locality: { "eu//a": { eu: 100 } } } },
          svcd: { ...versioned, route: { locality: { eu: { eu: 0, us: 100 } } } },
        },
      },
      [
        'quorum:services.svcb.route.locality is "near", but it must be one of zone, region, none; set it to one of them',
        "quorum:services.svcc.route.locality.eu//a is a name that is not allowed; it must be region, region/zone or region/zone/subzone by the labels of hosts, with * as a wildcard at the end; set it, for example to eu-central/eu-central-1a",
        "quorum:services.svcd.route.locality.eu.eu is 0, but it must be an integer from 1 to 100; set it, for example to 80",
      ],
    ],
    [
      "a locality without failover",
      route({ locality: "zone" }),
      [
        'quorum:services.svcb.route.locality is "zone", but without outliers Istio cannot detect failed pods, and treats all localities equally; set quorum:services.svcb.route.outliers',
      ],
    ],
    [
      "what the Gateway API cannot express",
      route({
        api: "gateway",
        retries: { attempts: 1 },
        outliers: {},
        connections: { max: 1 },
        matches: [{ headers: { x: { prefix: "b" } } }, { path: { prefix: "/a" } }],
      }),
      [
        "quorum:services.svcb.route.retries is set, but the Gateway API's standard routes cannot express it; remove it, or remove api: gateway",
        "quorum:services.svcb.route.connections is set, but the Gateway API's standard routes cannot express it; remove it, or remove api: gateway",
        "quorum:services.svcb.route.outliers is set, but the Gateway API's standard routes cannot express it; remove it, or remove api: gateway",
        'quorum:services.svcb.route.matches.0.headers.x.prefix is "b", but the Gateway API only compares complete header values; use a regex, or remove api: gateway',
        'quorum:services.svcb.route.matches.1.path.prefix is "/a", but the Gateway API matches other paths with it, or in another order; use an exact path, or remove api: gateway',
      ],
    ],
    [
      "a wildcard host where a proxy needs the exact host",
      {
        mesh: {
          mode: "install",
          external: { google: { host: "*.googleapis.com", port: 443, protocol: "http", gateway: true } },
        },
      },
      [
        'quorum:mesh.external.google.host is "*.googleapis.com", but protocol is "http", and a wildcard needs the server name of the callers\' TLS; set protocol to https, or list each host',
        'quorum:mesh.external.google.gateway is true, but host is "*.googleapis.com", and the gateway cannot resolve a wildcard; remove it, or list each host',
      ],
    ],
    [
      "an order that the Gateway API would change",
      route({
        api: "gateway",
        matches: [
          { methods: ["GET"] },
          { path: { exact: "/a" } },
          { methods: ["POST"], headers: { x: { exact: "1" } } },
        ],
      }),
      [
        "quorum:services.svcb.route.matches.1 is more specific than matches.0, so the Gateway API would apply it first; move it before that, or remove api: gateway",
      ],
    ],
    [
      "versions of a workload that cannot be split",
      {
        services: {
          a: { ...versioned, kind: "StatefulSet" },
          b: { ...versioned, replicas: 1, volumes: { data: { mountPath: "/data", storageGiB: 1 } } },
        },
      },
      [
        "quorum:services.a.versions is set, but a StatefulSet can only have one version; use a Deployment, or a separate service for each version",
        "quorum:services.b.versions is set, but the service has volumes, which only one pod at a time can use; remove one of them",
      ],
    ],
    [
      "two objects with the same name",
      {
        services: {
          "svcb-v0-1": { image: "app" },
          svcb: versioned,
          svcc: { image: "app", versions: { "v0.1": { weight: 100 }, "v0-1": {} } },
          svcd: { image: "app", port: 80, servicePort: 80, expose: { port: 81 }, versions: { outside: {} } },
        },
      },
      [
        "quorum:services.svcb.versions.v0.1 is a name that is not allowed: its objects would have the name svcb-v0-1 (v0-1 for the version), like those of quorum:services.svcb-v0-1; rename one of them",
        "quorum:services.svcc.versions.v0.1 is a name that is not allowed: its objects would have the name svcc-v0-1 (v0-1 for the version), like those of quorum:services.svcc.versions.v0-1; rename one of them",
        "quorum:services.svcd.versions.outside is a name that is not allowed: its objects would have the name svcd-outside (outside for the version), like those of quorum:services.svcd; rename one of them",
      ],
    ],
    [
      "a version's unknown image, and a variable that it cannot set",
      svcb({ versions: { "v0.1": { weight: 100, image: "nothing" }, "v0.2": { env: { VERSION: "x" } } } }),
      [
        "quorum:services.svcb.versions.v0.2.env.VERSION is set, but another key sets it; remove it",
        'quorum:services.svcb.versions.v0.1.image is "nothing", but it must be one of quorum:images.builds (app), a name of data/images.yaml or an image with its tag or digest, such as postgres:18; add it there or use another',
      ],
    ],
    [
      "call restrictions that no proxy sees, and a caller without a certificate",
      {
        services: {
          old: { image: "app", mesh: false, calls: ["svcb"] },
          svcb: versioned,
          svca: {
            image: "app",
            calls: [
              { service: "old", methods: ["GET"] },
              { service: "raw", paths: ["/x"] },
            ],
          },
          raw: { image: "app", protocol: "tcp" },
        },
      },
      [
        'quorum:services.old.calls.0 is "svcb", which is in the mesh and requires mutual TLS, but quorum:services.old is outside it, as mesh is false; remove mesh, or set quorum:services.svcb.mesh to false too',
        "quorum:services.svca.calls.0 restricts requests to old, but old is outside the mesh, and NetworkPolicies cannot do that; write only its name",
        "quorum:services.svca.calls.1 restricts requests to raw, but its protocol is tcp; write only its name",
      ],
    ],
    [
      "call restrictions that nothing would enforce, or calls to the egress gateway without a certificate",
      {
        services: {
          old: { image: "app", mesh: false, calls: ["bank"] },
          svca: { image: "app", calls: [{ service: "bank", methods: ["GET"] }] },
        },
        jobs: { tick: { image: "app", mesh: false, calls: ["bank"] } },
        mesh: { mode: "install", external: { bank: { ...bank, gateway: true } } },
      },
      [
        'quorum:services.svca.calls.0.service is "bank", which is in quorum:mesh.external, but requests to external hosts cannot be restricted; write only its name',
        'quorum:services.old.calls.0 is "bank", which needs the egress gateway with mutual TLS, but quorum:services.old is outside the mesh, as mesh is false; remove mesh, or quorum:mesh.external.bank.gateway',
        'quorum:jobs.tick.calls.0 is "bank", which needs the egress gateway with mutual TLS, but quorum:jobs.tick is outside the mesh, as mesh is false; remove mesh, or quorum:mesh.external.bank.gateway',
      ],
    ],
    [
      "an egress gateway with an existing mesh",
      { mesh: { external: { bank: { ...bank, gateway: true }, shop: { ...bank, address: "192.0.2.9" } } } },
      [
        "quorum:mesh.external.bank.gateway is true, but quorum:mesh.mode is existing, which installs no gateway; remove it: callers connect to the host through their own proxies",
      ],
    ],
    [
      "subnets for keys that are never fetched, or that are inside the cluster",
      {
        mesh: {
          mode: "install",
          jwt: {
            issuer: "https://id.example.com",
            jwks: '{"keys": []}',
            subnets: ["198.51.100.0/24", "10.244.3.0/24"],
          },
        },
        more: { ingress: { controller: "istio" } },
      },
      [
        "quorum:mesh.jwt.subnets is set, but without jwksUri no keys are fetched; remove it",
        'quorum:mesh.jwt.subnets.1 is "10.244.3.0/24", but that is within the cluster\'s own 10.244.0.0/16; remove it',
      ],
    ],
    [
      "passwords that its gateway would not enforce",
      edge({ a: { basicAuth: { anna: "secret" } } }),
      [
        "quorum:services.a.ingress.basicAuth is set, but the mesh's gateway does not support basic authentication; remove it, require tokens with quorum:mesh.jwt, or set quorum:ingress.controller to traefik",
      ],
    ],
    [
      "one certificate from two issuers",
      edge({
        a: { tls: { secretName: "wild", issuer: "letsencrypt" } },
        b: { hostname: "b.example.com", tls: { secretName: "wild" } },
      }),
      [
        'quorum:services.b.ingress.tls.issuer is missing, but quorum:services.a has "letsencrypt" for the same Secret, wild; remove secretName, so that each has its own Secret',
      ],
    ],
    [
      "a TLS port other than the redirect's target",
      edge({ a: { tls: {} } }, { httpPort: 8080, httpsPort: 8443 }),
      [
        "quorum:services.a.ingress.tls is set, but requests without TLS are redirected to port 443, and quorum:ingress.expose.httpsPort is 8443; set that to 443",
      ],
    ],
    [
      "tokens without a gateway, without keys",
      { mesh: { jwt: { issuer: "https://id.example.com", except: ["missing"] } } },
      [
        "quorum:mesh.jwt is set, but external requests do not use a gateway of the mesh; set quorum:ingress.controller to istio, or remove it",
        "quorum:mesh.jwt.jwksUri is missing, but exactly one source of the issuer's keys is required; set jwksUri or jwks",
        'quorum:mesh.jwt.except.0 is "missing", but it must be one of quorum:services; remove it',
      ],
    ],
  ])("%s", (_, desired, expected) => {
    expect(problems(desired)).toEqual(expected);
  });

  it("routes, versions and hosts without a mesh: all are reported in one message", () => {
    const expected = {
      services: {
        svcb: { ...versioned, route: { timeoutMillis: 5 }, canary: { to: "v0.2", steps: [10], at: 0, judged: false } },
        svca: { image: "app", calls: [{ service: "svcb", methods: ["GET"] }] },
      },
      mesh: { mode: "off", external: { msgd: { address: "192.0.2.7", port: 1, protocol: "tcp" } } },
    };
    const reason =
      "is set, but it has no effect without a mesh, as quorum:mesh.mode is off; set that to install or existing, or remove this";
    const found = problems(expected);
    for (const field of ["versions", "canary", "route"])
      expect(found).toContain(`quorum:services.svcb.${field} ${reason}`);
    expect(found).toContain(
      "quorum:services.svca.calls.0 restricts requests to svcb, but quorum:mesh.mode is off, and NetworkPolicies cannot do that; write only its name",
    );
    expect(found).toContain(
      "quorum:mesh.external.msgd is set, but quorum:mesh.mode is off, so it has no effect; set that to install or existing, or use outbound of the services that call it",
    );
  });

  it("trace sampling defaults to 100% on local hosts, and to Istio's default elsewhere", () => {
    const drawn = (stack: Sections, telemetry = {}) =>
      parseConfig({ ...stack, services: {}, jobs: {}, mesh: { mode: "existing", telemetry } }).mesh.telemetry;
    expect(drawn(base)).toMatchObject({ samplingPercent: 100, accessLogs: "errors" });
    expect(drawn(runnableSections("prod"))).toMatchObject({ samplingPercent: 1 });
    expect(drawn(base, { samplingPercent: 0 })).toMatchObject({ samplingPercent: 0 });
  });

  it("local hosts have their own defaults for the build and the CNI directory", () => {
    const had = (stack: Sections, output = {}) =>
      parseConfig({ ...stack, services: {}, jobs: {}, mesh: { mode: "install", ...output } }).mesh;
    expect(had(base)).toMatchObject({ build: "stock", cni: { binDir: "/usr/lib/cni" } });
    expect(had(runnableSections("prod"))).toMatchObject({ build: "official", cni: { binDir: "/opt/cni/bin" } });
    expect(had(base, { build: "official", cni: { binDir: "/srv/cni" } })).toMatchObject({
      build: "official",
      cni: { binDir: "/srv/cni" },
    });
  });

  it("fault injection on non-local hosts, unless explicitly allowed", () => {
    const prod = runnableSections("prod");
    const own = (inProduction: boolean) => {
      const fault = { abort: { status: 503, percent: 1 }, inProduction };
      return problems({ services: { web: { image: "app", route: { fault } } } }, prod);
    };
    expect(own(true)).toEqual([]);
    expect(own(false)).toEqual([
      "quorum:services.web.route.fault is set, but hosts are not local, so it would affect real requests; remove it, or set quorum:services.web.route.fault.inProduction to true",
    ]);
  });

  it("malformed fields of a call, each by its own key", () => {
    expect(
      problems({
        services: {
          a: { image: "app", calls: ["B!", { service: "b", method: ["GET"], methods: ["FETCH"], paths: ["x"] }, 7] },
        },
      }),
    ).toEqual([
      'quorum:services.a.calls.0 is "B!", but it must be the name of a service, or of a Service in another namespace; set it, for example to svcb or redis.data:6379',
      'quorum:services.a.calls.1.methods.0 is "FETCH", but it must be one of GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS; set it to one of them',
      'quorum:services.a.calls.1.paths.0 is "x", but it must be a path that begins with /, with * as a wildcard at its start or end; set it, for example to /notify',
      "quorum:services.a.calls.1.method is not a known key; did you mean methods?",
      "quorum:services.a.calls.2 is 7, but it must be a mapping with service, methods, paths, namespace, labels, port; use key: value pairs",
    ]);
  });
});
