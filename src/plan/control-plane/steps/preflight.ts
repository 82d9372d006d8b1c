import {
  apiPort,
  catchAllRule,
  cniFile,
  hostDirectory,
  installMarker,
  type PlannedHost,
  type StepContext,
  internalEndpoint,
} from "../layout/index.ts";
import { unmovedLines } from "./changed-address.ts";
import { downloadCheckLines, type HostRegistries } from "./download-check.ts";
import { installCheckLines } from "./install.ts";
import { kernelHasWireguard, wireguardScript } from "./wireguard.ts";
import { lines, parseAddress, prelude, shellText } from "../../util/index.ts";

const key = "quorum:controlPlane";

/** Free space for the packages, Kubernetes' programs and the platform's images. */
const freeGiB = 5;

/** What a stack needs of its new nodes. */
export interface HostNeeds {
  /** The ports of the ingress controller. */
  readonly ports: readonly number[];
  /** Whether a port in use or a full disk is an error. Otherwise it is a warning. */
  readonly refuses: boolean;
  /** @default none, and no site is asked */
  readonly registries?: HostRegistries;
  /** Whether the stack has no file yet, so that no fix can be in one. @default false */
  readonly isNewStack?: boolean;
}

/**
 * Changes nothing, and fails if the host cannot be part of the planned cluster. `up` runs it on all hosts before it changes one. It prints
 * `new host` on one that has not joined yet.
 */
export function preflightScript(context: StepContext, host: PlannedHost, needs?: HostNeeds): string {
  return lines(
    prelude,
    ...installCheckLines(context.settings, host, needs?.isNewStack),
    ...unmovedLines(context.plan),
    ...pluginCheckLines(context, host),
    ...routerCheckLines(context, host),
    ...networkToolLines(context, host).map((line) => `[ -n "\${installs:-}" ] || ${line}`),
    ufwLines(context, host),
    `[ ! -e ${hostDirectory}/init.done ] && [ ! -e ${hostDirectory}/join.done ] || exit 0`,
    "echo new host",
    ...peerRuleLines(context, host),
    ...(host.role === "etcd" ? [] : endpointCheckLines(context, host)),
    ...(host.role === "etcd" || needs === undefined ? [] : [roomCheckLines(host, needs)]),
    ...(needs?.registries === undefined
      ? []
      : downloadCheckLines(context.settings, host, needs.registries, needs.isNewStack === true)),
  );
}

/** quorum opens no port of another firewall to other machines. Hosts may also be allowed by their subnet, so this is only a warning. */
function peerRuleLines({ plan }: StepContext, { name, address }: PlannedHost): string[] {
  const others = [...plan.hosts, ...plan.etcdHosts].flatMap((host) => (host.name === name ? [] : host.address));
  if (others.length === 0) return [];
  return [
    `! iptables -w -S INPUT 2>/dev/null | grep -qE '${catchAllRule}' || echo "warning: the chain INPUT of ${name} (${address}) rejects all that it does not list; unless it lists the other hosts, run 'iptables -I INPUT -s ${others.join()} -j ACCEPT' there, keep that rule for the next boot, and allow ${address} on the others" >&2`,
  ];
}

function roomCheckLines({ name, address }: PlannedHost, { ports, refuses }: HostNeeds): string {
  const values = { host: name, address, marker: installMarker, hostFolder: hostDirectory, freeGiB };
  return shellText("hosts/room-check.sh", { ...values, ports: ports.join(" "), refuses: String(refuses) });
}

const behindRouter = (address: string) => `ip -4 route get ${address} 2>/dev/null | grep -q ' via '`;

const hasPodNetwork = `[ -e ${cniFile} ] && [ -e /etc/kubernetes/kubelet.conf ]`;

