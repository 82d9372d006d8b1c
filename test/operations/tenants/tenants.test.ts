import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { merge } from "../../../src/plan/objects/index.ts";
import { mapValues, valueAt, withoutKeys } from "../../../src/plan/util/index.ts";
import { installedRoot } from "../../support/commands/modules.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { installedCopy, projectText } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { staging, tenantRecord } from "../../support/tenant-files.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { clusterRecordSchema } from "../../../src/config/schema/cluster-record.ts";
import { scratchClassOf } from "../../../src/plan/platform/index.ts";

const quorum = installedCopy();
const image = `registry.example.com/web@sha256:${"1".repeat(64)}`;
const web = (hostname: string) => ({ image, user: "1000", port: 8080, ingress: { hostname } });
const live = {
  edition: 4,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: { a: { address: "192.0.2.11", cpus: 2, memoryMiB: 3820 } },
  },
  ingress: { controller: "traefik" },
  policy: { enforcement: "advisory" },
  services: { web: web("shop.example.com") },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
};
const tenant = { ...staging, services: { web: web("staging.example.com") } };

async function deployedOwner() {
  const { cluster, writes } = await fakeKubectl();
  await fakeSsh();
  fakeProgram("ssh-keygen", "");
  const files: Record<string, string | Record<string, unknown>> = {
    "Pulumi.live.yaml": live,
    "cluster.live.yaml": "format: 1\n",
  };
  const run = async (line: string, changed = {}, exitCode = 0) => {
    const { code, text } = await quorum(line, { ...files, ...changed });
    expect(code, text).toBe(exitCode);
    return text;
  };
  await run("up --stack live");
  for (const name of ["staging", "prod"])
    Object.assign(files, { [`Pulumi.${name}.yaml`]: tenant, [`cluster.${name}.yaml`]: tenantRecord(cluster) });
  const podOf = (namespace: string) =>
    valueAt(
      cluster.objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.namespace === namespace),
      ["spec", "template", "spec"],
    );
  return { cluster, writes, run, podOf };
}

test("the owner keeps what a tenant uses, until that is removed", async () => {
  const { run, writes } = await deployedOwner();
  await run("up --stack staging");
  writes.length = 0;
  const named = "stack staging of shop-1, in namespace staging";
  expect(await run("down --stack live --yes", {}, 1)).toContain(named);
  const renamed = { "Pulumi.live.yaml": { ...live, ingress: { controller: "traefik", className: "edge" } } };
  expect(await run("up --stack live", renamed, 1)).toContain(`${named}: ingress.className`);
  expect(writes).toEqual([]);
  expect(await run("down --stack staging")).not.toContain("your own resource");
  await run("up --stack live", renamed);
  expect(await run("up --stack staging", {}, 1)).toContain("npx quorum inspect --stack staging");
  expect(await run("inspect --stack staging")).toContain("offer.ingress.className: traefik → edge");
  await run("down --stack live --yes");
  expect(await run("up --stack staging", {}, 1)).toContain("run npx quorum up for stack live of shop-1");
});

test.each([
  ["staging", "quorum-preemptible", { cpu: "20m", memory: "64Mi" }],
  ["prod", "quorum-standard", { cpu: "100m", memory: "128Mi" }],
])("the pods of tenant %s have %s, and the owner's limits", async (stack, priorityClassName, requests) => {
  const { run, podOf } = await deployedOwner();
  await run(`up --stack ${stack}`);
  const limits = valueAt(podOf("apps"), ["containers", "0", "resources", "limits"]);
  expect(podOf("staging")).toMatchObject({ priorityClassName, containers: [{ resources: { requests, limits } }] });
});

