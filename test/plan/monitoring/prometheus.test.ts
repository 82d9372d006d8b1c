import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import {
  alertmanagerTargets,
  prometheusConfig,
  retentionSize,
  scrapeRules,
} from "../../../src/plan/monitoring/scrape/prometheus.ts";
import { settings } from "./prometheus-settings.ts";

describe("Prometheus' configuration", () => {
  it("sets intervals, limits and external labels", () => {
    expect(parse(prometheusConfig(settings()))).toEqual({
      global: {
        scrape_interval: "5s",
        evaluation_interval: "15s",
        sample_limit: 1000,
        target_limit: 5000,
        label_limit: 64,
        label_name_length_limit: 256,
        label_value_length_limit: 1024,
        external_labels: { cluster: "test", stack: "dev", replica: "${POD_NAME}" },
      },
      rule_files: ["*.rules.yml"],
      scrape_configs: [],
    });
  });

  it("escapes variables in a name", () => {
    const config = prometheusConfig(settings({ externalLabels: { cluster: "a$HOME" } }));
    expect(parse(config)).toMatchObject({ global: { external_labels: { cluster: "a$$HOME" } } });
  });

  it("sends alerts to every Alertmanager, identically from both Prometheus replicas", () => {
    const alertmanagers = alertmanagerTargets(2, "watch");
    expect(alertmanagers).toEqual([
      "alertmanager-0.alertmanager-peers.watch.svc:9093",
      "alertmanager-1.alertmanager-peers.watch.svc:9093",
    ]);
    expect(parse(prometheusConfig(settings({ alertmanagers })))).toMatchObject({
      alerting: {
        alert_relabel_configs: [{ action: "labeldrop", regex: "replica" }],
        alertmanagers: [{ api_version: "v2", static_configs: [{ targets: alertmanagers }] }],
      },
    });
  });
});

it("records configured values for alerts to compare with", () => {
  const rules = scrapeRules({
    expectedSeries: 20_000,
    samplesPerTarget: 500,
    jobs: [{ job_name: "loki" }, { job_name: "kube-state-metrics", sample_limit: 900 }],
    replicas: 1,
    alertmanagers: 2,
    expectedJobs: ["apiserver", "loki"],
  });
  expect(parse(rules)).toEqual({
    groups: [
      {
        name: "quorum-prometheus-configured",
        rules: [
          { record: "quorum:prometheus_expected_series", expr: "vector(20000)" },
          { record: "quorum:prometheus_samples_per_target", expr: "vector(500)" },
          {
            record: "quorum:scrape_job_samples_per_target",
            expr: "vector(900)",
            labels: { job: "kube-state-metrics" },
          },
          { record: "quorum:prometheus_replicas", expr: "vector(1)" },
          { record: "quorum:alertmanager_members", expr: "vector(2)" },
          { record: "quorum:scrape_job_info", expr: "vector(1)", labels: { job: "apiserver" } },
          { record: "quorum:scrape_job_info", expr: "vector(1)", labels: { job: "loki" } },
        ],
      },
    ],
  });
});

it.each([
  [1, "819MB"],
  [10, "8192MB"],
  [50, "40960MB"],
])("leaves a fifth of %i GiB to the write-ahead log", (storageGiB, size) => {
  expect(retentionSize(storageGiB)).toBe(size);
});
