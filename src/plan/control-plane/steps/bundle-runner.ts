import type { HostScript } from "./host-scripts.ts";
import { shellQuote, shellText } from "../../util/index.ts";

export interface NumberedScript extends HostScript {
  /** Its position and its name, such as `03-cp-a-init`. */
  readonly id: string;
}

/** Whether a later step reads a step's output. */
export function isRead(scripts: readonly HostScript[], name: string): boolean {
  return scripts.some(({ input }) => input === name);
}

/**
 * The script that executes a bundle on the host where it is started. It recognizes a completed step by the checksums of
 * its script and its input, so a step whose script or input has changed runs again, as does every step that reads its
 * output.
 */
export function runnerScript(scripts: readonly NumberedScript[]): string {
  const table = scripts.map(({ id, name, host, input }) =>
    [id, name, host.name, host.address, input ?? "-", isRead(scripts, name) ? "yes" : "no"].join(" "),
  );
  const addresses = [...new Set(scripts.map(({ host }) => `${host.address} ${host.name}`))];
  const values = { steps: shellQuote(table.join("\n")), hosts: shellQuote(addresses.join("\n")) };
  return `${shellText("hosts/run-bundle.sh", values)}\n`;
}
