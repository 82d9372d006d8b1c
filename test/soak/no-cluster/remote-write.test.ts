import { once } from "node:events";
import { createServer, request, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { prometheusConfig } from "../../../src/plan/monitoring/scrape/prometheus.ts";
import type { RemoteWrite } from "../../../src/plan/monitoring/scrape/remote-write.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { beginWait } from "../support/begin-wait.ts";
import { PrometheusProcess } from "../../data/dashboards/prometheus-process.ts";

/** Real servers on this machine: the stack's, with its in-cluster configuration, and two remote write stores. */
const awayMinutes = 10;
/** How long a store that is back stays rate-limited. */
const busySeconds = 60;
const push = "/api/v1/write";
const settings = { headers: {}, keep: [], insecureSkipVerify: false };

let sender: PrometheusProcess;
let store: PrometheusProcess;
let limitedStore: PrometheusProcess;
let gate: Gate;

/**
 * A rate-limiting proxy in front of a store: it rejects senders while the store is down, and for a while afterwards.
 */
class Gate {
  state: "open" | "away" | "busy" = "open";
  readonly refused = { away: 0, busy: 0 };
  readonly #server: Server;

  constructor(store: () => string) {
    this.#server = createServer((question, answer) => {
      const { state } = this;
      // A busy store accepts only some of the requests.
      if (state === "away" || (state === "busy" && this.refused.busy++ % 4 !== 0)) {
        if (state === "away") this.refused.away++;
        question.resume().once("end", () => answer.writeHead(state === "away" ? 503 : 429).end());
        return;
      }
      const { headers, method, url } = question;
      const onwards = request(`${store()}${url}`, { method, headers }, (got) => {
        answer.writeHead(got.statusCode ?? 502, got.headers);
        got.pipe(answer);
      }).on("error", () => answer.destroy());
      question.pipe(onwards);
    });
  }

  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

beforeAll(async () => {
  const receives = ["--web.enable-remote-write-receiver"];
  const empty = { "prometheus.yml": "{}" };
  store = await PrometheusProcess.start(empty, receives);
  limitedStore = await PrometheusProcess.start(empty, receives);
  gate = new Gate(() => limitedStore.api.url);
  const remoteWrite: RemoteWrite[] = [
    { ...settings, url: `${store.api.url}${push}` },
    { ...settings, url: `${await gate.listen()}${push}` },
  ];
  await Promise.all([store.ready(), limitedStore.ready()]);
  // The server behind the gate is always up: its metrics page is the scrape target.
  const page = new URL(limitedStore.api.url).host;
  const job = { job_name: "page", kubernetes_sd_configs: [], relabel_configs: [] };
  sender = await PrometheusProcess.start({
    "prometheus.yml": prometheusConfig({
      jobs: [{ ...job, static_configs: [{ targets: [page], labels: {} }] }],
      scrapeIntervalSeconds: 5,
      samplesPerTarget: 20_000,
      externalLabels: { cluster: "here", stack: "dev" },
      alertmanagers: [],
      remoteWrite,
    }),
  });
  await sender.ready();
});
afterAll(async () => {
  gate.close();
  await Promise.all([sender, store, limitedStore].map((server) => server.remove()));
});

type Samples = Map<string, readonly (readonly [time: number, value: string])[]>;

/** The samples of each series in a time range, keyed by its labels. */
async function samplesOf({ api }: PrometheusProcess, from: number, to: number): Promise<Samples> {
  const query = `{job="page"}[${Math.round(to - from)}s]`;
  const body = new URLSearchParams({ query, time: String(to) });
  const answer = await fetch(`${api.url}/api/v1/query`, { method: "POST", body });
  const { data } = (await answer.json()) as {
    data: { result: { metric: Record<string, string>; values: [number, string][] }[] };
  };
  const own = ["cluster", "stack", "replica"];
  return new Map(
    data.result.map(({ metric, values }) => {
      const labels = Object.entries(metric).filter(([label]) => !own.includes(label));
      return [JSON.stringify(labels.sort()), values];
    }),
  );
}

const count = (samples: Samples) => [...samples.values()].reduce((total, { length }) => total + length, 0);

it(`stores that are down for ${awayMinutes} minutes miss nothing, even if one is rate-limited when it is back`, async () => {
  const startedAt = Date.now() / 1000;
  await eventually("both have series", 60, async () =>
    (await Promise.all([store, limitedStore].map((one) => samplesOf(one, startedAt - 60, Date.now() / 1000)))).every(
      ({ size }) => size > 100,
    )
      ? true
      : undefined,
  );
  gate.state = "away";
  await store.end();
  beginWait();
  await sleep(awayMinutes * 60_000);
  store.begin();
  gate.state = "busy";
  await sleep(busySeconds * 1000);
  gate.state = "open";
  // The scrape that is in progress is not stored yet.
  const ended = Date.now() / 1000 - 5;

  const kept = await samplesOf(sender, startedAt, ended);
  expect(count(kept)).toBeGreaterThan(50_000);
  for (const [name, one] of Object.entries({ store, limitedStore })) {
    await eventually(`${name} has as much`, 300, async () =>
      count(await samplesOf(one, startedAt, ended)) >= count(kept) ? true : undefined,
    ).catch(console.error);
    const got = await samplesOf(one, startedAt, ended);
    console.log(`${name}: ${count(got)} of ${count(kept)} samples, ${got.size} of ${kept.size} series`);
    const differing = [...kept].filter(([series, samples]) => !isDeepStrictEqual(samples, got.get(series)));
    expect(differing.map(([series]) => series)).toEqual([]);
  }
  expect(gate.refused.away).toBeGreaterThan(0);
  expect(gate.refused.busy).toBeGreaterThan(0);
});
