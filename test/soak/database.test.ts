import { afterAll, beforeAll, expect, it } from "vitest";
import { ensureOfficialImages } from "../e2e/support/official-images/build.ts";
import { expectRestricted, inPod, losePods } from "../e2e/support/official-images/in-pod.ts";
import { OwnStack } from "../e2e/support/own-stack.ts";

const stack = new OwnStack("database");

beforeAll(async () => {
  await ensureOfficialImages(["postgres"], console.log);
  await stack.up({
    images: { ...stack.images, digests: "allowed" },
    services: {
      db: {
        image: "postgres:15",
        // initdb requires a directory that belongs to its user, which the volume's root does not.
        env: { PGDATA: "/var/lib/postgresql/data/main" },
        secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
        volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1 } },
      },
    },
    security: { generatedSecrets: { db: {} } },
  });
}, 1_200_000);
afterAll(() => stack.down(), 300_000);

const query = (text: string) => inPod(stack, "db", `psql -U postgres -tAc "${text}"`);

it("PostgreSQL, with only an image, a password and a volume, keeps its data when its pod is lost", async () => {
  await expectRestricted(stack);
  await query("CREATE TABLE orders (id int); INSERT INTO orders VALUES (1), (2)");
  await losePods(stack, "db");
  expect(await query("SELECT count(*) FROM orders")).toBe("2");
});

it("requires the generated password for connections over the network", async () => {
  const come = (password: string) =>
    inPod(stack, "db", `PGPASSWORD=${password} psql -h "$(hostname -i)" -U postgres -tAc 'SELECT 1' 2>&1 || true`);
  expect(await come("$POSTGRES_PASSWORD")).toBe("1");
  expect(await come("wrong")).toContain("password authentication failed");
});
