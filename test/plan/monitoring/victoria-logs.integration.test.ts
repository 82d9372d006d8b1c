import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import {
  victoriaLogsData,
  victoriaLogsFlags,
  victoriaLogsKey,
} from "../../../src/plan/monitoring/logs/victoria-logs.ts";
import { maxStoredLines, searchDeletedPods } from "../../../src/operations/pods/stored-logs.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { freePort } from "../../support/free-port.ts";
import { collector, RunningGateway } from "./running-gateway.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

const settings = { retentionDays: 14, storageGiB: 10 };

const program = binaryPath("victoria-logs", "victoria-logs");

describe.skipIf([program, collector].some(isMissing))("the real VictoriaLogs", () => {
  const key = "of-this-pod";
  const directory = mkdtempSync(join(tmpdir(), "quorum-logs-"));
  let url = "";
  let running: ChildProcess;

  beforeAll(async () => {
    const port = await freePort();
    url = `http://127.0.0.1:${port}`;
    const flags = victoriaLogsFlags(port, settings).map((flag) =>
      flag
        .replace("-httpListenAddr=", "-httpListenAddr=127.0.0.1")
        .replace(victoriaLogsData, directory)
        .replace(`$(${victoriaLogsKey})`, key),
    );
    running = spawn(program, flags, { stdio: "ignore" });
    while (
      !(await fetch(`${url}/health`).then(
        ({ ok }) => ok,
        () => false,
      ))
    ) {
      if (running.exitCode !== null) throw new Error(`it ended with ${running.exitCode}`);
      await sleep(50);
    }
  });
  afterAll(async () => {
    const ended = once(running, "exit");
    running.kill("SIGTERM");
    await ended;
    rmSync(directory, { recursive: true });
  });

  const search = async (query: string) => {
    const answer = await fetch(`${url}/select/logsql/query?query=${encodeURIComponent(query)}`);
    return (await answer.text())
      .split("\n")
      .flatMap((line) => (line === "" ? [] : [JSON.parse(line) as Record<string, string>]));
  };

  test("finds an application's logs by namespace, app, level and trace", async () => {
    const gateway = new RunningGateway();
    onTestFinished(() => gateway.end());
    await gateway.start({ zipkin: false, loki: false, victoriaLogs: true }, true, url);
    const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
    const line = JSON.stringify({ level: "warn", msg: "order 7 is paid", traceId });
    const named = { "service.name": "shop", "k8s.namespace.name": "apps", "k8s.pod.name": "shop-1" };
    const attributes = Object.entries(named).map(([key, stringValue]) => ({ key, value: { stringValue } }));
    const logRecords = [{ timeUnixNano: `${Date.now()}000000`, body: { stringValue: line } }];
    const resourceLogs = [{ resource: { attributes }, scopeLogs: [{ scope: { name: "shop" }, logRecords }] }];
    expect(await gateway.send("logs", { resourceLogs })).toBe(200);
    const found = await vi.waitUntil(async () => (await search(`trace_id:${traceId}`))[0], hangMillis);
    expect(found).toEqual({
      _msg: line,
      _stream: '{app="shop",namespace="apps",pod="shop-1",source="apps"}',
      ...{ source: "apps", namespace: "apps", app: "shop", pod: "shop-1", level: "warn", trace_id: traceId },
      ...{ _time: expect.any(String), _stream_id: expect.any(String) },
    });
    expect(await search('{namespace="apps", app="shop"} level:warn')).toHaveLength(1);
    expect(await search('{namespace="apps", app="shop"} level:error')).toEqual([]);
  });

  test("gives `logs --since` the latest lines of a service's deleted pods, and no others", async () => {
    const now = Math.floor(Date.now() / 1000) * 1000;
    const line = (pod: string, _msg: string, secondsAgo: number, more = {}) => ({
      ...{ source: "pods", namespace: "apps", app: "web", container: "web", pod, _msg },
      ...{ _time: new Date(now - secondsAgo * 1000).toISOString(), ...more },
    });
    const lines = [
      line("web-1-gone", "Error: no database\n  at start", 60),
      line("web-1-gone", "too early", 7200),
      line("web-1-gone", "of the sidecar", 60, { container: "istio-proxy" }),
      line("web-2-alive", "of an existing pod", 60),
      line("web-worker-1", "of another service", 60, { app: "web-worker" }),
      ...Array.from({ length: maxStoredLines + 1 }, (_, n) =>
        line("busy-1", `line ${n}`, 60 - n / 1000, { app: "busy" }),
      ),
    ];
    await fetch(`${url}/insert/jsonline?_stream_fields=source,namespace,app,pod,container`, {
      method: "POST",
      headers: { "content-type": "application/stream+json" },
      body: lines.map((one) => JSON.stringify(one)).join("\n"),
    });
    await vi.waitUntil(async () => (await search("source:pods")).length === lines.length, hangMillis);
    const pods = [{ apiVersion: "v1", kind: "Pod", metadata: { name: "web-2-alive" } }];
    const of = (name: string) =>
      searchDeletedPods(
        "victoriaLogs",
        async (path) => (await fetch(`${url}${path}`)).text(),
        { name, namespace: "apps", kind: "service", pods },
        new Date(now - 3_600_000),
      );
    const time = new Date(now - 60_000).toISOString().replace("Z", "000000Z");
    expect(await of("web")).toEqual({
      lines: ["Error: no database", "  at start"].map((text) => ({ source: "web-gone", time, text })),
      isComplete: true,
    });
    const busy = await of("busy");
    expect(busy.isComplete).toBe(false);
    expect(busy.lines.map(({ text }) => text)).toContain(`line ${maxStoredLines}`);
    expect(busy.lines.map(({ text }) => text)).not.toContain("line 0");
  });

  test("serves its UI, and allows no cross-origin reads", async () => {
    const page = await fetch(`${url}/select/vmui/`, { headers: { origin: "https://elsewhere.example.com" } });
    expect(await page.text()).toContain('<div id="root"');
    expect(page.headers.get("access-control-allow-origin")).toBeNull();
  });

  test("requires its key for the partition API", async () => {
    const list = (more: string) => fetch(`${url}/internal/partition/list${more}`);
    expect((await list("")).status).toBe(401);
    expect((await list(`?authKey=${key}`)).status).toBe(200);
  });
});
