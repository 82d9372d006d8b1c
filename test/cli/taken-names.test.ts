import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { commands } from "../../src/cli/command-table.ts";
import { inventoryObject, readInventory } from "../../src/engine/inventory/inventory.ts";
import type { StackHome } from "../../src/engine/inventory/stack-home.ts";
import { parseState, type StateResource } from "../../src/engine/pulumi-cli/pulumi-state.ts";
import { identityOf, type KubeObject } from "../../src/engine/runtime/objects.ts";
import { installedRoot } from "../support/commands/modules.ts";
import { object } from "../support/engine-objects.ts";
import { fakeProgram, fakePulumi } from "../support/fake-program.ts";
import { FakeRegistry } from "../support/fake-registry.ts";
import { type CommandRun, installedCopy, projectText } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";
import { fakeSsh } from "../support/served-programs.ts";
import type { StoredCluster, StoredObject } from "../support/stored-cluster.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { staging, tenantRecord } from "../support/tenant-files.ts";

vi.setConfig({ testTimeout: 120_000 });

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());

const digest = registry.image("quorum/forum", "1", ["forum"]);
const sections = {
  edition: 4,
  platform: "shared",
  controlPlane: { mode: "existing", context: "test" },
  namespaces: { apps: "forum" },
  images: { registry: registry.host, builds: { forum: { context: "app", digest } } },
  services: {
    db: {
      ...{ image: "forum", port: 8080, replicas: 1, secrets: { env: { KEY: { secure: "unset" } } } },
      volumes: { data: { mountPath: "/data", storageGiB: 1, backup: false } },
    },
  },
  jobs: { tidy: { image: "forum", schedule: "0 3 * * *" } },
  storage: { provisioner: "existing", className: "local-path", retain: true },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  policy: { enforcement: "advisory" },
};

const elsewhere = { namespaces: { apps: "board", monitoring: "board-monitoring" } };
/** The Pulumi CLI would need it encrypted. */
const withoutSecret = { services: { db: { ...sections.services.db, secrets: undefined } } };

const first: StackHome = { stack: "live", owner: "shop-1", name: "live" };
const seconds: readonly (StackHome & { of: string })[] = [
  { of: "another repository", stack: "live", owner: "blog-2", name: "live--blog-2" },
  { of: "the same repository", stack: "test", owner: "shop-1", name: "test" },
];

interface Setting {
  readonly change?: object;
  readonly env?: Readonly<Record<string, string>>;
  readonly script?: string;
}

/** Runs a command in a clone of a stack's repository. `STACK` in the line stands for its name. */
function run(
  { stack, owner = "" }: StackHome,
  line: string,
  { change, env, script }: Setting = {},
): Promise<CommandRun> {
  const files = {
    "Pulumi.yaml": projectText(installedRoot).replace("shop-1", owner),
    [`Pulumi.${stack}.yaml`]: { ...sections, ...change },
    [`cluster.${stack}.yaml`]: "format: 1\n",
    "app/Dockerfile": "FROM scratch\nUSER 10001\n",
    "secrets.env": "services.db.secrets.env.KEY=other\n",
    "images.json": JSON.stringify({ images: { forum: `${registry.host}/quorum/forum@${digest}` } }),
  };
  const variables = { QUORUM_SECRET_SERVICES_DB_SECRETS_ENV_KEY: "a secret", npm_config_offline: "", ...env };
  return runInClone(line.replaceAll("STACK", stack), files, variables, script);
}

async function succeed(...args: Parameters<typeof run>): Promise<string> {
  const { code, text } = await run(...args);
  expect(code, text).toBe(0);
  return text;
}

/** The cluster after the first stack's `up`, which runs only once. */
let deployed: readonly StoredObject[] | undefined;

async function withFirstStack(): Promise<Omit<Awaited<ReturnType<typeof fakeKubectl>>, "path">> {
  const { cluster, writes } = await fakeKubectl();
  if (deployed === undefined) await succeed(first, "up --stack STACK");
  cluster.put(...(deployed ??= cluster.objects));
  writes.length = 0;
  return { cluster, writes };
}

const isKept = ({ kind, metadata }: StoredObject): boolean =>
  kind === "PersistentVolumeClaim" || (kind === "Namespace" && metadata.name === "forum");
const objectsIn = ({ objects }: StoredCluster, name = "forum"): StoredObject[] =>
  objects.filter(({ metadata }) => (metadata.namespace ?? metadata.name) === name);

/** What `down` of release 0.4.0 has left of a stack that was never deployed. */
function recordOthers(cluster: StoredCluster, home: StackHome): void {
  const entries = objectsIn(cluster)
    .filter(isKept)
    .map((each) => ({ ...identityOf(each as KubeObject), wave: 0, keep: "protected" as const }));
  expect(entries).toHaveLength(2);
  cluster.put(inventoryObject(home, { entries, outputs: {} }));
}

