import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync, mkdtempSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, stringify } from "yaml";
import { insideUrl } from "../../../src/plan/catalog/inside-url.ts";
import { gatewayConfig, type GatewaySettings } from "../../../src/plan/monitoring/logs/gateway-config.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { freePort } from "../../support/free-port.ts";

export const collector = binaryPath("opentelemetry-collector", "otelcol-contrib");

export interface ZipkinSpan {
  readonly traceId: string;
  readonly id: string;
  readonly parentId?: string;
  readonly kind?: string;
  readonly name: string;
  readonly localEndpoint?: { readonly serviceName?: string };
  readonly tags?: Readonly<Record<string, string>>;
  readonly annotations?: readonly { readonly value: string }[];
}

/** Runs the gateway's real configuration on loopback ports, with a fake Zipkin and a fake Loki. */
export class RunningGateway {
  readonly spans: ZipkinSpan[] = [];
  /** The request bodies that Loki received, as strings. */
  readonly logs: string[] = [];
  /** The status that the fake Zipkin responds with. */
  answer = 202;
  /** The number of requests that it has rejected. */
  refused = 0;
  otlp = "";
  #metrics = "";
  #served = "";
  readonly #folder = mkdtempSync(join(tmpdir(), "quorum-gateway-"));
  readonly #server: Server;
  #process: ChildProcess | undefined;

  constructor() {
    this.#server = createServer((request, response) => {
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", () => {
        const text = Buffer.concat(chunks).toString();
        const zipkin = request.url?.endsWith("/spans") ?? false;
        if (!zipkin) this.logs.push(text);
        else if (this.answer === 202) this.spans.push(...(JSON.parse(text) as ZipkinSpan[]));
        else this.refused += 1;
        response.writeHead(zipkin ? this.answer : 200, { "content-type": "application/json" }).end("{}");
      });
    });
  }

  /**
   * @param patience whether it retries rejected data for 5 minutes, or drops it immediately
   * @param victoriaLogs the URL of a real VictoriaLogs, if the settings enable it
   */
  async start(settings: Partial<GatewaySettings> = {}, patience = true, victoriaLogs = ""): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const { port } = this.#server.address() as AddressInfo;
    const [otlp, metrics, served] = [await freePort(), await freePort(), await freePort()];
    this.#served = `http://127.0.0.1:${served}/metrics`;
    this.otlp = `http://127.0.0.1:${otlp}`;
    this.#metrics = `http://127.0.0.1:${metrics}/metrics`;
    const file = join(this.#folder, "config.yaml");
    const text = localConfig(`http://127.0.0.1:${port}`, { otlp, metrics, served }, settings, patience);
    writeFileSync(file, text.replace(insideUrl("victoriaLogs", false), victoriaLogs));
    this.#process = spawn(collector, ["--config", file], {
      stdio: ["ignore", "ignore", "pipe"],
      env: { POD_NAME: "gateway-0" },
    });
    let output = "";
    this.#process.stderr?.on("data", (chunk: Buffer) => (output += chunk.toString()));
    while (!output.includes("Everything is ready")) {
      if (this.#process.exitCode !== null) throw new Error(`the collector ended:\n${output}`);
      await sleep(20);
    }
  }

  /** Sends as an application does: `traces` or `logs`, in OTLP's JSON. */
  async send(signal: "traces" | "logs" | "metrics", body: object): Promise<number> {
    const answer = await fetch(`${this.otlp}/v1/${signal}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    });
    return answer.status;
  }

  /** Its own metrics by name, with the labels of each. */
  async series(): Promise<Map<string, string>> {
    const text = await (await fetch(this.#metrics)).text();
    const samples = [...text.matchAll(/^([a-z_]+)(?:\{(.*)\})? \S+$/gm)];
    return new Map(samples.map(([, name = "", labels = ""]) => [name, labels]));
  }

  /** The metrics of applications, as a Prometheus outside the stack scrapes them. */
  async served(): Promise<string> {
    return (await fetch(this.#served)).text();
  }

  async end(): Promise<void> {
    const running = this.#process;
    if (running !== undefined && running.exitCode === null) {
      const ended = once(running, "exit");
      running.kill("SIGTERM");
      await ended;
    }
    this.#server.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

interface Config {
  extensions: { health_check: { endpoint: string } };
  receivers: { otlp: { protocols: { grpc: { endpoint: string }; http: { endpoint: string } } } };
  connectors?: { span_metrics: { metrics_flush_interval: string } };
  processors: { batch: { timeout: string } };
  exporters: Record<string, { endpoint: string; retry_on_failure: object }>;
  service: { telemetry: { metrics: { readers: { pull: { exporter: { prometheus: object } } }[] } } };
}

interface Ports {
  readonly otlp: number;
  readonly metrics: number;
  readonly served: number;
}

function localConfig(sink: string, ports: Ports, settings: Partial<GatewaySettings>, patience: boolean): string {
  const text = gatewayConfig({ zipkin: true, loki: true, samplePercent: 100, redact: [], memoryMiB: 192, ...settings });
  const config = parse(text) as Config;
  config.extensions.health_check.endpoint = "127.0.0.1:0";
  config.receivers.otlp.protocols.grpc.endpoint = "127.0.0.1:0";
  config.receivers.otlp.protocols.http.endpoint = `127.0.0.1:${ports.otlp}`;
  config.processors.batch.timeout = "50ms";
  if (config.connectors) config.connectors.span_metrics.metrics_flush_interval = "100ms";
  const { zipkin, "otlphttp/loki": loki, prometheus } = config.exporters;
  if (zipkin) {
    zipkin.endpoint = `${sink}/api/v2/spans`;
    if (!patience) zipkin.retry_on_failure = { enabled: false };
  }
  if (prometheus) prometheus.endpoint = `127.0.0.1:${ports.served}`;
  if (loki) Object.assign(loki, { endpoint: `${sink}/otlp`, encoding: "json", compression: "none" });
  for (const { pull } of config.service.telemetry.metrics.readers)
    Object.assign(pull.exporter.prometheus, { host: "127.0.0.1", port: ports.metrics });
  return stringify(config, { lineWidth: 0 });
}
