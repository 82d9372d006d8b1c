import { describe, test } from "vitest";
import { asOfScrape, lastScrape } from "../../src/dashboards-ui/src/last-scrape.ts";
import { promtool, testRules } from "../support/promtool.ts";
import { isMissing } from "../support/missing-program.ts";

const metric = "kube_deployment_spec_replicas";

/** Scrapes every 17 s, so not at the steps of a subquery: `old` is deleted after 17 s, and those from 68 s to 408 s fail. */
const series = [
  { series: `${metric}{deployment="web", instance="a"}`, values: "1 1 1 2 stale _x20 3 stale" },
  { series: `${metric}{deployment="old", instance="a"}`, values: "1 1 stale" },
  { series: `${metric}{deployment="web", instance="b"}`, values: "_x25 3 3" },
];

describe.skipIf(isMissing(promtool))("the overview's workloads", () => {
  test.each([
    ["are those of the last scrape", 18, 17, { web: 1, old: 1 }],
    ["do not include one that was just deleted", 34, 34, { web: 1 }],
    ["stay after a failed scrape, without the deleted one", 70, 51, { web: 2 }],
    ["stay for five minutes", 360, 51, { web: 2 }],
    ["are unknown after that", 380, undefined, {}],
    ["count once if two instances report them", 426, 425, { web: 3 }],
  ])("%s", (_, now, scraped, replicas) => {
    const at = (expr: string, exp_samples: readonly object[]) => ({ expr, eval_time: `${now}s`, exp_samples });
    const listed = Object.entries(replicas).map(([name, value]) => ({ labels: `{deployment="${name}"}`, value }));
    const promql_expr_test =
      scraped === undefined
        ? [at(lastScrape, [])]
        : [at(lastScrape, [{ labels: "{}", value: scraped }]), at(asOfScrape(metric, scraped), listed)];
    const tests = [{ interval: "17s", input_series: series, promql_expr_test }];
    testRules({ evaluation_interval: "1s", tests });
  });
});
