import { describe, expect, it, vi } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { sourcesOf } from "../../src/operations/backup/volume-backups.ts";
import { volumeJob } from "../../src/operations/backup/volume-jobs.ts";
import { type VolumeBackupPlan, volumeBackups } from "../../src/plan/platform/index.ts";
import { backupNotes } from "../../src/plan/workloads/index.ts";
import { checkPolicy } from "../../policy/check-policy.ts";
import { policyFacts } from "../../policy/policy-facts.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { shopSections } from "../support/shop-stack.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- objects of many kinds */

const backup = { repository: "s3:https://s3.example.com/shop", password: "correct horse" };
const data = { mountPath: "/var/lib/postgresql", storageGiB: 10, backup: true };
const db = { image: "postgres:18", secrets: { generated: { POSTGRES_PASSWORD: "db/password" } }, volumes: { data } };
const security = { generatedSecrets: { db: {}, app: { keys: ["key"] } } };
const sectionsOf = (service: object, more: object = {}) =>
  shopSections({ services: { db: { ...db, ...service } }, backup, security, ...more });

async function deployed(service: object = {}, more: object = {}) {
  const objects = objectsOf(await runProgram(sectionsOf(service, more)));
  const named = (kind: string, name: string): any =>
    objects.find((one) => one.kind === kind && one.metadata.name === name);
  return { objects, named, podOf: (name: string) => named("CronJob", name)?.spec.jobTemplate.spec.template };
}

describe("the method of a backup", () => {
  const methodOf = (image: string, mountPath: string, setting: any = true, more: object = {}, clone = false) =>
    volumeBackups({ db: { image, port: 1, volumes: { data: { mountPath, backup: setting } }, ...more } }, clone)[0]
      ?.dump?.database ?? "files";

  it.each([
    ["postgres:18", "/var/lib/postgresql", "postgres"],
    ["postgres:14-alpine", "/var/lib/postgresql/data", "postgres"],
    ["postgres", "/var/lib/postgresql/data", "postgres"],
    ["pgvector/pgvector:pg16", "/var/lib/postgresql/data", "postgres"],
    ["mirror.example.com/library/mysql:8.4", "/var/lib/mysql", "mysql"],
    ["mariadb:11", "/var/lib/mysql", "mariadb"],
    ["mongo:8", "/data/db", "mongodb"],
    ["postgres:18", "/exports", "files"],
    ["redis:7", "/data", "files"],
  ])("of %s at %s is %s", (image, mountPath, method) => expect(methodOf(image, mountPath)).toBe(method));

  it("follows the server's own directory, the stack file, and clones", () => {
    expect(methodOf("mysql:9", "/data", true, { args: ["--datadir=/data/mysql"] })).toBe("mysql");
    expect(methodOf("shop-db", "/data", "postgres")).toBe("postgres");
    expect(methodOf("mysql:9", "/var/lib/mysql", "files")).toBe("files");
    expect(methodOf("mysql:9", "/var/lib/mysql", true, {}, true)).toBe("files");
  });

  it("is explained once if it copies files, and is a warning for a database", () => {
    const files = (backup: any) => ({
      image: "shop",
      volumes: { a: { mountPath: "/a", backup }, b: { mountPath: "/b", backup } },
    });
    expect(backupNotes({ services: { shop: files(true) } })).toEqual({
      warnings: [],
      hints: [expect.stringContaining("SQLite")],
    });
    expect(backupNotes({ services: { shop: files("files") } })).toEqual({ warnings: [], hints: [] });
    const copied = { image: "postgres:18", port: 5432, volumes: { data: { ...data, backup: "files" as const } } };
    expect(backupNotes({ services: { db: copied } }).warnings).toEqual([
      expect.stringMatching(/^quorum:services.db.volumes.data.backup copies files.*set it to true/),
    ]);
  });

  it.each([
    [{ volumes: { data: { ...data, backup: "sqlite" } } }, /volumes.data.backup is "sqlite".*files, postgres, mysql/],
    [{ volumes: { data: { ...data, backup: { dump: ["x"] } } } }, /volumes.data.backup.load is missing/],
    [{ ports: [] }, /volumes.data.backup needs a dump over the network, but the service has no port/],
  ])("is rejected for %j", async (service, message) => {
    await expect(runProgram(sectionsOf(service))).rejects.toThrow(message);
  });
});

it("a backup of a volume that is not the service's claim is not ignored silently", () => {
  const shared = { mountPath: "/shared", persistentVolumeClaim: { claimName: "other" }, backup: true };
  expect(parseConfig(sectionsOf({ volumes: { data, shared } })).warnings).toContainEqual(
    expect.stringContaining("quorum:services.db.volumes.shared.backup has no effect"),
  );
});

