import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { asOfScrape, lastScrape } from "../../src/dashboards-ui/src/last-scrape.ts";
import { type Known, nodeState } from "../../src/dashboards-ui/src/map/node-state.ts";
import { measure } from "../../src/dashboards-ui/src/map/queries.ts";
import { edgeState, trafficOf } from "../../src/dashboards-ui/src/map/traffic.ts";
import { grpcFailures } from "../../src/plan/catalog/index.ts";
import { prometheusBinary } from "../data/dashboards/prometheus-process.ts";
import type { ScratchPrometheus } from "../data/dashboards/scratch-prometheus.ts";
import { manifestOf, mappedStack, postgresCluster } from "../plan/service-map/mapped-stack.ts";
import { hangMillis } from "../support/hang-timeout.ts";
import { isMissing } from "../support/missing-program.ts";
import { callOf, deployment, prometheusOf, responses, series } from "./map-series.ts";

const app = { image: "example.com/app:1", port: 8080 };
const nightly = { image: app.image, schedule: "0 3 * * *" };
const cronJobs = ["fresh", "fine", "broken", "lost", "held", "busy"];
const { config, map } = mappedStack(
  {
    services: {
      web: {
        ...app,
        ingress: { hostname: "shop.example.com" },
        calls: [
          "cart",
          "rpc",
          "db",
          "pay",
          "quiet",
          { service: "admin", methods: ["GET"] },
          { service: "files", methods: ["GET"] },
        ],
      },
      shop: { ...app, ingress: { hostname: "www.example.com" }, calls: ["admin"] },
      cart: { ...app, versions: { "v1.0": { weight: 50 }, v2: { weight: 50 }, v3: { weight: 0 } } },
      db: { image: "postgres:18", env: { POSTGRES_HOST_AUTH_METHOD: "trust" } },
      ...{ rpc: app, admin: app, files: app, quiet: app, off: app, absent: app },
    },
    jobs: {
      ...Object.fromEntries(cronJobs.map((name) => [name, nightly])),
      ...Object.fromEntries(["seed", "gone"].map((name) => [name, { image: app.image }])),
    },
    mesh: { mode: "install", external: { pay: { host: "pay.example.com", port: 8080, protocol: "http" } } },
    ingress: { controller: "istio" },
  },
  Object.fromEntries(["whole", "degraded", "down"].map((name) => [name, manifestOf(name, [postgresCluster(name, 3)])])),
);

const pods: Readonly<Record<string, readonly [ready: number, wanted: number]>> = {
  ...{ web: [2, 2], shop: [1, 2], db: [1, 1], rpc: [1, 1], admin: [1, 1], files: [1, 1], quiet: [1, 1], off: [0, 0] },
  ...{ "cart-v1-0": [2, 1], "cart-v2": [1, 1], "cart-v3": [0, 1] },
};

const cronJob = (cronjob: string, values: Readonly<Record<string, number>>): string[] =>
  Object.entries({ created: 1, spec_suspend: 0, status_active: 0, ...values }).map(([name, value]) =>
    series(`kube_cronjob_${name}`, { cronjob }, value),
  );
const run = (job_name: string, time: number, end: "complete" | "failed"): string[] => [
  ...["created", "status_start_time"].map((name) => series(`kube_job_${name}`, { job_name }, time)),
  series(`kube_job_${end}`, { job_name, condition: "true" }, 1),
];
const primary = (name: string, replicas: number): string[] => [
  series("cnpg_pg_replication_streaming_replicas", { pod: `${name}-1` }, replicas),
  series("cnpg_pg_replication_in_recovery", { pod: `${name}-1` }, 0),
];

