import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { databaseScript } from "../../../src/plan/platform/index.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { type LoopbackDatabase, startDatabase } from "../support/loopback-databases.ts";

/** The dumps of real servers, loaded by the scripts of `fill` into others. */
const fixtures = join(packageRoot, "test/fixtures/postgres");

async function dumpOf(source: LoopbackDatabase, command: string): Promise<string> {
  const file = join(temporaryDirectory(), "dump");
  await (command === "a backup" ? source.dump(file) : source.sh(`${command} >${file}`));
  return file;
}

/** Each of these prefixes of a dump must fail. */
async function expectCutsToFail(target: LoopbackDatabase, file: string): Promise<void> {
  const bytes = readFileSync(file);
  for (const length of [20, 900, bytes.length / 2, bytes.length - 200, bytes.length - 3].map(Math.floor)) {
    writeFileSync(file, bytes.subarray(0, length));
    await expect(target.fill(file), `${length} of ${bytes.length} bytes`).rejects.toThrow(/./);
  }
}

describe("PostgreSQL", () => {
  let heroku: LoopbackDatabase;
  beforeAll(async () => {
    heroku = await startDatabase("postgres", { POSTGRES_USER: "postgres", POSTGRES_PASSWORD: "foreign" }, true);
    await heroku.sh(`psql -v ON_ERROR_STOP=1 -f ${fixtures}/heroku.sql`);
  });
  afterAll(() => heroku.stop());

  /** A server whose app has its own role, and which has data. */
  async function shop(variables: Readonly<Record<string, string>> = { POSTGRES_DB: "shop" }) {
    const server = await startDatabase("postgres", { POSTGRES_USER: "admin", POSTGRES_PASSWORD: "ours", ...variables });
    await server.sh(`psql postgres -c "CREATE ROLE app LOGIN PASSWORD 'of the app'" -c 'CREATE DATABASE shop' -c 'CREATE DATABASE other' \
      -c 'GRANT ALL ON DATABASE shop TO app'; psql shop -c 'CREATE TABLE orders (old int)'; psql other -c 'CREATE TABLE kept ()'`);
    const asApp = (sql: string) =>
      server.sh(`PGPASSWORD='of the app' psql -qtA -v ON_ERROR_STOP=1 -U app shop <<'SQL'\n${sql}\nSQL`);
    return { ...server, asApp };
  }
  const use = `INSERT INTO orders (email) VALUES ('new'); INSERT INTO events DEFAULT VALUES; ALTER TABLE early_events SET (fillfactor = 90);
    ALTER TYPE state ADD VALUE 'sent'; ALTER DOMAIN cents SET DEFAULT 0; ALTER FUNCTION help STABLE; DROP VIEW paid; CREATE TABLE migrated ();
    SELECT max(id), nextval('invoices'), length(lo_get(4711)), help() ~ 'OWNER TO someone;\\nDROP TABLE' FROM orders;`;

  it.each([
    "pg_dump -Fc --quote-all-identifiers d9c2k",
    "pg_dump -Fc --exclude-schema heroku_ext --extension citext --extension pgcrypto -b d9c2k",
    "pg_dump d9c2k",
    "pg_dump --clean --inserts d9c2k | gzip",
    "pg_dump --create --clean --quote-all-identifiers d9c2k",
  ])("%s replaces the app's database, which the app can use and migrate", async (command) => {
    const { sh, fill, asApp } = await shop();
    expect(await fill(await dumpOf(heroku, command))).toContain("has 1000 rows in 3 tables");
    expect(await asApp(use)).toBe("1001|1|5|t");
    expect(await asApp("SELECT id FROM orders WHERE email = '7@example.COM' AND receipt = digest('7', 'sha256')")).toBe(
      "7",
    );
    await sh("psql shop -c 'CREATE EXTENSION unaccent'; psql other -c 'TABLE kept'");
    expect(await asApp("SELECT rolname, rolsuper FROM pg_roles WHERE oid >= 16384 ORDER BY 1")).toBe("app|f\ntenant|f");
  });

  it.each(["pg_dumpall", "pg_dumpall --clean | gzip", "a backup"])(
    "%s replaces all databases, and the roles keep this server's passwords",
    async (command) => {
      await heroku.sh(`psql -c "ALTER ROLE u7fa3 PASSWORD 'foreign'" -c 'GRANT tenant TO u7fa3'`);
      const { sh, fill, asApp } = await shop();
      await sh(`psql postgres -c "CREATE ROLE u7fa3 LOGIN PASSWORD 'ours'" -c 'CREATE TABLE old ()'`);
      expect(await fill(await dumpOf(heroku, command))).toContain("has 1000 rows in 2 tables");
      expect(await asApp(use)).toBe("1001|1|5|t");
      expect(await sh("psql -tA -U u7fa3 postgres -c 'SELECT datname FROM pg_database ORDER BY 1'")).toBe(
        "postgres\nshop\ntemplate0\ntemplate1",
      );
    },
  );

  it.each(["pg_dump -Fc postgres", "pg_dump postgres", "pg_dumpall"])(
    "%s loads although its functions need a search_path",
    async (command) => {
      const source = await startDatabase("postgres", { POSTGRES_USER: "postgres", POSTGRES_PASSWORD: "foreign" });
      await source.sh(`psql -v ON_ERROR_STOP=1 -f ${fixtures}/unqualified-names.sql`);
      const { fill, sh } = await shop();
      await fill(await dumpOf(source, command));
      const query = "SELECT key, (SELECT proconfig FROM pg_proc WHERE proname = 'search_key') FROM articles";
      expect(await sh(`psql -tA shop -c "${query}"`)).toBe("cream|");
    },
  );

  it("asks which database to replace if the service names none, and warns of roles that lose their rights", async () => {
    const { sh, fill, asApp } = await shop({});
    await sh("psql shop -c 'CREATE ROLE reader LOGIN' -c 'GRANT SELECT ON orders TO reader'");
    const file = await dumpOf(heroku, "pg_dump -Fc d9c2k");
    await expect(fill(file)).rejects.toThrow("name the one to replace with --into");
    expect(await fill(file, "shop")).toContain("grants nothing to reader");
    expect(await asApp("SELECT count(*) FROM orders")).toBe("1000");
  });

  it("loads a dump of one schema, and its own backup with several databases", async () => {
    const server = await shop();
    await server.fill(await dumpOf(server, "pg_dump --schema public shop"));
    expect(await server.fill(await dumpOf(server, "a backup"))).toContain("in the databases other, shop");
    expect(await server.asApp("SELECT count(old) FROM orders")).toBe("0");
  });

  it("a backup's dump that is killed while it waits for a lock keeps none of its locks", async () => {
    const { sh } = await shop();
    const locks = (holder: string) =>
      sh(`psql -tA shop -c "SELECT string_agg(relation::regclass || ' ' || granted, ', ' ORDER BY relation) FROM pg_locks
        JOIN pg_stat_activity USING (pid) WHERE relation >= 16384 AND application_name = '${holder}'"`);
    const patiently = { timeout: 20_000 };
    await sh(`psql shop -c 'CREATE TABLE zebra ()'; psql shop -c 'LOCK zebra; SELECT pg_sleep(90)' >/dev/null 2>&1 &`);
    await expect.poll(() => locks("psql"), patiently).toBe("zebra true");
    const group = await sh(
      `setsid sh -c ${shellQuote(`${databaseScript("postgres")}\ndump`)} >/dev/null 2>&1 & echo $!`,
    );
    await expect.poll(() => locks("pg_dump"), patiently).toBe("orders true, zebra false");
    process.kill(-Number(group), "SIGKILL");
    await expect.poll(() => locks("pg_dump"), patiently).toBe("");
  });

  // Unless it writes to a pipe, pg_dump can add a second table of contents, which nothing reads.
  it.each(["pg_dump -Fc d9c2k | cat", "pg_dump d9c2k", "pg_dumpall", "pg_dump d9c2k | gzip"])(
    "a cut output of %s fails",
    async (command) => expectCutsToFail(await shop(), await dumpOf(heroku, command)),
  );
});

