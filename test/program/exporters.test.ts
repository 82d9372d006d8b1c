import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { usesSecret } from "../../src/operations/backup/secret-usage.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { templateOf } from "../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { planConnections } from "../../src/plan/connections/index.ts";
import { requiredImages } from "../../src/plan/features/index.ts";
import { permissivePorts } from "../../src/plan/mesh/index.ts";
import { type ScrapeJob, scrapeJobs } from "../../src/plan/monitoring/scrape/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";

const web = { image: "nginx:1.29", port: 8080, ingress: { hostname: "shop.example.com" } };
const db = {
  image: "postgres:18",
  env: { PGSERVICE: "other" },
  secrets: { env: { POSTGRES_USER: "shop" }, generated: { POSTGRES_PASSWORD: "db/password" } },
  volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 2 } },
};
const cache = { image: "redis:8", args: ["--requirepass", "$(PASS)"], secrets: { env: { PASS: "first-value" } } };
const images = { registry: "registry.example.com", digests: "allowed" };

const stack = (services: object, more: object = {}) => ({
  edition: 4,
  platform: "shared",
  controlPlane: { mode: "existing", context: "site" },
  images,
  security: { generatedSecrets: { db: { keys: ["password"] } } },
  monitoring: { dashboards: { enabled: false }, grafana: { enabled: true } },
  services,
  ...more,
});
const render = async (services: object, more?: object): Promise<KubeObject[]> =>
  objectsOf(await runProgram(stack(services, more) as never));
const named = (objects: readonly KubeObject[], kind: string, name: string): KubeObject =>
  objects.find((object) => object.kind === kind && object.metadata.name === name) ?? expect.fail(`no ${kind} ${name}`);
const exportersOf = (services: object, more?: object) => parseConfig(stack(services, more)).exporters;

describe("a site", () => {
  const urls = (settings: object) =>
    exportersOf({ web: { ...web, ...settings } }, { ingress: { annotations: "nginx" } })?.sites.flatMap(
      ({ requests }) => requests.map(({ url }) => url),
    );
  const inside = "http://web.apps.svc:8080";
  const at = (more: object) => ({ ingress: { ...web.ingress, ...more } });

  it.each([
    ["with an ingress", {}, [`${inside}/`, "http://shop.example.com/"]],
    ["with a readiness path", { probes: "/up", ...at({ tls: {} }) }, [`${inside}/up`, "https://shop.example.com/up"]],
    [
      "whose readiness path is not routed",
      { probes: "/shopping", ...at({ path: "/shop" }) },
      [`${inside}/shop`, "http://shop.example.com/shop"],
    ],
    [
      "with a rewritten path",
      { probes: "/up", ...at({ path: "/a", rewritePath: "/b" }) },
      [`${inside}/b`, "http://shop.example.com/a"],
    ],
    ["probed at another port", { probes: { path: "/up", port: 9000 } }, [`${inside}/`, "http://shop.example.com/"]],
    ["with a wildcard", at({ hostname: "*.example.com" }), [`${inside}/`, "http://www.example.com/"]],
    ["at localhost", at({ hostname: "shop.localhost" }), [`${inside}/`]],
    ["exposed at an unknown address", { ingress: undefined, expose: { port: 80 } }, ["http://web.apps.svc:80/"]],
    [
      "exposed at an address",
      { ingress: undefined, expose: { port: 81, address: "192.0.2.8" } },
      ["http://web.apps.svc:81/", "http://192.0.2.8:81/"],
    ],
    ["without visitors", { ingress: undefined }, []],
    ["without HTTP", { ingress: undefined, expose: { port: 80 }, protocol: "tcp" }, []],
    ["of an image without HTTP", { image: "redis:8", port: 6379, ingress: undefined, expose: { port: 6379 } }, []],
    ["that is paused", { replicas: 0 }, []],
    ["with scrape: false", { scrape: false }, []],
  ])("%s", (_, settings, expected) => {
    expect(urls(settings)).toEqual(expected);
  });

  it("is requested with its hostname, and its series have its namespace and name", async () => {
    const objects = await render({ web: { ...web, ...at({ tls: {} }) } });
    const files = objects.flatMap(({ data }) => (data as Record<string, string> | undefined)?.["prometheus.yml"] ?? []);
    const { scrape_configs: jobs } = parse(files[0] ?? "") as { scrape_configs: ScrapeJob[] };
    const [inner, outer] = jobs.find(({ job_name }) => job_name === "quorum-sites")?.static_configs ?? [];
    expect(inner).toMatchObject({
      targets: ["blackbox-exporter.monitoring.svc:9115"],
      labels: { namespace: "apps", service: "web", __param_hostname: "shop.example.com", __param_module: "forwarded" },
    });
    expect(outer?.labels).toMatchObject({ check: "public", __param_target: "https://shop.example.com/" });
    named(objects, "Service", "blackbox-exporter");
  });
});

