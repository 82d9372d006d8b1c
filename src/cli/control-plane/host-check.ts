import { releaseScript } from "../../plan/control-plane/balancer/index.ts";
import { driftLines, type ControlPlaneDrift, planControlPlane } from "../../plan/control-plane/index.ts";
import type { ControlPlanePlan } from "../../plan/control-plane/layout/index.ts";
import { lastLines } from "../../system/process.ts";
import { askCluster } from "./query-cluster.ts";
import { HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import { refuseUnreachableHosts } from "./reach-hosts.ts";
import { addressAt, addressOf, type OperationSettings, runOn } from "./run-operation.ts";

/** Longer than the timeout of `plan`: without a response, `up` would not stop keepalived on a removed host, nor detect what blocks it. */
const roundSeconds = 45;

/** How `up` handles hosts that were removed from its plan or have a new role. */
export interface ClusterRound {
  /** Releases the API's virtual IP on these hosts, before the hosts that share it change. */
  readonly releaseAddress: () => Promise<void>;
  /** Reports at the end what `up` has left unchanged. */
  readonly tellLeft: (log: OperationSettings["log"]) => Promise<void>;
}

/**
 * Compares the cluster with its plan, before any host is changed.
 *
 * @param entersAll whether each host must accept the SSH login
 * @param quiet whether only differences that block `up` are reported
 * @throws with each host that denies the login, or each difference that blocks `up`
 */
export async function beginRound(
  settings: OperationSettings,
  entersAll: boolean,
  quiet = false,
): Promise<ClusterRound> {
  const { controlPlane, log } = settings;
  const plan = planControlPlane(controlPlane);
  const [answer] = await Promise.all([
    askCluster(settings, plan, roundSeconds),
    entersAll ? refuseUnreachableHosts(settings) : undefined,
  ]);
  const report = answer !== undefined && "value" in answer ? answer.value : undefined;
  const lines = answer === undefined ? [] : driftLines(plan, answer);
  if (report?.differences.some(({ blocks }) => blocks) === true) throw new Error(lines.join("\n"));
  if (!quiet) for (const line of lines) log(line);
  return {
    releaseAddress: async () => (report === undefined ? undefined : releaseAddress(settings, plan, report)),
    tellLeft: async (last) => {
      if (quiet || report === undefined || lines.length === 0) return;
      const after = await askCluster(settings, plan, roundSeconds);
      const told = after !== undefined && "value" in after ? after : { value: report };
      for (const line of driftLines(plan, told)) last(line);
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
    const node = nodes.find((one) => one.name === name);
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
