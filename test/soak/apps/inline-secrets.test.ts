import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { secretsInPlace } from "../../../src/config/encrypted.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, succeed } from "../../e2e/support/quorum.ts";

const stack = new OwnStack("inline-secrets");

beforeAll(() => ensureImages(["busybox"], console.log));
afterAll(() => stack.down());

test("secrets move from a running Deployment and its ConfigMap to a Secret, and the process gets the same", async () => {
  const unset = { secure: "unset" };
  const sections = {
    images: { registry: stack.images["registry"], mirror: stack.images["mirror"], digests: "allowed" },
    services: {
      shop: {
        ...{ image: "busybox", user: 10_001, gracePeriodSeconds: 10 },
        command: ["sh", "-c", 'trap exit TERM; echo "$0 $LICENCE" >/tmp/got; sleep 3600 & wait'],
        args: [unset],
        env: { LICENCE: unset },
        config: { "app.ini": unset, "plain.ini": "plain", "/etc/single.ini": unset },
      },
    },
  };
  const keys = ["ARGS_0", "ENV_LICENCE", "CONFIG_APP_INI", "CONFIG_ETC_SINGLE_INI"];
  const values = Object.fromEntries(
    keys.map((key, index) => [`QUORUM_SECRET_SERVICES_SHOP_${key}`, `canary$$${index}`]),
  );
  const objects = () => kubectl(["get", "deployments,configmaps", "-n", stack.apps, "-o", "json"]);

  const earlier = stack.flags(sections);
  const file = earlier[earlier.indexOf("--config-file") + 1] ?? "";
  const { config } = parse(readFileSync(file, "utf8")) as { config: object };
  writeFileSync(file, stringify({ config: { ...config, ...secretsInPlace } }));
  await succeed(["up", ...earlier], values);
  expect(await objects()).toContain("canary");

  const flags = stack.flags(sections);
  for (const command of [
    ["preview", "--json"],
    ["up", "--verbose"],
    ["preview", "--expect-no-changes"],
  ])
    expect(JSON.stringify(await succeed([...command, ...flags]))).not.toContain("canary");
  expect(await objects()).not.toContain("canary");
  await expect
    .poll(() => kubectl(["get", "pods", "-n", stack.apps, "-o", "json"]), { timeout: 60_000 })
    .not.toContain("canary");
  const paths = ["/tmp/got", "/etc/shop/app.ini", "/etc/shop/plain.ini", "/etc/single.ini"];
  expect(await kubectl(["exec", "-n", stack.apps, "deployment/shop", "--", "cat", ...paths])).toBe(
    "canary$$0 canary$$1\ncanary$$2plaincanary$$3",
  );
});
