import { cpSync, globSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, posix, sep } from "node:path";
import ts from "typescript";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { render } from "../../../src/engine/session/render-program.ts";
import { runProcess } from "../../../src/system/process.ts";
import { breakingChanges, releasedModules } from "../../compat/declarations.ts";
import { knownChanges } from "../../compat/known-changes.ts";
import { typescriptProject } from "../../soak/support/typescript-project.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { record } from "../../support/recorder.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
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

  it("are told which components and paths are deprecated", () => {
    const file = join(installed.directory, "deprecated.ts");
    const program = `import { MeshRoutes, type MeshRoutesArgs, Workload } from "quorum";
import { Workload as Deep } from "quorum/workload/workload";
export const classes = [Workload, Deep, MeshRoutes];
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
      "MeshRoutes",
      "type MeshRoutesArgs",
      "Workload as Deep",
      "Deep",
      "MeshRoutes",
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

it("has types for each path with every module resolution, also if it is installed from a branch", () => {
  const branch = join(temporaryDirectory(), "node_modules/quorum");
  cpSync(join(installed.library, "exports"), join(branch, "dist/exports"), { recursive: true });
  for (const file of ["package.json", "index.ts"]) cpSync(join(root, file), join(branch, file));
  const paths = new Set(["", "stack", ...releasedModules.map(({ path }) => path)]);
  for (const moduleResolution of ["node", "nodenext", "bundler"]) {
    const { options } = ts.convertCompilerOptionsFromJson({ moduleResolution }, ".");
    for (const library of [installed.library, branch])
      for (const path of paths) {
        const { resolvedModule } = ts.resolveModuleName(
          posix.join("quorum", path),
          join(library, "../../index.ts"),
          options,
          ts.sys,
        );
        expect(resolvedModule?.resolvedFileName, `${moduleResolution} ${path}`).toContain(
          `/exports/${path || "index"}.d.ts`,
        );
      }
  }
});

it("describes the keys of config for editors", () => {
  const text = readFileSync(join(installed.library, "src/program/config-type.d.ts"), "utf8");
  expect(text).toMatch(/\/\*\* Directory of the ACME server\..* @default "https:.*" \*\/\n {2}readonly "server"\?/);
});

it("names the arguments of components that are outputs against their types", async () => {
  const program = `import * as pulumi from "@pulumi/pulumi";
import * as quorum from "quorum";
import { Workload } from "quorum/workload/workload";
await pulumi.runtime.setMocks({ newResource: ({ name, inputs }) => ({ id: name, state: inputs }), call: () => ({}) });
const text = pulumi.output("a");
const failure = (kind, args) => { try { new quorum[kind]("a", args); } catch (error) { return error.message; } };
console.log(failure("ControlPlane", { mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "a", ssh: { privateKey: text }, hosts: { one: { address: text } } }));
console.log(failure("AppImage", { repository: "example.com/a", context: ".", tag: Promise.resolve("a") }));
class Own extends Workload {}
const base = { namespace: text, image: text, port: 80, env: { A: text }, args: [text], pod: { hostname: text }, ignored: text };
console.log(Workload === quorum.Workload, new Own("b", base) instanceof Own);
new Workload("c", { ...base, headless: pulumi.output(true) });
console.log(...Object.keys(quorum).filter((name) => !process.getBuiltinModule("util").types.isProxy(quorum[name])));
`;
  writeFileSync(join(installed.directory, "outputs.mjs"), program);
  const run = await runProcess(process.execPath, ["outputs.mjs"], { cwd: installed.directory, env: { NO_COLOR: "1" } });
  const problem =
    "is an output, but it must be a plain value; pass the value itself, or use deploy({ config }) of quorum/stack, which waits for outputs";
  expect(run).toMatchObject({
    code: 0,
    stdout: `ControlPlane "a" has 1 problem:
  args.hosts.one.address ${problem}
AppImage "a" has 1 problem:
  args.tag is a promise, but it must be a plain value; await it
true true
PriorityClasses labelObjects
`,
    stderr: `warning: [runtime] Workload "c": args.headless ${problem}\n`,
  });
});

describe("the manual's whole program", () => {
  const { compilerOptions } = JSON.parse(typescriptProject["tsconfig.json"] ?? "") as { compilerOptions: object };
  /** The other options of the template, and one for TypeScript 6, which deprecates its older module resolution. */
  const options = {
    experimentalDecorators: true,
    noFallthroughCasesInSwitch: true,
    noImplicitReturns: true,
    forceConsistentCasingInFileNames: true,
    ignoreDeprecations: "6.0",
  };
  const runner = `import { createRequire } from "node:module";
import * as pulumi from "@pulumi/pulumi";
const objects = [];
const newResource = ({ name, inputs }) => {
  objects.push(inputs);
  return { id: name, state: inputs };
};
await pulumi.runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "shop", "prod");
const secrets = { "shop:alertsUrl": "https://alerts.example.com/hook", "shop:dashboardsPassword": "a password of the test" };
pulumi.runtime.setAllConfig(secrets, Object.keys(secrets));
const outputs = await pulumi.output(await createRequire(import.meta.url)("./bin/index.js")()).promise();
await pulumi.runtime.disconnect();
process.getBuiltinModule("fs").writeFileSync("result.json", JSON.stringify({ objects, outputs }, (_, value) => value ?? null));
`;
  interface Result {
    readonly objects: readonly { readonly kind?: string; readonly metadata?: { readonly name?: string } }[];
    readonly outputs: { readonly urls: object; readonly images: { readonly web: string } };
  }

  it.each([
    ["commonjs", "node"],
    ["nodenext", "nodenext"],
  ])("type-checks in a project of pulumi new with module %s, and deploys", async (module, moduleResolution) => {
    const cwd = join(installed.directory, "whole", module);
    const tsconfig = { compilerOptions: { ...compilerOptions, ...options, module, moduleResolution } };
    mkdirSync(join(cwd, "web"), { recursive: true });
    for (const [name, text] of Object.entries({
      ...typescriptProject,
      "tsconfig.json": JSON.stringify({ ...tsconfig, files: ["index.ts"] }),
      "index.ts": blockWith("docs/reference/library.md", "export =", ["ts"]),
      "web/Dockerfile": "FROM scratch\nUSER 1000\n",
      "run.mjs": runner,
    }))
      writeFileSync(join(cwd, name), text);
    expect((await compile("-p", cwd, "--skipLibCheck")).stdout).toBe("");
    const run = await runProcess(process.execPath, ["run.mjs"], { cwd, env: { KUBECONFIG: "/dev/null" } });
    expect(run.code, run.stderr).toBe(0);

    const { objects, outputs } = readJson<Result>(cwd, "result.json");
    const find = (kind: string, name: string) =>
      objects.find((object) => object.kind === kind && object.metadata?.name === name);
    expect(outputs.images.web).toMatch(/^registry\.example\.com\/shop\/.*@sha256:/);
    expect(find("Deployment", "web")).toHaveProperty("spec.template.spec.containers.0.image", outputs.images.web);
    expect(find("CronJob", "report")).toHaveProperty("spec.schedule", "0 3 * * *");
    expect(find("VirtualService", "web")).toMatchObject({
      spec: { http: [{ timeout: "2s", retries: { attempts: 2 } }] },
    });
    expect(find("StatefulSet", "prometheus")).toBeDefined();
    expect(find("Deployment", "dashboards")).toBeDefined();
    expect(outputs.urls).toEqual({ dashboards: "https://dashboards.example.com" });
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

it("compiles the examples with strict settings, reports misspelled fields and keys, and accepts outputs", async () => {
  const program = `import * as pulumi from "@pulumi/pulumi";
import { ScheduledJob, ServiceIngress, Workload } from "quorum";
import { deploy, type ProgramConfig } from "quorum/stack";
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
export const configs: ProgramConfig[] = [
  { edition: 4, backup: null, mesh: undefined, images: pulumi.output({ registry: "a" }) },
  { controlPlane: { hosts: { a: { address: text }, b: null } } },
  { controlPlane: { mode: "existing", kubeconfig: pulumi.output({ clusters: [] }) } },
  { services: { a: { replicas: Promise.resolve(2), env: { A: size }, args: [text], pod: { hostAliases: [{ ip: text }] } } } },
  // @ts-expect-error: the key is address
  { controlPlane: { hosts: { a: { adress: text } } } },
  // @ts-expect-error: replicas are a number
  { services: { a: { replicas: text } } },
  // @ts-expect-error: a service is a mapping
  { services: { a: text } },
  // @ts-expect-error: it is owned or shared
  { platform: "rented" },
  // @ts-expect-error: only a file has encrypted values
  { backup: { password: { secure: "unset" } } },
  // @ts-expect-error: only a file extends others
  { extends: "base.yaml" },
];
// @ts-expect-error: the section is services
await deploy({ config: { service: {} } });
`;
  mkdirSync(join(installed.directory, "fields"));
  writeFileSync(join(installed.directory, "fields", "index.ts"), program);
  expect((await compile("-p", ".", "--skipLibCheck")).stdout).toBe("");
});
