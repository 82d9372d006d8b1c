import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { asRollback } from "../../../src/config/rollback-run.ts";
import { dataRulesOf } from "../../../src/config/data-rules.ts";
import { type ChangePlan, planChanges } from "../../../src/engine/planner/changes.ts";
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
  /** `quorum:allowEmptyVolumes`. */
  readonly consent?: object;
  readonly isRollback?: boolean;
  readonly sections?: object;
  /** Sections that the stack has before and after. */
  readonly common?: Readonly<Record<string, unknown>>;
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
  const { allowsEmpty, sections, common = {}, others = [], target, change = (live) => live } = run;
  const { objects } = await stackOf(before, common);
  const live = objects.map(({ object: one }) =>
    one.kind === "PersistentVolumeClaim" ? { ...one, spec: { ...(one["spec"] as object), volumeName: "v" } } : one,
  );
  const inventory = inventoryObject(home, { entries: entriesOf(planWaves(objects)), outputs: {} });
  const cluster = new FakeCluster([...usedClaims(live).map(boundClaim), ...live.map(change), ...others, inventory]);
  const consent = run.consent && { allowEmptyVolumes: run.consent };
  const waves = planWaves((await stackOf(after, { ...common, ...sections, ...consent })).objects);
  const values = Object.fromEntries(
    Object.entries({ ...common, ...consent }).map(([key, value]) => [`quorum:${key}`, JSON.stringify(value)]),
  );
  return planChanges(
    cluster.kubectl,
    home,
    waves,
    target === undefined ? [] : [readTarget(target)],
    undefined,
    allowsEmpty,
    dataRulesOf(run.isRollback === true ? (asRollback(values) as typeof values) : values),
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

describe("a service that stays", () => {
  const common = { edition: 4, mesh: { mode: "existing" } };
  const { image } = files;
  const set = { kind: "StatefulSet" };
  const two = { image, volumes: { ...files.volumes, cache: at("/cache") } };

  it.each<[string, object, object, string]>([
    ["its only volume", files, { image }, "web-uploads"],
    ["one of two", two, files, "web-cache"],
    [
      "its claim for an emptyDir",
      files,
      { image, volumes: { uploads: { mountPath: "/srv", emptyDir: {} } } },
      "web-uploads",
    ],
    ["the template of a StatefulSet", { ...files, ...set }, { image, ...set }, "uploads-web-0"],
    ["its volume with a new kind", { ...files, ...set }, { image }, "uploads-web-0"],
    ["its volume with a new namespace", files, { image, podSecurity: "baseline" }, "web-uploads"],
    [
      "its volume for versions",
      files,
      { image, port: 8080, versions: { v1: { weight: 50 }, v2: { weight: 50 } } },
      "web-uploads",
    ],
  ])("cannot lose %s from edition 4 on", async (_, before, after, claim) => {
    await expect(plan({ web: before }, { web: after }, { common })).rejects.toMatchObject({
      code: 3,
      message: expect.stringMatching(
        `services.web.volumes would start without its data .* claim apps/${claim}; .*: none }`,
      ) as string,
    });
    await plan({ web: before }, { web: after }, { common, allowsEmpty: true });
    await plan({ web: before }, { web: after }, { common: { ...common, edition: 3 } });
  });

  it("can move its volume, lose one that was never bound, and be removed itself", async () => {
    await plan({ web: files }, { web: { image, volumes: { uploads: at("/files") } } }, { common });
    await plan({ web: files, db }, { db }, { common });
    const change = (live: KubeObject) => (live.kind === "PersistentVolumeClaim" ? { ...live, spec: {} } : live);
    await plan({ web: files }, { web: { image } }, { common, change });
  });
});

describe("quorum:allowEmptyVolumes", () => {
  const common = { edition: 4 };
  const { image } = files;
  const set = { kind: "StatefulSet", replicas: 3 };
  const renamed = { image, volumes: { media: at("/srv") } };
  const redis = (mountPath: string) => ({ image: "redis:8", volumes: { data: at(mountPath) } });
  const inDirectory = (name: string) => ({ db: { ...old, env: { PGDATA: `/var/lib/postgresql/data/${name}` } } });
  const asVersion14 = (live: KubeObject) =>
    JSON.parse(JSON.stringify(live).replace("postgres:18", "postgres:14")) as KubeObject;

  /** The entries that the refusal of a change tells the user to add. */
  async function entriesFor(before: object, after: object, run: Run): Promise<object> {
    const error = await plan(before, after, run).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: 3 });
    const lines = [...String(error).matchAll(/quorum:allowEmptyVolumes: (\{ .*? \})/g)];
    return Object.assign({}, ...lines.map(([, entry = ""]) => parse(entry) as object)) as object;
  }

  it.each<[string, object, object, object, Run?]>([
    ["a renamed volume", { web: files }, { web: renamed }, { "apps/web-uploads": "apps/web-media" }],
    ["a renamed service", { db }, { main: db }, { "apps/db-data": "apps/main-data" }],
    ["a new kind", { db }, { db: { ...db, kind: "StatefulSet" } }, { "apps/db-data": "apps/data-db-*" }],
    [
      "a new namespace",
      { db },
      { db },
      { "apps/db-data": "shop/db-data" },
      { sections: { namespaces: { apps: "shop" } } },
    ],
    [
      "a renamed StatefulSet with several pods",
      { web: { ...files, ...set } },
      { shop: { ...files, ...set, replicas: 2 } },
      { "apps/uploads-web-*": "apps/uploads-shop-*" },
    ],
    [
      "a new major version",
      { db: old },
      { db: { ...db, volumes: { next: data } } },
      { "apps/db-data": "apps/db-next" },
    ],
    ["a removed volume", { web: files }, { web: { image } }, { "apps/web-uploads": "none" }],
    ["a database's removed volume", { db }, { db: { image: db.image } }, { "apps/db-data": "none" }],
    ["another directory on the claim", { db: old }, inDirectory("a, b"), { "apps/db-data": "apps/db-data/a, b" }],
    ["a directory on no claim", { db: redis("/data") }, { db: redis("/redis") }, { "apps/db-data": "/data" }],
    [
      "data in the container",
      { db },
      { db: { ...db, image: "postgres:14", env: { PGDATA: "/var/lib/postgresql/pgdata" } } },
      { "apps/deployment/db": "apps/db-data" },
      { change: asVersion14 },
    ],
  ])("allows %s with the entry that the refusal shows", async (_, before, after, consent, run) => {
    expect(await entriesFor(before, after, { common, ...run })).toEqual(consent);
    await plan(before, after, { common, ...run, consent });
    // The entry can stay, for the next deployment and for a new cluster.
    const deployed = { ...common, ...run?.sections };
    await plan(after, after, { common: deployed, consent });
    await plan({ other: { image } }, after, { common: deployed, consent });
  });

  const consent = { "apps/web-uploads": "apps/web-media" };
  const cache = at("/cache");

  it.each<[string, object, object, object]>([
    ["another loss of the same claim", { web: files }, { web: { image } }, { "apps/web-uploads": "none" }],
    ["the loss of the new claim", { web: renamed }, { web: { image } }, { "apps/web-media": "none" }],
    [
      "the same change of a service that is like it",
      { web: files, worker: { like: "web", volumes: files.volumes } },
      { web: renamed, worker: { like: "web", volumes: renamed.volumes } },
      { "apps/worker-uploads": "apps/worker-media" },
    ],
    [
      "the loss of the service's other volume",
      { web: { image, volumes: { ...files.volumes, cache } } },
      { web: renamed },
      { "apps/web-cache": "none" },
    ],
  ])("does not allow %s", async (_, before, after, missing) => {
    expect(await entriesFor(before, after, { common, consent })).toEqual(missing);
  });

  it("does not allow a second move of the data directory", async () => {
    const moved = { consent: { "apps/db-data": "apps/db-data/first" } };
    expect(await entriesFor(inDirectory("first"), inDirectory("second"), moved)).toEqual({
      "apps/db-data": "apps/db-data/second",
    });
  });

  it("does not hide a new major version on the database's own claim, and neither does the flag", async () => {
    const before = { db: { ...mysql, volumes: { ...mysql.volumes, cache } } };
    const after = { db: { image: "mysql:9", volumes: { ...mysql.volumes, scratch: cache } } };
    for (const run of [{ consent: { "apps/db-cache": "apps/db-scratch" } }, { allowsEmpty: true }])
      await expect(plan(before, after, run)).rejects.toThrow("keep that major version");
  });

  it("must be removed before its claim is used again, except by a rollback", async () => {
    const run = { common, consent: { "apps/web-uploads": "none" } };
    await expect(plan({ web: { image } }, { web: files }, run)).rejects.toThrow(
      "quorum:allowEmptyVolumes.apps/web-uploads gives up the data of apps/web-uploads, which this change starts to use; remove the entry",
    );
    await plan({ web: { image } }, { web: files }, { ...run, isRollback: true });
    await plan({ web: files }, { web: files }, run);
  });

  it.each([
    [{ "web-uploads": "none" }, "a claim with its namespace"],
    [{ "apps/web-uploads": true }, "the new claim or directory"],
    [true, "a mapping of claims"],
  ])("is rejected as %j", (allowEmptyVolumes, message) =>
    expect(stackOf({ web: files }, { allowEmptyVolumes })).rejects.toThrow(message),
  );
});

