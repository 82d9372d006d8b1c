import { join } from "node:path";
import { afterAll } from "vitest";
import { fakeProgram } from "../../support/fake-program.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import type { Response } from "../../support/stored-cluster.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

export const runInClone = installedCopy();
export const registry = await FakeRegistry.start();
afterAll(() => registry.stop());

// This server is no proxy, so no public registry is asked.
export const offline = { HTTPS_PROXY: `http://${registry.host}`, https_proxy: `http://${registry.host}` };
/** A project that has a stack dev already. Its package leads to the copy whose command runs. */
const project = {
  "node_modules/quorum/package.json": '{ "exports": { "./stack": "./stack.mjs" } }',
  "node_modules/quorum/stack.mjs": 'export const { deploy } = requireQuorum("src/program/deploy.ts");',
  "quorum.mjs": 'import { deploy } from "quorum/stack";\nexport default await deploy();',
  "Pulumi.yaml": "name: shop\nruntime: nodejs\nmain: quorum.mjs\nconfig: { quorum:owner: shop-1 }\n",
  "Pulumi.dev.yaml": {},
};
export const app = {
  Dockerfile: 'FROM node:24\nUSER 1000\nCMD ["node", "web.js"]\n',
  "compose.yaml": `services:
  web: { build: ., ports: ["8080:3000"], environment: { PGHOST: db } }
  worker: { build: ., command: node worker.js, environment: { PGHOST: db } }
  db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: example }, volumes: ["data:/var/lib/postgresql"] }
volumes: { data: {} }
`,
};
export const description = (size = "2 4007000 41100000"): Response => ({
  code: 0,
  text: `quorum-operation\nsize ${size}\nmachine x86_64\naddress 203.0.113.11\nkey ssh-ed25519 AAAAC3NzaC1lZDI1NTE5\n`,
});

/** Runs `init --host` against a server that describes itself like this. */
export async function create(
  described: Response,
  files: Record<string, string | Record<string, unknown>> = app,
  hasChart = true,
) {
  const scripts = await fakeSsh((_, script) => {
    if (script === "") return { code: 0, text: "user debian\nhostname 203.0.113.11\nport 22\n" };
    return script.includes("uname -m") ? described : undefined;
  });
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "cert-manager" } };
  fakeProgram("helm", `cat >/dev/null; echo '${JSON.stringify(object)}'`);
  const { root: module } = temporaryWorkspace({
    "deploy/charts/cert-manager/Chart.yaml": "name: cert-manager\nversion: 1.0.0\n",
  });
  fakeProgram("go", `echo '${JSON.stringify({ Dir: module })}'`);
  if (!hasChart) for (const name of ["helm", "go"]) fakeProgram(name, "exit 1");
  fakeProgram("docker", "exit 1");
  const run = await runInClone(
    `init prod --host debian@203.0.113.11 --domain shop.example.com${".env" in files ? " --env-file .env" : ""}`,
    { ...project, ...files },
    offline,
  );
  return { ...run, scripts, file: join(run.root, "Pulumi.prod.yaml") };
}
