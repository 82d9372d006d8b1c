import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished, vi } from "vitest";
import { stringify } from "yaml";
import { alertmanagerConfig } from "../../../src/plan/monitoring/rules/alertmanager-config.ts";
import {
  alertmanagerCredentials,
  credentialsDirectory,
} from "../../../src/plan/monitoring/rules/alertmanager-credentials.ts";
import { prometheusConfig } from "../../../src/plan/monitoring/scrape/prometheus.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import type { Message } from "../../support/webhook-receiver.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { freePort } from "../../support/free-port.ts";
import { prometheusBinary, PrometheusProcess } from "./prometheus-process.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

const alertmanagerBinary = binaryPath("alertmanager", "alertmanager");
const lacksBinary = [prometheusBinary, alertmanagerBinary].some(isMissing);

const rules = {
  groups: [
    {
      name: "payments",
      rules: [{ alert: "PaymentsStuck", expr: "vector(3) > 2", labels: { severity: "page", team: "payments" } }],
    },
  ],
};

it.skipIf(lacksBinary)("a user-defined alert reaches only its team", async () => {
  const told = new Map<string, Message>();
  const hook = createServer((question, answer) => {
    void text(question).then((body) => {
      told.set(question.url ?? "", JSON.parse(body) as Message);
      answer.end();
    });
  }).listen(0, "127.0.0.1");
  await once(hook, "listening");
  const webhook = (team: string) => ({ url: `http://127.0.0.1:${(hook.address() as AddressInfo).port}/${team}` });

  const directory = temporaryDirectory();
  const receivers = {
    payments: { match: { team: "payments" }, webhook: webhook("payments") },
    shop: { match: { team: ["shop", "cart"] }, webhook: webhook("shop") },
    everybody: { webhook: webhook("everybody") },
  };
  const often = { groupWaitSeconds: 0, groupIntervalSeconds: 1, repeatHours: 1 };
  const config = alertmanagerConfig({ receivers, ...often }).replaceAll(credentialsDirectory, directory);
  writeFileSync(join(directory, "alertmanager.yml"), config);
  for (const [name, text] of Object.entries(alertmanagerCredentials({ receivers })))
    writeFileSync(join(directory, name), text);
  const address = `127.0.0.1:${await freePort()}`;
  const alertmanager = spawn(
    alertmanagerBinary,
    [
      `--config.file=${directory}/alertmanager.yml`,
      `--storage.path=${directory}/data`,
      `--web.listen-address=${address}`,
      "--cluster.listen-address=",
    ],
    { stdio: "ignore" },
  );
  const ready = async () => expect((await fetch(`http://${address}/-/ready`)).ok).toBe(true);
  onTestFinished(async () => {
    const ended = once(alertmanager, "exit");
    alertmanager.kill("SIGKILL");
    await ended;
    hook.closeAllConnections();
    hook.close();
  });
  // A failed notification is retried after a minute.
  await vi.waitFor(ready, hangMillis);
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
