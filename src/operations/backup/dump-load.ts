import { Readable } from "node:stream";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import {
  dumpLoadReports,
  dumpLoadScript,
  serverContainer,
  untouchedExitCode,
  type VolumeBackupPlan,
} from "../../plan/platform/index.ts";
import { lines, list, shellQuote } from "../../plan/util/index.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { lastLines, pause, refuseIfInterrupted } from "../../system/process.ts";
import { createJob } from "../jobs/live-runs.ts";
import type { DumpFile } from "./dump-file.ts";
import { failIfRefused, podName, reasonOf, removePod, serverPodName, type Step, type StepResult } from "./fill-pod.ts";
import { type FillServer, serverPod, workPath } from "./fill-server.ts";
import { amountOf, watching } from "./transfer.ts";
import { type BackupRun, nameOf, waitOptionsOf } from "./volume-backups.ts";
import { uniqueName, volumeJob, waitForVolumeJob } from "./volume-jobs.ts";

/** The load of a dump into the volume of a stopped service. */
export interface DumpLoad extends FillServer, Pick<BackupRun, "config" | "kubectl" | "namespace" | "options"> {
  /** SERVICE/VOLUME. */
  readonly name: string;
  readonly dump: DumpFile;
  /** The database that gets the dump. @default that of the service's variables */
  readonly into: string | undefined;
  /** Undefined if the volume has no backups. */
  readonly backup: { readonly plan: VolumeBackupPlan; readonly cronJob: KubeObject } | undefined;
}

/** What a load replaces, for the list of its steps. */
export function replacedBy({ dump: { facts }, into }: DumpLoad): string {
  if (facts === undefined || facts.scope === "server") return "ALL databases of the server";
  const [first, second] = facts.databases;
  if (second !== undefined) return `the databases ${list(facts.databases)}`;
  if (into !== undefined) return `the database ${into}`;
  const isNamed = first !== undefined && first !== "postgres";
  return `${isNamed ? `the database ${first} if the server has it, and otherwise ` : ""}the service's database`;
}

/**
 * Loads a dump into a copy of the volume, which the step `place` then puts in the place of the data. If the volume has backups, its files
 * are saved first.
 *
 * @returns what to tell the user once that has happened
 */
export async function stageDump(load: DumpLoad, step: Step): Promise<string[]> {
  const wayBack = await saveFiles(load);
  let result = await attempt(load, step, false);
  if (result.code === dumpLoadReports.again) {
    printLine(
      "a function may name something without its schema, so the dump is loaded again with a search_path for its functions",
    );
    failIfRefused(await step("clean"));
    result = await attempt(load, step, true);
  }
  const said = result.stderr.split("\n");
  const { note, loaded } = dumpLoadReports;
  // kubectl can succeed after a lost connection.
  if (result.code === 0 && said.includes(loaded))
    return [...said.filter((line) => line.startsWith(note)).map((line) => line.slice(note.length)), ...wayBack];
  const stderr = said.filter((line) => !line.startsWith(note)).join("\n");
  throw unchanged(load, result.code === 0 ? "the connection was closed" : reasonOf({ code: result.code, stderr }));
}

const unchanged = ({ name, dump }: DumpLoad, reason: string): Error =>
  new Error(`${dump.name} was not loaded, and ${name} is unchanged: ${reason}`);

/** @returns the way back, if there is one */
async function saveFiles(load: DumpLoad): Promise<string[]> {
  const { backup, claim, kubectl, namespace, options } = load;
  if (backup === undefined) return [];
  const name = uniqueName(backup.plan.job);
  const job = volumeJob(backup.cronJob, { mode: "save", name, into: claim, beside: { app: podName(claim) } });
  printLine(`backing up the files of ${load.name} as before-restore`);
  try {
    const end = await waitForVolumeJob(kubectl, await createJob(kubectl, job), waitOptionsOf(load, load.name));
    if (!end.succeeded) throw unchanged(load, ["its present data could not be backed up", ...end.lines].join("\n  "));
    const restore = `backup restore ${nameOf(backup.plan)} --snapshot ${end.report?.snapshot}`;
    return end.report ? [`to go back: npx quorum ${restore} --overwrite --yes --stack ${options.stack}`] : [];
  } finally {
    // It must not go on reading the files of a server that runs again.
    await kubectl.delete(
      "jobs",
      { name, namespace },
      { propagationPolicy: "Foreground", wait: true, evenIfInterrupted: true },
    );
  }
}

