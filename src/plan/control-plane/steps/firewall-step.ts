import { balancerMetricsPort } from "../balancer/index.ts";
import { ingressHealthPort, kubeProxyHealthPort, metallbPorts, nodePorts } from "../../catalog/index.ts";
import {
  hostDirectory,
  networkDirectory,
  type PlannedHost,
  type StepContext,
  vxlanPort,
  wireguard,
} from "../layout/index.ts";
import { apiRules, pendingSet } from "./api-limit.ts";
import { watchUnitLines } from "./host-services.ts";
import { indent, lines, prelude, putFile, shellText } from "../../util/index.ts";
import { clusterRegistryAddress } from "../../images/index.ts";

/** Lines that remove the firewall from a host that has it. */
export const removeFirewall = shellText("hosts/firewall-remove.sh", { folder: networkDirectory });

/** Loads a table of nftables that drops other machines' packets to the cluster's own ports, now and at each boot. */
export function firewallScript(context: StepContext, { name, address }: PlannedHost): string {
  const script = `${networkDirectory}/firewall.sh`;
  const chains = indent(lines(...pendingSet(context), ...inputChain(context), ...podChain(context)));
  const values = { address, chains, folder: networkDirectory, hostFolder: hostDirectory };
  return lines(
    prelude,
    putFile(script, "755", shellText("hosts/firewall.sh", values)),
    `${script} || fail "nft cannot load the firewall on ${name}; its output is above; use a kernel with nftables on ${address}, or set quorum:controlPlane.network.firewall to false"`,
    ...watchUnitLines("quorum-firewall", "Firewall for the cluster's ports", script),
  );
}

/** The ports are the same on all hosts, so that none opens while a host changes its role. WireGuard itself answers only its peers. */
function closedPorts({ settings, plan }: StepContext): Record<"tcp" | "udp", number[]> {
  const tcp = [
    ...Object.values(nodePorts),
    kubeProxyHealthPort,
    ingressHealthPort,
    ...plan.etcd.flatMap(({ ports }) => Object.values(ports)),
    ...plan.apiServers.flatMap(({ ports }) => [ports.controllerManager, ports.scheduler]),
    ...(plan.balancer?.kind === "haproxy" ? [balancerMetricsPort] : []),
    ...(settings.hasMetallb ? Object.values(metallbPorts) : []),
  ];
  const open = [settings.ssh?.port, plan.balancer?.port];
  return {
    tcp: [...new Set(tcp)].filter((port) => !open.includes(port)).sort((a, b) => a - b),
    udp: [...(plan.overlay ? [vxlanPort] : []), ...(settings.hasMetallb ? [metallbPorts.members] : [])],
  };
}

const acceptFrom = (device: string) => `iifname "${device}" accept`;

function chain(hook: string, rules: readonly string[]): string[] {
  const type = `type filter hook ${hook} priority -10; policy accept;`;
  return [`chain ${hook} {`, indent(lines(type, acceptFrom("veth*"), ...rules)), "}"];
}

/** With quorum's plugins, a pod reaches its own host through its link, and other hosts from its host's address. */
function inputChain(context: StepContext): string[] {
  const { plugin, podSubnet } = context.settings.network;
  return chain("input", [
    acceptFrom("lo"),
    "ct direction reply accept",
    "ip saddr @hosts accept",
    // Other plugins may use no NAT between hosts, and Calico and Cilium may have their own ranges.
    ...(plugin === "none" ? [`ip saddr ${podSubnet} accept`, ...["cali*", "lxc*"].map(acceptFrom)] : []),
    ...apiRules(context),
    ...Object.entries(closedPorts(context)).flatMap(([protocol, ports]) =>
      ports.length === 0 ? [] : [`${protocol} dport { ${ports.join(", ")} } drop`],
    ),
    ...(context.plan.balancer?.kind === "haproxy" ? [vrrpRule(context.plan.balancer.routerId)] : []),
  ]);
}

/** VRRP has no password. The second byte of its header is the router's ID, so other routers on the host are not affected. */
const vrrpRule = (routerId: number) => `ip protocol 112 @th,8,8 ${routerId} drop`;

/** A host would forward a neighbour's packets to pods, past the tunnel. The address before NAT counts, so exposed ports stay open. */
function podChain({ plan, settings }: StepContext): string[] {
  const { podSubnet, serviceSubnet } = plan.network;
  // kube-proxy would give a neighbour's packets the address of this host, which the registry accepts.
  const toRegistry = `ct direction original ct original ip daddr ${clusterRegistryAddress(serviceSubnet)} drop`;
  if (!plan.wireguard && !plan.overlay) return settings.hasRegistry === true ? chain("forward", [toRegistry]) : [];
  return chain("forward", [
    acceptFrom(plan.wireguard ? wireguard.device : "flannel.1"),
    `ct direction original ct original ip daddr { ${podSubnet}, ${serviceSubnet} } drop`,
  ]);
}
