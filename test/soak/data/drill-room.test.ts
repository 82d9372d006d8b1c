import { afterAll, beforeAll, expect, it } from "vitest";
import { run } from "../../../src/system/run.ts";
import { clientOf, DatabaseStack, resources } from "../../e2e/support/database-stack.ts";
import { eventually, kubectl, list } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { sshKeyFile } from "../../../src/local/hosts.ts";

/** Drills of PostgreSQL whose scratch volumes are directories on a disk of 500 MiB, as those of local-path are on a server's. */
const disk = "/mnt/drill-room";
const image = "postgres:15";
const services = {
  db: {
    image,
    env: { PGDATA: "/var/lib/postgresql/data/main", PGPORT: "5433" },
    resources,
    secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
    volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: true } },
  },
  app: clientOf(image, { PGPASSWORD: "db/password" }, { PGHOST: "db", PGPORT: "5433", PGUSER: "postgres" }),
};
const items = Array.from({ length: 7 }, (_, index) => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name: `drill-room-${index}` },
  spec: {
    storageClassName: "small",
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    hostPath: { path: `${disk}/${index}` },
  },
}));
const volumes = JSON.stringify({ apiVersion: "v1", kind: "List", items });
let server: ResticServer;
let shop: DatabaseStack;

async function onNode(script: string): Promise<string> {
  const address = await kubectl(["get", "nodes", "--output=jsonpath={.items[0].status.addresses[0].address}"]);
  const options = ["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null"];
  return run("ssh", ["-i", sshKeyFile, ...options, `root@${address}`, script]);
}

const occupy = (mebibytes: number) => onNode(`head -c ${mebibytes}M /dev/zero >${disk}/other`);
const scratchMiB = async () => parseInt(await onNode(`du -smc ${disk}/? | tail -n 1`));
const drill = () => shop.try("backup", "drill", "db/data");

beforeAll(async () => {
  await onNode(`mkdir ${disk} && mount -t tmpfs -o size=500m tmpfs ${disk} && mkdir -m 777 ${disk}/{0..6}`);
  await kubectl(["create", "--filename=-"], volumes);
  server = await startResticServer(18_031);
  shop = new DatabaseStack("drills", server, services);
  shop.sections = {
    ...shop.sections,
    backup: { ...(shop.sections["backup"] as object), drill: { className: "small" } },
  };
  await shop.up();
  await eventually("the app's login", 60, () => shop.inApp("pgbench --initialize --quiet --scale 5"));
  await shop.run("backup", "run", "db/data");
});

afterAll(async () => {
  await shop.lose();
  server.stop();
  await kubectl(["delete", "--filename=-"], volumes);
  await onNode(`umount ${disk} && rmdir ${disk}`);
});

it("two drills that fit only one at a time both load every row, and leave nothing", async () => {
  await occupy(150);
  // A second command would join the first, so the other drill is a Job that no command knows.
  const { apps } = shop.stack;
  const spec = await kubectl([
    "get",
    "cronjob/drill-db-data",
    "-n",
    apps,
    "--output=jsonpath={.spec.jobTemplate.spec}",
  ]);
  const metadata = { name: "other", namespace: apps, labels: { app: "other" } };
  await kubectl(
    ["create", "--filename=-"],
    JSON.stringify({ apiVersion: "batch/v1", kind: "Job", metadata, spec: JSON.parse(spec) as object }),
  );
  const { code, stdout } = await drill();
  expect([code, stdout]).toEqual([0, expect.stringContaining("has 500055 rows in 4 tables")]);
  await kubectl(["wait", "job/other", "--for=condition=Complete", "--timeout=120s", "-n", apps]);
  expect(await kubectl(["logs", "job/other", "-n", apps])).toContain("has 500055 rows in 4 tables");
  expect(await scratchMiB()).toBeLessThan(2);
});

it.each([
  [300, "its schema is loaded, but not its rows"],
  [420, "every byte of the snapshot is readable, but it was not restored"],
])("beside %i MiB, a drill says that %s", async (mebibytes, checked) => {
  await occupy(mebibytes);
  const { code, stdout } = await drill();
  console.log(stdout);
  expect(stdout).toMatch(/db\/data: partial\n[^]*the copy needs \d+ MiB/);
  expect([code, stdout]).toEqual([1, expect.stringContaining(checked)]);
  expect(await scratchMiB()).toBeLessThan(2);
});

it("a failed drill that no command has started releases its claim", async () => {
  const { apps } = shop.stack;
  await kubectl(["create", "job", "unattended", "--from=cronjob/drill-db-data", "-n", apps]);
  await kubectl(["wait", "job/unattended", "--for=condition=Failed", "--timeout=120s", "-n", apps]);
  await eventually("the end of its claim", 200, async () => (await list("pvc", apps)).length === 1 || undefined);
});