const gauges = [
  ...Object.entries(pods).flatMap(([name, [ready, wanted]]) => deployment(name, ready, wanted)),
  series("pg_up", { job: "quorum-databases", service: "db" }, 0),
  ...cronJob("fresh", {}),
  ...cronJob("fine", { status_last_schedule_time: 100, status_last_successful_time: 110 }),
  ...cronJob("broken", { status_last_schedule_time: 300, status_last_successful_time: 110, status_active: 1 }),
  ...run("broken-29000000", 200, "failed"),
  series("kube_job_owner", { job_name: "broken-29000000", owner_kind: "CronJob", owner_name: "broken" }, 1),
  ...cronJob("lost", { status_last_schedule_time: 200, status_last_successful_time: 110 }),
  ...cronJob("held", { spec_suspend: 1 }),
  ...cronJob("busy", { status_last_schedule_time: 200, status_active: 1 }),
  ...run("seed-0123456789", 100, "complete"),
  ...run("seed-abcdef0123", 200, "failed"),
  ...run("seed-more", 300, "complete"),
  ...primary("whole", 2),
  ...primary("degraded", 1),
  // A single response, with which Envoy has created the counter.
  series("envoy_cluster_upstream_rq", { ...callOf("web", "admin"), response_code_class: "4xx" }, 1),
  series("source:requests:rate5m", { service: "shop", source: "traefik" }, 4),
  series("source:request_errors:rate5m", { service: "shop", source: "traefik" }, 1),
];
const counters = [
  ...responses({ ...callOf("istio-ingress", "web"), job: "istio-ingress", namespace: "ingress" }, { "2xx": 500 }),
  ...responses(callOf("web", "cart", "v1-0"), { "2xx": 700 }),
  ...responses(callOf("web", "cart-v2"), { "2xx": 280, "5xx": 20 }),
  ...responses(callOf("web", "rpc"), { "2xx": 100 * grpcFailures.length }),
  ...grpcFailures.map((code) => series(`envoy_cluster_grpc_${code}`, callOf("web", "rpc"), 50)),
  ...responses(callOf("web", "pay.example.com"), { "2xx": 90, "5xx": 10 }),
  ...responses(callOf("web", "quiet"), { "2xx": 0 }),
  ...responses(callOf("web", "admin"), { "2xx": 100 }),
  ...responses(callOf("web", "files"), { "2xx": 100, "4xx": 100 }),
  ...responses(callOf("shop", "admin"), { "2xx": 100, "4xx": 100 }),
  series("envoy_http_rbac", { job: "istio-proxy", pod: "admin-pod", authz_enforce_result: "denied" }, 5),
  series("envoy_http_rbac", { job: "istio-proxy", pod: "files-pod", authz_enforce_result: "denied" }, 0),
  series("envoy_http_rbac", { job: "istio-proxy", pod: "files-pod", authz_enforce_result: "allowed" }, 5),
];