async function attempt(load: DumpLoad, step: Step, isSecond: boolean): Promise<StepResult> {
  const { kubectl, namespace, claim, name, database } = load;
  // Other databases and the accounts stay. A service's own command expects a new server.
  const copy = step(typeof database === "string" ? "duplicate" : "create");
  failIfRefused(await watching(copy, () => printToStderr(`${name}: copying the present data`)));
  failIfRefused(await step("measure"));
  const pod = serverPodName(claim);
  try {
    await kubectl.create(serverPod(load));
    const host = await watching(awaitServer(load, pod), () => printToStderr(`${name}: starting a server on the copy`));
    const result = await send(load, step, loadScript(load, host, isSecond));
    if (result.code !== 0) {
      refuseIfInterrupted();
      await refuseEndedServer(load, await getOne(kubectl, "pods", namespace, pod));
      return result;
    }
    await kubectl.delete("pods", { name: pod, namespace });
    await watching(awaitRemoval(load, pod), () => printToStderr(`${name}: the server writes its data and stops`));
    return result;
  } finally {
    await removePod(load, pod);
  }
}

/** The script of a load with its settings. @param host the server's address, at which it asks for a password */
export function loadScript(
  { database, port, dump: { facts }, into = "" }: Pick<DumpLoad, "database" | "port" | "dump" | "into">,
  host: string,
  isSecond: boolean,
): string {
  const variables = {
    DATABASE: typeof database === "string" ? database : "custom",
    DATABASE_HOST: host,
    DATABASE_PORT: String(port),
    SECOND_ATTEMPT: isSecond ? "yes" : "",
    FILL_INTO: into,
    FILL_FORMAT: facts?.format ?? "",
    FILL_SCOPE: facts?.scope ?? "",
    FILL_DATABASES: facts?.databases.join("\n") ?? "",
    FILL_ROLES: facts?.roles.join("\n") ?? "",
  };
  const settings = Object.entries(variables).map(([name, value]) => `export ${name}=${shellQuote(value)}`);
  return lines(...settings, dumpLoadScript(database));
}

async function send(load: DumpLoad, step: Step, script: string): Promise<StepResult> {
  const { kubectl, namespace, claim, name, dump } = load;
  const inServer = (command: string, input: Readable): Promise<StepResult> =>
    kubectl.program.pipe(
      [serverPodName(claim), "-n", namespace, "-c", serverContainer, "--", "sh", "-c", command],
      input,
    );
  const written = await inServer(`cat >${workPath}/fill.sh`, Readable.from([script]));
  if (written.code !== 0) return written;
  let sent = 0;
  const content = dump.read((bytes) => (sent = bytes));
  const result = await watching(inServer(`TMPDIR=${workPath} sh ${workPath}/fill.sh`, content), async () => {
    const size = await step("measure");
    if (size.code === untouchedExitCode) throw unchanged(load, reasonOf(size));
    const state = size.code === 0 ? `; ${reasonOf(size)}` : "";
    printToStderr(`${name}: sent ${amountOf(sent)} of ${amountOf(dump.bytes)}${state}`);
  });
  // A client takes a cut dump for a whole one.
  if (result.code === 0 && typeof load.database === "string" && !content.readableEnded)
    throw unchanged(load, `only ${amountOf(sent)} of ${amountOf(dump.bytes)} were read; run the command again`);
  return result;
}

/** A server that runs may take long to recover its data. @returns its address */
async function awaitServer(load: DumpLoad, name: string): Promise<string> {
  const { kubectl, namespace, options } = load;
  const startedAt = performance.now();
  for (; ; await pause(500)) {
    const pod = await getOne(kubectl, "pods", namespace, name);
    const { phase, podIP, conditions = [], containerStatuses = [] } = statusOf(pod);
    const server = containerStatuses.find((status) => status.name === serverContainer);
    if (server?.ready === true && podIP !== undefined) return podIP;
    await refuseEndedServer(load, pod);
    const seconds = phase === "Running" ? serverStartSeconds : options.timeoutSeconds;
    if (performance.now() - startedAt < seconds * 1000) continue;
    const reason = server?.state?.waiting?.message ?? conditions.find(({ message }) => message)?.message ?? phase;
    throw unchanged(load, `the server has not opened port ${load.port} after ${seconds} s (${reason})`);
  }
}

const serverStartSeconds = 3600;

/** @throws with the server's last output, if it has ended */
async function refuseEndedServer(load: DumpLoad, pod: KubeObject | undefined): Promise<void> {
  if (pod === undefined) throw unchanged(load, "the pod of its server was deleted; run the command again");
  const { phase, message, initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
  if (phase !== "Failed" && phase !== "Succeeded") return;
  const last = [...initContainerStatuses, ...containerStatuses].findLast(({ state }) => state?.terminated);
  const container = { name: pod.metadata.name, namespace: load.namespace, container: last?.name ?? serverContainer };
  const output = lastLines(await load.kubectl.logs(container, { tailLines: 10 }).catch(() => ""), 10);
  const reason = message ?? last?.state?.terminated?.reason ?? phase;
  throw unchanged(load, [`the server on the copy of the volume ended (${reason})`, ...output].join("\n  "));
}

async function awaitRemoval({ kubectl, namespace }: DumpLoad, name: string): Promise<void> {
  while ((await getOne(kubectl, "pods", namespace, name)) !== undefined) await pause(500);
}
