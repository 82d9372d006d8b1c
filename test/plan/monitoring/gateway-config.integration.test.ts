import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { gatewayConfig, type GatewaySettings } from "../../../src/plan/monitoring/logs/gateway-config.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { missingOnPage, seriesOf } from "../../data/rules/other-programs.ts";
import { collector, RunningGateway } from "./running-gateway.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { isMissing } from "../../support/missing-program.ts";

const all: GatewaySettings = { zipkin: true, loki: true, samplePercent: 100, redact: [], memoryMiB: 200 };

describe.skipIf(isMissing(collector))("the Collector", () => {
  const check = (settings: Partial<GatewaySettings>) => {
    const file = join(temporaryDirectory(), "config.yaml");
    writeFileSync(file, gatewayConfig({ ...all, ...settings }));
    return execFileSync(collector, ["validate", "--config", file], { stdio: "pipe", encoding: "utf8" });
  };

  test.each<Partial<GatewaySettings>>([
    {},
    { loki: false },
    { zipkin: false },
    { samplePercent: 0 },
    { metrics: { replicas: 2, healthPaths: ["/status"] } },
    { zipkin: false, loki: false, metrics: { healthPaths: [] } },
    { redact: ['"\\$1"', "a{2}"] },
  ])("accepts the configuration of %o", (settings) => {
    expect(check(settings)).toBe("");
  });

  test("rejects an invalid configuration", () => {
    expect(() => check({ samplePercent: -1 })).toThrow(/sampling rate is negative/);
  });
});

