import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { newStack } from "../../../src/cli/commands/new.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { readImages } from "../../../src/import/images/read-images.ts";
import { clusterStateDir } from "../../../src/local/cluster-project.ts";
import { ensureImages, localImageLocation } from "../../../src/local/local-images.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { policyEnforcer } from "../../../src/plan/platform/index.ts";
import { sum } from "../../../src/plan/util/index.ts";
import { packageRoot, projectRoot, stateDir } from "../../../src/system/paths.ts";
import { namesIn, readSeries } from "../../data/dashboards/series-files.ts";
import { seriesOf } from "../../data/rules/other-programs.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { succeed } from "../../e2e/support/quorum.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { blocksIn } from "../../support/code-blocks.ts";
import { appCommand, WatchedStack } from "../support/outages.ts";

const registry = `localhost:${registryPort}`;
const Dockerfile = () =>
  `FROM ${localImageLocation("node").reference}\nUSER 1000\nEXPOSE 8080\nCMD ${JSON.stringify(appCommand)}\n`;
const receivers = { team: { webhook: { call: "hook/alerts" } } };
const psql = 'psql -U "$POSTGRES_USER" -d postgres';
/** PostgreSQL is the first process of its container, and takes an orphan that fails for a crashed backend. */
const inBackground = (line: string) => `setsid bash -c '${line} || true' >/dev/null 2>&1 &`;
const rows = (count: number) =>
  `${psql} -c "INSERT INTO notes SELECT repeat('x', 8000) FROM generate_series(1, ${count})"`;

beforeAll(async () => {
  await ensureOfficialImages(["postgres", "redis"], console.log);
  await ensureImages(["node", "blackbox-exporter", "postgres-exporter", "redis-exporter"], console.log);
});

/** A rollout, a paused service and a dump, then all outages at once. @param more the stack's own outages, by their alerts */
async function story(
  stack: WatchedStack,
  more: Readonly<Record<string, Parameters<WatchedStack["expectPage"]>[2]>> = {},
): Promise<void> {
  await stack.shell(
    "db",
    `${psql} -c "CREATE UNLOGGED TABLE notes (text text); ALTER TABLE notes ALTER text SET STORAGE PLAIN"; ${rows(100)}`,
  );
  // Nothing reads this dump, so its transaction stays open.
  await stack.shell("db", inBackground('pg_dumpall -U "$POSTGRES_USER" | sleep 3600'));
  stack.edit({ "services.blog.env": { RELEASE: "second" }, "services.old.replicas": 0 });
  await stack.quorum("up", "--timeout", "600");
  await stack.until('max(pg_stat_activity_max_tx_duration{application_name="pg_dump"}) > 20', 1);
  expect(await stack.count("database:transaction_seconds:max < 10")).toBe(1);
  for (const { selector } of seriesOf("databases")) expect(await stack.count(selector), selector).toBeGreaterThan(0);
  for (const name of namesIn(readSeries("databases"))) expect(await stack.count(name), name).toBeGreaterThan(0);

  await stack.shell("db", inBackground(`${psql} -c "SELECT pg_sleep(3600), \\$\\$a-private-note\\$\\$"`));
  const status = await stack.quorum("status", "db");
  expect(status).toMatch(/^connections: \d of 17$[^]*, active, pid \d+: SELECT pg_sleep\(\?\), …$/m);
  expect(status).not.toContain("private");
  expect(await stack.quorum("status", "web")).toMatch(/^Service http:\S+: status 200$/m);

  console.log(`${stack.name}: the outages begin`);
  const filled = stack.shell("db", rows(122_000));
  const pages: Parameters<WatchedStack["expectPage"]>[] = [
    ["critical SiteDown web service", "get status 500 from the app", () => stack.shell("web", "touch /tmp/broken")],
    ["critical DatabaseAlmostFull db", "almost full", () => filled],
    [
      "critical DatabaseConnectionsHigh db",
      "no connection left",
      async () => {
        // PostgreSQL reports no size without a free connection.
        await filled;
        await stack.until('database:used:ratio{service="db"} > 0.9', 1);
        await stack.shell("db", `for _ in $(seq 25); do ${inBackground(`${psql} -c "SELECT pg_sleep(3600)"`)} done`);
      },
    ],
    [
      "critical DatabaseAlmostFull cache",
      "almost full",
      () =>
        stack.shell(
          "cache",
          'REDISCLI_AUTH=$REDIS_PASSWORD redis-cli -r 2500 LPUSH queue "$(seq -s "" 3000)" >/dev/null || true',
        ),
    ],
    ...Object.entries(more).map(([alert, cause]): (typeof pages)[number] => [alert, "at its public URL", cause]),
  ];
  await Promise.all(pages.map((page) => stack.expectPage(...page)));
  console.log(`${stack.name}: all have paged`);

  expect(await stack.quorum("status", "db")).toMatch(/^connections: (19|20) of 17$[^]*too many clients/m);
  expect(await stack.quorum("status", "web")).toContain("FAILS with status 500");
  expect(await stack.count("pg_up == 1")).toBe(1);
  const memory = await stack.exporterMemory();
  expect(memory).toHaveLength(3);
  expect(sum(memory)).toBeLessThan(100);
  // Alerts on the machine's disk or load are not this story's.
  const told = (await stack.notifications())
    .map(({ alert }) => alert)
    .filter((alert) => / (Site|Database)| (blog|old)\b/.test(alert));
  expect([...new Set(told)].sort()).toEqual(pages.map(([alert]) => alert).sort());
}

