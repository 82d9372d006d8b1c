// Exports that the control plane no longer needs.
import type { ControlPlanePlan, KubeadmSettings, PlannedHost } from "../../src/plan/control-plane/layout/index.ts";
import { kubeletScript } from "../../src/plan/control-plane/members/index.ts";
import { certificatesScript } from "../../src/plan/control-plane/steps/index.ts";

/** Addresses that the API server's certificate needs for its load balancer. */
export function balancerNames({ balancer }: Pick<ControlPlanePlan, "balancer">): string[] {
  return balancer === undefined ? [] : [balancer.address];
}

/** Lines that create missing certificates with kubeadm. */
export function certificateLines(config: string): string[] {
  return certificatesScript(config).split("\n");
}

/** Lines that apply changed settings to a running kubelet. */
export function kubeletLines(settings: KubeadmSettings, host: PlannedHost): string[] {
  return kubeletScript(settings, host).split("\n");
}

/** Lines that set a host's routes to the pods of other hosts, and its pods' NAT. */
export function networkCommands(host: PlannedHost, hosts: readonly PlannedHost[], podSubnet: string): string[] {
  const ensure = (table: string, rule: string) =>
    `iptables -w -t ${table} -C ${rule} 2>/dev/null || iptables -w -t ${table} -A ${rule}`;
  return [
    ...hosts
      .filter((other) => other.name !== host.name && other.podSubnet !== undefined)
      .map((other) => `ip route replace ${other.podSubnet ?? ""} via ${other.address}`),
    ensure("nat", `POSTROUTING -s ${podSubnet} ! -d ${podSubnet} -j MASQUERADE`),
    ensure("filter", `FORWARD -s ${podSubnet} -j ACCEPT`),
    ensure("filter", `FORWARD -d ${podSubnet} -j ACCEPT`),
  ];
}

export const etcdPeerPort = 2380;
