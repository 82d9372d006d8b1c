import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { makeIdentity } from "../../../components/programs/etcd-care/age.mjs";
import { drill } from "../../../components/programs/etcd-care/drill.mjs";
import type { EtcdPrograms } from "../../../components/programs/etcd-care/etcd.mjs";
import { etcdJobNames, etcdJobsOf, type EtcdJobName } from "../../plan/control-plane/etcd-jobs/index.ts";
import type { Config } from "../../config/parse.ts";
import { findProgram } from "../../local/packages.ts";
import { binaryPath } from "../../local/toolchain/index.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { archiveSource, describedFile, openArchive, refuseDamaged } from "./etcd-archive.ts";
import { runningPod, waitForJob } from "../jobs/job-end.ts";
import { printJson, printLine, printToStderr } from "../../system/output.ts";
import { jobFromCronJob } from "../jobs/job-runs.ts";
import { requestAnnotation, requestOf, uniqueName } from "./volume-jobs.ts";
import type { StackArguments } from "../stack/run.ts";
import { isActive, runsOf, titleOf } from "../jobs/live-runs.ts";
import { removeIfStuck } from "./start-task.ts";

/** Context of the etcd backup commands. */
export interface EtcdBackupRun {
  readonly config: Config;
  readonly kubectl: Kubectl;
  readonly options: Pick<StackArguments, "timeoutSeconds" | "hasTimeout"> & { readonly json: boolean };
}

/** Generates a key pair: writes the private key to a file, and the public key to standard output. */
export function keygen(file: string): number {
  if (existsSync(file))
    throw new Error(`${file} already exists, and may be the only key for archives; use another file`);
  const { recipient, identity } = makeIdentity();
  writeFileSync(file, `# public key: ${recipient}\n${identity}\n`, { mode: 0o600, flag: "wx" });
  printLine(recipient);
  printLine(
    `add it to quorum:controlPlane.etcd.backup.recipients; store ${file} outside the cluster, in more than one place`,
  );
  return 0;
}

/** Opens an archive on this machine. */
export async function open(archive: string, key: string | undefined, to: string | undefined): Promise<number> {
  if (to === undefined) throw new Error("backup open needs --to DIR, a directory for the archive's files");
  const { cluster, time, snapshot } = await openArchive(archive, key, to);
  printLine(
    `${to} has snapshot.db and kubernetes/ of ${cluster}, of ${time}: revision ${snapshot.revision}, ${snapshot.keys} keys`,
  );
  return 0;
}

/** Verifies on this machine that the environment's key decrypts an archive, and that a cluster can be restored from it. */
export async function drillLocally(archive: string, key: string | undefined): Promise<number> {
  return inTemporaryDirectory(join(tmpdir(), "quorum-drill-"), async (work) => {
    const source = archiveSource(archive, key);
    const { snapshot, time } = await drill({ source, programs: localEtcdPrograms(), work });
    printLine(`the drill succeeded: ${snapshot.keys} keys at revision ${snapshot.revision}, of ${time}`);
    return 0;
  });
}

/** etcd's binaries on this machine: from PATH, or else those built for the local cluster. */
function localEtcdPrograms(): EtcdPrograms {
  const find = (name: "etcd" | "etcdctl" | "etcdutl") => {
    const built = binaryPath("etcd", name);
    const found = findProgram(name) ?? (existsSync(built) ? built : undefined);
    if (found === undefined) throw new Error(`${name} is not on this machine; install etcd of the cluster's version`);
    return found;
  };
  return { etcd: find("etcd"), etcdctl: find("etcdctl"), etcdutl: find("etcdutl") };
}

/** Runs a maintenance task immediately, and prints its log. */
export async function runTask(run: EtcdBackupRun, task: EtcdJobName): Promise<number> {
  return report(run, await startJob(run, task, []));
}

/** Lists the archives in the store. */
export async function listArchives(run: EtcdBackupRun): Promise<number> {
  const job = await startJob(run, "backup", ["list"]);
  if (!run.options.json) return report(run, job);
  const { succeeded, lines } = await waitForJob(run.kubectl, job, run.options);
  if (!succeeded) throw new Error(`the archives in the store could not be listed:\n${lines.join("\n")}`);
  printJson(lines.flatMap(archiveOf));
  return 0;
}

