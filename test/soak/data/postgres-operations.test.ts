import { readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { clientOf, DatabaseStack, pgbenchSums, resources } from "../../e2e/support/database-stack.ts";
import { eventually, kubectl, list, refusal } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { ensureCondaImages } from "../../e2e/support/official-images/conda-images.ts";

const common = {
  gracePeriodSeconds: 10,
  resources,
  secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
};
const env = { POSTGRES_USER: "Shop Owner", POSTGRES_DB: "shop" };
const release14 = {
  ...common,
  image: "postgres:14",
  env: { ...env, PGDATA: "/var/lib/postgresql/data/pgdata" },
  volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: true, retain: true } },
};
const volume18 = { mountPath: "/var/lib/postgresql", storageGiB: 1, backup: true };
const release18 = { ...common, image: "postgres:18", env, volumes: { data18: volume18 } };
const app = clientOf(
  "postgres:18",
  { PGPASSWORD: "db/password" },
  { PGHOST: "db", PGUSER: env.POSTGRES_USER, PGDATABASE: "shop" },
);

let server: ResticServer;
let shop: DatabaseStack;
let staging: DatabaseStack;
let rows: string;

/** A hash of every row. */
const rowsOf = (of: DatabaseStack) =>
  eventually("the app's login", 120, () =>
    of.inApp(
      `psql -v ON_ERROR_STOP=1 -tA ${["accounts", "tellers", "branches", "history"].map((table) => `-c "SELECT md5(string_agg(t::text, ',' ORDER BY t::text)) FROM pgbench_${table} t"`).join(" ")}`,
    ),
  );

beforeAll(async () => {
  await ensureCondaImages(["postgres:14", "postgres:18"], console.log);
  server = await startResticServer(18_015);
  shop = new DatabaseStack("pgshop", server, { db: release14, app });
  staging = new DatabaseStack("pgstaging", server, { db: { ...release18, kind: "StatefulSet" }, app });
  await shop.up();
  await shop.inApp(`pgbench -iq && pgbench -t 200 && psql -c "CREATE ROLE reader LOGIN PASSWORD 'of the reader'"`);
  rows = await rowsOf(shop);
});
afterAll(async () => {
  await Promise.all([shop.lose(), staging.lose()]);
  server.stop();
});

it("goes from 14 to 18 as docs/apps/databases.md says, with every row", async () => {
  await shop.run("backup", "run", "db/data");
  const tagOnly = { ...release18, volumes: { data: volume18 } };
  expect(refusal(await shop.stack.tryUp({ ...shop.sections, services: { db: tagOnly, app } }))).toContain(
    "docs/apps/databases.md",
  );
  shop.sections = { ...shop.sections, services: { db: release18, app } };
  await shop.up("--allow-empty-volumes");
  await shop.run("backup", "restore", "db/data18", "--from", "pgshop/db/data", "--overwrite", "--yes");
  expect(await rowsOf(shop)).toBe(rows);
  expect(await shop.inApp('psql -tAc "SHOW server_version"')).toMatch(/^18/);
  expect(await shop.inApp("PGPASSWORD='of the reader' psql -U reader -tAc 'SELECT 1'")).toBe("1");
  await shop.run("backup", "run", "db/data18");
  await eventually(
    "the end of the first drill",
    120,
    async () => (await list("pvc", shop.stack.apps)).length <= 2 || undefined,
  );
  expect((await list("pvc", shop.stack.apps)).map(({ metadata }) => metadata.name)).toEqual(["db-data", "db-data18"]);
});

it("is copied to a StatefulSet of another stack, which keeps its own Secrets", async () => {
  await staging.up();
  const key = await staging.inApp("printenv ENCRYPTION_KEY");
  const restore = ["backup", "restore", "db/data18", "--from", "pgshop", "--overwrite", "--yes"];
  expect(await staging.run(...restore)).toContain("the generated Secrets of this stack stay");
  expect(await rowsOf(staging)).toBe(rows);
  expect(await staging.inApp("printenv ENCRYPTION_KEY")).toBe(key);
  await staging.run(...restore, "--with-secrets");
  const ofShop = await shop.inApp("printenv ENCRYPTION_KEY");
  await eventually(
    "the source's key",
    60,
    async () => (await staging.inApp("printenv ENCRYPTION_KEY")) === ofShop || undefined,
  );
  expect(await rowsOf(staging)).toBe(rows);
  await staging.run("backup", "run", "db/data18");
});

