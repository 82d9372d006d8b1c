import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  budgetOf,
  scaleMetrics,
  scaleOf,
  type ScaleSettings,
  type WorkloadKind,
} from "../../../src/plan/services/scaling.ts";

const volumes = { data: {} };

describe("scaleOf", () => {
  it.each<[string, ScaleSettings, { minReplicas: number; maxReplicas: number } | undefined]>([
    ["one for an unknown app", {}, { minReplicas: 1, maxReplicas: 1 }],
    ["two for an app with the sample's conventions", { role: "web" }, { minReplicas: 2, maxReplicas: 2 }],
    ["as configured", { replicas: 5 }, { minReplicas: 5, maxReplicas: 5 }],
    ["the autoscaler's range", { autoscale: { maxReplicas: 9 } }, { minReplicas: 2, maxReplicas: 9 }],
    [
      "from the configured minimum",
      { autoscale: { minReplicas: 1, maxReplicas: 9 } },
      { minReplicas: 1, maxReplicas: 9 },
    ],
    ["one for a service with exclusive volumes", { volumes }, { minReplicas: 1, maxReplicas: 1 }],
    [
      "one database, though each pod would have volumes",
      { kind: "StatefulSet", volumes },
      { minReplicas: 1, maxReplicas: 1 },
    ],
    ["one per node", { kind: "DaemonSet" }, undefined],
  ])("%s", (_, settings, expected) => expect(scaleOf(settings)).toEqual(expected));
});

describe("budgetOf", () => {
  it.each<[WorkloadKind, number, number | "25%" | undefined]>([
    ["Deployment", 1, undefined],
    ["Deployment", 2, 1],
    ["Deployment", 7, 1],
    ["Deployment", 8, "25%"],
    ["StatefulSet", 1, undefined],
    ["StatefulSet", 9, 1],
  ])("a %s of %i", (kind, pods, expected) =>
    expect(budgetOf(kind, { minReplicas: pods, maxReplicas: pods })).toBe(expected),
  );

  it("is absent for a DaemonSet, whose pods a drain ignores", () => {
    expect(budgetOf("DaemonSet", undefined)).toBeUndefined();
  });

  it("allows one eviction but never all at once, for any autoscaled pod count", async () => {
    const scale = fc
      .tuple(fc.integer({ min: 2, max: 1000 }), fc.nat(1000))
      .map(([minReplicas, more]) => ({ minReplicas, maxReplicas: minReplicas + more }));
    await fc.assert(
      fc.property(
        fc.constantFrom<WorkloadKind>("Deployment", "StatefulSet"),
        scale,
        (kind, { minReplicas, maxReplicas }) => {
          const budget = budgetOf(kind, { minReplicas, maxReplicas });
          for (const pods of [minReplicas, Math.floor((minReplicas + maxReplicas) / 2), maxReplicas]) {
            // Kubernetes rounds a maxUnavailable percentage up.
            const away =
              typeof budget === "string" ? Math.ceil((pods * Number.parseInt(budget, 10)) / 100) : (budget ?? 0);
            expect(away).toBeGreaterThanOrEqual(1);
            expect(away).toBeLessThan(pods);
            expect(pods - away).toBeGreaterThanOrEqual(pods / 2);
          }
        },
      ),
    );
  });
});

describe("scaleMetrics", () => {
  it("default to CPU at 70%, and otherwise follow the settings", () => {
    expect(scaleMetrics({ maxReplicas: 3 })).toEqual([{ name: "cpu", percent: 70 }]);
    expect(scaleMetrics({ maxReplicas: 3, memoryPercent: 80 })).toEqual([{ name: "memory", percent: 80 }]);
    expect(scaleMetrics({ maxReplicas: 3, cpuPercent: 50, memoryPercent: 80 })).toEqual([
      { name: "cpu", percent: 50 },
      { name: "memory", percent: 80 },
    ]);
  });
});