/** Values for the positional arguments and the options without which a command would stop before it asks the cluster. */
const samples: Readonly<Record<string, readonly string[]>> = {
  ...{ init: ["other --context test"], new: ["other --from STACK --context test"] },
  up: ["", "--target Deployment/db", "--images-from images.json", "--existing mine", "--engine direct"],
  down: ["", "--delete-data", "--existing mine", "--existing leave"],
  ...{ exec: ["db -- ls"], run: ["db -- ls"], restart: ["db"], open: ["db"], fill: ["db/data app --overwrite"] },
  ...{ "backup run": ["all"], "backup drill": ["all"], "backup restore": ["db/data --overwrite"] },
  ...{ "backup fetch": ["db/data"], "backup open": ["images.json"], "backup keygen": ["key"] },
  ...{
    deliver: ["STACK"],
    drift: ["STACK"],
    review: ["STACK --base HEAD"],
    diff: ["--base-dir app"],
    handover: ["flux", "quorum"],
  },
  ...{ "credentials create": ["deploy --out file"], "credentials revoke": ["deploy"] },
  ...{ "github comment": ["images.json"], "github reviewed": ["STACK"], "github approved": ["STACK"] },
  ...{ "ephemeral prune": ["--older-than 0h"], render: ["--out out"], bundle: ["--out out.tar"] },
  ...{ "control-plane replace": ["one"], "control-plane upgrade": ["1.37.2"] },
  ...{ scale: ["db 0", "db reset"], "job suspend": ["tidy"], "job resume": ["tidy"], "job cancel": ["tidy"] },
  ...{ "job run": ["tidy"], "alert test": ["team"], completion: ["bash"] },
  ...{ "secret set": ["--env-file secrets.env", "--env-file secrets.env --stage"], "secret rotate": ["app"] },
  "secret unset": ["services.db.secrets.env.KEY"],
};
/** These would change the hosts on this machine, and have no client of a cluster. */
const ofThisMachine = ["local start", "local stop", "local remove", "local reset"];

const declared = Object.entries(commands).flatMap(([name, command]) =>
  Object.entries(command.subcommands ?? { "": command }).map(([subcommand, { options, arguments: words = [] }]) => ({
    name: `${name} ${subcommand}`.trim(),
    options: [...command.options, ...options],
    needsSample: words.some((word) => !word.startsWith("[")),
  })),
);
const lines = declared
  .filter(({ name }) => !ofThisMachine.includes(name))
  .flatMap(({ name, options }) => {
    const flags = [options.includes("stack") && "--stack STACK", options.includes("yes") && "--yes"];
    return (samples[name] ?? [""]).map((words) => {
      const [before, ...command] = words.split(/ (?=-- )/);
      return [name, before, ...flags, ...command].filter(Boolean).join(" ");
    });
  });

test("each command with a required argument has a sample", () => {
  expect(declared.filter(({ name, needsSample }) => needsSample && !(name in samples))).toEqual([]);
});

