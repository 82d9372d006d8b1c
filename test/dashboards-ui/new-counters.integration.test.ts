import { describe, test } from "vitest";
import { rateFromZero } from "../../src/dashboards-ui/src/map/queries.ts";
import { isMissing } from "../support/missing-program.ts";
import { promtool, testRules } from "../support/promtool.ts";

const of = (pod: string) => `{job="istio-proxy", namespace="apps", pod="${pod}"}`;

// There is a scrape each minute, and the map is read after ten. The counter has 600 at its first scrape.
describe.skipIf(isMissing(promtool))("the map's rate of responses", () => {
  test.each([
    ["has the first responses of a pod", { web: "1x10" }, "_x8 600 600 600", 2],
    ["has those of a new pod", { other: "1x10", web: "_x8 1 1 1" }, "_x8 600 600 600", 2],
    ["has only the recent ones of an old counter", { web: "1x10" }, "600+60x10", 1],
    ["takes no counter for new after a failed scrape", { other: "1x10", web: "0x7 1 1 1" }, "_x8 600 600 600", 0],
    ["takes no counter for new in a new Prometheus", { web: "_x8 1 1 1" }, "_x8 600 600 600", 0],
  ])("%s", (_, scrapes, counter, value) => {
    const input_series = [
      ...Object.entries(scrapes).map(([pod, values]) => ({ series: `up${of(pod)}`, values })),
      { series: `responses${of("web")}`, values: counter },
    ];
    const exp_samples = [{ labels: of("web"), value }];
    const promql_expr_test = [{ expr: rateFromZero("responses"), eval_time: "10m", exp_samples }];
    testRules({ tests: [{ interval: "1m", input_series, promql_expr_test }] });
  });
});
