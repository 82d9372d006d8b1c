import { execFileSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { binaryPath } from "../../src/local/toolchain/programs.ts";
import { findMonitoring } from "../../src/program/existing-monitoring.ts";
import type { ReadApiPath } from "../../src/program/cluster/scrape-targets.ts";
import { temporaryFolder } from "../support/temporary-files.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const prometheus = { namespace: "observe", name: "main", labels: { release: "kps" } };
const service = { image: "example.com/shop:1", port: 8000 };

function sections(monitoring: object, name = "shop"): Sections {
  return {
    controlPlane: { mode: "existing", context: "mine" },
    platform: "shared" as never,
    images: { registry: "localhost:5000", digests: "allowed" },
    namespaces: { apps: name, monitoring: `${name}-monitoring` },
    services: { web: { ...service, scrape: { path: "/prometheus", port: 9000 } }, mail: { ...service, page: false } },
    monitoring: { prometheus: { enabled: false }, ...monitoring },
  };
}

/** The objects of a stack by kind and name, each with all of its fields. */
async function objects(monitoring: object, name?: string) {
  const all = objectsOf(await runProgram(sections(monitoring, name)));
  return Object.fromEntries(all.map((one) => [`${one.kind}/${one.metadata.name}`, one as Record<string, unknown>]));
}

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

  const promtool = binaryPath("prometheus", "promtool");
  it.skipIf(!existsSync(promtool))(
    "alerts once on its own workloads, next to another stack and other teams",
    async () => {
      const folder = temporaryFolder();
      for (const name of ["shop", "blog"]) {
        const all = await objects({ existing: { prometheus } }, name);
        writeFileSync(join(folder, `${name}.yaml`), stringify(all["PrometheusRule/quorum"]?.["spec"]));
      }
      const down = (namespace: string, deployment: string) => [
        {
          series: `kube_deployment_spec_replicas{namespace="${namespace}", deployment="${deployment}"}`,
          values: "2x20",
        },
        {
          series: `kube_deployment_status_replicas_available{namespace="${namespace}", deployment="${deployment}"}`,
          values: "2x9 0x10",
        },
      ];
      const failing = (name: string, labels: string) => ({ series: `${name}{${labels}}`, values: "0+60x20" });
      const nginx = (namespace: string) =>
        failing(
          "nginx_ingress_controller_requests",
          `namespace="ingress", service="controller", exported_namespace="${namespace}", exported_service="web", status="500"`,
        );
      const alert = (alertname: string, namespace: string, name: string, severity: string) => ({
        labels: `{alertname="${alertname}", namespace="${namespace}", service="${name}", severity="${severity}"}`,
        value: 1,
      });
      const test = {
        interval: "1m",
        input_series: [
          ...[...down("shop", "web"), ...down("shop", "mail"), ...down("others", "web")],
          { series: 'up{job="business-metrics", namespace="blog", service="web"}', values: "1x20" },
          failing("http_server_requests_seconds_count", 'namespace="others", service="api", status="500"'),
          ...["blog", "others"].map(nginx),
        ],
        promql_expr_test: [
          {
            expr: 'count by (alertname, namespace, service, severity) (ALERTS{alertstate="firing"})',
            eval_time: "15m",
            exp_samples: [
              alert("ServiceDown", "shop", "web", "critical"),
              alert("ServiceDown", "shop", "mail", "warning"),
              alert("ServiceErrorsHigh", "blog", "web", "critical"),
            ],
          },
        ],
      };
      writeFileSync(join(folder, "test.yaml"), stringify({ rule_files: ["shop.yaml", "blog.yaml"], tests: [test] }));
      const result = execFileSync(promtool, ["test", "rules", "test.yaml"], { cwd: folder, encoding: "utf8" });
      expect(result).toContain("SUCCESS");
    },
  );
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
