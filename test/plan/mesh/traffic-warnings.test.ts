import { describe, expect, it } from "vitest";
import { istioRoutes } from "../../../src/plan/mesh/routes/istio-routes.ts";
import { planRoutes } from "../../../src/plan/mesh/routes/routes.ts";
import { trafficWarnings } from "../../../src/plan/mesh/routes/traffic-warnings.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { runnableSections, type Sections } from "../../support/stack-sections.ts";

const configOf = (svcb: object, more: Sections = {}) =>
  parseConfig({
    ...runnableSections("dev"),
    jobs: {},
    services: { svcb: { image: "app", port: 8080, ...svcb } },
    mesh: { mode: "install" },
    ...more,
  });
const key = "quorum:services.svcb";
const msgd = { address: "192.0.2.7", port: 9997, protocol: "http", connections: { retries: 0 } };
const regex = { route: { matches: [{ path: { regex: "/v[0-9]+" } }] } };
const moved = { ingress: { hostname: "a.example.com", path: "/pay", rewritePath: "/" } };

describe("traffic settings that are accepted but do not work as written", () => {
  it.each<[string, object, Sections, string[]]>([
    [
      "limits of 0, which Istio interprets differently",
      { route: { retries: { attempts: 1, budget: { min: 0 } }, connections: { retries: 0 } } },
      { mesh: { mode: "install", external: { msgd } } },
      [
        `${key}.route.connections.retries is 0, which Istio treats as unlimited; for no retries set ${key}.route.retries.attempts to 0, otherwise remove it`,
        `${key}.route.retries.budget.min is 0, which Istio treats as its default, 3; for no retries set ${key}.route.retries.attempts to 0, otherwise set it to at least 1`,
        "quorum:mesh.external.msgd.connections.retries is 0, which Istio treats as unlimited; for no retries set quorum:mesh.external.msgd.retries.attempts to 0, otherwise remove it",
      ],
    ],
    [
      "a budget for some requests of a service",
      { route: { matches: [{ methods: ["GET"], retries: { attempts: 1, budget: {} } }] } },
      {},
      [
        `${key}.route.matches.0.retries.budget is set, but a budget applies to all requests of a service, so this one has no effect; set ${key}.route.retries.budget`,
      ],
    ],
    [
      "session affinity with the Gateway API",
      { affinitySeconds: 60, route: { api: "gateway" } },
      {},
      [
        `${key}.affinitySeconds is 60, but the Gateway API's standard routes cannot express it, so in the mesh it has no effect; remove ${key}.route.api`,
      ],
    ],
    [
      "session affinity across two versions",
      { affinitySeconds: 60, versions: { a: { weight: 50 }, b: { weight: 50 } } },
      {},
      [
        `${key}.affinitySeconds is 60, but each request selects one of several versions at random, so clients change pods; select the version by a header in ${key}.route.matches`,
      ],
    ],
    [
      "a fault that is meant to test a timeout",
      { route: { timeoutMillis: 1000, fault: { delay: { millis: 5000, percent: 100 } } } },
      {},
      [
        `${key}.route.fault turns off timeoutMillis for the requests that it affects, so it does not test them; put the fault on a service that this one calls`,
      ],
    ],
    [
      "a pattern for paths that the mesh's gateway rewrites",
      { ...regex, ...moved },
      { ingress: { controller: "istio" } },
      [
        `${key}.route.matches.0.path.regex is "/v[0-9]+", but ${key}.ingress.rewritePath changes the paths of external requests, so none of them matches; use exact or prefix instead, which are adapted`,
      ],
    ],
    [
      "a pattern for the requests of a controller outside the mesh",
      { ...regex, ...moved },
      { ingress: { controller: "traefik" } },
      [
        `${key}.route sets matches, without effect for the clients of ${key}.ingress, which have no proxy; set quorum:ingress.controller: istio`,
      ],
    ],
    ["no warning for a pattern if paths are not rewritten", regex, { ingress: { controller: "istio" } }, []],
    [
      "a service with an unknown protocol",
      { image: "mailhog/mailhog:v1" },
      {},
      [
        `${key}.protocol is missing, so the mesh assumes that mailhog/mailhog:v1 uses HTTP, and other protocols would fail; set it to http, grpc or tcp`,
      ],
    ],
    ["no warning for a service with an HTTP probe", { probes: { path: "/health" } }, {}, []],
    ["no warning for a known image", { image: "redis:8", port: undefined }, {}, []],
    [
      "a cluster whose members might need additional ports",
      { protocol: "tcp", kind: "StatefulSet", replicas: 3 },
      {},
      [
        `${key}.ports is missing, but in the mesh the pods of app can only connect to each other at listed ports; list the ports of its cluster, and its main port`,
      ],
    ],
    [
      "no warning for a cluster that lists them",
      { protocol: "tcp", kind: "StatefulSet", replicas: 3, ports: { a: 8080 } },
      {},
      [],
    ],
  ])("%s", (_, svcb, more, warnings) => {
    expect(trafficWarnings(configOf(svcb, more))).toEqual(warnings);
  });

  it("are rendered as before", () => {
    const { services } = configOf({
      route: {
        connections: { retries: 0 },
        matches: [{ methods: ["GET"], retries: { attempts: 1, budget: { percent: 5 } } }],
      },
    });
    const [table] = planRoutes(services, "apps");
    if (table === undefined) throw new Error("no table");
    const { destinations, route } = istioRoutes(table);
    const policies = destinations.map(({ spec }) => spec["trafficPolicy"]);
    expect(policies).toEqual([{ connectionPool: { http: { maxRetries: 0 } } }]);
    const [first] = route?.spec["http"] as { retries: object }[];
    expect(first?.retries).toEqual({ attempts: 1, retryOn: "connect-failure,refused-stream,unavailable,cancelled" });
  });
});
