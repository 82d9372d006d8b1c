import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished, vi } from "vitest";
import { stringify } from "yaml";
import { alertmanagerConfig, linkTemplates } from "../../../src/plan/monitoring/rules/alertmanager-config.ts";
import { alertmanagerCredentials } from "../../../src/plan/monitoring/rules/alertmanager-credentials.ts";
import { prometheusConfig } from "../../../src/plan/monitoring/scrape/prometheus.ts";
import type { Message } from "../../support/webhook-receiver.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { alertmanagerBinary, startAlertmanager } from "./alertmanager-process.ts";
import { prometheusBinary, PrometheusProcess } from "./prometheus-process.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

const lacksBinary = [prometheusBinary, alertmanagerBinary].some(isMissing);

const rules = {
  groups: [
    {
      name: "payments",
      rules: [{ alert: "PaymentsStuck", expr: "vector(3) > 2", labels: { severity: "page", team: "payments" } }],
    },
  ],
};

const often = { groupWaitSeconds: 0, groupIntervalSeconds: 1, repeatHours: 1 };

/** Receives JSON until the test ends. @returns its URL */
async function listening(receive: (path: string, body: unknown) => void): Promise<string> {
  const hook = createServer((question, answer) => {
    void text(question).then((body) => {
      receive(question.url ?? "", JSON.parse(body));
      answer.end();
    });
  }).listen(0, "127.0.0.1");
  await once(hook, "listening");
  onTestFinished(() => {
    hook.closeAllConnections();
    hook.close();
  });
  return `http://127.0.0.1:${(hook.address() as AddressInfo).port}`;
}

it.skipIf(lacksBinary)("a user-defined alert reaches only its team", async () => {
  const told = new Map<string, Message>();
  const hook = await listening((path, body) => told.set(path, body as Message));
  const webhook = (team: string) => ({ url: `${hook}/${team}` });

  const receivers = {
    payments: { match: { team: "payments" }, webhook: webhook("payments") },
    shop: { match: { team: ["shop", "cart"] }, webhook: webhook("shop") },
    everybody: { webhook: webhook("everybody") },
  };
  const { address, stop } = await startAlertmanager({
    "alertmanager.yml": alertmanagerConfig({ receivers, ...often }),
    ...alertmanagerCredentials({ receivers }),
  });
  onTestFinished(stop);
  const defaults = { jobs: [], scrapeIntervalSeconds: 1, samplesPerTarget: 1000, externalLabels: { stack: "dev" } };
  const prometheus = await PrometheusProcess.start({
    "prometheus.yml": prometheusConfig({ ...defaults, alertmanagers: [address] }),
    "own.rules.yml": stringify(rules),
  });
  onTestFinished(() => prometheus.remove());

  await vi.waitFor(() => expect([...told.keys()].sort()).toEqual(["/everybody", "/payments"]), hangMillis);
  expect(told.get("/payments")).toMatchObject({
    status: "firing",
    receiver: "payments",
    commonLabels: { alertname: "PaymentsStuck", severity: "page", team: "payments", stack: "dev" },
  });
});

it.skipIf(lacksBinary)("the same alert of two stacks or clusters is two incidents of PagerDuty", async () => {
  const events: { dedup_key: string; payload: { summary: string } }[] = [];
  const pagerDuty = await listening((_, body) => events.push(body as (typeof events)[number]));
  const receivers = { pager: { pagerduty: { routingKey: "key" } } };
  for (const [cluster, stack] of [
    ["east", "prod"],
    ["east", "staging"],
    ["west", "prod"],
  ]) {
    const { address, stop } = await startAlertmanager({
      "alertmanager.yml": `global: { pagerduty_url: "${pagerDuty}" }\n${alertmanagerConfig({ receivers, ...often })}`,
      "messages.tmpl": readFileSync(join(packageRoot, "data/alertmanager/messages.tmpl"), "utf8"),
      "links.tmpl": linkTemplates({}),
      ...alertmanagerCredentials({ receivers }),
    });
    onTestFinished(stop);
    const labels = {
      alertname: "ServiceDown",
      severity: "critical",
      namespace: "apps",
      service: "web",
      cluster,
      stack,
    };
    const alert = {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify([{ labels }]),
    };
    expect((await fetch(`http://${address}/api/v2/alerts`, alert)).ok).toBe(true);
  }
  await vi.waitFor(() => expect(events).toHaveLength(3), hangMillis);
  expect(new Set(events.map(({ dedup_key }) => dedup_key)).size).toBe(3);
  expect(events.map(({ payload }) => payload.summary)).toContain("[staging] CRITICAL ServiceDown in apps/web");
});
