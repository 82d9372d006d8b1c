import { imageCatalog } from "../../config/catalog.ts";
import type { HostAddress } from "../../engine/hosts/ssh.ts";
import type { HostSettings } from "../../plan/control-plane/layout/index.ts";
import { catalogRelease } from "../../plan/images/index.ts";
import { isPrivateAddress } from "../../plan/util/index.ts";
import { labelOf } from "../project/label-names.ts";

/** A server of `--host`. */
export interface Server {
  readonly login: HostAddress;
  /** The address to which SSH has connected. A name is resolved, as its record may later lead to a proxy or to several servers. */
  readonly reachedAt: string;
  /** The IPv4 addresses of its interfaces. That of the default route is first. */
  readonly addresses: readonly string[];
  readonly hostKey: string | undefined;
  readonly architecture: "amd64" | "arm64";
  readonly cpus: number;
  readonly memoryMiB: number;
  readonly diskGiB: number;
}

/** Traefik on ports 80 and 443 of each server, with certificates from Let's Encrypt. */
export const serverIngress = { controller: "traefik", expose: { hostPorts: true }, acme: {} } as const;

/** `quorum:controlPlane` for new servers. Their names are numbered, so that a replacement at another address keeps its name. */
export function serversSection(name: string, servers: readonly Server[]): object {
  const { user, port, bastion } = servers[0]?.login ?? {};
  const [pods, services] = [freeRange(servers, 244), freeRange(servers, 96)];
  const placed = servers.map(addressesOf);
  // The default range of a host's pods comes from the last part of its address.
  const collide = new Set(placed.map(({ address }) => address.split(".")[3])).size < servers.length;
  const hosts = servers.map(({ hostKey, architecture, cpus, memoryMiB, diskGiB }, index): [string, object] => [
    `server-${index + 1}`,
    {
      ...placed[index],
      ...(hostKey !== undefined && { hostKey }),
      ...{ architecture, cpus, memoryMiB, diskGiB: Math.round(diskGiB) },
      ...(collide && { podSubnet: `10.${pods}.${index + 1}.0/24` }),
    },
  ]);
  return {
    mode: "kubeadm",
    install: true,
    securityUpdates: true,
    kubernetesVersion: catalogRelease(imageCatalog()),
    clusterName: labelOf(name),
    ssh: { user, ...(port !== 22 && { port }), agent: true, ...(bastion && { bastion }) },
    network: {
      plugin: "wireguard",
      ...(pods !== 244 && { podSubnet: `10.${pods}.0.0/16` }),
      ...(services !== 96 && { serviceSubnet: `10.${services}.0.0/16` }),
    },
    hosts: Object.fromEntries(hosts),
  };
}

/** The first N from `wanted` on for which no server has an address in 10.N.0.0/16. */
function freeRange(servers: readonly Server[], wanted: number): number {
  const isUsed = servers.some(({ addresses }) => addresses.some((address) => address.startsWith(`10.${wanted}.`)));
  return isUsed ? freeRange(servers, wanted + 1) : wanted;
}

function addressesOf({ addresses, reachedAt }: Server): Pick<HostSettings, "address" | "sshAddress" | "addresses"> {
  const own = addresses.includes(reachedAt) ? [reachedAt, ...addresses] : addresses;
  const address = own.find((item) => !isPrivateAddress(item)) ?? own[0] ?? reachedAt;
  return {
    address,
    ...(reachedAt !== address && { sshAddress: reachedAt }),
    ...([address, reachedAt].every(isPrivateAddress) && { addresses: [] }),
  };
}
