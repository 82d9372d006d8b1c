import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  type Canary,
  errorPercentQuery,
  metricQueries,
  metricsOf,
  evaluateCanary,
  analyzedCanaries,
  livePercent,
  needsAnalysis,
  numberOf,
} from "../../../src/plan/mesh/routes/canary.ts";
import { gatewayRoute } from "../../../src/plan/mesh/routes/gateway-routes.ts";
import { istioRoutes } from "../../../src/plan/mesh/routes/istio-routes.ts";
import { planRoutes } from "../../../src/plan/mesh/routes/routes.ts";
import type { TrafficService } from "../../../src/plan/mesh/routes/traffic-settings.ts";
import { aCanary, aRoute, aService, namespace } from "./settings.ts";

const versions = { "v0.1": { weight: 100 }, "v0.2": {} };
const staged = (at: number, more: Partial<TrafficService> = {}) =>
  aService({ versions, canary: aCanary({ at }), ...more });
const canaryOf = (service: TrafficService): Canary => {
  const [canary] = analyzedCanaries({ svcb: service });
  if (canary === undefined) throw new Error("there is no canary");
  return canary;
};

/** The route that the cluster would have after an `up` of a service. */
function liveRoute(service: TrafficService) {
  const [table] = planRoutes({ svcb: service }, namespace);
  if (table === undefined) throw new Error("there is no table");
  return table.api === "gateway" ? gatewayRoute(table) : istioRoutes(table).route;
}

describe("analyzedCanaries", () => {
  it("are the canaries to analyze, each with the route that shows its current step", () => {
    const services = {
      svcb: staged(1),
      gate: staged(1, { route: aRoute({ api: "gateway" }) }),
      free: staged(1, { canary: aCanary({ judged: false }) }),
      plain: aService(),
    };
    expect(analyzedCanaries(services).map(({ service, route }) => [service, route.kind, route.name])).toEqual([
      ["svcb", "VirtualService", "svcb"],
      ["gate", "HTTPRoute", "gate.mesh"],
    ]);
  });
});

describe.each(["istio", "gateway"] as const)("the live traffic share, with %s", (api) => {
  it("is the share that an up of any step has set", async () => {
    const matches = [{ headers: { "x-tester": { exact: "yes" } }, to: "v0.2" }];
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 3 }), fc.boolean(), (at, testers) => {
        const service = staged(at, { route: aRoute({ api, matches: testers ? matches : [] }) });
        expect(livePercent(canaryOf(service), liveRoute(service))).toBe([0, 10, 50, 100][at]);
      }),
    );
  });

  it("is 0 while there is no route", () => {
    expect(livePercent(canaryOf(staged(1, { route: aRoute({ api }) })), undefined)).toBe(0);
  });
});

it("an API server's default match does not hide a Gateway API route's share", () => {
  const service = staged(2, { route: aRoute({ api: "gateway" }) });
  const live = structuredClone(liveRoute(service)) as unknown as { spec: { rules: { matches?: unknown }[] } };
  for (const rule of live.spec.rules) rule.matches = [{ path: { type: "PathPrefix", value: "/" } }];
  expect(livePercent(canaryOf(service), live)).toBe(50);
});

describe("a step", () => {
  it.each([
    [0, 0, false],
    [1, 0, false],
    [1, 10, false],
    [2, 10, true],
    [3, 50, true],
    [2, 100, false],
    [0, 50, false],
  ])("to %i from a share of %i is analyzed: %s", (at, now, judged) => {
    expect(needsAnalysis(canaryOf(staged(at)), now)).toBe(judged);
  });
});

const figures = (requests: number, errorPercent: number, p95Seconds?: number) => ({
  requests,
  errorPercent,
  p95Seconds,
});

