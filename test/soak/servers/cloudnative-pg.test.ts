import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { drainLine } from "../../../src/plan/control-plane/operations/upgrade-scripts.ts";
import { drainBlockersScript, parseDrainBlockers } from "../../../src/plan/control-plane/operations/index.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { seriesOf } from "../../data/rules/other-programs.ts";
import { during } from "../../e2e/support/rented/from-router.ts";
import { file, Internet, storeKey } from "../../e2e/support/rented/internet.ts";
import { commands } from "../../e2e/support/rented/server-owner.ts";
import type { RentedServer } from "../../e2e/support/rented/servers.ts";
import { fromGuide, SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";
import { stopAtFirstFailure } from "../../e2e/support/story.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { provideOperatorImages, releasedManifests } from "../support/cloudnative-pg.ts";
import { onServer } from "../support/journey/on-servers.ts";

const [internet, shop] = [new Internet(), new SmallShop()];
const servers = new Map([1, 2, 3].map((number) => [`server-${number}`, smallServer(number)]));
const serverOf = (host: string) => servers.get(host) ?? expect.fail(`there is no host ${host}`);
const allBut = (host?: string) => [...servers].flatMap(([name, server]) => (name === host ? [] : server));
const setRecords = (off?: string) =>
  internet.setRecords({ "shop.example.com": allBut(off).map(({ address }) => address) });
/** The cluster cannot be asked for it with kubectl, whose kubeconfig may name that host. */
let lostHost = "";
const patiently = { timeout: 480_000, interval: 5000 };

/** A block of the manual. The test's store has another port, and a private CA. */
const block = (part: string) =>
  blockWith("docs/apps/cloudnative-pg.md", part)
    .replace("s3.example.com", "$&:9000\n    endpointCA: { name: archive, key: ca }")
    .replace("kind: Secret", `$&\ndata: { ca: ${btoa(readFileSync(file("site.crt"), "utf8"))} }`)
    .replace("port: 443", "port: 9000");
const keysOf = (part: string) => parse(block(part)) as Record<string, Record<string, Record<string, unknown>>>;
const up = () => shop.shown(commands.up);
const failing = (line: string) => shop.shown(`${line} --stack prod 2>&1 || echo "exit code $?"`);
const status = () => failing("npx quorum status database");
const sql = async (text: string, entry = "database") =>
  (await shop.typed(`npx quorum exec ${entry} --stack prod -- psql app -Atc ${shellQuote(text)}`)).trim();
const storedIds = async (entry?: string) => new Set((await sql("SELECT id FROM orders", entry)).split("\n"));
const primaryHost = () =>
  shop.kubectl("get pods -n apps -l cnpg.io/instanceRole=primary -o jsonpath={.items[0].spec.nodeName}");
const order = () => shop.curl("https://shop.example.com/order");
const expectHealthy = async () => {
  await expect.poll(() => shop.kubectl("get clusters -n apps"), patiently).toMatch(/ 3 +3 +Cluster in healthy/);
  await expect.poll(status, patiently).toMatch(/3\/3 .* ready\b(?![^]*exit code)/);
};

const customers = `const [caFile, ...hosts] = process.argv.slice(1);
const secureContext = tls.createSecureContext({ ca: fs.readFileSync(caFile) });
const order = (host) =>
  https.get({ host, path: "/order", secureContext, agent: false, headers: { host: "shop.example.com" }, signal: AbortSignal.timeout(5000) }, (answer) =>
    answer.on("error", () => {}).on("data", (id) => answer.statusCode === 200 && console.log(id + " " + Date.now())),
  ).on("error", () => {});
const timer = setInterval(() => hosts.forEach(order), 400);
process.on("SIGTERM", () => clearInterval(timer));`;

/** Places orders through the site during some work, and expects that the database has each one that was confirmed. */
async function underWrites(through: readonly RentedServer[], work: () => Promise<unknown>): Promise<void> {
  const untilServing = async () => {
    await work();
    await expect
      .poll(() => shop.curl("--fail-early 'https://shop.example.com/order?[1-10]'"), patiently)
      .toMatch(/^\d+$/);
    await sleep(3000);
  };
  const addresses = through.map(({ address }) => address);
  const output = await during(untilServing, process.execPath, "-e", customers, file("pebble.crt"), ...addresses);
  const confirmed = output
    .trim()
    .split("\n")
    .map((line) => line.split(" "));
  const times = confirmed.map(([, time]) => Number(time));
  const pause = Math.max(...times.map((time, index) => time - (times[index - 1] ?? time)));
  const stored = await storedIds();
  // The number of a lost row could be given out again.
  const lost = confirmed.filter(([id = ""]) => !stored.delete(id));
  console.log(
    `${lost.length} of ${confirmed.length} confirmed orders are lost; the longest pause was ${pause / 1000} s`,
  );
  expect(lost).toEqual([]);
}

stopAtFirstFailure();
beforeAll(async () => {
  await shop.create();
  await internet.start();
  await internet.startAccounts();
  await ensureImages(["flannel"], console.log);
  await provideOperatorImages(/postgresql:(\S+)/.exec(block("instances: 3"))?.[1] ?? "");
  for (const server of allBut()) await server.create();
  setRecords();
  await shop.typed(`${fromGuide("quorum init")} --env-file .env`);
  shop.addKeys("server-3");
  shop.edit({
    "monitoring/alertmanager": { receivers: { team: { webhook: { url: "http://hooks.example.com/team" } } } },
  });
  await shop.adaptStack();
  await up();
}, 3_600_000);

afterAll(async () => {
  await shop.discard();
  for (const server of allBut()) await server.remove();
  await internet.stop();
});

test("one up gives an instance on each host, and a first backup", async () => {
  shop.write({
    ...(await releasedManifests()),
    "k8s/cnpg/kustomization.yaml": block("kind: Kustomization"),
    "k8s/database.yaml": block("instances: 3"),
  });
  const keys = keysOf("k8s/database.yaml");
  const exceptions = [parse(shop.read("Pulumi.prod.yaml")).config, keys].flatMap(
    (each) => each["quorum:policy"].exceptions,
  );
  shop.edit({ manifests: keys["quorum:manifests"], patches: keys["quorum:patches"], "policy/exceptions": exceptions });
  await shop.commit();
  await shop.shown(block("secret set").replaceAll("npx quorum secret", `echo ${storeKey} | $&`));
  await expectHealthy();
  const hosts = await shop.kubectl(
    "get pods -n apps -l cnpg.io/podRole=instance -o jsonpath={.items[*].spec.nodeName}",
  );
  expect(hosts.split(" ").sort()).toEqual([...servers.keys()]);
  await expect.poll(() => shop.kubectl("get backups -n apps"), patiently).toContain("completed");
  expect(await shop.typed(`${commands.up} --verbose`)).toContain("nothing to change");
  const connect = "timeout 4 bash -c '</dev/tcp/shop-db-rw/5432' || echo $?";
  expect(await shop.typed(`npx quorum exec db --stack prod -- sh -c ${shellQuote(connect)}`)).toBe("124\n");
});

test("the database moves there from its service, and no rollback returns to the old one", async () => {
  await shop.sql("INSERT INTO orders (shipped) SELECT now() FROM generate_series(1, 5000)");
  shop.edit({ "services/web/replicas": 0, "services/worker/replicas": 0 });
  await up();
  await shop.shown(block("--role app"));
  const { calls, env } = keysOf("secretKeyRef")["quorum:services"]?.["web"] ?? {};
  for (const name of ["web", "worker"])
    shop.edit({
      [`services/${name}/calls`]: calls,
      [`services/${name}/env`]: env,
      [`services/${name}/after`]: undefined,
    });
  shop.edit({ "services/web/replicas": 2, "services/worker/replicas": 1, "services/db": undefined });
  await shop.commit();
  await up();
  expect(await shop.curl("https://shop.example.com/orders")).toBe("5000 ordered, 5000 shipped");
  expect(await order()).toBe("5001");
  expect(await failing("npx quorum rollback")).toMatch(/would return web to the database db[^]*exit code 3/);
});

test("a new name is refused, also by a rollback", async ({ onTestFinished }) => {
  await shop.release("second");
  await up();
  onTestFinished(() => shop.write({ "k8s/database.yaml": block("instances: 3") }));
  const renamed = block("instances: 3").replaceAll("shop-db", "store-db");
  // The Service keeps the stack file valid.
  const service =
    "{ apiVersion: v1, kind: Service, metadata: { name: shop-db-rw }, spec: { selector: { a: b }, ports: [{ port: 5432 }] } }";
  shop.write({ "k8s/database.yaml": `${renamed}---\n${service}\n` });
  for (const command of ["up --yes", "rollback"])
    expect(await failing(`npx quorum ${command}`)).toMatch(/apps\/cluster\/shop-db: none[^]*exit code 3/);
  expect(await shop.kubectl("get clusters -n apps -o name")).not.toContain("store-db");
});

test("a store that rejects the key pages, and the archive catches up with the right one", async () => {
  for (const { selector } of seriesOf("cloudnative-pg"))
    await expect.poll(() => shop.query(selector), patiently).toContain("shop-db");
  expect(await shop.query('ALERTS{alertname=~"Postgres.*", alertstate="firing"}')).not.toContain("Postgres");
  const setKey = (key: string) =>
    shop.shown(`echo ${key} | npx quorum secret set ARCHIVE_KEY --stack prod\n${commands.up}`);
  await setKey("a-key-that-was-revoked");
  const archive = async () => [await order(), await sql("SELECT pg_switch_wal()"), await status()].join();
  await expect.poll(archive, patiently).toMatch(/not archiving[^]*exit code 1/);
  await expect
    .poll(() => internet.notifications.join("\n"), patiently)
    .toMatch(/PostgresClusterArchiveFails.*"severity":"critical"/);
  await setKey(storeKey);
  await expectHealthy();
});

test("a drain of the primary's host is not blocked", async () => {
  const host = await primaryHost();
  const { blocked } = parseDrainBlockers([host], await onServer(serverOf(host), drainBlockersScript([host])));
  expect(blocked).toEqual([]);
  await underWrites(allBut(host), () => onServer(serverOf(host), drainLine({ name: host })));
  expect(await primaryHost()).not.toBe(host);
  await shop.kubectl(`uncordon ${host}`);
  await expectHealthy();
});

test("the host of the primary and of the operator's leader loses power, and no confirmed order is lost", async () => {
  const leader = await shop.kubectl("get leases -n cnpg-system -o jsonpath={.items[0].spec.holderIdentity}");
  const host = await shop.kubectl(`get pod -n cnpg-system ${leader.replace(/_.*/, "")} -o jsonpath={.spec.nodeName}`);
  const targetPrimary = await shop.kubectl(
    `get pods -n apps -l cnpg.io/podRole=instance --field-selector spec.nodeName=${host} -o jsonpath={.items[0].metadata.name}`,
  );
  await shop.kubectl(
    `patch cluster shop-db -n apps --subresource status --type merge -p '${JSON.stringify({ status: { targetPrimary } })}'`,
  );
  await expect.poll(primaryHost, patiently).toBe(host);
  await expectHealthy();
  lostHost = host;
  setRecords(host);
  await underWrites(allBut(host), async () => {
    await sleep(10_000);
    await serverOf(host).powerOff();
  });
  expect(await status()).toMatch(/2\/3[^]*takes writes, but/);
  shop.edit({ "services/web/env/RELEASE": "while a host is off" });
  await up();
});

test("that host is replaced, and gets a new instance", async () => {
  const host = lostHost;
  await serverOf(host).remove();
  servers.set(host, smallServer(4));
  await serverOf(host).create();
  shop.edit({
    [`controlPlane/hosts/${host}/address`]: serverOf(host).address,
    [`controlPlane/hosts/${host}/hostKey`]: undefined,
  });
  await underWrites(allBut(host), async () => {
    expect(await shop.shown(`${commands.replace(host)} --yes`)).toContain("is cloned again by CloudNativePG");
    await expectHealthy();
  });
  setRecords();
});

test("a DELETE is undone to the second before it, and later orders stay", async () => {
  await order();
  const before = await storedIds();
  await sleep(1000);
  const time = new Date().toISOString().replace(/\.\d+/, "");
  await sql("DELETE FROM orders");
  const later = await order();
  shop.write({ "k8s/recovered.yaml": block("targetTime").replace(/\d{4}-[^"]+/, time) });
  shop.edit({ "manifests/recovered": keysOf("k8s/recovered.yaml")["quorum:manifests"]?.["recovered"] });
  await shop.shown(block("pg_switch_wal"));
  expect(await storedIds("recovered")).toEqual(before);
  expect(await storedIds()).toEqual(new Set([...before, later]));
  expect(Number(await order())).toBeGreaterThan(Number(later));
});

test("the copy is removed only with consent, which is needed once", async () => {
  shop.edit({ "manifests/recovered": undefined });
  expect(await failing("npx quorum up --yes")).toContain(block("allowEmptyVolumes").trim());
  await shop.shown(`${commands.up} --allow-empty-volumes`);
  await up();
  await shop.kubectl("delete clusters.postgresql.cnpg.io recovered -n apps");
});

test("after the loss of all instances, a Cluster with a new name has every archived order", async () => {
  const before = await storedIds();
  const last = await sql("SELECT pg_walfile_name(pg_switch_wal() - 1)");
  await expect.poll(() => sql(`SELECT last_archived_wal >= '${last}' FROM pg_stat_archiver`), patiently).toBe("t");
  await shop.kubectl("delete cluster shop-db -n apps --cascade=foreground");
  const recovery = / {2}bootstrap:[^]*/.exec(block("targetTime"))?.[0].replace(/, recoveryTarget: \{.*?\}/, "") ?? "";
  shop.write({
    "k8s/database.yaml": block("instances: 3").replaceAll("shop-db", "store-db").replace("---", `${recovery}$&`),
    "Pulumi.prod.yaml": shop.read("Pulumi.prod.yaml").replaceAll("shop-db", "store-db"),
  });
  await up();
  const later = await order();
  expect(await storedIds()).toEqual(new Set([...before, later]));
  await expectHealthy();
});
