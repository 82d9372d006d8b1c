import { describe, expect, it } from "vitest";
import { type ChangePlan, planChanges } from "../../../src/engine/direct/changes.ts";
import { entriesOf, inventoryObject } from "../../../src/engine/inventory/inventory.ts";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { readTarget } from "../../../src/engine/targets.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { usedClaims } from "../../../src/plan/workloads/index.ts";
import { previewShop } from "../../support/shop-stack.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { object } from "../../support/engine-objects.ts";

const home = plainHome("dev");
const at = (mountPath: string, more: object = {}) => ({ mountPath, storageGiB: 2, ...more });
const data = at("/var/lib/postgresql");
const db = { image: "postgres:18", volumes: { data } };
const old = {
  image: "postgres:14",
  env: { PGDATA: "/var/lib/postgresql/data/pgdata" },
  volumes: { data: at("/var/lib/postgresql/data") },
};
const mysql = { image: "mysql:8.4", volumes: { data: at("/var/lib/mysql") } };
const files = { image: "registry.example.com/web:1", volumes: { uploads: at("/srv") } };
const named = (claimName: string) => ({ ...db, volumes: { data: { ...data, claimName } } });
const storageClass = (allowVolumeExpansion: boolean) =>
  object("StorageClass", "disk", { apiVersion: "storage.k8s.io/v1", allowVolumeExpansion });

const stackOf = (services: object, more: object = {}) =>
  previewShop({ services, monitoring: { prometheus: { enabled: false } }, storage: { className: "disk" }, ...more });

interface Run {
  readonly allowsEmpty?: boolean;
  readonly sections?: object;
  readonly others?: readonly KubeObject[];
  readonly target?: string;
  readonly change?: (live: KubeObject) => KubeObject;
}

const boundClaim = (id: string) =>
  object("PersistentVolumeClaim", id.split("/")[1] ?? "", {
    namespace: id.split("/")[0] ?? "",
    spec: { volumeName: "v" },
  });

/** The plan of an `up` with the services `after`, in a cluster that runs `before`. */
async function plan(before: object, after: object, run: Run = {}): Promise<ChangePlan> {
  const { allowsEmpty, sections, others = [], target, change = (live) => live } = run;
  const { objects } = await stackOf(before);
  const live = objects.map(({ object: one }) =>
    one.kind === "PersistentVolumeClaim" ? { ...one, spec: { ...(one["spec"] as object), volumeName: "v" } } : one,
  );
  const inventory = inventoryObject(home, { entries: entriesOf(planWaves(objects)), outputs: {} });
  const cluster = new FakeCluster([...usedClaims(live).map(boundClaim), ...live.map(change), ...others, inventory]);
  const waves = planWaves((await stackOf(after, sections)).objects);
  return planChanges(
    cluster.kubectl,
    home,
    waves,
    target === undefined ? [] : [readTarget(target)],
    undefined,
    allowsEmpty,
  );
}

const stopped = ({ replaced = [] }: ChangePlan) => replaced.map(({ kind, metadata }) => `${kind} ${metadata.name}`);

describe("a change that leaves a claim unused", () => {
  const set = { kind: "StatefulSet" };
  it.each<[string, object, (claimName?: string) => object, string, string[]]>([
    [
      "service",
      { db },
      (claimName) => ({ postgres: { ...db, volumes: { data: { ...data, claimName } } } }),
      "db-data",
      ["Deployment db"],
    ],
    ["volume", { db }, (claimName) => ({ db: { ...db, volumes: { main: { ...data, claimName } } } }), "db-data", []],
    [
      "kind",
      { db },
      (claimName) => ({ db: { ...db, ...set, volumes: { data: { ...data, claimName } } } }),
      "db-data",
      ["Deployment db"],
    ],
    [
      "kind again",
      { db: { ...db, ...set } },
      (claimName) => ({ db: { ...db, volumes: { data: { ...data, claimName } } } }),
      "data-db-0",
      ["StatefulSet db"],
    ],
    [
      "service that is no database",
      { web: files },
      (claimName) => ({ shop: { ...files, volumes: { uploads: at("/srv", { claimName }) } } }),
      "web-uploads",
      ["Deployment web"],
    ],
  ])("is refused, and claimName keeps the claim: a new %s", async (_, before, after, claim, replaced) => {
    await expect(plan(before, after())).rejects.toThrow(
      `the data are in apps/${claim}; set claimName: ${claim} to keep`,
    );
    expect(stopped(await plan(before, after(), { allowsEmpty: true }))).toEqual([]);
    const kept = await plan(before, after(claim));
    expect(stopped(kept)).toEqual(replaced);
    const claims = [
      ...kept.changes.map(({ object: one, action }) => [one.kind, one.metadata.name, action === "create"]),
      ...kept.removals.map(({ entry }) => [entry.kind, entry.name, true]),
    ];
    expect(claims.filter(([kind]) => kind === "PersistentVolumeClaim")).toEqual([
      ["PersistentVolumeClaim", claim, false],
    ]);
  });

  it.each([
    [{ db }, { namespaces: { apps: "shop" } }],
    [{ db: { ...db, podSecurity: "baseline" } }, {}],
    [{ db: named("db-data") }, { namespaces: { apps: "shop" } }],
  ])("is refused for a new namespace: %j", (after, sections) =>
    expect(plan({ db }, after, { sections })).rejects.toThrow("a claim cannot change its namespace"),
  );

  it("is refused for the pods of a renamed StatefulSet", () => {
    const three = { ...files, ...set, replicas: 3 };
    return expect(plan({ web: three }, { shop: three })).rejects.toThrow(
      "the claims of several pods cannot be renamed",
    );
  });

  it("is not applied in part, which would run two servers on one claim", () =>
    expect(plan({ db }, { postgres: named("db-data") }, { target: "Deployment/postgres" })).rejects.toThrow(
      "run up without --target",
    ));
});

