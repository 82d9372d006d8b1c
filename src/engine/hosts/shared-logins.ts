import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProcess } from "../../system/process.ts";
import { sshConfigLines } from "./ssh-config.ts";

/** A connection also ends after this time without a script, as when the command is killed. */
const idleSeconds = 10;

let shared: { readonly directory: string; readonly logins: string[] } | undefined;

/** Until the result is disposed, the checks of a host use one SSH connection. */
export function shareLogins(): AsyncDisposable | undefined {
  // The user's own shared connection may be the only way past a second factor.
  const hasOwn = sshConfigLines().some(([keyword]) => keyword === "controlpath");
  // The path of a socket has at most 104 bytes, and the client of Windows cannot share a connection.
  if (shared !== undefined || hasOwn || !/^\/[\w./-]{1,60}$/.test(tmpdir())) return undefined;
  const directory = mkdtempSync(join(tmpdir(), "quorum-"));
  shared = { directory, logins: [] };
  const close = (socket: string): Promise<unknown> =>
    runProcess("ssh", ["-F", "/dev/null", "-S", join(directory, socket), "-O", "exit", "host"], {
      evenIfInterrupted: true,
    });
  return {
    [Symbol.asyncDispose]: async () => {
      shared = undefined;
      await Promise.all(readdirSync(directory).map(close));
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** The options of ssh for a shared connection. @param login identifies the host, the user and the keys of both */
export function sharingOptions(login: string): string[] {
  if (shared === undefined) return [];
  const { directory, logins } = shared;
  if (!logins.includes(login)) logins.push(login);
  const socket = join(directory, String(logins.indexOf(login)));
  return ["-o", "ControlMaster=auto", "-o", `ControlPersist=${idleSeconds}`, "-S", socket];
}
