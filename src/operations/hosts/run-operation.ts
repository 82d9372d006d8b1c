import { resolve } from "node:path";
import {
  findingsScript,
  type HostFindings,
  type Operation,
  parseFindings,
  healthOf,
  unreachableHost,
} from "../../plan/control-plane/members/index.ts";
import { hasRestarted } from "../../plan/control-plane/operations/index.ts";
import { fromHome } from "../../config/home-path.ts";
import { sshKeyFile } from "../../local/hosts.ts";
import type { Config } from "../../config/parse.ts";
import { openSshKey } from "../../config/private-key.ts";
import { type HostAddress, HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import type { Workspace } from "../../system/files.ts";
import { sendFile } from "../../engine/hosts/host-files.ts";
import { Interrupted } from "../../system/errors.ts";
import { lastLines, pause, type ProcessResult } from "../../system/process.ts";
import { readTextFile } from "../../config/text-file.ts";

type Kubeadm = Extract<Config["controlPlane"], { mode: "kubeadm" }>;

export interface OperationSettings {
  readonly workspace: Workspace;
  readonly controlPlane: Kubeadm;
  readonly log: (line: string) => void;
  /** SSH addresses of hosts that the stack's file does not have. @default none */
  readonly others?: ReadonlyMap<string, string> | undefined;
}

const marker = "quorum-operation";

/**
 * Runs an operation step by step, only over SSH. Steps are idempotent, so an interrupted run can be restarted from the beginning.
 *
 * @returns whether all steps had to run; false if a step found nothing left to do
 * @throws with the step, its host and its last log lines
 */
export async function runOperation(operation: Operation, settings: OperationSettings): Promise<boolean> {
  const { workspace, log } = settings;
  const at = (name: string) => {
    const other = settings.others?.get(name);
    return other === undefined ? addressOf(settings.controlPlane, name) : addressAt(settings.controlPlane, other);
  };
  using ssh = new Ssh(workspace);
  for (const [index, { host, what, script, file, restarts }] of operation.steps.entries()) {
    log(`${index + 1}/${operation.steps.length} ${host}: ${what} …`);
    if (file !== undefined) {
      const { from } = file;
      const source = "file" in from ? from : { address: at(from.host), path: from.path };
      await sendFile(ssh, source, at(host), file.to);
    }
    const { code, stdout, stderr } = await runOn(ssh, at(host), script);
    if (code !== 0) {
      throw new Error(
        `step ${index + 1} (${what}) failed on ${host} with exit code ${code}; fix the cause and run the same command again:\n${lastLines(stderr, 20).join("\n")}`,
      );
    }
    if (restarts === true) {
      if (settings.controlPlane.local) await restartLocal(settings.controlPlane, host);
      await waitForRestart(ssh, at(host), host);
    }
    const health = healthLine(stdout);
    if (health !== undefined) log(`  ${health}`);
    if (/^done$/m.test(stdout)) {
      for (const line of lastLines(stderr, 3)) log(`  ${line}`);
      return false;
    }
  }
  return true;
}

/** Seconds that a host gets to restart: servers check their memory first. */
const restartSeconds = 900;

async function restartLocal({ hosts, network }: Kubeadm, name: string): Promise<void> {
  const { restartLocalHost } = await import("../../local/cluster.ts");
  const all = Object.entries(hosts).map(([host, { address }]) => ({ name: host, address }));
  await restartLocalHost(name, { hosts: all, serviceSubnet: network.serviceSubnet });
}

async function waitForRestart(ssh: Ssh, address: HostAddress, host: string): Promise<void> {
  const end = Date.now() + restartSeconds * 1000;
  while (Date.now() < end) {
    await pause(2000);
    try {
      const { code } = await runOn(ssh, address, `${hasRestarted}\n`, AbortSignal.timeout(20_000));
      if (code === 0) return;
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      // The host is down, or still booting.
    }
  }
  throw new Error(
    `${host} is not accessible ${restartSeconds / 60} min after its restart; check its console, and run the same command again`,
  );
}

/**
 * Wraps a script so that the host's shell reads all of it before running it: otherwise a command that reads standard input would consume
 * the rest of the script, which would silently be skipped.
 */
export function wholeScript(script: string): string {
  return `echo ${marker}\nbash -s <<'QUORUM_OPERATION'\n{\n${script}} </dev/null\nQUORUM_OPERATION\n`;
}

/** Runs an operation's script on a host; the signal aborts it. */
export function runOn(ssh: Ssh, address: HostAddress, script: string, signal?: AbortSignal): Promise<ProcessResult> {
  return ssh.run(address, wholeScript(script), marker, { signal });
}

/** Findings about each host, collected in parallel; for a host that denies the login, the reason. */
export async function queryHosts(
  hosts: readonly string[],
  { workspace, controlPlane }: OperationSettings,
): Promise<HostFindings[]> {
  using ssh = new Ssh(workspace);
  return await Promise.all(
    hosts.map(async (host) => {
      try {
        const { stdout } = await runOn(ssh, addressOf(controlPlane, host), findingsScript(host));
        return parseFindings(host, stdout);
      } catch (error) {
        if (error instanceof HostUnreachable) return unreachableHost(host, error.message);
        throw error;
      }
    }),
  );
}

/** A line that describes etcd's state after a step, if the step reported it. */
export function healthLine(output: string): string | undefined {
  if (/^standing unknown$/m.test(output))
    return "etcd does not list its members now, so the number of healthy ones is unknown";
  const counts = /^standing (?<voters>\d+) (?<alive>\d+)$/m.exec(output)?.groups;
  if (counts === undefined) return undefined;
  const [voters, alive] = [Number(counts["voters"]), Number(counts["alive"])];
  const { quorum, tolerance } = healthOf(voters, alive);
  const spare = tolerance < 0 ? "the quorum is lost" : `${tolerance} can fail`;
  return `${alive} of ${voters} etcd members are healthy, quorum is ${quorum}: ${spare}`;
}

/** SSH connection settings of a stack's host. */
export function addressOf(controlPlane: Kubeadm, name: string): HostAddress {
  const host = controlPlane.hosts[name];
  if (host === undefined) throw new Error(`the plan names host "${name}", which the configuration does not have`);
  return { ...addressAt(controlPlane, host.sshAddress ?? host.address), hostKey: host.hostKey };
}

/** SSH connection settings for an address, which need not be in the stack file. */
export function addressAt({ ssh }: Pick<Kubeadm, "ssh">, host: string): HostAddress {
  const { user, port, bastion } = ssh;
  return {
    host,
    port,
    user,
    privateKey: ssh.agent === true ? undefined : privateKeyOf(ssh),
    bastion: bastion && { ...bastion, user: bastion.user ?? user },
  };
}

export function privateKeyOf({ privateKey, privateKeyFile }: Kubeadm["ssh"]): string {
  if (privateKey !== undefined) return openSshKey(privateKey, "quorum:controlPlane.ssh.privateKey");
  const key = "quorum:controlPlane.ssh.privateKeyFile";
  const file = resolve(fromHome(privateKeyFile ?? ""));
  let text: string;
  try {
    text = readTextFile(file);
  } catch (cause) {
    const fix = file === sshKeyFile ? "it comes with the local hosts: npx quorum start creates them" : "correct it";
    throw new HostUnreachable(`${key} is "${file}", which cannot be read; ${fix}`, { cause });
  }
  return openSshKey(text, key);
}
