import { networkDirectory, type PlannedHost, type StepContext, wireguard } from "../layout/index.ts";
import { watchUnitLines } from "./host-services.ts";
import { putFile, shellText } from "../../util/index.ts";

/** Exists on the nodes of a cluster with the plugin `wireguard`. */
export const wireguardScript = `${networkDirectory}/wireguard.sh`;
/** A shell condition that leaves no interface behind. */
export const kernelHasWireguard = "unshare --net ip link add type wireguard 2>/dev/null";

const waitSeconds = 60;

/** Lines that start a host's tunnel with the MTU in `$mtu`, and wait until the first host answers through it. */
export function wireguardLines({ plan }: StepContext, { name, address, podSubnet = "" }: PlannedHost): string[] {
  const { device, port } = wireguard;
  const { first, network } = plan;
  // No pod gets the first address of the range. Peers accept it, so an API server can call a webhook on another host.
  const [source = ""] = podSubnet.split("/");
  const values = { ...wireguard, host: name, source, podSubnet: network.podSubnet, folder: networkDirectory };
  return [
    `echo $mtu | put ${networkDirectory}/mtu 644`,
    putFile(wireguardScript, "755", shellText("hosts/wireguard.sh", values)),
    ...watchUnitLines("quorum-wireguard", "Tunnel to the pods of other hosts", wireguardScript),
    `wait_for ${waitSeconds} wg show ${device} >/dev/null 2>&1 || fail "WireGuard does not start on ${name}; check 'journalctl -u quorum-wireguard' on ${address}"`,
    wireguardScript,
    ...(name === first.name
      ? []
      : [
          `connected() { wg show ${device} dump | awk '$4 == "${first.podSubnet ?? ""}" && $5 > 0' | grep -q .; }`,
          `wait_for ${waitSeconds} connected || fail "${name} (${address}) gets no WireGuard handshake from ${first.name} (${first.address}); allow UDP port ${port} between all hosts, also in the provider's firewall"`,
        ]),
  ];
}