describe("a new data directory on the same claim", () => {
  it.each<[string, object, object]>([
    ["PGDATA", old, { ...old, env: { PGDATA: "/var/lib/postgresql/data/main" } }],
    ["PGDATA that is removed", old, { ...old, env: {} }],
    ["mount path", db, { ...db, volumes: { data: at("/var/lib/postgresql/18/docker") } }],
    ["a volume that is removed", db, { image: db.image }],
    ["a flag", mysql, { ...mysql, args: ["--datadir=/var/lib/mysql/main"] }],
    [
      "the mount path of another known image",
      { image: "redis:8", volumes: { data: at("/data") } },
      { image: "redis:8", volumes: { data: at("/redis") } },
    ],
  ])("is refused unless it is allowed: %s", async (_, before, after) => {
    await expect(plan({ db: before }, { db: after })).rejects.toThrow(
      "quorum:services.db.volumes would start with an empty",
    );
    await plan({ db: before }, { db: after }, { allowsEmpty: true });
  });

  it("is refused if the running database has its data on no claim", async () => {
    const change = (live: KubeObject) =>
      JSON.parse(JSON.stringify(live).replace("postgres:18", "postgres:14")) as KubeObject;
    const after = { db: { ...db, image: "postgres:14", env: { PGDATA: "/var/lib/postgresql/pgdata" } } };
    await expect(plan({ db }, after, { change })).rejects.toThrow("dump first");
    await plan({ db }, after, { change, allowsEmpty: true });
  });
});

describe("a new major version", () => {
  it.each<[object, object]>([
    [old, db],
    [old, { ...old, image: "postgres:15" }],
    [old, { ...old, image: "postgres:latest" }],
    [db, { ...db, image: "pgvector/pgvector:0.8.1-pg19" }],
    [mysql, { ...mysql, image: "mysql:9" }],
    [mysql, { ...mysql, image: "mariadb:11" }],
  ])("is refused on the old claim, also with the flag: %#", (before, after) =>
    expect(plan({ db: before }, { db: after }, { allowsEmpty: true })).rejects.toThrow(
      /quorum:services.db.image would run .*docs\/apps\/databases.md#upgrade-to-a-new-major-version/,
    ),
  );

  it("is refused under a new name with the old claim", () =>
    expect(plan({ db: old }, { postgres: named("db-data") })).rejects.toThrow(
      "are those of docker.io/library/postgres:14",
    ));

  it("gets a new volume with the flag, and has a way back", async () => {
    const upgraded = { db: { ...db, volumes: { "data-18": data } } };
    await expect(plan({ db: old }, upgraded)).rejects.toThrow("that is right for a new major version");
    const { removals } = await plan({ db: old }, upgraded, { allowsEmpty: true });
    expect(removals).toMatchObject([{ entry: { name: "db-data" }, keptBecause: "it is protected" }]);
    const retained = boundClaim("apps/db-data");
    const metadata = { ...retained.metadata, labels: { "quorum.dev/stack": "dev" } };
    await plan(upgraded, { db: old }, { others: [{ ...retained, metadata }] });
  });

  it("is accepted in place with its annotation", async () => {
    const annotated = (version: string) => ({
      db: { ...mysql, image: "mysql:9", annotations: { "quorum.dev/data-version": version } },
    });
    await plan({ db: mysql }, annotated("9"));
    await expect(plan({ db: mysql }, annotated("8"))).rejects.toThrow('quorum.dev/data-version: "9"');
  });

  it("can be undone if it has never started", async () => {
    const ready = (readyReplicas: number) => (live: KubeObject) => ({ ...live, status: { readyReplicas } });
    const newer = { db: { ...old, image: "postgres:15" } };
    await plan(newer, { db: old }, { change: ready(0) });
    await expect(plan(newer, { db: old }, { change: ready(1) })).rejects.toThrow("keep that major version");
  });
});