describe.skipIf(isMissing(prometheusBinary))("the map, with a real Prometheus and the shipped rules,", () => {
  let prometheus: ScratchPrometheus;
  let known: Known;
  afterAll(() => prometheus.stop());
  beforeAll(async () => {
    prometheus = await prometheusOf(config, { gauges, counters });
    const ask = async (query: string) => {
      const response = await fetch(`${prometheus.api.url}/api/v1/query?query=${encodeURIComponent(query)}`);
      expect(response.status, query).toBe(200);
      const { data } = (await response.json()) as {
        data: { result: { metric: Record<string, string>; value: [number, string] }[] };
      };
      return data.result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
    };
    // This is the last rule that the map needs, so the others have been evaluated with the scraped series too.
    await vi.waitUntil(async () => (await ask("count_over_time(database:up:max[1h]) > 1")).length > 0, hangMillis);
    const [scrape] = await ask(lastScrape);
    // Neighbouring queries see different scrapes, as they can in a browser. No ratio may depend on that.
    let asked = 0;
    const askUnevenly = (query: string) => sleep(1500 * (asked++ % 2)).then(() => ask(query));
    const measured = await measure(askUnevenly, (metric) => ask(asOfScrape(metric, scrape?.value ?? 0)));
    const workloads = Object.entries(pods).map(([name, [ready, wanted]]) => {
      return { kind: "Deployment", namespace: "apps", name, ready, wanted };
    });
    const failing = {
      namespace: "apps",
      requests: { perSecond: 2, errors: 0.5 },
      checks: [{ isUp: false, isPublic: true }],
    };
    const services = ["web", "off"].map((name) => ({ ...failing, name }));
    known = { workloads, services, measured, traffic: trafficOf(map, measured) };
  });

  const stateOf = (name: string, from: Known | undefined) =>
    map.nodes.filter((node) => node.name === name).map((node) => nodeState(node, from))[0];

  test.each([
    ["rpc", "good", "1 of 1 ready"],
    ["shop", "warning", "1 of 2 ready"],
    ["cart", "bad", "2 of 3 ready"],
    ["web", "bad", "public URL fails; 2.0/s, 50% errors; 2 of 2 ready"],
    ["db", "bad", "login check fails; 1 of 1 ready"],
    ["admin", "warning", "refused calls; 1 of 1 ready"],
    ["files", "good", "1 of 1 ready"],
    ["off", "idle", "paused"],
    ["absent", "unknown", "state unknown"],
    ["pay", "unknown", "not checked"],
    ["fresh", "idle", "not run yet"],
    ["fine", "good", "last run succeeded"],
    ["broken", "bad", "last run failed"],
    ["lost", "warning", "last run unfinished"],
    ["held", "idle", "suspended"],
    ["busy", "good", "running"],
    ["seed", "bad", "failed"],
    ["gone", "unknown", "no run found"],
    ["whole", "good", "3 of 3 instances"],
    ["degraded", "warning", "2 of 3 instances"],
    ["down", "bad", "0 of 3 instances"],
  ])("shows %s as %s: %s", (name, level, findings) => {
    expect(stateOf(name, known)).toMatchObject({ level, findings: findings.split("; ") });
  });

  test.each([
    ["visitors", "services.web", "good", /^\S+\/s · 48 ms, 0% errors$/],
    ["visitors", "services.shop", "bad", /^4.0\/s, 25% errors$/],
    ["services.web", "services.cart", "good", /, 2% errors$/],
    ["services.web", "services.rpc", "bad", /, 50% errors$/],
    ["services.web", "mesh.external.pay", "bad", /, 10% errors$/],
    ["services.web", "services.quiet", "good", /^no requests$/],
    ["services.web", "services.db", "unknown", /^not measured$/],
    ["services.web", "services.admin", "bad", /, 0% errors, probably refused$/],
    // This callee has refused nothing, and the next caller may send any request.
    ["services.web", "services.files", "good", /, 0% errors$/],
    ["services.shop", "services.admin", "good", /, 0% errors$/],
  ])("shows the edge from %s to %s as %s: %s", (from, to, level, lines) => {
    const edges = map.edges.filter((edge) => edge.from === from && edge.to === to);
    const states = edges.map((edge) => edgeState(edge, known.traffic));
    expect(states.map((state) => [state.level, state.lines.join(", ")])).toEqual([
      [level, expect.stringMatching(lines)],
    ]);
  });

  test("gives each version its share of the calls, not its weight", () => {
    expect(stateOf("cart", known)?.versions).toEqual([
      { name: "v1.0", share: "70%", pods: "1 of 1 ready" },
      { name: "v2", share: "30%", pods: "1 of 1 ready" },
      { name: "v3", share: "0%", pods: "0 of 1 ready" },
    ]);
  });

  test("claims nothing without an answer of Prometheus", () => {
    const states = map.nodes.filter(({ kind }) => kind !== "visitors").map((node) => nodeState(node, undefined));
    expect(new Set(states.map(({ level }) => level))).toEqual(new Set(["unknown"]));
    expect(stateOf("cart", undefined)?.versions[0]).toEqual({ name: "v1.0", share: "", pods: "state unknown" });
  });
});
