import type { ObservedContainer } from "./observer.ts";

/** A test of the story, or a check beside it. */
export interface Phase {
  readonly title: string;
  readonly result: "passed" | "FAILED" | "not run";
  readonly seconds?: number | undefined;
}

export interface Findings {
  readonly target: "a context" | "a new server";
  readonly versions: Readonly<Record<string, string>>;
  readonly phases: readonly Phase[];
  readonly containers: readonly ObservedContainer[];
  /** What the story has left out for lack of an option. */
  readonly untested?: readonly string[];
}

const hasFailed = ({ restarts, wasOutOfMemory }: ObservedContainer): boolean => restarts > 0 || wasOutOfMemory;

/** The check of the containers. It fails if none was seen, as nothing is known then. */
export function containerCheck(containers: readonly ObservedContainer[]): Phase {
  const isSound = containers.length > 0 && !containers.some(hasFailed);
  return {
    title: `none of ${containers.length} containers restarted, or was OOMKilled`,
    result: isSound ? "passed" : "FAILED",
  };
}

export const hasPassed = ({ phases }: Pick<Findings, "phases">): boolean =>
  phases.every(({ result }) => result === "passed");

const publicRegistry = /^(docker\.io|ghcr\.io|quay\.io|gcr\.io|registry\.k8s\.io)\//;

/** An image's name without its digest. The host and path of any other than a well-known registry could identify the caller. */
function publicName(image: string): string {
  const [name = ""] = image.split("@");
  const hasHost = /^(localhost|[^/]*[.:][^/]*)\//.test(name);
  return hasHost && !publicRegistry.test(name) ? `…/${name.split("/").at(-1)}` : name;
}

function table(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = titles.map((title, column) => Math.max(title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  const line = (cells: readonly string[]): string =>
    `| ${widths.map((width, column) => (cells[column] ?? "").padEnd(width)).join(" | ")} |`;
  return [titles, widths.map((width) => "-".repeat(width)), ...rows].map(line).join("\n");
}

function imageRows(containers: readonly ObservedContainer[]): string[][] {
  // A pod may have been sampled only before its image was pulled.
  const pulled = new Set(containers.flatMap(({ image, digest }) => (digest === undefined ? [] : image)));
  const shown = containers.filter(({ image, digest }) => digest !== undefined || !pulled.has(image));
  const byImage = Map.groupBy(shown, ({ image, digest = "not seen" }) => `${publicName(image)}\n${digest}`);
  return [...byImage.keys()].sort().map((key) => {
    const peakBytes = Math.max(...(byImage.get(key) ?? []).map((container) => container.peakBytes ?? 0));
    return [...key.split("\n"), peakBytes === 0 ? "" : String(Math.ceil(peakBytes / 2 ** 20))];
  });
}

/** A page in Markdown that can be published. It has no output of a command, and no name of a node, context or private registry. */
export function proofPage(findings: Findings, date: Date): string {
  const { target, versions, phases, containers, untested = [] } = findings;
  const failed = containers
    .filter(hasFailed)
    .map(({ name, restarts, wasOutOfMemory }) => [name, String(restarts), wasOutOfMemory ? "yes" : "no"]);
  const steps = phases.map(({ title, result, seconds }) => [title, result, seconds?.toFixed(0) ?? ""]);
  return [
    `# quorum on ${target}: ${hasPassed(findings) ? "passed" : "FAILED"}, ${date.toISOString().slice(0, 10)}`,
    table(["program", "version"], Object.entries(versions)),
    table(["phase", "result", "seconds"], steps),
    ...untested.map((what) => `Not tested: ${what}.`),
    ...(failed.length === 0 ? [] : [table(["container", "restarts", "out of memory"], failed)]),
    table(["image", "digest", "peak MiB"], imageRows(containers)),
    "Memory is the largest working set of one container, in samples about ten seconds apart.\n",
  ].join("\n\n");
}
