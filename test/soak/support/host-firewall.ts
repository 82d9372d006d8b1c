import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { planConnections } from "../../../src/plan/connections/connections.ts";
import { openPorts } from "../../../src/plan/control-plane/firewall.ts";
import { withLayout } from "../../../src/plan/control-plane/balancer/balancer-jobs.ts";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { gatewayOf } from "../../../src/local/hosts.ts";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";

/** A script for a host that has just started: its firewall only accepts the connections of the plan's table. */
export function firewallOf(own: OwnHosts, host: string): string {
  const config = loadStack(own.name, { configFile: own.stackFile() });
  if (config.controlPlane.mode === "existing") throw new Error("the stack has no control plane of its own");
  const settings = config.controlPlane;
  const plan = planControlPlane(settings);
  const addresses = Object.fromEntries(Object.entries(settings.hosts).map(([name, { address }]) => [name, address]));
  const nodes = plan.hosts.map(({ name }) => name);
  const named = (words: string) =>
    words.split(", ").flatMap((word): string[] => {
      if (word === "all hosts") return Object.values(addresses);
      if (word === "all nodes") return nodes.map((name) => addresses[name] ?? "");
      if (word === "all workers")
        return plan.hosts.flatMap(({ role, address }) => (role === "worker" ? [address] : []));
      if (word === "pod addresses") return [settings.network.podSubnet];
      // Operators, load balancers and `up` all connect from this machine.
      return [addresses[word] ?? gatewayOf(own.hosts)];
    });
  const rules = openPorts(plan, planConnections(withLayout(config))).flatMap(({ port, protocol, on, from }) => {
    if (on === "pod addresses") return named(from).map((source) => `FORWARD -s ${source} -j ACCEPT`);
    if (!named(on).includes(addresses[host] ?? "")) return [];
    const ports = port.replaceAll(", ", ",").replace("-", ":");
    const kind = protocol === "VRRP" ? "-p 112" : `-p tcp -m multiport --dports ${ports}`;
    return named(from).map((source) => `INPUT -s ${source} ${kind} -j ACCEPT`);
  });
  return [
    "set -e",
    ...["INPUT", "FORWARD"].map((chain) => `iptables -A ${chain} -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT`),
    // A host's own pods, and itself.
    "iptables -A INPUT -i lo -j ACCEPT",
    "iptables -A INPUT -i veth+ -j ACCEPT",
    "iptables -A FORWARD -i veth+ -j ACCEPT",
    ...rules.map((rule) => `iptables -A ${rule}`),
    "iptables -P INPUT DROP",
    "iptables -P FORWARD DROP",
  ].join("\n");
}