/** Both exporters log in, from pods that are younger than the given time. */
async function expectLogins(stack: WatchedStack, changed: string, since: number): Promise<void> {
  const exporter = `kube_pod_created{pod=~"quorum-exporter-${changed}-.+"} > ${Math.floor(since / 1000)}`;
  await stack.until(`(pg_up or redis_up) == 1 and on (pod) (${exporter})`, 1);
  await stack.until("database:up:max == 1", 2);
}

it.concurrent("the stack that init writes for a Compose file pages for its outages", async ({ onTestFinished }) => {
  const app = (port: number) => `{ build: ., ports: ["${port}:8080"] }`;
  const source = new UserRepository("outages", {
    Dockerfile: Dockerfile(),
    ".gitignore": ".env\n",
    ".env": "POSTGRES_USER=shop\nPOSTGRES_PASSWORD=first-password\nREDIS_PASSWORD=second-password\n",
    "compose.yaml": `services:
  web: ${app(8091)}
  blog: ${app(8092)}
  old: ${app(8093)}
  hook: { build: ., expose: ["8080"] }
  db: { image: "postgres:15", env_file: .env, command: [postgres, -c, max_connections=20], volumes: [data:/var/lib/postgresql/data] }
  cache:
    image: redis:7
    command: [redis-server, --requirepass, "\${REDIS_PASSWORD}", --maxmemory, 20mb]
volumes: { data: {} }
`,
    "next.env": "services.cache.secrets.env.REDIS_PASSWORD=third-password\n",
  });
  const [name, namespaces] = ["outages", { apps: "outages", monitoring: "outages-monitoring" }];
  const file = join(projectRoot, `Pulumi.${name}.yaml`);
  const stack = new WatchedStack(name, file, join(clusterStateDir(), "dev.kubeconfig"), namespaces);
  onTestFinished(async () => {
    try {
      await stack.quorum("down", "--yes");
    } finally {
      await stack.kubectl("delete", "namespace", ...Object.values(namespaces), "--ignore-not-found", "--wait=false");
      await stack.kubectl(
        "delete",
        "configmap",
        `quorum-inventory-${name}`,
        "-n",
        "quorum-system",
        "--ignore-not-found",
      );
      for (const path of [file, join(projectRoot, `cluster.${name}.yaml`), join(stateDir, `secrets.${name}.yaml`)])
        rmSync(path, { force: true });
      source.remove();
    }
  }, 600_000);

  // `init` runs this command. The local registry answers for the public ones.
  await source.shell("git init");
  const open = (_registry: string, path: string) => Promise.resolve(new Repository(registry, path));
  await newStack([name, "--from", source.directory], undefined, (expected, sources) =>
    readImages(expected, { ...sources, open }),
  );
  expect(readFileSync(file, "utf8")).toMatch(
    /platform: shared[^]*POSTGRES_USER: \{ secure[^]*--requirepass, \$\(REDIS_PASSWORD\)/,
  );
  stack.edit({
    "monitoring.alertmanager.receivers": receivers,
    // The host also runs stack dev.
    "monitoring.prometheus.cpuMillis": 10,
    "monitoring.collector.gateway.cpuMillis": 10,
    "services.db.volumes.data.storageGiB": 1,
    storage: { retain: false },
  });
  await stack.quorum("up", "--timeout", "900");
  const changed = Date.now();
  await stack.quorum("secret", "set", "--env-file", join(source.directory, "next.env"));
  await expectLogins(stack, "cache", changed);
  await stack.until("site:up:bool == 1", 3);
  await stack.until('kube_service_annotations{service="web", annotation_quorum_dev_release=~"release 2.*"}', 1);
  await story(stack);
});

/** An empty cluster, as a provider has it: with a default StorageClass, and an enforcer of NetworkPolicies. */
async function emptyCluster(own: OwnHosts): Promise<void> {
  await own.up();
  const kinds = "serviceaccounts,clusterroles,clusterrolebindings,daemonsets";
  const found = await own.kubectl(["get", kinds, "-n", "kube-system", "-l", `app=${policyEnforcer}`, "-o", "json"]);
  const items = (JSON.parse(found) as { items: KubeObject[] }).items.map(
    ({ metadata: { name, namespace }, ...object }) => ({ ...object, metadata: { name, namespace } }),
  );
  await succeed(["down", "--yes", ...own.flags()]);
  await own.kubectl(["apply", "--filename", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const storage = readFileSync(join(packageRoot, "test/fixtures/kind-storage.yaml"), "utf8")
    .replace(/\S+local-path-provisioner:v1/, localImageLocation("local-path-provisioner").reference)
    .replace(/\S+local-path-helper:v1/, localImageLocation("busybox").reference);
  await own.kubectl(["apply", "--filename", "-"], storage);
}

it.concurrent("the guide's stack pages for the same, and for a deleted Ingress", async ({ onTestFinished }) => {
  const images = ["local-path-provisioner", "busybox", "traefik", policyEnforcer];
  const own = await OwnHosts.make(
    { name: "provider", hosts: { "provider-1": "10.210.0.88" }, images, enforcePolicies: true },
    console.log,
  );
  const source = new UserRepository("hello", { Dockerfile: Dockerfile() });
  const file = join(stateDir, "test-hello.yaml");
  onTestFinished(async () => {
    await own.remove();
    source.remove();
    for (const path of [file, join(stateDir, "cluster.hello.yaml")]) rmSync(path, { force: true });
  }, 600_000);
  await emptyCluster(own);

  writeFileSync(file, blocksIn("docs/guides/managed-cluster.md", "yaml")[0] ?? "");
  const stack = new WatchedStack("hello", file, own.kubeconfig, { apps: "apps", monitoring: "monitoring" });
  const small = { resources: { cpuMillis: 10 } };
  const app = { image: "hello", port: 8080, user: 1000, ...small };
  const sites = ["web", "blog", "old"];
  // Only kube-proxy knows this address, and the exporter asks no DNS server for these names.
  const [ip, hostnames] = ["10.210.0.89", ["hello", ...sites].map((site) => `${site}.example.com`)];
  stack.edit({
    controlPlane: {
      mode: "existing",
      context: (await own.kubectl(["config", "current-context"])).trim(),
      kubeconfig: own.kubeconfig,
    },
    images: { registry, mirror: registry, digests: "allowed", builds: { hello: { context: source.directory } } },
    "ingress.acme": undefined,
    "monitoring.alertmanager.receivers": receivers,
    patches: {
      "Deployment monitoring/blackbox-exporter": { spec: { template: { spec: { hostAliases: [{ ip, hostnames }] } } } },
    },
    ...Object.fromEntries(
      sites.map((site) => [`services.${site}`, { ...app, ingress: { hostname: `${site}.example.com` } }]),
    ),
    "services.hook": app,
    "services.db": {
      ...small,
      image: "postgres:15",
      args: ["-c", "max_connections=20"],
      env: { POSTGRES_USER: "postgres", PGDATA: "/var/lib/postgresql/data/pgdata" },
      secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
      volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1 } },
    },
    "services.cache": {
      ...small,
      image: "redis:7",
      args: ["--requirepass", "$(REDIS_PASSWORD)", "--maxmemory", "20mb"],
      secrets: { generated: { REDIS_PASSWORD: "cache/password" } },
    },
    security: { generatedSecrets: { db: { keys: ["password"] }, cache: { keys: ["password"] } } },
  });
  await stack.quorum("up", "--timeout", "900", "--engine", "direct");
  await stack.until('site:up:bool{check="service"} == 1', 4);
  await stack.until('site:proven:bool{check="public"} == 0', 4);
  expect(await stack.quorum("status", "hello")).toMatch(/^public URL .*so it does not page$/m);
  const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip, ipMode: "VIP" }] } } });
  await own.kubectl([..."patch service traefik -n ingress --subresource status --type merge -p".split(" "), status]);
  const changed = Date.now();
  await stack.quorum("secret", "rotate", "db");
  await expectLogins(stack, "db", changed);
  await stack.until("site:up:bool == 1", 8);
  await story(stack, { "critical SiteDown hello public": () => stack.kubectl("delete", "ingress", "hello") });
});