describe.each(seconds)("a stack whose names a stack of $of has", (second) => {
  // The inventory is the harder case for each command; the tests below also start without one.
  test.each(lines)("%s writes nothing, and advises no deletion", async (line) => {
    const { cluster, writes } = await withFirstStack();
    if (/^(up|down|start|dev|preview) /.test(line)) expect((await run(second, line)).text).toContain("belongs to");
    recordOthers(cluster, second);
    const { text } = await run(second, line);
    expect(writes, text).toEqual([]);
    expect(text).not.toMatch(/kubectl\b.* delete /);
    expect(text).not.toMatch(/^usage:|is not an option|a defect/m);
  });

  test("does not get the data that the other's down has kept, which that stack's next up uses again", async () => {
    const { cluster, writes } = await withFirstStack();
    recordOthers(cluster, second);
    expect(await succeed(first, "down --stack STACK")).toContain("delete namespace/forum");
    writes.length = 0;
    expect(await run(second, "up --stack STACK")).toMatchObject({ code: 1 });
    expect(writes).toEqual([]);
    await succeed(first, "up --stack STACK");
  });

  test("does not get the other's claim in a namespace that is its own", async () => {
    const { cluster } = await withFirstStack();
    await succeed(first, "down --stack STACK");
    recordOthers(cluster, second);
    const labels = { "quorum.dev/stack": second.stack, "quorum.dev/owner": second.owner };
    cluster.put(object("Namespace", "forum", { metadata: { labels } }));
    const before = objectsIn(cluster);
    expect((await run(second, "up --stack STACK")).text).toContain(
      "PersistentVolumeClaim forum/db-data (of stack live",
    );
    for (const flags of ["", "", " --delete-data --yes"])
      expect(await succeed(second, `down --stack STACK${flags}`)).not.toMatch(/kubectl\b.* delete /);
    expect(objectsIn(cluster)).toEqual(before);
  });

  test("is deployed with other namespaces, forgets the other's objects, and can be deleted after that edit is undone", async () => {
    const { cluster } = await withFirstStack();
    const before = objectsIn(cluster);
    recordOthers(cluster, second);
    await succeed(second, "up --stack STACK", { change: elsewhere });
    const inventory = cluster.objects.find(({ metadata }) => metadata.name === `quorum-inventory-${second.name}`);
    expect(JSON.stringify(readInventory(inventory as KubeObject).entries)).not.toContain('"forum"');
    expect(await succeed(second, "down --stack STACK")).toMatch(/ delete namespace\/board\n/);
    await succeed(second, "down --stack STACK --delete-data --yes");
    expect([objectsIn(cluster), objectsIn(cluster, "board")]).toEqual([before, []]);
  });

  test.each(["up", "preview"])("pulumi %s is refused", async (command) => {
    const { cluster, writes } = await withFirstStack();
    recordOthers(cluster, second);
    const script = join(import.meta.dirname, "../program/fixtures/plain-pulumi.ts");
    const { code, text } = await run(second, `${command} STACK`, { script });
    expect(text).toContain("is not deployed in the namespace forum");
    expect([code, writes]).toEqual([1, []]);
  });

  test.each([second, first])(
    "the Pulumi CLI spares objects that its state has with the labels of $name",
    async (home) => {
      const { cluster, writes } = await withFirstStack();
      const { env, calls, imported } = withState(objectsIn(cluster), home);
      expect((await run(second, "up --stack STACK --engine cli", { env, change: withoutSecret })).text).toContain(
        "in the namespace forum",
      );
      expect([writes, calls()]).toEqual([[], []]);
      for (const [line, change] of [
        ["down", {}],
        ["down --delete-data --yes", {}],
        ["up", elsewhere],
      ] as const) {
        const { text } = await run(second, `${line} --stack STACK --engine cli`, {
          env,
          change: { ...withoutSecret, ...change },
        });
        expect(text).not.toMatch(/kubectl\b.* delete /);
        // Only a destroy leaves out protected resources; an up fails at them.
        const isSpared = ({ retainOnDelete, protect }: StateResource) => (protect ? line !== "up" : retainOnDelete);
        expect(
          imported().filter((resource) => !isSpared(resource)),
          text,
        ).toEqual([]);
      }
      expect(calls()).toEqual(["destroy", "destroy", "up"]);
      expect(objectsIn(cluster)).toEqual(objectsIn({ objects: deployed } as StoredCluster));
    },
  );
});

/** A Pulumi CLI whose state has these objects, with the labels of a stack. */
function withState(objects: readonly StoredObject[], { stack, owner }: StackHome) {
  const directory = temporaryDirectory();
  const [state, calls, imported] = ["state", "calls", "imported"].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  const labels = { "quorum.dev/stack": stack, "quorum.dev/owner": owner };
  const resources = objects
    .filter(({ metadata }) => metadata.labels?.["quorum.dev/stack"] !== undefined)
    .map((each) => {
      const { apiVersion, kind, name, namespace } = identityOf(each as KubeObject);
      const [type, id] = [`kubernetes:${apiVersion}:${kind}`, [namespace, name].filter(Boolean).join("/")];
      const inputs = { apiVersion, kind, metadata: { name, namespace, labels } };
      return { urn: `urn:pulumi:s::shop::${type}::${id}`, type, id, inputs, protect: isKept(each) };
    });
  const type = "pulumi:providers:kubernetes";
  const provider = { urn: `urn:pulumi:s::shop::${type}::cluster`, type, inputs: { context: "test" } };
  writeFileSync(state, JSON.stringify({ deployment: { resources: [provider, ...resources] } }));
  fakePulumi({
    "stack export": `cat ${state}`,
    "stack import": `cp "$4" ${imported}`,
    ...Object.fromEntries(["up", "destroy"].map((verb) => [verb, `echo ${verb} >>${calls}`])),
  });
  const read = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");
  return {
    env: { PULUMI_BACKEND_URL: `file://${directory}`, PULUMI_CONFIG_PASSPHRASE: "test" },
    calls: () => read(calls).split("\n").slice(0, -1),
    /** Reads and removes the resources of the last import, or else of the state. */
    imported: () => {
      const text = read(imported) || read(state);
      writeFileSync(imported, "");
      return parseState(text).resources.slice(1);
    },
  };
}

