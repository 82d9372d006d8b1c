import { expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { networkFile } from "../../../src/plan/control-plane/layout/pod-network.ts";
import { hasNamespaces, isolated } from "../../support/linux-namespaces.ts";
import { members } from "./settings.ts";

const { first, hosts } = planControlPlane(members(3));
const script = networkFile(first, hosts, "10.244.0.0/16");

/** A host in its own network namespace, whose pod routes are monitored. `back` waits until all routes exist. */
const watched = `cd /media
printf '#!/bin/sh\\n' >iptables; chmod +x iptables; export PATH=/media:$PATH
cat >network.sh <<'SCRIPT'
${script}SCRIPT
ip link add eth0 type veth peer name switch
ip link set switch up; ip link set eth0 up; ip address add 192.0.2.1/24 dev eth0
back() {
  for try in $(seq 6000); do
    [ "$(ip route show root 10.244.0.0/16 | grep -c ' via ')" != 2 ] || { echo "$1"; return; }
    sleep 0.1
  done
  echo "$1: never"; ip route
}
sh network.sh watch &
back "at boot"
# Until the monitor has subscribed to the kernel's events.
until awk 'NR > 1 && $2 == 0 && $4 != "00000000" { found = 1 } END { exit !found }' /proc/net/netlink; do sleep 0.1; done`;

it.skipIf(!hasNamespaces)("deleted routes to other hosts' pods are restored", () => {
  const events = `
# As systemd-networkd does with routes that are not its own.
ip route flush root 10.244.0.0/16; back "after networkd"
ip link set eth0 down; ip link set eth0 up; back "after the link"
ip address flush dev eth0; sleep 0.3; ip address add 192.0.2.1/24 dev eth0; back "after the address"`;
  expect(isolated(watched + events).split("\n")).toEqual([
    "at boot",
    "after networkd",
    "after the link",
    "after the address",
  ]);
});
