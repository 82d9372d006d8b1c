import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { parseDocument } from "yaml";
import { checkedVariable } from "../../../src/config/runner.ts";
import { projectRoot } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";
import { buildPackage } from "../../../tools/package/build-package.ts";
import { createRelease, planRelease } from "../../../tools/package/release.ts";
import { answerAt } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp, UserRepository } from "../../support/user-repository.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";

/** The ways to install quorum, each in a repository of its own and with the machine's Node. installed-app has npm and the archive. */
const work = mkdtempSync(join(tmpdir(), "quorum-install-"));
afterAll(() => rmSync(work, { recursive: true, force: true }));

async function repository(name: string, port: number, files: Record<string, string> = {}): Promise<UserRepository> {
  const user = new UserRepository(name, { ...smallApp("hello", port), ...files });
  onTestFinished(async () => {
    await user.tryShell("cd deploy || true; npx --no quorum down --yes || true; npx --no quorum local reset");
    user.remove();
  });
  await user.shell("git init --quiet");
  return user;
}

/** installed-app deploys the monitoring. */
function withoutMonitoring(user: UserRepository, file = "Pulumi.dev.yaml"): void {
  const document = parseDocument(user.read(file));
  document.setIn(["config", "quorum:storage"], { retain: false });
  document.setIn(["config", "quorum:monitoring"], { prometheus: { enabled: false } });
  user.write({ [file]: document.toString() });
}

async function deployChangeRemove(user: UserRepository, port: number, quorum: string, file?: string): Promise<void> {
  await user.shell(`${quorum} init`);
  withoutMonitoring(user, file);
  for (const text of ["hello", "changed"]) {
    user.write(smallApp(text, port));
    await user.shell(`${quorum} up`);
    await answerAt(`http://localhost:${port}`, text);
  }
  expect(await user.shell(`${quorum} down --yes`)).toMatch(/[1-9]\d* deleted/);
}

describe("from Git", () => {
  const remote = join(work, "quorum");

  test("a release's tag installs like the archive, in deploy/", async () => {
    await run("git", ["clone", "--quiet", projectRoot, remote]);
    symlinkSync(join(projectRoot, "node_modules"), join(remote, "node_modules"));
    for (const setting of [
      ["user.name", "Test"],
      ["user.email", "test@example.com"],
    ])
      await run("git", ["config", ...setting], { cwd: remote });
    // `npm run release` would first ask for a pass of every journey.
    const release = await planRelease(remote);
    const [{ version }, dist] = [release, join(work, "dist")];
    await createRelease(remote, release, () => buildPackage(remote, dist, { version }).then(() => dist));
    const user = await repository("tagged", 9497, { "deploy/package.json": "{}" });
    await user.shell(`cd deploy && npm install -D --ignore-scripts git+file://${remote}#v${version}`);
    expect(await user.shell("cd deploy && npx --no -- quorum --version")).toContain(version);
    await deployChangeRemove(user, 9497, "cd deploy && npx --no quorum", "deploy/Pulumi.dev.yaml");
  });

  test("a branch builds itself", async () => {
    const user = await repository("branch", 9493);
    await user.shell(`npm install -D git+file://${remote}`);
    await deployChangeRemove(user, 9493, "npx --no quorum");
    await user.shell("ls node_modules/quorum/{policy/PulumiPolicy.yaml,stack.schema.json,docs/start/install.md}");
  });
});

test("pnpm installs the archive", async () => {
  await run("npm", ["install", "--prefix", join(work, "pnpm"), "--no-audit", "pnpm@10"]);
  // Its own directory, as the user's PATH has none of node_modules.
  symlinkSync(join(work, "pnpm/node_modules/pnpm/bin/pnpm.cjs"), join(work, "pnpm/pnpm"));
  const user = await repository("with-pnpm", 9494, { "package.json": '{ "type": "module" }' });
  user.env = { PATH: `${join(work, "pnpm")}${delimiter}${process.env["PATH"] ?? ""}` };
  await user.shell(`pnpm add -D --store-dir ${join(work, "store")} ${await packageArchive()}`);
  await deployChangeRemove(user, 9494, "pnpm exec quorum");
});

