import { runtime } from "@pulumi/pulumi";
import { beforeEach, expect, test, vi } from "vitest";
import { encryptedOf } from "../../src/config/encrypted.ts";
import { registryRuns } from "../../src/local/cluster-project.ts";
import { preparePlainPulumi, selectLocalCluster } from "../../src/program/plain-pulumi.ts";
import { items } from "../support/fake-api/requests.ts";
import { serveApi } from "../support/fake-api/server.ts";
import { failureOf } from "../support/failure.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";
import { FakeRegistry } from "../support/fake-registry.ts";
import { json } from "../support/stored-cluster.ts";

/** Plain `pulumi up`: no quorum command has prepared the stack. */
const laptop = { uid: 1000, contexts: ["kind-shop", "work"] };

beforeEach(() => {
  vi.spyOn(process, "getuid").mockReturnValue(laptop.uid);
});

/** A fake kubectl for a laptop with a kind cluster, whose nodes cannot use a local registry. */
async function fakeKubectl(contexts: readonly string[]): Promise<void> {
  const view = { "current-context": "work", contexts: contexts.map((name) => ({ name, context: { cluster: name } })) };
  await serveApi(
    ({ resource }) => (resource === "nodes" ? items([{ metadata: { uid: "node-1" } }]) : undefined),
    () => json(view),
  );
}

interface Given {
  readonly file?: string;
  readonly values: Readonly<Record<string, unknown>>;
  readonly others?: Readonly<Record<string, string>>;
  readonly project?: string;
  readonly preview?: boolean;
}

/** Runs it as in a program that Pulumi started with these values. */
async function prepare({ file = "config: {}\n", values, others, project = "quorum", preview = false }: Given) {
  const { root } = temporaryWorkspace({ "Pulumi.laptop.yaml": file, ...others });
  runtime.setMockOptions({}, project, "laptop", preview, "organization");
  runtime.setAllConfig(
    Object.fromEntries(
      Object.entries(values).map(([key, value]) => [key, typeof value === "string" ? value : JSON.stringify(value)]),
    ),
  );
  preparePlainPulumi("laptop", root);
  const nodes = await selectLocalCluster("laptop");
  return { nodes, values: runtime.allConfig() };
}

const localHosts = { "quorum:controlPlane": { mode: "kubeadm", local: true } };

test("a stack with local hosts deploys to the laptop's cluster, which needs no registry", async () => {
  await fakeKubectl(laptop.contexts);
  const registry = await FakeRegistry.start();
  const images = { registry: registry.host, mirror: "localhost:5000", builds: { app: { context: "app" } } };
  const { nodes, values } = await prepare({ values: { ...localHosts, "quorum:images": images, "aws:region": "007" } });
  expect(nodes?.load?.("a:ctx")).toEqual(["kind", "load", "docker-image", "a:ctx", "--name", "shop"]);
  expect(nodes?.ids).toEqual(["node-1"]);
  expect(JSON.parse(values["quorum:controlPlane"] ?? "")).toEqual({ mode: "existing", context: "kind-shop" });
  const platform = process.arch === "arm64" ? "linux/arm64" : "linux/amd64";
  expect(JSON.parse(values["quorum:images"] ?? "")).toEqual({
    digests: "allowed",
    registry: registry.host,
    // If the local registry is running, other images still come from it.
    ...(registryRuns() && { mirror: images.mirror }),
    builds: { app: { context: "app", platform } },
  });
  expect(values["aws:region"]).toBe("007");
});

test("without a cluster, preview shows the hosts and up explains what to start", async () => {
  await fakeKubectl([]);
  expect(await prepare({ values: localHosts, preview: true })).toEqual({
    nodes: undefined,
    values: { "quorum:controlPlane": JSON.stringify(localHosts["quorum:controlPlane"]) },
  });
  expect(await failureOf(() => prepare({ values: localHosts }))).toMatch(
    /^stack laptop needs hosts on this machine, but the user is not root.*; start a cluster of kind, k3d/,
  );
});

test("stack file entries that Pulumi would ignore or alter are rejected", async () => {
  const file = `config:
  quorum:services: { web: { env: { PIN: 0042 } } }
quorum:jobs: {}
`;
  const values = { "quorum:services": { web: { env: { PIN: 34 } } } };
  const output = await failureOf(() => prepare({ file, values }));
  expect(output).toMatch(/quorum:jobs is next to config:/);
  expect(output).toMatch(/quorum:services\.web\.env\.PIN is a number in YAML.*put it in quotes/);
  // Pulumi is reading another file in this case: `pulumi up --config-file`.
  expect((await prepare({ file, values: {} })).nodes).toBeUndefined();
});

test("keys of a renamed project get a hint to use the prefix quorum:", async () => {
  const file = "config:\n  services: { web: {} }\n";
  const values = { "shop:services": { web: {} } };
  expect(await failureOf(() => prepare({ file, values, project: "shop" }))).toMatch(/write quorum:services/);
});

test("encrypted values are detected, and rejected for keys that cannot be secret", async () => {
  const stack = (web: string) => `config:
  quorum:platform: shared
  quorum:images: { registry: registry.example.com, digests: allowed }
  quorum:controlPlane: { mode: existing, context: kind }
  quorum:services: { web: { image: "nginx:1.29", port: 80, ${web} } }
`;
  const named = (file: string) => Object.fromEntries([...file.matchAll(/quorum:\w+/g)].map(([key]) => [key, {}]));
  const args = stack("args: [--token, { secure: v1:abc }]");
  const { values } = await prepare({ file: args, values: named(args) });
  expect(encryptedOf(values)).toEqual([["services", "web", "args", "1"]]);
  const hostname = stack("ingress: { hostname: { secure: v1:abc } }");
  expect(await failureOf(() => prepare({ file: hostname, values: named(hostname) }))).toMatch(
    /quorum:services\.web\.ingress\.hostname is \{ secure: … \}, but .*; write it in plain text$/,
  );
});

const others = {
  "Pulumi.yaml": "name: quorum\nconfig:\n  quorum:storage: { value: { className: a } }\n",
  "base.yaml": `config:
  storage: { className: "\${stack}" }
  ui: { headlamp: { enabled: true } }
  services: { web: { image: web, secrets: { env: { KEY: { secure: unset } } } }, debug: { image: debug } }
`,
};
const extending = { "quorum:extends": "base.yaml", "quorum:storage": { className: "a" } };

test("merges the CLI's values over the bases, and leaves a secret as it is", async () => {
  const file = `config:
  quorum:extends: base.yaml
  quorum:ui: null
  quorum:services: { debug: null, web: { secrets: { env: { KEY: { secure: "v1:abc" } } } } }
`;
  const web = { secrets: { env: { KEY: "${stack}" } } };
  const { values } = await prepare({
    file,
    others,
    values: { ...extending, "quorum:ui": "", "quorum:services": { debug: null, web } },
  });
  expect(
    Object.keys(values)
      .filter((key) => key.startsWith("quorum:"))
      .sort(),
  ).toEqual(["quorum:services", "quorum:storage"]);
  expect(values["quorum:storage"]).toBe('{"className":"laptop"}');
  expect(JSON.parse(values["quorum:services"] ?? "")).toEqual({ web: { image: "web", ...web } });
});

test("names a secret that only a base declares", async () => {
  await expect(prepare({ file: "config:\n  quorum:extends: base.yaml\n", others, values: extending })).rejects.toThrow(
    "base.yaml:4: quorum:services.web.secrets.env.KEY is { secure: unset }, but this stack needs its own value; run pulumi config set",
  );
});
