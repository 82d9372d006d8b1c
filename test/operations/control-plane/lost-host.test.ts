import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { valueAt } from "../../../src/plan/util/index.ts";
import { type ApiAnswer, type ApiRequest, merged } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { json, type StoredObject } from "../../support/stored-cluster.ts";
import { untouchedExitCode } from "../../../src/plan/platform/index.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { forAccounts } from "../access/account-answers.ts";
import { shortenPauses } from "../../support/short-pauses.ts";

beforeEach(shortenPauses);

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());
const image = `${registry.host}/shop:1@${registry.image("shop", "1", ["shop"])}`;
const hosts = { a: { address: "192.0.2.11" }, b: { address: "192.0.2.12" }, c: { address: "192.0.2.13" } };

/** A machine on which an earlier run of recover has restored etcd. */
const recoveredAddress = "192.0.2.31";

const stackFile = (version: string, controlPlane: object) => ({
  edition: 3,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", endpoint: "k8s.example.com:6443" },
    ...{ ssh: { agent: true }, hosts, ...controlPlane },
  },
  images: { registry: registry.host },
  services: {
    web: { image, port: 8080, env: { VERSION: version } },
    db: { image, port: 8080, volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } } },
    cache: { image, port: 8080, volumes: { data: { mountPath: "/data", storageGiB: 1 } } },
  },
  backup: { repository: "s3:https://s3.example.com/shop", password: { secure: "unset" } },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
});

const node = (name: keyof typeof hosts, status: string): StoredObject => ({
  kind: "Node",
  metadata: { name },
  status: { conditions: [{ type: "Ready", status }], addresses: [{ type: "InternalIP", ...hosts[name] }] },
});

/** What b reports of a cluster in which only b and c respond. */
const report = [
  ...["cluster shop", "fact endpoint k8s.example.com:6443", "host b"],
  ...Object.entries(hosts)
    .slice(1)
    .flatMap(([name, { address }]) => [
      `main-member 1, started, ${name}, https://${address}:2380, https://${address}:2379, false`,
      `main-status [{"Endpoint":"https://${address}:2379","Status":{"header":{},"leader":1}}]`,
      `node ${name}\t${address}\t{}\t\tTrue\t\tv1.37.2`,
    ]),
];

/** The cluster after release 1, which is deployed only once. */
let deployed: readonly StoredObject[] | undefined;

