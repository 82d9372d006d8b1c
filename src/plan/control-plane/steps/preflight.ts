import { cniFile, hostDirectory, type PlannedHost, type StepContext } from "../layout/index.ts";
import { installCheckLines } from "./install.ts";
import { lines, parseAddress, prelude } from "../../util/index.ts";

const key = "quorum:controlPlane";

/** Changes nothing, and fails if the host cannot be part of the planned cluster. `up` runs it on all hosts before it changes one. */
export function preflightScript(context: StepContext, host: PlannedHost): string {
  return lines(
    prelude,
    ...installCheckLines(context.settings, host),
    ...podNetworkCheckLines(context, host),
    `[ ! -e ${hostDirectory}/init.done ] && [ ! -e ${hostDirectory}/join.done ] || exit 0`,
    ...(host.role === "etcd" ? [] : endpointCheckLines(context, host)),
  );
}

const behindRouter = (address: string) => `ip -4 route get ${address} 2>/dev/null | grep -q ' via '`;

/** Lines that reject a change of the plugin, and routes between hosts that have no common layer 2. */
export function podNetworkCheckLines({ settings, plan }: StepContext, host: PlannedHost): string[] {
  const { plugin } = settings.network;
  if (host.podSubnet === undefined) return [];
  const others = plan.hosts.filter(({ name }) => name !== host.name).map(({ address }) => address);
  return [
    `if [ -e ${cniFile} ] && [ -e /etc/kubernetes/kubelet.conf ]; then`,
    `  grep -q '"mtu"' ${cniFile} && was=flannel || was=routed`,
    `  [ $was = ${plugin} ] || fail "${key}.network.plugin is ${plugin}, but the cluster was created with $was, which cannot be changed; restore the value"`,
    ...(plugin === "routed" && others.length > 0
      ? [
          `else`,
          `  for other in ${others.join(" ")}; do ! ${behindRouter("$other")} || fail "${key}.network.plugin is routed, which needs all hosts in one layer-2 network, but ${host.name} reaches $other through a router; for a new cluster, set it to flannel"; done`,
        ]
      : []),
    `fi`,
  ];
}

function endpointCheckLines({ plan: { balancer, endpoint } }: StepContext, host: PlannedHost): string[] {
  const [name = ""] = endpoint.split(":");
  return [
    ...(balancer !== undefined && host.role === "control-plane"
      ? [
          `! ${behindRouter(balancer.address)} || fail "${key}.balancer.address is ${balancer.address}, but ${host.name} reaches it through a router, and a virtual IP needs one layer-2 network; remove the load balancer, and set endpoint to a DNS name with the address of each control-plane host"`,
        ]
      : []),
    ...(parseAddress(name) === undefined
      ? [
          `getent hosts ${name} >/dev/null || fail "${key}.endpoint is ${endpoint}, but ${host.name} cannot resolve that name; create the DNS records that 'npx quorum plan' lists"`,
        ]
      : []),
  ];
}
