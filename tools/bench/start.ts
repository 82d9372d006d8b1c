import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { lastLines, runProcess } from "../../src/system/process.ts";
import { answered, readPhases } from "../../src/system/phases.ts";
import { benchDir, launcher, root } from "./bench-paths.ts";
import { fakePublishers } from "./publishers.ts";
import { type Row, time } from "./table.ts";
import { revision } from "./peer-tools.ts";

export interface StartOptions {
  readonly kind: StartKind;
  readonly log: (line: string) => void;
}

interface StartRecord {
  readonly date: string;
  readonly revision: string;
  readonly seconds: number;
  readonly phases: Readonly<Record<string, number>>;
  /** Duration of a second, no-op `npm start`. */
  readonly againSeconds: number;
}

/** Empty caches with everything built (cold) or downloaded (published), and filled caches (warm). */
const kinds = ["cold", "published", "warm"] as const;
export type StartKind = (typeof kinds)[number];

/** Cache directory of runs that start with an empty cache. */
const caches = join(benchDir, "caches");
type Caches = Readonly<Record<string, string>>;

const recordFile = (kind: StartKind) => join(benchDir, `start-${kind}.json`);

/**
 * Times `npm start` with nothing running, then again as a no-op. Deletes the current local cluster.
 * A warm run leaves the new cluster running; the others delete it, because it depends on the run's temporary caches.
 */
export async function benchStart({ kind, log }: StartOptions): Promise<Row[]> {
  if (process.platform !== "linux" || process.getuid?.() !== 0) {
    throw new Error(
      "bench start makes bare hosts on this machine, which needs Linux and root; npm run bench needs neither",
    );
  }
  if (kind !== "cold") {
    log("npm start, so that the caches are filled");
    await runQuorum(["start"], {});
  }
  await runQuorum(["local", "reset"], {});
  rmSync(caches, { recursive: true, force: true });
  const publishers = kind === "published" ? await fakePublishers() : undefined;
  // Keep the module cache: the download speed of sources does not depend on quorum.
  const empty = { XDG_CACHE_HOME: join(caches, "xdg"), GOCACHE: join(caches, "go") };
  const env: Caches = kind === "warm" ? {} : { ...empty, ...publishers?.env };
  try {
    log(`npm start, ${kind}, from nothing running`);
    const seconds = await runQuorum(["start"], env);
    const phases = readPhases();
    log("npm start again, with nothing to do");
    const againSeconds = await runQuorum(["start"], env);
    const record: StartRecord = { date: today(), revision: await revision(), seconds, phases, againSeconds };
    writeFileSync(recordFile(kind), JSON.stringify(record, undefined, 2));
  } finally {
    if (kind !== "warm") {
      await runQuorum(["local", "reset"], env, true);
      rmSync(caches, { recursive: true, force: true });
    }
    publishers?.close();
  }
  return startRows();
}

const today = () => new Date().toISOString().slice(0, 10);

/** Runs a quorum command, shows its output, and returns its duration in seconds. @throws when it fails */
async function runQuorum(args: readonly string[], env: Caches, evenIfInterrupted = false): Promise<number> {
  const startedAt = performance.now();
  const show = (text: string) => process.stderr.write(text);
  const options = { cwd: root, env, onStdout: show, onStderr: show, evenIfInterrupted };
  const result = await runProcess(process.execPath, [launcher, ...args], options);
  if (result.code !== 0) {
    const output = lastLines(result.stderr, 15).join("\n");
    throw new Error(`${args.join(" ")} ended with exit code ${result.code}\n${output}`);
  }
  return (performance.now() - startedAt) / 1000;
}

/** The starts that were timed in this checkout, else the phases of the last `npm start`. */
export function startRows(): Row[] {
  const rows = kinds.filter((kind) => existsSync(recordFile(kind))).flatMap(recordRows);
  const phases = readPhases();
  if (rows.length > 0 || Object.keys(phases).length === 0) return rows;
  return [{ measurement: "npm start, the last one here", note: `phases: ${describePhases(phases)}` }];
}

function recordRows(kind: StartKind): Row[] {
  const record = JSON.parse(readFileSync(recordFile(kind), "utf8")) as StartRecord;
  const { date, revision: created, seconds, againSeconds } = record;
  const { [answered]: untilResponse, ...phases } = record.phases;
  const rest = seconds - Object.values(phases).reduce((sum, phase) => sum + phase, 0);
  const note = `phases: ${describePhases({ ...phases, "all else": rest })} (${date}, quorum ${created})`;
  return [
    { measurement: `npm start, ${kind}`, seconds, note },
    ...(untilResponse === undefined
      ? []
      : [{ measurement: `npm start, ${kind}, until the apps responded`, seconds: untilResponse }]),
    { measurement: `npm start, nothing to do (after ${kind})`, seconds: againSeconds },
  ];
}

function describePhases(phases: Readonly<Record<string, number>>): string {
  return Object.entries(phases)
    .map(([name, seconds]) => `${name} ${time(seconds)}`)
    .join(", ");
}
