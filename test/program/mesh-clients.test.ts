import { expect, test } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { livePercent, trafficWarnings } from "../../src/plan/mesh/routes/index.ts";
import { ingressBackends } from "../../src/plan/monitoring/rules/ingress-backends.ts";
import type { ScrapeJob } from "../../src/plan/monitoring/scrape/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";
import { TrafficModel } from "./traffic-model.ts";

const image = "registry.example.com/app:1";
const key = "quorum:services.web";
const sectionsOf = (web: object, more: Sections = {}): Sections => ({
  controlPlane: { mode: "existing", context: "own" },
  images: { registry: "registry.example.com", digests: "allowed" },
  monitoring: { alertmanager: { unattended: true } },
  mesh: { mode: "existing" },
  services: { web: { image, port: 8080, protocol: "http", ...web } },
  ...more,
});
const render = async (web: object, more?: Sections) => objectsOf(await runProgram(sectionsOf(web, more)));
const warningsOf = (web: object, more?: Sections) => trafficWarnings(parseConfig(sectionsOf(web, more)));
const release = (at: number) => ({
  versions: { v1: { weight: 100, replicas: 3 }, v2: { replicas: 1 } },
  canary: { to: "v2", steps: [5, 50, 100], at },
});
const ingress = { hostname: "shop.example.com" };
const traefik = { ingress: { controller: "traefik" } };

test.each([
  [0, { "v1:8080": 100 }],
  [1, { "v1:8080": 95, "v2:8080": 5 }],
  [3, { "v2:8080": 100 }],
])("behind Traefik, step %i of a canary applies to visitors, and the next step knows it", async (at, shares) => {
  const web = { ...release(at), ingress, ports: { grpc: 9090 } };
  const model = new TrafficModel(await render(web, traefik));
  expect(model.visitor(true)).toEqual(shares);
  expect(warningsOf(web, traefik)).toEqual([]);
  const [route] = model.all("VirtualService") as Parameters<typeof livePercent>[1][];
  const canary = { service: "web", settings: { to: "v2" } } as Parameters<typeof livePercent>[0];
  expect(livePercent(canary, route)).toBe([0, 5, 50, 100][at]);
});

test("while Traefik replaces another controller, both have the canary, and one Ingress has the issuer", async () => {
  const web = { ...release(1), ingress: { ...ingress, tls: { issuer: "letsencrypt" } } };
  const objects = await render(web, { ingress: { controller: "traefik", migrateFrom: "nginx" } });
  const described = new TrafficModel(objects)
    .all("Ingress")
    .map(({ metadata: { annotations }, spec }) =>
      [
        spec.ingressClassName,
        annotations["nginx.ingress.kubernetes.io/canary-weight"],
        annotations["cert-manager.io/cluster-issuer"],
      ].join(),
    );
  expect(described.toSorted()).toEqual(["nginx,,letsencrypt", "nginx,5,", "traefik,,", "traefik,5,"]);
});

test("a warning says what each version gets where the weights cannot apply", () => {
  expect([0, 1].flatMap((at) => warningsOf({ ...release(at), expose: { port: 8000 } }))).toEqual(
    ["v1 gets every request", "each pod gets an equal share: v1 about 75 % and v2 about 25 %"].map(
      (shares) =>
        `${key}.canary cannot set the shares for the clients of ${key}.expose, so there ${shares}; replace it with ingress and quorum:ingress.controller: istio`,
    ),
  );
});

test("every version is scraped once, as the service, although the main Service selects only one", async () => {
  const web = { ...release(0), ingress, scrape: "/stats" };
  const objects = await render(web, traefik);
  const scraped = objects.filter(({ kind, metadata }) => kind === "Service" && metadata.labels?.["apptype"]);
  const data = objects.find(({ metadata }) => metadata.name === "prometheus-config")?.["data"] as Record<
    string,
    string
  >;
  const { scrape_configs: jobs } = parse(data["prometheus.yml"] ?? "") as { scrape_configs: ScrapeJob[] };
  const rules = jobs.find(({ job_name }) => job_name === "business-metrics")?.relabel_configs ?? [];
  const targets = scraped.map(({ metadata }) => {
    const discovered = Object.entries(metadata.labels ?? {}).map(([name, value]) => [
      `__meta_kubernetes_service_label_${name}`,
      value,
    ]);
    const labels: Record<string, string> = {
      ...Object.fromEntries(discovered),
      __meta_kubernetes_service_name: metadata.name,
    };
    for (const { source_labels = [], regex = "(.*)", target_label, replacement = "$1" } of rules) {
      const [value, pattern] = [
        source_labels.map((name) => labels[name] ?? "").join(";"),
        new RegExp(`^(?:${regex})$`),
      ];
      if (target_label !== undefined && pattern.test(value)) labels[target_label] = value.replace(pattern, replacement);
    }
    return [metadata.name, labels["service"], labels["__metrics_path__"]].join(" ");
  });
  expect(targets).toEqual(["web-v1 web /stats", "web-v2 web /stats"]);
});

