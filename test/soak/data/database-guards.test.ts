import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, pods, quorum } from "../../e2e/support/quorum.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { loginTo } from "../../support/pulumi-login.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { expectRestricted, inPod, losePods } from "../../e2e/support/official-images/in-pod.ts";

const stack = new OwnStack("guards");
const minutes = 60_000;
const data = { mountPath: "/var/lib/postgresql/data", storageGiB: 1 };
const db = {
  image: "postgres:15",
  env: { PGDATA: `${data.mountPath}/main`, POSTGRES_HOST_AUTH_METHOD: "trust" },
  gracePeriodSeconds: 10,
  volumes: { data },
};
const sectionsOf = (services: object) => ({ images: { ...stack.images, builds: {}, digests: "allowed" }, services });
const query = (service: string, text: string) => inPod(stack, service, `psql -U postgres -tAc "${text}"`);
const orders = (service: string) => query(service, "SELECT count(*) FROM orders");
const claims = async () => (await kubectl(["get", "pvc", "-n", stack.apps, "-o", "name"])).trim().split("\n");

async function refusal(command: string, services: object, ...options: string[]): Promise<string> {
  const { code, stderr } = await quorum([command, ...stack.flags(sectionsOf(services)), ...options]);
  expect(code, stderr).toBe(3);
  return stderr;
}

beforeAll(async () => {
  await ensureOfficialImages(["postgres"], console.log);
  await stack.up(sectionsOf({ db }));
  await query("db", "CREATE TABLE orders AS SELECT generate_series(1, 1000)");
}, 20 * minutes);
afterAll(() => stack.down(), 10 * minutes);

it("runs restricted, and keeps the rows when its pod is lost", async () => {
  await expectRestricted(stack);
  await losePods(stack, "db");
  expect(await orders("db")).toBe("1000");
});

it("refuses each edit that would lose the data, and the pod keeps running", { timeout: 10 * minutes }, async () => {
  const before = await pods("db", stack.apps);
  expect(await refusal("up", { postgres: db }, "--yes")).toContain("set claimName: db-data");
  expect(await refusal("preview", { db: { ...db, kind: "StatefulSet" } })).toContain("set claimName: db-data");
  const moved = { ...db, env: { ...db.env, PGDATA: `${data.mountPath}/other` } };
  expect(await refusal("up", { db: moved })).toContain("the data are in /main");
  const newer = { ...db, image: "postgres:16" };
  expect(await refusal("preview", { db: newer }, "--allow-empty-volumes")).toContain("keep that major version");
  const larger = { ...db, volumes: { data: { ...data, storageGiB: 2 } } };
  expect(await refusal("preview", { db: larger })).toMatch(/db.volumes.data.storageGiB is 2Gi.*does not enforce sizes/);
  expect((await pods("db", stack.apps)).map(({ uid }) => uid)).toEqual(before.map(({ uid }) => uid));
});

it("refuses them before the Pulumi CLI changes anything", { timeout: 5 * minutes }, async () => {
  const calls = join(temporaryDirectory(), "calls");
  loginTo("file://~");
  fakeProgram(
    "pulumi",
    `echo "$1" >>${calls}
case "$1 $2" in
  version*) echo v3.270.0 ;;
  'stack export') echo '{"deployment":{}}' ;;
  'config --json') echo '{}' ;;
esac`,
  );
  for (const command of ["preview", "up"])
    expect(await refusal(command, { postgres: db }, "--engine", "cli")).toContain("set claimName: db-data");
  expect(readFileSync(calls, "utf8")).not.toMatch(/^(up|preview|import)$/m);
});

it("keeps the rows under a new name and kind with claimName", { timeout: 10 * minutes }, async () => {
  const volumes = { main: { ...data, claimName: "db-data" } };
  await stack.up(sectionsOf({ postgres: { ...db, kind: "StatefulSet", volumes } }));
  expect(await orders("postgres")).toBe("1000");
  // The old server has shut down before this one started.
  expect(await kubectl(["logs", "-n", stack.apps, "postgres-0"])).toContain("database system was shut down at");
  expect(await claims()).toEqual(["persistentvolumeclaim/db-data"]);
});

it("gives an empty volume on request, and keeps a StatefulSet's claim", { timeout: 10 * minutes }, async () => {
  await stack.up(sectionsOf({ db: { ...db, kind: "StatefulSet", volumes: { first: data } } }), "--allow-empty-volumes");
  const renamed = { db: { ...db, kind: "StatefulSet" } };
  expect(await refusal("up", renamed)).toContain("the volumes of a StatefulSet cannot be renamed");
  const immutable = await quorum(["up", ...stack.flags(sectionsOf(renamed)), "--allow-empty-volumes"]);
  expect(immutable.stderr).toContain("--cascade=orphan");
  await kubectl(["delete", "statefulset", "db", "-n", stack.apps, "--cascade=orphan"]);
  await kubectl(["delete", "pod", "db-0", "-n", stack.apps]);
  await stack.up(sectionsOf(renamed), "--allow-empty-volumes");
  await query("db", "CREATE TABLE orders AS SELECT generate_series(1, 7)");
  expect(await refusal("up", { db })).toContain("set claimName: data-db-0");
  await stack.up(sectionsOf({ db: { ...db, volumes: { data: { ...data, claimName: "data-db-0" } } } }));
  expect(await orders("db")).toBe("7");
  expect(await claims()).toEqual(["persistentvolumeclaim/data-db-0", "persistentvolumeclaim/first-db-0"]);
});
