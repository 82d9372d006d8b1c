import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import { half, notify, pay, times } from "../pay-chain.ts";
import { patiently, type Sample } from "./sample.ts";

const slowMillis = 1500;
const bad = { FAIL_PERCENT: "100", DELAY_MILLIS: "200" };
const never = { attempts: 0 };
const twice = { attempts: 2, on: ["5xx"] };
const toward = (version: string, more: object = {}) => ({
  headers: { "x-to": { exact: version } },
  to: version,
  ...more,
});
const paid = (version: string) => `200 v0.1 ${version} outside`;

/** Weights, timeouts, retries and canaries of `svcb`. */
export function routeSteps(step: Step, sample: Sample): void {
  const { shop } = sample.fixture;

  /** Calls a version from svca. @returns the responses, and how many requests have reached the version */
  async function askVersion(version: string, how: { count: number; width?: number }) {
    const pod = `svcb/svcb-${version}`;
    const before = await sample.received(pod, "/notify");
    const asked = await sample.ask("svca", notify, { ...how, headers: { "x-to": version } });
    return { ...asked, received: (await sample.received(pod, "/notify")) - before };
  }

  /** Four standard deviations: a correct mesh falls outside once in 16,000 runs. */
  async function expectHalf(version: string, count: number): Promise<void> {
    const { seen } = await sample.ask("front", pay, { count, seconds: 300, width: 8 });
    expect(times(seen, /^200 /), JSON.stringify(seen)).toBe(count);
    expect(Math.abs((seen[paid(version)] ?? 0) - count / 2), JSON.stringify(seen)).toBeLessThan(2 * Math.sqrt(count));
  }

  /** Pays until some work has ended, and once more. @returns the different outcomes */
  async function paymentsDuring(work: () => Promise<unknown>): Promise<string[]> {
    const outcomes = new Set<string>();
    let hasEnded = false;
    const keepPaying = async (): Promise<void> => {
      for (let isLast = false; !isLast;) {
        isLast = hasEnded;
        const { seen } = await sample.ask("front", pay, { count: 1_000_000, seconds: isLast ? 2 : 8 });
        for (const outcome of Object.keys(seen)) outcomes.add(outcome);
      }
    };
    await Promise.all([keepPaying(), work().finally(() => (hasEnded = true))]);
    return [...outcomes].sort();
  }

  step("weights hold, and all requests move to one version without a failure", async () => {
    // A failed run of this step may have moved them already.
    if (shop.read("Pulumi.prod.yaml").includes("x-to"))
      await sample.up({ "services/svcb/versions": half, "services/svcb/route": undefined });
    await expectHalf("v0.2", 1000);
    const outcomes = await paymentsDuring(() =>
      sample.up({
        "services/svcb/versions": {
          ...{ "v0.1": { weight: 0 }, "v0.2": { weight: 100 } },
          ...{ bad: { weight: 0, env: bad }, slow: { weight: 0, env: { DELAY_MILLIS: String(slowMillis) } } },
        },
        "services/svcb/route": {
          matches: [toward("bad", { retries: twice }), toward("slow", { timeoutMillis: 500, retries: never })],
        },
      }),
    );
    expect(outcomes).toEqual([paid("v0.1"), paid("v0.2")]);
    expect((await sample.ask("front", pay, { count: 200, width: 4 })).seen).toEqual({ [paid("v0.2")]: 200 });
  });

  step("a slow version times out, and a failing one is retried as often as the route says", async () => {
    const slow = await askVersion("slow", { count: 5 });
    expect(slow.seen).toEqual({ "504 upstream request timeout": 5 });
    expect(Object.values(slow.slowest)[0]).toBeLessThan(slowMillis - 300);
    const { seen, received } = await askVersion("bad", { count: 20, width: 2 });
    expect([times(seen, /^500 /), received]).toEqual([20, 60]);
  });

  step("retries keep to their budget, and requests beyond the pool get 503 at once", async () => {
    const retries = { ...twice, budget: { percent: 20, min: 1 } };
    await sample.up({ "services/svcb/route": { matches: [toward("bad")], retries } });
    // Without a budget 1,200 would arrive. At 20 percent of the open requests, one in five that arrive is a retry.
    const retried = await askVersion("bad", { count: 400, width: 20 });
    expect(retried.received).toBeGreaterThan(400);
    expect(retried.received).toBeLessThanOrEqual(400 * 1.35);

    const connections = { max: 1, pending: 1, requests: 2 };
    await sample.up({ "services/svcb/route": { matches: [toward("slow", { retries: never })], connections } });
    const { seen, received, slowest, median } = await askVersion("slow", { count: 40, width: 20 });
    const overflow = Object.keys(seen).find((key) => /^503 .*overflow/.test(key)) ?? "";
    expect(seen[overflow], JSON.stringify(seen)).toBeGreaterThanOrEqual(30);
    // Relative to the requests served in the same run, as a busy machine slows both.
    const served = median["200 slow outside"] ?? 0;
    expect(served).toBeGreaterThanOrEqual(slowMillis);
    expect(median[overflow]).toBeLessThan(served / 3);
    expect(slowest[overflow]).toBeLessThan(served);
    expect(received).toBe(40 - (seen[overflow] ?? 0));
  });

  /** Waits until Prometheus has counted requests to a canary and to v0.2, as a canary's check needs. */
  const awaitMetrics = (version: string) =>
    expect
      .poll(async () => {
        await sample.ask("front", pay, { count: 60, width: 4 });
        return shop.query(
          `count(sum by (version) (increase(application_api{service="svcb", version=~"v0.2|${version}"}[2m])) > 60)`,
        );
      }, patiently)
      .toContain("=> 2");

  step("a bad canary gets no further step, and outlier detection ejects it", async () => {
    await sample.up({
      "services/svcb/versions": { "v0.2": { weight: 100 }, bad: { env: bad } },
      "services/svcb/route": { retries: never },
      "services/svcb/canary": { to: "bad", steps: [50, 100], at: 1, windowMinutes: 3, minRequests: 30 },
    });
    await awaitMetrics("bad");
    const route = () => shop.kubectl("get virtualservices -n apps -o 'jsonpath={..spec}'");
    const before = await route();
    expect(await sample.up({ "services/svcb/canary/at": 2 }, 1)).toContain("100.0 %");
    expect(await route()).toBe(before);

    const outliers = { consecutive5xx: 3, intervalSeconds: 1, ejectionSeconds: 60, maxEjectionPercent: 100 };
    await sample.up({ "services/svcb/canary/at": 1, "services/svcb/route/outliers": outliers });
    const { seen } = await sample.ask("front", pay, { count: 100 });
    // svca's response has the outcome of its call to svcb.
    expect(times(seen, /svcb answered 500/), JSON.stringify(seen)).toBeLessThanOrEqual(5);
    expect(times(seen, /no healthy upstream/)).toBeGreaterThan(20);
    expect(times(seen, /^200 /)).toBeGreaterThan(20);
  });

  step("a good canary takes its next step by its metrics", async () => {
    await sample.up({
      "services/svcb/versions": { "v0.2": { weight: 100 }, "v0.3": {} },
      "services/svcb/route": undefined,
      // Latency here depends on the machine's other work.
      "services/svcb/canary": { to: "v0.3", steps: [25, 50, 100], at: 1, minRequests: 30, slowerPercent: 1000 },
    });
    await awaitMetrics("v0.3");
    await sample.up({ "services/svcb/canary/at": 2 });
    await expectHalf("v0.3", 400);
  });
}
