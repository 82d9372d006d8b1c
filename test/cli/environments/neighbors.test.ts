import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { object } from "../../support/engine-objects.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";

vi.setConfig({ testTimeout: 120_000 });

const runInClone = installedCopy();
const image = `registry.invalid/web@sha256:${"a".repeat(64)}`;
const app = { "compose.yaml": `services:\n  web: { image: "${image}", user: "1000" }\n` };
const common = {
  edition: 5,
  services: { web: { image } },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
};
const onContext = { ...common, platform: "shared", controlPlane: { mode: "existing", context: "team" } };
const onServer = {
  ...common,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "wiki", ssh: { agent: true } },
    hosts: { one: { address: "192.0.2.11", cpus: 4, memoryMiB: 8192, diskGiB: 80 } },
  },
};

const namespace = (name: string, stack?: string, owner?: string): StoredObject =>
  object("Namespace", name, { metadata: { labels: { "quorum.dev/stack": stack, "quorum.dev/owner": owner } } });

/** The cluster of a server whose owner takes tenants, which is deployed only once. */
let owned: readonly StoredObject[] | undefined;

/** Runs `new live` for a cluster with these namespaces. @returns the namespace of its apps, and the output */
async function create(flags: string, files: Parameters<typeof runInClone>[1], existing: readonly StoredObject[]) {
  const { cluster } = await fakeKubectl();
  fakeProgram("ssh-keygen", "");
  fakeProgram("docker", "exit 1");
  await fakeSsh((_, script) => {
    const answer = (text: string) => ({ code: 0, text: `quorum-operation\n${text}\n` });
    if (script === "") return { code: 0, text: "user debian\nhostname 192.0.2.11\nport 22\n" };
    if (script.includes("get namespaces --output json")) return answer(JSON.stringify({ items: existing }));
    if (owned === undefined) return undefined;
    if (script.includes("uname -m")) return answer("size 4 8007000 81100000\nmachine x86_64\naddress 192.0.2.11");
    const offer = owned.find(({ metadata }) => metadata.name === "quorum-preemptible");
    return script.includes("get priorityclass") ? answer(`kubernetes-admin@wiki\n${JSON.stringify(offer)}`) : undefined;
  });
  if (flags.includes("--host") && owned === undefined) {
    const { code, text } = await runInClone("up --stack wiki", { "Pulumi.wiki.yaml": onServer });
    expect(code, text).toBe(0);
    owned = cluster.objects;
  }
  cluster.put(namespace("apps"), ...existing);
  const { text, root } = await runInClone(`new live ${flags}`, files);
  expect(text).toContain("Pulumi.live.yaml is written");
  const { config } = parse(readFileSync(join(root, "Pulumi.live.yaml"), "utf8")) as {
    config: { "quorum:namespaces": { apps: string; monitoring: string } };
  };
  return { ...config["quorum:namespaces"], text };
}

describe.each([
  ["--from compose.yaml --context team", app],
  ["--from compose.yaml --host debian@192.0.2.11", app],
  ["--from first --context team", { "Pulumi.first.yaml": onContext }],
  ["--from first", { "Pulumi.first.yaml": onServer }],
])("new %s", (flags, files) => {
  test.each([
    ["another repository's stack", namespace("shop-live", "live", "shop-2")],
    ["another stack", namespace("shop-live-monitoring", "test", "shop-1")],
    ["no stack", namespace("shop-live")],
  ])("avoids a namespace of %s, and says so", async (_, taken) => {
    const { apps, monitoring, text } = await create(flags, files, [taken]);
    expect(apps).toMatch(/^shop-live-[0-9a-f]{6}$/);
    expect(monitoring).toBe(`${apps}-monitoring`);
    expect(text).toContain(`the namespace ${taken.metadata.name} is taken, so stack live gets ${apps}`);
  });

  test("takes the namespace that the same stack has kept", async () => {
    expect(await create(flags, files, [namespace("shop-live", "live", "shop-1")])).toMatchObject({ apps: "shop-live" });
  });
});

test("new avoids the namespaces of a stack file that is not deployed yet", async () => {
  const first = { ...onContext, namespaces: { apps: "shop-live" } };
  const { apps } = await create("--from compose.yaml --context team", { ...app, "Pulumi.first.yaml": first }, []);
  expect(apps).toMatch(/^shop-live-\w+$/);
});
