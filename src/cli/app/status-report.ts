import { duration } from "../../engine/diagnosis/cause.ts";
import { list, planTable } from "../../plan/util/index.ts";
import type { WorkloadStatus } from "./app-status.ts";
import type { CurrentRun } from "./current-run.ts";
import type { CurrentUsage } from "./current-usage.ts";
import type { ServiceMetrics } from "./service-metrics.ts";
import { releaseLine, type ReleaseSummary } from "../../operations/releases/latest-release.ts";
import { overrideLine } from "../../operations/containment/override-lines.ts";
import { paint } from "../../system/terminal.ts";
import { type Serving, servingLine } from "../../operations/records/release.ts";

/** What `status` shows; with --json, its output. */
export interface StatusReport {
  readonly stack: string;
  /** What the owner has to do, such as freeing a disk or rebooting a server. @default nothing */
  readonly due?: readonly string[];
  /** The latest one; undefined if none is recorded. */
  readonly release?: ReleaseSummary | undefined;
  /** Undefined if the app may have the objects of several releases. */
  readonly serving?: Serving | undefined;
  /** Null if no run is changing the stack; undefined if this account cannot tell. */
  readonly currentRun?: CurrentRun | null | undefined;
  readonly workloads: readonly WorkloadStatus[];
  /** Warnings about the stack's settings and its nodes, which need not be a problem of a workload. */
  readonly warnings: readonly string[];
  /** Only for one service: the checks of a site, or the connections and statements of a database. */
  readonly watched?: readonly string[];
  /** Only for one service, if the stack has Prometheus. */
  readonly metrics?: ServiceMetrics | { readonly unavailable: string };
  /** Only for one service on a shared cluster, if that has the metrics API. */
  readonly current?: CurrentUsage;
}

/** The part of a report that is known before the slow checks. */
export type StatusTable = Pick<StatusReport, "stack" | "due" | "release" | "serving" | "currentRun" | "workloads">;

const terminalColumns = (): number => (process.stdout.isTTY ? process.stdout.columns : Infinity);

const dueLines = (due: readonly string[], columns: number): string[] =>
  due.flatMap((line) => wrap(`due: ${line}`, columns));

/** @param columns lines are wrapped to this width. @default that of the terminal; none in a pipe */
export function statusLines(report: StatusReport, columns: number = terminalColumns()): string[] {
  return [...tableLines(report, columns), ...linesAfter(report, report, columns)];
}

/** The table, below what is due and the releases. */
export function tableLines(
  { stack, due = [], release, serving, currentRun, workloads }: StatusTable,
  columns: number = terminalColumns(),
): string[] {
  // These come first, as a full disk is the cause of every problem below.
  const first = due.length === 0 ? [] : [...dueLines(due, columns), ""];
  if (workloads.length === 0) return [...first, `stack ${stack} has no services or jobs`];
  const table = planTable(["name", "ready", "restarts", "age", "state"], workloads.map(cellsOf), "text").split("\n");
  return [
    ...first,
    ...(release === undefined ? [] : releaseLines(release, serving, currentRun)).flatMap((line) => wrap(line, columns)),
    ...(currentRun ? wrap(`being changed by ${currentRun.by}; to end that run, ${currentRun.toEnd}`, columns) : []),
    ...table.map((row, index) => ((workloads[index - 1]?.problems.length ?? 0) > 0 ? paint("red", row) : row)),
  ];
}

/** What a report adds to the table that has been printed, beginning with the states in it that have turned out to be wrong. */
export function linesAfter(table: StatusTable, report: StatusReport, columns: number = terminalColumns()): string[] {
  const corrections = report.workloads.flatMap(({ name, state }, index) => {
    const printed = table.workloads[index]?.state ?? state;
    return printed === state ? [] : wrap(`correction: the state of ${name} is "${state}", not "${printed}"`, columns);
  });
  const due = (report.due ?? []).filter((line) => table.due?.includes(line) !== true);
  const details = report.workloads.length === 0 ? [] : detailsOf(report);
  return [
    corrections.map((line) => paint("red", line)),
    dueLines(due, columns),
    ...details.map((lines) => lines.flatMap((line) => wrap(line, columns))),
  ].flatMap((lines) => (lines.length === 0 ? [] : ["", ...lines]));
}

