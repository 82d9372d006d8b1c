import type { HostAddress, Ssh } from "../../engine/hosts/ssh.ts";
import { lines, shellText } from "../../plan/util/index.ts";
import { runOn } from "./run-operation.ts";

/** What a machine reports about itself. */
export interface HostDescription {
  readonly size: { readonly cpus: number; readonly memoryMiB: number; readonly diskGiB: number } | undefined;
  /** The output of `uname -m`. */
  readonly machine: string;
  /** The IPv4 addresses of its interfaces. That of the default route is first. */
  readonly addresses: readonly string[];
  readonly hostKey: string | undefined;
}

/** Logs in to a machine, and changes nothing there. @throws SshLoginError */
export async function describeHost(ssh: Ssh, address: HostAddress): Promise<HostDescription> {
  const { stdout } = await runOn(ssh, address, lines(shellText("hosts/describe.sh")));
  const valuesOf = (name: string): string[] => stdout.match(new RegExp(`(?<=^${name} ).+`, "gm")) ?? [];
  const [, cpus, memoryKiB = 0, diskKiB = 0] = /^size (\d+) (\d+) (\d+)$/m.exec(stdout)?.map(Number) ?? [];
  return {
    size:
      cpus === undefined ? undefined : { cpus, memoryMiB: Math.floor(memoryKiB / 1024), diskGiB: diskKiB / 2 ** 20 },
    machine: valuesOf("machine")[0] ?? "unknown",
    addresses: valuesOf("address"),
    hostKey: valuesOf("key")[0],
  };
}
