import type { PlannedHost } from "./planned.ts";
import { lines, shellText } from "../../util/index.ts";

export const cniFile = "/etc/cni/net.d/10-quorum.conflist";
/** Matches a line of `iptables -S` that rejects or drops every packet. */
export const catchAllRule = '^-A [A-Z]+ (-m comment --comment ("[^"]*"|[^ ]+) )?-j (REJECT|DROP)( |$)';
/** UDP port of flannel's packets between hosts. */
export const vxlanPort = 8472;
/** The port is not WireGuard's usual one, which an administrator's VPN may have. The key is outside the directories of backups. */
export const wireguard = { device: "quorum-wg", port: 51_830, keyFile: "/etc/wireguard/quorum-wg.pem" } as const;

/**
 * CNI configuration of quorum's plugins: a point-to-point link for each pod, addresses from the host's own range.
 *
 * Not a bridge: with one, Service traffic between pods of a host would need masquerading to find its way back.
 */
export function cniConflist(host: PlannedHost): string {
  const conflist = {
    cniVersion: "1.0.0",
    name: `quorum-${host.name}`,
    plugins: [
      {
        type: "ptp",
        ipMasq: false,
        ipam: { type: "host-local", ranges: [[{ subnet: host.podSubnet }]], routes: [{ dst: "0.0.0.0/0" }] },
      },
      { type: "portmap", capabilities: { portMappings: true }, snat: true },
    ],
  };
  return `${JSON.stringify(conflist, undefined, 2)}\n`;
}

/**
 * A script that sets a host's routes to the pods of other hosts, and its pods' NAT. With `watch` it keeps running and
 * restores routes that may have been removed: systemd-networkd removes foreign routes whenever it starts, and the
 * kernel does when their link or address is removed.
 *
 * @see https://www.freedesktop.org/software/systemd/man/latest/networkd.conf.html ManageForeignRoutes
 */
export function networkFile(host: PlannedHost, hosts: readonly PlannedHost[], podSubnet: string): string {
  const routes = hosts
    .filter((other) => other.name !== host.name && other.podSubnet !== undefined)
    .map((other) => `route replace ${other.podSubnet ?? ""} via ${other.address}`);
  return lines(
    "#!/bin/sh",
    "set -eu",
    ...(routes.length === 0
      ? []
      : ["routes() {", "  ip -force -batch - <<ROUTES", ...routes, "ROUTES", "}", `routes || [ "\${1:-}" = watch ]`]),
    shellText("hosts/pod-rules.sh", { podSubnet, catchAllRule }),
    ...(routes.length === 0
      ? []
      : [
          `[ "\${1:-}" = watch ] || exit 0`,
          "ip monitor link address route | while read -r event; do",
          "  case $event in",
          // Links of pods come and go all the time.
          "    *veth*) ;;",
          `    Deleted*|*" state UP "*|*" inet "*) routes || true ;;`,
          "  esac",
          "done",
          "exit 1",
        ]),
  );
}
