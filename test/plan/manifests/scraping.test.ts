import { describe, expect, it } from "vitest";
import type { ManifestSource } from "../../../src/plan/calls/manifest-source.ts";
import { manifestJobs } from "../../../src/plan/monitoring/scrape/scraping.ts";
import { planConnections } from "../../../src/plan/connections/connections.ts";
import { planNetworkPolicies } from "../../../src/plan/connections/network-policies.ts";
import type { ChartObject } from "../../../src/plan/objects/chart.ts";
import { connectionSettings, namespaces } from "../connections/connection-settings.ts";
import { type Point, passes } from "../connections/policy-evaluator.ts";
import { noMonitoring } from "../../support/monitoring-settings.ts";

const asks = (more: object = {}) => ({ "prometheus.io/scrape": "true", ...more });
const labels = { app: "cache" };
const object = (kind: string, name: string, rest: object, annotations?: Record<string, string>): ChartObject => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace: "shop", ...(annotations && { annotations }) },
  ...rest,
});
const pods = (annotations: object, ...more: object[]) => ({
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels, annotations },
      spec: { containers: [{ name: "c", ports: [{ containerPort: 8000 }, ...more] }] },
    },
  },
});
const metrics = { name: "http-metrics", containerPort: 9402 };
const cache = (...rest: ChartObject[]): { cache: ManifestSource } => ({
  cache: { key: "quorum:charts.cache", namespace: "shop", objects: { first: [], rest }, calls: [], outbound: [] },
});

describe("manifests and charts are scraped", () => {
  it.each<[string, ChartObject[], [string, string, string][]]>([
    ["when their pods opt in", [object("Deployment", "web", pods(asks()))], [["cache-web", "$1:8000", "/metrics"]]],
    [
      "on their annotated port and path, and only once",
      [
        object("Deployment", "web", pods(asks({ "prometheus.io/port": "9121", "prometheus.io/path": "/stats" }))),
        object(
          "Service",
          "web",
          { spec: { selector: labels, ports: [{ port: 80 }] } },
          asks({ "prometheus.io/port": "9121", "prometheus.io/path": "/stats" }),
        ),
      ],
      [["cache-web", "$1:9121", "/stats"]],
    ],
    [
      "not without an opt-in, nor for Jobs",
      [object("Deployment", "web", pods({})), object("Job", "once", pods(asks()))],
      [],
    ],
    [
      "on a port with a conventional name",
      [object("Deployment", "web", pods({}, metrics))],
      [["cache-web", "$1:9402", "/metrics"]],
    ],
    [
      "not if their pods opt out",
      [object("Deployment", "web", pods({ "prometheus.io/scrape": "false" }, metrics))],
      [],
    ],
  ])("%s", (_, objects, expected) => {
    const jobs = manifestJobs(cache(...objects));
    expect(jobs.map((job) => [job.job_name, job.relabel_configs[0]?.replacement, job.metrics_path])).toEqual(expected);
  });

  it("by a Prometheus that network policies allow only on that port", () => {
    const settings = connectionSettings({
      additions: cache(object("Deployment", "web", pods(asks()))),
      monitoring: { ...noMonitoring, prometheus: { enabled: true } },
    });
    const policies = planNetworkPolicies(planConnections(settings), namespaces).map(({ place, spec }) => ({
      namespace: namespaces[place],
      spec,
    }));
    const from: Point = { ip: "10.244.1.1", namespace: "watch", labels: { app: "prometheus-server" } };
    const to: Point = { ip: "10.244.1.2", namespace: "shop", labels: { ...labels, "quorum.dev/addition": "cache" } };
    const can = (port: number) => passes(policies, { from, to, port, protocol: "TCP" });
    expect([8000, 6379].map(can)).toEqual([true, false]);
  });
});
