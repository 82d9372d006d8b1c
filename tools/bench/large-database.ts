import { cpSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ensureImages } from "../../src/local/local-images.ts";
import { drillDiskPercent } from "../../src/plan/platform/index.ts";
import type { Log } from "../../src/system/output.ts";
import { stateDir } from "../../src/system/paths.ts";
import { run } from "../../src/system/run.ts";
import { clientOf, DatabaseStack, resources } from "../../test/e2e/support/database-stack.ts";
import { ensureOfficialImages } from "../../test/e2e/support/official-images/build.ts";
import { asTyped, eventually, kubectl } from "../../test/e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../test/e2e/support/restic-server.ts";
import { freePort } from "../../test/support/free-port.ts";
import { refuseWithoutCluster } from "./local-cluster-times.ts";
import { type BenchOptions, timed } from "./measure.ts";
import type { Row } from "./table.ts";

const image = "postgres:15";
const services = {
  db: {
    image,
    args: ["-c", "max_wal_size=256MB"],
    env: { PGDATA: "/var/lib/postgresql/data/main" },
    resources: { requests: { cpu: `${resources.cpuMillis}m`, memory: "256Mi" }, limits: { cpu: "2", memory: "1Gi" } },
    secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
    volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 10, backup: true } },
  },
  app: clientOf(image, { PGPASSWORD: "db/password" }, { PGHOST: "db", PGUSER: "postgres" }),
};

/** A row takes 1.1 kB with its indexes. It compresses well, which spares the disk and the CPU. */
const fill = (megabytes: number): string => `
  CREATE TABLE orders AS SELECT id, id % 50000 AS customer, md5(id::text) AS code, repeat(md5(id::text), 28) AS text, 0 AS paid
    FROM generate_series(1, ${megabytes * 900}) id;
  ALTER TABLE orders ADD PRIMARY KEY (id); CREATE INDEX ON orders (customer); CREATE UNIQUE INDEX ON orders (code);
  CREATE TABLE payments (order_id int REFERENCES orders, at timestamptz DEFAULT now())`;
/** Ten transactions a second, each of which writes to both tables. */
const writes = `echo 'WITH paid AS (UPDATE orders SET paid = paid + 1 WHERE id = (SELECT 1 + (random() * 80000)::int) RETURNING id)
  INSERT INTO payments SELECT id FROM paid' | pgbench --no-vacuum --rate 10 --time 5 --file - || sleep 2`;
/** What no write changes: the rows, their checksum, the balance of the two tables, and the indexes. */
const invariants = `SELECT count(*), sum(hashtext(concat(id, customer, code, text))), sum(paid) - (SELECT count(*) FROM payments),
  (SELECT count(*) FROM pg_index WHERE indisvalid AND indrelid = 'orders'::regclass) FROM orders`;

interface Bench {
  readonly shop: DatabaseStack;
  readonly store: ResticServer;
  /** Sets the store's bandwidth, in rclone's format. */
  readonly limit: (rate: string) => Promise<unknown>;
  readonly megabytes: number;
  readonly log: Log;
}

/** Backs up, drills and restores a database under writes. At 5 GB, the store makes each outlast the default of `--timeout`. */
export async function benchLargeDatabase({
  megabytes = 5000,
  log,
}: BenchOptions & { readonly megabytes: number | undefined }): Promise<Row[]> {
  refuseWithoutCluster();
  const { blocks, bfree, bavail, bsize } = statfsSync(stateDir);
  const room = Math.floor(((((blocks - bfree + bavail) * drillDiskPercent) / 100 - (blocks - bfree)) * bsize) / 1e6);
  const needed = Math.ceil(megabytes * 2.1 + 1000);
  if (room < needed)
    throw new Error(
      `the database and its drill need ${needed} MB, but the disk has ${room} MB until it is ${drillDiskPercent} % full; free some, or lower --megabytes`,
    );
  await ensureImages(["restic"], log);
  await ensureOfficialImages(["postgres"], log);
  const control = `127.0.0.1:${await freePort()}`;
  const store = await startResticServer(18_062, "--cache-objects=false", "--rc", "--rc-addr", control);
  const limit = (rate: string) => run("rclone", ["rc", "--url", `http://${control}`, "core/bwlimit", `rate=${rate}`]);
  const shop = new DatabaseStack("large", store, services);
  try {
    await shop.up();
    return await measureCommands({ shop, store, limit, megabytes, log });
  } finally {
    store.stop();
    await shop.lose();
  }
}