test.each([
  ["Ingress", ["apps-web-web-8080-canary@kubernetesingressnginx", "apps-web-web-8080-wrr@kubernetesingressnginx"]],
  [
    "HTTPRoute",
    ["apps-web-v1-0@kubernetesgateway", "apps-web-v2-1@kubernetesgateway", "httproute-apps-web-0@kubernetesgateway"],
  ],
])("the errors of each version behind an %s count for the service", (api, names) => {
  const backends = ingressBackends(parseConfig(sectionsOf({ ...release(1), ingress: { ...ingress, api } }, traefik)));
  expect(backends).toEqual(
    expect.arrayContaining(names.map((backend) => ({ backend, namespace: "apps", service: "web" }))),
  );
});

test.each([
  [{ grpc: 9090 }, "9090 GRPC"],
  [{ "tcp-smtp": 2525, http: 8000 }, "2525 TCP, 8000 HTTP"],
  [{ dns: "5353/UDP", "http2-api": 8000, "grpc-web": 8001, httpd: 8002 }, "8000 HTTP2, 8001 GRPC-WEB, 8002 TCP"],
])("the ports %j have the protocols of their names, also the first", async (ports, listeners) => {
  const model = new TrafficModel(await render({ port: undefined, protocol: undefined, ports }));
  const { ingress: all } = model.get("Sidecar", "web").spec as {
    ingress: { port: { number: number; protocol: string } }[];
  };
  expect(all.map(({ port }) => `${port.number} ${port.protocol}`).join(", ")).toBe(`${listeners}, 15091 HTTP`);
});

test("a database keeps idle connections in both proxies, also those to a single pod", async () => {
  const connections = { idleSeconds: 28_800 };
  const objects = await render({
    image: "postgres:18",
    port: undefined,
    protocol: undefined,
    kind: "StatefulSet",
    route: { connections },
  });
  const model = new TrafficModel(objects);
  expect(
    model.all("DestinationRule").map(({ spec }) => `${spec.host} ${spec.trafficPolicy.connectionPool.tcp.idleTimeout}`),
  ).toEqual(["web.apps.svc.cluster.local 28800s", "web-peers.apps.svc.cluster.local 28800s"]);
  expect(JSON.stringify(model.get("StatefulSet", "web"))).toMatch(/ISTIO_META_IDLE_TIMEOUT\W+28800s/);
});

test("an external database keeps idle connections, and a warning names the limits that do not apply to it", async () => {
  const ledger = {
    host: "ledger.example.net",
    port: 5432,
    protocol: "tcp",
    connections: { idleSeconds: 28_800, requests: 5 },
  };
  const objects = await render({ calls: ["ledger"] }, { mesh: { mode: "existing", external: { ledger } } });
  expect(new TrafficModel(objects).get("DestinationRule", "ledger").spec.trafficPolicy.connectionPool.tcp).toEqual({
    idleTimeout: "28800s",
  });
  expect(warningsOf({}, { mesh: { mode: "install", external: { ledger: { ...ledger, gateway: true } } } })).toEqual([
    "quorum:mesh.external.ledger sets connections.requests, without effect for protocol tcp; remove that",
    "quorum:mesh.external.ledger.connections.idleSeconds is 28800, but idle connections to the egress gateway still end after 3600 s; remove quorum:mesh.external.ledger.gateway",
  ]);
});

test("a canary of a TCP service has no requests to compare", () => {
  expect(() => warningsOf({ ...release(1), protocol: "tcp" })).toThrow(
    `${key}.protocol is "tcp", but a canary without judged: false is only supported with http, http2 and grpc`,
  );
});

test("versions of a worker without a port need no route", async () => {
  const model = new TrafficModel(await render({ port: undefined, versions: { v1: { weight: 100 }, v2: {} } }));
  expect([model.all("Deployment").length, model.all("VirtualService").length]).toEqual([2, 0]);
});