/** Lines that reject a change of the plugin. A change between `none` and `routed` or `flannel` is left to the user. */
export function pluginCheckLines({ settings }: StepContext, { role }: PlannedHost): string[] {
  const { plugin } = settings.network;
  if (role === "etcd") return [];
  const hasJoined = `[ -e ${hostDirectory}/init.done ] || [ -e ${hostDirectory}/join.done ]`;
  return [
    `was=${plugin}`,
    ...(plugin === "wireguard" ? [`if ${hasJoined}; then was=none; fi`] : []),
    ...(plugin === "none"
      ? []
      : [`if ${hasPodNetwork}; then grep -q '"mtu"' ${cniFile} && was=flannel || was=routed; fi`]),
    `[ ! -e ${wireguardScript} ] || was=wireguard`,
    `[ $was = ${plugin} ] || fail "${key}.network.plugin is ${plugin}, but the cluster was created with $was, which cannot be changed; restore the value"`,
  ];
}

/** Lines that reject routes between hosts that have no common layer 2. */
export function routerCheckLines({ settings, plan }: StepContext, host: PlannedHost): string[] {
  const others = plan.hosts.filter(({ name }) => name !== host.name).map(({ address }) => address);
  if (settings.network.plugin !== "routed" || host.podSubnet === undefined || others.length === 0) return [];
  return [
    `${hasPodNetwork} || for other in ${others.join(" ")}; do ! ${behindRouter("$other")} || fail "${key}.network.plugin is routed, which needs all hosts in one layer-2 network, but ${host.name} reaches $other through a router; for a new cluster, set it to wireguard or flannel"; done`,
  ];
}

/** Lines that reject a host without the programs of its firewall or its tunnel. */
export function networkToolLines({ plan }: StepContext, { name, address, role }: PlannedHost): string[] {
  const has = (program: string) => `command -v ${program} >/dev/null`;
  const lacks = `${key}.network.plugin is wireguard, but ${name} has no`;
  return [
    ...(plan.firewall
      ? [
          `${has("nft")} || fail "${key}.network.firewall is true, but ${name} has no nft; install nftables on ${address}, or set it to false"`,
        ]
      : []),
    ...(plan.wireguard && role !== "etcd"
      ? [
          `${has("wg")} || fail "${lacks} wg; install wireguard-tools on ${address}"`,
          `${kernelHasWireguard} || ${has("wireguard-go")} || ${has("wireguard")} || fail "${lacks} WireGuard in its kernel; install wireguard-go on ${address}"`,
        ]
      : []),
  ];
}

/** Lines that name an active ufw. Only a stack with quorum's own firewall is rejected for it, and only on a new host. */
export function ufwLines({ plan }: StepContext, { name, address, role }: PlannedHost): string {
  const { podSubnet } = plan.network;
  const others = [...plan.hosts, ...plan.etcdHosts].filter((host) => host.name !== name);
  const rules = [
    `route allow from ${podSubnet}`,
    `route allow to ${podSubnet}`,
    ...(role === "control-plane" ? [`allow ${plan.balancer?.port ?? apiPort}/tcp`] : []),
  ];
  return shellText("hosts/ufw.sh", {
    key: `${key}.hosts.${name}`,
    address,
    podSubnet,
    hostFolder: hostDirectory,
    sources: [...others.map((host) => host.address), podSubnet].join(" "),
    others: rules.map((rule) => `ufw ${rule}`).join("; "),
    refuses: String(plan.firewall === true),
  });
}

function endpointCheckLines({ plan: { balancer, endpoint } }: StepContext, host: PlannedHost): string[] {
  const [name = ""] = endpoint.split(":");
  return [
    ...(balancer !== undefined && host.role === "control-plane"
      ? [
          `! ${behindRouter(balancer.address)} || fail "${key}.balancer.address is ${balancer.address}, but ${host.name} reaches it through a router, and a virtual IP needs one layer-2 network; remove the load balancer, and set endpoint to a DNS name with the address of each control-plane host"`,
        ]
      : []),
    ...(parseAddress(name) === undefined && endpoint !== internalEndpoint
      ? [
          `getent hosts ${name} >/dev/null || fail "${key}.endpoint is ${endpoint}, but ${host.name} cannot resolve that name; create the DNS records that 'npx quorum plan' lists"`,
        ]
      : []),
  ];
}
