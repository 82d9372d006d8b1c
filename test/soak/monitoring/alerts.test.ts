import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { waitForNotifications, receivedRequests, webhookService, messagesOn } from "../../support/webhook-receiver.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, only } from "../../e2e/support/quorum.ts";
import { stopService } from "../support/stop-service.ts";
import { Traffic } from "../support/traffic.ts";

const stack = new OwnStack("alerts");
const port = 9487;
const failingPort = 9484;
const token = "t0ken-of-the-hook";
const heartbeatSeconds = 10;
/** Three group intervals, in each of which a notification might be repeated. */
const thriceSeconds = 15;
const down = ["ServiceDown", "shop"] as const;
const errors = ["ServiceErrorsHigh", "till"] as const;

const app = { image: "app", role: "web", replicas: 1, resources: { cpuMillis: 20, memoryMiB: 96 } };
const sections = (failPercent: number): Sections => ({
  services: {
    shop: { ...app, replicas: 2 },
    till: { ...app, expose: { port: failingPort }, env: { FAIL_PERCENT: String(failPercent) } },
    hook: webhookService(port),
  },
  monitoring: {
    prometheus: { enabled: true, scrapeIntervalSeconds: 5, retentionDays: 1, cpuMillis: 50 },
    metricsServer: { enabled: false },
    kubeStateMetrics: { enabled: false },
    alertmanager: {
      enabled: true,
      // Long enough to group alerts that are a moment apart, short enough to wait for.
      groupWaitSeconds: 2,
      groupIntervalSeconds: 5,
      receivers: { hook: { webhook: { call: "hook/alerts", bearerToken: token } } },
      deadMansSwitch: { call: "hook/heartbeat", intervalSeconds: heartbeatSeconds },
    },
  },
});
// From the start, since the error alert needs two minutes of errors: the other tests run in the meantime.
const traffic = new Traffic(`http://localhost:${failingPort}/api/job/run/wakeUp`);

const heartbeats = async () => (await receivedRequests(port)).filter(({ path }) => path === "/heartbeat");

beforeAll(async () => {
  await ensureImages(["node", "prometheus", "alertmanager"], console.log);
  await stack.up(sections(100));
  traffic.start({ everyMilliseconds: 1000 });
}, 300_000);
afterAll(async () => {
  await traffic.stop();
  await stack.down();
}, 120_000);

describe("an alert", () => {
  test("pipeline that works sends a heartbeat every interval", async () => {
    // Started now, since the next test has to wait for it.
    await stopService(stack, "shop");
    const beats = await eventually("three heartbeats", 240, async () => {
      const all = await heartbeats();
      return all.length >= 3 ? all : undefined;
    });
    for (const { body, authorization } of beats) {
      expect(body.alerts.map(({ labels }) => labels["alertname"])).toEqual(["Watchdog"]);
      // The receiver's token is sent only to that receiver.
      expect(authorization).toBeUndefined();
    }
    const pauses = beats.slice(1).map(({ at }, index) => (at - (beats[index]?.at ?? 0)) / 1000);
    for (const pause of pauses) expect(Math.abs(pause - heartbeatSeconds)).toBeLessThan(2);
  }, 260_000);

  test("for a service without pods reaches its receiver once, and so does its resolution", async () => {
    const [message] = await waitForNotifications(port, down, 1, 180);
    expect(message).toMatchObject({ status: "firing", receiver: "hook" });
    expect(message?.alerts).toHaveLength(1);
    expect(message?.alerts[0]).toMatchObject({
      status: "firing",
      labels: { alertname: "ServiceDown", severity: "critical", namespace: stack.apps, service: "shop" },
      annotations: { runbook_url: "docs/runbooks/service-down.md" },
    });
    await sleep(thriceSeconds * 1000);
    expect(await messagesOn(port, ...down)).toHaveLength(1);

    await kubectl(["scale", "deployment/shop", "--namespace", stack.apps, "--replicas=2"]);
    const told = await waitForNotifications(port, down, 2, 120);
    await sleep(10_000);
    expect(await messagesOn(port, ...down)).toHaveLength(2);
    expect(told.map(({ status }) => status)).toEqual(["firing", "resolved"]);
    const posts = (await receivedRequests(port)).filter(({ path }) => path === "/alerts");
    expect(new Set(posts.map(({ authorization }) => authorization))).toEqual(new Set([`Bearer ${token}`]));
    expect(posts.filter(({ body }) => body.commonLabels["alertname"] === "Watchdog")).toEqual([]);
  }, 400_000);

  test("for an app that returns errors is sent to its receiver once, and resolved once after the fix", async () => {
    const [message] = await waitForNotifications(port, errors, 1, 180);
    expect(traffic.statuses).toEqual(new Set([500]));
    expect(message).toMatchObject({ status: "firing", receiver: "hook" });
    expect(message?.alerts).toHaveLength(1);
    expect(message?.alerts[0]).toMatchObject({
      status: "firing",
      labels: { alertname: "ServiceErrorsHigh", severity: "critical", namespace: stack.apps, service: "till" },
      annotations: {
        summary: "Service till has a high error rate",
        description: expect.stringMatching(
          /^100% of the requests to alerts-apps\/till in the last hour failed with a server error/,
        ),
        runbook_url: "docs/runbooks/service-errors.md",
      },
    });

    // It takes longer than three intervals: any duplicates in that time are found at the end.
    await stack.up(sections(0));
    // The alert resolves only once at most one in seven requests of the last five minutes has failed.
    traffic.start({ everyMilliseconds: 10 });
    const told = await waitForNotifications(port, errors, 2, 180);
    expect(traffic.statuses).toContain(200);
    await sleep(thriceSeconds * 1000);
    expect(await messagesOn(port, ...errors)).toHaveLength(2);
    expect(told.map(({ status }) => status)).toEqual(["firing", "resolved"]);
    expect(told[1]?.alerts.map(({ status, labels }) => [status, labels["service"]])).toEqual([["resolved", "till"]]);
  }, 500_000);

  test("shows its receiver in Alertmanager", async () => {
    const pod = await only("pods", stack.monitoring, "app=alertmanager");
    const answer = await kubectl([
      ...["exec", "--namespace", stack.monitoring, pod.metadata.name, "--", "amtool", "config", "routes", "test"],
      "--config.file=/etc/alertmanager/alertmanager.yml",
      ...["alertname=ServiceDown", "severity=critical"],
    ]);
    expect(answer.trim()).toBe("hook");
  });
});
