// data-guards.test.ts has the rules. These cases show that the commands and their options enforce them.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { object } from "../../support/engine-objects.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakePulumi } from "../../support/fake-program.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const postgres = (major: string) => `postgres:${major}@sha256:${major.repeat(32)}`;
const data = { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: false };
const db = {
  image: postgres("15"),
  env: { PGDATA: `${data.mountPath}/main`, POSTGRES_HOST_AUTH_METHOD: "trust" },
  volumes: { data },
};
const ledger = { ...db, kind: "StatefulSet" };
const renamed = { postgres: db, ledger };

function run(line: string, services: object): Promise<CommandRun> {
  const stack = {
    ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" }, services },
    storage: { provisioner: "existing", className: "local-path", retain: false },
    monitoring: { prometheus: { enabled: false } },
  };
  const login = { PULUMI_BACKEND_URL: `file://${temporaryDirectory()}`, PULUMI_CONFIG_PASSPHRASE: "test" };
  const files = { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n" };
  return runInClone(`${line} --stack live`, files, line.includes("--engine cli") ? login : {});
}

/** The cluster after the first deployment, which runs only once. */
let deployed: readonly StoredObject[] | undefined;

test.each<[string, string, object, RegExp]>([
  ["up --yes", "a new name", renamed, /set claimName: db-data/],
  ["up --engine cli", "a new name", renamed, /set claimName: db-data/],
  ["preview --engine cli", "a new name", renamed, /set claimName: db-data/],
  ["preview", "a new kind", { db: ledger, ledger }, /set claimName: db-data/],
  [
    "up",
    "a new data directory",
    { db: { ...db, env: { ...db.env, PGDATA: `${data.mountPath}/other` } }, ledger },
    /the data are in \/main/,
  ],
  [
    "preview --allow-empty-volumes",
    "a new major version",
    { db: { ...db, image: postgres("16") }, ledger },
    /keep that major version/,
  ],
  [
    "preview",
    "a larger volume of local-path",
    { db: { ...db, volumes: { data: { ...data, storageGiB: 2 } } }, ledger },
    /db.volumes.data.storageGiB is 2Gi.*does not enforce sizes/,
  ],
  [
    "up",
    "a new name for the volume of a StatefulSet",
    { db, ledger: { ...ledger, volumes: { main: data } } },
    /the volumes of a StatefulSet cannot be renamed/,
  ],
])("%s refuses %s before any change", async (line, _, services, reason) => {
  const { cluster, writes } = await fakeKubectl();
  if (deployed === undefined) {
    const provisioner = "rancher.io/local-path";
    cluster.put(object("StorageClass", "local-path", { apiVersion: "storage.k8s.io/v1", provisioner }));
    expect((await run("up", { db, ledger })).text).toContain("release 1 is deployed");
    cluster.put(object("PersistentVolumeClaim", "data-ledger-0", { namespace: "apps", spec: { volumeName: "v" } }));
    writes.length = 0;
  }
  cluster.put(...(deployed ??= cluster.objects));
  const started = join(temporaryDirectory(), "started");
  fakePulumi(Object.fromEntries(["up", "preview", "import"].map((command) => [command, `touch ${started}`])));

  const { code, text } = await run(line, services);
  expect(text).toMatch(reason);
  expect(code, text).toBe(3);
  expect(writes.filter((write) => !write.includes(" leases "))).toEqual([]);
  expect(existsSync(started)).toBe(false);
});