describe("MySQL", () => {
  let source: LoopbackDatabase;
  let target: LoopbackDatabase;
  const client = (user: string, password: string, sql: string) =>
    `MYSQL_PWD=${password} mysql -h 127.0.0.1 -u ${user} --batch --skip-column-names <<'SQL'\n${sql}\nSQL`;
  beforeAll(async () => {
    source = await startDatabase("mysql", { MYSQL_ROOT_PASSWORD: "foreign" }, true);
    await source.sh(
      client(
        "root",
        "foreign",
        `CREATE DATABASE legacy CHARACTER SET latin1; CREATE USER owner IDENTIFIED BY 'x'; GRANT ALL ON legacy.* TO owner; USE legacy;
        CREATE TABLE orders (id serial, note varbinary(99)); INSERT INTO orders (note) VALUES ('DEFINER=\`a\`@\`b\`'), (0xff000a);
        CREATE DEFINER = owner VIEW recent AS SELECT * FROM orders;
        CREATE DEFINER = owner TRIGGER noted BEFORE INSERT ON orders FOR EACH ROW SET NEW.note = 'new';`,
      ),
    );
    const variables = {
      MYSQL_ROOT_PASSWORD: "ours",
      MYSQL_USER: "app",
      MYSQL_PASSWORD: "app1",
      MYSQL_DATABASE: "my_shop",
    };
    target = await startDatabase("mysql", variables, true);
    await target.sh(
      client(
        "root",
        "ours",
        "CREATE DATABASE my_shop; CREATE DATABASE other; CREATE TABLE other.kept (n int); CREATE USER app IDENTIFIED BY 'app1'; GRANT ALL ON my_shop.* TO app",
      ),
    );
  });
  afterAll(() => Promise.all([source.stop(), target.stop()]));
  const mysqldump = "MYSQL_PWD=foreign mysqldump -h 127.0.0.1 -u root";

  it.each([
    [`${mysqldump} legacy | gzip`, 2],
    [`${mysqldump} --add-drop-database --databases legacy`, 2],
    [`${mysqldump} --all-databases`, 2],
    ["a backup", 1],
  ])("%s gives the app the tables, views and triggers", async (command, tables) => {
    expect(await target.fill(await dumpOf(source, command))).toContain(`has 2 rows in ${tables} tables`);
    const notes = await target.sh(
      client("app", "app1", "USE my_shop; INSERT INTO orders VALUES (); SELECT HEX(note) FROM recent ORDER BY id"),
    );
    expect(notes.split("\n").map((hex) => Buffer.from(hex, "hex").toString("latin1"))).toEqual([
      "DEFINER=`a`@`b`",
      "\xff\0\n",
      "new",
    ]);
  });

  it("a cut dump fails", async () => expectCutsToFail(target, await dumpOf(source, `${mysqldump} legacy`)));
});

