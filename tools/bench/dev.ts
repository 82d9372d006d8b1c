import { spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { registryPort } from "../../src/local/local-registry.ts";
import { dockerHost, toolPath } from "../../src/local/tools.ts";
import { pause, runProcess } from "../../src/system/process.ts";
import { provideBases } from "./dev-bases.ts";
import { refuseWithoutCluster } from "./local-cluster-times.ts";
import { type BenchOptions, median, quorum, runCommand } from "./measure.ts";
import { kubeconfig } from "./monitoring-cluster.ts";
import { launcher, root } from "./bench-paths.ts";
import { type Row, spread, time } from "./table.ts";

/** Typical starter apps, each with its source file and its dependency file, if any. */
const apps = {
  node: { code: "server.js", dependency: { file: "package.json", from: "2.1.2", to: "2.1.3" } },
  python: { code: "server.py", dependency: { file: "requirements.txt", from: "1.16.0", to: "1.17.0" } },
  go: { code: "main.go", dependency: undefined },
  java: { code: "Server.java", dependency: undefined },
} as const;

type AppName = keyof typeof apps;

const responseSeconds = 300;

/** Time from saving a change until the cluster serves it: with `npx quorum dev`, and manually with Docker and kubectl. */
export async function benchDev({ rounds = 5, log }: BenchOptions): Promise<Row[]> {
  refuseWithoutCluster();
  await provideBases(log);
  const rows: Row[] = [];
  for (const name of Object.keys(apps) as AppName[]) {
    log(`changes of an app in ${name}`);
    const measured = await benchApp(name, rounds);
    // All four take a quarter of an hour.
    for (const { measurement, seconds } of measured) log(`  ${measurement}: ${time(seconds)} s`);
    rows.push(...measured);
  }
  return rows;
}

async function benchApp(name: AppName, rounds: number): Promise<Row[]> {
  const stack = `bench-${name}`;
  const directory = join(mkdtempSync(join(tmpdir(), "quorum-bench-")), "page");
  const stackFile = join(root, `Pulumi.${stack}.yaml`);
  cpSync(join(import.meta.dirname, "apps", name), directory, { recursive: true });
  try {
    await runCommand(quorum("new", stack, "--from", directory));
    const [ours, dependency] = await developed(
      stack,
      async (url) =>
        [await changes(name, directory, url, rounds), await changedDependency(name, directory, url)] as const,
    );
    const isManual = await plainPulumiChanges(name, directory, rounds);
    addVolume(stackFile);
    const withVolume = await developed(stack, (url) => changes(name, directory, url, rounds));
    const manual = spread(`${name}: the same by docker build, docker push and kubectl set image`, isManual);
    return [
      spread(`${name}: a changed line runs`, ours),
      { ...manual, ratio: (manual.seconds ?? 0) / (median(ours) ?? 1) },
      spread(`${name}: a changed line runs, with a volume`, withVolume),
      ...(dependency.length === 0 ? [] : [spread(`${name}: a changed dependency runs`, dependency)]),
    ];
  } finally {
    await runCommand(quorum("down", "--stack", stack, "--yes")).catch(() => undefined);
    // `down` keeps the volume, and the namespace with it.
    await runProcess(await toolPath("kubectl"), ["--kubeconfig", kubeconfig, "delete", "namespace", stack]);
    for (const file of [stackFile, join(root, `cluster.${stack}.yaml`)]) rmSync(file, { force: true });
    rmSync(join(directory, ".."), { recursive: true, force: true });
  }
}

/** Runs `work` while `npx quorum dev` watches the stack's directory. */
async function developed<Result>(stack: string, work: (url: string) => Promise<Result>): Promise<Result> {
  const child = spawn(process.execPath, [launcher, "dev", "--stack", stack], { cwd: root });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text: Buffer) => (output += text.toString()));
  const exited = new Promise((resolve) => child.once("exit", resolve));
  try {
    const isFollowed = () => {
      if (child.exitCode !== null) throw new Error(`npx quorum dev ended:\n${output}`);
      return /^urls\.\S+\s+(\S+)$[^]*^watching /m.exec(output)?.[1];
    };
    const url = await until(isFollowed, () => output);
    return await work(url);
  } finally {
    child.kill("SIGINT");
    await exited;
  }
}

