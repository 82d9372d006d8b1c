import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { type HostFindings, unreachableHost, wrongClocks } from "../../plan/control-plane/members/index.ts";
import {
  joinedOperation,
  machinesOf,
  membersOf,
  repairOperation,
  repairProblems,
  recoverOperation,
  recoverProblems,
  type RecoverySource,
  sourceProblems,
  survivorOf,
} from "../../plan/control-plane/operations/index.ts";
import { list, type Problem, problemAt, refuse } from "../../plan/util/index.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { copyBinaries } from "../hosts/prepare-hosts.ts";
import { queryHosts, runOperation } from "../hosts/run-operation.ts";
import { forgetHostKey } from "../../system/host-keys.ts";
import { readSnapshotFile } from "../backup/snapshot-file.ts";
import { runProcess } from "../../system/process.ts";
import { printLine } from "../../system/output.ts";
import { executeOperation, type OperationContext } from "./operation-context.ts";
import { deployRunningApp } from "./keep-app.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { restoreLostVolumes } from "./restore-lost.ts";

type RecoverContext = OperationContext<{
  readonly member?: string | undefined;
  readonly from?: string | undefined;
  readonly key?: string | undefined;
  readonly dead: readonly string[];
}>;

/** `control-plane recover`: restores a lost quorum, or with `--member` a single member whose host is up. */
export async function recover(context: RecoverContext): Promise<void> {
  const { member, from, key, dead } = context.options;
  if (member !== undefined && (from !== undefined || key !== undefined))
    throw new Error("--from and --key are not supported with --member, which copies the data from the other members");
  if (key !== undefined && (from === undefined || from === "survivor"))
    throw new Error("--key decrypts an archive, but --from is not set; set both or neither");
  const { plan, settings } = context;
  const machines = [...plan.hosts.filter(({ role }) => role === "control-plane"), ...plan.etcdHosts];
  const names = machines.map(({ name }) => name);
  refuse(
    "the recovery",
    unknownHosts(
      dead,
      machinesOf(plan).map(({ name }) => name),
    ),
  );
  if (!context.options.show)
    for (const host of machinesOf(plan))
      if (dead.includes(host.name))
        forgetHostKey(workspace, host.sshAddress ?? host.address, settings.controlPlane.ssh.port);
  const result = await queryHosts(names, settings);
  const findings = result.map((found) => (dead.includes(found.host) ? asDead(found, plan.first.name) : found));
  refuse("the recovery", clockProblems(findings));
  if (member === undefined) await recoverQuorum(context, findings);
  else await repairMember(context, member, findings);
}

/** A host that is declared lost counts as having no cluster data, regardless of which machine has its address. */
function asDead(found: HostFindings, first: string): HostFindings {
  // A healthy etcd is never overwritten. An earlier run may have restored it, and it has the writes since then.
  if (found.unreachable !== undefined || (found.host === first && found.etcd === "answers")) return found;
  const unreachable = unreachableHost(found.host, "its machine is new (--dead)");
  return found.host === first
    ? { ...found, etcd: "off", data: found.recovery === undefined ? "none" : found.data }
    : unreachable;
}

function unknownHosts(dead: readonly string[], names: readonly string[]): Problem[] {
  return dead
    .filter((name) => !names.includes(name))
    .map((name) =>
      problemAt("--dead", {
        rule: `names "${name}", but it must be a host of the stack`,
        fix: `use ${list(names, "or")}`,
      }),
    );
}

function clockProblems(findings: readonly HostFindings[]): Problem[] {
  return wrongClocks(findings, Date.now() / 1000).map(({ host, seconds }) =>
    problemAt(`quorum:controlPlane.hosts.${host}`, {
      rule: `has a clock that is ${Math.abs(seconds)} s ${seconds > 0 ? "fast" : "slow"} against this machine's, which alone makes certificates and elections fail`,
      fix: "correct it (chronyc makestep, or timedatectl) and check whether etcd recovers",
    }),
  );
}

async function repairMember(context: RecoverContext, name: string, findings: readonly HostFindings[]): Promise<void> {
  const { plan } = context;
  refuse("the recovery", repairProblems(plan, name, findings));
  const host = plan.hosts.find((each) => each.name === name);
  const helper = plan.hosts.find(
    (each) => each !== host && findings.some((found) => found.host === each.name && found.etcd === "answers"),
  );
  if (host === undefined || helper === undefined) return;
  if (await executeOperation(repairOperation(plan, host, helper, stamp()), context))
    printLine(`the member of ${name} is a voter again`);
}

