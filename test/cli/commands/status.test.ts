import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import type { StatusReport } from "../../../src/cli/app/status-report.ts";
import { parts } from "../../../src/plan/catalog/index.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { serveApi } from "../../support/fake-api/server.ts";
import { object } from "../../support/engine-objects.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import { StoredCluster, type StoredObject } from "../../support/stored-cluster.ts";
import { servedPart } from "../served-part.ts";

vi.setConfig({ testTimeout: 120_000 });
const runInClone = installedCopy();
const image = `busybox@sha256:${"a".repeat(64)}`;
const files = {
  "Pulumi.live.yaml": {
    edition: 3,
    services: { web: { image, port: 8080 }, store: { image, port: 8200 } },
    controlPlane: { mode: "existing", context: "test", kubeconfig: "own.kubeconfig" },
    monitoring: { alertmanager: { unattended: true } },
  },
  "cluster.live.yaml": "format: 1\n",
  "own.kubeconfig": "{}",
};
const namespace = "apps";
const startedAt = new Date(Date.now() - 3 * 3_600_000).toISOString();
/** A line of /proc/net/tcp: the pod has sent its SYN to 203.0.113.7:443 three times. */
const unansweredSocket = "0: 0100000A:C350 077100CB:01BB 02 00000001:00000000 01:00000100 00000002";
const denyAll = object("NetworkPolicy", "deny", { namespace, spec: { podSelector: {}, policyTypes: ["Egress"] } });

function objectsOf(name: string, isReady: boolean): object[] {
  const labels = { app: name };
  const count = isReady ? 1 : 0;
  const state = isReady ? { running: { startedAt } } : { terminated: { exitCode: 1, finishedAt: startedAt } };
  return [
    object("Deployment", name, {
      apiVersion: "apps/v1",
      namespace,
      metadata: { labels, generation: 1 },
      spec: { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels } } },
      status: {
        observedGeneration: 1,
        replicas: 1,
        updatedReplicas: 1,
        readyReplicas: count,
        availableReplicas: count,
      },
    }),
    object("Pod", `${name}-1`, {
      namespace,
      metadata: { labels, creationTimestamp: startedAt },
      spec: { containers: [{ name }] },
      status: {
        phase: "Running",
        conditions: [{ type: "Ready", status: isReady ? "True" : "False" }],
        containerStatuses: [{ name, ready: isReady, state }],
      },
    }),
  ];
}

/**
 * Runs a command on a stack whose `web` is ready, but blocked, and writes an SQLite database, while an alert fires. Each request to a pod
 * adds a line such as `> exec web-1` to the command's output, at the moment when it is sent.
 */
async function run(line: string, isStoreReady = true): Promise<CommandRun> {
  const cluster = new StoredCluster();
  cluster.put(...([...objectsOf("web", true), ...objectsOf("store", isStoreReady), denyAll] as StoredObject[]));
  const alerts = JSON.stringify({ data: { result: [{ metric: { alertname: "SiteDown" } }] } });
  const prometheus = createServer((_, response) => response.end(alerts));
  await once(prometheus.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void prometheus.close());
  cluster.put(...servedPart("prometheus", parts.prometheus.port));
  await serveApi((request) => {
    const { verb, name, command } = request;
    if (!["exec", "log", "portforward"].includes(verb)) return cluster.respond(request);
    // During a command, the global console is the command's.
    console.log(`> ${verb} ${name}`);
    if (verb === "portforward") return { port: (prometheus.address() as AddressInfo).port };
    if (verb === "log" || name !== "web-1") return ok("");
    return ok(command.includes("cat") ? unansweredSocket : "open /tmp/notes.db\n");
  });
  return runInClone(line, files);
}

const printedLines = (text: string): string[] => text.split("\n").filter((line) => !/^(> |stack live |$)/.test(line));

test("the table is printed before any request to a healthy pod or to Prometheus", async () => {
  const [before, after] = (await run("status")).text.split(/^ +store +1\/1 .* ready$/m);
  expect(before).not.toContain("> ");
  for (const request of ["exec web-1", "log web-1", "exec store-1", "portforward prometheus-0"])
    expect(after).toContain(`> ${request}`);
});

test("what the slow checks find follows the table, corrects its row, and decides the exit code", async () => {
  const { code, text } = await run("status");
  expect(printedLines(text)).toEqual([
    "  name   ready  restarts  age  state",
    "  web    1/1    0         3 h  ready",
    "  store  1/1    0         3 h  ready",
    'correction: the state of web is "blocked", not "ready"',
    expect.stringMatching(/^due: critical alerts are firing: SiteDown;/),
    expect.stringMatching(/^web is blocked from 203\.0\.113\.7:443; add /),
    expect.stringMatching(/^warning: web writes the SQLite database \/tmp\/notes\.db /),
  ]);
  expect(code).toBe(1);
});

test("a failing pod is diagnosed once, before the table, so that its row needs no correction", async () => {
  const [before, after] = (await run("status", false)).text.split(/^ +store +0\/1 .* crashing$/m);
  expect(before?.match(/^> .*/gm)).toEqual(["> log store-1"]);
  expect(after).toMatch(/^store exited with code 1/m);
  expect(after).not.toMatch(/> log store-1|the state of store/);
});

test("--json is one document, with the results of the slow checks", async () => {
  const { code, text } = await run("status --json");
  expect(JSON.parse(printedLines(text).join("\n")) as StatusReport).toMatchObject({
    due: [expect.stringContaining("SiteDown")],
    workloads: [
      { name: "web", state: "blocked", warnings: [expect.stringContaining("SQLite")] },
      { name: "store", state: "ready" },
    ],
  });
  expect(code).toBe(1);
});