it("keeps its app logged in after a rotation, and a restore does not undo the rotation", async () => {
  const variables = () => shop.inApp("printenv PGPASSWORD ENCRYPTION_KEY");
  const [password = "", key] = (await variables()).split("\n");
  for (const secret of ["db", "app"]) await shop.run("secret", "rotate", secret);
  const rotated = await variables();
  expect(rotated.split("\n")).not.toContain(key);
  expect(await rowsOf(shop)).toBe(rows);
  await expect(shop.inApp(`PGPASSWORD=${password} psql -c ''`)).rejects.toThrow("password authentication failed");
  expect(await shop.run("backup", "restore", "db/data18", "--overwrite", "--yes")).toContain(
    "app/key: was rotated after the backup",
  );
  expect(await variables()).toBe(rotated);
  expect(await rowsOf(shop)).toBe(rows);
});

it("goes back to the files from before a restore, although they have another password", async () => {
  await shop.inApp("pgbench -n -t 5");
  const later = await pgbenchSums(shop);
  await shop.run("backup", "restore", "db/data18", "--overwrite", "--yes");
  expect(await rowsOf(shop)).toBe(rows);
  await shop.run("secret", "rotate", "db");
  const ids = (await shop.run("backup", "list", "db/data18")).matchAll(/([0-9a-f]{8}) .* before-restore/g);
  await shop.run("backup", "restore", "db/data18", "--snapshot", [...ids].at(-1)?.[1] ?? "", "--overwrite", "--yes");
  expect(await eventually("the app's login", 60, () => pgbenchSums(shop))).toEqual(later);
});

it("passes a scheduled drill, which leaves no volume, and fails one whose backup is damaged", async () => {
  const { apps } = shop.stack;
  const schedule = (text: string) =>
    kubectl(["patch", "cronjob", "drill-db-data18", "-n", apps, "-p", JSON.stringify({ spec: { schedule: text } })]);
  const lastSuccess = async () => /\(drill\) {2}last success (\S+)/.exec(await shop.run("backup", "list"))?.[1];
  const first = await lastSuccess();
  await schedule("* * * * *");
  await eventually("a drill", 300, async () => (await lastSuccess()) !== first || undefined);
  await schedule("47 5 * * 0");
  await eventually("the end of its volume", 300, async () => (await list("pvc", apps)).length === 2 || undefined);

  const data = join(server.folder, "pgshop.db-data18", "data");
  // The dump is in the large packs. The small ones list the snapshot's files, which a drill measures before it loads them.
  for (const [leastBytes, message] of [
    [16_384, "the dump was not loaded"],
    [0, "check the repository (npx quorum backup check db/data18)"],
  ] as const) {
    for (const name of readdirSync(data, { recursive: true, encoding: "utf8" })) {
      const pack = statSync(join(data, name));
      if (pack.isFile() && pack.size >= leastBytes) rmSync(join(data, name));
    }
    const failed = await shop.try("backup", "drill", "db/data18");
    expect(failed.stdout).toContain(message);
    expect(failed.code).toBe(1);
  }
});

it("is dumped and loaded by commands of the stack file", async () => {
  const withLogin = (line: string) => [
    "sh",
    "-c",
    `PGPASSWORD=$POSTGRES_PASSWORD ${line} -h "$DATABASE_HOST" -U "$POSTGRES_USER" -d shop`,
  ];
  const backup = { dump: withLogin("pg_dump --format custom"), load: withLogin("pg_restore --exit-on-error") };
  const db = { ...release18, kind: "StatefulSet", volumes: { data18: { ...volume18, backup } } };
  staging.sections = { ...staging.sections, services: { db, app } };
  expect((await staging.up()).stdout).toContain("saved a dump");
  await staging.inApp('psql -c "DELETE FROM pgbench_history"');
  await staging.run("backup", "restore", "db/data18", "--overwrite", "--yes");
  expect(await rowsOf(staging)).toBe(rows);
});

it("fails the first up with a wrong password of the repository", async () => {
  const backup = { repository: server.repository, password: "another password" };
  expect(refusal(await staging.stack.tryUp({ ...staging.sections, backup }))).toMatch(
    /the stack is deployed, but its backups do not work[^]*the password of quorum:backup is wrong/,
  );
});
