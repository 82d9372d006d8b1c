import type { HostAddress } from "../../engine/hosts/ssh.ts";
import { lastLines, runProcess } from "../../system/process.ts";

const destination = /^(?:ssh:\/\/)?(?:([a-z_][a-z0-9_-]*)@)?\[?(\w[\w.-]*)\]?(?::([1-9]\d{0,4}))?$/;

/**
 * The connection that `ssh` would open for a value of `--host`. An alias is replaced with what it stands for, as colleagues do not have it.
 *
 * @throws if the value is no destination, or a stack file cannot express its settings
 */
export async function sshTarget(typed: string): Promise<HostAddress> {
  const refusal = (reason: string): Error => new Error(`--host is "${typed}", but ${reason}`);
  const resolve = async (text: string, isBastion: boolean): Promise<HostAddress> => {
    const [, user, name, port] = destination.exec(text) ?? [];
    if (name === undefined || Number(port) > 65_535)
      throw refusal(
        `${isBastion ? "its ProxyJump" : "it"} must be [USER@]HOST[:PORT], with an IPv4 address, a DNS name or an SSH alias, such as debian@203.0.113.11`,
      );
    const flags = [...(user === undefined ? [] : ["-l", user]), ...(port === undefined ? [] : ["-p", port])];
    const { code, stdout, stderr } = await runProcess("ssh", ["-G", ...flags, "--", name], { input: "" });
    if (code !== 0) throw refusal(`ssh cannot read its configuration: ${lastLines(stderr, 1).join("")}`);
    const setting = (key: string): string | undefined => new RegExp(`^${key} (.+)`, "m").exec(stdout)?.[1];
    const [host = name, jump] = [setting("hostname"), setting("proxyjump")];
    if ((isBastion && jump !== undefined) || (host !== name && setting("proxycommand") !== undefined))
      throw refusal("a stack file has no ProxyCommand, and only one jump host; use an address, or one ProxyJump");
    const bastion = jump === undefined ? undefined : await resolve(jump, true);
    return { host, port: Number(setting("port")), user: setting("user") ?? "root", ...(bastion && { bastion }) };
  };
  return resolve(typed, false);
}
