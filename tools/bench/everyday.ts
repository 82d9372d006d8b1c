import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { parseDocument } from "yaml";
import { ownerLabel } from "../../components/platform/stack-labels.ts";
import { projectDefaults } from "../../src/config/project-defaults.ts";
import { inventoryIdentity, readInventory } from "../../src/engine/inventory/inventory.ts";
import { Kubectl } from "../../src/engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { localCluster } from "../../src/import/stack/local-cluster.ts";
import { registryPort } from "../../src/local/local-registry.ts";
import { dockerHost, toolPath } from "../../src/local/tools.ts";
import { shellQuote, withoutKeys } from "../../src/plan/util/index.ts";
import { readJsonFile } from "../../src/system/files.ts";
import type { Log } from "../../src/system/output.ts";
import { run, tryRun } from "../../src/system/run.ts";
import { smallApp, UserRepository } from "../../test/support/user-repository.ts";
import { root } from "./bench-paths.ts";
import { changedLine, type Project, unchangedTrials } from "./everyday-trials.ts";
import { type MeasuredCommand, measureInTurn, type PackageOptions, runCommand } from "./measure.ts";
import { installed } from "./package.ts";
import { SlowLine } from "./slow-line.ts";
import { statusTable } from "./status.ts";
import type { Row } from "./table.ts";
import { runTrials } from "./trials.ts";

const app = "everyday";
const port = 9631;
const stackFile = "Pulumi.dev.yaml";
const manyServices = 10;

/** A command of quorum that is compared with kubectl. */
interface Measurement extends Pick<MeasuredCommand, "until"> {
  readonly title: string;
  readonly command: string;
}

/**
 * Measures the installed package on the stack that `init` writes for a small app.
 * A changed line and a slow line follow, and `status` with more services.
 */
export async function benchEveryday({ rounds = 3, base, log }: PackageOptions): Promise<Row[]> {
  const cluster = await localCluster();
  if (cluster?.kubeconfig === undefined) throw new Error("the local cluster does not run; npm start brings it up");
  const [path, kubeconfig] = [await toolPath("kubectl"), join(root, cluster.kubeconfig)];
  const kubectl = (...args: string[]): MeasuredCommand => ({ file: path, args: ["--kubeconfig", kubeconfig, ...args] });
  const user = new UserRepository(app, smallApp("hello", port));
  let owner: string | undefined;
  try {
    log(`building and installing the package of ${base ?? "the checkout"}`);
    await install(user, base);
    await user.shell("git init --quiet && npx --no quorum init");
    owner = projectDefaults(join(user.directory, "Pulumi.yaml")).defaults["quorum:owner"];
    await user.shell("git add --all && git commit --quiet --message init");
    log("the first up");
    await user.shell("npx --no quorum up");
    const objects = await readObjects(new Kubectl({ path, access: { kubeconfig } }), owner ?? "");
    const file = join(dirname(user.directory), "objects.json");
    writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }));
    const deployment = objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === app);
    const get = kubectl("get", "deploy,pods", "-n", deployment?.metadata.namespace ?? "");
    // A real apply would take over the defaults that the API server has filled in.
    const apply = kubectl(
      "apply",
      "--server-side",
      "--dry-run=server",
      "--force-conflicts",
      "--field-manager=quorum",
      "-f",
      file,
    );

    // This also fills the compile cache.
    const isSettled = async (): Promise<boolean> =>
      (await runCommand(installed(user.directory, "up"))).stdout.includes("nothing to change");
    if (!(await isSettled()) && !(await isSettled())) throw new Error("the third up still had changes");
    const getPeer = ["kubectl get deploy,pods", get] as const;
    const table = { command: "status", until: statusTable };
    const reads = ["status", "logs", "history"].map((command) => ({ title: command, command }));
    for (const each of [get, ...reads.map(({ command }) => installed(user.directory, command))]) await runCommand(each);
    log("status, logs and history");
    const rows = await compare(user, [{ ...table, title: "status until its table" }, ...reads], getPeer, rounds);
    log("up without changes");
    const applyPeer = [`kubectl apply of ${objects.length} objects, a dry run`, apply] as const;
    rows.push(...(await compare(user, [{ title: "up", command: "up" }], applyPeer, rounds)));

    const namespace = deployment?.metadata.namespace ?? "";
    rows.push(
      ...(await compareChanges(user, { path, kubeconfig, namespace, applyArgs: apply.args.slice(2) }, rounds, log)),
    );

    const title = `status of ${manyServices} services`;
    log(title);
    await addServices(user, manyServices - 1);
    const ofMany = [
      { ...table, title: `${title} until its table` },
      { title, command: "status" },
    ];
    return [...rows, ...(await compare(user, ofMany, getPeer, rounds))];
  } finally {
    if (owner !== undefined) {
      log("deleting the stack");
      // The reset stops the project's own Docker daemon, on a machine without one.
      for (const line of ["down --yes", "local reset"]) await user.tryShell(`npx --no quorum ${line}`);
      await tryRun(path, kubectl("delete", "namespace", "-l", `${ownerLabel}=${owner}`, "--wait=false").args);
    }
    user.remove();
  }
}

