import { describe, expect, it } from "vitest";
import { previewShop } from "../support/shop-stack.ts";

const at = (mountPath: string) => ({ data: { mountPath, storageGiB: 1 } });
const preview = (db: object) => previewShop({ services: { db }, monitoring: { prometheus: { enabled: false } } });
const aboutDb = async (db: object) =>
  (await preview(db)).warnings.split("\n").filter((line) => line.includes("quorum:services.db"));
const home = at("/var/lib/postgresql");

describe("a database whose data directory is not on its claim", () => {
  it.each<[string, object, string, object]>([
    [
      "postgres:14",
      { volumes: home },
      "set env: { PGDATA: /var/lib/postgresql/pgdata }",
      { env: { PGDATA: "/var/lib/postgresql/pgdata" } },
    ],
    [
      "postgis/postgis:17-3.5",
      { volumes: home, env: { PGDATA: "/var/lib/postgresql/data/pgdata" } },
      "PGDATA: /var/lib/postgresql/pgdata",
      { env: { PGDATA: "/var/lib/postgresql/pgdata" } },
    ],
    [
      "timescale/timescaledb:2.17.2-pg16",
      { volumes: at("/data") },
      "PGDATA: /data/pgdata",
      { env: { PGDATA: "/data/pgdata" } },
    ],
    ["postgres:18", { volumes: home, env: { PGDATA: "/pg" } }, "set it to /pg", { volumes: at("/pg") }],
    ["pgvector/pgvector:0.8.1-pg18", { volumes: at("/data") }, "set it to /var/lib/postgresql.", { volumes: home }],
    [
      "mysql:8.4",
      { volumes: at("/var/lib/mysql/data") },
      "set it to /var/lib/mysql.",
      { volumes: at("/var/lib/mysql") },
    ],
    [
      "mariadb:11",
      { volumes: at("/var/lib/mariadb"), args: ["--max-connections=9"] },
      "set it to /var/lib/mysql.",
      { volumes: at("/var/lib/mysql") },
    ],
    ["mongo:8", { volumes: at("/data") }, "set it to /data/db.", { volumes: at("/data/db") }],
  ])("is rejected with a fix that works: %s", async (image, wrong, fix, fixed) => {
    const failure = String(await preview({ image, ...wrong }).catch((error: unknown) => error));
    expect(failure).toContain("quorum:services.db.volumes.data.mountPath is");
    expect(failure).toContain(fix);
    expect(failure).toContain("dump first");
    expect(await aboutDb({ image, ...wrong, ...fixed })).toEqual([]);
  });

  it.each<[string, object]>([
    ["its own directory by a flag", { image: "mysql:8.4", args: ["--datadir=/srv/mysql"], volumes: at("/srv") }],
    ["the same for MongoDB", { image: "mongo:8", command: ["mongod", "--dbpath", "/srv"], volumes: at("/srv") }],
    ["a client", { image: "postgres:18", command: ["sh", "-c", "pg_dumpall > /dumps/all"], volumes: at("/dumps") }],
    ["another layout", { image: "bitnami/mysql:8.4", volumes: at("/bitnami") }],
    ["disposable data", { image: "mongo:8", volumes: { data: { mountPath: "/data/db", emptyDir: {} } } }],
    ["a cache", { image: "redis:8" }],
  ])("is not assumed with %s", async (_, db) => expect(await aboutDb(db)).toEqual([]));

  it.each<[string, object]>([
    ["no volume", { image: "postgres:18" }],
    ["variables from elsewhere", { image: "postgres:14", volumes: home, envFrom: [{ configMapRef: { name: "db" } }] }],
    [
      "a configuration file",
      { image: "mysql:8.4", volumes: at("/srv"), config: { "/etc/mysql/conf.d/a.cnf": "datadir=/srv" } },
    ],
  ])("is a warning with %s", async (_, db) =>
    expect(await aboutDb(db)).toEqual([expect.stringContaining("each restart")]),
  );
});

it("a database without a version in its tag gets a warning", async () =>
  expect(await aboutDb({ image: "postgres:latest", volumes: home })).toEqual([
    expect.stringContaining('image is "postgres:latest", but its tag has no major version'),
  ]));

describe("several pods of a database", () => {
  const two = { image: "mongo:8", kind: "StatefulSet", replicas: 2, volumes: at("/data/db") };

  it.each([{}, { replicas: undefined, autoscale: { maxReplicas: 3 } }])("are rejected: %j", async (more) =>
    expect(preview({ ...two, ...more })).rejects.toThrow("they are independent databases"),
  );

  it.each([{ replicas: 1 }, { headless: true }, { args: ["--replSet", "rs0"] }, { command: ["sh", "/start.sh"] }])(
    "are accepted with %j",
    async (more) => expect(await aboutDb({ ...two, ...more })).toEqual([]),
  );

  it("cannot share a claimName", async () => {
    const volumes = { data: { ...two.volumes.data, claimName: "db-data" } };
    await expect(preview({ ...two, headless: true, volumes })).rejects.toThrow("needs its own claim");
  });
});
