import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import type { ScrapeJob } from "../../../src/plan/monitoring/scrape/index.ts";
import { withoutTenants } from "../../../src/plan/monitoring/tenants/index.ts";
import { isMissing } from "../../support/missing-program.ts";
import { shopAndBlog } from "../../support/shared-monitoring.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

type Strings = Readonly<Record<string, string>>;
const promtool = binaryPath("prometheus", "promtool");

/** @param results the samples of each expression after 20 minutes, by their labels */
function expectResults(files: Strings, input: Strings, results: Record<string, Record<string, number>>): void {
  const cwd = temporaryDirectory();
  const test = {
    input_series: Object.entries(input).map(([series, values]) => ({ series, values })),
    promql_expr_test: Object.entries(results).map(([expr, samples]) => ({
      expr,
      eval_time: "20m",
      exp_samples: Object.entries(samples).map(([labels, value]) => ({ labels, value })),
    })),
  };
  const all = {
    "prometheus.yml": "",
    ...files,
    "test.yaml": stringify({ rule_files: ["*.rules.yml"], tests: [test] }),
  };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(cwd, name), text);
  for (const args of ["check config --syntax-only prometheus.yml", "test rules test.yaml"]) {
    const { status, stdout, stderr } = spawnSync(promtool, args.split(" "), { cwd, encoding: "utf8" });
    expect(status, stdout + stderr).toBe(0);
  }
}

/** What the owner scrapes of a stack whose `web` crashes, and whose backup has failed. */
function outage(namespace: string): Strings {
  const [of, backend] = [`namespace="${namespace}"`, `${namespace}-web-web-8080@kubernetesingressnginx`];
  return {
    [`kube_deployment_spec_replicas{${of}, deployment="web"}`]: "2x20",
    [`kube_deployment_status_replicas_available{${of}, deployment="web"}`]: "0x20",
    [`kube_pod_container_status_waiting_reason{${of}, pod="web-1", reason="CrashLoopBackOff"}`]: "1x20",
    [`kube_cronjob_created{${of}, cronjob="backup-db-data"}`]: "0x20",
    [`kube_job_owner{${of}, job_name="run", owner_kind="CronJob", owner_name="backup-db-data"}`]: "1x20",
    [`kube_job_status_start_time{${of}, job_name="run"}`]: "60x20",
    [`kube_job_failed{${of}, job_name="run", condition="true"}`]: "1x20",
    [`traefik_service_requests_total{job="traefik", service="${backend}", code="503"}`]: "0+60x20",
  };
}

const tenant = { 'kube_namespace_labels{namespace="my-blog", label_quorum_dev_tenant="true"}': "1x20" };
const firing =
  'group by (alertname, namespace) (ALERTS{namespace!=""} or ALERTS{service!=""} or ALERTS{job="quorum-tenants"})';
const alerts = [
  "DeploymentReplicasMissing",
  "IngressBackendsDown",
  "IngressErrors",
  "PodCrashLooping",
  "ServiceDown",
  "ServiceErrorsHigh",
  "VolumeBackupFailed",
];
const alertsOf = (namespace: string) =>
  Object.fromEntries(alerts.map((name) => [`{alertname="${name}", namespace="${namespace}"}`, 1]));

describe.skipIf(isMissing(promtool))("if a shop and its tenant both fail", () => {
  it("the shop has only its own alerts", async () => {
    const { prometheusFiles } = await shopAndBlog().shop.render();
    const [, expected] =
      /expected_series\s+expr: vector\((\d+)/.exec(prometheusFiles["configured-scrapes.rules.yml"] ?? "") ?? [];
    const copies = {
      'prometheus_tsdb_head_series{namespace="monitoring"}': `${Number(expected) + 1000}x20`,
      'up{job="quorum-tenants", quorum_tenant="my-blog-monitoring"}': "0x20",
      // If the owner's rules read this, they would report its own database.
      'database:connections:ratio{namespace="apps", service="db", quorum_tenant="my-blog-monitoring"}': "1x20",
    };
    expectResults(
      prometheusFiles,
      { ...outage("apps"), ...outage("my-blog"), ...tenant, ...copies },
      { [firing]: alertsOf("apps") },
    );
  });

  it("the tenant copies only its own series, and has the same alerts for them", async () => {
    const { prometheusFiles } = await shopAndBlog().blog.render();
    const { scrape_configs: jobs } = parse(prometheusFiles["prometheus.yml"] ?? "") as { scrape_configs: ScrapeJob[] };
    const copied = jobs.at(-1)?.params?.["match[]"]?.join(" or ") ?? "";
    const count = { [`count(${copied})`]: { "{}": Object.keys(outage("my-blog")).length } };
    expectResults({}, { ...outage("apps"), ...outage("my-blog"), ...outage("my-blog-staging") }, count);
    expectResults(prometheusFiles, outage("my-blog"), { [firing]: alertsOf("my-blog") });
  });

  it("the shop's own rules ignore the tenant too", () => {
    const rules = [
      { alert: "Down", expr: 'kube_deployment_status_replicas_available{deployment="web"} == 0 # none' },
      { alert: "Idle", expr: "sum(service:requests:rate5m {} offset 1m) == 0" },
      { alert: "Scalar", expr: "time() > bool 0" },
    ];
    const { own = "" } = withoutTenants({
      own: stringify({
        groups: [
          { name: "own", rules },
          { name: "empty", rules: null },
        ],
      }),
    });
    const requests = { "service:requests:rate5m": "0x20", 'service:requests:rate5m{quorum_tenant="blog"}': "5x20" };
    expectResults(
      { "own.rules.yml": own },
      { ...outage("apps"), ...outage("my-blog"), ...tenant, ...requests },
      {
        "group by (alertname, namespace) (ALERTS)": {
          '{alertname="Down", namespace="apps"}': 1,
          '{alertname="Idle"}': 1,
          '{alertname="Scalar"}': 1,
        },
      },
    );
  });
});
