import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { asAtFirst, byFirstRelease } from "./first-release.ts";
import { type MeasuredCommand, measureInTurn, type Medians, quorum, runCommand } from "./measure.ts";
import {
  countByKind,
  type ManifestObject,
  parseManifests,
  readManifests,
  refuseOtherObjects,
} from "./manifest-objects.ts";
import { benchDir } from "./bench-paths.ts";
import {
  type BenchCluster,
  type BenchService,
  benchStack,
  generateServices,
  modelService,
} from "./generated-services.ts";
import { comparedRows, type Row, time } from "./table.ts";
import { ofModelService, ofNoService, writeChart, writeObjectsModule } from "./templates.ts";
import type { FoundTool } from "./peer-tools.ts";

export interface RenderOptions {
  readonly helm: FoundTool;
  readonly cdk8s: FoundTool;
  /** quorum's first release. */
  readonly first: FoundTool;
  /** Rounds for every size. @default 5, but 3 for the largest */
  readonly rounds: number | undefined;
  /** Maximum number of services; larger sizes are skipped. @default 1,000 */
  readonly most: number | undefined;
  readonly log: (line: string) => void;
}

const sizes = [10, 100, 1000] as const;
export const sizesUpTo = (max: number = sizes[2]) => sizes.filter((size) => size <= max);

export const ours = "quorum render";
export const floor = "bare loop over the SDK (floor)";
export const cdk8s = "cdk8s synth";
export const helm = "helm template";
type Contestant = typeof ours | typeof floor | typeof cdk8s | typeof helm | typeof asAtFirst;
type Results = ReadonlyMap<Contestant, Medians>;

/** Measures renders of dev and of generated services, compared with other tools that produce the same objects. */
export async function benchRender(options: RenderOptions): Promise<Row[]> {
  rmSync(benchDirectory(), { recursive: true, force: true });
  mkdirSync(benchDirectory(), { recursive: true });
  const rows = await benchDev(options);
  const model = await renderModel();
  const results = new Map<number, Results>();
  for (const size of sizesUpTo(options.most)) {
    const { objects, figures } = await benchSize(size, model, options);
    results.set(size, figures);
    rows.push(...sizeRows(size, objects, figures));
  }
  rows.push(...growthRows(results, ours, "each further service"));
  for (const [name, peer] of [
    [helm, options.helm] as const,
    [cdk8s, options.cdk8s] as const,
    [asAtFirst, options.first] as const,
  ]) {
    if ("missing" in peer) rows.push({ measurement: name, remark: "left out", note: peer.missing });
  }
  return rows;
}

const benchDirectory = () => join(benchDir, "render");

function renderArguments(stack: string, out: string, configFile?: string): string[] {
  const config = configFile === undefined ? [] : ["--config-file", configFile];
  return ["render", "--stack", stack, ...config, "--out", out];
}

const renderCommand = (...render: Parameters<typeof renderArguments>) => quorum(...renderArguments(...render));

/** Stack dev as each release ships it. */
async function benchDev({ rounds = 5, first, log }: RenderOptions): Promise<Row[]> {
  const out = (name: string) => join(benchDirectory(), name);
  const commands = new Map<Contestant, MeasuredCommand>([[ours, renderCommand("dev", out("dev"))]]);
  if ("path" in first)
    commands.set(asAtFirst, byFirstRelease(first.path, renderArguments("dev", out("dev-of-first-release"))));
  log("render of dev");
  for (const command of commands.values()) await runCommand(command);
  const results = await measureInTurn(commands, rounds);
  return comparedRows("dev", results, ours, { note: countByKind(readManifests(out("dev"))) });
}

/** The objects of the model service. */
export async function renderModel(cluster?: BenchCluster): Promise<ManifestObject[]> {
  mkdirSync(benchDirectory(), { recursive: true });
  const configFile = join(benchDirectory(), "model.yaml");
  writeFileSync(configFile, benchStack([modelService], cluster));
  const out = join(benchDirectory(), "model");
  await runCommand(renderCommand("bench", out, configFile));
  return ofModelService(readManifests(out));
}

async function benchSize(
  size: number,
  model: readonly ManifestObject[],
  options: RenderOptions,
): Promise<{ objects: ManifestObject[]; figures: Results }> {
  const directory = join(benchDirectory(), String(size));
  const { commands, proofs } = await prepare(directory, generateServices(size), model, options);
  options.log(`${size} services: checking that all make the same objects`);
  const objects = await proveSame(proofs);
  const rounds = options.rounds ?? (size === sizes.at(-1) ? 3 : 5);
  options.log(`${size} services: ${rounds} rounds of ${[...commands.keys()].join(", ")}`);
  return { objects, figures: await measureInTurn(commands, rounds) };
}

