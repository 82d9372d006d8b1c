import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseDocument } from "yaml";
import { projectRoot } from "../../../src/system/paths.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually, kubeconfig, kubectl, list, objectsOf } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { fakeGitHub, stepScript } from "../../support/workflow-steps.ts";

/** examples/environments, from the installed package, with all of its stacks on the local cluster. */
const shop = new UserRepository("shop");
const quorum = (line: string) => shop.shell(`npx --no quorum ${line}`);
const refused = async (line: string) => {
  const { code, stderr } = await shop.tryShell(`npx --no quorum ${line}`);
  return code === 0 ? "it succeeded" : stderr;
};
const preview = (stack: string) => `--stack ${stack} --config-file Pulumi.preview.yaml`;

function edit(file: string, values: Readonly<Record<string, unknown>>): void {
  const document = parseDocument(shop.read(file));
  for (const [key, value] of Object.entries(values)) document.setIn(["config", ...key.split("/")], value);
  shop.write({ [file]: document.toString() });
}

const visit = (stack: string) =>
  kubectl([
    "exec",
    "-n",
    `shop-${stack}`,
    "deployment/web",
    "--",
    "node",
    "-e",
    'fetch("http://localhost:8080").then((r) => r.text()).then(console.log)',
  ]);

const digests = async (stack: string) =>
  [
    ...new Set(
      JSON.stringify((await list("pods", `shop-${stack}`)).map(({ spec }) => spec["containers"])).match(/sha256:\w+/g),
    ),
  ].sort();

beforeAll(async () => {
  cpSync(join(projectRoot, "examples/environments"), shop.directory, { recursive: true });
  const small = { cpuMillis: 10 };
  edit("base.yaml", {
    "quorum:controlPlane": new OwnStack("unused").sections({})["quorum:controlPlane"],
    "quorum:images/registry": "localhost:5000",
    "quorum:images/mirror": "localhost:5000",
    "quorum:storage": { retain: false },
    "quorum:services/web/resources": small,
    "quorum:services/api/resources": small,
    "quorum:monitoring": { prometheus: { enabled: false } },
  });
  // It has no backups and alerts here.
  shop.write({
    "Pulumi.prod.yaml": "config:\n  quorum:extends: base.yaml\n  quorum:policy: { enforcement: advisory }\n",
  });
  await shop.shell(`git init --quiet && npm install -D ${await packageArchive()} && npx --no quorum init`);
});
afterAll(async () => {
  for (const stack of ["--stack staging", "--stack prod", preview("pr-1"), preview("pr-12")])
    await shop.tryShell(`npx --no quorum down --yes ${stack}`);
  await shop.tryShell("npx --no quorum local reset");
  shop.remove();
});

test("prod gets the two images that staging runs, and not the code that is checked out", async () => {
  await quorum("up --stack staging");
  const api = shop.read("api/server.mjs");
  shop.write({ "api/server.mjs": api.replace("visit ", "untested visit ") });
  expect(await quorum("up --stack prod --images-from staging --verbose")).not.toContain("building");
  expect(await digests("staging")).toHaveLength(2);
  expect(await digests("prod")).toEqual(await digests("staging"));
  expect(await visit("prod")).toBe("visit 1 to prod\n");
  await quorum("output --json --stack staging > ../staging.json");
  expect(await quorum("preview --stack prod --images-from ../staging.json")).toContain(
    "0 to be created, 0 to be changed",
  );
  shop.write({ "api/server.mjs": api });
});

test("an image that staging lacks stops the promotion", async () => {
  const before = shop.read("Pulumi.prod.yaml");
  edit("Pulumi.prod.yaml", { "quorum:images": { builds: { admin: { context: "web" } } } });
  expect(await refused("up --stack prod --images-from staging")).toMatch(
    /staging, but that has no image admin .*nothing was changed/,
  );
  shop.write({ "Pulumi.prod.yaml": before });
});

test("two previews run side by side, and removing one leaves nothing of it and all of the other", async () => {
  await quorum("inspect --stack preview");
  for (const stack of ["pr-1", "pr-12"]) {
    expect(await quorum(`up ${preview(stack)}`)).toContain(`${stack}.shop.example.com`);
    expect(await visit(stack)).toBe(`visit 1 to ${stack}\n`);
  }
  expect(await shop.shell("ls cluster.*")).not.toContain("pr-");
  expect(await quorum("ephemeral list --stack preview")).toMatch(/pr-1 .*pr-12 /s);
  const uids = async (stack: string) => (await objectsOf(stack)).map(({ metadata }) => metadata.uid).sort();
  const before = await uids("pr-12");

  await quorum(`down ${preview("pr-1")}`);
  expect(await objectsOf("pr-1")).toEqual([]);
  await eventually("pr-1 to leave no trace", 120, async () =>
    /pr-1\b/.test(await kubectl(["get", "namespaces,persistentvolumes,configmaps,leases", "--all-namespaces"]))
      ? undefined
      : true,
  );
  expect(await uids("pr-12")).toEqual(before);
  expect(await visit("pr-12")).toBe("visit 2 to pr-12\n");
});