/** The paragraphs of problems, warnings and measurements, some of which are empty. */
function detailsOf({ workloads, warnings, watched = [], metrics, current }: StatusReport): (readonly string[])[] {
  const problems = workloads.map(({ problems }) => problems);
  // The diagnosis of a blocked connection ends with the same fix.
  const isNamed = (warning: string) =>
    problems.flat().some((line) => line.endsWith(warning.replace(/.*; /, "").replace("quorum:", "")));
  return [
    ...problems,
    workloads.flatMap(({ overrides = [] }) => overrides.map(overrideLine)),
    workloads.flatMap(({ name, kubectlFields }) =>
      kubectlFields === undefined ? [] : `${name} has ${list(kubectlFields)} from kubectl, not from the stack file`,
    ),
    [
      ...workloads.flatMap((workload) => workload.warnings ?? []),
      ...warnings.filter((warning) => !isNamed(warning)),
    ].flatMap((warning) => `warning: ${warning}`.split("\n")),
    watched,
    [
      ...(metrics === undefined ? [] : metricLines(metrics, current !== undefined)),
      ...(current === undefined ? [] : [currentLine(current)]),
    ],
  ];
}

function releaseLines(
  release: ReleaseSummary,
  serving: Serving | undefined,
  currentRun: StatusReport["currentRun"],
): string[] {
  const latest = releaseLine(release, Date.now());
  if (serving !== undefined) return [latest, servingLine(serving)];
  if (release.number === 1 || currentRun) return [latest];
  const ofUnfinished = currentRun === null ? "its run was interrupted, so " : "unless it is still running, ";
  const unless = release.result === "unfinished" ? ofUnfinished : "";
  return [latest, `the app may be a mix of releases; ${unless}complete it with up, or undo it with rollback`];
}

function cellsOf({ name, ready, desired, restarts, ageSeconds, state }: WorkloadStatus): string[] {
  const age = ageSeconds === undefined ? "-" : duration(ageSeconds);
  return [name, desired === undefined ? "-" : `${ready}/${desired}`, String(restarts), age, state];
}

const currentLine = ({ cpuMillis, memoryMiB }: CurrentUsage): string =>
  `usage of a pod now: up to ${cpuMillis}m of CPU and ${memoryMiB} MiB of memory`;

function metricLines(metrics: NonNullable<StatusReport["metrics"]>, hasCurrent: boolean): string[] {
  if ("unavailable" in metrics)
    return [`alerts and usage are unknown, as Prometheus is unavailable: ${metrics.unavailable}`];
  const alerts = `alerts: ${metrics.alerts.map(({ name, severity }) => `${name} (${severity})`).join(", ") || "none"}`;
  if (metrics.usage === undefined) return hasCurrent ? [alerts] : [alerts, "usage: CPU and memory are not measured"];
  const { seconds, cpuP95Millis, peakMemoryMiB, resources } = metrics.usage;
  return [
    alerts,
    `usage of a pod: ${cpuP95Millis}m of CPU (95th percentile), at most ${peakMemoryMiB} MiB of memory`,
    `what to set, by the last ${duration(seconds)}${seconds < 86_400 ? ", which may not include a peak" : ""}:`,
    `  resources: { requests: { cpu: ${resources.cpuMillis}m, memory: ${resources.memoryMiB}Mi } }`,
  ];
}

/** Breaks a line between words. A line of a log keeps its bar, and is broken anywhere. */
function wrap(line: string, columns: number): string[] {
  const bar = line.startsWith("  | ") ? "  | " : undefined;
  const lines: string[] = [];
  let rest = line;
  while (rest.length > Math.max(columns, 20)) {
    const width = Math.max(columns, 20);
    const space = bar === undefined ? rest.lastIndexOf(" ", width) : -1;
    const end = space > 4 ? space : width;
    lines.push(rest.slice(0, end));
    rest = bar === undefined ? `    ${rest.slice(end).trimStart()}` : `${bar}${rest.slice(end)}`;
  }
  return [...lines, rest];
}
