import type { ControlPlanePlan } from "../layout/index.ts";
import type { ControlPlaneStatus, LiveMember } from "./cluster-state.ts";
import { machinesOf } from "./replace.ts";

/** A host that leaves a running cluster, loses its control plane, or loses some of its etcd members and API servers. */
export interface LeavingHost {
  readonly name: string;
  readonly address: string;
  /** Address for SSH. @default address */
  readonly sshAddress?: string | undefined;
  /** `fewer`: it keeps its role, and loses only additional members and API servers. */
  readonly to: "out" | "worker" | "fewer";
  readonly isNode: boolean;
  /** Whether it runs an API server. */
  readonly serves: boolean;
  /** Etcd members that it loses. */
  readonly members: readonly LiveMember[];
  /** Static pods that it loses while it keeps its role. */
  readonly pods: readonly string[];
  /** Only the record of its removal is left, which was interrupted. */
  readonly recorded: boolean;
  /** It is not accessible by SSH, or if that was not tried, neither its kubelet nor its etcd respond. */
  readonly down: boolean;
}

const controlPlaneLabel = "node-role.kubernetes.io/control-plane";

/**
 * Hosts, roles and members of a running cluster that its plan does not have, in a safe order: hosts that are down and workers
 * first, as their removal costs no tolerance, and the host of etcd's leader last.
 */
export function leavingHosts(plan: ControlPlanePlan, status: ControlPlaneStatus): LeavingHost[] {
  const { nodes, members, leaving } = status;
  const names = new Set([
    ...nodes.map(({ name }) => name),
    ...members.map(({ host }) => host),
    ...leaving.map(({ host }) => host),
  ]);
  const has = (name: string, some: (member: LiveMember) => boolean) =>
    members.some((member) => member.host === name && some(member));
  const rank = (name: string) => Number(has(name, ({ answers }) => answers)) + Number(has(name, ({ leads }) => leads));
  return [...names]
    .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1))
    .flatMap((name) => leavingHost(plan, status, name) ?? []);
}

function leavingHost(plan: ControlPlanePlan, status: ControlPlaneStatus, name: string): LeavingHost | undefined {
  const planned = machinesOf(plan).find((host) => host.name === name);
  const node = status.nodes.find((item) => item.name === name);
  const record = status.leaving.find(({ host }) => host === name);
  const own = status.members.filter(({ host }) => host === name);
  const serves = node?.labels[controlPlaneLabel] !== undefined;
  const address = planned?.address ?? record?.address ?? node?.addresses[0] ?? hostOfUrl(own[0]?.peerUrl) ?? name;
  const seen = status.others?.[name];
  const known = node !== undefined || own.length > 0;
  const common = {
    ...{ name, address, serves },
    sshAddress: planned?.sshAddress ?? record?.sshAddress ?? node?.sshAddress,
    recorded: !known,
    // If no API server responds, each host may be a node.
    isNode: node !== undefined || status.nodes.length === 0,
    down: seen === undefined ? known && node?.ready !== true && own.every(({ answers }) => !answers) : !seen,
  };
  if (planned === undefined) return { ...common, to: "out", members: own, pods: [] };
  if (planned.role === "worker" && (serves || record?.to === "worker"))
    return { ...common, to: "worker", members: own, pods: [] };
  const members = own.filter((item) => item.name !== "" && !plan.etcd.some(({ name: known }) => known === item.name));
  const pods = [...new Set([...members.map(podOf), ...stalePods(plan, status, name)])];
  return pods.length === 0 ? undefined : { ...common, to: "fewer", members, pods };
}

/** Nodes that have another address in the plan, and no etcd member that responds at the old one: they leave, and join again. */
export function movedHosts({ hosts }: ControlPlanePlan, { nodes, members }: ControlPlaneStatus): LeavingHost[] {
  return hosts.flatMap(({ name, address, sshAddress }): LeavingHost[] => {
    const node = nodes.find((item) => item.name === name);
    const own = members.filter(({ host }) => host === name);
    if (node === undefined || node.addresses.length === 0 || node.addresses.includes(address)) return [];
    // A worker's kubelet also connects from the new address, so its node may be Ready.
    if (own.some(({ answers }) => answers)) return [];
    const serves = node.labels[controlPlaneLabel] !== undefined;
    return [
      {
        name,
        address,
        sshAddress,
        to: "out",
        isNode: true,
        serves,
        members: own,
        pods: [],
        recorded: false,
        down: true,
      },
    ];
  });
}

/** Static pod of a member, whose name is such as `a`, `a.2`, `a.events` or `a.events.2`. */
export function podOf({ cluster, name }: LiveMember): string {
  return `${cluster === "main" ? "etcd" : "events-etcd"}${/\.(\d+)$/.exec(name)?.[1] ?? ""}`;
}

/** Pods of additional members and API servers that run on a host although its plan does not have them. */
function stalePods({ etcd, apiServers }: ControlPlanePlan, { hosts }: ControlPlaneStatus, name: string): string[] {
  const servers = apiServers.filter(({ host }) => host === name);
  const planned = new Set([
    ...etcd.filter(({ host }) => host === name).map(({ pod }) => pod),
    ...servers.flatMap(({ number }) => serverPods.map((pod) => `${pod}${number === 1 ? "" : number}`)),
  ]);
  const running = hosts.find(({ host }) => host === name)?.pods ?? [];
  return running.filter((pod) => /^(events-etcd\d*|(etcd|kube-[a-z-]+)\d+)$/.test(pod) && !planned.has(pod));
}

const serverPods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

const hostOfUrl = (url = "") => /\/\/(.*):\d+$/.exec(url)?.[1];
