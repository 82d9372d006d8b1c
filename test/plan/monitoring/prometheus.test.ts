import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import {
  alertmanagerTargets,
  prometheusConfig,
  type PrometheusSettings,
  retentionSize,
  scrapeRules,
} from "../../../src/plan/monitoring/scrape/prometheus.ts";
import { meshCertificates } from "../../../src/plan/monitoring/scrape/mesh-jobs.ts";
import { scrapeJobs } from "../../../src/plan/monitoring/scrape/scrape-jobs.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { temporaryFolder } from "../../support/temporary-files.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { allParts, needs } from "./scrape-needs.ts";

const settings = (more: Partial<PrometheusSettings> = {}): PrometheusSettings => ({
  jobs: [],
  scrapeIntervalSeconds: 5,
  samplesPerTarget: 1000,
  externalLabels: { cluster: "test", stack: "dev" },
  alertmanagers: [],
  ...more,
});
// Skipped until the local run has built promtool: building it takes minutes, and unit tests take seconds.
const promtool = binaryPath("prometheus", "promtool");

/**
 * Runs promtool on a configuration as in a pod: with the files of a service account and a mesh, and rule files next to
 * it.
 */
function check(config: string, rules: Readonly<Record<string, string>> = {}): void {
  const folder = temporaryFolder();
  const account = join(folder, "account");
  mkdirSync(account);
  for (const file of ["token", "ca.crt"]) writeFileSync(join(account, file), "");
  for (const file of ["cert-chain.pem", "key.pem", "root-cert.pem"]) writeFileSync(join(folder, file), "");
  for (const [name, text] of Object.entries(rules)) writeFileSync(join(folder, name), text);
  const file = join(folder, "prometheus.yml");
  const here = config
    .replaceAll("/var/run/secrets/kubernetes.io/serviceaccount", account)
    .replaceAll(meshCertificates, folder);
  writeFileSync(file, here);
  execFileSync(promtool, ["check", "config", "--lint=all", "--lint-fatal", file], { stdio: "pipe" });
}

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

  it.skipIf(!existsSync(promtool)).each([1, 5, 120])(
    "is accepted by promtool at an interval of %i s",
    (scrapeIntervalSeconds) => {
      const jobs = scrapeJobs(needs({ ingress: { controller: "traefik" } }, allParts));
      check(
        prometheusConfig(settings({ jobs, scrapeIntervalSeconds, alertmanagers: alertmanagerTargets(1, "watch") })),
      );
    },
  );

  it.skipIf(!existsSync(promtool))("is rejected by promtool if a job has an unknown field", () => {
    const jobs = [{ ...scrapeJobs(needs())[0]!, nonsense: true }];
    expect(() => check(prometheusConfig(settings({ jobs })))).toThrow(/nonsense/);
  });

  it.skipIf(!existsSync(promtool)).each(["dev", "prod"] as const)(
    "of the stack %s is accepted by promtool, with its rules",
    async (stack) => {
      const objects = objectsOf(await runProgram(runnableSections(stack), { stack }), stack);
      const data = (name: string) =>
        objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === name)?.["data"] as Record<
          string,
          string
        >;
      const rules = data("prometheus-rules");
      expect(Object.keys(rules)).toContain("configured-scrapes.rules.yml");
      check(data("prometheus-config")["prometheus.yml"] ?? "", rules);
    },
  );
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