type Proofs = ReadonlyMap<Contestant, () => Promise<ManifestObject[]>>;

/** @returns quorum's objects @throws if another tool produces different ones */
export async function proveSame(proofs: Proofs): Promise<ManifestObject[]> {
  const created = new Map<Contestant, ManifestObject[]>();
  for (const [name, prove] of proofs) created.set(name, await prove());
  const objects = created.get(ours) ?? [];
  for (const [name, theirs] of created) refuseOtherObjects(name, objects, theirs);
  return objects;
}

/** Writes each tool's input; returns the commands to measure, and runs that show each tool's output. */
export async function prepare(
  directory: string,
  services: readonly BenchService[],
  model: readonly ManifestObject[],
  options: Pick<RenderOptions, "cdk8s" | "helm" | "first">,
  cluster?: BenchCluster,
) {
  const file = (name: string) => join(directory, name);
  mkdirSync(directory, { recursive: true });
  writeFileSync(file("stack.yaml"), benchStack(services, cluster));
  writeFileSync(file("services.json"), JSON.stringify(services));
  const render = renderCommand("bench", file("quorum"), file("stack.yaml"));
  await runCommand(render);
  const parts = { shared: ofNoService(readManifests(file("quorum")), services), ofService: model };
  writeObjectsModule(file("objects.js"), parts);
  const script = (name: string, ...args: string[]): MeasuredCommand => ({
    file: process.execPath,
    args: [
      join(import.meta.dirname, "peers", name),
      pathToFileURL(file("objects.js")).href,
      file("services.json"),
      ...args,
    ],
    worker: name,
  });
  const commands = new Map<Contestant, MeasuredCommand>();
  const proofs = new Map<Contestant, () => Promise<ManifestObject[]>>();

  commands.set(ours, render);
  proofs.set(ours, () => Promise.resolve(readManifests(file("quorum"))));

  commands.set(floor, script("floor.js"));
  const proof = file("floor.json");
  const readProof = () => JSON.parse(readFileSync(proof, "utf8")) as ManifestObject[];
  proofs.set(floor, () => runCommand(script("floor.js", proof)).then(readProof));

  if ("path" in options.cdk8s) {
    const synth = script("cdk8s.js", file("cdk8s"));
    commands.set(cdk8s, synth);
    proofs.set(cdk8s, () => runCommand(synth).then(() => readManifests(file("cdk8s"))));
  }
  if ("path" in options.helm) {
    writeChart(file("chart"), parts, services);
    const template = { file: options.helm.path, args: ["template", "bench", file("chart")], env: helmHome() };
    commands.set(helm, template);
    proofs.set(helm, () => runCommand(template).then(({ stdout }) => parseManifests(stdout)));
  }
  if ("path" in options.first) {
    const args = renderArguments("bench", file("first-release"), file("stack.yaml"));
    commands.set(asAtFirst, byFirstRelease(options.first.path, args));
  }
  return { commands, proofs };
}

/** A separate Helm home, so that the user's repositories and plugins are not read. */
export function helmHome(): Record<string, string> {
  const home = (name: string) => join(benchDirectory(), "helm", name);
  return { HELM_CACHE_HOME: home("cache"), HELM_CONFIG_HOME: home("config"), HELM_DATA_HOME: home("data") };
}

function sizeRows(size: number, objects: readonly ManifestObject[], results: Results): Row[] {
  const own = results.get(ours)?.seconds ?? NaN;
  return comparedRows(`${size.toLocaleString("en")} services`, results, ours, {
    remark: `${(own / (results.get(floor)?.seconds ?? NaN)).toFixed(2)} × the floor`,
    note: `${countByKind(objects)}; the peers make the same, field by field`,
  });
}

/** Marginal cost per service between two sizes; constant if the cost is linear. */
export function growthRows<Name extends string>(
  results: ReadonlyMap<number, ReadonlyMap<Name, Medians>>,
  own: Name,
  what: string,
): Row[] {
  const [small, middle, large] = sizes;
  const cost = (name: Name, from: number, to: number) => {
    const seconds = (size: number) => results.get(size)?.get(name)?.seconds ?? NaN;
    return (seconds(to) - seconds(from)) / (to - from);
  };
  return [...(results.get(large)?.keys() ?? [])].map((name) => {
    const before = cost(name, small, middle);
    const after = cost(name, middle, large);
    return {
      measurement: `${what}: ${name}`,
      seconds: after,
      ratio: after / cost(own, middle, large),
      remark: `${middle} to ${large.toLocaleString("en")}; ${small} to ${middle}: ${time(before)}`,
    };
  });
}
