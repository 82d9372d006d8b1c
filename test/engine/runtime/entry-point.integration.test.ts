import { symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { programFile } from "../../../src/program/project/entry-point.ts";
import { evaluatePolicies } from "../../../src/engine/session/enforce-policy.ts";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { runProcess } from "../../../src/system/process.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const project = (main?: string) => ({ "Pulumi.yaml": JSON.stringify({ name: "quorum", main }) });

test.each<[string, string | undefined, Record<string, string>]>([
  ["deploy.ts", "deploy.ts", {}],
  ["infra/index.ts", "infra/", {}],
  ["infra/main.ts", "infra", { "infra/package.json": '{"main": "main.ts"}' }],
  ["index.ts", undefined, { "package.json": '{"exports": {".": "./dist/index.js"}, "main": "deploy.ts"}' }],
  ["deploy.ts", undefined, { "package.json": '{"exports": {".": {"import": "./deploy.ts"}}}' }],
  ["index.js", undefined, { "index.js": "" }],
])("the program is %s with main %s", (expected, main, files) => {
  const others = { "package.json": "{}", "index.ts": "", "deploy.ts": "", "infra/index.ts": "", "infra/main.ts": "" };
  const workspace = temporaryWorkspace({ ...project(main), ...others, ...files });
  expect(relative(workspace.root, programFile(workspace))).toBe(expected);
});

test("a main that does not exist is rejected", () => {
  expect(() => programFile(temporaryWorkspace({ ...project("none.ts"), "index.ts": "" }))).toThrow(
    /^Pulumi\.yaml: main is "none\.ts", but it must be a file, or a directory with index\.js/,
  );
});

async function runTwice(files: Record<string, string>) {
  const workspace = temporaryWorkspace({
    ...project(Object.keys(files)[0]),
    "package.json": '{"type": "module"}',
    ...files,
  });
  symlinkSync(join(packageRoot, "node_modules"), join(workspace.root, "node_modules"), "junction");
  return runProcess(process.execPath, [join(import.meta.dirname, "../fixtures/run-twice.ts")], { cwd: workspace.root });
}

const imports = 'import * as pulumi from "@pulumi/pulumi";';
const requires = 'const pulumi = require("@pulumi/pulumi");';
const create = 'new pulumi.ComponentResource("a:b:C", "c");';

test.each<[string, Record<string, string>]>([
  ["exports a function", { "a.ts": `${imports} export default async () => { await 0; ${create} return { n: 1 }; };` }],
  ["exports its outputs as the default", { "a.ts": `${imports} ${create} export default { n: 1 };` }],
  ["imports its resources", { "a.ts": 'export * from "./b.ts";', "b.ts": `${imports} ${create} export const n = 1;` }],
  ["is a CommonJS function", { "a.cjs": `${requires} module.exports = async () => { ${create} return { n: 1 }; };` }],
  ["requires its resources", { "a.cjs": 'require("./b.cjs"); exports.n = 1;', "b.cjs": `${requires} ${create}` }],
  [
    "is TypeScript for ts-node",
    {
      "a.ts": 'import { n } from "./b"; export = async () => ({ n });',
      "b.ts": `${imports} ${create} export const n = 1;`,
      "package.json": "{}",
    },
  ],
  [
    "awaits at its top level, in a package without a type",
    { "a.ts": `${imports} ${create} export default await Promise.resolve({ n: 1 });`, "package.json": "{}" },
  ],
  [
    "imports such a module",
    {
      "a.ts": 'export * from "./b.ts";',
      "b.ts": `${imports} ${create} export const n = await 1;`,
      "package.json": "{}",
    },
  ],
])("a program that %s has its resources and outputs in each run", async (_title, files) => {
  const { stdout, stderr } = await runTwice(files);
  expect(stdout, stderr).toBe('1 {"n":1}\n1 {"n":1}\n');
});

test("a program with both kinds of exports is rejected, as by Pulumi", async () => {
  const { stderr } = await runTwice({ "a.ts": "export const n = 1; export default () => ({});" });
  expect(stderr).toContain("a.ts has a default export and named exports");
});

test("a policy check of no objects does not pass", () => {
  expect(() => evaluatePolicies(loadStack("dev"), "dev", [])).toThrow(
    /^index\.ts creates no Kubernetes object, so the policy/,
  );
});