describe("MongoDB", () => {
  let source: LoopbackDatabase;
  let target: LoopbackDatabase;
  const login = "--port $DATABASE_PORT -u root -p $MONGO_INITDB_ROOT_PASSWORD --authenticationDatabase admin";
  const root = (password: string) => ({ MONGO_INITDB_ROOT_USERNAME: "root", MONGO_INITDB_ROOT_PASSWORD: password });
  const addApp = (password: string) =>
    `db.createUser({ user: "app", pwd: "${password}", roles: ["readWriteAnyDatabase"] })`;
  beforeAll(async () => {
    source = await startDatabase("mongodb", root("foreign"), true);
    await source.sh(
      `mongosh ${login} admin --eval '${addApp("foreign")}; db.getSiblingDB("legacy").orders.insertMany(Array(500).fill().map(() => ({})))'`,
    );
    target = await startDatabase("mongodb", { ...root("ours"), MONGO_INITDB_DATABASE: "shop" }, true);
    await target.sh(
      `mongosh ${login} admin --eval '${addApp("app1")}; for (const name of ["shop", "other"]) db.getSiblingDB(name).orders.insertOne({})'`,
    );
  });
  afterAll(() => Promise.all([source.stop(), target.stop()]));

  it.each([
    [`mongodump ${login} --db legacy --archive --gzip`, "shop", "501 rows in 2"],
    ["a backup", "legacy", "500 rows in 1"],
  ])("%s gives the app the database %s", async (command, database, counts) => {
    expect(await target.fill(await dumpOf(source, command))).toContain(counts);
    const asApp = `mongosh --quiet --port $DATABASE_PORT -u app -p app1 --authenticationDatabase admin ${database}`;
    expect(await target.sh(`${asApp} --eval 'db.orders.countDocuments()'`)).toBe("500");
  });

  it("a cut dump fails", async () =>
    expectCutsToFail(target, await dumpOf(source, `mongodump ${login} --db legacy --archive`)));
});