async function measureCommands(bench: Bench): Promise<Row[]> {
  const { shop, store, limit, megabytes, log } = bench;
  const sql = (query: string): Promise<string> => shop.inApp(`psql -tAc "${query}"`);
  await eventually("the app's login", 60, () => sql("SELECT 1"));
  await shop.run("backup", "drill", "db/data");
  log(`filling a database of ${megabytes} MB`);
  await sql(fill(megabytes));
  const expected = await sql(invariants);
  const size = await sql("SELECT pg_database_size('postgres') / 1000000");
  const seconds = await timed(() =>
    kubectl(["exec", "-n", shop.stack.apps, "deployment/db", "--", "sh", "-c", "pg_dumpall -U postgres >/dev/null"]),
  );
  const rows: Row[] = [{ measurement: "pg_dumpall to /dev/null", seconds, remark: `${size} MB` }];
  await shop.inApp(`{ while :; do ${writes}; done; } >/dev/null 2>&1 </dev/null &`);

  // The first backup shows how much there is to upload. It is then removed, as restic would reuse its data.
  const [repository, copy] = [join(store.folder, "large.db-data"), join(store.folder, "copy")];
  cpSync(repository, copy, { recursive: true });
  rows.push(await command(bench, "backup, fast store", "run"));
  const storedKiB = parseInt(await run("du", ["-sk", repository]));
  rmSync(repository, { recursive: true });
  cpSync(copy, repository, { recursive: true });
  // rclone lets the first 4 MiB pass at once.
  const rate = `${Math.ceil(Math.max(storedKiB - 4096, 1024) / Math.max(20, (310 * megabytes) / 5000))}K`;
  await limit(rate);

  const now = (): Promise<string> => sql("SELECT now()");
  const began = await now();
  rows.push({
    ...(await command(bench, "backup", "run")),
    remark: `${Math.round(storedKiB / 1024)} MiB at ${rate}iB/s`,
  });
  const ended = await now();
  rows.push(await command(bench, "drill", "drill"));
  const payments = `SELECT count(*) FILTER (WHERE at < '${began}'), count(*) FILTER (WHERE at BETWEEN '${ended}' AND '${await now()}') FROM payments`;
  const [earlier, later] = (await sql(payments)).split("|");
  if (earlier === "0" || later === "0") throw new Error("the app has not written to the database");
  rows.push(await restore(bench, rate));
  const [found, wanted] = [`${await sql(invariants)}|${await sql(payments)}`, `${expected}|${earlier}|0`];
  if (found !== wanted) throw new Error(`the restored database has ${found} instead of ${wanted}`);
  return [...rows, { measurement: "verified", remark: `${parseInt(expected)} orders, ${earlier} payments` }];
}

/** Only the load is slowed, as the three passes before it would take several times as long. */
async function restore(bench: Bench, rate: string): Promise<Row> {
  await bench.limit("off");
  const restored = command(bench, "restore --overwrite", "restore", "--overwrite", "--yes");
  const ended = Promise.allSettled([restored]);
  const pod = ["get", "pods", "-n", bench.shop.stack.apps, "-l", "job-name=restore-db-data"];
  const prepared = "--output=jsonpath={.items[*].status.initContainerStatuses[0].state.terminated}";
  while ((await Promise.race([ended, sleep(1500).then(() => kubectl([...pod, prepared]))])) === "");
  await bench.limit(rate);
  const rest = await timed(() => ended);
  return { ...(await restored), remark: `${Math.round(rest)} s from the start of the load` };
}

async function command(
  { shop, log }: Bench,
  measurement: string,
  subcommand: string,
  ...flags: string[]
): Promise<Row> {
  const words = ["backup", subcommand, "db/data", ...flags, ...shop.stack.flags(shop.sections).slice(0, 4)];
  log(measurement);
  const { code, seconds } = await asTyped(words, {}, (text) => log(text.trimEnd()));
  if (code !== 0) throw new Error(`${words.join(" ")} ended with exit code ${code}`);
  return { measurement, seconds };
}
