import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { shippedDashboards } from "../../../components/monitoring/dashboards.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { readDashboards } from "./panels.ts";
import { isMissing } from "../../support/missing-program.ts";

const promtool = binaryPath("prometheus", "promtool");
const dashboards = readDashboards(shippedDashboards());

function expressionOf(uid: string, title: string): string {
  const panel = dashboards.find((one) => one.uid === uid)?.panels.find((one) => one.title === title);
  if (panel === undefined) throw new Error(`${uid} has no panel "${title}"`);
  return panel.targets[0]?.expr ?? "";
}

/** @returns promtool's complaint about the value */
function faultOf(expr: string, series: Readonly<Record<string, number>>, value: number): string {
  const test = {
    evaluation_interval: "1m",
    tests: [
      {
        interval: "1m",
        input_series: Object.entries(series).map(([name, each]) => ({ series: name, values: `${each}x10` })),
        promql_expr_test: [{ expr, eval_time: "5m", exp_samples: [{ labels: "{}", value }] }],
      },
    ],
  };
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "test.yaml"), stringify(test));
  try {
    execFileSync(promtool, ["test", "rules", "test.yaml"], { cwd: directory, stdio: "pipe", encoding: "utf8" });
    return "";
  } catch (error) {
    return String((error as { readonly stdout?: string }).stdout);
  }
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
    expect(faultOf(expr, { [up("a")]: 1, [up("b")]: 0, [expected]: 4 }, 0.25)).toBe("");
    expect(faultOf(expr, { [expected]: 4 }, 0)).toBe("");
  });

  it("on an existing cluster, against the discovered API servers", () => {
    const expr = expressionOf("quorum-api-server", "Instances up");
    const up = { 'up{job="apiserver", instance="a"}': 1, 'up{job="apiserver", instance="b"}': 0 };
    expect(faultOf(expr, up, 0.5)).toBe("");
  });
});
