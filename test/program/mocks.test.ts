import { existsSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { blockWith } from "../support/code-blocks.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

const run = installedCopy();

const web = { image: "web", port: 8080, replicas: 2, secrets: { env: { TOKEN: { secure: "unset" } } } };
const builds = { web: { context: "app" } };
const server = {
  controlPlane: {
    mode: "kubeadm",
    install: true,
    kubernetesVersion: "1.37.2",
    clusterName: "shop",
    ssh: { privateKeyFile: "missing-key" },
    network: { plugin: "wireguard" },
    hosts: { one: { address: "203.0.113.11" } },
  },
  ingress: { controller: "traefik", expose: { hostPorts: true }, acme: {} },
  services: { web: { ingress: { hostname: "shop.example.com" } } },
  monitoring: { alertmanager: { receivers: { team: { slack: { apiUrl: { secure: "v1:abc" }, channel: "#a" } } } } },
};
const existing = {
  platform: "shared",
  controlPlane: { mode: "existing", context: "prod" },
  images: { registry: "registry.example.com" },
  mesh: { mode: "existing" },
  monitoring: { prometheus: { enabled: false } },
};

test.each(Object.entries({ "a server": server, "an existing cluster": existing }))(
  "the manual's unit tests pass for %s, start no program and write no file",
  async (_, sections) => {
    const block = blockWith("docs/reference/library.md", "setMocks", ["js"]);
    const { root: tests } = temporaryWorkspace({
      "stack.test.mjs": block.replace(
        'import { deploy } from "quorum/stack"',
        'const { deploy } = requireQuorum("src/program/deploy.ts")',
      ),
    });
    symlinkSync(join(packageRoot, "node_modules"), join(tests, "node_modules"));
    for (const name of ["kubectl", "helm", "ssh", "docker", "pulumi"])
      fakeProgram(name, `touch ${tests}/started; exit 1`);
    const files = {
      "base.yaml": { edition: 4, images: { builds }, services: { web } },
      "Pulumi.prod.yaml": { extends: "base.yaml", ...sections },
    };
    const { code, text, root } = await run("", files, { CI: "" }, join(tests, "stack.test.mjs"));
    expect(code, text).toBe(0);
    expect(text).toContain("pass 2");
    expect(existsSync(join(tests, "started"))).toBe(false);
    expect(readdirSync(root, { recursive: true }).sort()).toEqual([
      ".quorum",
      "Pulumi.prod.yaml",
      "Pulumi.yaml",
      "base.yaml",
    ]);
  },
);
