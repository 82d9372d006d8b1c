import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import type { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { templateOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import type { Deployment, PlannedRun } from "../../../src/operations/deploy/deployment.ts";
import { guardMigrations } from "../../../src/operations/deploy/guard-migrations.ts";
import { migratedDatabases } from "../../../src/plan/workloads/index.ts";
import { object } from "../../support/engine-objects.ts";
import { shopSections } from "../../support/shop-stack.ts";
import { JobCluster } from "../jobs/job-cluster.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

const database = { image: "mysql:9", volumes: { data: { mountPath: "/var/lib/mysql", storageGiB: 1, backup: true } } };
const web = { image: "web", port: 8080, calls: ["db"] };
const configOf = ({ edition = 5, backup = {}, services = {} }) =>
  parseConfig(
    shopSections({
      edition,
      images: { registry: "registry.example.com", digests: "allowed", builds: { web: { context: "app" } } },
      services: { db: database, web, ...services },
      jobs: { migrate: { like: "web", command: ["migrate"], before: ["web"] } },
      backup: { repository: "s3:https://s3.example.com/shop", password: "correct horse", ...backup },
    }),
  );
const migration = (name: string, more: object = {}) =>
  object("Job", name, { metadata: { namespace: "apps", labels: { "quorum.dev/job": "migrate" } }, ...more });
const ended = (type: string) => ({ status: { conditions: [{ type, status: "True" }] } });

let cluster: JobCluster;
let said: string[];
let result: "Complete" | "Failed" | "deleted";
/** The value of RELEASE_TAGS in each dump that was started. */
let dumps: unknown[];

beforeEach(() => {
  [cluster, said, result, dumps] = [new JobCluster(), [], "Complete", []];
  const containers = [{ name: "client", env: [{ name: "VOLUME_TAG" }, { name: "RELEASE_TAGS", value: "" }] }];
  const jobTemplate = {
    metadata: { labels: { "quorum.dev/job": "backup-db-data" } },
    spec: { template: { spec: { containers } } },
  };
  cluster.put(object("CronJob", "backup-db-data", { spec: { jobTemplate } }));
  cluster.put({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "db-data" },
    spec: { volumeName: "disk" },
  });
});

/** A cluster whose dumps end as soon as they may start. */
function kubectl(): Kubectl {
  cluster.onRequest = () => {
    const job = cluster.running.find(({ metadata }) => metadata.name.startsWith("backup-"));
    if (job === undefined) return;
    const { name } = job.metadata;
    dumps.push(templateOf(job).spec?.containers[0]?.env?.[1]?.value);
    cluster.addPod(name, `${name}-pod`, []);
    cluster.logs.set(`${name}-pod`, [result === "Failed" ? "the store is down" : "snapshot 0a1b2c3d saved"]);
    if (result === "deleted") cluster.delete(name);
    else cluster.end(name, result);
  };
  return Object.assign(cluster.kubectl, { listByLabel: () => Promise.resolve([]) });
}

interface Given {
  readonly config?: Parameters<typeof configOf>[0];
  readonly options?: object;
  readonly deployment?: Partial<Deployment>;
  readonly job?: KubeObject;
  readonly live?: KubeObject;
  readonly context?: string | undefined;
}

async function deploy({ config = {}, options, deployment, job = migration("migrate-1"), live, context }: Given = {}) {
  const stack = { name: "prod", config: () => configOf(config) };
  const run = { stack, options: { stack: "prod", timeoutSeconds: 9, ...options }, log: said.push.bind(said) };
  const changes = [{ object: job, live, action: "create", fields: [], desired: {} }];
  const plan = { cluster: { kubectl: kubectl(), plan: { changes } }, contextHash: () => context };
  const migrations = await guardMigrations({ ...run, plan } as unknown as PlannedRun, {
    app: { from: "checkout" },
    ...deployment,
  });
  await migrations?.mark();
}

describe("a database is dumped", () => {
  it.each<[string, Given]>([
    ["in edition 5", {}],
    ["in edition 4 with the key", { config: { edition: 4, backup: { beforeMigrations: true } } }],
    ["for a Job that a rollback has suspended", { live: migration("migrate-1", { spec: { suspend: true } }) }],
  ])("%s", async (_, given) => {
    await deploy(given);
    expect(dumps).toEqual(["before-release-1,after=0"]);
    expect(said.at(-1)).toContain("npx quorum backup restore db/data --snapshot before-release-1 --overwrite");
  });

  it("once for the same sources, if Pulumi has yet to build the image", async () => {
    cluster.put(migration("migrate-1", ended("Complete")));
    const counts = [];
    for (const context of ["one", "one", "two", undefined, undefined]) {
      await deploy({ job: migration("migrate-after-up"), context });
      counts.push(dumps.length);
    }
    expect(counts).toEqual([1, 1, 2, 3, 4]);
  });
});

it.each<[string, Given]>([
  ["in edition 4", { config: { edition: 4 } }],
  ["with the key off", { config: { backup: { beforeMigrations: false } } }],
  ["with --skip-backup", { options: { "skip-backup": true } }],
  ["by dev", { deployment: { recordsRelease: false } }],
  ["by a rollback", { deployment: { app: { from: "release" } } }],
  ["for a migration that has run", { live: migration("migrate-1", ended("Complete")) }],
  ["for a failed one that is not repeated", { live: migration("migrate-1", ended("Failed")) }],
])("no database is dumped %s", async (_, given) => {
  await deploy(given);
  expect(dumps).toEqual([]);
});

it("a failed dump stops the deployment, and the variable of plain Pulumi gets past it", async () => {
  result = "Failed";
  await expect(deploy()).rejects.toThrow(/nothing is migrated:\n {2}the store is down\n.* --skip-backup --stack prod$/);
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("QUORUM_SKIP_BACKUP", "yes please");
  await expect(deploy()).rejects.toThrow('QUORUM_SKIP_BACKUP is "yes please", but it must be 1 or 0');
  vi.stubEnv("QUORUM_SKIP_BACKUP", "1");
  await deploy();
  expect([dumps.length, said.at(-1)]).toEqual([1, "warning: db/data is migrated without a dump, as this run skips it"]);
});

it("a deployment continues if its dump is cancelled", async () => {
  result = "deleted";
  await deploy();
  expect(said.at(-1)).toContain("the dump of db/data was cancelled");
});

it.each([
  [["db", "api"], ["db"]],
  [["api"], ["other"]],
  [["cache"], []],
])("a migration that calls %j changes %j", (calls, databases) => {
  const services = { other: database, api: { ...web, calls: ["other", "cache"] }, cache: { ...web, calls: [] } };
  const found = migratedDatabases(configOf({ services }), { before: ["web"], calls });
  expect(found.map(({ service }) => service)).toEqual(databases);
});
