import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { alertmanagerFiles } from "../../../src/plan/monitoring/rules/alertmanager-config.ts";
import { credentialsDirectory } from "../../../src/plan/monitoring/rules/alertmanager-credentials.ts";
import { freePort } from "../../support/free-port.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

export const alertmanagerBinary = binaryPath("alertmanager", "alertmanager");

/**
 * Starts a real Alertmanager on a free port of this machine, and waits until it is ready.
 *
 * @param files its configuration, templates and credentials, as in its pod
 */
export async function startAlertmanager(
  files: Readonly<Record<string, string>>,
): Promise<{ readonly address: string; readonly stop: () => Promise<void> }> {
  const directory = temporaryDirectory();
  for (const [name, text] of Object.entries(files)) {
    const here = text.replaceAll(credentialsDirectory, directory).replaceAll(alertmanagerFiles.folder, directory);
    writeFileSync(join(directory, name), here);
  }
  const address = `127.0.0.1:${await freePort()}`;
  const alertmanager = spawn(
    alertmanagerBinary,
    [
      `--config.file=${directory}/${alertmanagerFiles.config}`,
      `--storage.path=${directory}/data`,
      `--web.listen-address=${address}`,
      "--cluster.listen-address=",
    ],
    { stdio: "ignore" },
  );
  const ended = once(alertmanager, "exit");
  // A failed notification is retried after a minute.
  await vi.waitFor(async () => expect((await fetch(`http://${address}/-/ready`)).ok).toBe(true), hangMillis);
  const stop = async (): Promise<void> => {
    alertmanager.kill("SIGKILL");
    await ended;
  };
  return { address, stop };
}
