import { keptLines } from "../../engine/diagnosis/job-failure.ts";
import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { Interrupted } from "../../system/errors.ts";
import { interrupt } from "../../system/process.ts";
import { followMembers, linePrinter } from "../../operations/pods/follow-logs.ts";
import { type LiveMember, type Member, readMembers, selectMembers } from "../../operations/pods/live-app.ts";
import { type LogLine, PodLogs } from "../../operations/pods/pod-logs.ts";
import type { StoredLog } from "../../operations/pods/stored-logs.ts";
import { readWords } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { openRunningStack } from "../running/open-running.ts";
import type { Outline } from "../../operations/records/outline.ts";

const defaultTail = 100;
const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };
const warn = (line: string): void => printToStderr(`warning: ${line}`);

/** `npx quorum logs`: the logs of services and jobs, in the order of their times. */
export async function logs(argv: string[]): Promise<number> {
  const { words, options } = readWords("logs", argv);
  const since = options.since === undefined ? undefined : timeBefore(options.since);
  const tail = options.tail === undefined ? (since === undefined ? defaultTail : -1) : lineCount(options.tail);
  const { outline, kubectl } = await openRunningStack(options);
  const members = selectMembers(outline.members, words);
  const print = options.json ? (line: LogLine) => printLine(JSON.stringify(line)) : linePrinter(printLine, members);
  using podLogs = new PodLogs({ kubectl, print, since, showsUnmasked: true, warn });
  const [live, kept] = await Promise.all([
    readMembers(kubectl, members, "pods"),
    linesOfStoppedRuns(kubectl, members, tail),
  ]);
  const store = outline.logStore;
  const ofStore =
    since === undefined || store === undefined ? undefined : await storedLogs(kubectl, store, live, since);
  const stored = [...(ofStore?.values() ?? [])].flatMap(({ lines }) => lines);
  const isStored = new Set(stored.map(({ source }) => source));
  const printed = await podLogs.printPresent(live, tail, [
    ...[...Map.groupBy(stored, ({ source }) => source).values()].flatMap((lines) =>
      lines.toSorted((a, b) => a.time.localeCompare(b.time)).slice(tail === -1 ? 0 : -tail),
    ),
    ...kept.filter(({ source, time }) => !isStored.has(source) && (since === undefined || new Date(time) >= since)),
  ]);
  if (since !== undefined) {
    const { lateStartLine } = await import("../../operations/pods/log-start.ts");
    const late = await lateStartLine(kubectl, live, since, (member) => {
      const { lines = [], isCovered } = ofStore?.get(member) ?? {};
      const times = [...lines, ...kept.filter(({ source }) => source === member.name)].map(({ time }) => time);
      // A store that is unavailable has its own warning.
      return { firstLine: times.sort()[0], isCovered: store === undefined ? undefined : (isCovered ?? true) };
    });
    if (late !== undefined) warn(late);
  }
  if (options.follow !== true) {
    const none = since === undefined ? "no pod has log lines" : "no pod has log lines from that time";
    const older = store !== undefined && since === undefined ? "; for those of deleted pods, add --since 1d" : "";
    const gone =
      store === undefined && live.some(({ pods }) => pods.length === 0) ? "; a pod's log is deleted with the pod" : "";
    if (printed === 0) printToStderr(`${none}${older}${since === undefined ? "" : gone}`);
    return 0;
  }
  // As in `| grep -m1`.
  process.stdout.once("error", interrupt);
  await followMembers(kubectl, podLogs, members).catch((error: unknown) => {
    if (!(error instanceof Interrupted)) throw error;
  });
  return 0;
}

/** The lines of deleted pods. If the store does not answer, those of the existing pods are still useful. */
async function storedLogs(
  kubectl: Kubectl,
  store: NonNullable<Outline["logStore"]>,
  members: readonly LiveMember[],
  since: Date,
): Promise<Map<LiveMember, StoredLog> | undefined> {
  const { readDeletedPods } = await import("../../operations/pods/stored-logs.ts");
  return readDeletedPods(kubectl, { ...store, warn }, members, since).catch((error: unknown) => {
    if (error instanceof Interrupted) throw error;
    warn(`the lines of deleted pods are missing, as the log store is unavailable: ${(error as Error).message}`);
    return undefined;
  });
}

/** The last lines that `job run` has kept of runs whose pods were deleted at their deadline. */
async function linesOfStoppedRuns(kubectl: Kubectl, members: readonly Member[], tail: number): Promise<LogLine[]> {
  const jobs = await readMembers(
    kubectl,
    members.filter(({ kind }) => kind === "job"),
    "jobs",
  ).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
    return [];
  });
  return jobs.flatMap(({ name, workloads }) =>
    workloads.flatMap((job) =>
      keptLines(job)
        .slice(tail === -1 ? 0 : -tail)
        .map((line) => ({ source: name, ...line })),
    ),
  );
}

function timeBefore(duration: string): Date {
  const [, amount, unit = ""] = /^(\d{1,4})([smhd])$/.exec(duration) ?? [];
  if (amount === undefined)
    throw new Error(`--since is "${duration}", but it must be a number with s, m, h or d; set it, for example to 10m`);
  return new Date(Date.now() - Number(amount) * (unitSeconds[unit] ?? 1) * 1000);
}

function lineCount(text: string): number {
  if (text === "all") return -1;
  if (/^[1-9]\d{0,6}$/.test(text)) return Number(text);
  throw new Error(
    `--tail is "${text}", but it must be a number of lines, at least 1, or all; set it, for example to 500`,
  );
}