/** A stack whose first host, which has the volumes of db and cache, is off. Each command runs in a new clone. */
async function withoutFirstHost() {
  const world = {
    isOff: false,
    isRemoved: false,
    hasDirectories: false,
    hasBackup: true,
    hasStore: true,
    hasJoined: false,
  };
  /** What has happened to the hosts and the data, in its order. */
  const events: string[] = [];
  const { cluster } = await fakeKubectl(respond, ([verb]) =>
    verb === "config" ? json({ clusters: [{ name: "shop" }], contexts: [{ name: "admin@shop" }] }) : undefined,
  );
  const find = (kind: string, name: string) =>
    cluster.objects.find((each) => each.kind.toLowerCase() === kind && each.metadata.name === name);
  const change = (kind: string, name: string, patch: unknown) =>
    cluster.put(merged(find(kind, name), patch) as StoredObject);
  function respond(request: ApiRequest): ApiAnswer {
    const { verb, resource, name = "" } = request;
    const response = forAccounts(request, cluster) ?? cluster.respond(request);
    if (verb === "patch" && name === "db") events.push(`db has ${find("deployment", name)?.spec?.replicas} pods`);
    if (verb === "delete" && resource === "persistentvolumeclaims") events.push(`delete ${name}`);
    if (verb === "create" && name === "restore-db-data") {
      events.push("restore");
      if (!world.hasBackup)
        change("job", "restore-db-data", { status: { conditions: [{ type: "Failed", status: "True" }] } });
      cluster.put({
        kind: "Pod",
        metadata: { name: "restore", namespace: "apps", labels: { "batch.kubernetes.io/job-name": "restore-db-data" } },
        status: {
          containerStatuses: [{ state: { terminated: { exitCode: world.hasBackup ? 0 : untouchedExitCode } } }],
        },
      });
    }
    if (verb === "patch" && resource === "jobs" && !world.hasStore)
      change("job", name, { status: { conditions: [{ type: "Failed", status: "True" }] } });
    return response;
  }
  const scripts = await fakeSsh((address, script) => {
    const say = (...lines: string[]) => ({ code: 0, text: ["quorum-operation", ...lines, ""].join("\n") });
    if (world.isOff && address === hosts.a.address) return { code: 255, text: "Connection timed out\n" };
    if (script.includes("control-plane-a-join.sha256") && !events.includes("join")) events.push("join");
    if (script.includes("echo missing"))
      return say(...(world.hasDirectories ? [] : (script.match(/missing \d+/g) ?? [])));
    if (address === hosts.b.address && script.includes("say clock"))
      return say("cluster shop", "authorities yes", "etcd answers", "host b");
    if (address === hosts.b.address && script.includes("say leaving") && world.isRemoved) return say(...report);
    if (address === recoveredAddress && script.includes("say clock"))
      return say("cluster shop", "etcd answers", ...(world.hasJoined ? [] : ["joining yes"]), "host a");
    if (/rm -f \S+\/recoveries\/joining/.test(script)) world.hasJoined = true;
    return undefined;
  });
  fakeProgram("ssh-keygen", "");
  const run = async (line: string, expectedCode: number, { version = "1", controlPlane = {}, env = {} } = {}) => {
    events.length = scripts.length = 0;
    const files = { "Pulumi.live.yaml": stackFile(version, controlPlane), "cluster.live.yaml": "format: 1\n" };
    const variables = { QUORUM_SECRET_BACKUP_PASSWORD: "a long password of the backups", ...env };
    const result = await runInClone(`${line} --stack live`, files, variables);
    expect(result.code, result.text).toBe(expectedCode);
    return result;
  };
  if (deployed === undefined) await run("up", 0);
  cluster.put(...(deployed ??= cluster.objects), node("a", "Unknown"), node("b", "True"), node("c", "True"));
  world.isOff = true;
  cluster.put({ kind: "Namespace", metadata: { name: "quorum-system" } });
  cluster.put({ kind: "PersistentVolumeClaim", metadata: { name: "blog-data", namespace: "blog" } });
  for (const [namespace, name] of [
    ["apps", "db-data"],
    ["apps", "cache-data"],
    ["blog", "blog-data"],
  ] as const) {
    change("persistentvolumeclaim", name, { spec: { volumeName: name } });
    const nodeSelectorTerms = [{ matchExpressions: [{ key: "kubernetes.io/hostname", values: ["a"] }] }];
    const spec = {
      claimRef: { namespace, name },
      local: { path: `/volumes/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms } },
    };
    cluster.put({ kind: "PersistentVolume", metadata: { name }, spec, status: { phase: "Bound" } });
  }
  cluster.put({
    kind: "Pod",
    metadata: {
      name: "db-1",
      namespace: "apps",
      labels: valueAt(find("deployment", "db"), ["spec", "selector", "matchLabels"]) as Record<string, string>,
    },
    spec: {
      nodeName: "a",
      containers: [],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "db-data" } }],
    },
  });
  change("cronjob", "backup-db-data", {
    status: { lastSuccessfulTime: new Date(Date.now() - 5 * 3600_000).toISOString() },
  });
  const version = () => /"VERSION","value":"(\w+)"/.exec(JSON.stringify(find("deployment", "web")))?.[1];
  return { world, events, scripts, run, find, change, version, cluster };
}

test("with a host off, up and rollback deploy the app and name what is down, unless a host step has changed", async () => {
  const { run, change, version } = await withoutFirstHost();
  change("deployment", "db", { status: { availableReplicas: 0 } });
  const { text } = await run("up --timeout 1", 0, { version: "2" });
  expect(text).toMatch(/warning: host a is off;[^]*warning: not waited for, .* while a is off: apps\/db/);
  expect(version()).toBe("2");
  await run("rollback --timeout 1", 0, { version: "2" });
  expect(version()).toBe("1");
  const refused = await run("up", 1, { version: "3", controlPlane: { certSans: ["api.example.com"] } });
  expect(refused.text).toMatch(/up needs SSH to all hosts[^]*Connection timed out/);
  expect(version()).toBe("1");
});

test("CI deploys with its kubeconfig, without SSH and without the file of the key", async () => {
  const { run, scripts, version } = await withoutFirstHost();
  const { root } = await run("credentials create deploy --out ci.kubeconfig", 0);
  const env = { KUBECONFIG: join(root, "ci.kubeconfig") };
  await run("up", 0, { version: "2", env, controlPlane: { ssh: { privateKeyFile: "absent" } } });
  expect([version(), scripts]).toEqual(["2", []]);
});

test("steps that only a newer quorum changes wait for an up with SSH, while CI deploys and rolls back", async () => {
  const { run, scripts, version, change, find, world } = await withoutFirstHost();
  const { root } = await run("credentials create deploy --out ci.kubeconfig", 0);
  const env = { KUBECONFIG: join(root, "ci.kubeconfig"), SSH_AUTH_SOCK: "" };
  change("configmap", "quorum-hosts", { data: { steps: "earlier" } });
  const recorded = () => valueAt(find("configmap", "quorum-hosts"), ["data", "steps"]);
  expect((await run("up", 0, { version: "2", env })).text).toMatch(/pending on a, b and c.*npx quorum up --stack live/);
  expect([version(), scripts]).toEqual(["2", []]);
  await run("rollback", 0, { version: "2", env });
  expect([version(), scripts, recorded()]).toEqual(["1", [], "earlier"]);
  world.isOff = false;
  expect((await run("rollback 2", 0)).text).toContain("pending");
  expect((await run("up", 0)).text).not.toContain("pending");
  expect(recorded()).not.toBe("earlier");
});

const replace = "control-plane replace a";
const moved = { controlPlane: { hosts: { ...hosts, a: { address: "192.0.2.21" } } } };

test("replace asks, keeps a service stopped until its data are restored, and continues from another clone", async () => {
  const { run, world, events, find, cluster } = await withoutFirstHost();
  const labels = { "quorum.dev/stack": "live", "quorum.dev/owner": "blog-1" };
  cluster.put({ kind: "Namespace", metadata: { name: "blog", labels } });
  const { text } = await run(replace, 1, moved);
  expect(text).toMatch(/blog\/blog-data +belongs to stack live of blog-1/);
  expect(text).toMatch(/apps\/cache-data +STARTS EMPTY[^]*backup of db\/data, 5 h old[^]*confirm it with --yes/);
  expect(events).toEqual([]);

  world.hasBackup = false;
  expect((await run(`${replace} --yes`, 1, moved)).text).toContain("the restore of db/data has failed");
  expect([...new Set(events)]).toEqual(["db has 0 pods", "join", "delete cache-data", "delete db-data", "restore"]);

  world.hasBackup = true;
  const record = find("persistentvolume", "db-data");
  expect(record?.spec).toMatchObject({ persistentVolumeReclaimPolicy: "Retain" });
  const { root } = await run(replace, 0, moved);
  expect(events).toEqual(["join", "db has 0 pods", "restore", "db has 1 pods"]);
  expect(readFileSync(join(root, "Pulumi.live.yaml"), "utf8")).toContain('\n    firstHost: "b"\n    mode: kubeadm\n');
  expect(find("persistentvolume", "db-data")).toBeUndefined();
});

test("replace keeps the volumes that the machine has, and restores nothing over a claim that is in use again", async () => {
  const { run, world, events, change, find } = await withoutFirstHost();
  world.hasDirectories = true;
  // An earlier run has ended after the restore.
  change("persistentvolume", "db-data", { metadata: { annotations: { "quorum.dev/replacement-claim": "{}" } } });
  change("persistentvolumeclaim", "db-data", { spec: { volumeName: "new" } });
  expect((await run(replace, 0, moved)).text).toMatch(/apps\/cache-data +is kept/);
  expect([events, find("persistentvolume", "db-data")]).toEqual([["join"], undefined]);
});

test("replace refuses a new address while the old machine runs", async () => {
  const { run, cluster, events } = await withoutFirstHost();
  cluster.put(node("a", "True"));
  expect((await run(`${replace} --yes`, 1, moved)).text).toContain("the host still runs at 192.0.2.11");
  expect(events).toEqual([]);
});

test("resize --dead restores onto the other hosts, also if an earlier run has removed the node", async () => {
  const { run, world, events } = await withoutFirstHost();
  world.isRemoved = true;
  await run("control-plane resize --dead a --yes", 0, { controlPlane: { hosts: { b: hosts.b, c: hosts.c } } });
  expect([...new Set(events)]).toEqual([
    "db has 0 pods",
    "delete cache-data",
    "delete db-data",
    "restore",
    "db has 1 pods",
  ]);
});

const recover = "control-plane recover --dead a,b,c --yes";
const recovered = { controlPlane: { hosts: { ...hosts, a: { address: recoveredAddress } } } };

test("recover --dead continues with the volumes once etcd is restored, and never restores over the healthy cluster", async () => {
  const { run, events } = await withoutFirstHost();
  await run(recover, 0, recovered);
  expect(events.slice(-3)).toEqual(["db has 0 pods", "restore", "db has 1 pods"]);
  expect((await run(`${recover} --from etcd.db`, 1, recovered)).text).toContain("there is nothing to recover");
  expect(events).toEqual([]);
});

test("recover can be repeated, as it advises, if a first backup fails after the hosts have joined", async () => {
  const { run, events, world } = await withoutFirstHost();
  [world.hasStore, world.hasDirectories] = [false, true];
  expect((await run(recover, 1, recovered)).text).toMatch(/backups do not work[^]*run this command again/);
  world.hasStore = true;
  expect((await run(recover, 0, recovered)).text).toContain("this one restores nothing");
  expect([events.includes("restore"), world.hasJoined]).toEqual([false, true]);
});
