import { afterAll, beforeAll, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, succeed } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";

const stack = new OwnStack("secret-store");
let server: ResticServer;

beforeAll(async () => {
  await ensureImages(["restic", "busybox"], console.log);
  server = await startResticServer(18_031);
});

afterAll(async () => {
  await stack.down();
  server.stop();
});

test("the stored secrets come back from a volume's backup after the namespace is lost", async () => {
  const unset = { secure: "unset" };
  const sections = {
    images: { registry: stack.images["registry"], mirror: stack.images["mirror"], digests: "allowed" },
    services: {
      shop: {
        ...{ image: `${String(stack.images["registry"])}/library/busybox:1.37`, user: 10_001, gracePeriodSeconds: 10 },
        command: ["sh", "-c", "trap exit TERM; touch /data/orders; sleep 3600 & wait"],
        secrets: { env: { KEY: unset } },
        volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } },
      },
    },
    backup: { repository: server.repository, password: unset },
  };
  const flags = stack.flags(sections);
  const withoutEngine = flags.slice(0, flags.indexOf("--engine"));
  const upWith = (key: string) =>
    succeed(["up", ...flags], {
      QUORUM_SECRET_SERVICES_SHOP_SECRETS_ENV_KEY: key,
      QUORUM_SECRET_BACKUP_PASSWORD: "kept outside",
    });

  await upWith("the only copy");
  await succeed(["down", ...flags]);
  await upWith("any value");
  const { stdout } = await succeed([
    "backup",
    "restore",
    "shop/data",
    "--overwrite",
    "--with-secrets",
    "--yes",
    ...withoutEngine,
  ]);
  expect(stdout).toContain("services.shop.secrets.env.KEY: gets the value of the backup");
  await succeed(["up", ...flags]);
  expect(await kubectl(["exec", "-n", stack.apps, "deployment/shop", "--", "sh", "-c", "echo $KEY"])).toContain(
    "the only copy",
  );
});
