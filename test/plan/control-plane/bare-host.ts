import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";

/** The tools that every host has. Nothing else that is installed on this machine is visible. */
const tools = [
  ...["awk", "basename", "bash", "cat", "chmod", "cmp", "cp", "cut", "date", "dirname", "flock", "grep", "head"],
  ...["hostname", "ln", "mkdir", "mv", "rm", "rmdir", "sed", "sha256sum", "sort", "stat", "tail", "touch", "tr"],
];

function pathOf(tool: string): string {
  const directory = (process.env["PATH"] ?? "").split(delimiter).find((one) => existsSync(join(one, tool)));
  if (directory === undefined) throw new Error(`this test needs ${tool} on the PATH`);
  return join(directory, tool);
}

/** The state that a fake etcd reports. */
export interface EtcdState {
  /** Voting members, by the last octet of their address. */
  readonly voters: readonly number[];
  /** The members that serve a linearizable read. @default all */
  readonly answering?: readonly number[];
  /** Active alarm, such as `memberID:2 alarm:CORRUPT`. */
  readonly alarm?: string;
}

const clientUrl = (member: number) => `https://192.0.2.${member}:2379`;

/** A shell script that replaces etcdctl, with its output format. The first voter is the host's own member. */
export function etcdctl({ voters, answering = voters, alarm }: EtcdState): string {
  const line = (id: number) => `${id}f, started, h${id}, https://192.0.2.${id}:2380, ${clientUrl(id)}, false`;
  const [own = 0] = voters;
  const urls = [...answering.map(clientUrl), ...(answering.includes(own) ? ["https://127.0.0.1:2379"] : [])];
  const status = { header: { member_id: own, revision: 41 }, ...(alarm && { errors: [`${alarm} `] }) };
  const quorum = answering.length > voters.length / 2;
  return `case "$*" in
  *"member list"*) ${quorum ? `printf '%s\\n' ${voters.map((id) => `'${line(id)}'`).join(" ")}` : "exit 1"} ;;
  *"endpoint status"*) echo '${JSON.stringify([{ Status: status }])}' ;;
  *"alarm list"*) echo '${alarm ?? ""}' ;;
  *kubeadm-config*) echo /registry/configmaps/kube-system/kubeadm-config ;;
  *"endpoint health"*|*"get health"*)
    # What etcdctl calls health no member has while there is any alarm.
    case "$*" in *"endpoint health"*) [ ${alarm === undefined ? "1" : "0"} = 1 ] || exit 1 ;; esac
    case "$* " in ${urls.map((url) => `*"${url} "*) ;;`).join(" ")} *) exit 1 ;; esac ;;
esac`;
}

/** A host simulated by a directory. Its scripts run as over SSH, from a shell's standard input. */
export class BareHost {
  readonly root = mkdtempSync(join(tmpdir(), "bare-host-"));

  constructor() {
    mkdirSync(join(this.root, "bin"));
    for (const tool of tools) symlinkSync(pathOf(tool), join(this.root, "bin", tool));
    this.program("sleep", "");
    this.program("sync", "");
  }

  program(name: string, body: string): void {
    const path = join(this.root, "bin", name);
    rmSync(path, { force: true });
    writeFileSync(path, `#!${pathOf("bash")}\n${body}\n`);
    chmodSync(path, 0o755);
  }

  /** A fake containerd client, with an etcd in a container. Like the real one, it consumes all its input. */
  containers(etcd: EtcdState | undefined): void {
    this.program(
      "ctr",
      `case "$*" in
*"tasks exec"*|*" run "*) cat >/dev/null ;;
esac
case "$*" in
*"containers ls"*|*"tasks ls"*) ${etcd === undefined ? "true" : "echo etcd-1"} ;;
*"images ls"*) echo registry.k8s.io/etcd:3.7.0-0 ;;
*" etcdutl "*) echo '{"revision":17}' ;;
*) ${etcd === undefined ? "exit 1" : etcdctl(etcd)} ;;
esac`,
    );
    this.program("kubeadm", "echo registry.k8s.io/etcd:3.7.0-0");
  }

  run(script: string): { readonly code: number | null; readonly stdout: string; readonly stderr: string } {
    const input = script.replaceAll(/(?<![A-Za-z0-9_.}/-])\/(etc|var|run|proc)\//g, `${this.root}/$1/`);
    const env = { PATH: join(this.root, "bin") };
    const { status, stdout, stderr } = spawnSync(pathOf("bash"), ["-s"], { input, env, encoding: "utf8" });
    return { code: status, stdout, stderr: stderr.replaceAll(this.root, "") };
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  read(path: string): string {
    return readFileSync(join(this.root, path), "utf8");
  }

  has(path: string): boolean {
    return existsSync(join(this.root, path));
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }
}
