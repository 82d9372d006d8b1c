import { spawnSync } from "node:child_process";
import { join } from "node:path";
import type { Workspace } from "./files.ts";

/** A machine's name in known_hosts. */
export const knownAs = (host: string, port: number): string => (port === 22 ? host : `[${host}]:${port}`);

/** Removes a machine's host key, which changes when the machine is re-created. */
export function forgetHostKey({ stateDir }: Pick<Workspace, "stateDir">, host: string, port: number): void {
  spawnSync("ssh-keygen", ["-R", knownAs(host, port), "-f", join(stateDir, "ssh", "known_hosts")], { stdio: "ignore" });
}
