import type { PlannedHost } from "./planned.ts";
import { adminKubeconfig, hostDirectory } from "./host-paths.ts";
import { exclusiveLockLines, shellText } from "../../util/index.ts";

/** Seconds to wait for a kubeadm process that kept running after its connection closed. */
const kubeadmSeconds = 600;
/** Seconds for a node to register, get its certificate and become Ready. */
export const nodeSeconds = 300;

/** Lines that wait for an earlier kubeadm process that kept running after its connection closed. */
export function waitForKubeadmLines(host: Pick<PlannedHost, "name" | "address">): string {
  const failure = `kubeadm of an earlier run is still active on ${host.name} (${host.address}) after ${kubeadmSeconds} s; check 'ps' on that host`;
  return exclusiveLockLines(hostDirectory, kubeadmSeconds, failure);
}

/** Defines `despite_pulls SELECTOR COMMAND...`, for a wait that depends on pods of other hosts. */
export const podPullFunctions = shellText("hosts/pod-pulls.sh", { kubeconfig: adminKubeconfig });
