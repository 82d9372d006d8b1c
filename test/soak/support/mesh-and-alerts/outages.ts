import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import { journeyDirectory } from "../journey/progress.ts";
import { patiently, type Sample, sampleService } from "./sample.ts";

/** By the service that causes them. The faults of earlier steps may fire the same alerts for other services. */
const alerts = { till: "ServiceErrorsHigh", db: "DatabaseLoginFails", web: "SiteDown" };
const toldFile = join(journeyDirectory, "slack.txt");

/** Faults of the app, and who hears of them. */
export function outageSteps(step: Step, sample: Sample): void {
  const { shop, site, internet } = sample.fixture;
  const restarts = async (pod: string) =>
    Number(await shop.kubectl(`get pod ${pod} -n apps -o 'jsonpath={.status.containerStatuses[0].restartCount}'`));
  const askItself = (pod: string, path: string) =>
    shop.kubectl(`exec -n apps ${pod} -c front -- node -e 'fetch("http://127.0.0.1:8080${path}")' || true`);
  const prometheus = (path: string) =>
    shop.kubectl(`get --raw /api/v1/namespaces/monitoring/pods/prometheus-0:9090/proxy/api/v1/${path}`);

  /** The messages to Slack. They are stored, as Alertmanager does not repeat them for a run that continues. */
  function told(): string[] {
    const messages = internet.notifications.splice(0).filter((text) => text.startsWith("/slack "));
    appendFileSync(toldFile, messages.map((text) => `${text}\n`).join(""));
    return readFileSync(toldFile, "utf8").split("\n");
  }
  const toldAlerts = (): string[] =>
    Object.entries(alerts)
      .filter(([service, alert]) => told().some((text) => text.includes(alert) && text.includes(`apps/${service}`)))
      .map(([, alert]) => alert);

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
        "monitoring/prometheus/scrapeIntervalSeconds": 10,
        // Without this, the next step would wait three minutes for them.
        "monitoring/prometheus/customRules": {
          "ServiceErrorsHigh/critical": { for: "15s" },
          DatabaseLoginFails: { for: "15s" },
          SiteDown: { for: "15s" },
        },
        "services/till": sampleService("web", { env: { FAIL_PERCENT: "100" } }),
        "services/stranger/calls": ["till"],
      });
      await expect
        .poll(() => prometheus("status/config"), { ...patiently, timeout: 180_000 })
        .toContain("scrape_interval: 10s");
      expect(await uid()).toBe(before);
      await expect.poll(() => internet.notifications.join("\n"), patiently).toMatch(/^\/heartbeat .*Watchdog/m);
      expect(toldAlerts()).toEqual([]);
    },
  );

  step("errors, a lost database and a lost route each notify someone, and one up ends the outages", () =>
    site.withOutage("site", async () => {
      // Their pods stay, as a service without one has another alert.
      for (const service of ["db", "web"])
        await shop.kubectl(`patch service ${service} -n apps --patch '{"spec":{"selector":{"app":"none"}}}'`);
      // This ends the open connections.
      await shop.kubectl("delete pod -n apps -l app=db");
      const toldAfterErrors = async (): Promise<string[]> => {
        await sample.ask("stranger", "http://till:8080/api/job/run/wakeUp", { count: 50 });
        return toldAlerts();
      };
      await Promise.all([
        expect.poll(toldAfterErrors, { timeout: 420_000, interval: 5000 }).toEqual(Object.values(alerts)),
        crashAndDeadlock(),
      ]);
      expect(told().join("\n")).not.toContain("Watchdog");
      await sample.up({ "services/till/env": undefined });
    }),
  );
}
