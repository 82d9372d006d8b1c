import { existsSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Log } from "../../src/system/output.ts";
import { lastLines, type ProcessOptions, type ProcessResult, runProcess } from "../../src/system/process.ts";
import { benchDir, launcher, root } from "./bench-paths.ts";

export interface BenchOptions {
  /** Number of repetitions; for `idle`, minutes. @default that of the benchmark */
  readonly rounds: number | undefined;
  readonly log: Log;
}

/** A command whose run is measured. */
export interface MeasuredCommand {
  readonly file: string;
  readonly args: readonly string[];
  /** @default the checkout */
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** File name of the Node script that does the work, if any: its process's time and memory are measured too. */
  readonly worker?: string;
  /** Exit codes that count as success. @default only 0 */
  readonly codes?: readonly number[];
  /** The time ends when the standard output first matches this, and nothing else is measured. @default at the command's end */
  readonly until?: RegExp | undefined;
}

export interface Sample {
  /** From the start of the first process to the end of the last. */
  readonly seconds: number;
  /** The worker's time from the end of Node's startup to its exit. */
  readonly inProcessSeconds: number | undefined;
  /** The worker's peak memory. */
  readonly peakMiB: number | undefined;
  /** CPU time of the worker and its child processes, summed over all cores. */
  readonly cpuSeconds: number | undefined;
}

interface WorkerReport {
  readonly script: string;
  readonly milliseconds: number;
  readonly peakKiB: number;
  readonly cpuSeconds?: number;
}

const reportsFile = join(benchDir, "reports.jsonl");
const preload = pathToFileURL(join(import.meta.dirname, "report-process.js")).href;

/** A command of this checkout, as `npm run` starts it. */
export function quorum(...args: readonly string[]): MeasuredCommand {
  return { file: process.execPath, args: [launcher, ...args], worker: "main.ts" };
}

/** Duration of some work in seconds. */
export async function timed(work: () => unknown): Promise<number> {
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1000;
}

/** Runs a command once. @throws with the last lines of its output if it fails */
export async function runCommand(
  command: MeasuredCommand,
  listeners: Pick<ProcessOptions, "onStdout"> = {},
): Promise<ProcessResult> {
  const options = { cwd: command.cwd ?? root, env: command.env ?? {}, ...listeners };
  const result = await runProcess(command.file, command.args, options);
  if ((command.codes ?? [0]).includes(result.code)) return result;
  const output = lastLines(result.stderr || result.stdout, 15).join("\n");
  throw new Error(`${[command.file, ...command.args].join(" ")} ended with exit code ${result.code}\n${output}`);
}

export async function measure(command: MeasuredCommand): Promise<Sample> {
  if (command.until !== undefined) return measureUntil(command, command.until);
  rmSync(reportsFile, { force: true });
  const options = `${process.env["NODE_OPTIONS"] ?? ""} --import=${preload}`.trim();
  const reporting = command.worker === undefined ? {} : { NODE_OPTIONS: options, QUORUM_BENCH_REPORTS: reportsFile };
  const seconds = await timed(() => runCommand({ ...command, env: { ...command.env, ...reporting } }));
  const worker = readReports().find(({ script }) => basename(script) === command.worker);
  return {
    seconds,
    inProcessSeconds: worker && worker.milliseconds / 1000,
    peakMiB: worker && worker.peakKiB / 1024,
    cpuSeconds: worker?.cpuSeconds,
  };
}

/** The command still runs to its end, so that it takes no CPU from the next one. @throws if its output never matches */
async function measureUntil(command: MeasuredCommand, until: RegExp): Promise<Sample> {
  const startedAt = performance.now();
  let output = "";
  let seconds: number | undefined;
  await runCommand(command, {
    onStdout: (text) => {
      output += text;
      if (until.test(output)) seconds ??= (performance.now() - startedAt) / 1000;
    },
  });
  if (seconds === undefined)
    throw new Error(`${[command.file, ...command.args].join(" ")} has printed nothing that matches ${String(until)}`);
  return { seconds, inProcessSeconds: undefined, peakMiB: undefined, cpuSeconds: undefined };
}

function readReports(): WorkerReport[] {
  if (!existsSync(reportsFile)) return [];
  const lines = readFileSync(reportsFile, "utf8").split("\n");
  return lines.filter((line) => line !== "").map((line) => JSON.parse(line) as WorkerReport);
}

/** Median of each value over several samples. */
export interface Medians extends Sample {
  /** Fastest and slowest round. */
  readonly range: readonly [number, number];
}

/** Interleaves the commands' runs, so that temporary load on the machine affects all of them equally. */
export async function measureInTurn<Name extends string>(
  commands: ReadonlyMap<Name, MeasuredCommand>,
  rounds: number,
): Promise<Map<Name, Medians>> {
  const samples = new Map<Name, Sample[]>();
  for (let round = 0; round < rounds; round++) {
    for (const [name, command] of commands) samples.set(name, [...(samples.get(name) ?? []), await measure(command)]);
  }
  return new Map([...samples].map(([name, taken]) => [name, summarize(taken)]));
}

export function summarize(samples: readonly Sample[]): Medians {
  const seconds = samples.map((sample) => sample.seconds);
  return {
    seconds: median(seconds) ?? NaN,
    inProcessSeconds: median(samples.map((sample) => sample.inProcessSeconds)),
    peakMiB: median(samples.map((sample) => sample.peakMiB)),
    cpuSeconds: median(samples.map((sample) => sample.cpuSeconds)),
    range: [Math.min(...seconds), Math.max(...seconds)],
  };
}

/** The middle value, or the mean of the two middle ones; undefined without values. */
export function median(values: readonly (number | undefined)[]): number | undefined {
  const sorted = values.filter((value) => value !== undefined).sort((a, b) => a - b);
  const upper = sorted[Math.floor(sorted.length / 2)];
  const lower = sorted[Math.ceil(sorted.length / 2) - 1];
  return upper === undefined || lower === undefined ? undefined : (lower + upper) / 2;
}

/** Nearest-rank quantile of values in ascending order. */
export function quantile(rising: readonly number[], share: number): number {
  return rising[Math.max(0, Math.ceil(share * rising.length) - 1)] ?? NaN;
}

export interface PackageOptions extends BenchOptions {
  /** The commit whose package is measured. @default the checkout, with its changes */
  readonly base: string | undefined;
}
