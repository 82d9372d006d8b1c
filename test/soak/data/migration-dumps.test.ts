import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dockerHost } from "../../../src/local/tools.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { clientOf } from "../../e2e/support/database-stack.ts";
import { kubeconfig, kubectl, list } from "../../e2e/support/quorum.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { withKeys } from "../../e2e/support/rented/prod-stack.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { stopAtFirstFailure } from "../../e2e/support/story.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { noMonitoring } from "../support/small-sections.ts";

/** An app in its own repository, with the stack file from `init`, whose migrations are in its image. */
const shop = new UserRepository("ledger", {
  "compose.yaml": `services:
  web:
    build: app
    environment: { PGPASSWORD: password-of-the-ledger }
    depends_on: [db]
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: password-of-the-ledger }
    volumes: ["data:/var/lib/postgresql/data"]
volumes: { data: {} }
`,
  "app/Dockerfile": `FROM postgres:15\nCOPY migration.sql /\nUSER 999\n`,
  "app/migration.sql": "CREATE TABLE IF NOT EXISTS orders (id serial, note text, price int)",
});
const secrets = { generated: { PGPASSWORD: "db/password" } };
const apps = "ledger-dev";
const cli = new RealCli("packaged");
const patiently = { timeout: 180_000, interval: 1000 };
let server: ResticServer;

const edit = (values: Record<string, unknown>) =>
  shop.write({ "Pulumi.dev.yaml": withKeys(shop.read("Pulumi.dev.yaml"), values) });
const sql = async (text: string) =>
  (await kubectl(["exec", "-n", apps, "deploy/db", "--", "psql", "-U", "postgres", "-qAtc", text])).trim();
const order = () => sql("INSERT INTO orders (note, price) SELECT md5(n::text), n FROM generate_series(1, 1000) n");
const rows = () => sql("SELECT count(*), md5(string_agg(orders::text, ',' ORDER BY id)) FROM orders");
const hasColumn = async (name: string) =>
  (await sql(`SELECT count(*) FROM pg_attribute WHERE attrelid = 'orders'::regclass AND attname = '${name}'`)) === "1";
const release = (migration: string, line = "npx quorum up") => {
  shop.write({ "app/migration.sql": migration });
  return shop.shown(`${line} 2>&1 || echo "exit code $?"`);
};
const numberOf = (printed: string) => /--snapshot before-release-(\d+)/.exec(printed)?.[1] ?? expect.fail(printed);
const goBack = (number: string) =>
  shop.shown(
    blockWith("docs/apps/jobs.md", "before-release-").replace(/before-release-\d+/, `before-release-${number}`),
  );
const activeDumps = async () =>
  (await kubectl(["get", "jobs", "-n", apps, "-o", "jsonpath={.items[?(@.status.active==1)].metadata.name}"]))
    .split(" ")
    .filter((name) => name.startsWith("backup-"));

/** Makes dumps hang while they have a lock on `orders`. @returns what lets them continue */
async function blockDumps(): Promise<() => Promise<string>> {
  const holder = "CREATE TABLE IF NOT EXISTS zebra (); COMMIT; BEGIN; LOCK zebra; SELECT pg_sleep(600)";
  const line = `PGAPPNAME=holder psql -U postgres -c ${shellQuote(holder)} >/dev/null 2>&1 &`;
  await kubectl(["exec", "-n", apps, "deploy/db", "--", "sh", "-c", line]);
  return () => sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'holder'");
}
const waitingStatements = () => sql("SELECT query FROM pg_stat_activity WHERE wait_event_type = 'Lock'");
const startNightly = (name: string) => kubectl(["create", "job", name, "--from=cronjob/backup-db-data", "-n", apps]);

stopAtFirstFailure();
beforeAll(async () => {
  server = await startResticServer(18_071);
  shop.env = { KUBECONFIG: kubeconfig, DOCKER_HOST: await dockerHost() };
  await shop.shown(`git init --quiet && npm add -D ${await packageArchive()} && npx quorum init`);
  edit({
    monitoring: noMonitoring,
    "storage/retain": false,
    // `init` takes an image that is built from PostgreSQL's for a database, but this one only has its client.
    "services/web": { ...clientOf("web", {}, { PGHOST: "db", PGUSER: "postgres" }), secrets },
    "services/db/volumes/data/backup": true,
    backup: { repository: server.repository, password: "correct horse battery staple", drill: { enabled: false } },
    "jobs/migrate": {
      like: "web",
      before: ["web"],
      command: ["psql", "-v", "ON_ERROR_STOP=1", "-f", "/migration.sql"],
    },
  });
});

afterAll(async () => {
  await shop.shown("npx quorum down --yes").finally(() => {
    cli.stop();
    server.stop();
    shop.remove();
  });
});

