import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { prometheusProblems } from "../../../src/plan/monitoring/sizing/prometheus-checks.ts";
import { withSampleLimits } from "../../../src/plan/monitoring/sizing/sample-limits.ts";
import { scrapeJobs } from "../../../src/plan/monitoring/scrape/scrape-jobs.ts";
import { sizing } from "../../../src/plan/monitoring/sizing/sizing.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { needs } from "./scrape-needs.ts";

const samplesPerTarget = 20_000;
const samplesPerPod = 60;

/** A stack with this many pods, on a server with the minimum memory and volume for it. */
function stackOf(pods: number) {
  const { web } = needs().services;
  const { prometheus } = needs().monitoring;
  const withServer = (more: object) =>
    needs(
      { services: { web: { ...web!, replicas: pods, scrape: false } } },
      {
        kubeStateMetrics: { enabled: true, cpuMillis: 0, memoryMiB: 0 },
        prometheus: { ...prometheus, memoryMiB: 100, ...more },
      },
    );
  const { memoryMiB, storageGiB } = sizing(withServer({}));
  return withServer({ memoryMiB, storageGiB });
}

const limitsOf = (stack: ReturnType<typeof stackOf>) =>
  withSampleLimits(scrapeJobs(stack), samplesPerTarget, sizing(stack)).flatMap(({ job_name, sample_limit }) =>
    sample_limit === undefined ? [] : [[job_name, sample_limit] as const],
  );

describe("the sample limit per target", () => {
  it.each([10, 330, 480, 5000])("fits the series of kube-state-metrics for %i pods, with headroom", (pods) => {
    const stack = stackOf(pods);
    expect(prometheusProblems(stack)).toEqual([]);
    const [[job, limit] = ["", 0], ...others] = limitsOf(stack);
    expect([job, others]).toEqual(["kube-state-metrics", []]);
    expect(limit).toBeGreaterThanOrEqual(samplesPerTarget);
    expect(limit).toBeGreaterThan(1.4 * pods * samplesPerPod);
  });

  it("is in a stack's configuration, and recorded for its alerts", async () => {
    const objects = objectsOf(await runProgram(runnableSections("prod"), { stack: "prod" }), "prod");
    const read = (name: string, file: string) => {
      const found = objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === name);
      return parse((found?.["data"] as Record<string, string> | undefined)?.[file] ?? "") as unknown;
    };
    const { scrape_configs } = read("prometheus-config", "prometheus.yml") as {
      scrape_configs: { job_name: string; sample_limit?: number }[];
    };
    const limit = scrape_configs.find(({ job_name }) => job_name === "kube-state-metrics")?.sample_limit ?? 0;
    expect(limit).toBeGreaterThan(samplesPerTarget);
    expect(read("prometheus-rules", "configured-scrapes.rules.yml")).toMatchObject({
      groups: [
        {
          rules: expect.arrayContaining([
            {
              record: "quorum:scrape_job_samples_per_target",
              expr: `vector(${limit})`,
              labels: { job: "kube-state-metrics" },
            },
          ]) as unknown,
        },
      ],
    });
  });
});
