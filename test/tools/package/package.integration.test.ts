import { cpSync, globSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import ts from "typescript";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { render } from "../../../src/engine/session/render-program.ts";
import { runProcess } from "../../../src/system/process.ts";
import { breakingChanges, releasedModules } from "../../compat/declarations.ts";
import { knownChanges } from "../../compat/known-changes.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { record } from "../../support/recorder.ts";
import { type Installed, installLibrary, readJson, root } from "./installed.ts";

const tsc = join(root, "node_modules/typescript/bin/tsc");
let installed: Installed;
beforeAll(async () => {
  installed = await installLibrary();
});
afterAll(() => installed.remove());

type Versions = Readonly<Record<string, string>>;
interface Manifest {
  readonly dependencies: Versions;
  readonly peerDependencies: Versions;
  readonly devDependencies: Versions;
}
const compile = (...args: string[]) => runProcess(process.execPath, [tsc, ...args], { cwd: installed.directory });

it("has compiled modules and their data, in an archive of at most 8 MB", async () => {
  const { library } = installed;
  expect(readdirSync(library).sort()).toEqual([
    ".github",
    "LICENSE",
    "Pulumi.prod.yaml",
    "README.md",
    "components",
    "data",
    "docs",
    "exports",
    "package.json",
    "policy",
    "src",
    "stack.schema.json",
  ]);
  const files = readdirSync(library, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
  expect(files.filter(({ name }) => name.endsWith(".ts") && !name.endsWith(".d.ts"))).toEqual([]);
  expect(statSync(await packageArchive()).size).toBeLessThan(8e6);
});

it("imports no source file that it has only as a compiled one", () => {
  const files = globSync("{components,policy,src}/**/*.js", { cwd: installed.library });
  expect(files.length).toBeGreaterThan(100);
  expect(
    files.filter((file) => /import\("\.[^"]*\.ts"/.test(readFileSync(join(installed.library, file), "utf8"))),
  ).toEqual([]);
});

it("loads few files for status, and no other package", () => {
  const loaded = new Set(["src/cli/main.js", "src/chunks/status.js"].map((file) => join(installed.library, file)));
  const packages = new Set<string>();
  for (const file of loaded)
    for (const [, name = ""] of readFileSync(file, "utf8").matchAll(/^(?:import|export \{).*"(.+)";$/gm))
      if (name.startsWith(".")) loaded.add(join(file, "..", name));
      else if (!name.startsWith("node:")) packages.add(name);
  expect([...packages]).toEqual([]);
  expect(loaded.size).toBeLessThan(30);
  // The schema and the planner are over 1 MB.
  expect([...loaded].reduce((bytes, file) => bytes + statSync(file).size, 0)).toBeLessThan(1e6);
});

it("accepts the peer and example versions that are tested here", () => {
  const { peerDependencies, devDependencies } = readJson<Manifest>(root, "package.json");
  for (const [name, range] of Object.entries(peerDependencies)) expect(range).toBe(`^${devDependencies[name] ?? ""}`);
  const { dependencies } = readJson<Manifest>(root, "examples/package.json");
  for (const [name, version] of Object.entries(dependencies)) expect(version).toBe(devDependencies[name]);
});

describe("programs of earlier releases", () => {
  it("find every export in its module, with its arguments and results", () => {
    const changes = breakingChanges(installed.library).map((change) => change.replace(/^\S+ \S+ /, ""));
    expect([...new Set(changes)].sort()).toEqual(knownChanges);
  });

  it("load these modules, and no others exist", async () => {
    const paths = [...new Set(releasedModules.map(({ path }) => path))].sort();
    const published = globSync("**/*.js", { cwd: join(installed.library, "exports") });
    expect(published.map((file) => file.replaceAll(sep, "/").slice(0, -".js".length)).sort()).toEqual(
      [...paths, "stack"].sort(),
    );
    const program = `${paths.map((path) => `import "quorum/${path}";`).join("\n")}
import { namespaceRules } from "quorum/plan/platform/access-roles";
import { affinityAnnotations } from "quorum/plan/workload/ingress";
const writes = namespaceRules("developer").some((rule) => rule.resources.includes("deployments") && rule.verbs.includes("create"));
const failures = await Promise.all(["compat/adapt", "src/plan/util/index"].map((path) => import("quorum/" + path).catch((error) => error.code)));
console.log(writes, Object.keys(affinityAnnotations(60)).length, ...failures);
`;
    writeFileSync(join(installed.directory, "released.mjs"), program);
    const run = await runProcess(process.execPath, ["released.mjs"], {
      cwd: installed.directory,
      env: { NO_COLOR: "1" },
    });
    expect(run).toMatchObject({ stdout: "true 3 ERR_MODULE_NOT_FOUND ERR_MODULE_NOT_FOUND\n", stderr: "" });
  });

  it("are told that only the main entry is not deprecated", () => {
    const file = join(installed.directory, "deprecated.ts");
    const program = `import { Workload } from "quorum";
import { Workload as Deep } from "quorum/workload/workload";
export const classes = [Workload, Deep];
`;
    writeFileSync(file, program);
    const service = ts.createLanguageService({
      ...ts.createCompilerHost({}),
      getCompilationSettings: () => ({ module: ts.ModuleKind.NodeNext, types: [] }),
      getScriptFileNames: () => [file],
      getScriptVersion: () => "1",
      getScriptSnapshot: (name) => ts.ScriptSnapshot.fromString(readFileSync(name, "utf8")),
      writeFile: () => undefined,
    });
    const notes = service.getSuggestionDiagnostics(file).filter(({ reportsDeprecated }) => reportsDeprecated);
    expect(notes.map(({ start = 0, length = 0 }) => program.slice(start, start + length))).toEqual([
      "Workload as Deep",
      "Deep",
    ]);
  });

  it("compile, and create the same objects", async () => {
    const shop = join(installed.directory, "first-release");
    cpSync(join(import.meta.dirname, "../../compat/first-release"), shop, { recursive: true });
    const { stdout } = await compile("-p", "first-release", "--skipLibCheck");
    expect(stdout).toBe("");
    const out = join(installed.directory, "out");
    const config = { project: "shop", stack: "test", values: {}, secretKeys: [] };
    await render({ config, program: join(shop, "index.js"), log: () => undefined }, out);
    const objects = readdirSync(out)
      .filter((name) => name.endsWith(".yaml"))
      .map((name) => parse(readFileSync(join(out, name), "utf8")) as { kind: string; metadata: { name: string } });
    const names = objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    expect(names).toEqual(
      expect.arrayContaining([
        "Namespace shop",
        "Deployment shop",
        "HorizontalPodAutoscaler shop",
        "StatefulSet cache",
        "CronJob stock",
      ]),
    );
    expect(objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === "notes")).toMatchObject({
      data: { topology: "3 members: quorum 2, 1 may fail" },
    });
    // A cache does not serve HTTP: it is ready when it accepts connections.
    expect(JSON.stringify(objects.find(({ kind }) => kind === "StatefulSet"))).toMatch(/tcpSocket(?!.*httpGet)/);
  });
});

describe("examples", () => {
  it.each([
    ["service", ["hello-deployment", "hello-service"]],
    ["shop", ["database-stateful-set", "shop-deployment", "connections-apps-service-database", "prometheus"]],
    ["control-plane", ["lab-cp-a-init", "lab-cp-c-join", "apps"]],
  ])("%s creates its resources", async (name, expected) => {
    const program = join(installed.directory, name, "index.ts");
    const config = { password: "p", sshKey: "k" };
    const made = await record(() => import(/* @vite-ignore */ program), { config });
    expect(made.resources.map((one) => one.name)).toEqual(expect.arrayContaining(expected));
  });
});

it("compiles the examples with strict settings, reports misspelled fields of pods, and accepts outputs", async () => {
  const program = `import * as pulumi from "@pulumi/pulumi";
import { ScheduledJob, ServiceIngress, Workload } from "quorum";
const text = pulumi.output("a");
const size = pulumi.output(2);
const base = { namespace: text, image: text, port: 80 };
new Workload("a", {
  ...base,
  hostname: text,
  labels: { team: text },
  annotations: { role: text },
  serviceAccount: { name: text, annotations: { role: text } },
  args: [text],
  placement: { nodeSelector: { pool: text } },
  resources: { memoryMiB: size },
  volumes: { data: { mountPath: "/data", storageGiB: size, className: text } },
  expose: { port: 80, annotations: { certificate: text }, address: text },
  pod: { nodeSelector: null, containers: [{ name: "b", $patch: "delete" }], hostAliases: [{ ip: text }] },
  container: { env: [{ name: "A", value: text }] },
});
new ServiceIngress("b", { ...base, serviceName: text, hostname: [text], path: "/", api: "Ingress", tls: { issuer: text } });
new ScheduledJob("c", { ...base, schedule: text, timeZone: text });
// @ts-expect-error: the field is nodeSelector
new Workload("d", { ...base, pod: { nodeSelectr: { a: "b" } } });
// @ts-expect-error: tolerations are a list
new Workload("e", { ...base, pod: { tolerations: "all" } });
// @ts-expect-error: the field is env
new Workload("f", { ...base, container: { enviroment: [] } });
`;
  mkdirSync(join(installed.directory, "fields"));
  writeFileSync(join(installed.directory, "fields", "index.ts"), program);
  expect((await compile("-p", ".", "--skipLibCheck")).stdout).toBe("");
});
