import { accessSync, constants, lstatSync, renameSync, rmSync, statSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { scriptCommand } from "../../../components/platform/backup-pods.ts";
import { specOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import type { VolumeBackupPlan } from "../../plan/platform/index.ts";
import { parseJson, shellQuote, withoutKeys } from "../../plan/util/index.ts";
import type { ContainerName } from "../../system/kube-api/client.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { endOf, refuseIfInterrupted } from "../../system/process.ts";
import { workingDirectory } from "../../system/user-path.ts";
import { runningPod } from "../jobs/job-end.ts";
import { createJob } from "../jobs/live-runs.ts";
import { reasonOf } from "./fill-pod.ts";
import { amountOf, transferCronJob, watching } from "./transfer.ts";
import { type BackupRun, nameOf, sourcesOf } from "./volume-backups.ts";
import { uniqueName, volumeJob } from "./volume-jobs.ts";

export interface FetchRequest {
  readonly snapshot: string;
  /** A new file, or an existing directory. @default the working directory */
  readonly to: string | undefined;
}

/** What the step `describe_dump` prints. */
interface StoredDump {
  readonly snapshot: string;
  /** In UTC. */
  readonly time: string;
  readonly repository: string;
  /** An engine, or `custom`. */
  readonly database: string;
  readonly bytes: number;
}

const endings: Readonly<Record<string, string>> = { mongodb: "archive", custom: "dump" };

/** Downloads the dump of a snapshot through a pod of its backup, which has the store's credentials. */
export async function fetchDump(run: BackupRun, { snapshot, to = workingDirectory }: FetchRequest): Promise<number> {
  const { kubectl, namespace, options } = run;
  const each = dumpedClaimOf(run);
  const isDirectory = statSync(to, { throwIfNoEntry: false })?.isDirectory() === true;
  if (!isDirectory) refuseExisting(to);
  accessSync(isDirectory ? to : dirname(to), constants.W_OK);
  const sources = options.from === undefined ? undefined : sourcesOf(options.from, each, options.stack);
  const name = uniqueName(each.job);
  const job = volumeJob(await transferCronJob(run, each), { mode: "fetch", name, snapshot, sources });
  // The pod ends by itself once no command wants it.
  await createJob(kubectl, { ...job, spec: withoutKeys(specOf(job), "activeDeadlineSeconds") });
  try {
    const pod = await runningPod(kubectl, namespace, name, options);
    const container = templateOf(job).spec?.containers[0]?.name ?? "";
    const source = { name: pod, namespace, container };
    const dump = await describeDump(run, source);
    const ending = endings[dump.database] ?? "sql";
    const file = isDirectory ? join(to, `${dump.repository}.${dump.snapshot.slice(0, 8)}.${ending}`) : to;
    await writeWhole(file, (handle) => download(run, { each, dump, source }, handle));
    printLine(
      `${resolve(file)} has the dump of snapshot ${dump.snapshot.slice(0, 8)}, of ${dump.time} UTC (${amountOf(dump.bytes)})`,
    );
    printLine("  it is not encrypted, so keep it out of Git and of your images");
    printLine(
      `  to load all of it: npx quorum fill ${each.service}/${each.volume} ${shellQuote(resolve(file))} --overwrite --stack STACK`,
    );
    printLine("  to recover one table: docs/apps/dumps.md#recover-one-table");
    return 0;
  } finally {
    // A lost connection must not hide why the download has failed.
    await kubectl.delete("jobs", { name, namespace }, { evenIfInterrupted: true }).catch(() => undefined);
  }
}

/** @throws unless the target is one claim, whose backups are dumps */
function dumpedClaimOf({ backups }: BackupRun): VolumeBackupPlan {
  const [each, other] = backups as [VolumeBackupPlan, ...VolumeBackupPlan[]];
  if (other !== undefined)
    throw new Error(`backup fetch downloads one dump; name one of ${backups.map(nameOf).join(", ")}`);
  if (each.dump !== undefined) return each;
  throw new Error(
    `${nameOf(each)} is backed up as files, so it has no dump; to read them, restore them into another claim: npx quorum backup restore ${nameOf(each)} --into CLAIM`,
  );
}

function refuseExisting(file: string): void {
  if (lstatSync(file, { throwIfNoEntry: false }) !== undefined)
    throw new Error(`${file} already exists and is not overwritten; move it, or name another file with --to`);
}

/** The file is private, and gets its name only once it is whole. */
async function writeWhole(file: string, write: (handle: FileHandle) => Promise<void>): Promise<void> {
  refuseExisting(file);
  const part = `${file}.${process.pid}.part`;
  const handle = await open(part, "wx", 0o600);
  try {
    await write(handle)
      .then(() => handle.sync())
      .finally(() => handle.close());
    refuseExisting(file);
    renameSync(part, file);
  } finally {
    rmSync(part, { force: true });
  }
}

async function describeDump({ kubectl }: BackupRun, source: ContainerName): Promise<StoredDump> {
  const output = await kubectl.exec(source, scriptCommand("describe_dump"));
  const lines = output.trimEnd().split("\n");
  for (const warning of lines.slice(0, -1)) printToStderr(warning);
  return parseJson(lines.at(-1) ?? "", "the description of the dump") as StoredDump;
}

interface Download {
  readonly each: VolumeBackupPlan;
  readonly dump: StoredDump;
  readonly source: ContainerName & { readonly namespace: string; readonly container: string };
}

/** Only the number of bytes counts, as kubectl can succeed after a lost connection. restic verifies what it writes. */
async function download(
  { kubectl, options }: BackupRun,
  { each, dump, source }: Download,
  file: FileHandle,
): Promise<void> {
  if (dump.bytes === 0) return;
  const command = scriptCommand("send_dump", dump.repository, dump.snapshot);
  const child = kubectl.program.start([
    "exec",
    "-n",
    source.namespace,
    source.name,
    "-c",
    source.container,
    "--",
    ...command,
  ]);
  const ended = endOf(child);
  const startedAt = performance.now();
  let [received, receivedAt] = [0, startedAt];
  const state = (): string => `${amountOf(received)} of ${amountOf(dump.bytes)}`;
  const receive = async (): Promise<void> => {
    for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
      await file.appendFile(chunk);
      [received, receivedAt] = [received + chunk.length, performance.now()];
      if (received >= dump.bytes) break;
    }
    if (received === dump.bytes) return;
    child.kill();
    const { code, stderr } = await ended;
    refuseIfInterrupted();
    const reason = code === 0 ? "the connection was closed" : reasonOf({ code: code ?? 128, stderr });
    throw new Error(`the download ended after ${state()} (${reason}), so no file is written; run the command again`);
  };
  const report = async (): Promise<void> => {
    const { timeoutSeconds, hasTimeout = false } = options;
    if (performance.now() - (hasTimeout ? startedAt : receivedAt) > timeoutSeconds * 1000)
      throw new Error(
        `the download has ${hasTimeout ? "not finished after" : "made no progress for"} ${timeoutSeconds} s (${state()}), so no file is written; ${hasTimeout ? "run the command without --timeout" : "check the store, and run the command again"}`,
      );
    printToStderr(`${nameOf(each)}: downloaded ${state()}`);
    await kubectl
      .exec(source, ["touch", "/tmp/wanted"], { signal: AbortSignal.timeout(30_000) })
      .catch(() => undefined);
  };
  await watching(receive(), report).finally(() => child.kill());
}
