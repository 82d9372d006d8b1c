import { describe, expect, test } from "vitest";
import { eventually, kubectl, query } from "./support/quorum.ts";

/** A name that no earlier run has used, as Prometheus rejects other values for the same times. */
const service = `sends-otlp-${Date.now().toString(36)}`;
const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });

/** Durations in the former convention, in milliseconds, as OpenTelemetry's SDKs send them once a minute. */
function exported(minute: number): object {
  const time = (minutes: number) => `${Date.now() + (minutes - 2) * 60_000}000000`;
  const point = (route: string, status: number, perMinute: number) => ({
    attributes: [text("http.route", route), { key: "http.status_code", value: { intValue: status } }],
    timeUnixNano: time(minute),
    count: perMinute * (minute + 1),
    sum: 200 * perMinute * (minute + 1),
    explicitBounds: [100, 300],
    bucketCounts: [0, perMinute * (minute + 1), 0],
  });
  const dataPoints = [point("/orders", 200, 49), point("/orders", 500, 1), point("/healthz", 200, 600)];
  const metric = { name: "http.server.duration", unit: "ms", histogram: { aggregationTemporality: 2, dataPoints } };
  const attributes = [text("service.name", service), text("k8s.namespace.name", "apps"), text("k8s.pod.name", service)];
  return { resourceMetrics: [{ resource: { attributes }, scopeMetrics: [{ metrics: [metric] }] }] };
}

describe("a workload without a metrics endpoint", () => {
  test("has errors and a duration from the metrics that it sends, without its health checks", async () => {
    const send = `for (const body of process.argv.slice(1)) {
      const request = { method: "POST", headers: { "content-type": "application/json" }, body };
      console.log((await fetch(process.env.OTEL_EXPORTER_OTLP_ENDPOINT + "/v1/metrics", request)).status);
    }`;
    const bodies = [0, 1].map((minute) => JSON.stringify(exported(minute)));
    const inPod = [
      "exec",
      "--namespace",
      "apps",
      "deployment/metricsdemo",
      "--",
      "node",
      "--input-type=module",
      "--eval",
    ];
    expect(await kubectl([...inPod, send, ...bodies])).toBe("200\n200\n");

    const of = (series: string) => query(`service:${series}{namespace="apps", service="${service}"}`);
    expect(await eventually("its duration", 90, () => of("request_duration_seconds:p50_5m"))).toBeCloseTo(0.2);
    expect(await of("requests:error_ratio_rate5m")).toBeCloseTo(0.02);
  });

  test("has its available pods counted for ServiceDown", async () => {
    const count = (name: string) => `service:pods_${name}:sum{namespace="apps", service="metricsdemo"}`;
    expect(await eventually("all pods", 90, () => query(`${count("wanted")} == ${count("available")}`))).toBe(2);
  });
});