/** @param output output to show on timeout */
async function until<Result>(look: () => Promise<Result | undefined> | Result | undefined, output: () => string) {
  const ends = performance.now() + responseSeconds * 1000;
  while (performance.now() < ends) {
    const found = await look();
    if (found !== undefined) return found;
    await pause(50);
  }
  throw new Error(`nothing came of it in ${responseSeconds} s:\n${output()}`);
}

let version = 0;

/** Changes the version in the app's code. */
function edit(name: AppName, directory: string): string {
  const file = join(directory, apps[name].code);
  const next = `version ${++version}`;
  writeFileSync(file, readFileSync(file, "utf8").replace(/version \d+/, next));
  return next;
}

const responses = async (url: string, text: string) => {
  const response = await fetch(url, { signal: AbortSignal.timeout(1000) }).then(
    (response) => response.text(),
    () => "",
  );
  return response === text ? true : undefined;
};

async function changes(name: AppName, directory: string, url: string, rounds: number): Promise<number[]> {
  const taken: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const startedAt = performance.now();
    const next = edit(name, directory);
    await until(
      () => responses(url, next),
      () => `${url} does not answer "${next}"`,
    );
    taken.push((performance.now() - startedAt) / 1000);
  }
  return taken;
}

async function changedDependency(name: AppName, directory: string, url: string): Promise<number[]> {
  const { dependency } = apps[name];
  if (dependency === undefined) return [];
  const file = join(directory, dependency.file);
  writeFileSync(file, readFileSync(file, "utf8").replace(dependency.from, dependency.to));
  return changes(name, directory, url, 1);
}

/** The manual workflow without quorum, in a separate namespace. */
async function plainPulumiChanges(name: AppName, directory: string, rounds: number): Promise<number[]> {
  const namespace = `bench-by-hand-${name}`;
  const access = ["--kubeconfig", kubeconfig];
  const host = await dockerHost();
  const env: Record<string, string> = host === undefined ? {} : { DOCKER_HOST: host };
  const [docker, kubectl] = [await toolPath("docker"), await toolPath("kubectl")];
  const cluster = (...args: string[]) => runCommand({ file: kubectl, args: [...access, "-n", namespace, ...args] });
  const build = async () => {
    const image = `localhost:${registryPort}/by-hand/${name}:${edit(name, directory).replace(" ", "-")}`;
    await runCommand({ file: docker, args: ["build", "--network", "host", "--tag", image, directory], env });
    await runCommand({ file: docker, args: ["push", image], env });
    return image;
  };
  await cluster("create", "namespace", namespace);
  try {
    await cluster("create", "deployment", "page", `--image=${await build()}`);
    await cluster("rollout", "status", "deployment/page", "--timeout=300s");
    const taken: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const startedAt = performance.now();
      await cluster("set", "image", "deployment/page", `*=${await build()}`);
      await cluster("rollout", "status", "deployment/page", "--timeout=300s");
      taken.push((performance.now() - startedAt) / 1000);
    }
    return taken;
  } finally {
    await cluster("delete", "namespace", namespace, "--wait=false");
  }
}

/** Adds a volume to the stack's only service. */
function addVolume(stackFile: string): void {
  const document = parseDocument(readFileSync(stackFile, "utf8"));
  const services = ["config", "quorum:services"];
  const [service = ""] = Object.keys((document.getIn(services) as { toJSON: () => object }).toJSON());
  document.setIn([...services, service, "volumes"], { data: { mountPath: "/data", storageGiB: 1 } });
  writeFileSync(stackFile, document.toString());
}
