import { globSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { mergeLayers } from "../../../src/config/extends.ts";
import { planOutline } from "../../../src/operations/records/plan-outline.ts";
import { stackRequests } from "../../../src/plan/capacity/index.ts";
import { backupSilence } from "../../../src/plan/monitoring/rules/index.ts";
import { shownRecords } from "../../../src/plan/monitoring/tenants/federation.ts";
import { usedParts } from "../../../src/plan/platform/index.ts";
import { accessPoints } from "../../../src/plan/urls/index.ts";
import { sum } from "../../../src/plan/util/index.ts";
import { shopAndBlog } from "../../support/shared-monitoring.ts";
import { findPrograms } from "../../../src/program/cluster/scrape-targets.ts";

it("a tenant with PostgreSQL, Redis and a receiver requests at most 100 MiB beside its own pods", async () => {
  const { blog } = shopAndBlog({}, { services: { cache: { image: "redis:8" } } });
  const running = (await blog.render()).objects.filter(({ kind }) => !kind.endsWith("Job"));
  const { workloads } = stackRequests(running, blog.config.mesh);
  const added = workloads.filter(({ name }) => !/^kube-system\/|\/(web|db|cache)$/.test(name));
  expect(added.map(({ name }) => name.replace(/.*\//, "")).sort()).toEqual([
    "alertmanager",
    "blackbox-exporter",
    "prometheus",
    "quorum-exporter-cache",
    "quorum-exporter-db",
  ]);
  expect(sum(added.map(({ memoryMiB }) => memoryMiB))).toBeLessThanOrEqual(100);
  expect(sum(added.map(({ cpuMillis }) => cpuMillis))).toBeLessThanOrEqual(25);
  expect(backupSilence(blog.config)).toBeUndefined();
  expect(usedParts(blog.config)).toEqual(expect.arrayContaining(["monitoring.metrics", "monitoring.logs"]));
});

it("of all pods of tenants, the owner's monitoring admits only their Prometheus", async () => {
  const { shop, blog } = shopAndBlog();
  const [owner, tenant] = [await shop.render(), await blog.render()];
  const federated = { "quorum.dev/federated": "true" };
  const peer = (matchLabels: object): string =>
    JSON.stringify({ namespaceSelector: { matchLabels }, podSelector: { matchLabels: { app: "prometheus-server" } } });
  for (const direction of ["ingress", "egress"]) {
    const rules = ({ at }: typeof owner): string =>
      JSON.stringify(at("NetworkPolicy", "part-prometheus-server", "spec", direction));
    expect(rules(owner)).toContain(peer(federated));
    expect(rules(tenant)).toContain(peer({ "kubernetes.io/metadata.name": "monitoring" }));
  }
  const policies = owner.objects.filter(
    ({ kind, metadata }) => kind === "NetworkPolicy" && metadata.namespace === "monitoring",
  );
  expect(JSON.stringify(policies).match(/quorum.dev\/(federated|tenant)|"namespaceSelector":\{\}/g)).toHaveLength(2);
  expect(tenant.at("Namespace", "my-blog-monitoring", "metadata", "labels")).toMatchObject(federated);
  expect(tenant.at("Namespace", "my-blog", "metadata", "labels")).not.toMatchObject(federated);
  expect(JSON.stringify(owner.at("Deployment", "kube-state-metrics"))).toContain("namespaces=[quorum.dev/tenant]");
});

it("a tenant opens the owner's Grafana and reads its Loki, also with TLS", () => {
  const grafana = { ingress: { hostname: "grafana.example.com", tls: { issuer: "letsencrypt" } } };
  const { config } = shopAndBlog({ monitoring: { grafana, tls: { issuer: "cluster-ca" } } }).blog;
  expect(config.monitoring.tls).toEqual({ issuer: "cluster-ca" });
  expect(accessPoints(config, "prod").at(-1)).toMatchObject({ name: "grafana", url: "https://grafana.example.com" });
  const { forwardTargets, logStore, prometheus } = planOutline(config);
  expect(forwardTargets.at(-1)).toMatchObject({ service: "grafana", namespace: "monitoring", scheme: "http" });
  expect(logStore).toMatchObject({
    store: "loki",
    namespace: "monitoring",
    tls: { serverName: "loki.monitoring.svc" },
  });
  expect(prometheus?.namespace).toBe("my-blog-monitoring");
});

it("an ephemeral tenant runs no monitoring, but has stored logs", () => {
  const { config } = shopAndBlog({}, { ephemeral: true }).blog;
  expect(JSON.stringify(config.monitoring)).not.toContain('"enabled":true');
  expect(config.exporters).toEqual({ sites: [], databases: [] });
  expect(planOutline(config).logStore).toEqual({ store: "loki", namespace: "monitoring" });
});

it("a tenant has its own kube-state-metrics without fromOwner, or if the owner has no metrics", () => {
  const { config } = shopAndBlog({}, { monitoring: { fromOwner: false } }).blog;
  expect(config.monitoring).toMatchObject({ kubeStateMetrics: { enabled: true }, prometheus: { storageGiB: 10 } });
  expect([config.measuredRequests, planOutline(config).logStore]).toEqual([undefined, undefined]);
  const { blog } = shopAndBlog({ monitoring: { kubeStateMetrics: { enabled: false } } });
  expect(blog.config.monitoring.kubeStateMetrics.enabled).toBe(true);
});

it("only the owner scrapes the cluster's add-ons, and takes no pod of a tenant for one", async () => {
  const { shop, blog } = shopAndBlog();
  expect([shop, blog].map(({ config }) => config.monitoring.prometheus.scrape.length)).toEqual([1, 0]);
  const pods = ["ingress", "preview-1"].map((namespace) => ({ metadata: { namespace } }));
  const read = <Value>(path: string): Promise<Value> =>
    Promise.resolve({ items: path.includes("/pods") ? pods : [{ metadata: { name: "preview-1" } }] } as Value);
  expect(await findPrograms(read)).toEqual([pods[0]]);
});

it("an owner cannot set fromOwner", () => {
  expect(() => shopAndBlog({ monitoring: { fromOwner: true } })).toThrow(
    "quorum:monitoring.fromOwner is true, but this stack owns its cluster; remove it",
  );
});

it("a file with fromOwner inherits no monitoring, and passes on its own", () => {
  const layers = [
    { victoriaLogs: { enabled: true }, alertmanager: { deadMansSwitch: { url: "https://hooks.example.com" } } },
    { fromOwner: true },
    { alertmanager: { unattended: true } },
  ];
  expect(mergeLayers(layers.map((layer) => ({ "quorum:monitoring": layer })))).toEqual({
    "quorum:monitoring": { fromOwner: true, alertmanager: { unattended: true } },
  });
});

it("an owner copies exactly the recorded series of apps that its dashboards show", () => {
  const files = globSync(["data/dashboards/{applications,backups}/*", "src/dashboards-ui/src/*.tsx"]);
  const names = files.flatMap(
    (file) => readFileSync(file, "utf8").match(/\b(database|quorum|service|site):[\w:]+/g) ?? [],
  );
  expect(new Set(shownRecords)).toEqual(new Set(names));
});
