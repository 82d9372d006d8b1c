import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { toManifest } from "../../src/engine/runtime/manifest.ts";
import { toolPath } from "../../src/local/tools.ts";
import { run, tryRun } from "../../src/system/run.ts";
import { buildPackage } from "../package/build-package.ts";
import { root } from "./bench-paths.ts";
import { benchStack, clusterNamespaces, generateServices } from "./generated-services.ts";
import { clusterProblem, skippedRow } from "./local-cluster-times.ts";
import { readManifests } from "./manifest-objects.ts";
import { type BenchOptions, type MeasuredCommand, measureInTurn, runCommand } from "./measure.ts";
import { kubeconfig } from "./monitoring-cluster.ts";
import { floor, prepare, proveSame, renderModel } from "./render.ts";
import { comparedRows, type Row } from "./table.ts";
import { runTrials } from "./trials.ts";

const services = generateServices(10);
const ours = "quorum";

/** Measures the command as users have it: installed from the archive, in a project outside the checkout. */
export async function benchPackage({ rounds = 7, log }: BenchOptions): Promise<Row[]> {
  const project = mkdtempSync(join(tmpdir(), "quorum-bench-"));
  try {
    log("building, packing and installing the package");
    const bytes = await install(project);
    const rows: Row[] = [{ measurement: "archive", remark: `${(bytes / 1e6).toFixed(1)} MB` }];
    const node = { file: process.execPath, args: ["--eval", ""] };
    log("--help, and the render of 10 services");
    rows.push(...(await compare("--help", installed(project, "--help"), ["bare Node", node], rounds * 3)));
    rows.push(...(await benchRender(project, rounds)));
    const problem = clusterProblem();
    if (problem !== undefined) return [...rows, skippedRow(problem)];
    log("an up of them without changes");
    return [...rows, ...(await benchUp(project, rounds))];
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}

/** @returns the size of the archive */
export async function install(project: string): Promise<number> {
  await buildPackage(root, join(project, "dist"));
  const archive = (await run("npm", ["pack", "./dist", "--silent"], { cwd: project })).trim();
  writeFileSync(join(project, "package.json"), '{ "private": true, "type": "module" }\n');
  await run("npm", ["install", "--save-dev", "--no-audit", "--no-fund", `./${archive}`], { cwd: project });
  // With a stack file, `init` creates no other.
  writeFileSync(join(project, "Pulumi.bench.yaml"), benchStack(services));
  await runCommand(installed(project, "init"));
  return statSync(join(project, archive)).size;
}

/** Without npx, whose own start is no part of quorum. */
export function installed(project: string, ...args: string[]): MeasuredCommand {
  const command = join(project, "node_modules/quorum/src/cli/launch.js");
  return { file: process.execPath, args: [command, ...args], cwd: project };
}

async function benchRender(project: string, rounds: number): Promise<Row[]> {
  const none = { missing: "not compared" };
  const peers = { cdk8s: none, helm: none, first: none };
  const { commands, proofs } = await prepare(join(project, "peers"), services, await renderModel(), peers);
  await proveSame(proofs);
  const render = installed(project, "render", "--out", "rendered");
  // In the project, so that both load the same SDK.
  const [script = "", ...args] = commands.get(floor)?.args ?? [];
  cpSync(script, join(project, "floor.js"));
  const loop = { file: process.execPath, args: [join(project, "floor.js"), ...args] };
  return compare("render of 10 services", render, [floor, loop], rounds);
}

async function benchUp(project: string, rounds: number): Promise<Row[]> {
  const { contexts } = parse(readFileSync(kubeconfig, "utf8")) as { contexts: { name: string }[] };
  writeFileSync(
    join(project, "Pulumi.bench.yaml"),
    benchStack(services, { kubeconfig, context: contexts[0]?.name ?? "" }),
  );
  const kubectl = await toolPath("kubectl");
  const up = installed(project, "up", "--engine", "direct");
  const removeAll = async (): Promise<void> => {
    const down = installed(project, "down", "--engine", "direct", "--yes");
    await tryRun(down.file, down.args, { cwd: project });
    const namespaces = ["delete", "namespace", ...clusterNamespaces, "--ignore-not-found"];
    await tryRun(kubectl, ["--kubeconfig", kubeconfig, ...namespaces]);
  };
  try {
    await runCommand(up);
    await runCommand(installed(project, "render", "--out", "applied"));
    const file = join(project, "objects.yaml");
    writeFileSync(file, readManifests(join(project, "applied")).map(toManifest).join("---\n"));
    // As quorum's own field manager, so that the objects do not change between the two.
    const args = ["--kubeconfig", kubeconfig, "apply", "--server-side", "--field-manager=quorum", "--filename", file];
    const rows = await compare("up of them, no change", up, ["kubectl apply", { file: kubectl, args }], rounds);
    const { stdout } = await runCommand(up);
    if (!/^nothing to change/m.test(stdout)) throw new Error(`up had changes after kubectl apply:\n${stdout}`);
    const peer = { title: "kubectl apply", prepare: removeAll, run: () => run(kubectl, args) };
    const first = { title: "the first up of them", prepare: removeAll, run: () => runCommand(up), peer };
    return [...rows, ...(await runTrials([first], { rounds, log: () => undefined }))];
  } finally {
    await removeAll();
  }
}

export async function compare(
  what: string,
  command: MeasuredCommand,
  peer: readonly [string, MeasuredCommand],
  rounds: number,
): Promise<Row[]> {
  const commands = new Map([[ours, command], peer]);
  // Fills the caches of both.
  await measureInTurn(commands, 1);
  const results = await measureInTurn(commands, rounds);
  const multiple = (results.get(ours)?.seconds ?? NaN) / (results.get(peer[0])?.seconds ?? NaN);
  return comparedRows(what, results, ours, { remark: `${multiple.toFixed(2)} ×` });
}
