import { describe, expect, it } from "vitest";
import { summarize } from "../../../tools/bench/measure.ts";
import { growthRows } from "../../../tools/bench/render.ts";
import { measureDefault } from "../../../tools/bench/run-benchmarks.ts";
import { formatReport } from "../../../tools/bench/table.ts";

describe("the render and delivery benchmarks", () => {
  it("report the cost of each additional service between sizes", () => {
    const taken = (seconds: number) =>
      summarize([{ seconds, inProcessSeconds: undefined, peakMiB: undefined, cpuSeconds: undefined }]);
    const sizes = [10, 100, 1000].map(
      (size) =>
        [
          size,
          new Map([
            ["ours", taken(1 + size / 100)],
            ["theirs", taken(size / 50)],
          ]),
        ] as const,
    );
    const rows = growthRows(new Map(sizes), "ours", "each further");
    expect(
      rows.map(({ measurement, seconds, ratio }) => [measurement, seconds?.toFixed(3), ratio?.toFixed(3)]),
    ).toEqual([
      ["each further: ours", "0.010", "1.000"],
      ["each further: theirs", "0.020", "2.000"],
    ]);
  });

  it("list failures, and measurements skipped without the local cluster", async () => {
    const row = (measurement: string) => ({ measurement });
    const parts = {
      render: () => Promise.resolve({ rows: [row("renders")], peers: {} }),
      delivery: () => Promise.resolve([row("deliveries")]),
      cluster: () => Promise.resolve([row("an up")]),
    };
    const tableOf = async (problem?: string) => formatReport((await measureDefault(problem, parts)).rows);
    expect(await tableOf("the local cluster does not run; npm start brings it up")).toMatch(
      /renders [^]*\n\| diff, apply and up on the local cluster .* left out: the local cluster does not run; npm start brings it up/,
    );
    const whole = await tableOf();
    expect(whole).toMatch(/renders [^]*deliveries [^]*an up /);
    expect(whole).not.toContain("left out");
    const delivery = () => Promise.reject(new Error("refused"));
    const { rows, failed } = await measureDefault(undefined, { ...parts, delivery });
    expect(failed).toBe(true);
    expect(formatReport(rows)).toMatch(/renders [^]*deliveries .* failed [^]*an up [^]*- deliveries: refused/);
  });
});
