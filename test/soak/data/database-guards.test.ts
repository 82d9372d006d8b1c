import { afterAll, beforeAll, expect, it } from "vitest";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, quorum } from "../../e2e/support/quorum.ts";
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
  // Only a real API server shows that the claim templates are immutable, and that the advice works.
  const immutable = await quorum(["up", ...stack.flags(sectionsOf(renamed)), "--allow-empty-volumes"]);
  expect(immutable.stderr).toContain("--cascade=orphan");
  await kubectl(["delete", "statefulset", "db", "-n", stack.apps, "--cascade=orphan"]);
  await kubectl(["delete", "pod", "db-0", "-n", stack.apps]);
  await stack.up(sectionsOf(renamed), "--allow-empty-volumes");
  await query("db", "CREATE TABLE orders AS SELECT generate_series(1, 7)");
  await stack.up(sectionsOf({ db: { ...db, volumes: { data: { ...data, claimName: "data-db-0" } } } }));
  expect(await orders("db")).toBe("7");
  expect(await claims()).toEqual(["persistentvolumeclaim/data-db-0", "persistentvolumeclaim/first-db-0"]);
});
