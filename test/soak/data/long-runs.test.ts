import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { clientOf, DatabaseStack, resources } from "../../e2e/support/database-stack.ts";
import { eventually, kubectl, list } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";

/** A database whose backup, drill and restore outlast their commands, and whose dump does not load as it is. */
const image = "postgres:15";
const services = {
  db: {
    image,
    env: { PGDATA: "/var/lib/postgresql/data/main" },
    resources,
    secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
    volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: true } },
  },
  app: clientOf(image, { PGPASSWORD: "db/password" }, { PGHOST: "db", PGUSER: "postgres" }),
};
const schema = readFileSync(join(packageRoot, "test/fixtures/postgres/unqualified-names.sql"), "utf8");
let server: ResticServer;
let shop: DatabaseStack;

const sql = (text: string) => shop.inApp(`psql -qtA -v ON_ERROR_STOP=1 <<'SQL'\n${text}\nSQL`);
const content = () => shop.inApp(String.raw`pg_dump | grep -v '^\\.*restrict '`);
const jobs = async (task: string) =>
  (await list("jobs", shop.stack.apps)).map(({ metadata }) => metadata.name).filter((name) => name.startsWith(task));

beforeAll(async () => {
  server = await startResticServer(18_061);
  shop = new DatabaseStack("slow", server, services);
  const db = { ...services.db, volumes: { data: { ...services.db.volumes.data, backup: false } } };
  await shop.stack.up({ ...shop.sections, services: { ...services, db }, backup: undefined });
  await eventually("the app's login", 60, () => sql("SELECT 1"));
  await sql(schema);
});

afterAll(async () => {
  await shop.lose();
  server.stop();
});

it("up starts one first backup and one drill, which waits for it, and which two commands can follow", async () => {
  await shop.inApp("PGAPPNAME=holder psql -c 'BEGIN; LOCK notes; SELECT pg_sleep(600)' >/dev/null 2>&1 &");
  const first = await shop.up("--timeout", "45");
  console.log(first.stdout);
  expect(first.stdout).toMatch(/has not finished after 45 s, and keeps running[^]*a drill of this backup follows/);
  const started = [...(await jobs("backup")), ...(await jobs("drill"))];
  expect((await shop.up("--timeout", "45")).stdout).not.toContain("first backup");
  expect([...(await jobs("backup")), ...(await jobs("drill"))]).toEqual(started);
  const log = () => kubectl(["logs", `job/${started[0]}`, "-n", shop.stack.apps]);
  await eventually(
    "the report of the stall",
    90,
    async () => (await log()).includes("stalled: restic backup") || undefined,
  );

  await sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'holder'");
  for (const { code, stdout, stderr } of await Promise.all([1, 2].map(() => shop.try("backup", "drill", "db/data")))) {
    console.log(stderr, stdout);
    expect(stderr).toContain(`following Job ${shop.stack.apps}/${started[1]}`);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/loaded again[^]*has 3 rows in 2 tables/)]);
  }
  expect((await shop.up()).stdout).toContain("db/data: a backup with these settings has succeeded");
  expect(await shop.run("backup", "list")).not.toMatch(/success never|FAILED|running now/);
});

it("a restore that outlasts its command says that the database waits, and the same command starts it", async () => {
  const before = await content();
  await sql("DROP TABLE articles");
  const restore = ["backup", "restore", "db/data", "--overwrite", "--yes"];
  // Without pods, the snapshot is not read first, so the timeout ends the wait for the restore itself.
  const db = ["deployment/db", "-n", shop.stack.apps];
  await kubectl(["annotate", ...db, "quorum.dev/replicas-before-restore=1"]);
  await kubectl(["scale", ...db, "--replicas=0"]);
  await kubectl(["wait", "pods", "-l", "app=db", "-n", shop.stack.apps, "--for=delete", "--timeout=90s"]);
  expect((await shop.try(...restore, "--timeout", "1")).stdout).toContain(
    "stays stopped, even once its Job has succeeded",
  );
  await kubectl(["wait", "job/restore-db-data", "-n", shop.stack.apps, "--for=condition=Complete", "--timeout=180s"]);
  expect((await shop.try("status")).stdout).toContain("has its data back, but waits to be started");
  expect(await shop.run(...restore)).toMatch(/was restored by the previous run[^]*started 1 pod /);
  expect(await content()).toBe(before);
});