test("neither the first deployment nor an unchanged one dumps before its migration", async () => {
  for (const turn of [1, 2])
    expect(await shop.shown("npx quorum up"), `turn ${turn}`).not.toMatch(/dumping|without a dump/);
});

test("the dump from before a migration that failed halfway outlasts its retry", async () => {
  await order();
  const before = await rows();
  const first = await release("ALTER TABLE orders DROP COLUMN note; SELECT 1 / 0");
  expect(first).toContain("exit code 1");
  const retry = await release("ALTER TABLE orders DROP COLUMN IF EXISTS note");
  expect(retry).toMatch(new RegExp(`release ${numberOf(first)} did not succeed[^]*is deployed`));
  await goBack(numberOf(first));
  expect(await rows()).toBe(before);
});

test("without a dump, a migration waits for a running one outside the database, and no dump starts during it", async () => {
  edit({ "backup/beforeMigrations": false });
  const unblock = await blockDumps();
  await startNightly("backup-first");
  await expect.poll(waitingStatements, patiently).toContain("LOCK TABLE");
  const deployed = release("ALTER TABLE orders ADD first int; SELECT pg_sleep(20); ALTER TABLE orders ADD second int");
  await sleep(40_000);
  expect(await waitingStatements()).not.toContain("ALTER");
  await unblock();
  await expect.poll(() => hasColumn("first"), patiently).toBe(true);
  const unblockAgain = await blockDumps();
  await startNightly("backup-second");
  expect(await deployed).toMatch(/the migration waits for Job \S+backup-first[^]*is deployed/);
  expect(await hasColumn("second")).toBe(true);
  await unblockAgain();
  // The scheduler may only try the waiting pod again after five minutes.
  await kubectl(["wait", "job/backup-second", "-n", apps, "--for=condition=Complete", "--timeout=420s"]);
  edit({ "backup/beforeMigrations": undefined });
});

test("a dump that hangs changes nothing, is joined, and can be cancelled or skipped", async () => {
  const unblock = await blockDumps();
  const refused = await release("ALTER TABLE orders ADD hotfix int", "npx quorum up --timeout 15");
  expect(refused).toMatch(/nothing is migrated[^]*npx quorum up --skip-backup[^]*exit code 1/);
  const [dump = ""] = await activeDumps();
  const joined = shop.shown("npx quorum up");
  await sleep(25_000);
  expect([await activeDumps(), await hasColumn("hotfix")]).toEqual([[dump], false]);
  await kubectl(["delete", "job", dump, "-n", apps]);
  expect(await joined).toMatch(/following Job[^]*was cancelled[^]*is deployed/);
  await startNightly("backup-third");
  await expect.poll(waitingStatements, patiently).toContain("LOCK TABLE");
  expect(await release("ALTER TABLE orders ADD skipped int", "npx quorum up --skip-backup")).toMatch(
    /cancelling Job \S+backup-third[^]*is deployed/,
  );
  expect([await hasColumn("hotfix"), await hasColumn("skipped")]).toEqual([true, true]);
  await unblock();
});

test.each([
  ["npx quorum up --engine cli", "note"],
  ["pulumi up --stack dev --yes --skip-preview", "price"],
])("%s dumps for a new image, and only then", async (line, column) => {
  if (line.endsWith("cli")) {
    await cli.start("stand-in");
    shop.env = { ...shop.env, ...cli.env, PULUMI_BACKEND_URL: `file://${shop.directory}/..` };
  }
  await order();
  const before = await rows();
  const number = numberOf(await release(`ALTER TABLE orders DROP COLUMN ${column}`, line));
  // The provider's stand-in does not wait for a Job.
  await expect.poll(() => hasColumn(column), patiently).toBe(false);
  expect(await shop.shown(line)).not.toContain("dumping");
  await shop.shown(`npx quorum backup restore db/data --snapshot before-release-${number} --overwrite --yes`);
  expect(await rows()).toBe(before);
  if (!line.endsWith("cli")) return;
  await shop.shown("npx quorum job run migrate");
  expect(await hasColumn(column)).toBe(false);
  // The next case writes to this column.
  await sql(`ALTER TABLE orders ADD ${column} text`);
});

test("while the store is down, pulumi up migrates only with the variable that it names", async () => {
  server.stop();
  const uids = async () => (await list("jobs", apps)).filter(({ metadata }) => metadata.name.startsWith("migrate"));
  const before = await uids();
  const refused = await release("ALTER TABLE orders ADD urgent int", "pulumi up --stack dev --yes --skip-preview");
  expect(await uids()).toEqual(before);
  const advice = /QUORUM_SKIP_BACKUP=1 pulumi up --stack dev/.exec(refused)?.[0] ?? expect.fail(refused);
  expect(await shop.shown(`${advice} --yes --skip-preview`)).toContain("migrated without a dump");
  await expect.poll(() => hasColumn("urgent"), patiently).toBe(true);
});