describe.each(seconds)("a stack that gets the name $name", (renamed) => {
  test("keeps its objects with the Pulumi CLI, whose state has written them", async () => {
    const { cluster } = await withFirstStack();
    cluster.remove(...cluster.objects.filter(({ metadata }) => metadata.name === "quorum-inventory-live"));
    const { env, calls } = withState([...objectsIn(cluster), ...objectsIn(cluster, "monitoring")], first);
    await succeed(renamed, "up --stack STACK --engine cli", { env, change: withoutSecret });
    expect(calls()).toEqual(["up"]);
    expect(await succeed(renamed, "down --stack STACK --engine cli", { env, change: withoutSecret })).toContain(
      "delete namespace/forum",
    );
  });

  test("keeps its data with the direct engine, once the kept objects have its labels", async () => {
    const { cluster } = await withFirstStack();
    await succeed(first, "down --stack STACK");
    const labels = { "quorum.dev/stack": renamed.stack, "quorum.dev/owner": renamed.owner ?? "" };
    const kept = objectsIn(cluster).filter(isKept);
    cluster.put(...kept.map((each) => ({ ...each, metadata: { ...each.metadata, labels } })));
    cluster.remove(...objectsIn(cluster).filter(({ kind }) => kind === "Secret"));
    const text = await succeed(renamed, "up --stack STACK --verbose");
    expect(text).not.toContain("+ v1 PersistentVolumeClaim");
  });
});

test("down advises no deletion of a namespace that others have created", async () => {
  const { cluster, writes } = await fakeKubectl();
  cluster.put(object("Namespace", "forum"), object("PersistentVolumeClaim", "db-data", { namespace: "forum" }));
  expect(await succeed(first, "down --stack STACK")).toContain("nothing to delete");
  expect(writes).toEqual([]);
  recordOthers(cluster, first);
  expect(await succeed(first, "down --stack STACK")).not.toMatch(/kubectl\b.* delete /);
  expect(objectsIn(cluster)).toHaveLength(2);
});

test.each([true, false])("down keeps its namespace with another stack's claim (retain: %s)", async (retain) => {
  const { cluster } = await fakeKubectl();
  const change = { storage: { ...sections.storage, retain } };
  await succeed(first, "up --stack STACK", { change });
  const metadata = { labels: { "quorum.dev/stack": "guest" } };
  const claim = object("PersistentVolumeClaim", "guest", { namespace: "forum", metadata });
  cluster.put(claim);
  expect(await succeed(first, "down --stack STACK", { change })).not.toMatch(/ delete .*(namespace\/forum|guest)/);
  expect(objectsIn(cluster)).toContainEqual(claim);
});

test("a tenant with another's namespace builds nothing, and does not reach its images in the cluster's registry", async () => {
  const paths: string[] = [];
  const [{ cluster, writes }] = await Promise.all([
    fakeKubectl(({ path, query }) => void paths.push(`${path}?${query.toString()}`)),
    fakeSsh(),
  ]);
  const built = join(temporaryDirectory(), "built");
  fakeProgram("ssh-keygen", "");
  fakeProgram("docker", `[ "$*" = "context inspect" ] || touch ${built}; exit 1`);
  const { edition, monitoring, policy } = sections;
  const controlPlane = {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: { one: { address: "192.0.2.11", cpus: 4, memoryMiB: 8192 } },
  };
  const owner = { "Pulumi.live.yaml": { edition, monitoring, policy, controlPlane } };
  expect(await runInClone("up --stack live", owner)).toMatchObject({ code: 0 });
  // An owner that builds images offers its registry.
  const offering = JSON.stringify(cluster.objects.find(({ metadata }) => metadata.name === "quorum-preemptible"));
  const withRegistry = String.raw`"quorum.dev/offer":"{\"registry\":{\"namespace\":\"registry\"},`;
  cluster.put(JSON.parse(offering.replace('"quorum.dev/offer":"{', withRegistry)) as StoredObject);
  const labels = { "quorum.dev/stack": "forum", "quorum.dev/owner": "blog-2" };
  cluster.put(object("Namespace", "staging", { metadata: { labels } }));
  const files = {
    ...owner,
    "Pulumi.forum.yaml": {
      ...staging,
      images: { builds: { forum: { context: "app" } } },
      services: { web: { image: "forum", port: 8080 } },
    },
    "cluster.forum.yaml": tenantRecord(cluster),
    "app/Dockerfile": "FROM scratch\nUSER 10001\n",
  };
  writes.length = paths.length = 0;
  const { text } = await runInClone("up --stack forum", files);
  expect(text).toContain("is not deployed in the namespace staging");
  expect(paths.filter((path) => path.includes("built-images"))).toEqual([]);
  expect([writes, existsSync(built)]).toEqual([[], false]);
});
