import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join, relative } from "node:path";
import { text } from "node:stream/consumers";
import { beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { parse, stringify } from "yaml";
import { parseConfig } from "../../../src/config/parse.ts";
import { ensurePart } from "../../../src/local/toolchain/programs.ts";
import type { ScrapeJob } from "../../../src/plan/monitoring/scrape/index.ts";
import { mapValues } from "../../../src/plan/util/index.ts";
import { projectRoot } from "../../../src/system/paths.ts";
import { startAlertmanager } from "../../data/dashboards/alertmanager-process.ts";
import type { PrometheusApi } from "../../data/dashboards/prometheus-api.ts";
import { PrometheusProcess } from "../../data/dashboards/prometheus-process.ts";
import { seriesOf } from "../../data/rules/other-programs.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import type { Message } from "../../support/webhook-receiver.ts";
import { ask, listen, namespace, startTraefik } from "../support/real-traefik.ts";

const service = (name: string, api: "Ingress" | "HTTPRoute", more: object = {}) =>
  [name, { image: "nginx:1.29", port: 80, ingress: { hostname: `${name}.example.com`, api }, ...more }] as const;
/** No service has metrics of its own. Some names resemble the separators of Traefik's names. */
const services = Object.fromEntries([
  service("failing", "Ingress"),
  service("failing-svc-gw", "HTTPRoute"),
  service("empty", "Ingress"),
  service("empty-gw", "HTTPRoute"),
  service("quiet", "Ingress", { page: false }),
  service("streams", "Ingress"),
  service("healthy", "HTTPRoute"),
]);
/** A manifest's Ingress, whose name is not that of its Service. */
const blog = {
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  metadata: { name: "site.v2", namespace },
  spec: {
    ingressClassName: "traefik",
    rules: [
      {
        host: "blog.example.com",
        http: {
          paths: [{ path: "/", pathType: "Prefix", backend: { service: { name: "blog", port: { name: "http" } } } }],
        },
      },
    ],
  },
};

/** The notifications, each as `receiver severity alert namespace/service`. */
const told = new Set<string>();

/** A certificate, and a backend with a health check, as an existing Traefik can have one. */
async function otherSettings(): Promise<string> {
  const directory = temporaryDirectory();
  const [keyFile, certFile, file] = [`${directory}/key`, `${directory}/crt`, `${directory}/other.yaml`];
  const subject = ["-subj", "/CN=a.example.com", "-addext", "subjectAltName=DNS:a.example.com", "-days", "90"];
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", keyFile];
  execFileSync("openssl", ["req", "-x509", ...key, ...subject, "-out", certFile], { stdio: "ignore" });
  const servers = [{ url: `http://127.0.0.1:${await listen(createServer((_, answer) => answer.end()))}` }];
  const http = {
    routers: { checked: { rule: "Host(`checked.example.com`)", service: "checked" } },
    services: { checked: { loadBalancer: { servers, healthCheck: { path: "/", interval: "1s" } } } },
  };
  writeFileSync(file, stringify({ tls: { certificates: [{ certFile, keyFile }] }, http }));
  return `--providers.file.filename=${file}`;
}

async function stackSections() {
  const hook = await listen(
    createServer((question, answer) => {
      void text(question).then((body) => {
        const { receiver, commonLabels: labels } = JSON.parse(body) as Message;
        told.add(
          `${receiver} ${labels["severity"]} ${labels["alertname"]} ${labels["namespace"]}/${labels["service"]}`,
        );
        answer.end();
      });
    }),
  );
  const webhook = { url: `http://127.0.0.1:${hook}/` };
  const file = join(temporaryDirectory(), "blog.yaml");
  writeFileSync(file, stringify(blog));
  const receivers = { all: { webhook }, team: { webhook, match: { service: ["empty", "failing-svc-gw"] } } };
  return {
    platform: "owned",
    namespaces: { apps: namespace },
    controlPlane: { mode: "existing", context: "site" },
    images: { registry: "registry.example.com", digests: "allowed" },
    ingress: { controller: "traefik" },
    services,
    manifests: { blog: { files: [relative(projectRoot, file)] } },
    monitoring: { prometheus: { scrapeIntervalSeconds: 5 }, alertmanager: { receivers, groupWaitSeconds: 1 } },
  };
}

beforeAll(async () => {
  for (const part of ["traefik", "prometheus", "alertmanager"] as const) await ensurePart(part, console.log);
});

/** Starts Traefik, Prometheus and Alertmanager as the stack configures them, and sends requests to each service until the test ends. */
async function startStack(): Promise<PrometheusApi> {
  const sections = await stackSections();
  const objects = objectsOf(await runProgram(sections as never));
  const files = (kind: string, prefix: string): Record<string, string> =>
    Object.assign(
      {},
      ...objects
        .filter((each) => each.kind === kind && each.metadata.name.startsWith(prefix))
        .map((each) => each["data"]),
    ) as Record<string, string>;

  const failing = await listen(createServer((_, answer) => answer.writeHead(500).end()));
  // Streams last longer than the second of ServiceSlow. Other requests take 0.4 s, which is within it.
  const working = await listen(
    createServer(
      ({ headers }, answer) => void setTimeout(() => answer.end(), headers.accept || headers.upgrade ? 3000 : 400),
    ),
  );
  const pods = {
    ...{ failing: [failing], "failing-svc-gw": [failing], blog: [failing], streams: [working], healthy: [working] },
    ...{ empty: [], "empty-gw": [], quiet: [] },
  };
  const { httpPort, adminPort } = await startTraefik({
    services: parseConfig(sections).services,
    pods,
    others: { ingresses: [blog] },
    flags: [await otherSettings()],
  });
  const send = (name: string, headers = {}) =>
    void ask(httpPort, `${name}.example.com`, "/", { headers }).catch(() => 0);
  const traffic = setInterval(() => {
    for (const name of Object.keys(pods)) send(name);
    send("streams", { accept: "text/event-stream" });
    send("streams", { connection: "upgrade", upgrade: "websocket" });
  }, 500);
  onTestFinished(() => clearInterval(traffic));

  const credentials = mapValues(files("Secret", "alertmanager"), (value) => Buffer.from(value, "base64").toString());
  const alertmanager = await startAlertmanager({ ...files("ConfigMap", "alertmanager"), ...credentials });
  onTestFinished(alertmanager.stop);

  // The rendered configuration, but with the addresses that it would discover in a cluster.
  const rendered = files("ConfigMap", "prometheus");
  const config = parse(rendered["prometheus.yml"] ?? "") as { alerting: object; scrape_configs: ScrapeJob[] };
  const labels = { __meta_kubernetes_namespace: "door", __meta_kubernetes_pod_name: "traefik-0" };
  const job = config.scrape_configs.find(({ job_name }) => job_name === "traefik");
  const target = { target_label: "__address__", replacement: `127.0.0.1:${adminPort}` };
  const prometheus = await PrometheusProcess.start({
    ...rendered,
    "prometheus.yml": stringify({
      ...config,
      alerting: { ...config.alerting, alertmanagers: [{ static_configs: [{ targets: [alertmanager.address] }] }] },
      scrape_configs: [
        {
          ...job,
          kubernetes_sd_configs: [],
          static_configs: [{ targets: ["pod"], labels }],
          relabel_configs: [...(job?.relabel_configs ?? []), target],
        },
      ],
    }),
  });
  onTestFinished(() => prometheus.remove());
  await prometheus.ready();
  return prometheus.api;
}

it("behind Traefik, failing services and those without ready pods notify their receivers, and others do not", async () => {
  const api = await startStack();
  const failing = ["failing", "failing-svc-gw", "blog", "empty", "empty-gw"];
  const expected = [
    ...failing.map((name) => `all critical ServiceErrorsHigh shop/${name}`),
    ...["empty", "empty-gw"].map((name) => `all critical IngressBackendsDown shop/${name}`),
    ...["ServiceErrorsHigh", "IngressBackendsDown"].flatMap((alert) => [
      `all warning ${alert} shop/quiet`,
      `team critical ${alert} shop/empty`,
    ]),
    "team critical ServiceErrorsHigh shop/failing-svc-gw",
  ].sort();
  // The other targets of the stack do not exist here, and have alerts of their own.
  const onRequests = () => [...told].filter((line) => / (Service|Ingress)/.test(line)).sort();
  await vi.waitFor(() => expect(onRequests()).toEqual(expected), { timeout: 420_000, interval: 2000 });

  // Each request is counted once, for its service.
  const rate = async (name: string) =>
    (await api.numbers(`service:requests:rate5m{service="${name}"}`, { instant: true, stepSeconds: 1 }))[0];
  const healthy = (await rate("healthy")) ?? NaN;
  for (const name of failing) expect(((await rate(name)) ?? NaN) / healthy, name).toBeCloseTo(1, 0);

  // Neither streams nor requests of 0.4 s count as slow.
  const fast = await api.labels('service:request_duration_seconds:p95_5m{service=~"streams|healthy"} < 1');
  expect(fast).toHaveLength(2);
  expect(await api.labels('ALERTS{alertname="ServiceSlow"}')).toEqual([]);

  for (const { selector } of seriesOf("traefik")) expect(await api.has(selector), selector).toBe(true);
  expect(await api.labelValues("__name__", '{__name__=~"traefik_router_.+"}')).toEqual([
    "traefik_router_requests_total",
  ]);
});
