// The real Traefik, blackbox exporter and promtool, with what the stack renders for them.
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type OutgoingHttpHeaders } from "node:http";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../../src/config/parse.ts";
import { TraefikClient } from "../../../src/engine/diagnosis/redirect-loops.ts";
import { visitorRequests } from "../../../src/engine/diagnosis/visitor-requests.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import type { ScrapeJob } from "../../../src/plan/monitoring/scrape/index.ts";
import { mapOf } from "../../../src/plan/util/index.ts";
import { ask, fetchText, listen, startTraefik } from "../../soak/support/real-traefik.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { readFrom } from "../../support/fake-api/requests.ts";
import { freePort } from "../../support/free-port.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";
import { packagedTraefik } from "../../support/packaged-traefik.ts";
import { promtool, testRules } from "../../support/promtool.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const hostname = "shop.example.com";
const annotations = { "nginx.ingress.kubernetes.io/from-to-www-redirect": "true" };
const ingress = { hostname, path: "/", api: "Ingress", tls: {}, annotations } as const;
const stack = {
  edition: 5,
  controlPlane: { mode: "existing", context: "site" },
  images: { registry: "registry.example.com", digests: "allowed" },
  ingress: { controller: "traefik" },
  monitoring: { alertmanager: { unattended: true } },
  services: { web: { image: "nginx:1.29", port: 8080, ingress } },
};

let answer: (path: string) => OutgoingHttpHeaders | undefined = () => undefined;
const app = await listen(
  createServer(({ url = "" }, response) => {
    const headers = answer(url);
    response.writeHead(headers === undefined ? 200 : 302, headers).end();
  }),
);
const requestedElsewhere: unknown[] = [];
const elsewhere = await listen(createServer(({ url }, response) => response.end(String(requestedElsewhere.push(url)))));

type Case = readonly [name: string, answer: typeof answer];
const to = (location: string, more: OutgoingHttpHeaders = {}): Case => [
  `${location}${"set-cookie" in more ? " with a cookie" : ""}`,
  (path) => (path === "/" ? { location, ...more } : undefined),
];
const toItself = [
  ...[`https://${hostname}/`, `https://${hostname}`, `https://${hostname}:443/`, "HTTPS://Shop.Example.COM/"],
  ...["/", "./", ".", "/#top", `//${hostname}/`],
  ...[`http://${hostname}/`, `http://${hostname}:80`, `https://www.${hostname}/`],
].map((location) => to(location));
const longer: Case[] = [
  ["/login and back", (path) => ({ location: path === "/" ? "/login" : "/" })],
  ["/login, which redirects to itself", () => ({ location: "/login" })],
  ["ever longer URLs", (path) => ({ location: `/login?next=${path}` })],
];
const healthy: Case[] = [
  ["no redirect", () => undefined],
  ...["/login", "/?lang=en", `https://${hostname}/login`, `https://${hostname}:8443/`].map((location) => to(location)),
  ...[`https://sso.${hostname}/`, `https://${hostname}.example.net/`, "https://shop-example.com/"].map((location) =>
    to(location),
  ),
  ["another site", () => ({ location: `http://127.0.0.1:${elsewhere}/` })],
];
const withCookie = to("/", { "set-cookie": "seen=1" });

it("up finds each loop through Traefik, even before the site has a certificate", async ({ skip }) => {
  const { httpPort, httpsPort } = await startTraefik({
    program: await packagedTraefik(skip),
    services: { web: { port: 80, ingress, redirected: [`www.${hostname}`] } },
    pods: { web: [app] },
  });
  await expect.poll(() => fetchText(httpPort, hostname, "/"), { timeout: hangMillis }).toBe("308");
  const { url, traefik } = visitorRequests(parseConfig(stack))[0]?.page ?? expect.fail();
  const { namespace, service } = traefik;
  const labels = { app: service };
  const ports = [
    { port: traefik.httpPort, targetPort: httpPort },
    { port: traefik.httpsPort, targetPort: httpsPort },
  ];
  const live = [
    object("Service", service, { namespace, spec: { selector: labels, ports } }),
    object("Pod", "traefik-1", { namespace, metadata: { labels }, status: { phase: "Running" } }),
  ];
  const kubectl = fakeClient((request) => readFrom(live, request) ?? { port: Number(request.query.get("ports")) });
  await using client = new TraefikClient(kubectl, traefik);
  const results = async (cases: readonly Case[], expected: boolean | undefined) => {
    for (const [name, respond] of cases) {
      answer = respond;
      expect.soft((await client.findLoop(url))?.setsCookie, name).toBe(expected);
    }
  };
  await results([...toItself, ...longer], false);
  await results([withCookie], true);
  await results(healthy, undefined);
  expect(requestedElsewhere).toEqual([]);
});

const exporter = binaryPath("blackbox-exporter", "blackbox_exporter");

describe.skipIf(isMissing(exporter) || isMissing(promtool))("the site check", () => {
  it("pages for a page that has always redirected to itself, and for no other redirect", async () => {
    const files = Object.assign(
      {},
      ...objectsOf(await runProgram(stack as never)).map(({ metadata, data }) =>
        /^(blackbox-exporter|prometheus)/.test(metadata.name) ? mapOf(data) : {},
      ),
    ) as Record<string, string>;
    const [config, port] = [join(temporaryDirectory(), "config.yaml"), await freePort()];
    writeFileSync(config, files["config.yaml"] ?? "");
    const child = spawn(exporter, [`--config.file=${config}`, `--web.listen-address=127.0.0.1:${port}`], {
      stdio: "ignore",
    });
    onTestFinished(() => void child.kill());
    await expect.poll(async () => (await ask(port, "localhost", "/")).status, { timeout: hangMillis }).toBe(200);
    const jobs = (parse(files["prometheus.yml"] ?? "") as { scrape_configs: ScrapeJob[] }).scrape_configs;
    const job = jobs.find(({ job_name }) => job_name === "quorum-sites");
    const kept = new RegExp(`^(${job?.metric_relabel_configs?.[0]?.regex ?? ".*"})$`);

    const scrape = async ({ check, url, __param_module: module = "" }: Readonly<Record<string, string>>) => {
      const query = new URLSearchParams({ module, target: `http://127.0.0.1:${app}/` });
      const metrics = await fetchText(port, "localhost", `/probe?${query.toString()}`);
      const labels = `job="quorum-sites", namespace="apps", service="web", check="${check}", url="${url}"`;
      return [...metrics.matchAll(/^(\w+) (\d+)$/gm)]
        .filter(([, name]) => kept.test(`${check};${name}`))
        .map(([, name, value]) => ({ series: `${name}{${labels}}`, values: `${value}x5` }));
    };
    const firing = { labels: '{check="public"}', value: 1 };
    const tests: object[] = [];
    for (const item of [...toItself, ...healthy, withCookie]) {
      answer = item[1];
      const series = await Promise.all((job?.static_configs ?? []).map(({ labels }) => scrape(labels)));
      const expr = 'count by (check) (ALERTS{alertname="SiteDown", alertstate="firing"})';
      const exp_samples = toItself.includes(item) ? [firing] : [];
      tests.push({
        name: item[0],
        interval: "1m",
        input_series: series.flat(),
        promql_expr_test: [{ expr, eval_time: "5m", exp_samples }],
      });
    }
    const rules = readFileSync(join(import.meta.dirname, "../../../data/rules/site-checks.yaml"), "utf8");
    testRules({ evaluation_interval: "1m", tests }, { sites: rules });
    expect(requestedElsewhere).toEqual([]);
  });
});
