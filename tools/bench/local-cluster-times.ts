import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { toManifest } from "../../src/engine/runtime/manifest.ts";
import { workspace } from "../../src/engine/stack-file/load-stack.ts";
import { readUnavailable } from "../../src/local/unavailable-images.ts";
import { hostState, existingHosts } from "../../src/local/hosts.ts";
import { toolPath } from "../../src/local/tools.ts";
import { type BenchOptions, type MeasuredCommand, measureInTurn, quorum, runCommand } from "./measure.ts";
import { kubeconfig, readStackDocument, stack } from "./monitoring-cluster.ts";
import { countByKind, type ManifestObject, readManifests } from "./manifest-objects.ts";
import { benchDir } from "./bench-paths.ts";
import type { Row } from "./table.ts";

const manifestsFile = join(benchDir, "cluster-objects.yaml");

/** Why the local cluster cannot be measured now; undefined when it can. */
export function clusterProblem(): string | undefined {
  return existingHosts().some((name) => hostState(name) === "running") && existsSync(kubeconfig)
    ? undefined
    : "the local cluster does not run; npm start brings it up";
}

export function refuseWithoutCluster(): void {
  const problem = clusterProblem();
  if (problem !== undefined) throw new Error(problem);
}

/** Replaces all results of the local cluster, so that an incomplete run is not mistaken for a complete one. */
export function skippedRow(problem: string): Row {
  return { measurement: "diff, apply and up on the local cluster", remark: `left out: ${problem}` };
}

/** Measures a no-op `up`, compared with a server-side apply of the same objects by kubectl. */
export async function benchCluster({ rounds = 5, log }: BenchOptions): Promise<Row[]> {
  refuseWithoutCluster();
  const up = quorum("up", "--stack", stack);
  log(`up of ${stack}, until there is nothing to change`);
  await runCommand(up);
  const objects = await renderAsStarted();
  const kubectl = await toolPath("kubectl");
  const before = await readVersions(kubectl);
  const names = { up: `up of ${stack}, no change`, kubectl: "kubectl apply --server-side" };
  log(`${rounds} rounds of ${names.up}, and of ${names.kubectl}`);
  const commands = new Map([
    [names.up, up],
    [names.kubectl, applyCommand(kubectl)],
  ]);
  const metrics = await measureInTurn(commands, rounds);
  const after = await readVersions(kubectl);
  const changed = [...after].filter(([key, version]) => before.get(key) !== version).map(([key]) => key);
  const own = metrics.get(names.up)?.seconds ?? NaN;
  const about: Record<string, Pick<Row, "remark" | "note">> = {
    [names.up]: {
      note: changed.length === 0 ? "no object changed" : `these objects changed meanwhile: ${changed.join(", ")}`,
    },
    [names.kubectl]: { note: `as a dry run on the server, of ${countByKind(objects)}` },
  };
  return [...metrics].map(([name, taken]) => ({
    measurement: name,
    ...taken,
    ratio: taken.seconds / own,
    ...about[name],
  }));
}

/** Renders the stack into a single file for kubectl. */
async function renderAsStarted(): Promise<ManifestObject[]> {
  const directory = join(benchDir, "cluster");
  rmSync(directory, { recursive: true, force: true });
  await runCommand(quorum("render", "--stack", stack, "--config-file", asStarted(), "--out", directory));
  const objects = readManifests(directory);
  writeFileSync(manifestsFile, objects.map(toManifest).join("---\n"));
  return objects;
}

/** The stack file as `up` reads it on local hosts: without components whose image is unavailable on this machine. */
function asStarted(): string {
  const document = readStackDocument<{ "quorum:images": { unavailable?: string[] } }>();
  const images = document.config["quorum:images"];
  images.unavailable = [...(images.unavailable ?? []), ...readUnavailable(workspace, stack)];
  const file = join(benchDir, "cluster.yaml");
  writeFileSync(file, stringify(document));
  return file;
}

/** A dry run: the rendered objects have placeholders in them, which must not reach the cluster. */
function applyCommand(kubectl: string): MeasuredCommand {
  const how = ["--server-side", "--force-conflicts", "--field-manager=quorum", "--dry-run=server"];
  return { file: kubectl, args: ["--kubeconfig", kubeconfig, "apply", ...how, "--filename", manifestsFile] };
}

interface LiveObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly resourceVersion: string;
    /** Only kinds that have it distinguish a change of the spec from a change of the status. */
    readonly generation?: number;
  };
}

async function readVersions(kubectl: string): Promise<Map<string, string>> {
  const args = ["--kubeconfig", kubeconfig, "get", "--filename", manifestsFile, "--output", "json"];
  const { stdout } = await runCommand({ file: kubectl, args });
  const { items } = JSON.parse(stdout) as { items: LiveObject[] };
  return new Map(
    items.map(({ kind, metadata: { name, namespace, generation, resourceVersion } }) => [
      `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`,
      String(generation ?? resourceVersion),
    ]),
  );
}
