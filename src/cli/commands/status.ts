import { type Kubectl, NoResponseError } from "../../engine/kubernetes/kubectl.ts";
import { Interrupted } from "../../system/errors.ts";
import { interrupt, pause } from "../../system/process.ts";
import { type AppStatus, readStatus } from "../app/app-status.ts";
import { readCurrentRun } from "../app/current-run.ts";
import { readCurrentUsage } from "../app/current-usage.ts";
import { selectMembers } from "../../operations/pods/live-app.ts";
import { linesAfter, type StatusReport, statusLines, type StatusTable, tableLines } from "../app/status-report.ts";
import { type Options, readWords } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { readLatestRelease, servingOf, summaryOf } from "../../operations/releases/latest-release.ts";
import { appliedMigrationLines } from "../../operations/releases/applied-migrations.ts";
import { readableReleases } from "../../operations/records/release-store.ts";
import { openRunningStack } from "../running/open-running.ts";
import type { OutlinedMember } from "../../operations/records/outline.ts";
import type { PrometheusEndpoint } from "../../program/cluster/prometheus-query.ts";
import { findUnrecordedImages } from "../../operations/records/running-release.ts";
import { dueAlerts } from "../../operations/due/due-alerts.ts";
import { dueOnNodes } from "../../operations/due/due-nodes.ts";
import { controlPlaneIn, readUncheckedFiles } from "../running/unchecked-files.ts";

/** Up to this number of services, a process in each pod costs little. */
const fewServices = 5;
/** The longest wait for one answer of the API server or of a node. */
const requestSeconds = 10;
/** With --watch, alerts are read this often, as each reading takes a connection. */
const alertMilliseconds = 30_000;

type Releases = Pick<StatusReport, "release" | "serving" | "currentRun">;

interface Reading {
  readonly table: StatusTable;
  /** Runs the slow checks. They start processes in pods, which would take a small server's CPUs from the reads of the table. */
  readonly complete: () => Promise<StatusReport>;
}

/** `npx quorum status`: what runs, and what is wrong with it. Exits with code 1 if it finds a problem. */
export async function status(argv: string[]): Promise<number> {
  const { words, options } = readWords("status", argv);
  const {
    outline,
    kubectl,
    id,
    latest,
    stored = [],
  } = await openRunningStack(options, requestSeconds).catch((error: unknown) => {
    throw withDiskHint(error, options);
  });
  const { prometheus } = outline;
  const members = selectMembers(outline.members, words);
  const services = outline.members.filter(({ kind }) => kind === "service");
  const isNamed = words.length > 0;
  const checksAll = isNamed || options.watch === true || services.length <= fewServices;
  const [only] = words.length === 1 && members[0]?.kind === "service" ? members : [];
  const readReleases = async (): Promise<Releases> => {
    const release = options.watch === true ? await readLatestRelease(kubectl, id) : latest;
    if (release === undefined) return {};
    const hasBuilds = release.result === "deployed" && Object.keys(release.images).length > 0;
    const location = { ...outline, owner: id.owner };
    const unrecorded = hasBuilds ? await findUnrecordedImages(kubectl, location, options.stack, release) : [];
    return { release: summaryOf(release), serving: servingOf(release, unrecorded) };
  };
  const readApplied = async ({ release, serving }: Releases): Promise<string[]> => {
    if (release?.result !== "failed" || serving === undefined || release.number !== latest?.number) return [];
    const lines = await appliedMigrationLines(kubectl, readableReleases(stored), serving.number);
    return lines.length === 0 ? [] : [lines.join("\n")];
  };
  let alerts = { lines: Promise.resolve<string[]>([]), until: 0 };
  const read = async (): Promise<Reading> => {
    if (!isNamed && performance.now() > alerts.until) {
      alerts = { lines: dueAlerts(kubectl, prometheus, options.stack), until: performance.now() + alertMilliseconds };
      alerts.lines.catch(() => undefined);
    }
    const [release, currentRun, app] = await Promise.all([
      readReleases(),
      readCurrentRun(kubectl, id),
      readStatus(members, { kubectl, stack: options.stack, outline, isNamed, checksAll, nodeSeconds: requestSeconds }),
    ]);
    const releases = { ...release, currentRun };
    const due = dueOnNodes(app.ownNodes, options.stack);
    return {
      table: { stack: options.stack, due, ...releases, workloads: app.workloads },
      complete: () => complete(app, due, releases),
    };
  };
  const complete = async (app: AppStatus, nodeLines: readonly string[], releases: Releases): Promise<StatusReport> => {
    const [alertLines, migrations, { workloads, nodeWarnings }, metrics, watched, current] = await Promise.all([
      alerts.lines,
      readApplied(releases),
      app.checkPods(),
      only && prometheus && metricsOf(kubectl, prometheus, only),
      only &&
        (only.requests ?? only.database) &&
        import("../app/watched-status.ts").then(({ readWatched }) => readWatched(kubectl, prometheus, only)),
      only && outline.isShared ? readCurrentUsage(kubectl, only) : undefined,
    ]);
    const due = [...nodeLines, ...alertLines];
    return {
      stack: options.stack,
      ...(due.length > 0 && { due }),
      ...releases,
      workloads,
      warnings: [...migrations, ...nodeWarnings, ...new Set(members.flatMap(({ warnings }) => warnings))],
      ...metrics,
      ...(current && { current }),
      ...(watched?.length && { watched }),
    };
  };
  const readWhole = async (): Promise<StatusReport> => (await read()).complete();
  if (options.watch === true) return watch(readWhole, options);
  const report = options.json ? await readWhole() : await printInSteps(await read());
  if (options.json) printLine(JSON.stringify(report, null, 2));
  return report.workloads.some(({ problems }) => problems.length > 0) ? 1 : 0;
}

