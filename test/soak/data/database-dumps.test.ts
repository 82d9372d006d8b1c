import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { clientOf, DatabaseStack, resources } from "../../e2e/support/database-stack.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { ensureCondaImages } from "../../e2e/support/official-images/conda-images.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** A database with an app that writes two places, so that a dump without a single point in time shows. */
interface Case {
  readonly image: string;
  readonly build: () => Promise<void>;
  readonly db: object;
  readonly client: object;
  /** Shell commands of the app, which logs in over the network. */
  readonly fill: string;
  readonly write: string;
  /** Prints what is recorded first, and what is recorded last. */
  readonly read: string;
  /** How far the first can be ahead in a consistent copy. */
  readonly ahead: number;
}

function sqlCase(image: string, client: string, prefix: string, build: Case["build"]): Case {
  const sql = `${client} --host=db --user=shop --batch --skip-column-names shop`;
  const passwords = { [`${prefix}_ROOT_PASSWORD`]: "db/root", [`${prefix}_PASSWORD`]: "db/password" };
  return {
    image,
    build,
    db: {
      env: { [`${prefix}_DATABASE`]: "shop", [`${prefix}_USER`]: "shop" },
      secrets: { generated: passwords },
      volumes: { data: { mountPath: "/var/lib/mysql", storageGiB: 1, backup: true } },
    },
    client: clientOf(image, { MYSQL_PWD: "db/password" }),
    // The large table between the two makes a dump last.
    fill: `${sql} -e "CREATE TABLE a_total (n int); INSERT INTO a_total VALUES (0); CREATE TABLE z_orders (id serial);
      CREATE TABLE m_large (text char(200)); INSERT INTO m_large VALUES (REPEAT('x', 200));
      ${"INSERT INTO m_large SELECT * FROM m_large;".repeat(17)} CREATE VIEW orders AS SELECT * FROM z_orders"`,
    write: `yes 'BEGIN; UPDATE a_total SET n = n + 1; INSERT INTO z_orders VALUES (); COMMIT; DO SLEEP(0.02);' | head -n 50 | ${sql}`,
    read: `${sql} -e "SELECT n, (SELECT COUNT(*) FROM orders) FROM a_total"`,
    ahead: 0,
  };
}

const mongosh = (script: string) =>
  `HOME=/tmp mongosh --quiet --host db -u root -p "$PASSWORD" --authenticationDatabase admin shop --eval '${script}'`;

const cases: Case[] = [
  sqlCase("mariadb:10.11", "mariadb", "MARIADB", () => ensureOfficialImages(["mariadb"], console.log)),
  sqlCase("mysql:9", "mysql", "MYSQL", () => ensureCondaImages(["mysql:9"], console.log)),
  {
    image: "mongo:8",
    build: () => ensureCondaImages(["mongo:8"], console.log),
    db: {
      env: { MONGO_INITDB_ROOT_USERNAME: "root" },
      secrets: { generated: { MONGO_INITDB_ROOT_PASSWORD: "db/root" } },
      volumes: { data: { mountPath: "/data/db", storageGiB: 1, backup: true } },
    },
    client: clientOf("mongo:8", { PASSWORD: "db/root" }),
    fill: mongosh(
      'db.total.insertOne({ n: 0 }); for (let i = 0; i < 40; i++) db.orders.insertMany(Array(100).fill().map(() => ({ old: "x".repeat(10000) })))',
    ),
    write: mongosh(
      "for (let i = 0; i < 1000; i++) { db.total.updateOne({}, { $inc: { n: 1 } }); db.orders.insertOne({}); sleep(5) }",
    ),
    read: mongosh("print(db.total.findOne().n, db.orders.countDocuments({ old: null }))"),
    ahead: 1,
  },
];

let server: ResticServer;
beforeAll(async () => void (server = await startResticServer(18_014)));
afterAll(() => server.stop());

describe.each(cases)("$image", ({ image, build, db, client, fill, write, read, ahead }) => {
  let shop: DatabaseStack;
  const counts = async () =>
    (await eventually("the app's login", 120, () => shop.inApp(read))).split(/\s+/).map(Number);

  beforeAll(async () => {
    await build();
    const services = { db: { image, gracePeriodSeconds: 20, resources, ...db }, app: client };
    shop = new DatabaseStack(image.replace(/:.*/, ""), server, services, ["password", "root"]);
    await shop.up();
    await shop.inApp(fill);
  });
  afterAll(() => shop.lose());

  it("is dumped under writes, and comes back after the loss of its cluster", async () => {
    const stop = await shop.repeat(write);
    const committed = await eventually("a write", 120, async () => (await counts())[1] || undefined);
    await shop.run("backup", "run", "db/data");
    await stop();
    const [written = 0] = await counts();
    await shop.lose();
    expect((await shop.up()).stdout).toContain("BACKUPS EXIST");
    await shop.run("backup", "restore", "db/data", "--overwrite", "--yes");
    const [first = NaN, last = NaN] = await counts();
    expect(last).toBeGreaterThanOrEqual(committed);
    expect(last, "the writes went on after the dump").toBeLessThan(written);
    expect([0, ahead]).toContain(first - last);
  });

  it("keeps its app logged in after a rotation, and passes a drill with the backup from before it", async () => {
    const before = await counts();
    const password = await shop.inApp("printenv MYSQL_PWD PASSWORD || true");
    expect(await shop.run("secret", "rotate", "db")).toContain("the database has the new password");
    await eventually(
      "the new password",
      120,
      async () => (await shop.inApp("printenv MYSQL_PWD PASSWORD || true")) !== password || undefined,
    );
    expect(await counts()).toEqual(before);
    expect(await shop.run("backup", "drill", "db/data")).toMatch(
      /accepts this cluster's password, and has \d{4,} rows/,
    );
  });

  it("goes back to a dump that was fetched", async () => {
    const [before, file] = [await counts(), join(temporaryDirectory(), "dump")];
    await shop.run("backup", "run", "db/data");
    await shop.run("backup", "fetch", "db/data", "--to", file);
    await shop.inApp(write);
    await shop.run("fill", "db/data", file, "--overwrite", "--yes");
    expect(await counts()).toEqual(before);
  });
});
