import { openStackCluster } from "../stack/open-cluster.ts";
import { lacksKubeconfig, readStackEngine } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { findTakenNamespaces } from "../stack/taken-namespaces.ts";
import { readRooms } from "./check-capacity.ts";
import { type Deployment, isNewApp } from "./deployment.ts";
import { StackLock } from "./stack-lock.ts";

/**
 * Sends the requests of later steps that need only the stack file, so that they share one round trip. Those steps get the responses from
 * the current reading, and report any failure.
 */
export function readAhead(run: Run, { app }: Deployment): void {
  if (lacksKubeconfig(run)) return;
  const read = (): Promise<unknown> =>
    Promise.allSettled([
      StackLock.readAhead(run),
      readStackEngine(run),
      findTakenNamespaces(run),
      isNewApp(app) ? readRooms(run.stack, "nodes") : undefined,
    ]);
  openStackCluster(run.stack).then(read, () => undefined);
}
