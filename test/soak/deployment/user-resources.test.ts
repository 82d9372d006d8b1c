import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { busybox } from "../support/team-shop.ts";

/** A team's own resources beside `deploy()`, under Pulumi's engine. A Command stands for a managed database. */
const stack = "own-resources";
const repository = new UserRepository("shop");
const cli = new RealCli();

const database = (address: string) =>
  `const db = new command.local.Command("database", { create: "echo ${address}", triggers: ["${address}"] });
  options.services = { api: { env: { DB_HOST: db.stdout } } };
  options.extend = ({ provider, namespace }) =>
    new Workload("own", { namespace, image: "localhost:5000/library/busybox:1", replicas: 0 }, { provider });`;

/** Commits a version of the app with this code before `deploy()`, under a tag of its name. */
async function commit(version: string, code: string) {
  const config = {
    "quorum:controlPlane": { mode: "existing", context: parse(readFileSync(kubeconfig, "utf8"))["current-context"] },
    "quorum:platform": "shared",
    "quorum:namespaces": { apps: stack, monitoring: `${stack}-monitoring` },
    "quorum:images": { mirror: "localhost:5000" },
    "quorum:monitoring": { prometheus: { enabled: false } },
    "quorum:services": { api: { ...busybox, mesh: undefined, env: { VERSION: version } } },
  };
  const file = `Pulumi.${stack}.yaml`;
  repository.write({
    [file]: stringify({ ...parse(repository.read(file)), config }),
    "quorum.cjs": `const command = require("@pulumi/command");
const { Workload } = require("quorum");
module.exports = () => { const options = {}; ${code}; return require("quorum/stack").deploy(options); };`,
  });
  if (version === "v1") await quorum("inspect");
  await repository.shell(`git add --all && git commit --quiet --message ${version} && git tag ${version}`);
}

const quorum = (line: string) => repository.shell(`npx --no quorum ${line} --stack ${stack} 2>&1`);

async function running() {
  await kubectl(["rollout", "status", "deployment/api", "-n", stack, "--timeout=120s"]);
  return kubectl(["get", "deployment/api", "-n", stack, "--output=jsonpath={..env[*].value}"]);
}

async function ownResources() {
  const { deployment } = JSON.parse(await repository.shell(`pulumi stack export --stack ${stack}`));
  return (deployment.resources as { urn: string; modified: string }[])
    .filter(({ urn }) => /::(database|bucket|own[^:]*)$/.test(urn))
    .map(({ urn, modified }) => `${urn} ${modified}`)
    .sort();
}

beforeAll(async () => {
  await Promise.all([cli.start("stand-in"), ensureImages(["busybox"], console.log)]);
  repository.env = { ...cli.env, KUBECONFIG: kubeconfig, PULUMI_BACKEND_URL: `file://${repository.directory}/..` };
  repository.write({
    ".gitignore": "node_modules\n.quorum\n",
    "package.json": "{}",
    "Pulumi.yaml":
      "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\nmain: quorum.cjs\nconfig: { quorum:owner: shop-1 }\n",
  });
  await repository.shell(`git init --quiet && npm install -D ${await packageArchive()} && pulumi stack init ${stack}`);
  for (const version of ["v1", "v2", "v3"]) {
    await commit(version, version === "v1" ? "" : database("db.example.com"));
    await quorum("up");
  }
});

afterAll(async () => {
  await quorum("down").finally(() => cli.stop());
  repository.remove();
});

test("a rollback from an older or a newer checkout changes none of them", async () => {
  const before = await ownResources();
  expect(before.join()).toMatch(/::database .*Deployment::own/);
  await repository.shell("git checkout --quiet v1");
  await expect(quorum("rollback")).rejects.toThrow('the app uses outputs of "database"');
  expect(await running()).toContain("v3");
  await quorum("rollback 1");
  expect(await running()).toContain("v1");
  expect(await ownResources()).toEqual(before);

  await repository.shell("git checkout --quiet v3");
  await commit("v4", `${database("new.example.com")} new command.local.Command("bucket", { create: "true" })`);
  await quorum("rollback 2");
  expect((await running()).split(" ")).toEqual(expect.arrayContaining(["v2", "db.example.com"]));
  expect(await ownResources()).toEqual(before);
});

test("up and down list those that they replace or delete, and stop if the answer on a terminal is no", async () => {
  const before = await ownResources();
  for (const [command, remark] of [
    ["up", ", which a new one replaces"],
    ["down", "\r\n"],
  ]) {
    const line = `echo no | env -u CI script --quiet --return --command 'npx --no quorum ${command} --stack ${stack}' /dev/null`;
    const { code, stdout } = await repository.tryShell(line);
    expect(stdout).toContain(`command:local:Command database: your own resource${remark}`);
    expect(code).not.toBe(0);
    expect(await ownResources()).toEqual(before);
  }
  await commit("v5", "");
  expect(await quorum("up")).toMatch(/permanently lost with up:[^]*Command database: your own resource/);
  expect(await ownResources()).toEqual([]);
});
