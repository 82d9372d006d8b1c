import { describe, it } from "vitest";
import { shippedDashboards } from "../../../components/monitoring/dashboards.ts";
import { promtool, testRules } from "../../support/promtool.ts";
import { readDashboards } from "./panels.ts";
import { isMissing } from "../../support/missing-program.ts";

const dashboards = readDashboards(shippedDashboards());

function expressionOf(uid: string, title: string): string {
  const panel = dashboards.find((one) => one.uid === uid)?.panels.find((one) => one.title === title);
  if (panel === undefined) throw new Error(`${uid} has no panel "${title}"`);
  return panel.targets[0]?.expr ?? "";
}

function expectValue(expr: string, series: Readonly<Record<string, number>>, value: number): void {
  const input_series = Object.entries(series).map(([name, each]) => ({ series: name, values: `${each}x10` }));
  const promql_expr_test = [{ expr, eval_time: "5m", exp_samples: [{ labels: "{}", value }] }];
  testRules({ evaluation_interval: "1m", tests: [{ interval: "1m", input_series, promql_expr_test }] });
}

describe.skipIf(isMissing(promtool))("counts healthy targets against the expected number:", () => {
  const targets = (job: string) => [job, `quorum:scrape_job_targets{job="${job}"}`] as const;
  it.each([
    ["quorum-etcd", "Members up", ...targets("etcd")],
    ["quorum-api-server", "Instances up", ...targets("apiserver")],
    ["quorum-controllers", "Schedulers up", ...targets("kube-scheduler")],
    ["quorum-controllers", "Controller managers up", ...targets("kube-controller-manager")],
    ["quorum-prometheus", "Replicas up", "prometheus", "quorum:prometheus_replicas"],
    ["quorum-alertmanager", "Replicas up", "alertmanager", "quorum:alertmanager_members"],
  ])("%s, %s", (uid, title, job, expected) => {
    const expr = expressionOf(uid, title);
    const up = (instance: string) => `up{job="${job}", instance="${instance}"}`;
    // Two of four are no longer targets, and one is down.
    expectValue(expr, { [up("a")]: 1, [up("b")]: 0, [expected]: 4 }, 0.25);
    expectValue(expr, { [expected]: 4 }, 0);
  });

  it("on an existing cluster, against the discovered API servers", () => {
    const expr = expressionOf("quorum-api-server", "Instances up");
    const up = { 'up{job="apiserver", instance="a"}': 1, 'up{job="apiserver", instance="b"}': 0 };
    expectValue(expr, up, 0.5);
  });
});