async function recoverQuorum(context: RecoverContext, findings: readonly HostFindings[]): Promise<void> {
  const { plan, options, steps } = context;
  const lead = findings.find(({ host }) => host === plan.first.name);
  const hasQuorum = membersOf(findings, plan.members).some(({ etcd }) => etcd === "answers");
  if (hasQuorum && lead?.joining === true && lead.recovery === undefined) {
    printLine(
      "the data is already restored by an earlier run, so this one restores nothing; only the other hosts are left to join",
    );
    if (!options.show) await joinOtherHosts(context);
    return;
  }
  const from = options.from === undefined || options.from === "survivor" ? options.from : "snapshot";
  refuse("the recovery", recoverProblems(steps, findings, from));
  if (!options.show) await copyBinaries(context.settings, { hosts: [plan.first], etcdHosts: [] });
  const isRestored = await inTemporaryDirectory(join(tmpdir(), "quorum-recover-"), async (directory) => {
    const started = lead?.recovery;
    // Several hosts restore sequentially, so one restored host does not mean that all are.
    const source =
      started?.restored === true && plan.etcdMode === "stacked"
        ? undefined
        : await sourceOf(context, findings, directory);
    refuse("the recovery", source === undefined ? [] : sourceProblems(steps, findings, source));
    const recovery = { context: steps, findings, id: started?.id ?? stamp(), source };
    return executeOperation(recoverOperation(recovery), context);
  });
  if (isRestored) await joinOtherHosts(context);
  else if (options.show) printLine("the app stays at the last release in the restored data; nothing is built");
}

/** The other control plane hosts join through a deployment, once all machines are available. */
async function joinOtherHosts(context: RecoverContext): Promise<void> {
  const { plan, settings, options } = context;
  const found = await queryHosts(
    plan.hosts.map(({ name }) => name),
    settings,
  );
  const missing = found.filter(({ unreachable }) => unreachable !== undefined);
  for (const { host, unreachable } of missing) printLine(`${host}: ${unreachable}`);
  if (missing.length > 0) {
    const names = missing.map(({ host }) => host);
    printLine(
      `etcd is restored${plan.etcdMode === "stacked" ? " with 1 of 1 member, which must not fail" : ""}; start machines for ${list(names)}, or remove them from quorum:controlPlane.hosts, and finish with \`npx quorum control-plane recover --stack ${options.stack}\`; add \`--dead ${[...new Set([...options.dead, ...names])].join()}\` for new machines`,
    );
    return;
  }
  printLine("etcd is restored; deploying the stack, which lets the other hosts join");
  const { dead } = options;
  const command = ["recover", ...(dead.length === 0 ? [] : ["--dead", dead.join()])];
  await deployRunningApp(context, {
    beforePlan: (run) => restoreLostVolumes(context, run, { hosts: dead, command }),
  });
  // Until now, the same command continues with the deployment, as its errors advise.
  await runOperation(joinedOperation(plan), settings);
}

async function sourceOf(
  context: RecoverContext,
  findings: readonly HostFindings[],
  directory: string,
): Promise<RecoverySource> {
  const { plan, settings, options } = context;
  const { from } = options;
  if (from === undefined || from === "survivor") {
    const members = membersOf(findings, plan.members);
    const survivor = survivorOf(
      members,
      findings.find(({ host }) => host === plan.first.name),
    );
    if (survivor === undefined) throw new Error("no host has etcd data; use a snapshot: --from FILE");
    return { kind: "survivor", host: survivor.host, revision: survivor.revision };
  }
  const archive = /\.tar(\.age)?$/.test(from);
  const opened = archive ? await openKept(from, options.key, directory) : undefined;
  const file = opened?.snapshot ?? from;
  const { summed, clusters } = await readSnapshotFile(file);
  const known = [...clusters, ...(opened === undefined ? [] : [opened.cluster])];
  const { clusterName } = settings.controlPlane;
  const last = known.at(-1);
  if (last !== undefined && !known.includes(clusterName))
    throw new Error(
      `--from is "${from}", but that is a snapshot of cluster ${list([...new Set(known)], "or")}, and quorum:controlPlane.clusterName is ${clusterName}; use one of this cluster`,
    );
  return {
    kind: "snapshot",
    file,
    shown: opened?.shown ?? basename(from),
    summed,
    kept: opened?.kept,
    kubernetesVersion: opened?.kubernetesVersion,
  };
}

interface OpenedArchive {
  readonly cluster: string;
  readonly snapshot: string;
  readonly kept: string;
  readonly shown: string;
  readonly kubernetesVersion: string;
}

/** Opens an EtcdBackup archive, only on this machine. */
async function openKept(file: string, key: string | undefined, directory: string): Promise<OpenedArchive> {
  const { openArchive } = await import("../backup/etcd-archive.ts");
  const { cluster, time, snapshot, kubernetesVersion } = await openArchive(file, key, directory);
  const kept = join(directory, "kept.tar");
  const { code, stderr } = await runProcess("tar", ["-C", join(directory, "kubernetes"), "-cf", kept, "."]);
  if (code !== 0) throw new Error(`the files of the snapshot's archive could not be packed: ${stderr.trim()}`);
  return {
    cluster,
    snapshot: join(directory, "snapshot.db"),
    kept,
    shown: `the snapshot of ${time}, revision ${snapshot.revision}, with its CAs`,
    kubernetesVersion: kubernetesVersion.replace(/^v/, ""),
  };
}

/** A timestamp such as `2026-11-23T06-37-03Z`, used as an operation's ID. */
function stamp(): string {
  return new Date()
    .toISOString()
    .replace(/\.\d+Z$/, "Z")
    .replaceAll(":", "-");
}
