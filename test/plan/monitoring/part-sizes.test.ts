import { describe, expect, it } from "vitest";
import { withSizes } from "../../../src/plan/monitoring/sizing/part-sizes.ts";
import { parts } from "../../../src/plan/catalog/monitoring-parts.ts";
import { prometheusProblems } from "../../../src/plan/monitoring/sizing/prometheus-checks.ts";
import { withSampleLimits } from "../../../src/plan/monitoring/sizing/sample-limits.ts";
import { scrapeJobs } from "../../../src/plan/monitoring/scrape/scrape-jobs.ts";
import { sizing } from "../../../src/plan/monitoring/sizing/sizing.ts";
import { allParts, needs } from "./scrape-needs.ts";

const defaults = Object.fromEntries(
  (["prometheus", "kubeStateMetrics", "metricsServer", "loki", "victoriaLogs"] as const).map((name) => [
    name,
    { ...parts[name].defaults, enabled: true, kubeletInsecureTls: false },
  ]),
) as never;

/** A stack on an existing cluster of this size, and the memory of its components. */
function sized(size: { nodes?: number; pods?: number }, given = {}) {
  const stack = needs({ controlPlane: { mode: "existing", ...size } }, { ...allParts, ...(defaults as object) });
  const monitoring = withSizes(stack.monitoring as never, given, stack) as unknown as Record<
    keyof typeof parts,
    { memoryMiB: number; cpuMillis: number }
  >;
  return { monitoring, stack: { ...stack, monitoring: monitoring as unknown as typeof stack.monitoring } };
}
const memoryOf = (size: { nodes?: number; pods?: number }, given = {}) => {
  const { monitoring } = sized(size, given);
  return ["prometheus", "kubeStateMetrics", "metricsServer", "loki", "victoriaLogs"].map(
    (name) => monitoring[name as "loki"].memoryMiB,
  );
};

describe("the memory of components that monitor the whole cluster", () => {
  it("is the default in a small cluster", () => {
    expect(memoryOf({})).toEqual([1024, 128, 200, 512, 256]);
  });

  it("grows with nodes and pods, in coarse steps", () => {
    const [prometheus, state, metrics] = memoryOf({ nodes: 500 });
    expect(prometheus).toBeGreaterThanOrEqual(8192);
    expect(state).toBeGreaterThanOrEqual(1024);
    expect(metrics).toBeGreaterThanOrEqual(1000);
    expect(memoryOf({ nodes: 505 })).toEqual(memoryOf({ nodes: 500 }));
    expect(memoryOf({ nodes: 50, pods: 5000 })[1]).toBeGreaterThan(memoryOf({ nodes: 50, pods: 500 })[1] ?? 0);
  });

  it.each([
    [{ nodes: 50, pods: 1500 }, 280_000, [2048, 400]],
    [{ nodes: 500, pods: 15_000 }, 2_600_000, [16_384, 3200]],
  ])("of Prometheus at %j comes with proportional CPU", (size, series, [memoryMiB, cpuMillis]) => {
    const { monitoring, stack } = sized(size);
    expect(sizing(stack).series).toBe(series);
    expect(monitoring.prometheus).toMatchObject({ memoryMiB, cpuMillis });
  });

  it("is the stack file's value, if set", () => {
    expect(memoryOf({ nodes: 500 }, { prometheus: ["memoryMiB"] })[0]).toBe(1024);
    const given = sized({ nodes: 500 }, { prometheus: ["cpuMillis"] }).monitoring.prometheus;
    expect(given).toMatchObject({ memoryMiB: 16_384, cpuMillis: 100 });
  });

  it("fits all series of kube-state-metrics, even at 500 nodes", () => {
    for (const nodes of [3, 50, 500]) {
      const { stack } = sized({ nodes });
      const size = sizing(stack);
      expect(prometheusProblems(stack).filter(({ key }) => key.endsWith("memoryMiB"))).toEqual([]);
      const jobs = withSampleLimits(scrapeJobs(stack), 20_000, size);
      const state = jobs.find(({ job_name }) => job_name === "kube-state-metrics");
      expect(state?.sample_limit).toBeGreaterThan(nodes * 30 * 60);
    }
  });
});
