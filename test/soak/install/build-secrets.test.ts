import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, it, onTestFinished, vi } from "vitest";
import { Repository } from "../../../src/oci/repository.ts";
import { stateDir } from "../../../src/system/paths.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, succeed } from "../../e2e/support/quorum.ts";

it("an image is built with a secret, which is in no layer, log or output, and its job runs in a second stack too", async () => {
  const secret = `token-${Date.now()}`;
  vi.stubEnv("PRIVATE_TOKEN", secret);
  const context = temporaryDirectory();
  writeFileSync(
    join(context, "Dockerfile"),
    [
      "FROM localhost:5000/library/busybox:1.37.0",
      // A careless step prints the secret. The number keeps it out of the cache.
      `RUN --mount=type=secret,id=token,required=true echo "${Math.random()} uses $(cat /run/secrets/token)" && wc -c </run/secrets/token >/length`,
    ].join("\n"),
  );
  const [stack, promoted] = [new OwnStack("builds"), new OwnStack("promoted")];
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await Promise.all([stack.down(), promoted.down()]);
  });
  const build = { context, network: "host", secrets: { token: { environment: "PRIVATE_TOKEN" } } };
  const sections = {
    images: { ...stack.images, builds: { private: build } },
    jobs: { length: { image: "private", command: ["cat", "/length"] } },
  };
  const { stdout, stderr } = await stack.up(sections);
  const outputs = join(temporaryDirectory(), "outputs.json");
  writeFileSync(outputs, (await succeed(["output", "--json", ...stack.flags(sections)])).stdout);
  // A second build would fail.
  writeFileSync(join(context, "Dockerfile"), "FROM localhost:5000/library/busybox:1.37.0\nRUN false\n");
  await promoted.up(sections, "--images-from", outputs);
  for (const { apps } of [stack, promoted])
    expect(Number(await kubectl(["logs", "-n", apps, "-l", "quorum.dev/job=length"]))).toBe(secret.length);

  const log = readFileSync(join(stateDir, "logs", "image-private-image.log"), "utf8");
  expect(log).toContain("uses [secret]");
  const repository = new Repository("127.0.0.1:5000", "quorum/private");
  const { config, layers = [] } = (await repository.manifest("builds"))?.manifest ?? {};
  expect(layers.length).toBeGreaterThan(1);
  const contents = await Promise.all(layers.map(async ({ digest }) => gunzipSync(await repository.blob(digest))));
  for (const text of [stdout, stderr, log, await repository.blob(config?.digest ?? ""), ...contents])
    expect(text.includes(secret)).toBe(false);
});