/** Prints the table, and then what the slow checks find. Meanwhile a terminal says that the table is not the last word. */
async function printInSteps({ table, complete }: Reading): Promise<StatusReport> {
  const { stdout } = process;
  printLine(tableLines(table).join("\n"));
  if (stdout.isTTY) stdout.write("still checking…");
  const report = await complete().finally(() => {
    if (!stdout.isTTY) return;
    stdout.cursorTo(0);
    stdout.clearLine(0);
  });
  const lines = linesAfter(table, report);
  if (lines.length > 0) printLine(lines.join("\n"));
  return report;
}

/** A full disk or a new address stops etcd, so the cluster cannot report either. */
function withDiskHint(error: unknown, options: Options): unknown {
  if (!(error instanceof NoResponseError)) return error;
  const files = readUncheckedFiles(options);
  const { mode, local } = files === undefined ? {} : controlPlaneIn(files, options);
  if (mode !== "kubeadm" || local === true) return error;
  const hint = `a full disk also stops the API; check for one with npx quorum control-plane free-disk --show --stack ${options.stack}`;
  const moved = `if the only server has a new address, set it, and run npx quorum control-plane resize --stack ${options.stack}`;
  return new NoResponseError(`${error.message}\n${hint}\n${moved}`);
}

async function metricsOf(
  kubectl: Kubectl,
  prometheus: PrometheusEndpoint,
  service: OutlinedMember,
): Promise<Pick<StatusReport, "metrics">> {
  const { readServiceMetrics } = await import("../app/service-metrics.ts");
  try {
    return { metrics: await readServiceMetrics(kubectl, prometheus, service) };
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    return { metrics: { unavailable: (error as Error).message } };
  }
}

/** A blocked connection only shows during an attempt, so it stays on the screen for this time. */
const blockedMilliseconds = 60_000;

/** Redraws a terminal; elsewhere appends the report whenever it has changed. */
async function watch(read: () => Promise<StatusReport>, { json }: Options): Promise<number> {
  const blocked = new Map<string, { readonly problems: readonly string[]; readonly until: number }>();
  const withBlocked = (workload: StatusReport["workloads"][number]) => {
    const { name, state, problems } = workload;
    if (state === "blocked") blocked.set(name, { problems, until: performance.now() + blockedMilliseconds });
    const earlier = blocked.get(name);
    const isRecent = state === "ready" && earlier !== undefined && performance.now() < earlier.until;
    return isRecent ? { ...workload, state: "blocked", problems: earlier.problems } : workload;
  };
  process.stdout.once("error", interrupt);
  try {
    for (let shown = ""; ; await pause(2000)) {
      const report = await read().catch((error: unknown) => {
        if (error instanceof NoResponseError) return error;
        throw error;
      });
      const now = report instanceof Error ? report : { ...report, workloads: report.workloads.map(withBlocked) };
      const lines = now instanceof Error ? [now.message] : statusLines(now);
      // Times change by themselves.
      const summary = lines.join("\n").replace(/\d+ (s|min|h|days)\b| +/g, "");
      if (process.stdout.isTTY && !json) redraw(lines);
      else if (summary !== shown)
        printLine(json ? JSON.stringify(now instanceof Error ? { error: now.message } : now) : `${lines.join("\n")}\n`);
      shown = summary;
    }
  } catch (error) {
    if (error instanceof Interrupted) return 0;
    throw error;
  }
}

function redraw(lines: readonly string[]): void {
  const room = Math.max(1, process.stdout.rows - 3);
  const omitted = lines.length - room;
  const footer = omitted > 0 ? `${omitted} more lines; name a service to see them` : "stop with Ctrl-C";
  process.stdout.cursorTo(0, 0);
  process.stdout.clearScreenDown();
  printLine([...lines.slice(0, room), "", footer].join("\n"));
}