describe("the exporter of a database", () => {
  const podOf = (objects: readonly KubeObject[], name: string) =>
    templateOf(named(objects, "Deployment", `quorum-exporter-${name}`));

  it.each([
    [{ args: ["--requirepass", "$(PASS)"] }, "$(PASS)"],
    [{ image: "valkey/valkey:9", command: ["valkey-server", "--requirepass", "plain"] }, "plain"],
    [{ command: ["sh", "-c", 'exec redis-server --requirepass "${PASS}"'] }, "$(PASS)"],
    [{ command: ["sh", "-c", "redis-server --requirepass part-of-a-secret"] }, ""],
    [{}, ""],
    [{ command: ["redis-cli", "monitor"] }, undefined],
    [{ scrape: false }, undefined],
    [{ replicas: 0 }, undefined],
  ])("finds Redis' password in %j", (settings, password) => {
    const [found] = exportersOf({ cache: { image: "redis:8", env: { PASS: "a" }, ...settings } })?.databases ?? [];
    expect(found?.env["REDIS_PASSWORD"]).toBe(password);
  });

  it("gets only the variables of the login, and is restarted when their secrets change", async () => {
    const objects = await render({ db, cache });
    const { spec } = podOf(objects, "db");
    const names = spec?.containers[0]?.env?.map(({ name }) => name);
    expect(names?.filter((name) => !/^(DATA_SOURCE|GO)/.test(name))).toEqual(["POSTGRES_USER", "POSTGRES_PASSWORD"]);
    expect(usesSecret(spec, "db")).toBe(true);
    const changed = await render({ db, cache: { ...cache, secrets: { env: { PASS: "second-value" } } } });
    expect(podOf(changed, "cache")).not.toEqual(podOf(objects, "cache"));
    expect(podOf(changed, "db")).toEqual(podOf(objects, "db"));
  });

  it("has no variable twice, and mounts the file of a password", async () => {
    const objects = await render({
      cache: { ...cache, args: ["--requirepass", "$(REDIS_PASSWORD)"], secrets: { env: { REDIS_PASSWORD: "value" } } },
      db: {
        ...db,
        env: { POSTGRES_PASSWORD_FILE: "/run/secrets/db" },
        secrets: { files: { "/run/secrets/db": "value" } },
      },
    });
    expect(
      podOf(objects, "cache").spec?.containers[0]?.env?.filter(({ name }) => name === "REDIS_PASSWORD"),
    ).toMatchObject([{ valueFrom: { secretKeyRef: { key: "REDIS_PASSWORD" } } }]);
    expect(podOf(objects, "db").spec?.containers[0]?.volumeMounts).toMatchObject([{ mountPath: "/run/secrets/db" }]);
  });

  it("connects only to its database, and knows its capacity", () => {
    const config = parseConfig(stack({ db, cache }));
    const outgoing = planConnections(config).connections.filter(
      ({ from }) => "app" in from && from.app === "quorum-exporter-db",
    );
    expect(outgoing).toMatchObject([{ to: { app: "db" }, port: 5432 }]);
    expect(config.exporters?.databases.map(({ capacityBytes }) => capacityBytes)).toEqual([2 ** 30, 2 ** 31]);
  });
});

describe("a stack", () => {
  const traces = /blackbox|postgres-exporter|redis_exporter|quorum-(databases|sites)/;

  it("of edition 3 has no exporter, rule or dashboard of these, and trusts none of their images", async () => {
    const owned = { edition: 3, platform: "owned", monitoring: { alertmanager: { unattended: true } } };
    const objects = await render({ web, db, cache }, owned);
    expect(objects.map(({ kind }) => kind)).toContain("ValidatingAdmissionPolicy");
    expect(traces.exec(JSON.stringify(objects))?.[0]).toBeUndefined();
  });

  it("has the dashboard only with a database", async () => {
    expect(JSON.stringify(await render({ web }))).not.toContain("Most connections used");
    expect(JSON.stringify(await render({ db }))).toContain("Most connections used");
  });

  it("needs only the images of its own exporters, and skips those that are unavailable", () => {
    const needed = requiredImages(parseConfig(stack({ web, db })));
    expect(needed.filter((name) => name.endsWith("-exporter"))).toEqual(["blackbox-exporter", "postgres-exporter"]);
    const config = parseConfig(
      stack({ web, db, cache }, { images: { ...images, unavailable: ["postgres-exporter"] } }),
    );
    expect(config.exporters?.databases.map(({ service }) => service)).toEqual(["cache"]);
    expect(config.skipped.map(({ name }) => name)).toEqual(["postgres-exporter"]);
  });

  it("without a Prometheus has none", () => {
    const monitoring = { prometheus: { enabled: false } };
    expect(exportersOf({ web, db }, { monitoring })).toEqual({ sites: [], databases: [] });
  });

  it.each([
    ["traefik", ["web"]],
    ["istio", []],
  ])("with a mesh behind %s requests %j, and opens no further port to plain text", (controller, sites) => {
    const monitoring = { alertmanager: { unattended: true } };
    const more = { platform: "owned", mesh: { mode: "install" }, ingress: { controller }, monitoring };
    const config = parseConfig(stack({ web, db }, more));
    expect(config.exporters?.sites.map(({ service }) => service)).toEqual(sites);
    expect(config.exporters?.databases.map(({ service }) => service)).toEqual(["db"]);
    const proxies = scrapeJobs(config).find(({ job_name }) => job_name === "istio-proxy");
    expect(JSON.stringify(proxies?.kubernetes_sd_configs)).toContain(",!quorum.dev/exporter-of");
    expect(permissivePorts(planConnections(config), config)).toEqual(
      permissivePorts(planConnections({ ...config, exporters: undefined }), config),
    );
  });

  it("with the cluster's Prometheus has their PodMonitors and alerts", async () => {
    const existing = { prometheus: { namespace: "observe", name: "main" } };
    const objects = await render({ web, db }, { monitoring: { prometheus: { enabled: false }, existing } });
    expect(
      objects
        .filter(({ kind }) => kind === "PodMonitor")
        .map(({ metadata }) => metadata.name)
        .sort(),
    ).toEqual([
      "blackbox-exporter-web-cookie",
      "blackbox-exporter-web-public",
      "blackbox-exporter-web-service",
      "quorum-exporter-db",
    ]);
    expect(JSON.stringify(objects.find(({ kind }) => kind === "PrometheusRule"))).toMatch(
      /DatabaseAlmostFull.*SiteDown/,
    );
    expect(JSON.stringify(named(objects, "NetworkPolicy", "part-quorum-exporter-db"))).toContain('"observe"');
  });
});