/** Reads a line of the Job's list, which all releases print in this form. */
function archiveOf(line: string): object[] {
  const [, name, time, revision, keys, bytes, host] =
    /^(\S+) {2}of (\S+) {2}revision (\d+) {2}(\d+) keys {2}(\d+) bytes {2}by (\S+)$/.exec(line) ?? [];
  return name === undefined
    ? []
    : [{ name, time, revision: Number(revision), keys: Number(keys), bytes: Number(bytes), host }];
}

async function report({ kubectl, options }: EtcdBackupRun, job: KubeObject): Promise<number> {
  const { succeeded, lines } = await waitForJob(kubectl, job, { ...options, log: printToStderr });
  for (const line of lines) printLine(line);
  if (!succeeded) printLine(`Job ${job.metadata.namespace ?? ""}/${job.metadata.name} failed`);
  return succeeded ? 0 : 1;
}

/** Downloads an archive and its description from the store. @param name undefined for the latest */
export async function fetchArchive(
  run: EtcdBackupRun,
  name: string | undefined,
  to: string | undefined,
): Promise<number> {
  if (to === undefined) throw new Error("backup fetch needs --to DIR, a directory for the archive");
  const { kubectl, options } = run;
  const archive = name ?? (await newest(run));
  const job = await startJob(run, "backup", ["hold"]);
  const { namespace = "default", name: jobName } = job.metadata;
  try {
    const pod = await runningPod(kubectl, namespace, jobName, options);
    mkdirSync(to, { recursive: true });
    for (const file of [`${archive}.json`, archive]) {
      const target = join(to, file);
      const cat = ["node", "/opt/etcd-care/backup.mjs", "cat", file];
      await kubectl.program.save(
        ["exec", "-n", namespace, pod, "-c", etcdJobNames.backup, "--", ...cat],
        `${target}.part`,
      );
      if (file === archive) await refuseDamaged(`${target}.part`, describedFile(target));
      renameSync(`${target}.part`, target);
    }
    printLine(resolve(to, archive));
    return 0;
  } finally {
    await kubectl.delete("jobs", { name: jobName, namespace });
  }
}

async function newest(run: EtcdBackupRun): Promise<string> {
  const { lines } = await waitForJob(run.kubectl, await startJob(run, "backup", ["list"]), run.options);
  const [first = ""] = lines;
  const name = /^\S+\.tar(\.age)?(?= )/.exec(first)?.[0];
  if (name === undefined) throw new Error(first === "" ? "the archives in the store could not be listed" : first);
  return name;
}

/** Starts a Job from a task's CronJob, optionally with other arguments. Without any, it follows an active Job of the same command. */
async function startJob(
  { config, kubectl }: EtcdBackupRun,
  task: EtcdJobName,
  args: readonly string[],
): Promise<KubeObject> {
  const cronJob = etcdJobNames[task];
  const namespace = config.namespaces.agents;
  if (etcdJobsOf(config.controlPlane)[task] === undefined)
    throw new Error(`this stack has no ${cronJob}; set quorum:controlPlane.etcd.${task}`);
  const found = await getOne(kubectl, "cronjobs", namespace, cronJob);
  if (found === undefined)
    throw new Error(`CronJob ${namespace}/${cronJob} does not exist in the cluster; create it with npx quorum up`);
  const request = JSON.stringify({ task, args });
  const active = args.length > 0 ? [] : (await runsOf(kubectl, namespace, cronJob)).filter(isActive);
  const same = active.find((other) => requestOf(other) === request);
  if (same !== undefined && !(await removeIfStuck(kubectl, same, { log: printToStderr }))) {
    printToStderr(`following Job ${titleOf(same)}, which is already running`);
    return same;
  }
  const metadata = { name: uniqueName(cronJob), annotations: { [requestAnnotation]: request } };
  const job = jobFromCronJob(found, metadata, (spec) => ({
    ...spec,
    containers: spec.containers.map((each) => ({ ...each, command: [...(each.command ?? []), ...args] })),
  }));
  await kubectl.create(job);
  return job;
}
