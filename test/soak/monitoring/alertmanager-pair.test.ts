import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { waitForNotifications, receivedRequests, webhookService, messagesOn } from "../../support/webhook-receiver.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, pods } from "../../e2e/support/quorum.ts";
import { stopService } from "../support/stop-service.ts";

const stack = new OwnStack("alert-pair");
const port = 9488;
const app = { image: "app", role: "web", replicas: 2, resources: { cpuMillis: 20, memoryMiB: 96 } };
const on = (service: string) => ["ServiceDown", service] as const;
/** Longer than a replica's silence after its start, and than Prometheus takes to send it the firing alerts. */
const settledMs = 90_000;

const sections = (groupWaitSeconds: number): Sections => ({
  services: { shop: app, cart: app, hook: webhookService(port) },
  monitoring: {
    prometheus: { enabled: true, replicas: 2, scrapeIntervalSeconds: 5, retentionDays: 1, cpuMillis: 50 },
    metricsServer: { enabled: false },
    kubeStateMetrics: { enabled: false },
    alertmanager: {
      enabled: true,
      replicas: 2,
      groupWaitSeconds,
      groupIntervalSeconds: 5,
      receivers: { hook: { webhook: { call: "hook/alerts" } } },
      deadMansSwitch: { call: "hook/heartbeat", intervalSeconds: 30 },
    },
  },
});

const inMember = (ordinal: number, ...command: string[]) =>
  kubectl(["exec", "--namespace", stack.monitoring, `alertmanager-${ordinal}`, "--", ...command]);
const amtool = (ordinal: number, ...args: string[]) =>
  inMember(ordinal, "amtool", ...args, "--alertmanager.url=http://localhost:9093");
const statuses = async (service: string) => (await messagesOn(port, ...on(service))).map(({ status }) => status);

/** As in a host failure: no graceful shutdown. */
async function kill(...names: string[]): Promise<void> {
  await kubectl(["delete", "pod", "--namespace", stack.monitoring, "--force", "--grace-period=0", ...names]);
}

const bothReady = (what: string) =>
  eventually(`both pods of ${what} are ready`, 180, async () => {
    const all = await pods(what, stack.monitoring);
    return all.length === 2 && all.every(({ ready }) => ready) ? true : undefined;
  });

/** Both replicas see each other. */
const together = () =>
  eventually("both members are one cluster", 120, async () => {
    const shown = await Promise.all([0, 1].map((ordinal) => amtool(ordinal, "cluster", "show", "--output=json")));
    const members = shown.map((text) => JSON.parse(text) as { status: string; peers: unknown[] });
    return members.every(({ status, peers }) => status === "ready" && peers.length === 2) ? true : undefined;
  });

beforeAll(async () => {
  await ensureImages(["node", "prometheus", "alertmanager"], console.log);
  await stack.up(sections(2));
});
afterAll(() => stack.down());

describe("two Alertmanager replicas with two Prometheus replicas", () => {
  it("form one cluster, to which both servers send alerts", async () => {
    await together();
    await eventually("a heartbeat", 180, async () => ((await receivedRequests(port)).length > 0 ? true : undefined));
    for (const ordinal of [0, 1]) expect(await amtool(ordinal, "alert", "query")).toContain("Watchdog");
  });

  it("notify once, even if one of each is killed while the alert fires", async () => {
    await stopService(stack, "shop");
    await waitForNotifications(port, on("shop"), 1, 180);
    await kill("alertmanager-0", "prometheus-0");
    await bothReady("alertmanager");
    await bothReady("prometheus-server");
    await sleep(settledMs);
    expect(await statuses("shop")).toEqual(["firing"]);
    await together();
  });

  it("notify once, even if one of each is killed before the notification", async () => {
    await stopService(stack, "cart");
    // It fires after a minute.
    await sleep(40_000);
    expect(await statuses("cart")).toEqual([]);
    await kill("alertmanager-1", "prometheus-1");
    await waitForNotifications(port, on("cart"), 1, 120);
    await bothReady("alertmanager");
    await bothReady("prometheus-server");
    await sleep(settledMs);
    expect(await statuses("cart")).toEqual(["firing"]);
    expect(await statuses("shop")).toEqual(["firing"]);
  });

  it("notify of resolutions once across a configuration change, and keep their silences", async () => {
    await amtool(0, "silence", "add", "alertname=Nothing", "--comment=a story", "--duration=1h", "--author=story");
    const before = (await pods("alertmanager", stack.monitoring)).map(({ uid }) => uid);
    // It also restores the pods of the two services.
    await stack.up(sections(3));
    const after = await pods("alertmanager", stack.monitoring);
    expect(after.filter(({ uid }) => before.includes(uid))).toEqual([]);
    for (const ordinal of [0, 1]) {
      expect(await amtool(ordinal, "config", "show")).toContain("group_wait: 3s");
      expect(await amtool(ordinal, "silence", "query", "--output=json")).toContain("a story");
    }
    for (const service of ["shop", "cart"]) await waitForNotifications(port, on(service), 2, 180);
    await sleep(settledMs);
    for (const service of ["shop", "cart"]) expect(await statuses(service)).toEqual(["firing", "resolved"]);
    const { stdout } = await stack.preview(sections(3));
    expect(stdout).toMatch(/^0 to be created, 0 to be changed, 0 to be deleted/m);
  });
});
