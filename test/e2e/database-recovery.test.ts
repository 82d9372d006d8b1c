import { afterAll, beforeAll, expect, it } from "vitest";
import { clientOf, DatabaseStack, pgbenchSums, resources } from "./support/database-stack.ts";
import { eventually, kubectl } from "./support/quorum.ts";
import { type ResticServer, startResticServer } from "./support/restic-server.ts";
import { ensureImages } from "../../src/local/local-images.ts";
import { ensureOfficialImages } from "./support/official-images/build.ts";

const image = "postgres:15";
const services = {
  db: {
    image,
    env: { PGDATA: "/var/lib/postgresql/data/main" },
    gracePeriodSeconds: 10,
    resources,
    secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
    volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: true } },
  },
  app: clientOf(image, { PGPASSWORD: "db/password" }, { PGHOST: "db", PGUSER: "postgres" }),
};
let server: ResticServer;
let shop: DatabaseStack;

beforeAll(async () => {
  await Promise.all([ensureImages(["restic"], console.log), ensureOfficialImages(["postgres"], console.log)]);
  server = await startResticServer(18_013);
  shop = new DatabaseStack("recovery", server, services);
  expect((await shop.up()).stdout).toContain("db/data: saved a dump of the database");
}, 600_000);
afterAll(async () => {
  await shop.lose();
  server.stop();
}, 300_000);

const number = async (query: string) => Number(await shop.inApp(`psql -tAc "${query}"`));

it(
  "a database that was backed up under writes comes back after the loss of its cluster",
  { timeout: 900_000 },
  async () => {
    await eventually("the app's login", 60, () => shop.inApp("pgbench --initialize --quiet --scale 2"));
    const key = await shop.inApp("printenv ENCRYPTION_KEY");
    const stops = [
      await shop.repeat("pgbench --no-vacuum --rate 50 --time 1"),
      // Only a checkpoint that has begun and ended during one dump is recorded.
      await shop.repeat(
        `psql -qc "CREATE TABLE IF NOT EXISTS during ()" -c "CREATE TEMP TABLE dumps AS SELECT pid FROM pg_stat_activity WHERE application_name = 'pg_dump'" -c CHECKPOINT -c "INSERT INTO during SELECT FROM dumps JOIN pg_stat_activity USING (pid)"; sleep 0.05`,
      ),
    ];
    const committed = await eventually(
      "a write",
      60,
      async () => (await number("SELECT count(*) FROM pgbench_history")) || undefined,
    );
    await eventually("a dump with a checkpoint", 300, async () => {
      await shop.run("backup", "run", "db/data");
      return (await number("SELECT count(*) FROM during")) || undefined;
    });
    for (const stop of stops) await stop();

    await shop.lose();
    expect((await shop.up()).stdout).toMatch(
      /db\/data: this volume is new, but BACKUPS EXIST[^]*restore db\/data --overwrite/,
    );
    const job = ["job/scheduled", "-n", shop.stack.apps];
    await kubectl(["create", "job", "scheduled", "--from=cronjob/backup-db-data", "-n", shop.stack.apps]);
    await kubectl(["wait", ...job, "--for=condition=Failed", "--timeout=120s"]);
    expect(await kubectl(["logs", ...job])).toContain("this volume is new, but db/data has backups");

    expect(await shop.run("backup", "restore", "all", "--overwrite", "--yes")).toMatch(/has 2\d{5} rows in 5 tables/);
    const [sum, ...others] = await eventually("the app's login", 60, () => pgbenchSums(shop));
    expect(sum).toMatch(/^-?\d+$/);
    expect(others).toEqual([sum, sum, sum]);
    expect(await number("SELECT count(*) FROM pgbench_history")).toBeGreaterThanOrEqual(committed);
    expect(await shop.inApp("pg_amcheck --install-missing --heapallindexed postgres")).toBe("");
    expect(await shop.inApp("printenv ENCRYPTION_KEY")).toBe(key);
    expect(await shop.run("backup", "run", "db/data")).toContain("saved a dump");
  },
);
