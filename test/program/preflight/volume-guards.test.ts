import { runtime } from "@pulumi/pulumi";
import { expect, it, vi } from "vitest";
import { collectObjects } from "../../../src/engine/runtime/collect-objects.ts";
import { withoutKeys } from "../../../src/plan/util/index.ts";
import { record } from "../../support/recorder.ts";

const cluster = vi.hoisted(() => ({ objects: [] as object[] }));
// Modules cached by an earlier test file would query a cluster.
vi.resetModules();
vi.doMock("../../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({}),
  readObject: () => Promise.resolve(undefined),
  readAll: () => Promise.resolve(cluster.objects),
}));
vi.doMock("../../../src/program/plain-pulumi.ts", () => ({
  preparePlainPulumi: () => {
    runtime.setAllConfig(withoutKeys(runtime.allConfig(), "quorum-run:by"), ["quorum:services"]);
  },
}));

let runs = 0;
/** The program as Pulumi's own `up` runs it; what it creates is in the cluster afterwards. */
async function pulumiUp(services: object, more: object = {}): Promise<void> {
  const config = {
    platform: "shared",
    controlPlane: { mode: "existing", context: "none" },
    images: { registry: "registry.example.com", digests: "allowed" },
    monitoring: { prometheus: { enabled: false } },
    services,
    ...more,
  };
  const { resources } = await record(() => import(/* @vite-ignore */ `../../../index.ts?hand=${++runs}`), {
    stack: "dev",
    config,
  });
  cluster.objects = collectObjects(resources, "dev").map(({ object }) =>
    object.kind === "PersistentVolumeClaim" ? { ...object, spec: { volumeName: "v" } } : object,
  );
}

const data = { mountPath: "/var/lib/postgresql/data", storageGiB: 1 };
const db = { image: "postgres:14", env: { PGDATA: `${data.mountPath}/main` }, volumes: { data } };

it.each<[object, string]>([
  [{ db: { ...db, image: "postgres:15" } }, "keep that major version"],
  [{ db: { ...db, env: {} } }, "the data are in /main of the claim apps/db-data"],
  [{ db: { ...db, kind: "StatefulSet" } }, "set claimName: db-data"],
  [
    { postgres: { ...db, volumes: { data: { ...data, claimName: "db-data" } } } },
    "Deployment apps/db must stop before",
  ],
])("Pulumi's own up refuses a change that loses data: %#", async (after, message) => {
  cluster.objects = [];
  await pulumiUp({ db });
  await expect(pulumiUp(after)).rejects.toThrow(message);
});

it.each([db, { ...db, env: {}, container: { env: [{ name: "PGDATA", value: db.env.PGDATA }] } }])(
  "Pulumi's own up accepts a new minor version: %#",
  async (before) => {
    cluster.objects = [];
    await pulumiUp({ db: before });
    await pulumiUp({ db: { ...before, image: "postgres:14.9" } });
  },
);

it("Pulumi's own up refuses to take a service's last claim in edition 4, unless quorum's command has checked that", async () => {
  const web = { image: "registry.example.com/web:1" };
  cluster.objects = [];
  await pulumiUp({ web: { ...web, volumes: { data } } });
  await expect(pulumiUp({ web }, { edition: 4 })).rejects.toThrow("would start without its data");
  vi.stubEnv("QUORUM_DATA_CHECKED", "1");
  await pulumiUp({ web }, { edition: 4 }).finally(vi.unstubAllEnvs);
});

it("Pulumi's own up refuses a renamed Secret of a database", async () => {
  const upWith = (name: string) =>
    pulumiUp(
      { db: { ...db, secrets: { generated: { POSTGRES_PASSWORD: `${name}/password` } } } },
      { security: { generatedSecrets: { [name]: {} } } },
    );
  cluster.objects = [];
  await upWith("db");
  await upWith("db");
  await expect(upWith("postgres")).rejects.toThrow("the database has stored that of db/password");
});

it("Pulumi's own up refuses to start a service whose restore is unfinished", async () => {
  cluster.objects = [];
  await pulumiUp({ db });
  const metadata = { name: "db", namespace: "apps", annotations: { "quorum.dev/replicas-before-restore": "1" } };
  cluster.objects = [{ apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { replicas: 0 } }];
  await expect(pulumiUp({ db })).rejects.toThrow("deployment apps/db is stopped by an unfinished restore");
});
