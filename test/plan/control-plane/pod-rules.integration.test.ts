import { expect, test } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { networkFile } from "../../../src/plan/control-plane/layout/index.ts";
import { hasNamespaces, isolated } from "../../support/linux-namespaces.ts";
import { settings } from "./settings.ts";

test
  .skipIf(!hasNamespaces)
  .each(["-j REJECT --reject-with icmp-host-prohibited", "-m comment --comment 'the rest' -j DROP"])(
  "pods connect on a host whose chains end in %s, and its other rules still apply",
  (last) => {
    const output = isolated(
      `mount -t tmpfs tmpfs /run; echo 1 >/proc/sys/net/ipv4/ip_forward
attach() {
  ip netns add $1; ip link add $1 up type veth peer name eth0 netns $1; ip address add $2.1/24 dev $1
  ip -n $1 address add $2.2/24 dev eth0; ip -n $1 link set eth0 up; ip -n $1 route add default via $2.1
}
attach vetha 10.244.1; attach vethb 10.244.2; attach outside 10.9.9
iptables -A FORWARD -p tcp --dport 25 -j REJECT --reject-with icmp-host-prohibited
for chain in INPUT FORWARD; do iptables -A $chain ${last}; done
# An earlier release has appended this rule.
iptables -A FORWARD -s 10.244.0.0/16 -j ACCEPT
sh -c "$SCRIPT"; once=$(iptables -S); sh -c "$SCRIPT"; [ "$once" = "$(iptables -S)" ]
# Nothing listens, so a packet that arrives is refused.
try() { LC_ALL=C nsenter --net=/run/netns/$1 timeout 2 bash -c ": </dev/tcp/$2" 2>&1 | grep -q refused && echo arrives || echo blocked; }
for target in 10.244.2.2/80 10.9.9.1/6443 10.9.9.2/443 10.9.9.2/25; do try vetha $target; done; try outside 10.9.9.1/6443`,
      { SCRIPT: networkFile(planControlPlane(settings()).first, [], "10.244.0.0/16") },
    );
    expect(output.split("\n")).toEqual(["arrives", "arrives", "arrives", "blocked", "blocked"]);
  },
);