describe.skipIf(isMissing(collector))("the running gateway", () => {
  let gateway: RunningGateway;
  beforeEach(() => {
    gateway = new RunningGateway();
  });
  afterEach(() => gateway.end());

  const traceId = "0af7651916cd43dd8448eb211c80319c";
  const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });
  const traces = (ids: readonly string[] = [traceId]) => ({
    resourceSpans: [
      {
        resource: {
          attributes: [
            text("service.name", "shop"),
            text("k8s.pod.name", "shop-1"),
            text("k8s.namespace.name", "apps"),
          ],
        },
        scopeSpans: [
          {
            spans: ids.map((id) => ({
              traceId: id,
              spanId: "b7ad6b7169203331",
              name: "GET /orders?token=abcdef",
              status: { code: 2, message: "password=hunter2" },
              kind: 2,
              startTimeUnixNano: "1795403425266000000",
              endTimeUnixNano: "1795403425290505747",
              attributes: [
                text("url.full", "http://db/orders?token=abcdef&page=2"),
                text("http.request.header.authorization", "Bearer 0123456789abcdef0123"),
                text("customer", "cust-12345678"),
                text("http.route", "/orders"),
              ],
              events: [
                {
                  timeUnixNano: "1795403425270000000",
                  name: "exception",
                  attributes: [text("exception.message", "no sign-in with password=hunter2")],
                },
              ],
            })),
          },
        ],
      },
    ],
  });

  test("delivers a span to Zipkin with its origin, and without its secrets", async () => {
    await gateway.start({ redact: ["cust-[0-9]{8}"] });
    expect(await gateway.send("traces", traces())).toBe(200);
    await vi.waitUntil(() => gateway.spans.length > 0, hangMillis);
    const [span] = gateway.spans;
    expect(span).toMatchObject({
      traceId,
      id: "b7ad6b7169203331",
      kind: "SERVER",
      // Zipkin's names are lowercase.
      name: "get /orders?token=[redacted]",
      localEndpoint: { serviceName: "shop" },
      tags: {
        "k8s.pod.name": "shop-1",
        "http.route": "/orders",
        "url.full": "http://db/orders?token=[redacted]&page=2",
        customer: "[redacted]",
        "otel.status_description": "password=[redacted]",
      },
    });
    expect(JSON.stringify(span)).toContain("no sign-in with password=[redacted]");
    expect(JSON.stringify(span)).not.toMatch(/abcdef0123|hunter2|cust-1|token=abc/);
  });

  test("serves requests from metrics and spans with the names and labels that the rules read", async () => {
    await gateway.start({ metrics: { healthPaths: ["/status"] } });
    // As in an SDK's export, all points have one time: only such points are added up.
    const timeUnixNano = `${Date.now()}000000`;
    const point = (route: string) => ({
      attributes: [text("http.route", route), { key: "http.status_code", value: { intValue: 500 } }],
      timeUnixNano,
      count: 2,
      sum: 400,
      explicitBounds: [250],
      bucketCounts: [2, 0],
    });
    const histogram = { aggregationTemporality: 2, dataPoints: ["/orders", "/cart", "/status"].map(point) };
    const metrics = [{ name: "http.server.duration", unit: "ms", histogram }];
    const resource = traces().resourceSpans[0]?.resource;
    expect(await gateway.send("metrics", { resourceMetrics: [{ resource, scopeMetrics: [{ metrics }] }] })).toBe(200);
    // As Envoy sends it, before the app's own span.
    const ofProxy = {
      resource: { attributes: [text("service.name", "shop.apps")] },
      scopeSpans: [
        {
          spans: [{ ...traces().resourceSpans[0]?.scopeSpans[0]?.spans[0], attributes: [text("component", "proxy")] }],
        },
      ],
    };
    expect(await gateway.send("traces", { resourceSpans: [ofProxy, ...traces().resourceSpans] })).toBe(200);

    // Metrics and spans pass through separate pipelines, and either may arrive first.
    for (const name of ["http_server_request_duration", "calls_total"])
      await vi.waitUntil(async () => (await gateway.served()).includes(name), hangMillis);
    const served = await gateway.served();
    expect(served).toMatch(
      /^http_server_request_duration_seconds_bucket\{http_response_status_code="500".*namespace="apps".*pod="shop-1",service="shop",le="0.25"\} 4$/m,
    );
    expect(served).toMatch(
      /^traces_span_metrics_calls_total\{.*namespace="apps".*service="shop".*span_kind="SPAN_KIND_SERVER",status_code="STATUS_CODE_ERROR"\} \d$/m,
    );
    expect(served).toContain("traces_span_metrics_duration_seconds_bucket");
    expect(served).not.toContain("shop.apps");
    // The rules read the route to omit health checks, which the gateway has done already.
    expect(missingOnPage(seriesOf("gateway"), served, ["http_route"])).toEqual([]);
  });

  test("delivers a log line to Loki with its labels and its trace, and without its secrets", async () => {
    await gateway.start();
    const line = { timeUnixNano: "1795403425266000000", body: { stringValue: "signed in with password: hunter2" } };
    const body = {
      resourceLogs: [
        {
          resource: { attributes: [text("service.name", "shop"), text("k8s.namespace.name", "apps")] },
          scopeLogs: [{ logRecords: [{ ...line, traceId, spanId: "b7ad6b7169203331", severityText: "WARN" }] }],
        },
      ],
    };
    expect(await gateway.send("logs", body)).toBe(200);
    await vi.waitUntil(() => gateway.logs.length > 0, hangMillis);
    const [sent = ""] = gateway.logs;
    expect(sent).toContain("signed in with password: [redacted]");
    expect(sent).toContain(traceId);
    for (const [key, value] of Object.entries({ source: "apps", app: "shop", namespace: "apps", level: "warn" }))
      expect(sent).toContain(JSON.stringify(text(key, value)));
  });

  test("samples the same traces as its replicas", async () => {
    await gateway.start({ samplePercent: 50 });
    const other = new RunningGateway();
    try {
      await other.start({ samplePercent: 50 });
      const ids = Array.from(
        { length: 200 },
        (_, index) => `${"0af7651916cd43dd"}${index.toString(16).padStart(16, "7")}`,
      );
      for (const each of [gateway, other]) {
        await each.send("traces", traces(ids));
        await vi.waitUntil(() => each.spans.length > 0, hangMillis);
      }
      const kept = gateway.spans.map((span) => span.traceId);
      expect(kept).toEqual(other.spans.map((span) => span.traceId));
      expect(kept.length).toBeGreaterThan(50);
      expect(kept.length).toBeLessThan(150);
    } finally {
      await other.end();
    }
  });

  test("exposes the metric names and labels that the alerts use", async () => {
    gateway.answer = 503;
    await gateway.start({}, false);
    await gateway.send("traces", traces());
    await vi.waitUntil(() => gateway.refused > 0, hangMillis);
    await vi.waitUntil(
      async () => (await gateway.series()).has("otelcol_exporter_send_failed_spans_total"),
      hangMillis,
    );
    const series = await gateway.series();
    const rules = readFileSync(join(packageRoot, "data/rules/traces.yaml"), "utf8");
    const asked = new Set(rules.match(/otelcol_\w+/g));
    // Counted only once a queue is full.
    asked.delete("otelcol_exporter_enqueue_failed_spans_total");
    expect(asked.size).toBeGreaterThan(3);
    expect([...series.keys()]).toEqual(expect.arrayContaining([...asked]));
    expect(series.get("otelcol_exporter_queue_size")).toMatch(/data_type="(traces|logs)"/);
    expect([...series.values()].join()).not.toContain("otel_scope_name");
  });

  test("queues spans that Zipkin rejects, and delivers them later", async () => {
    gateway.answer = 503;
    await gateway.start();
    expect(await gateway.send("traces", traces())).toBe(200);
    await vi.waitUntil(() => gateway.refused > 0, hangMillis);
    gateway.answer = 202;
    await vi.waitUntil(() => gateway.spans.length > 0, hangMillis);
    expect(gateway.spans.map((span) => span.traceId)).toEqual([traceId]);
  });
});
