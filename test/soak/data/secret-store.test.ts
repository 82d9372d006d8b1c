import { afterAll, beforeAll, expect, test } from "vitest";
import { secretVariable } from "../../../src/engine/stack-file/stack-secrets.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { clientOf, DatabaseStack, resources } from "../../e2e/support/database-stack.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { eventually, kubectl, succeed } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";

const image = "postgres:15";
const unset = { secure: "unset" };
const client = clientOf(image, {}, { PGHOST: "db", PGUSER: "postgres" });
const services = {
  db: {
    ...{ image, resources, gracePeriodSeconds: 10, env: { PGDATA: "/var/lib/postgresql/data/main" } },
    secrets: { env: { POSTGRES_PASSWORD: unset } },
    volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: true } },
  },
  app: { ...client, secrets: { ...client.secrets, env: { PGPASSWORD: unset } } },
  // Its namespace has no volume, and so no backup of its own.
  worker: { ...client, podSecurity: "baseline", secrets: { env: { KEY: unset } } },
};
let server: ResticServer;
let shop: DatabaseStack;

beforeAll(async () => {
  await Promise.all([ensureImages(["restic"], console.log), ensureOfficialImages(["postgres"], console.log)]);
  server = await startResticServer(18_031, "--append-only");
  shop = new DatabaseStack("secret-store", server, services);
  shop.sections = { ...shop.sections, backup: { repository: server.repository, password: unset } };
});

afterAll(async () => {
  await shop.lose();
  server.stop();
});

/** Deploys from a machine that has the password of the backups, and these secrets. */
async function up(secrets: Readonly<Record<string, string>> = {}): Promise<string> {
  const all = Object.entries({ ...secrets, "backup.password": "kept outside" });
  const variables = Object.fromEntries(all.map(([key, value]) => [secretVariable(key), value]));
  return (await succeed(["up", ...shop.stack.flags(shop.sections)], variables)).stdout;
}

const query = (sql: string) => eventually("the app's login", 60, () => shop.inApp(`psql -qtAc "${sql}"`));

test("an append-only store and its password bring back the rows and the secrets of a lost stack", async () => {
  await up({
    "services.db.secrets.env.POSTGRES_PASSWORD": "the real password",
    "services.app.secrets.env.PGPASSWORD": "the real password",
    "services.worker.secrets.env.KEY": "the only copy",
  });
  await query("CREATE TABLE orders AS SELECT generate_series(1, 1000); SELECT 1");
  await shop.run("backup", "run", "db/data");

  await shop.lose();
  expect(await up()).toMatch(/services\.worker\.secrets\.env\.KEY: from the backup of[^]*BACKUPS EXIST/);
  expect(await shop.inApp("printenv PGPASSWORD")).toBe("the real password");
  const worker = ["exec", "-n", `${shop.stack.apps}-baseline`, "deployment/worker", "--", "printenv", "KEY"];
  expect((await kubectl(worker)).trim()).toBe("the only copy");
  expect(await shop.run("backup", "restore", "all", "--overwrite", "--yes")).not.toContain("--with-secrets");
  expect(await query("SELECT count(*) FROM orders")).toBe("1000");
  expect(await shop.run("backup", "drill", "db/data")).toContain("1000 rows");
  await shop.run("backup", "check", "db/data");
});

test("a new volume continues these backups, and the message names the key that ends the attempts to prune", async () => {
  await shop.lose();
  await up();
  expect(await shop.run("backup", "run", "db/data", "--replace")).toMatch(/saved a dump.*quorum:backup\.prune/);
  shop.sections = { ...shop.sections, backup: { repository: server.repository, password: unset, prune: false } };
  await up();
  expect(await shop.run("backup", "run", "db/data")).toMatch(/saved a dump of the database$/m);
  expect(await shop.run("backup", "list", "db/data")).toContain("previous-volume");
});

test("down --delete-data deletes a retained database with its volume and its secrets, and leaves the backups", async () => {
  const storage = { provisioner: "existing", className: "local-path", retain: true };
  shop.sections = { ...shop.sections, storage };
  await up();
  const volume = await kubectl(["get", "pvc/db-data", "-n", shop.stack.apps, "-o", "jsonpath={.spec.volumeName}"]);
  // A server's volumes have this policy, but not those of the local cluster.
  await kubectl(["patch", "pv", volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}']);
  const asked = await shop.try("down", "--delete-data");
  expect(asked.code).toBe(1);
  expect(asked.stdout).toMatch(/claim db-data [^]*what remains:\n {2}the backups/);
  expect(await shop.run("down", "--delete-data", "--yes")).toMatch(/deleted, 0 kept/);
  expect(await kubectl(["get", "pv", volume, "--ignore-not-found", "-o", "name"])).toBe("");
  expect(await kubectl(["get", "namespaces", "-l", `quorum.dev/stack=${shop.stack.name}`, "-o", "name"])).toBe("");
  expect(await up()).toContain("BACKUPS EXIST");
});
