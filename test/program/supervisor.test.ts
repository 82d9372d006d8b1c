import { generateKeyPairSync } from "node:crypto";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished, test, vi } from "vitest";
import { installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";
import { fakeSsh } from "../support/served-programs.ts";
import { broken, type StoredCluster } from "../support/stored-cluster.ts";
import { FakeRegistry } from "../support/fake-registry.ts";

vi.setConfig({ testTimeout: 120_000 });

const run = installedCopy();
const image = `busybox@sha256:${"a".repeat(64)}`;
// Unlike an API server, the fake one would not know that 2048Mi is 2Gi.
const web = { image, user: 1000, port: 8080, resources: { memoryLimitMiB: 200, ephemeralMiB: 200 } };
const data = { mountPath: "/data", storageGiB: 1, backup: false };
const sections = {
  edition: 3,
  platform: "shared",
  controlPlane: { mode: "existing", context: "team" },
  images: { registry: "registry.example.com" },
  monitoring: { prometheus: { enabled: false } },
  storage: { retain: false },
};

/** Runs a command of Pulumi's own in a new clone. */
function pulumi(line: string, services: object, more: object = {}) {
  const files = { [`Pulumi.${line.split(" ")[1] ?? ""}.yaml`]: { ...sections, services, ...more } };
  return run(line, files, {}, join(import.meta.dirname, "fixtures/plain-pulumi.ts"));
}
const find = (cluster: StoredCluster, kind: string, name: string) =>
  cluster.objects.find((object) => object.kind === kind && object.metadata.name === name);
const succeeds = (text: string) => ({ code: 0, text: expect.stringContaining(text) as string });
const fails = (text: string) => ({ code: 1, text: expect.stringContaining(text) as string });

test("records releases without their secrets, and refuses a lost volume before any change", async () => {
  const { cluster, writes } = await fakeKubectl();
  const version = (V: string) => ({ web: { ...web, volumes: { data }, env: { V, NOTE: { secure: "between us" } } } });
  expect(await pulumi("up staging", version("good"))).toMatchObject(succeeds("release 1 is deployed"));
  const binaryData = find(cluster, "ConfigMap", "quorum-release-staging--shop-1.1")?.["binaryData"];
  const recorded = Object.values(binaryData as Record<string, string>)
    .map((part) => gunzipSync(Buffer.from(part, "base64")).toString())
    .join();
  expect(recorded).toContain('"env":{"V":"good","NOTE":{"secure":"unset"}}');

  expect(await pulumi("up staging", version("rejected-by-provider"))).toMatchObject(
    fails("release 2 failed; no service has a ready pod\nto undo it: npx quorum rollback"),
  );
  expect(find(cluster, "Lease", "quorum-staging")).toBeUndefined();

  writes.length = 0;
  const renamed = { web: { ...web, volumes: { files: data } } };
  expect(await pulumi("up staging", renamed)).toMatchObject(fails("RunError: 1 change of volumes is refused"));
  expect(writes.filter((call) => call.includes("apply"))).toEqual([]);
});

test("a policy that only the stack's name makes mandatory is a warning before edition 4", async () => {
  await fakeKubectl();
  const services = { web: { ...web, volumes: { data } } };
  const violates = "stack prod violates the policy";
  const [before, since, written] = await Promise.all([
    pulumi("preview prod", services),
    pulumi("preview prod", services, { edition: 4 }),
    pulumi("preview prod", services, { policy: { enforcement: "mandatory" } }),
  ]);
  expect(before).toMatchObject(succeeds(`${violates}; npx quorum up refuses that`));
  for (const refused of [since, written]) expect(refused).toMatchObject(fails(`${violates}, so nothing was changed`));
});

test("the user's code runs once, and only the claims of a StatefulSet that the program has dropped are detached", async () => {
  const detached: unknown[] = [];
  await fakeKubectl(({ verb, resource, name, body }) => {
    if (verb === "patch" && resource === "statefulsets" && JSON.stringify(body).includes("Retain")) detached.push(name);
    return undefined;
  });
  const patches = { "StatefulSet apps/own": { metadata: { annotations: { team: "shop" } } } };
  const db = { ...web, kind: "StatefulSet", volumes: { data } };
  const first = await pulumi("up staging extend", { web, db }, { patches });
  expect(first).toMatchObject(succeeds("release 1 is deployed"));
  expect(first.text.match(/the user's code runs/g)).toHaveLength(1);
  expect(await pulumi("up staging extend", { web }, { patches })).toMatchObject(succeeds("release 2 is deployed"));
  expect(detached).toEqual(["db"]);
});

test("applies again what the direct engine has changed, and ends its inventory", async () => {
  const { cluster } = await fakeKubectl();
  const files = { "Pulumi.staging.yaml": { ...sections, services: { web: { ...web, env: { V: "dev" } } } } };
  await run("up --stack staging", files);
  const annotationsAfterUp = async () => {
    expect(await pulumi("up staging", { web })).toMatchObject({ code: 0 });
    return find(cluster, "Deployment", "web")?.metadata["annotations"];
  };
  const first = await annotationsAfterUp();
  expect(first).toHaveProperty(["quorum.dev/reapplied"]);
  expect(find(cluster, "ConfigMap", "quorum-inventory-staging")).toBeUndefined();
  expect(await annotationsAfterUp()).toEqual(first);
});

test("fails with a plain message if a first backup does", async () => {
  await fakeKubectl();
  const backup = { repository: "rest:https://backups.example.com/shop", password: { secure: "a long password" } };
  const jobTemplate = { spec: { template: { metadata: { annotations: { outcome: broken } } } } };
  const result = await pulumi(
    "up staging",
    { web: { ...web, volumes: { data: { ...data, backup: true } } } },
    { backup, patches: { "CronJob apps/*": { spec: { jobTemplate } } } },
  );
  expect(result).toMatchObject(fails("the stack is deployed, but its backups do not work"));
  expect(result.text).not.toMatch(/^\s+at /m);
});

test("a mistake in the stack file is a plain message with its line", async () => {
  await fakeKubectl();
  const { text } = await pulumi("preview staging", { web: { ...web, replicas: "many" } });
  expect(text).toMatch(
    /^RunError: the configuration of this stack has 1 problem:\n {2}Pulumi\.staging\.yaml:\d+: [^\n]+\n$/,
  );
});

test("a preview refuses a stack that does not fit its hosts, and logs in to none", async () => {
  const [{ writes }, scripts] = await Promise.all([fakeKubectl(), fakeSsh()]);
  const controlPlane = {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "small", ssh: { agent: true } },
    hosts: { one: { address: "192.0.2.11", cpus: 2, memoryMiB: 4096, diskGiB: 80 } },
  };
  const large = { web: { ...web, resources: { memoryMiB: 8192 } } };
  const result = await pulumi("preview staging", large, { edition: 4, platform: undefined, controlPlane });
  expect(result).toMatchObject(fails("RunError: the size of stack staging has"));
  expect([writes, scripts]).toEqual([[], []]);
});

test("a preview refuses an unsigned image, but only warns if it may not read the registry", async () => {
  const { writes } = await fakeKubectl();
  const publicKey = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({
    type: "spki",
    format: "pem",
  });
  const previewWith = (registry: FakeRegistry) => {
    onTestFinished(() => registry.stop());
    const builds = { web: { context: "app", digest: registry.image("quorum/web", "1", ["web"]) } };
    const signed = {
      platform: "owned",
      images: { registry: registry.host, builds },
      security: { signatures: { publicKey } },
    };
    return pulumi("preview staging", { web: { ...web, image: "web" } }, signed);
  };
  expect(await previewWith(await FakeRegistry.start())).toMatchObject(fails("images are not signed"));
  const denied = await previewWith(await FakeRegistry.start({ signIn: "basic" }));
  expect(denied.text).toContain("the signatures of images are not checked");
  expect([denied.code, writes], denied.text).toEqual([0, []]);
});
