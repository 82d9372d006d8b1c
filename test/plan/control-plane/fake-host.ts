import { execFileSync } from "node:child_process";
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { kernelSettings } from "../../../src/plan/control-plane/hardening/kubelet-config.ts";

/**
 * A host simulated by a directory: a script's absolute paths are redirected into it, and every program that would
 * change a machine is a fake that records its calls.
 */
export class FakeHost {
  readonly root = mkdtempSync(join(tmpdir(), "host-"));

  constructor() {
    mkdirSync(join(this.root, "bin"));
    this.program("id", "echo 0");
    this.program("kubelet", 'echo "Kubernetes v1.37.2"');
    this.program("ip", "");
    this.program("iptables", '[ $# -lt 4 ] || [ "$4" != -C ]');
    this.program("modprobe", "");
    this.program("setsid", "");
    this.program("sleep", "");
    this.program("systemctl", "");
    this.program("timeout", "exit 1");
    this.program("kubectl", "");
    this.program("runc", "echo runc version 1.3.3");
    this.containerd("github.com/containerd/containerd/v2 v2.1.4 75cb2b7193e4e490e9fbdc236c0e811ccaba3376", true);
    this.write("proc/mounts", "cgroup2 /sys/fs/cgroup cgroup2 rw,nosuid,nodev,noexec,relatime 0 0\n");
    this.write("proc/swaps", "Filename Type Size Used Priority\n");
    this.kubeadm();
    this.write("proc/meminfo", "MemTotal:        8388608 kB\n");
    for (const [name, value] of Object.entries(kernelSettings))
      this.write(`proc/sys/${name.replaceAll(".", "/")}`, value);
  }

  /** @param words its version output */
  containerd(words: string, systemdCgroup = false): void {
    const options = `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]`;
    const dump = `echo '${options}'; echo '            SystemdCgroup = ${systemdCgroup}'`;
    this.program("containerd", `case "$*" in --version) echo 'containerd ${words}' ;; "config dump") ${dump} ;; esac`);
  }

  /** A fake kubeadm that writes the same files as the real one, and can be configured to fail or do something else. */
  kubeadm(told = "", does = "exit 1"): void {
    this.program(
      "kubeadm",
      [
        'case "$*" in',
        '  "version -o short") echo v1.37.2 ;;',
        told === "" ? "" : `  ${told}) ${does} ;;`,
        `  "init phase certs all"*) dir=$(sed -n 's/^certificatesDir: //p' "$6"); mkdir -p "$dir/etcd"; for f in ca.crt ca.key sa.key sa.pub front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key; do [ -e "$dir/$f" ] || echo "made $f" > "$dir/$f"; done ;;`,
        `  "init phase certs apiserver"*) ;;`,
        `  "init --config"*) echo admin > ${this.root}/etc/kubernetes/admin.conf ;;`,
        '  "kubeconfig user"*) echo "bootstrap kubeconfig" ;;',
        "esac",
      ]
        .filter((line) => line !== "")
        .join("\n"),
    );
  }

  program(name: string, body: string): void {
    const path = join(this.root, "bin", name);
    writeFileSync(path, `#!/bin/sh\necho "${name} $*" >> ${this.root}/calls\n${body}\n`);
    chmodSync(path, 0o755);
  }

  run(script: string, stdin = ""): string {
    const moved = script.replaceAll(/(?<![A-Za-z0-9_.}/-])\/(etc|var|run|proc)\//g, `${this.root}/$1/`);
    // From a file: a script that ends without reading it would break a pipe.
    writeFileSync(join(this.root, "stdin"), stdin);
    const input = openSync(join(this.root, "stdin"), "r");
    try {
      return execFileSync("sh", ["-c", moved.replace("[ -S ", "[ -e ")], {
        encoding: "utf8",
        stdio: [input, "pipe", "pipe"],
        env: { PATH: `${this.root}/bin:${process.env["PATH"] ?? ""}` },
      });
    } finally {
      closeSync(input);
    }
  }

  /** The error message of a script that fails; empty if it succeeds. */
  refusal(script: string): string {
    try {
      this.run(script);
      return "";
    } catch (error) {
      return String((error as { stderr: string }).stderr)
        .trim()
        .replaceAll(this.root, "");
    }
  }

  write(path: string, text: string): void {
    mkdirSync(join(this.root, path, ".."), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  read(path: string): string {
    return readFileSync(join(this.root, path), "utf8");
  }

  has(path: string): boolean {
    return existsSync(join(this.root, path));
  }

  calls(start = ""): string[] {
    if (!this.has("calls")) return [];
    const calls = this.read("calls").trim().replaceAll(`${this.root}/`, "/").split("\n");
    rmSync(join(this.root, "calls"));
    return calls.filter((call) => call.startsWith(start));
  }
}
