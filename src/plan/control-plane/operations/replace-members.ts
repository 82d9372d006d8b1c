import {
  type ControlPlanePlan,
  type EtcdCluster,
  type EtcdMember,
  waitForKubeadmLines,
  type PlannedHost,
} from "../layout/index.ts";
import { healthChange, etcdFunctions, type OperationStep, silentEtcd, type EtcdHealth } from "../members/index.ts";
import { lines, prelude, shellText } from "../../util/index.ts";

/**
 * Steps that remove a dead host's members that kubeadm did not create from their clusters. Each runs on the first host,
 * which is up, or on the next host with a member: of several dead hosts, at least one is followed by a running one.
 */
export function generatedRemovals(
  plan: ControlPlanePlan,
  dead: PlannedHost,
  before: EtcdHealth,
  after: EtcdHealth,
): OperationStep[] {
  return (["main", "events"] as const).flatMap((cluster): OperationStep[] => {
    const removed = plan.etcd.filter(
      (item) => item.host === dead.name && item.cluster === cluster && item.madeBy === "quorum",
    );
    const speaker = nextHolder(plan, dead.name, cluster);
    // Without another member there is no cluster to remove it from. This is only possible for events, whose cluster `up` bootstraps again.
    if (removed.length === 0 || speaker === undefined) return [];
    return [
      {
        host: speaker.name,
        what: `removes the lost ${removed.map(({ name }) => name).join(", ")} from ${cluster === "main" ? "etcd" : "the etcd for events"}`,
        script: removalScript(plan, speaker, removed),
        standing: cluster === "main" ? healthChange(before, after) : healthChange(after, after),
      },
    ];
  });
}

function nextHolder(plan: ControlPlanePlan, name: string, cluster: EtcdCluster): PlannedHost | undefined {
  const machines = [...plan.hosts, ...plan.etcdHosts].sort((a, b) => (a.name < b.name ? -1 : 1));
  const at = machines.findIndex((machine) => machine.name === name);
  const following = [plan.first, ...machines.slice(at + 1), ...machines.slice(0, at)];
  return following.find((item) => plan.etcd.some((member) => member.host === item.name && member.cluster === cluster));
}

/** On a host with a member of the same cluster: removes these members, unless one responds. */
export function removalScript(plan: ControlPlanePlan, speaker: PlannedHost, removed: readonly EtcdMember[]): string {
  const [item] = removed;
  const own = plan.etcd.find((member) => member.host === speaker.name && member.cluster === item?.cluster);
  const at = `https://127.0.0.1:${own?.ports.client ?? 0}`;
  return lines(
    prelude,
    waitForKubeadmLines(speaker),
    etcdFunctions,
    ...removed.map(({ name, host, peerUrl, clientUrl }) =>
      shellText("hosts/member-remove.sh", { name, host, peerUrl, clientUrl, at, silent: silentEtcd(speaker.name) }),
    ),
    ...(item?.cluster === "main" && own?.number === 1 ? [`standing`] : []),
  );
}
