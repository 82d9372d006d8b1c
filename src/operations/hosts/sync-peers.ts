import { type HostAddress, HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import type { ControlPlanePlan } from "../../plan/control-plane/layout/index.ts";
import { type ControlPlaneStatus, leavingHosts, machinesOf } from "../../plan/control-plane/operations/index.ts";
import { admitPlannedScript, hasPeers, keepPeersScript, ownPeerScript } from "../../plan/control-plane/steps/index.ts";
import { parseAddress } from "../../plan/util/index.ts";
import { lastLines } from "../../system/process.ts";
import { addressAt, addressOf, type OperationSettings, runOn } from "./run-operation.ts";

/**
 * Updates firewalls and tunnels for the hosts that the stack file lacks, which no step knows. While such a host is in the cluster, it
 * and the planned hosts accept each other, as etcd may need its vote. Once it has left, it is no longer accepted.
 */
export async function syncPeers(
  { workspace, controlPlane, log }: OperationSettings,
  plan: ControlPlanePlan,
  status: Omit<ControlPlaneStatus, "hosts">,
): Promise<void> {
  // An incomplete response does not show who has left.
  if (!hasPeers(plan) || status.nodes.length === 0 || status.members.length === 0) return;
  using ssh = new Ssh(workspace);
  const run = async (name: string, address: HostAddress, script: string): Promise<string> => {
    try {
      const { code, stdout, stderr } = await runOn(ssh, address, script);
      if (code !== 0) throw new Error(`the peers of ${name} cannot be updated: ${lastLines(stderr, 3).join("\n")}`);
      return stdout;
    } catch (error) {
      if (!(error instanceof HostUnreachable)) throw error;
      log(`warning: the peers of ${name} are not updated: ${error.message}`);
      return "";
    }
  };
  const planned = machinesOf(plan);
  const onPlanned = (scriptOf: (host: (typeof planned)[number]) => string): Promise<string[]> =>
    Promise.all(planned.map((host) => run(host.name, addressOf(controlPlane, host.name), scriptOf(host))));
  const others = leavingHosts(plan, { ...status, hosts: [] }).filter(
    ({ to, address }) => to === "out" && parseAddress(address) !== undefined,
  );
  const present = [...status.nodes.map(({ name }) => name), ...status.members.map(({ host }) => host)];
  const introduces = others.length > 0 && planned.some(({ name }) => !present.includes(name));
  const lines = introduces ? (await onPlanned((host) => ownPeerScript(plan, host))).join("\n") : "";
  const unplanned = await Promise.all(
    others.map(async ({ name, address, sshAddress = address, down }) => {
      const script = admitPlannedScript(plan, name, lines);
      const line = introduces && !down ? await run(name, addressAt(controlPlane, sshAddress), script) : "";
      return { name, address, line };
    }),
  );
  await onPlanned(() => keepPeersScript(plan, unplanned));
}
