import { describe, expect, test } from "vitest";
import { eventually, list, prometheusUrl, query } from "./support/quorum.ts";

interface Target {
  readonly health: string;
  readonly labels: Record<string, string>;
}

async function targets(): Promise<Target[]> {
  const answer = await fetch(`${prometheusUrl}/api/v1/targets?state=active`);
  return ((await answer.json()) as { data: { activeTargets: Target[] } }).data.activeTargets;
}

/** The jobs that are scraped on any stack like this one. */
const ofCluster = [
  "apiserver",
  "business-metrics",
  "cadvisor",
  "coredns",
  "etcd",
  "kube-controller-manager",
  "kube-proxy",
  "kube-scheduler",
  "kubelet",
  "prometheus",
  "quorum-sites",
];
/** Components whose image might not be available; their objects are named after their jobs. */
const parts = [
  ...[
    "alertmanager",
    "dashboards",
    "grafana",
    "kube-state-metrics",
    "loki",
    "otel-events",
    "otel-gateway",
    "victoria-logs",
    "zipkin",
  ],
  ...["node-exporter", "otel-agent"],
];
const onNodes = [
  ...["cadvisor", "etcd", "kube-controller-manager", "kube-proxy", "kube-scheduler", "kubelet"],
  ...["node-exporter", "otel-agent"],
];

async function partsThere(): Promise<string[]> {
  const kinds = "deployments,statefulsets,daemonsets";
  const found = [...(await list(kinds, "monitoring")), ...(await list(kinds, "monitoring-agents"))];
  return found.map(({ metadata }) => metadata.name).filter((name) => parts.includes(name));
}

describe("Prometheus", () => {
  test("finds the business services of the apps namespace by their label", async () => {
    const found = await eventually("both pods are scraped", 30, async () => {
      const all = (await targets()).filter(({ labels }) => labels["job"] === "business-metrics");
      return all.length === 2 && all.every(({ health }) => health === "up") ? all : undefined;
    });
    for (const { labels } of found)
      expect(labels).toMatchObject({ namespace: "apps", service: "metricsdemo", node: "local-1" });
  });

  test("scrapes exactly the deployed components and the cluster, and finds each up", async () => {
    const expected = [...ofCluster, ...(await partsThere())].sort();
    const found = await eventually("all that is expected is up", 60, async () => {
      const all = await targets();
      const up = all.filter(({ health }) => health === "up").map(({ labels }) => labels["job"]);
      return expected.every((job) => up.includes(job)) && up.length === all.length ? all : undefined;
    });
    expect([...new Set(found.map(({ labels }) => labels["job"]))].sort()).toEqual(expected);
    for (const { labels } of found.filter(({ labels }) => onNodes.includes(labels["job"] ?? "")))
      expect(labels, labels["job"]).toMatchObject({ node: "local-1" });
  });

  test("keeps only the listed cluster series, and records how many to expect", async () => {
    // For each job, one metric family that it keeps and one that it drops.
    expect(await query('count(apiserver_request_sli_duration_seconds_bucket{le="1.0"})')).toBeGreaterThan(0);
    expect(await query('count(container_memory_working_set_bytes{namespace="apps",pod=~"metricsdemo.*"})')).toBe(2);
    expect(await query("etcd_server_has_leader")).toBe(1);
    for (const left of ["kubernetes_feature_enabled", "etcd_request_duration_seconds_bucket", "container_tasks_state"])
      expect(await query(`count(${left})`), left).toBeUndefined();
    const expected = await eventually("the expected number is recorded", 30, () =>
      query("quorum:prometheus_expected_series"),
    );
    expect(await query("prometheus_tsdb_head_series")).toBeLessThan(expected);
  });

  test("evaluates the original dashboard's query", async () => {
    const expression = "sum by (response, action, url, app) (delta(application_api[1m]))";
    expect(await eventually(expression, 30, () => query(expression))).toBeTypeOf("number");
  });
});