test("the pods of other stacks count unless they yield or wait, and never against a rollback", async () => {
  const { run, cluster } = await deployedOwner();
  await run("up --stack staging");
  const size = { cpu: "2", memory: "3820Mi" };
  cluster.put({
    kind: "Node",
    metadata: { name: "a" },
    status: { capacity: size, allocatable: size, conditions: [{ type: "Ready", status: "True" }] },
  });
  const occupy = (namespace: string, spec: object) =>
    cluster.put({
      kind: "Pod",
      metadata: { name: "large", namespace },
      spec: { ...spec, containers: [{ resources: { requests: { memory: "3800Mi" } } }] },
    });
  for (const spec of [{}, { nodeName: "a", priorityClassName: "quorum-preemptible" }]) {
    occupy("staging", spec);
    await run("up --stack live", {
      "Pulumi.live.yaml": { ...live, services: { web: { ...live.services.web, args: ["new"] } } },
    });
  }
  occupy("staging", { nodeName: "a" });
  expect(await run("up --stack live", {}, 1)).toContain("beside those of other stacks");
  await run("rollback --stack live");
  await run("preview --stack staging");
  occupy("apps", { nodeName: "a" });
  expect(await run("up --stack staging", {}, 1)).toContain(
    "have 20 MiB of memory for pods beside those of other stacks",
  );
});

test("two stacks of one name cannot back up to one place", async () => {
  const { run, cluster } = await deployedOwner();
  const repository = "s3:https://s3.example.com/volumes";
  cluster.put({
    kind: "Secret",
    metadata: {
      name: "quorum-volume-backup",
      namespace: "other",
      labels: { "quorum.dev/stack": "prod", "quorum.dev/owner": "shop-1" },
    },
    data: { "repository.db-data": btoa(`${repository}/prod.db-data`) },
  });
  const blog = (path: string) => ({
    "Pulumi.yaml": projectText(installedRoot).replace("shop-1", "blog-1"),
    "Pulumi.prod.yaml": {
      ...tenant,
      services: {
        web: { ...tenant.services.web, volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } } },
      },
      backup: { repository: repository + path, password: "only for this test" },
    },
  });
  expect(await run("up --stack prod", blog(""), 1)).toContain("is also that of stack prod of shop-1");
  await run("preview --stack prod", blog("/staging"));
});

test.each([
  ["staging", { web: 768, worker: 768, own: 768, small: 256, requested: 2048, heap: 1536, search: 1024, task: 768 }],
  [
    "prod-eu",
    { web: 1536, worker: 1536, own: 1536, small: 256, requested: 2048, heap: 1536, search: 1024, task: 1536 },
  ],
])("new %s lowers the memory limits to what the server has for it, but not below a need", async (stack, expected) => {
  await fakeKubectl();
  await fakeSsh();
  const large = { requests: { memory: "128Mi" }, limits: { memory: "4Gi" } };
  const services = {
    web: { ...live.services.web, resources: large },
    worker: { like: "web" },
    own: { image, resources: { memoryLimitMiB: 4096 } },
    small: { image, resources: { limits: { memory: "256Mi" } } },
    requested: { image, resources: { limits: { memory: "2Gi" } } },
    heap: { like: "web", env: { JAVA_OPTS: "-Xmx1g" } },
    search: { image: "elasticsearch:9.1.0" },
  };
  const owner = {
    ...live,
    images: { digests: "allowed" },
    services,
    jobs: { task: { like: "web", command: ["true"] } },
  };
  const { code, text, root } = await quorum(`new ${stack} --from live`, { "Pulumi.live.yaml": owner });
  expect(code, text).toBe(0);
  const written = parse(readFileSync(join(root, `Pulumi.${stack}.yaml`), "utf8")).config;
  const config = parseConfig(
    merge(owner, { services: written["quorum:services"], jobs: written["quorum:jobs"] ?? {} }) as typeof owner,
  );
  const limits = mapValues({ ...config.services, ...config.jobs }, ({ resources }) => resources.memoryLimitMiB ?? 1024);
  expect(limits).toEqual(expected);
  expect(config.services["web"]?.resources.memoryMiB).toBe(128);
  expect(config.warnings).toEqual(parseConfig(owner).warnings);
});