interface Cluster {
  /** Of kubectl. */
  readonly path: string;
  readonly kubeconfig: string;
  readonly namespace: string;
  readonly applyArgs: readonly string[];
}

/** A changed line on loopback, and then all commands through a slow line. Docker's push does not pass that. */
async function compareChanges(user: UserRepository, cluster: Cluster, rounds: number, log: Log): Promise<Row[]> {
  const file = join(dirname(user.directory), "kubeconfig");
  copyFileSync(cluster.kubeconfig, file);
  const stack = parseDocument(user.read(stackFile));
  stack.setIn(["config", "quorum:controlPlane", "kubeconfig"], file);
  // Without a health check, each rollout waits until its pod has run for 10 s.
  stack.setIn(["config", "quorum:services", app, "probes"], "/");
  user.write({ [stackFile]: stack.toString() });
  const commit = (): Promise<string> => user.shell("git commit --quiet --all --message change");
  const quorum = async (command: string): Promise<string> =>
    (await runCommand(installed(user.directory, command))).stdout;
  await commit();
  await quorum("up");
  const [registry, host] = [`localhost:${registryPort}`, await dockerHost()];
  const kubectl = [cluster.path, "--kubeconfig", file].map(shellQuote).join(" ");
  const project: Project = {
    ...{ kubectl: `${kubectl} -n ${cluster.namespace}`, quorum, deployments: [app], context: "." },
    registry: { push: registry, pull: registry },
    connect: host === undefined ? "" : `export DOCKER_HOST=${shellQuote(host)}`,
    change: (text) => (user.write(smallApp(text, port)), commit()),
    expectPage: async (text) => {
      const page = `fetch("http://127.0.0.1:${port}").then((response) => response.text()).then(console.log)`;
      await user.shell(`npx --no quorum exec ${app} -- node --eval '${page}' | grep -x '${text}'`);
    },
  };
  const changed = await changedLine(user, project);
  const near = await runTrials([changed], { rounds, log });

  using line = new SlowLine();
  const direct = readFileSync(file, "utf8");
  const { hostname, port: apiPort } = new URL(/server: (\S+)/.exec(direct)?.[1] ?? "");
  const relay = await line.relay({ host: "127.0.0.1", port: 0 }, { host: hostname, port: Number(apiPort) });
  const relayed = parseDocument(direct);
  relayed.setIn(["clusters", 0, "cluster", "server"], `https://127.0.0.1:${(relay.address() as AddressInfo).port}`);
  relayed.setIn(["clusters", 0, "cluster", "tls-server-name"], "kubernetes");
  writeFileSync(file, relayed.toString());
  try {
    const args = cluster.applyArgs.map(shellQuote).join(" ");
    const apply = { title: "kubectl's dry run", run: () => user.shell(`${kubectl} ${args}`) };
    // kubectl keeps its discovery for each address.
    await apply.run();
    const trials = [
      changed,
      ...unchangedTrials(user, project, apply),
      { title: "rollback", run: () => quorum("rollback") },
    ];
    return [...near, ...(await runTrials(trials, { rounds, log, line }))];
  } finally {
    writeFileSync(file, direct);
    await user.shell(`${project.kubectl} delete deployment ${app}-by-hand`);
  }
}

