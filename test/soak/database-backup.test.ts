import { afterAll, beforeAll, expect, it } from "vitest";
import { ensureImages } from "../../local/local-images.ts";
import { OwnStack } from "../cluster/own-stack.ts";
import { kubectl, succeed } from "../cluster/quorum.ts";
import { type ResticServer, startResticServer } from "../cluster/restic-server.ts";
import { ensureOfficialImages } from "../official-images/build.ts";
import { inPod } from "../official-images/stories.ts";

const stack = new OwnStack("kept");
let server: ResticServer;
let flags: readonly string[];

beforeAll(async () => {
  await ensureOfficialImages(["postgres"], console.log);
  await ensureImages(["restic"], console.log);
  server = await startResticServer(18_013);
  const sections = {
    images: { ...stack.images, digests: "allowed" },
    services: {
      db: {
        image: "postgres:15",
        env: { PGDATA: "/var/lib/postgresql/data/main" },
        secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
        volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: true } },
      },
    },
    security: { generatedSecrets: { db: {} } },
    backup: { repository: server.repository, password: "correct horse battery staple", checkPercent: 100 },
  };
  await stack.up(sections);
  flags = stack.flags(sections).filter((word) => word !== "--engine" && word !== "direct");
}, 1_200_000);
afterAll(async () => {
  await stack.down();
  server.stop();
}, 600_000);

const query = (text: string) => inPod(stack, "db", `psql -U postgres -tAc "${text}"`);
const backup = (...words: string[]) => succeed(["backup", ...words, ...flags]);

it("PostgreSQL that was backed up while running has its rows again after its volume is lost", async () => {
  await query("CREATE TABLE orders (id int); INSERT INTO orders SELECT generate_series(1, 1000)");
  expect((await backup("run", "db/data")).stdout).toMatch(/db\/data: done/);
  await query("DELETE FROM orders");
  await kubectl(["delete", "pvc", "-n", stack.apps, "--all", "--wait=false"]);
  await kubectl(["delete", "pods", "-n", stack.apps, "--all"]);
  expect((await backup("restore", "db/data", "--yes")).stdout).toMatch(/restored and verified/);
  expect(await query("SELECT count(*) FROM orders")).toBe("1000");
}, 900_000);
