import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { eventsConfig } from "../../../src/plan/monitoring/logs/log-agent.ts";
import { redactionProblems } from "../../../src/plan/monitoring/logs/redaction-checks.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { redactedLines } from "./redacted-lines.ts";
import { collector, criLine, RunningAgent } from "./running-agent.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

const settings = { namespace: "watch", memoryMiB: 200, redact: ["cust-[0-9]{8}"] };

/** Such as `Nov  3 10:15:30`. */
function syslogTime(time: number): string {
  const [, day = "", month = "", clock = ""] = /^\w+, (\d+) (\w+) \d+ (\S+)/.exec(new Date(time).toUTCString()) ?? [];
  return `${month} ${day.replace(/^0/, " ")} ${clock}`;
}

describe.skipIf(isMissing(collector))("the real collector", () => {
  let agent: RunningAgent;
  const shop = "pods/apps_shop-0_2a1b3a5b-29fe-4e55-8a9b-6851b4602554/web/0.log";
  const where = { source: "pods", namespace: "apps", pod: "shop-0", container: "web", app: "web", node: "node-1" };
  const trace = "4bf92f3577b34da6a3ce929d0e0e4736";
  const lineOf = (text: string) => agent.arrived.find((line) => line.text === text);

  beforeAll(async () => {
    agent = new RunningAgent();
    for (const [, line] of redactedLines) agent.write(shop, criLine(line));
    await agent.start(settings.redact);
    await vi.waitFor(() => expect(agent.arrived).toHaveLength(redactedLines.length), hangMillis);
  });
  afterAll(() => agent.end());

  test.each(redactedLines)("redacts %s", (_what, _line, kept) => {
    expect(lineOf(kept)).toMatchObject({ labels: where });
  });

  test.each([
    [
      `{"level":"info","requestId":"9c051e20-2d48","traceId":"${trace}","spanId":"00f067aa0ba902b7","msg":"woken up"}`,
      { level: "info", request_id: "9c051e20-2d48", traceId: trace, spanId: "00f067aa0ba902b7" },
    ],
    ['{"level":50,"msg":"no such order"}', { level: "error" }],
    // etcd's own trace IDs are plain numbers.
    ['{"level":"warn","trace_id":1890178705,"msg":"slow"}', { level: "warn" }],
    ["I1123 03:03:17.922686       1 cidrallocator.go:278] updated", { level: "info" }],
    ["E1123 03:05:14.169032       1 daemon_controller.go:411] failed", { level: "error" }],
    ['time=2026-11-23T02:43:53.392Z level=WARN source=main.go:1273 msg="slow"', { level: "warn" }],
    ["[ERROR] plugin/errors: 2 example.com. A: read udp: refused", { level: "error" }],
    ["2026-11-23T03:00:00Z INFO started", { level: "info" }],
    ["just a line", {}],
    ['{"level":"of water","msg":"high"}', {}],
    ["{not JSON", {}],
  ])("reads the fields of %s", async (text, fields) => {
    agent.write(shop, criLine(text));
    const line = await vi.waitFor(() => expect(lineOf(text)).toBeDefined(), hangMillis).then(() => lineOf(text));
    expect(line?.fields).toEqual(fields);
    expect(line?.labels).toEqual(where);
  });

  test.each([
    ["an order number", "order 4012888812345678 paid"],
    ["a SHA-256 digest", "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"],
  ])("keeps %s, which only looks like a secret", async (_what, text) => {
    agent.write(shop, criLine(text));
    await vi.waitFor(() => expect(lineOf(text)).toBeDefined(), hangMillis);
  });

  test("redacts several card numbers", async () => {
    agent.write(shop, criLine("order 4012888812345678 paid by 4111111111111111"));
    await vi.waitFor(() => expect(lineOf("order [redacted] paid by [redacted]")).toBeDefined(), hangMillis);
  });

  test("joins the parts into which containerd splits a long line", async () => {
    agent.write(shop, criLine("a".repeat(16_384), true) + criLine("the end"));
    await vi.waitFor(() => expect(lineOf(`${"a".repeat(16_384)}the end`)).toBeDefined(), hangMillis);
  });

  test("joins the lines of an entry, also with another stream's between them", async () => {
    const trace = [
      "ERROR no order",
      "java.lang.IllegalStateException: broken",
      "\tat App.main(App.java:12)",
      "\t... 12 more",
    ];
    const [error = "", exception = "", ...frames] = trace;
    const cause = "Caused by: java.io.EOFException";
    const stderr = (...lines: string[]) => lines.map((line) => criLine(line, false, "stderr")).join("");
    // At once: the agent ends an entry after a second without a further line.
    const written = [stderr(error), criLine(""), stderr(exception), criLine("served 17"), stderr(...frames, cause)];
    agent.write(shop, written.join("") + criLine("  served 18"));
    await vi.waitFor(() => expect(lineOf([exception, ...frames, cause].join("\n"))).toBeDefined(), hangMillis);
    await vi.waitFor(() => expect(lineOf("served 17\n  served 18")).toBeDefined(), hangMillis);
    expect(lineOf(error)?.fields).toEqual({ level: "error" });
    expect(agent.arrived.filter(({ text }) => text.trim() === "")).toEqual([]);
  });

  test("strips colors before it parses lines", async () => {
    const [red, plain] = ["\u001b[31m", "\u001b[0m"];
    const lines = [
      `${red}ERROR no cart${plain}`,
      `${red}    at Cart.pay${plain}`,
      `${plain}`,
      `${red}${plain}  `,
      "next",
    ];
    agent.write(shop, lines.map((line) => criLine(line)).join(""));
    await vi.waitFor(() => expect(lineOf("next")).toBeDefined(), hangMillis);
    expect(lineOf("ERROR no cart\n    at Cart.pay")?.fields).toEqual({ level: "error" });
    expect(agent.arrived.filter(({ text }) => text.trim() === "")).toEqual([]);
  });

  test("keeps indented entries apart", async () => {
    const texts = [
      " INFO | started",
      " WARN | slow",
      "    2026-11-23T03:00:00Z [WARN]  agent: late",
      '  {"level":"info"}',
    ];
    agent.write(shop, texts.map((text) => criLine(text)).join(""));
    for (const text of texts) await vi.waitFor(() => expect(lineOf(text)).toBeDefined(), hangMillis);
  });

  test.each([
    [
      "Docker's",
      (text: string) => `${JSON.stringify({ log: `${text}\n`, stream: "stdout", time: "2026-11-23T03:00:00.99Z" })}\n`,
    ],
    ["CRI-O's", (text: string) => `2026-11-23T04:00:00.993337325+01:00 stdout F ${text}\n`],
  ])("reads %s format", async (name, lineIn) => {
    const text = `ERROR in ${name} format`;
    agent.write(shop, ["", text, "  more", ""].map(lineIn).join(""));
    await vi.waitFor(() => expect(lineOf(`${text}\n  more`)).toBeDefined(), hangMillis);
    const line = lineOf(`${text}\n  more`);
    expect(line).toMatchObject({ labels: where, fields: { level: "error" } });
    expect(new Date(line?.time ?? 0).toISOString()).toMatch(/^2026-11-23T03:00:00\.99/);
  });

  test("reads the logs of the node's processes, labeled by file name", async () => {
    const text = "E1123 03:05:14.169032    1234 pod_workers.go:1301] Error syncing pod";
    agent.write("kubelet.log", `${text}\n`);
    await vi.waitFor(() => expect(lineOf(text)).toBeDefined(), hangMillis);
    expect(lineOf(text)?.labels).toEqual({ source: "node", app: "kubelet", node: "node-1" });
    expect(lineOf(text)?.fields).toEqual({ level: "error", file: "kubelet.log" });
  });

  test("uses the timestamp in a line of a node's file, if it is complete or recent", async () => {
    const near = Math.floor(Date.now() / 1000 - 600) * 1000;
    const klog = new Date(near).toISOString().replace(/^\d+-(\d+)-(\d+)T(.*)\..*$/, "$1$2 $3.000000");
    const states: [string, number | undefined][] = [
      ["<11>1 2026-11-23T10:15:30.5Z web-1 shop 1 - - broken", Date.parse("2026-11-23T10:15:30.5Z")],
      ["2026-11-23T10:15:30.5+01:00 web-1 shop[1]: broken", Date.parse("2026-11-23T09:15:30.5Z")],
      [`${syslogTime(near)} web-1 sshd[12]: session opened`, near],
      [`I${klog}    1234 kubelet.go:12] started`, near],
      [`${syslogTime(near - 5 * 3_600_000)} web-1 sshd[12]: in another time zone`, undefined],
      ["no time", undefined],
    ];
    agent.write("syslog", "first\n");
    await vi.waitFor(() => expect(lineOf("first")).toBeDefined(), hangMillis);
    const written = Date.now();
    agent.write("syslog", states.map(([text]) => `${text}\n`).join(""));
    for (const [text, stated] of states) {
      await vi.waitFor(() => expect(lineOf(text)).toBeDefined(), hangMillis);
      const { time: found = 0 } = lineOf(text) ?? {};
      if (stated === undefined) expect(found, text).toBeGreaterThanOrEqual(written);
      else expect(found, text).toBe(stated);
    }
  });

  test("after a restart, reads what was written in the meantime, and nothing twice", async () => {
    await agent.stop();
    const before = agent.arrived.length;
    agent.write(shop, criLine("written meanwhile"));
    await agent.start();
    await vi.waitFor(() => expect(lineOf("written meanwhile")).toBeDefined(), hangMillis);
    agent.write(shop, criLine("written after"));
    await vi.waitFor(() => expect(lineOf("written after")).toBeDefined(), hangMillis);
    expect(agent.arrived.slice(before).map(({ text }) => text)).toEqual(["written meanwhile", "written after"]);
  });

  test("continues in a file that was rotated while it was down, and skips compressed files", async () => {
    await agent.stop();
    const before = agent.arrived.length;
    agent.write(shop, criLine("before the rotation"));
    agent.rotate(shop, "20261123-030010");
    for (const ending of ["020000.gz", "030010.tmp"]) agent.write(`${shop}.20261123-${ending}`, criLine(ending));
    agent.write(shop, criLine("after the rotation"));
    await agent.start();
    await vi.waitFor(() => expect(lineOf("after the rotation")).toBeDefined(), hangMillis);
    await vi.waitFor(() => expect(lineOf("before the rotation")).toBeDefined(), hangMillis);
    expect(agent.arrived).toHaveLength(before + 2);
    // Late lines have a separate stream, because Loki rejects them in the stream of the latest lines.
    expect(lineOf("before the rotation")?.labels).toEqual({ ...where, node: undefined });
    expect(lineOf("after the rotation")?.labels).toEqual(where);
  });

  test("skips files that were rotated long before its pod started", async () => {
    const rotated = (pod: string) => `pods/apps_${pod}_2a1b3a5b-29fe-4e55-8a9b-6851b4602554/web/0.log.20261123-030010`;
    await agent.stop();
    agent.write(rotated("cart-0"), criLine("long before"));
    await agent.start([], { POD_SEEN: "2026-11-23T04:00:00.123456789Z" });
    agent.write(shop, criLine("since then"));
    await vi.waitFor(() => expect(lineOf("since then")).toBeDefined(), hangMillis);
    await agent.stop();
    agent.write(rotated("cart-1"), criLine("shortly before"));
    await agent.start([], { POD_SEEN: "2026-11-23T04:20:00+01:00" });
    await vi.waitFor(() => expect(lineOf("shortly before")).toBeDefined(), hangMillis);
    expect(lineOf("long before")).toBeUndefined();
  });

  test("accepts the configuration for events", () => {
    const file = join(temporaryDirectory(), "events.yaml");
    writeFileSync(file, eventsConfig(settings));
    expect(execFileSync(collector, ["validate", "--config", file], { stdio: "pipe", encoding: "utf8" })).toBe("");
  });

  test("rejects the patterns that quorum's own check rejects", () => {
    const directory = temporaryDirectory();
    const tried = ["(?<=a)b", "(a)\\1", "a{2000}", "(a"];
    for (const pattern of tried) {
      expect(redactionProblems([pattern])).toHaveLength(1);
      const file = join(directory, "config.yaml");
      writeFileSync(file, eventsConfig({ ...settings, redact: [pattern] }));
      expect(() => execFileSync(collector, ["validate", "--config", file], { stdio: "pipe" })).toThrow(/regex/);
    }
  });
});
