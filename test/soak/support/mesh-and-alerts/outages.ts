import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import { patiently, type Sample, sampleService } from "./sample.ts";

/** Faults of the app, and who hears of them. */
export function outageSteps(step: Step, sample: Sample): void {
  const { shop, site, internet } = sample.fixture;
  const restarts = async (pod: string) =>
    Number(await shop.kubectl(`get pod ${pod} -n apps -o 'jsonpath={.status.containerStatuses[0].restartCount}'`));
  const askItself = (pod: string, path: string) =>
    shop.kubectl(`exec -n apps ${pod} -c front -- node -e 'fetch("http://127.0.0.1:8080${path}")' || true`);
  const prometheus = (path: string) =>
    shop.kubectl(`get --raw /api/v1/namespaces/monitoring/pods/prometheus-0:9090/proxy/api/v1/${path}`);

  /** A crashed container and a deadlocked one are restarted in their pod. */
  async function crashAndDeadlock(): Promise<void> {
    const pod = await sample.podField("front", ".metadata.name");
    const before = await restarts(pod);
    await askItself(pod, "/api/job/kill/me");
    await expect.poll(() => restarts(pod), patiently).toBe(before + 1);
    expect(await sample.podField("front", ".status.containerStatuses[0].lastState.terminated.message")).toMatch(
      /self-?kill/i,
    );
    await shop.kubectl(`wait pod/${pod} -n apps --for condition=Ready --timeout 120s`);
    await askItself(pod, "/api/job/alive/deadlock");
    await expect.poll(() => restarts(pod), { ...patiently, timeout: 240_000 }).toBe(before + 2);
    expect(await shop.kubectl(`get events -n apps --field-selector involvedObject.name=${pod}`)).toMatch(
      /Unhealthy.*Liveness[^]*Killing|Killing[^]*Unhealthy.*Liveness/,
    );
  }

  step(
    "Prometheus takes a new setting without a restart, and its heartbeat reaches the dead man's switch",
    async () => {
      const uid = () => shop.kubectl("get pod prometheus-0 -n monitoring -o 'jsonpath={.metadata.uid}'");
      const before = await uid();
      await sample.up({
        "monitoring/prometheus/scrapeIntervalSeconds": 20,
        "services/till": sampleService("web", { env: { FAIL_PERCENT: "100" } }),
        "services/stranger/calls": ["till"],
      });
      await expect.poll(() => prometheus("status/config"), patiently).toContain("scrape_interval: 20s");
      expect(await uid()).toBe(before);
      await expect.poll(() => internet.notifications.join("\n"), patiently).toMatch(/^\/heartbeat .*Watchdog/m);
    },
  );

  step("errors, a stopped database and a lost route each notify someone, and one up ends the outages", () =>
    site.withOutage("site", async () => {
      const told = () => internet.notifications.filter((text) => text.startsWith("/slack ")).join("\n");
      const alerts = ["ServiceErrorsHigh", "DatabaseLoginFails", "SiteDown"];
      for (const alert of alerts) expect(told()).not.toContain(alert);
      const template = { spec: { containers: [{ name: "db", command: ["false"] }] } };
      await shop.kubectl(`patch deployment db -n apps --patch '${JSON.stringify({ spec: { template } })}'`);
      await shop.kubectl(`patch service web -n apps --patch '{"spec":{"selector":{"outage":"true"}}}'`);
      const toldAfterErrors = async (): Promise<string[]> => {
        await sample.ask("stranger", "http://till:8080/api/job/run/wakeUp", { count: 10 });
        return alerts.filter((alert) => told().includes(alert));
      };
      await Promise.all([
        expect.poll(toldAfterErrors, { timeout: 420_000, interval: 5000 }).toEqual(alerts),
        crashAndDeadlock(),
      ]);
      expect(told()).not.toContain("Watchdog");
      await sample.up({ "services/till/env": undefined });
    }),
  );
}