test("a preview takes nothing of another stack, and pruning deletes only old previews", async () => {
  expect(await refused(`down ${preview("prod")}`)).toContain("has its own Pulumi.prod.yaml");
  await shop.shell("mv Pulumi.prod.yaml prod.yaml");
  expect(await refused(`down ${preview("prod")}`)).toContain("a stack of that name runs");
  await shop.shell("mv prod.yaml Pulumi.prod.yaml");
  await kubectl(["create", "namespace", "shop-pr-7"]);
  const taken = await refused(`up ${preview("pr-7")}`);
  await kubectl(["delete", "namespace", "shop-pr-7"]);
  expect(taken).toContain("the namespace shop-pr-7 exists");

  expect(await quorum("ephemeral prune --stack preview --older-than 7d")).toContain(
    "no ephemeral stack is older than 7d",
  );
  await quorum("ephemeral prune --stack preview --older-than 0h");
  expect(await objectsOf("pr-12")).toEqual([]);
  expect([await visit("staging"), await visit("prod")]).toEqual(["visit 1 to staging\n", "visit 2 to prod\n"]);
});

test("the steps of the workflows review, deliver, preview a pull request and find drift", async () => {
  const { comments, env } = await fakeGitHub();
  const step = async (workflow: string, name: string, more: Record<string, string> = {}) => {
    shop.env = { ...env, ...more };
    return shop.tryShell(stepScript(workflow.includes("/") ? workflow : `workflows/reusable-${workflow}.yml`, name));
  };
  const pass = async (...args: Parameters<typeof step>) => {
    const { code, stdout, stderr } = await step(...args);
    expect(code, `${args[1]}: ${stdout}\n${stderr}`).toBe(0);
  };
  await pass("actions/login/action.yml", "Cluster", { TEXT: readFileSync(kubeconfig, "utf8") });
  expect(await shop.shell('. "$GITHUB_ENV" && stat -c %a "$KUBECONFIG"')).toBe("600\n");
  await shop.shell("npx --no quorum init --github && git add -A && git commit --quiet -m deploy");
  edit("base.yaml", { "quorum:services/api/env/ENVIRONMENT": "new ${stack}" });
  await shop.shell("git commit --quiet -am change");

  const STACKS = "staging prod";
  await pass("review", "Review", { STACKS });
  await pass("review", "Post the comments");
  await pass("review", "Find the environments with reviewers", { STACKS });
  expect(readFileSync(env.GITHUB_OUTPUT, "utf8")).toBe('stacks=["prod"]\n');
  await pass("review", "Preview, with the images that run", { STACK: "prod" });
  await pass("review", "Post the comment", { STACK: "prod" });
  expect(comments.map(({ body }) => body)).toEqual(
    [/diff: prod.*new prod.*Policy/s, /diff: staging/, /Preview of prod.*1 to be changed/s].map(
      (text) => expect.stringMatching(text) as unknown,
    ),
  );

  const pull = { STACK: "pr-12", TEMPLATE: "preview" };
  await pass("ephemeral", "Deploy", pull);
  await pass("ephemeral", "Post the comment");
  expect([await visit("pr-12"), comments[3]?.body]).toEqual([
    "visit 1 to new pr-12\n",
    expect.stringContaining("<http://pr-12.shop.example.com"),
  ]);
  await pass("ephemeral", "Delete", pull);
  await pass("ephemeral", "Post the comment");
  await pass("ephemeral", "Delete old stacks", { ...pull, AGE: "14d" });
  expect([await objectsOf("pr-12"), comments[3]?.body]).toEqual([[], expect.stringContaining("is deleted")]);

  await pass("deploy", "Deliver", { STACKS: "staging" });
  await shop.shell('mkdir "$RUNNER_TEMP/earlier" && mv "$RUNNER_TEMP/images.json" "$RUNNER_TEMP/earlier"');
  await pass("deploy", "Deliver", { STACKS: "prod", FROM: "staging" });
  expect([await digests("prod"), await visit("prod")]).toEqual([await digests("staging"), "visit 3 to new prod\n"]);

  // A commit that waits for its approval is no drift.
  edit("base.yaml", { "quorum:services/api/env/ENVIRONMENT": "later" });
  await shop.shell("git commit --quiet -am later");
  await pass("drift", "Compare", { STACKS: "prod" });
  await kubectl(["label", "--overwrite", "-n", "shop-prod", "service/api", "app.kubernetes.io/managed-by=hand"]);
  expect(await step("drift", "Compare", { STACKS: "prod" })).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("prod: differs") as unknown,
  });
});
