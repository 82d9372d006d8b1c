import { describe, expect, it } from "vitest";
import {
  errorPercentQuery,
  metricQueries,
  metricsOf,
  evaluateCanary,
  analyzedCanaries,
} from "../../src/plan/mesh/routes/canary.ts";
import { promtool, testRules } from "../support/promtool.ts";
import { aCanary, aService } from "../plan/mesh/settings.ts";
import { isMissing } from "../support/missing-program.ts";

const versions = { "v0.1": { weight: 100 }, "v0.2": {} };
const [canary] = analyzedCanaries({ pricing: aService({ versions, canary: aCanary({ at: 2 }) }) });

const series = (version: string, more: string, each: number) => ({
  series: `istio_requests_total{reporter="destination", destination_workload_namespace="apps", destination_app="pricing", destination_service_name="pricing-${version.replace(".", "-")}", destination_version="${version}", ${more}}`,
  values: `0+${each}x20`,
});
const answered = (status: number) => `response_code="200", grpc_response_status="${status}"`;

describe.skipIf(isMissing(promtool))("a canary whose gRPC calls fail with HTTP status 200", () => {
  it("counts as failing, excluding client errors, and the step is rejected", () => {
    if (canary === undefined) throw new Error("there is no canary");
    const expected = (which: "new" | "old", errorPercent: number) => {
      const queries = metricQueries(canary, "apps", "istio", which);
      return [
        { expr: queries.requests, eval_time: "10m", exp_samples: [{ labels: "{}", value: 500 }] },
        { expr: errorPercentQuery(queries), eval_time: "10m", exp_samples: [{ labels: "{}", value: errorPercent }] },
      ];
    };
    const tests = {
      interval: "1m",
      input_series: [
        series("v0.2", answered(0), 80),
        series("v0.2", answered(14), 15),
        series("v0.2", 'response_code="503", grpc_response_status="14"', 5),
        series("v0.1", answered(0), 90),
        series("v0.1", answered(5), 9),
        series("v0.1", answered(13), 1),
      ],
      promql_expr_test: [...expected("new", 20), ...expected("old", 1)],
    };
    testRules({ evaluation_interval: "1m", tests: [tests] });
    const found = { new: metricsOf(500, 20, 0.1), old: metricsOf(500, 1, 0.1) };
    expect(evaluateCanary(canary, 10, found).allowed).toBe(false);
  });
});
