import { readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { type Document, parseDocument } from "yaml";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { run } from "../../../src/system/run.ts";
import { eventually, succeed } from "../../e2e/support/quorum.ts";

/** An app without metrics, which answers 500 once /tmp/broken exists. It prints the notifications that it gets. */
export const appCommand = [
  "node",
  "-e",
  `process.on("SIGTERM", () => process.exit());
http.createServer(async (request, response) => {
  if (request.method === "POST") console.log(await require("stream/consumers").text(request));
  response.writeHead(fs.existsSync("/tmp/broken") ? 500 : 200).end();
}).listen(8080)`,
];

interface Notification {
  /** Severity, name, service and, for a site, the check. */
  readonly alert: string;
  readonly stack: string;
  readonly summary: string;
}

interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** A stack with the services web, blog, old, db and cache, whose alerts go to its service hook. */
export class WatchedStack {
  readonly name: string;
  readonly #file: string;
  readonly #kubeconfig: string;
  readonly #apps: string;
  readonly #monitoring: string;

  constructor(name: string, file: string, kubeconfig: string, namespaces: { apps: string; monitoring: string }) {
    this.name = name;
    this.#file = file;
    this.#kubeconfig = kubeconfig;
    this.#apps = namespaces.apps;
    this.#monitoring = namespaces.monitoring;
  }

  /** Changes the stack file. @param values by their paths, such as `services.web.replicas`; undefined removes a key */
  edit(values: Readonly<Record<string, unknown>>): void {
    const document: Document = parseDocument(readFileSync(this.#file, "utf8"));
    for (const [key, value] of Object.entries(values)) {
      const path = ["config", ...`quorum:${key}`.split(".")];
      if (value === undefined) document.deleteIn(path);
      else document.setIn(path, document.createNode(value, { aliasDuplicateObjects: false }));
    }
    writeFileSync(this.#file, document.toString());
  }

  async quorum(...args: string[]): Promise<string> {
    const PATH = `${dirname(binaryPath("kubernetes", "kubectl"))}:${process.env["PATH"] ?? ""}`;
    const { stdout, seconds } = await succeed([...args, "--stack", this.name, "--config-file", this.#file], { PATH });
    console.log(`${this.name}: ${args.join(" ")}: ${seconds.toFixed(0)} s\n${args[0] === "status" ? stdout : ""}`);
    return stdout;
  }

  kubectl(...args: string[]): Promise<string> {
    const flags = ["--kubeconfig", this.#kubeconfig, "--namespace", this.#apps];
    return run(binaryPath("kubernetes", "kubectl"), [...flags, ...args]);
  }

  /** Runs a script in the pod of a service. */
  shell(service: string, script: string): Promise<string> {
    return this.kubectl("exec", `deployment/${service}`, "--", "bash", "-ec", script);
  }

  /** The number of series that an expression has. */
  async count(expression: string): Promise<number> {
    const path = `/api/v1/namespaces/${this.#monitoring}/pods/prometheus-0:9090/proxy/api/v1/query`;
    const answer = await this.kubectl("get", "--raw", `${path}?query=${encodeURIComponent(expression)}`);
    return (JSON.parse(answer) as { data: { result: unknown[] } }).data.result.length;
  }

  async until(expression: string, series: number): Promise<void> {
    await eventually(
      `${series} series of ${expression}`,
      240,
      async () => (await this.count(expression)) === series || sleep(3000, undefined),
    );
  }

  async notifications(): Promise<Notification[]> {
    const lines = (await this.kubectl("logs", "deployment/hook")).split("\n").filter((line) => line.startsWith("{"));
    return lines
      .flatMap((line) => (JSON.parse(line) as { alerts: Alert[] }).alerts)
      .map(({ labels, annotations: { summary = "" } }) => ({
        alert: ["severity", "alertname", "service", "check"].flatMap((label) => labels[label] ?? []).join(" "),
        stack: labels["stack"] ?? "",
        summary,
      }));
  }

  /** Causes an outage, and waits for its notification, which has to arrive within five minutes. */
  async expectPage(alert: string, summary: string, cause: () => Promise<unknown>): Promise<void> {
    await cause();
    const started = performance.now();
    const seconds = () => (performance.now() - started) / 1000;
    const arrived = async () => (await this.notifications()).find((item) => item.alert === alert);
    while (seconds() < 300 && (await arrived()) === undefined) await sleep(5000);
    console.log(`${this.name}: ${alert}: after ${seconds().toFixed(0)} s`);
    expect(await arrived(), alert).toEqual({
      alert,
      stack: this.name,
      summary: expect.stringContaining(summary) as string,
    });
  }

  /** The working set of each exporter in MiB, as the kubelet reports it. */
  async exporterMemory(): Promise<number[]> {
    const node = await this.kubectl("get", "nodes", "--output", "jsonpath={.items[0].metadata.name}");
    const { pods } = JSON.parse(await this.kubectl("get", "--raw", `/api/v1/nodes/${node}/proxy/stats/summary`)) as {
      pods: { podRef: { name: string; namespace: string }; memory: { workingSetBytes: number } }[];
    };
    return pods
      .filter(({ podRef }) => [this.#apps, this.#monitoring].includes(podRef.namespace))
      .filter(({ podRef }) => /^(blackbox|quorum)-exporter/.test(podRef.name))
      .map(({ podRef, memory }) => {
        console.log(`${this.name}: ${podRef.name}: ${(memory.workingSetBytes / 2 ** 20).toFixed(1)} MiB`);
        return memory.workingSetBytes / 2 ** 20;
      });
  }
}