/** npm installs the dependencies while the package is built. */
async function install(user: UserRepository, commit: string | undefined): Promise<void> {
  const work = dirname(user.directory);
  const source = commit === undefined ? root : join(work, "source");
  if (commit !== undefined) {
    mkdirSync(source);
    await run("git", ["archive", `--output=${source}.tar`, "--end-of-options", commit], { cwd: root });
    await run("tar", ["-xf", `${source}.tar`, "--no-same-permissions", "-C", source]);
    symlinkSync(join(root, "node_modules"), join(source, "node_modules"));
  }
  const { peerDependencies } = readJsonFile<{ peerDependencies: object }>(join(source, "package.json")) ?? {};
  user.write({ "package.json": JSON.stringify({ private: true, devDependencies: peerDependencies }) });
  const build =
    'import("./tools/package/build-package.ts").then((tool) => tool.buildPackage(...process.argv.slice(1)))';
  await Promise.all([
    run(process.execPath, ["--eval", build, source, join(work, "dist")], { cwd: source }),
    user.shell("npm install"),
  ]);
  const archive = (await user.shell("cd .. && npm pack ./dist --silent")).trim();
  await user.shell(`npm install -D ${shellQuote(join(work, archive))}`);
}

/** Deploys more services with the app's image. They request little, so that a small host has room for them. */
async function addServices(user: UserRepository, count: number): Promise<void> {
  const stack = parseDocument(user.read(stackFile));
  for (let number = 1; number <= count; number++) {
    const service = { image: app, port, user: 1000, replicas: 1, resources: { requests: { cpu: "5m" } } };
    stack.setIn(["config", "quorum:services", `${app}-${number}`], service);
  }
  user.write({ [stackFile]: stack.toString() });
  await user.shell("git commit --quiet --all --message services && npx --no quorum up");
}

/** The objects of the stack's inventory, without their state. */
async function readObjects(kubectl: Kubectl, owner: string): Promise<KubeObject[]> {
  const stored = await kubectl.get(["dev", `dev--${owner}`].map((name) => inventoryIdentity(name)));
  const inventory = stored.map((object) => readInventory(object)).find((each) => each.owner === owner);
  if (inventory === undefined)
    throw new Error("the stack has no inventory; run pulumi logout, so that the direct engine deploys it");
  return (await kubectl.get(inventory.entries)).map((object) => {
    const metadata = withoutKeys(
      object.metadata,
      "managedFields",
      "resourceVersion",
      "uid",
      "generation",
      "creationTimestamp",
    );
    return { ...withoutKeys(object, "status"), metadata } as KubeObject;
  });
}

async function compare(
  user: UserRepository,
  measurements: readonly Measurement[],
  peer: readonly [string, MeasuredCommand],
  rounds: number,
): Promise<Row[]> {
  const runs = measurements.map(({ title, command, until }): [string, MeasuredCommand] => [
    title,
    { ...installed(user.directory, command), until },
  ]);
  const commands = new Map([peer, ...runs]);
  const results = await measureInTurn(commands, rounds);
  return [...results].map(([measurement, taken]): Row => {
    const multiple = taken.seconds / (results.get(peer[0])?.seconds ?? NaN);
    return { measurement, ...taken, remark: measurement === peer[0] ? "" : `${multiple.toFixed(1)} × kubectl` };
  });
}
