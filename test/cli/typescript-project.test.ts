import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { fakeProgram } from "../support/fake-program.ts";
import { type CommandRun, installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";

const runInClone = installedCopy();
const sdk = (name: string) =>
  `module.exports = require(${JSON.stringify(createRequire(import.meta.url).resolve(name))});`;
const image = `registry.example.com/web:1@sha256:${"a".repeat(64)}`;
const stack = {
  platform: "shared",
  controlPlane: { mode: "existing", context: "shop" },
  services: { web: { image } },
  monitoring: { prometheus: { enabled: false } },
};
/** As `pulumi new typescript` writes it. Its packages lead to the copy whose command runs. */
const project = {
  "node_modules/quorum/stack.js": 'module.exports = requireQuorum("src/program/deploy.ts");',
  "node_modules/@pulumi/pulumi/index.js": sdk("@pulumi/pulumi"),
  "node_modules/@pulumi/kubernetes/index.js": sdk("@pulumi/kubernetes"),
  "Pulumi.yaml": "name: infra\nruntime: nodejs\n",
  "package.json": '{ "name": "infra", "main": "index.ts" }',
  "tsconfig.json": '{ "compilerOptions": { "module": "commonjs", "moduleResolution": "node" }, "files": ["index.ts"] }',
  "database.ts": 'export enum Host { Main = "db.example.com" }',
};
const imports = `import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "quorum/stack";
import { Host } from "./database";
`;
const run = (line: string, program: string, sections: object = {}) =>
  runInClone(`${line} --stack live`, {
    ...project,
    "index.ts": imports + program,
    "Pulumi.live.yaml": { ...stack, ...sections },
    "cluster.live.yaml": "format: 1\n",
  });
const withValue = (value: string) => `export = async () => deploy({
  services: { web: { env: { VALUE: ${value} } } },
  extend: ({ provider, namespace }) => new k8s.core.v1.ConfigMap("own-flags", { metadata: { name: "own-flags", namespace } }, { provider }),
});`;
const zones = 'pulumi.runtime.invoke("aws:index:getZones", {})';
const failing = withValue(`${zones}.then((zones: any) => zones.names[0])`);
const wrong = withValue(`"zone-" + (await ${zones}).id`);
const manifests = ({ root }: CommandRun) =>
  readdirSync(join(root, "out"))
    .filter((name) => name.endsWith(".yaml"))
    .map((name) => readFileSync(join(root, "out", name), "utf8"))
    .join("");

test("render loads a program that is written for ts-node", async () => {
  const result = await run("render --out out", withValue("Host.Main"));
  expect(result.code, result.text).toBe(0);
  expect(manifests(result)).toContain("db.example.com");
  expect(manifests(result)).toContain("own-flags");
  expect(result.text).not.toContain("tsconfig.json");
});

test.each([
  ["loads", withValue("Host.Main")],
  ["does not load", `import "@/alias"; ${withValue("1")}`],
])("render prints the error of a tsconfig.json that TypeScript rejects, if the program %s", async (_, program) => {
  const { text } = await runInClone("render --out out --stack live", {
    ...project,
    "tsconfig.json": '{ "compilerOptions": { "module": "commonjs", "moduleResolution": "future" } }',
    "index.ts": imports + program,
    "Pulumi.live.yaml": stack,
    "cluster.live.yaml": "format: 1\n",
  });
  expect(text.match(/^warning: .*tsconfig.*/gm), text).toEqual([
    expect.stringMatching(/TypeScript \S+ rejects tsconfig\.json.*TS6046: Argument for '--moduleResolution'/),
  ]);
});

test.each([
  ["fails without aws:index:getZones", failing],
  ['fails without "network"', withValue('new pulumi.StackReference("network").requireOutputValue("db")')],
  // This deploy() goes on after the program has failed.
  [
    "(no zone)",
    `export = async () => { await ${zones}; deploy({ services: { web: { env: { VALUE: undefined } } } }); throw new Error("no zone"); };`,
  ],
  ["cannot load index.ts (Cannot find module '@/alias')", `import "@/alias"; ${withValue("1")}`],
])("render has the stack file alone, and says: %s", async (reason, program) => {
  const patches = { "ConfigMap apps/own-flags": { data: { cart: "on" } } };
  const result = await run("render --out out", program, { patches });
  expect(result.code, result.text).toBe(0);
  expect(result.text.match(/^warning: only the stack file is rendered.*/gm)).toEqual([expect.stringContaining(reason)]);
  expect(manifests(result)).toContain(image);
  expect(manifests(result)).not.toMatch(/own-flags|VALUE/);
});

test("render says that an awaited lookup may have given a wrong value", async () => {
  const { code, text } = await run("render --out out", wrong);
  expect([code, text]).toEqual([0, expect.stringMatching(/only Pulumi can look up aws:index:getZones.*"undefined"/)]);
});

test.each([
  ["did you mean web?", `export = async () => { await ${zones}; return deploy({ services: { wep: {} } }); };`, {}],
  ["replicas", failing, { services: { web: { image, replicas: "many" } } }],
  ["the program says no", 'throw new Error("the program says no");', {}],
])("a mistake stays an error: %s", async (message, program, sections) => {
  const { code, text, root } = await run("render --out out", program, sections);
  expect([code, text, existsSync(join(root, "out"))]).toEqual([1, expect.stringContaining(message), false]);
});

test("policy claims nothing about the objects that it has not seen", async () => {
  const exceptions = [{ rule: "probes", object: "Deployment apps/own", reason: "it has no port to probe" }];
  const { text } = await run("policy --markdown", failing, { policy: { exceptions } });
  expect(text).toMatch(/^policy of the stack file alone: .*\n\n> only the stack file is rendered/m);
  expect(text).not.toContain("so remove it");
});

test("diff says which revision lacks its program", async () => {
  const base = await run("render --out out", failing);
  const diff = async (program: string) => (await run(`diff --base-dir ${join(base.root, "out")}`, program)).text;
  expect(await diff(failing)).toContain("> In both revisions, only the stack file is rendered");
  expect(await diff(withValue("1"))).toMatch(/> In the base, only the stack file.*\n\n> .* shown as added/);
});

const withConfig = (config: string) => `export const outputs = deploy({ config: ${config} });`;
const unknownConfig = withConfig(
  '{ services: { web: { replicas: new pulumi.StackReference("sizes").getOutput("web") } } }',
);

test("policy enforces the rules that the config of deploy() makes mandatory", async () => {
  const config =
    '{ policy: { mandatory: ["backups"] }, services: { web: { volumes: { data: { mountPath: "/data", storageGiB: 1 } } } } }';
  const { code, text } = await run("policy", withConfig(config));
  expect([code, text]).toEqual([3, expect.stringMatching(/mandatory +backups/)]);
});

test("render names an unknown value of the config once", async () => {
  const { code, text } = await run("render --out out", unknownConfig);
  expect([code, text.match(/web\.replicas of deploy\(\) is only known/g)?.length], text).toEqual([0, 1]);
});

test.each([
  ["{ kubeconfig: later }", { mode: "existing" }],
  [
    "{ hosts: { one: { address: later } } }",
    { mode: "kubeadm", kubernetesVersion: "1.37.0", clusterName: "shop", ssh: { agent: true } },
  ],
])("a stack whose cluster is not created yet renders: %s", async (given, controlPlane) => {
  const program = `const later = new pulumi.StackReference("cloud").getOutput("x");\n${withConfig(`{ controlPlane: ${given} }`)}`;
  const rendered = await run("render --out out", program, { controlPlane, platform: "owned" });
  expect(rendered).toMatchObject({ code: 0, text: expect.stringContaining("an example") });
  expect(manifests(rendered)).toContain(image);
});

const isUnknown = /needs a complete render of stack live, but config\.services\.web\.replicas of deploy/;
const incomplete = /needs a complete render of stack live, but index\.ts fails without aws:index:getZones/;
test.each([
  ["render --for kubectl --out out", incomplete, failing],
  ["handover flux --yes", incomplete, failing],
  ["handover quorum --yes", incomplete, failing],
  ["render --for kubectl --out out", isUnknown, unknownConfig],
  ["handover flux --yes", isUnknown, unknownConfig],
  ["bundle --out out", isUnknown, unknownConfig],
  ["bundle --out out", incomplete, failing],
  ["bundle --out out", /Deployment \S*web would lack a value .*getZones/, wrong],
  [
    "bundle --out out",
    /Deployment \S*web would lack a value .*network/,
    withValue('new pulumi.StackReference("network").requireOutput("db")'),
  ],
])("%s refuses, and writes nothing: %s", async (line, message, program) => {
  await fakeKubectl();
  const { code, text, root } = await run(line, program);
  expect([code, text, existsSync(join(root, "out"))]).toEqual([1, expect.stringMatching(message), false]);
});

const existing = {
  ...project,
  "index.ts": 'export * from "./app";',
  "app/index.ts": 'import "..";\nimport { deploy } from "quorum/stack";\nexport const urls = deploy();',
  Dockerfile: "FROM scratch\nUSER 1000\nEXPOSE 8080\n",
};

test("init gives the project an owner, and adds the app to Pulumi's stack file", async () => {
  fakeProgram("docker", "exit 1");
  const files = { ...existing, "Pulumi.dev.yaml": "config:\n  aws:region: eu-west-1\nencryptionsalt: v1:abc\n" };
  const { code, text, root } = await runInClone("init --local", files);
  expect(code, text).toBe(0);
  const read = (name: string): unknown => parse(readFileSync(join(root, name), "utf8"));
  expect(read("Pulumi.yaml")).toHaveProperty(["config", "quorum:owner"]);
  expect(read("Pulumi.dev.yaml")).toMatchObject({
    encryptionsalt: "v1:abc",
    config: { "aws:region": "eu-west-1", "quorum:services": {} },
  });
});

test("init does not choose among the project's own stacks", async () => {
  const { text } = await runInClone("init", { ...existing, "Pulumi.live.yaml": "encryptionsalt: v1:abc\n" });
  expect(text).toContain(
    "found no keys of quorum in Pulumi.live.yaml; add the app to a stack with npx quorum init STACK",
  );
});
