import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runtime } from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { runProcess } from "../../../src/system/process.ts";
import { run } from "../../../src/system/run.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/* The examples that create resources at a provider, with its real SDK, the installed package, and mocks in place of the provider. */

interface Declared {
  readonly type: string;
  readonly name: string;
  readonly inputs: Readonly<Record<string, unknown>>;
  readonly protect: boolean;
  readonly ignoreChanges: readonly string[];
}

interface Outcome {
  readonly resources: readonly Declared[];
  readonly urls: Readonly<Record<string, string>>;
}

/** Mocks do not get a resource's options, so the requests to their monitor are recorded. */
const withMocks = `const { output, runtime } = require("@pulumi/pulumi");
const { project, config, computed } = JSON.parse(process.argv[2]);
(async () => {
  const newResource = ({ type, inputs }) => ({ id: "42", state: { ...inputs, ...computed[type] } });
  await runtime.setMocks({ newResource, call: ({ token }) => computed[token] }, project, "prod");
  runtime.setAllConfig(config);
  const [monitor, resources] = [runtime.getMonitor(), []];
  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, done) => {
    const options = { protect: request.getProtect(), ignoreChanges: request.getIgnorechangesList() };
    resources.push({ type: request.getType(), name: request.getName(), inputs: request.getObject().toJavaScript(), ...options });
    return register(request, done);
  };
  const outputs = await require("./index.js")();
  await runtime.disconnect();
  output(outputs.urls).apply((urls) => require("node:fs").writeFileSync("outcome.json", JSON.stringify({ resources, urls })));
})();
`;

/** @param computed what the provider would return, by the type of a resource or the token of a lookup */
async function runExample(project: string, config: object, computed: object): Promise<Outcome> {
  const cwd = join(temporaryDirectory(), project);
  cpSync(join(packageRoot, "examples"), join(cwd, ".."), { recursive: true });
  await run("npm", ["install", "--ignore-scripts", "--no-audit", "--no-fund", await packageArchive()], { cwd });
  const compiled = await runProcess(process.execPath, ["node_modules/typescript/bin/tsc"], { cwd });
  expect(compiled).toMatchObject({ code: 0, stdout: "" });
  writeFileSync(join(cwd, "mocks.js"), withMocks);
  await run(process.execPath, ["mocks.js", JSON.stringify({ project, config, computed })], { cwd });
  return JSON.parse(readFileSync(join(cwd, "outcome.json"), "utf8")) as Outcome;
}

const ofType = ({ resources }: Outcome, end: string): Declared[] => resources.filter(({ type }) => type.endsWith(end));

test("examples/hetzner installs Kubernetes on its protected server, and serves the name of its DNS record", async () => {
  const address = "203.0.113.11";
  const outcome = await runExample(
    "hetzner",
    { "hetzner:zone": "example.com", "hetzner:sshKey": "laptop" },
    { "hcloud:index/server:Server": { ipv4Address: address } },
  );
  expect(ofType(outcome, "server:Server")).toMatchObject([
    { protect: true, ignoreChanges: ["image", "userData", "sshKeys"], inputs: { firewallIds: [42] } },
  ]);
  expect(ofType(outcome, ":Firewall")).toMatchObject([
    { inputs: { rules: ["22", "80", "443", "6443"].map((port) => ({ port })) } },
  ]);
  expect(ofType(outcome, ":ZoneRrset")).toMatchObject([
    { inputs: { zone: "example.com", name: "shop", records: [{ value: address }] } },
  ]);
  const steps = ofType(outcome, "remote:Command");
  expect(steps.map(({ name }) => name)).toContain("control-plane-server-1-init");
  for (const { inputs } of steps) expect(JSON.stringify(inputs["connection"])).toContain(`"host":"${address}"`);
  expect(outcome.urls["web"]).toMatch(/^https:\/\/shop\.example\.com\/?$/);
});

test("examples/eks deploys to its cluster from its registry, with the database's address and a secret password", async () => {
  const registry = "111122223333.dkr.ecr.eu-west-1.amazonaws.com";
  const server = "https://127.0.0.1:1";
  const password = "between-us-only";
  const kubeconfigJson = JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    "current-context": "aws",
    contexts: [{ name: "aws", context: { cluster: "kubernetes", user: "aws" } }],
    clusters: [{ name: "kubernetes", cluster: { server } }],
    users: [{ name: "aws", user: {} }],
  });
  const outcome = await runExample(
    "eks",
    { "eks:databasePassword": password },
    {
      "aws:ec2/getVpc:getVpc": { id: "vpc-1", cidrBlock: "172.31.0.0/16" },
      "eks:index:Cluster": { kubeconfigJson, nodeSecurityGroupId: "sg-1" },
      "aws:ecr/repository:Repository": { repositoryUrl: `${registry}/quorum/web` },
      "aws:rds/instance:Instance": { address: "db.example.com", port: 5432 },
    },
  );
  const textOf = (type: string): string => JSON.stringify(ofType(outcome, type));
  expect(ofType(outcome, ":Instance")).toMatchObject([{ protect: true }]);
  expect(ofType(outcome, ":Repository")).toMatchObject([{ inputs: { name: "quorum/web" } }]);
  expect(ofType(outcome, "providers:kubernetes")).toMatchObject([{ inputs: { context: "aws" } }]);
  expect(textOf("providers:kubernetes")).toContain(server);
  expect(textOf(":Namespace")).toContain('"name":"shop"');
  expect(textOf(":Deployment")).toContain(`"image":"${registry}/quorum/web:prod@`);
  expect(textOf(":Deployment")).toContain('{"name":"PGHOST","value":"db.example.com"}');
  expect(textOf(":NetworkPolicy")).toMatch(/"port":5432[^\]]*\],"to":\[\{"ipBlock":\{"cidr":"172\.31\.0\.0\/16"/);
  expect(textOf(":Secret")).toContain(btoa(password));
  const withoutSecrets = JSON.stringify(outcome, (_, value: unknown) => (runtime.isRpcSecret(value) ? null : value));
  for (const text of [password, btoa(password)]) expect(withoutSecrets).not.toContain(text);
});
