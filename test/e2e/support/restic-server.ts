import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gatewayOf } from "../../../src/local/hosts.ts";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { eventually } from "./quorum.ts";

export interface ResticServer {
  /** The repository's location for restic, as seen from a pod. */
  readonly repository: string;
  /** The server's data directory. */
  readonly folder: string;
  stop(): void;
}

/** A restic REST server outside the cluster, on the bridge's address, where pods can reach it. @param flags of rclone */
export async function startResticServer(port: number, ...flags: string[]): Promise<ResticServer> {
  const folder = mkdtempSync(join(tmpdir(), "quorum-restic-"));
  const address = `${gateway()}:${port}`;
  const child = spawn("rclone", ["serve", "restic", "--addr", address, ...flags, folder], { stdio: "ignore" });
  await eventually("the backup server's first answer", 20, async () =>
    (await fetch(`http://${address}/`)).status < 500 ? true : undefined,
  );
  return {
    repository: `rest:http://${address}/`,
    folder,
    stop: () => {
      child.kill("SIGTERM");
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** The address of this machine for pods. */
export function gateway(): string {
  const { controlPlane } = loadStack("dev");
  if (controlPlane.mode !== "kubeadm") throw new Error("stack dev has no hosts");
  return gatewayOf(Object.entries(controlPlane.hosts).map(([name, { address }]) => ({ name, address })));
}
