import { releaseScript } from "../../plan/control-plane/balancer/index.ts";
import { driftLines, type ControlPlaneDrift, planControlPlane } from "../../plan/control-plane/index.ts";
import type { ControlPlanePlan } from "../../plan/control-plane/layout/index.ts";
import type { HostNeeds } from "../../plan/control-plane/steps/index.ts";
import { lastLines } from "../../system/process.ts";
import { copyBinaries, refuseUnfitHosts } from "./prepare-hosts.ts";
import { queryCluster } from "./query-cluster.ts";
import { HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import { refuseUnreachableHosts } from "./reach-hosts.ts";
import { syncPeers } from "./sync-peers.ts";
import { addressAt, addressOf, type OperationSettings, runOn } from "./run-operation.ts";

/** Longer than the timeout of `plan`: without a response, `up` would not stop keepalived on a removed host, nor detect what blocks it. */
const timeoutSeconds = 45;

/** How the hosts differ from their plan: those that were removed from it, or have a new role. */
export interface HostCheck {
  /** As lines for the user. */
  readonly differences: readonly string[];
  /** Copies binaries to new hosts, and releases the API's virtual IP on the removed ones, before the hosts that share it change. */
  readonly beforeSteps: () => Promise<void>;
  /** Queries the cluster again, for the differences that `up` has left. */
  readonly remainingDifferences: () => Promise<readonly string[]>;
}

/**
 * Compares the cluster with its plan, before any host is changed.
 *
 * @param requiresLogin whether each host must accept the SSH login
 * @throws with each host that denies the login, or each difference that blocks `up`
 */
export async function compareHosts(
  settings: OperationSettings,
  requiresLogin: boolean,
  needs?: HostNeeds,
): Promise<HostCheck> {
  const plan = planControlPlane(settings.controlPlane);
  const [response] = await Promise.all([
    queryCluster(settings, plan, timeoutSeconds),
    requiresLogin ? refuseUnreachableHosts(settings) : undefined,
    refuseUnfitHosts(settings, plan, needs),
  ]);
  const report = response !== undefined && "value" in response ? response.value : undefined;
  const differences = response === undefined ? [] : driftLines(plan, response);
  if (report?.differences.some(({ blocks }) => blocks) === true) throw new Error(differences.join("\n"));
  return {
    differences,
    beforeSteps: async () => {
      await copyBinaries(settings, plan);
      if (report !== undefined) await releaseAddress(settings, plan, report);
      if (report !== undefined) await syncPeers(settings, plan, report);
    },
    remainingDifferences: async () => {
      if (report === undefined || differences.length === 0) return [];
      const after = await queryCluster(settings, plan, timeoutSeconds);
      return driftLines(plan, after !== undefined && "value" in after ? after : { value: report });
    },
  };
}

async function releaseAddress(
  { workspace, controlPlane, log }: OperationSettings,
  { balancer }: ControlPlanePlan,
  { addressHolders, nodes }: ControlPlaneDrift,
): Promise<void> {
  if (balancer?.kind !== "haproxy") return;
  using ssh = new Ssh(workspace);
  for (const name of addressHolders.filter((holder) => !balancer.hosts.some((host) => host.name === holder))) {
    const node = nodes.find((item) => item.name === name);
    const address = controlPlane.hosts[name]
      ? addressOf(controlPlane, name)
      : addressAt(controlPlane, node?.addresses[0] ?? name);
    const failure = await runOn(ssh, address, releaseScript(balancer, name)).then(
      ({ code, stderr }) => (code === 0 ? undefined : lastLines(stderr, 1).join("")),
      (error: unknown) => {
        if (error instanceof HostUnreachable) return error.message;
        throw error;
      },
    );
    if (failure === undefined)
      log(`${name} is no longer part of the load balancer at ${balancer.address}: its keepalived is stopped`);
    // A host that is down cannot claim the address.
    else if (node?.ready === true)
      throw new Error(
        `${name} would claim ${balancer.address}, which other hosts now serve, and its keepalived cannot be stopped: ${failure}; run 'rm /etc/kubernetes/manifests/quorum-keepalived.yaml' on ${name}, then up again`,
      );
  }
}
