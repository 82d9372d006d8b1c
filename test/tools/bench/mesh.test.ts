import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { parse } from "yaml";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ticksOf } from "../../../tools/bench/container-cpu.ts";
import { putLoad } from "../../../tools/bench/load.ts";
import { quantile } from "../../../tools/bench/measure.ts";
import { loadRows, sections } from "../../../tools/bench/mesh.ts";
import { benchRoutes } from "../../../tools/bench/mesh-routes.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { runProcess } from "../../../src/system/process.ts";
import { stackText } from "../../e2e/support/own-hosts-file.ts";

describe("the mesh benchmark", () => {
  it("plans 1,000 services, each with a policy and a route", () => {
    const [objects] = /^\d+/.exec(benchRoutes(1)[0]?.remark ?? "") ?? [];
    expect(Number(objects)).toBeGreaterThanOrEqual(2000);
  }, 60_000);

  it("has a valid stack with identical caller and callee pairs inside and outside the mesh", () => {
    const versions = { "v0.1": { weight: 100 }, "v0.2": { weight: 0 } };
    const text = stackText({ name: "bench", hosts: { a: "10.210.0.91" }, sections: sections(versions) });
    const { config } = parse(text) as { config: Record<string, unknown> };
    const named = Object.entries(config).map(([key, value]) => [key.replace("quorum:", ""), value]);
    const { services } = parseConfig(Object.fromEntries(named) as Record<string, unknown>);
    for (const [member, outside] of [
      ["front", "bare-front"],
      ["svca", "bare-svca"],
    ] as const) {
      expect(services[member]?.mesh).not.toBe(false);
      expect(services[outside]).toEqual({ ...services[member], mesh: false, calls: services[outside]?.calls });
    }
  });

  it("compares measurements of the same round", () => {
    const measured = (p50: number, callerProxy: number) => {
      return { p50, p99: 10 * p50, sent: 100, failed: 1, cpu: { callerProxy, calleeProxy: 0.0002, callee: 0.0003 } };
    };
    const rows = loadRows(
      [measured(0.004, 0.0001), measured(0.012, 0.0001), measured(0.005, 0.0001)],
      [measured(0.001, 0), measured(0.01, 0), measured(0.003, 0)],
    );
    const found = new Map(rows.map((row) => [row.measurement, row]));
    expect(found.get("added by the mesh, p50")).toMatchObject({ seconds: 0.002, range: [0.002, 0.003] });
    expect(found.get("added by the mesh, p50")?.note).toContain("6 of 600 failed");
    expect(found.get("a request outside of the mesh, p99")).toMatchObject({ seconds: 0.03, ratio: 0.6 });
    expect(found.get("CPU of the two proxies")?.remark).toBe(
      "0.30 cores for 1,000 requests/s: 0.10 the caller's, 0.20 the callee's",
    );
  });

  it("computes nearest-rank quantiles, and parses process times for any process name", () => {
    const hundred = Array.from({ length: 100 }, (_, index) => index + 1);
    expect([0.5, 0.99, 1].map((share) => quantile(hundred, share))).toEqual([50, 99, 100]);
    expect(quantile([7], 0.99)).toBe(7);
    expect(ticksOf("42 (a) b) S 1 42 42 0 -1 4194560 100 0 0 0 250 30 0 0 20 0 5 0 100 0 0")).toBe(280);
  });
});

describe("its load generator", () => {
  let arrived = 0;
  const server = createServer((_, answer) => {
    answer.statusCode = ++arrived % 10 === 0 ? 503 : 200;
    // Slow responses: a load generator that waits for one before the next request would send a tenth of the rate.
    setTimeout(() => answer.end("ok"), 50);
  });
  beforeAll(() => new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve)));
  afterAll(() => new Promise((resolve) => server.close(resolve)));

  it("keeps the configured rate despite slow responses, and counts non-200 responses", async () => {
    const { port } = server.address() as AddressInfo;
    const url = `http://127.0.0.1:${port}/`;
    const here = async (args: readonly string[]) =>
      (await runProcess(process.execPath, args.slice(args.indexOf("node") + 1))).stdout;
    const load = { from: "front", url, perSecond: 100, seconds: 1, warmUpSeconds: 0.5 };
    const { sent, seconds, failed } = await putLoad({ kubectl: here }, load);
    expect([sent, arrived]).toEqual([150, 150]);
    expect(failed).toEqual({ "503": 15 });
    expect(seconds).toHaveLength(90);
    expect(seconds[0]).toBeGreaterThan(0.045);
    expect(seconds).toEqual(seconds.toSorted((a, b) => a - b));
  });
});
