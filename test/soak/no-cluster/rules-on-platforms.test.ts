import { describe, it } from "vitest";
import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import { scrapeRules } from "../../../src/plan/monitoring/scrape/prometheus.ts";
import { testRules } from "../../support/promtool.ts";
import { type Platform, platforms } from "../support/rules/platforms.ts";
import type { Series } from "../support/rules/platform-series.ts";

const ownJobs = ["kube-state-metrics", "prometheus"];
/** As in a stack on an existing cluster. */
const configured = scrapeRules({
  expectedSeries: 50_000,
  samplesPerTarget: 20_000,
  jobs: [],
  replicas: 1,
  alertmanagers: 0,
  expectedJobs: ["apiserver", "cadvisor", "kubelet", "node-exporter", ...ownJobs],
  controlPlaneOfOthers: true,
  toleratedDiskRatio: 0.87,
});
const own: Series = Object.fromEntries(ownJobs.map((job) => [`up{job="${job}", instance="own"}`, "1x150"]));
/** The ends of a quiet hour, of the scenario, and of its expected consequences. */
const minutes = { quiet: [30, 59], story: [75, 95, 110], end: 145 };

function testOf(series: Series, expected: readonly { readonly at: number; readonly alerts: Record<string, number> }[]) {
  return {
    interval: "1m",
    input_series: Object.entries(series).map(([selector, values]) => ({ series: selector, values })),
    promql_expr_test: expected.map(({ at, alerts }) => ({
      expr: 'count by (alertname) (ALERTS{alertstate="firing", alertname!="Watchdog"})',
      eval_time: `${at}m`,
      exp_samples: Object.entries(alerts).map(([alert, value]) => ({ labels: `{alertname="${alert}"}`, value })),
    })),
  };
}

function run(tests: readonly object[]): void {
  testRules({ evaluation_interval: "1m", tests }, { ...alertRules(), "configured-scrapes": configured });
}

describe("all rules, on series of", () => {
  describe.each(platforms.map((platform): [string, Platform] => [platform.name, platform]))("%s,", (_, platform) => {
    const series = { ...own, ...platform.series };

    it("fire nothing on a healthy cluster", () => {
      run([
        testOf(
          series,
          [...minutes.quiet, ...minutes.story, minutes.end].map((at) => ({ at, alerts: {} })),
        ),
      ]);
    });

    it.each(platform.stories.map((story) => [story.what, story] as const))("when %s", (__, story) => {
      const happens = { ...series, ...story.series };
      const quiet = minutes.quiet.map((at) => ({ at, alerts: {} }));
      const isUsual = Object.keys(story.alerts).length === 0;
      const after = isUsual ? [...minutes.story, minutes.end] : [minutes.end];
      run([testOf(happens, [...quiet, ...after.map((at) => ({ at, alerts: story.alerts }))])]);
    });
  });
});