test("Pulumi's own commands run the project with the policy pack, another resource's outputs reach the app, and diff shows an upgrade", async () => {
  const cli = new RealCli();
  await cli.start();
  onTestFinished(() => cli.stop());
  const port = 9495;
  const user = await repository("own-commands", port);
  await user.shell(`cp ${await packageArchive()} quorum-1.tgz && npm install -D quorum-1.tgz && npx --no quorum init`);
  withoutMonitoring(user);
  // Pulumi's provider for Docker cannot be downloaded everywhere, so the direct engine builds the image.
  await user.shell("npx --no quorum up");
  const digest = /sha256:\w+/.exec(await user.shell("npx --no quorum output image"))?.[0];
  await user.shell("npx --no quorum down --yes");
  const stack = parseDocument(user.read("Pulumi.dev.yaml"));
  stack.setIn(["config", "quorum:images", "builds", "own-commands", "digest"], digest);
  user.write({ "Pulumi.dev.yaml": stack.toString() });

  const program = (password: string) => `const pulumi = require("@pulumi/pulumi");
const { deploy } = require("quorum/stack");
const provider = {
  create: async ({ given }) => ({ id: "db", outs: { given, address: "db.example.com", password: given } }),
  update: async (id, old, { given }) => ({ outs: { ...old, given, password: given } }),
};
const db = new pulumi.dynamic.Resource(provider, "db", { given: "${password}", address: undefined, password: undefined });
module.exports = () => deploy({ services: { "own-commands": { env: { DB_HOST: db.address }, secrets: { env: { DB_PASSWORD: db.password } } } } });
`;
  user.write({ "quorum.cjs": program("first") });
  user.env = { ...cli.env, PULUMI_BACKEND_URL: `file://${work}`, PULUMI_CONFIG_PASSPHRASE: "test" };
  const pack = `--non-interactive --policy-pack ${cli.policyPack}`;
  expect(await user.shell(`pulumi stack init dev && pulumi preview ${pack}`)).toMatch(
    /Policies:.*quorum@.*\d+ to create/s,
  );
  for (const password of ["first", "second"]) {
    user.write({ "quorum.cjs": program(password) });
    await user.shell(`pulumi up --yes --skip-preview ${pack}`);
    await answerAt(`http://localhost:${port}`, `hello db.example.com ${password}`);
  }

  const good = user.read("Pulumi.dev.yaml");
  const bad = parseDocument(good);
  bad.setIn(["config", "quorum:policy"], { mandatory: ["restricted-security"] });
  bad.setIn(["config", "quorum:services", "own-commands", "pod"], { hostNetwork: true });
  user.write({ "Pulumi.dev.yaml": bad.toString() });
  const stopped = await user.tryShell(`pulumi preview ${pack}`);
  expect([stopped.code === 0, stopped.stdout + stopped.stderr]).toEqual([
    false,
    expect.stringMatching(/violates the policy.*hostNetwork/s),
  ]);
  // The pack only gets the objects if the program's own check has not stopped it.
  const refused = await user.tryShell(`${checkedVariable}=1 pulumi preview ${pack}`);
  expect([refused.code === 0, refused.stdout]).toEqual([false, expect.stringMatching(/\[mandatory\].*hostNetwork/s)]);
  user.write({ "Pulumi.dev.yaml": good });
  await user.shell("pulumi destroy --yes --skip-preview --non-interactive");

  // A later version, in which a label of all objects has changed.
  user.env = {};
  await user.shell("git add -A && git commit --quiet -m deploy && npx --no quorum diff --base HEAD --exit-code");
  const chunks = "package/src/chunks/*.js";
  expect(readFileSync(join(projectRoot, "components/platform/stack-labels.ts"), "utf8")).toContain(
    'managed-by": "quorum"',
  );
  await user.shell(`tar -xzf quorum-1.tgz -C .. && sed -i 's/managed-by": "quorum"/managed-by": "quorum-two"/' ../${chunks}
    (cd ../package && npm pkg set version=2.0.0 && npm pack --silent) && cp ../package/quorum-2.0.0.tgz . && npm install -D quorum-2.0.0.tgz`);
  expect(await user.shell("npx --no quorum diff --base HEAD")).toContain("quorum-two");
});
