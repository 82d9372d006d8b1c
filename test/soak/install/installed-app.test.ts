import { afterAll, expect, test } from "vitest";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp, UserRepository } from "../../support/user-repository.ts";
import { answerAt, kubectl, objectsOf } from "../../e2e/support/quorum.ts";

const port = 9490;
const shop = new UserRepository("shop", smallApp("hello", port));

afterAll(async () => {
  // Its Docker daemon, on a machine without one.
  await shop.tryShell("npx --no quorum local reset");
  shop.remove();
});

test("an app's repository installs quorum, and deploys and changes the app", { timeout: 900_000 }, async () => {
  await shop.shell(`git init --quiet && npm install -D ${await packageArchive()} && npx --no quorum init`);
  expect(await shop.shell("npx --no quorum up")).toContain(`:${port}`);
  await answerAt(`http://localhost:${port}`, "hello");
  expect(await shop.shell("git status --porcelain")).not.toMatch(/\.quorum|node_modules/);

  shop.write({
    ...smallApp("hello again", port),
    "Pulumi.dev.yaml": `${shop.read("Pulumi.dev.yaml")}  quorum:storage: { retain: false }\n`,
  });
  await shop.shell("npx --no quorum up");
  await answerAt(`http://localhost:${port}`, "hello again");
});

test("a pull request's stack extends that one, gets its image, and leaves nothing", async () => {
  shop.write({
    ...smallApp("not deployed", port),
    "Pulumi.preview.yaml": `config:
  quorum:extends: Pulumi.dev.yaml
  quorum:ephemeral: true
  quorum:namespaces: null
  quorum:services: { shop: { expose: { port: ${port + 1} }, env: { DB_HOST: "\${stack}" } } }
  quorum:monitoring: { prometheus: { enabled: false }, kubeStateMetrics: null, collector: null, alertmanager: null, dashboards: null, grafana: null }
`,
  });
  const stack = "--stack pr-1 --config-file Pulumi.preview.yaml";
  await shop.shell(`npx --no quorum up ${stack} --images-from dev`);
  await answerAt(`http://localhost:${port + 1}`, "hello again pr-1");
  await shop.shell(`npx --no quorum down ${stack}`);
  expect(await objectsOf("pr-1")).toEqual([]);
});

test("down removes the app", async () => {
  await answerAt(`http://localhost:${port}`, "hello again");
  await shop.shell("npx --no quorum down");
  expect(await kubectl(["get", "namespaces"])).not.toContain("shop-dev");
});
