import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { stringify } from "yaml";
import type { PrometheusApi } from "./prometheus-api.ts";
import { PrometheusProcess } from "./prometheus-process.ts";
import { pageAfter } from "./series-files.ts";
import { hangMillis } from "../../support/hang-timeout.ts";

export interface RecordingRule {
  readonly record: string;
  readonly expr: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

export interface ScratchPages {
  /** Metrics pages by name; their own labels identify their source. */
  readonly pages: Readonly<Record<string, string>>;
  readonly rules?: readonly RecordingRule[];
  /** Servers whose series it reads too. */
  readonly reads?: readonly PrometheusApi[];
  /** External labels of these servers. Without them, a series that both record would exist twice, and joins with it fail. */
  readonly externalLabels?: Readonly<Record<string, string>>;
}

/**
 * A real Prometheus on a free local port, which scrapes fixture pages twice a second and reads other servers' series.
 */
export class ScratchPrometheus {
  readonly api: PrometheusApi;
  readonly #server: Server;
  readonly #process: PrometheusProcess;

  private constructor(server: Server, process: PrometheusProcess) {
    this.api = process.api;
    this.#server = server;
    this.#process = process;
  }

  /** Starts a server, and waits until it has scraped every page often enough for a rate and for dependent rules. */
  static async start({ pages, rules = [], reads = [], externalLabels = {} }: ScratchPages): Promise<ScratchPrometheus> {
    const startedAt = Date.now();
    const pageServer = createServer(({ url = "" }, answer) => {
      const page = pages[url.slice(1)] ?? "";
      answer.writeHead(200, { "content-type": "text/plain; version=0.0.4" });
      // With their own timestamps, series do not become stale when a scrape times out on a busy machine.
      const now = Date.now();
      answer.end(pageAfter(page, (now - startedAt) / 1000).replaceAll(/^[^#\s].*/gm, `$& ${now}`));
    }).listen(0, "127.0.0.1");
    await once(pageServer, "listening");
    const target = `127.0.0.1:${(pageServer.address() as AddressInfo).port}`;
    const config = {
      global: { scrape_interval: "500ms", external_labels: externalLabels },
      rule_files: ["rules.yml"],
      remote_read: reads.map(({ url }) => ({ url: `${url}/api/v1/read`, read_recent: true })),
      scrape_configs: Object.keys(pages).map((name) => ({
        job_name: `page-${name}`,
        metrics_path: `/${name}`,
        honor_labels: true,
        static_configs: [{ targets: [target] }],
      })),
    };
    const server = await PrometheusProcess.start({
      "prometheus.yml": stringify(config),
      "rules.yml": stringify({ groups: [{ name: "all", interval: "500ms", rules }] }),
    });
    const scratch = new ScratchPrometheus(pageServer, server);
    await scratch.#scraped(target, Object.keys(pages).length, rules.length > 0 ? 6 : 4);
    return scratch;
  }

  async #scraped(target: string, pages: number, times: number): Promise<void> {
    for (let attempt = 0; attempt < hangMillis / 250; attempt++) {
      await sleep(250);
      const often = `count(sum_over_time(up{job=~"page-.*", instance="${target}"}[1h]) >= ${times})`;
      const [found] = await this.api.numbers(often, { instant: true, stepSeconds: 1 }).catch(() => []);
      if (found === pages) return;
      if (this.#process.hasEnded) break;
    }
    await this.stop();
    throw new Error("the scratch Prometheus did not scrape its pages");
  }

  async stop(): Promise<void> {
    this.#server.close();
    this.#server.closeAllConnections();
    // None of its data is kept.
    await this.#process.remove();
  }
}
