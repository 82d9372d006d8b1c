import { isIPv6 } from "node:net";
import type { HostAddress } from "../../engine/hosts/ssh.ts";
import { lastLines, runProcess } from "../../system/process.ts";

const destination = /^(?:ssh:\/\/)?(?:(\w[\w.-]*)@)?\[?(\w[\w.+/-]*)\]?(?::([1-9]\d{0,4}))?$/;

/** The connection that `ssh` would open for a value of `--host`. */
export interface SshTarget {
  /** The name as it was typed, which selects the entries of the user's configuration. */
  readonly alias: string;
  /** What it stands for, as colleagues do not have those entries. It has a bastion if there is one plain jump host. */
  readonly login: HostAddress;
  /** Whether it has a ProxyJump or a ProxyCommand. */
  readonly isProxied: boolean;
}

/** @throws if the value is no destination */
export async function sshTarget(typed: string): Promise<SshTarget> {
  const refusal = (reason: string): Error => new Error(`--host is "${typed}", but ${reason}`);
  const resolve = async (text: string, isBastion: boolean): Promise<SshTarget | undefined> => {
    const [, user, alias, port] = destination.exec(text) ?? [];
    if (alias === undefined || Number(port) > 65_535) return undefined;
    const flags = [...(user === undefined ? [] : ["-l", user]), ...(port === undefined ? [] : ["-p", port])];
    const { code, stdout, stderr } = await runProcess("ssh", ["-G", ...flags, "--", alias], { input: "" });
    if (code !== 0) throw refusal(`ssh cannot read its configuration: ${lastLines(stderr, 1).join("")}`);
    const setting = (key: string): string | undefined => new RegExp(`^${key} (.+)`, "m").exec(stdout)?.[1];
    const [host = alias, jump] = [setting("hostname"), setting("proxyjump")];
    const hop = jump === undefined || isBastion ? undefined : await resolve(jump, true);
    const bastion = hop?.isProxied === false && !isIPv6(hop.login.host) ? hop.login : undefined;
    const login = { host, port: Number(setting("port")), user: setting("user") ?? "root", ...(bastion && { bastion }) };
    return { alias, login, isProxied: (jump ?? setting("proxycommand")) !== undefined };
  };
  const target = await resolve(typed, false);
  if (target !== undefined) return target;
  throw refusal(
    "it must be [USER@]HOST[:PORT], with an IPv4 address, a DNS name or an SSH alias, such as debian@203.0.113.11",
  );
}