it.each<[string, object, object]>([
  ["a minor version", { db }, { db: { ...db, image: "postgres:18.2-alpine" } }],
  ["a version for latest", { db: { ...db, image: "postgres:latest" } }, { db }],
  ["PGDATA with its default", { db }, { db: { ...db, env: { PGDATA: "/var/lib/postgresql/18/docker" } } }],
  [
    "a mount path that PGDATA follows",
    { db: old },
    { db: { ...old, env: { PGDATA: "/pg/pgdata" }, volumes: { data: at("/pg") } } },
  ],
  ["the mount path of an unknown image", { web: files }, { web: { ...files, volumes: { uploads: at("/files") } } }],
  ["a second volume", { db }, { db: { ...db, volumes: { data, dumps: at("/dumps") } } }],
  ["a second database", { db }, { db, reports: db }],
  ["a service that goes while another comes", { db }, { web: files }],
  ["a service that goes beside its twin", { db, reports: db }, { db }],
  ["more pods", { web: { ...files, kind: "StatefulSet" } }, { web: { ...files, kind: "StatefulSet", replicas: 3 } }],
  ["a claimName that is the default", { db }, { db: named("db-data") }],
])("loses nothing, and is accepted: %s", async (_, before, after) => void (await plan(before, after)));

it("a claim that was never bound has no data to lose", async () => {
  const change = (live: KubeObject) => (live.kind === "PersistentVolumeClaim" ? { ...live, spec: {} } : live);
  await plan({ db }, { postgres: db }, { change });
});

describe("a new size", () => {
  const sized = (storageGiB: number, more: object = {}) => ({
    db: { ...db, ...more, volumes: { data: { ...data, storageGiB } } },
  });

  it("is refused with its key if the claim cannot get it", async () => {
    const key = "quorum:services.db.volumes.data.storageGiB is";
    await expect(plan({ db }, sized(4), { others: [storageClass(false)] })).rejects.toThrow(
      `${key} 4Gi, but the claim db-data has 2Gi, and its StorageClass disk does not allow volume expansion`,
    );
    await expect(plan({ db }, sized(1))).rejects.toThrow(
      `${key} 1Gi, but the claim db-data has 2Gi, and a volume cannot shrink`,
    );
    const set = { kind: "StatefulSet" };
    await expect(plan(sized(2, set), sized(4, set))).rejects.toThrow(`${key} 4Gi, but the StatefulSet has 2Gi`);
  });

  it("is accepted if its class can expand it", async () =>
    void (await plan({ db }, sized(4), { others: [storageClass(true)] })));
});

describe("claimName", () => {
  const claimOf = async (services: object) => {
    const { resources } = await stackOf(services);
    return resources.find(({ type }) => type.endsWith(":PersistentVolumeClaim"));
  };

  it("keeps the resource in Pulumi's state, when it is set and when it is removed", async () => {
    const before = await claimOf({ "my-db": db });
    const after = await claimOf({ postgres: named("my-db-data") });
    expect(before?.name).toBe("my-db-volume-data");
    expect(after?.aliases).toContain(before?.name);
    expect(before?.aliases).toContain(after?.name);
    expect(after?.urn.replace(/[^:]*$/, "")).toBe(before?.urn.replace(/[^:]*$/, ""));
  });

  it("keeps the repository of the backups", async () => {
    const backup = { repository: "s3:https://s3.example.com/shop", password: "correct horse" };
    const volumes = { main: { ...data, claimName: "db-data", backup: true } };
    const { objects } = await stackOf({ postgres: { ...db, kind: "StatefulSet", volumes } }, { backup });
    const secrets = objects.flatMap(({ object: one }) =>
      one.kind === "Secret" ? Object.values(one["data"] as object) : [],
    );
    expect(secrets.map((value) => atob(String(value)))).toContain("s3:https://s3.example.com/shop/dev.db-data");
  });
});