test("a second app gets limits that fit the owner's server, and so does the staging of a tenant", async () => {
  const { cluster } = await deployedOwner();
  cluster.put({ kind: "Node", metadata: { name: "a" }, status: { capacity: { cpu: "2", memory: "3820Mi" } } });
  const offer = JSON.stringify(cluster.objects.find(({ metadata }) => metadata.name === "quorum-preemptible"));
  await fakeSsh((_, script) => {
    if (script === "") return { code: 0, text: "user root\nhostname 192.0.2.11\nport 22\n" };
    if (script.includes("uname -m"))
      return { code: 0, text: "quorum-operation\nsize 2 3911680 41100000\nmachine x86_64\naddress 192.0.2.11\n" };
    return script.includes("quorum-preemptible")
      ? { code: 0, text: `quorum-operation\nkubernetes-admin@shop\n${offer}\n` }
      : undefined;
  });
  fakeProgram("docker", "exit 1");
  const registry = await FakeRegistry.start();
  onTestFinished(() => registry.stop());
  const limitOf = async (stack: string, line: string, files: Parameters<typeof quorum>[1]) => {
    // This server is no proxy, so no public registry is asked.
    const { text, root } = await quorum(`new ${stack} ${line}`, files, { HTTPS_PROXY: `http://${registry.host}` });
    expect(text).toContain("is written");
    const { config } = parse(readFileSync(join(root, `Pulumi.${stack}.yaml`), "utf8"));
    return valueAt(config, ["quorum:services", "web", "resources", "limits", "memory"]);
  };
  const app = {
    Dockerfile: 'FROM scratch\nUSER 1000\nCMD ["/web"]\n',
    "compose.yaml": "services: { web: { build: . } }\n",
  };
  const imported = `--from compose.yaml --host root@192.0.2.11 --registry ${registry.host}`;
  expect([await limitOf("prod", imported, app), await limitOf("qa", imported, app)]).toEqual(["1536Mi", "768Mi"]);
  const first = { "Pulumi.live.yaml": live, "Pulumi.prod.yaml": tenant, "cluster.prod.yaml": tenantRecord(cluster) };
  expect(await limitOf("qa", "--from prod", first)).toBe("768Mi");
});

test.each(["", " --context kubernetes-admin@shop", " --host root@192.0.2.11"])(
  "new staging --from live%s shares the servers, also after they have changed",
  async (flags) => {
    await fakeKubectl();
    const asked: string[] = [];
    await fakeSsh((address) => void asked.push(address));
    const { text, root } = await quorum(`new staging --from live --domain test.example.com${flags}`, {
      "Pulumi.live.yaml": live,
    });
    expect(text).toContain("first prepare the servers for further stacks: npx quorum up --stack live");
    const written = readFileSync(join(root, "Pulumi.staging.yaml"), "utf8");
    expect(parse(written).config["quorum:services"]).toEqual({
      web: {
        ingress: { hostname: "test.example.com" },
        resources: { requests: { memory: "128Mi" }, limits: { memory: "768Mi" } },
      },
    });
    const hosts = { a: { address: "192.0.2.13", role: "worker" }, b: { address: "192.0.2.12", cpus: 4 } };
    const moved = { ...live, controlPlane: { ...live.controlPlane, hosts, etcd: { quotaMiB: 4096 } } };
    asked.length = 0;
    const inspected = await quorum("inspect --stack staging", {
      "Pulumi.live.yaml": moved,
      "Pulumi.staging.yaml": written,
    });
    expect([inspected.code, asked], inspected.text).toEqual([0, [expect.stringContaining("192.0.2.12")]]);
  },
);

test.each([
  ["--domain shop.example.com", {}, "stack live serves that name"],
  ["--domain api=a.example.com", {}, "it must name web"],
  ["--host root@192.0.2.99", {}, "remove --host to share the servers of live"],
  ["--domain a.example.com", { edition: 3 }, "sharing its servers needs 4"],
])("new staging --from live %s with %j is refused", async (flags, changed, message) => {
  await fakeSsh();
  const { code, text } = await quorum(`new staging --from live ${flags}`, {
    "Pulumi.live.yaml": { ...live, ...changed },
  });
  expect([code, text]).toEqual([1, expect.stringContaining(message)]);
});

test("a tenant's drills have a class that deletes their volumes, although its owner has no backups", async () => {
  const { cluster } = await deployedOwner();
  const config = parseConfig(withoutKeys(tenant, "extends", "ingress"), {
    cluster: clusterRecordSchema.parse(parse(tenantRecord(cluster))),
  });
  expect(cluster.objects.find(({ metadata }) => metadata.name === scratchClassOf(config))).toMatchObject({
    kind: "StorageClass",
    reclaimPolicy: "Delete",
  });
});