describe("a drill", () => {
  it("has none of the service's volumes with data, which only a restore in place gets", async () => {
    const wal = { mountPath: "/wal", storageGiB: 1, backup: false };
    const { named, podOf } = await deployed({
      kind: "StatefulSet",
      volumes: { data, wal },
      config: { "/etc/pg.conf": "x" },
    });
    const claimsOf = ({ spec }: any) => spec.volumes.flatMap((one: any) => one.persistentVolumeClaim?.claimName ?? []);
    expect(claimsOf(podOf("drill-db-data-0"))).toEqual([]);
    const restore = (inPlace: boolean, into: string): any =>
      volumeJob(named("CronJob", "drill-db-data-0"), { mode: "restore", name: "one", into, inPlace });
    expect(claimsOf(restore(true, "data-db-0").spec.template)).toEqual(["data-db-0", "wal-db-0"]);
    expect(claimsOf(restore(false, "other").spec.template)).toEqual(["other"]);
    const server = podOf("drill-db-data-0").spec.initContainers.at(-1);
    expect(server.volumeMounts.map((one: any) => one.mountPath)).toEqual(
      expect.arrayContaining(["/etc/pg.conf", "/wal"]),
    );
    expect(JSON.stringify(server)).not.toContain("quorum-volume-backup");
  });

  it.each([{}, { shm: { mountPath: "/dev/shm", emptyDir: { medium: "Memory" } } }])(
    "has one /dev/shm in memory beside %j",
    async (volumes) => {
      const { spec } = (await deployed({ volumes: { data, ...volumes } })).podOf("drill-db-data");
      const mounts = spec.initContainers.at(-1).volumeMounts.filter((one: any) => one.mountPath === "/dev/shm");
      expect(mounts.map(({ name }: any) => spec.volumes.find((one: any) => one.name === name))).toMatchObject([
        { emptyDir: { medium: "Memory" } },
      ]);
    },
  );

  it("waits for any other drill on its node, which a restore does not, and does not keep its volume for long", async () => {
    const cronJob = (await deployed({})).named("CronJob", "drill-db-data");
    const [drill, restore] = (["drill", "restore"] as const).map(
      (mode): any => volumeJob(cronJob, { mode, name: "one" })["spec"],
    );
    const [{ labelSelector }] =
      drill.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    expect(drill.template.metadata.labels).toMatchObject(labelSelector.matchLabels);
    expect(restore.template.metadata.labels).not.toMatchObject(labelSelector.matchLabels);
    expect(restore.template.spec.affinity).toBeUndefined();
    for (const job of [drill, cronJob.spec.jobTemplate.spec]) expect(job.ttlSecondsAfterFinished).toBe(120);
  });

  it("runs for files from edition 3 on, and never if it is switched off", async () => {
    const files = { image: "shop:1", volumes: { data: { ...data, mountPath: "/data" } } };
    const drill = async (service: object, more: object) =>
      (await deployed(service, more)).named("CronJob", "drill-db-data")?.spec;
    expect(await drill(files, { edition: 2 })).toBeUndefined();
    expect(await drill(files, { edition: 3 })).toMatchObject({ schedule: "47 5 * * 0" });
    expect(await drill({}, { backup: { ...backup, drill: { enabled: false } } })).toMatchObject({ suspend: true });
  });

  it("leaves no volume of a local-path that retains them", async () => {
    const { named, podOf } = await deployed(
      {},
      {
        platform: "owned",
        monitoring: { alertmanager: { unattended: true } },
        storage: { provisioner: "local-path", retain: true },
      },
    );
    const { storageClassName } = podOf("drill-db-data").spec.volumes[0].ephemeral.volumeClaimTemplate.spec;
    expect(named("StorageClass", storageClassName).reclaimPolicy).toBe("Delete");
  });
});

it("a dump in a mesh has a certificate, so that the database's port keeps mutual TLS", async () => {
  const { named, podOf } = await deployed({}, { mesh: { mode: "existing" } });
  expect(podOf("backup-db-data").metadata.labels).not.toHaveProperty(["sidecar.istio.io/inject"]);
  expect(named("PeerAuthentication", "db")).toBeUndefined();
  expect(JSON.stringify(named("AuthorizationPolicy", "db"))).toContain("/sa/quorum-volume-backup");
});

it("a backup outside the default namespace saves all Secrets of the services", async () => {
  const { objects, podOf } = await deployed({ podSecurity: "baseline", user: "root" });
  expect(JSON.stringify(podOf("backup-db-data").spec.volumes)).toContain("app/key");
  const copier = objects.find(({ kind, metadata }) => kind === "Job" && metadata.name.includes("cop"));
  expect(JSON.stringify(copier)).toMatch(/app\W+db/);
});

it.each([{}, { podSecurity: "baseline", user: "root" }, { env: { POSTGRES_PASSWORD: "plain" }, secrets: {} }])(
  "dumps and drills add no violation of the policy to a service with %j",
  async (service) => {
    vi.spyOn(console, "warn").mockImplementation(() => undefined);
    const sections = sectionsOf(service);
    const resources = objectsOf(await runProgram(sections)).map((object) => ({ object }));
    const facts = policyFacts(parseConfig(sections), "prod");
    const { violations } = checkPolicy({ facts, resources }, { mandatory: [], exceptions: [] }, "2026-01-01");
    expect(violations.filter(({ object }) => /backup-|drill-/.test(object))).toEqual([]);
  },
);

describe("--from", () => {
  const [own] = volumeBackups({ db: { kind: "StatefulSet", replicas: 1, volumes: { data: { backup: true } } } }) as [
    VolumeBackupPlan,
  ];

  it.each([
    ["prod", ["prod.data-db-0", "prod.db-data"]],
    ["prod/old/files", ["prod.old-files", "prod.files-old-0"]],
    ["prod/old/files/2", ["prod.files-old-2"]],
    ["staging", ["staging.db-data"]],
  ])("%s names %j", (from, repositories) => expect(sourcesOf(from, own, "staging")).toEqual(repositories));

  it.each(["prod/db", "../prod", "prod db", "$(prod)"])("%s is rejected", (from) => {
    expect(() => sourcesOf(from, own, "staging")).toThrow("but it must be STACK or STACK/SERVICE/VOLUME");
  });
});
