import type { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually } from "../../e2e/support/quorum.ts";

/** An alert that fired for one subject. */
export interface FiredAlert {
  readonly name: string;
  /** Its subject. */
  readonly of: string;
  /** The first and last minute, since the watcher started. */
  readonly minutes: readonly [number, number];
}

interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly values: readonly (readonly [number, string])[];
}

/** Queries a cluster's Prometheus from the host that it runs on, so that it needs no API server. */
export class Watcher {
  readonly #own: OwnHosts;
  readonly #host: string;
  readonly #url: string;
  readonly #began = Date.now() / 1000;

  private constructor(own: OwnHosts, host: string, url: string) {
    this.#own = own;
    this.#host = host;
    this.#url = url;
  }

  static async on(own: OwnHosts, host: string): Promise<Watcher> {
    const at = ["get", "service", "prometheus", "--namespace", "monitoring", "--output"];
    const address = await own.kubectl([...at, "jsonpath={.spec.clusterIP}:{.spec.ports[0].port}"]);
    return new Watcher(own, host, `http://${address}/api/v1`);
  }

  async #ask(path: string, query: string, more: Readonly<Record<string, number>> = {}): Promise<Series[]> {
    const words = Object.entries({ query, ...more }).map(([name, value]) => `--data-urlencode '${name}=${value}'`);
    const answer = await this.#own.ssh(this.#host, `curl -sSfG ${this.#url}/${path} ${words.join(" ")}`);
    return (JSON.parse(answer) as { data: { result: Series[] } }).data.result;
  }

  /** Waits until an alert fires. @throws if it does not */
  async alerted(name: string, seconds: number): Promise<void> {
    await eventually(`the alert ${name}`, seconds, async () => {
      const found = await this.#ask("query", `ALERTS{alertname="${name}", alertstate="firing"}`);
      return found.length > 0 ? true : undefined;
    });
  }

  /** Everything that has fired since the watcher started. */
  async fired(): Promise<FiredAlert[]> {
    const span = { start: this.#began, end: Date.now() / 1000, step: 5 };
    const minutes = (time = NaN) => Math.round((time - this.#began) / 6) / 10;
    return (await this.#ask("query_range", 'ALERTS{alertstate="firing"}', span)).map(({ metric, values }) => {
      const { alertname: name = "", ...labels } = metric;
      const of = ["job", "instance", "node", "server", "kind", "window", "pod", "certificate", "host"].flatMap(
        (label) => labels[label] ?? [],
      );
      return { name, of: of.join(" "), minutes: [minutes(values[0]?.[0]), minutes(values.at(-1)?.[0])] };
    });
  }
}
