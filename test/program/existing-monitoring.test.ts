import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { findMonitoring } from "../../src/program/existing-monitoring.ts";
import type { ReadApiPath } from "../../src/program/cluster/scrape-targets.ts";
import { objects, prometheus, sections } from "./existing-monitoring-stack.ts";

const textOf = (object: unknown) => JSON.stringify(object);
const policiesOf = (all: Record<string, unknown>, app: string) =>
  textOf(Object.entries(all).filter(([name]) => name.startsWith("NetworkPolicy/") && name.includes(app)));
const gateway = (settings: object = {}) => ({ gateway: { enabled: true, ...settings } });

describe("a stack for the cluster's Prometheus", () => {
  it("has a PodMonitor with the labels that the rules expect, and admits Prometheus", async () => {
    const all = await objects({ existing: { prometheus } });
    expect(all["PodMonitor/web"]).toMatchObject({
      metadata: { namespace: "shop", labels: prometheus.labels },
      spec: {
        selector: { matchLabels: { app: "web" } },
        fallbackScrapeProtocol: "PrometheusText0.0.4",
        podMetricsEndpoints: [
          {
            path: "/prometheus",
            relabelings: [
              { targetLabel: "__address__", replacement: "$1:9000" },
              { action: "labeldrop", regex: "container" },
              { targetLabel: "job", replacement: "business-metrics" },
              { targetLabel: "service", replacement: "web" },
            ],
          },
        ],
      },
    });
    expect(all).not.toHaveProperty(["PodMonitor/mail"]);
    expect(policiesOf(all, "web")).toMatch(/"operator.prometheus.io\/name":"main".*"port":9000/);
  });

  it("serves the OpenTelemetry metrics of services at its gateway", async () => {
    const all = await objects({ existing: { prometheus }, collector: gateway() });
    const { data } = all["ConfigMap/otel-gateway"] as { data: Record<string, string> };
    expect(parse(data["config.yaml"] ?? "")).toMatchObject({
      exporters: { prometheus: { endpoint: "0.0.0.0:8889" } },
      service: { pipelines: { metrics: { exporters: ["prometheus"] } } },
    });
    expect(all["PodMonitor/otel-gateway"]).toMatchObject({ spec: { podMetricsEndpoints: [{ honorLabels: true }] } });
    expect(policiesOf(all, "otel-gateway")).toMatch(/"operator.prometheus.io\/name":"main".*"port":8889/);
    expect(textOf(all["Deployment/web"])).not.toContain("OTEL_METRICS_EXPORTER");
  });

  it("serves none with several gateways, between which counters would alternate", async () => {
    const all = await objects({
      existing: { prometheus },
      collector: gateway({ replicas: 2 }),
      zipkin: { enabled: true },
    });
    expect(all).not.toHaveProperty(["PodMonitor/otel-gateway"]);
    expect(textOf(all["Deployment/web"])).toContain('{"name":"OTEL_METRICS_EXPORTER","value":"none"}');
  });

  it("has no gateway without a destination", async () => {
    const all = await objects({ existing: { prometheus }, collector: gateway({ replicas: 2 }) });
    expect(all).not.toHaveProperty(["Deployment/otel-gateway"]);
  });

  it("has the dashboards on workloads, without panels on components that it lacks", async () => {
    const all = await objects({ existing: { prometheus, dashboards: { labels: { grafana_dashboard: "1" } } } });
    const shown = textOf(Object.values(all).filter((one) => textOf(one["metadata"]).includes("grafana_dashboard")));
    expect(shown).toContain("quorum-workloads");
    expect(shown).toContain("cadvisor|kubelet");
    expect(shown).not.toContain("zipkin_collector");
  });
});

describe("a stack for the cluster's agent", () => {
  const agent = { namespace: "datadog", labels: { "agent.datadoghq.com/component": "agent" } };

  it("is recorded by the agent's pods", async () => {
    const read = ((path: string) =>
      Promise.resolve({
        items: path.includes("datadoghq") ? [{ metadata: { namespace: "datadog" } }] : [],
      })) as ReadApiPath;
    expect(await findMonitoring(read, [], ["shop"], () => undefined)).toEqual({ agent });
    expect(await findMonitoring(read, [], ["datadog"], () => undefined)).toBeUndefined();
  });

  it("annotates the pods of scraped services, and admits the agent", async () => {
    const all = await objects({ existing: { agent } });
    const annotations = {
      "prometheus.io/scrape": "true",
      "prometheus.io/port": "9000",
      "prometheus.io/path": "/prometheus",
    };
    expect(all["Deployment/web"]).toMatchObject({ spec: { template: { metadata: { annotations } } } });
    expect(textOf(all["Deployment/mail"])).not.toContain("prometheus.io");
    expect(policiesOf(all, "web")).toMatch(/"agent.datadoghq.com\/component":"agent".*"port":9000/);
  });

  it("sends telemetry to its OTLP receiver", async () => {
    const endpoint = "http://alloy.observe.svc:4318";
    const all = await objects({ existing: { otlp: { endpoint } } });
    expect(textOf(all["Deployment/mail"])).toContain(`{"name":"OTEL_EXPORTER_OTLP_ENDPOINT","value":"${endpoint}"}`);
    expect(policiesOf(all, "mail")).toContain('"kubernetes.io/metadata.name":"observe"');
    expect(all).not.toHaveProperty(["Deployment/otel-gateway"]);
  });

  it.each([
    ["a hostname", { existing: { otlp: { endpoint: "https://otlp.example.com" } } }, "otlp.outbound to its addresses"],
    ["a gateway", { existing: { otlp: { endpoint: "http://192.0.2.7:4318" } }, collector: gateway() }, "own gateway"],
    ["a Prometheus", { existing: { agent }, prometheus: {} }, "has its own Prometheus"],
  ])("is rejected with %s", (_, monitoring, message) => {
    expect(() => parseConfig(sections(monitoring))).toThrow(message);
  });
});
