import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { ownResources, typescriptProject, withoutTypeCheck } from "../support/typescript-project.ts";

/** A Command stands for a managed cluster, whose kubeconfig is its output. CI deploys, and commits nothing, not even a stack file. */
const stack = "given";
const [ci, clone] = [new UserRepository("shop", typescriptProject), new UserRepository("shop")];
const cli = new RealCli();

const program = (version: string, { cluster = 1, access = "ReadWriteOnce" } = {}) => ({
  "cloud.ts": `import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

if (!pulumi.runtime.hasEngine()) process.exit(7);
const secret = { additionalSecretOutputs: ["stdout"] };
export const cluster = new command.local.Command("cluster", { create: "cat ${kubeconfig} # ${cluster}", logging: "none" }, secret);
export const key = new command.local.Command("key", { create: "echo hidden key | tr ' ' -", logging: "none" }, secret);
`,
  "index.ts": `import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "quorum/stack";
import { cluster, key } from "./cloud";

export = async () => {
  const zone = await new pulumi.StackReference("organization/network/main").requireOutputValue("zone");
  const serve = "echo ${version} $ZONE $KEY >/tmp/index.html; echo open; trap exit TERM; busybox httpd -f -p 8080 -h /tmp & wait";
  const web = { image: "busybox", command: ["sh", "-c", serve], port: 8080, replicas: 1, user: 1000, expose: { port: 9640 } };
  return deploy({
    config: {
      edition: 4,
      platform: "shared",
      controlPlane: { mode: "existing", kubeconfig: cluster.stdout },
      namespaces: { apps: "${stack}", monitoring: "${stack}-monitoring" },
      images: { mirror: "localhost:5000", digests: "allowed" },
      storage: { retain: false },
      monitoring: { prometheus: { enabled: false } },
      services: { web: { ...web, secrets: { env: { KEY: key.stdout } } } },
    },
    services: { web: { env: { ZONE: zone } } },
    extend: ({ provider, namespace }) => {
      const metadata = { name: "own", namespace, annotations: { "pulumi.com/skipAwait": "true" } };
      const spec = { accessModes: ["${access}"], resources: { requests: { storage: "1Mi" } } };
      return new k8s.core.v1.PersistentVolumeClaim("own", { metadata, spec }, { provider });
    },
  });
};
`,
});

const exported = () => ci.shell("pulumi stack export");
const quorum = (line: string) => clone.shown(`npx --no quorum ${line} --stack ${stack}`);
const page = () => fetch("http://127.0.0.1:9640", { headers: { connection: "close" } }).then((answer) => answer.text());
const expectPage = (version: string) => expect.poll(page, { timeout: 60_000 }).toBe(`${version} north hidden-key\n`);

beforeAll(async () => {
  await Promise.all([cli.start(), ensureImages(["busybox"], console.log)]);
  const login = {
    ...cli.env,
    ...withoutTypeCheck,
    KUBECONFIG: "/nonexistent",
    PULUMI_BACKEND_URL: `file://${ci.directory}/..`,
  };
  [ci.env, clone.env] = [{ ...login, CI: "true" }, login];
  ci.write({
    ...program("v1"),
    "network/Pulumi.yaml": "name: network\nruntime: nodejs\nmain: main.js\n",
    "network/main.js": 'exports.zone = "north";\n',
  });
  await ci.shell(`npm install -D ${await packageArchive()}
git init --quiet && git add --all && git commit --quiet --message v1
(cd network && pulumi stack init main && pulumi up --yes --skip-preview)
pulumi stack init ${stack}`);
  await clone.shell(`git clone --quiet ${ci.directory} . && cp -al ${ci.directory}/node_modules .`);
});

afterAll(async () => {
  await kubectl(["delete", "namespace", stack, "--ignore-not-found"]);
  await kubectl(["delete", "configmaps", "-n", "quorum-system", "-l", `quorum.dev/release-of=${stack}`]);
  for (const repository of [ci, clone]) repository.remove();
  cli.stop();
});

test("the first preview says what it cannot plan, one up deploys, and the next preview is empty", async () => {
  expect(await ci.shown("env -u PULUMI_NODEJS_TRANSPILE_ONLY pulumi preview")).toContain(
    "config.controlPlane.kubeconfig of deploy() is only known",
  );
  await ci.shown("pulumi up --yes --skip-preview");
  await expectPage("v1");
  await ci.shown("pulumi preview --expect-no-changes");
  const [, clientKey = ""] = /client-key-data: (\S+)/.exec(readFileSync(kubeconfig, "utf8")) ?? [];
  const visible = (await exported()) + (await ci.shell("git ls-files -co --exclude-standard | xargs cat"));
  for (const secret of ["hidden-key", btoa("hidden-key"), clientKey]) expect(visible.includes(secret)).toBe(false);
});

test("an unknown kubeconfig changes no object in a preview", async () => {
  ci.write(program("v1", { cluster: 2 }));
  const { steps } = JSON.parse(await ci.shell("pulumi preview --json")) as { steps: { op: string; urn: string }[] };
  const changed = steps.filter(({ op }) => !["same", "read"].includes(op));
  expect(changed.map(({ urn }) => urn.split("::").slice(2).join(" "))).toEqual(["command:local:Command cluster"]);
});

test("a new clone deploys a change and rolls it back, without touching the user's resources", async () => {
  expect(await quorum("status")).toMatch(/release 1 .*serves/);
  expect(await quorum("logs web")).toContain("open");
  const before = ownResources(await exported());
  expect(before).toHaveLength(3);
  clone.write(program("v2"));
  await quorum("up");
  await expectPage("v2");
  clone.write(program("v3", { cluster: 2 }));
  await quorum("rollback");
  await expectPage("v1");
  expect(ownResources(await exported())).toEqual(before);
  await expect(quorum("secret set KEY")).rejects.toThrow("change it there");
});

test("quorum's up refuses to replace a claim of extend", async () => {
  clone.write(program("v1", { access: "ReadWriteMany" }));
  await expect(quorum("up")).rejects.toThrow(/PersistentVolumeClaim given\/own[^]*immutable/);
});

test("quorum's up leaves an unknown value to Pulumi", async () => {
  clone.write(program("v4", { cluster: 2 }));
  expect(await quorum("up")).toContain("so pulumi up runs now");
  await expectPage("v4");
});

test("destroy needs no local kubeconfig, and removes the objects before their cluster", async () => {
  const output = await ci.shown("rm -r .quorum && pulumi destroy --yes --skip-preview");
  expect(output).toMatch(/Namespace \S+ deleted[^]*Command cluster deleting/);
  expect(output).not.toMatch(/Command cluster deleting[^]*kubernetes:/);
  expect(await kubectl(["get", "namespace", stack, "--ignore-not-found"])).toBe("");
});