describe("judge", () => {
  const canary = canaryOf(staged(2));

  it("proceeds if the new version is no worse, and reports the numbers", () => {
    expect(evaluateCanary(canary, 10, { new: figures(60, 0.5, 0.11), old: figures(540, 0.2, 0.1) })).toEqual({
      allowed: true,
      lines: [
        "canary svcb v0.2 from 10 % to 50 %: continues, as its metrics are as good",
        "  v0.2: 60 requests, 0.5 % failed, 95 % within 110 ms",
        "  the others: 540 requests, 0.2 % failed, 95 % within 100 ms",
        "  over the last 5 min",
      ],
    });
  });

  it.each<[string, ReturnType<typeof figures>, ReturnType<typeof figures>, string]>([
    [
      "has more errors",
      figures(100, 3, 0.1),
      figures(900, 0.5, 0.1),
      "v0.2 has an error rate that is more than 1 percentage points higher",
    ],
    ["is slower", figures(100, 0, 0.2), figures(900, 0, 0.1), "v0.2 is more than 25 % slower"],
    [
      "has too few requests",
      figures(3, 0, 0.1),
      figures(900, 0, 0.1),
      "v0.2 had 3 requests, but at least 50 are needed",
    ],
    [
      "has no baseline",
      figures(100, 0, 0.1),
      figures(0, 0),
      "the other versions had 0 requests, but at least 50 are needed",
    ],
  ])("rejects a version that %s", (_, fresh, old, reason) => {
    const { allowed, lines } = evaluateCanary(canary, 10, { new: fresh, old });
    expect([allowed, lines[0]]).toEqual([false, `canary svcb v0.2 from 10 % to 50 %: refused, as ${reason}`]);
    expect(lines).toHaveLength(4);
  });

  it("reports all reasons at once", () => {
    const { lines } = evaluateCanary(canary, 10, { new: figures(1, 100, 9), old: figures(2, 0, 0.1) });
    expect(lines[0]?.split("; ")).toHaveLength(4);
  });

  it("ignores negligible differences and missing latency data", () => {
    expect(evaluateCanary(canary, 10, { new: figures(100, 0, 0.009), old: figures(100, 0, 0.004) }).allowed).toBe(true);
    expect(evaluateCanary(canary, 10, { new: figures(100, 0), old: figures(100, 0, 0.1) }).allowed).toBe(true);
  });

  it("never rejects a version for being better", async () => {
    const any = fc.record({
      requests: fc.integer({ min: 50, max: 10_000 }),
      errorPercent: fc.double({ min: 0, max: 100, noNaN: true }),
      p95Seconds: fc.double({ min: 0, max: 10, noNaN: true }),
    });
    await fc.assert(
      fc.property(any, any, (a, b) => {
        const better = {
          requests: a.requests,
          errorPercent: Math.min(a.errorPercent, b.errorPercent),
          p95Seconds: Math.min(a.p95Seconds, b.p95Seconds),
        };
        expect(evaluateCanary(canary, 10, { new: better, old: b }).allowed).toBe(true);
      }),
    );
  });
});

describe("metrics", () => {
  it("come from instant queries; non-numeric results count as missing", () => {
    const answer = (value: string) => ({ data: { result: [{ value: [1, value] }] } });
    expect(numberOf(answer("12.5"))).toBe(12.5);
    for (const none of [answer("NaN"), answer("+Inf"), { data: { result: [] } }, {}])
      expect(numberOf(none)).toBeUndefined();
    expect(metricsOf(200, 1.5, 0.2)).toEqual({ requests: 200, errorPercent: 1.5, p95Seconds: 0.2 });
    expect(metricsOf(undefined, undefined, undefined)).toEqual({ requests: 0, errorPercent: 0, p95Seconds: undefined });
  });

  it("are queried by version, from Istio's counters or the application's", () => {
    const canary = canaryOf(staged(2));
    expect(errorPercentQuery(metricQueries(canary, "apps", "app", "new"))).toBe(
      '100 * sum(increase(application_api{namespace="apps", service="svcb", version!="", version="v0.2", response=~"5.."}[5m])) / sum(increase(application_api{namespace="apps", service="svcb", version!="", version="v0.2"}[5m]))',
    );
    expect(metricQueries(canary, "apps", "istio", "old").requests).toBe(
      'sum(increase(istio_requests_total{reporter="destination", destination_workload_namespace="apps", destination_app="svcb", destination_version!="v0.2"}[5m]))',
    );
  });
});