describe("a generated password", () => {
  const common = { security: { generatedSecrets: { db: { keys: ["password", "root"] }, other: {} } } };
  const reading = (service: object, generated: object) => ({ ...service, secrets: { generated } });
  const postgres = (reference: string, more = {}) => reading({ ...db, ...more }, { POSTGRES_PASSWORD: reference });
  const web = (reference: string, env = {}) => reading({ image: files.image, env }, { DB_PASSWORD: reference });
  const [stored, other] = ["db/password", "other/password"];
  const fromFile = (secretName: string) => ({
    ...db,
    env: { POSTGRES_PASSWORD_FILE: "/run/db/password" },
    volumes: { data, password: { mountPath: "/run/db", secret: { secretName } } },
  });
  const onNfs = { volumes: { data: { mountPath: data.mountPath, nfs: { server: "192.0.2.1", path: "/db" } } } };
  const queue = { image: "rabbitmq:4", volumes: { data: at("/var/lib/rabbitmq") } };

  it.each<[string, object, object]>([
    ["Secret", { db: postgres(stored), web: web(stored) }, { db: postgres(other), web: web(other) }],
    ["key", { db: postgres(stored) }, { db: postgres("db/root") }],
    ["Secret and service", { db: postgres(stored) }, { main: postgres(other, named("db-data")) }],
    [
      "Secret and variable",
      { db: reading(mysql, { MYSQL_ROOT_PASSWORD: stored }) },
      { db: reading(mysql, { MARIADB_ROOT_PASSWORD: other }) },
    ],
    [
      "Secret instead of a plain value",
      { db: { ...db, env: { POSTGRES_PASSWORD: "hidden" } } },
      { db: postgres(other) },
    ],
    ["Secret as a file", { db: fromFile("db") }, { db: fromFile("other") }],
    ["Secret for data on NFS", { db: postgres(stored, onNfs) }, { db: postgres(other, onNfs) }],
    [
      "Secret of another server",
      { mq: reading(queue, { RABBITMQ_DEFAULT_PASS: stored }) },
      { mq: reading(queue, { RABBITMQ_DEFAULT_PASS: other }) },
    ],
    [
      "Secret for the client alone",
      { db: postgres(stored), web: web(stored) },
      { db: postgres(stored), web: web(other) },
    ],
  ])("that a database has stored cannot come from a new %s", async (_, before, after) => {
    const error = await plan(before, after, { common, allowsEmpty: true }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: 3 });
    expect(String(error)).toMatch(/1 change of passwords is refused.*logins would fail; keep .*accepted-password/s);
    expect(String(error)).not.toContain("hidden");
  });

  const accepted = { annotations: { "quorum.dev/accepted-password": other } };
  const withFiles = (reference: string) => reading(files, { POSTGRES_PASSWORD: reference });

  it.each<[string, object, object]>([
    [
      "once the user has moved it",
      { db: postgres(stored), web: web(stored) },
      { db: postgres(other, accepted), web: web(other) },
    ],
    ["with an empty volume", { db: postgres(stored) }, { db: postgres(other, { volumes: { next: data } }) }],
    ["without a volume", { db: postgres(stored, { volumes: {} }) }, { db: postgres(other, { volumes: {} }) }],
    ["if no database has it", { web: reading(files, { KEY: stored }) }, { web: reading(files, { KEY: other }) }],
    [
      "for another account",
      { db: postgres(stored), web: web(stored) },
      { db: postgres(stored), web: web(other, { DB_USER: "shop" }) },
    ],
    [
      "for another database",
      { db: postgres(stored), web: withFiles(stored) },
      { db: postgres(stored), next: postgres(other), web: withFiles(other) },
    ],
    ["in addition", { db: postgres(stored) }, { db: reading(db, { POSTGRES_PASSWORD: stored, APP_PASSWORD: other }) }],
  ])("can come from a new Secret %s", async (_, before, after) => {
    await plan(before, after, { common, allowsEmpty: true });
  });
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
