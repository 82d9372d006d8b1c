import {
  adminKubeconfig,
  type ControlPlanePlan,
  type EtcdMember,
  hostDirectory,
  waitForKubeadmLines,
  internalApiName,
} from "../layout/index.ts";
import { endSeconds, etcdFunctions, podFunctionsOf } from "../members/index.ts";
import { removeFirewall } from "../steps/index.ts";
import { leavingRecords, type LiveMember, type LiveNode } from "./cluster-state.ts";
import type { LeavingHost } from "./leaving-hosts.ts";
import type { LocalVolume } from "./drain-blockers.ts";
import { drainLine } from "./upgrade-scripts.ts";
import { indent, lines, prelude, shellQuote, shellText } from "../../util/index.ts";
import { nodePorts } from "../../catalog/index.ts";

/** Directory for a host's removed manifests, until it is reset. */
const removed = `${hostDirectory}/removed`;

const inSystem = `kubectl --kubeconfig ${adminKubeconfig} --namespace kube-system`;
const patchRecords = (data: object) =>
  `${inSystem} patch configmap ${leavingRecords} --type merge --patch ${shellQuote(JSON.stringify({ data }))} >&2`;

/** On the first host: records that a host leaves, so that an interrupted run can continue, and drains it if it leaves the cluster. */
export function startLeavingScript(
  { name, address, sshAddress, to, isNode }: LeavingHost,
  abandoned: readonly LocalVolume[],
): string {
  const record = JSON.stringify({ address, sshAddress, to });
  return lines(
    prelude,
    `${inSystem} create configmap ${leavingRecords} >/dev/null 2>&1 || true`,
    patchRecords({ [name]: record }),
    // The volume's directory stays on the disk. A claim is only deleted once its pods have left the host.
    ...abandoned.flatMap((volume) => {
      const [namespace = "", claim = ""] = volume.claim.split("/");
      return [
        `kubectl --kubeconfig ${adminKubeconfig} patch pv ${volume.name} --patch '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' >&2`,
        `kubectl --kubeconfig ${adminKubeconfig} --namespace ${namespace} delete pvc ${claim} --ignore-not-found --wait=false >&2`,
      ];
    }),
    ...(isNode && to === "out"
      ? [
          `if kubectl --kubeconfig ${adminKubeconfig} get node ${name} >/dev/null 2>&1; then`,
          indent(drainLine({ name })),
          `fi`,
        ]
      : []),
  );
}

/** On the first host: deletes the node, or its control-plane labels, and everything that the host recorded about it. */
export function endLeavingScript({ name, to, isNode }: LeavingHost): string {
  const kubectl = `kubectl --kubeconfig ${adminKubeconfig}`;
  const role = "node-role.kubernetes.io/control-plane";
  const node =
    to === "out"
      ? [`${kubectl} delete node ${name} --ignore-not-found --timeout=60s >&2`]
      : [
          `${kubectl} taint node ${name} ${role}:NoSchedule- >/dev/null 2>&1 || true`,
          // Last: by this label, an interrupted run finds the host.
          `${kubectl} label node ${name} node.kubernetes.io/exclude-from-external-load-balancers- ${role}- >&2`,
        ];
  return lines(
    prelude,
    // A host of this name that joins later gets its own ticket, labels and certificate.
    `rm -f /var/lib/quorum/steps/*-${name}-ticket.* /var/lib/quorum/steps/*-${name}-node.*`,
    ...(isNode ? node : []),
    `records=$(${inSystem} get configmap ${leavingRecords} --ignore-not-found -o name)`,
    `if [ -n "$records" ]; then`,
    `  ${patchRecords({ [name]: null })}`,
    `  [ -n "$(${inSystem} get configmap ${leavingRecords} -o 'jsonpath={.data}')" ] || ${inSystem} delete configmap ${leavingRecords} >&2`,
    `fi`,
  );
}

/** Lines that end a script on a host that an earlier run has already reset. */
const unlessReset = `[ -e ${hostDirectory}/cluster ] || exit 0`;

/**
 * On a host that leaves or becomes a worker: stops its API server.
 *
 * @param endpoint of the API, for the kubelet of a host that stays
 */
export function stopControlPlaneScript(host: LeavingHost, endpoint: string): string {
  const { name, address, to } = host;
  return lines(
    prelude,
    unlessReset,
    waitForKubeadmLines(host),
    podFunctionsOf(host, removed),
    `mkdir -p ${removed}`,
    ...(to === "worker" ? [shellText("hosts/kubelet-endpoint.sh", { endpoint })] : []),
    shellText("hosts/control-plane-stop.sh", { host: name, address, held: removed, endSeconds }),
  );
}

/**
 * On a host with a member that stays: removes other members.
 *
 * @param lost whether they are permanently lost. Otherwise all remaining members must respond, as one less can fail
 *   afterwards.
 */
export function removeMembersScript(speaker: EtcdMember, members: readonly LiveMember[], lost: boolean): string {
  const at = `https://127.0.0.1:${speaker.ports.client}`;
  return lines(
    prelude,
    etcdFunctions,
    shellText("hosts/etcd-leader.sh"),
    shellText("hosts/member-leave.sh", { at, own: speaker.peerUrl }),
    ...members.map(
      ({ name, host, peerUrl }) => `${lost ? "remove_lost" : "remove_member"} ${name === "" ? host : name} ${peerUrl}`,
    ),
    ...(speaker.cluster === "main" ? [`standing ${at}`] : []),
  );
}

/** On a host that leaves, after its etcd members were removed. */
export function resetScript({ clusterName }: ControlPlanePlan, host: LeavingHost): string {
  const { name, address } = host;
  return lines(
    prelude,
    unlessReset,
    waitForKubeadmLines(host),
    shellText("hosts/host-reset.sh", {
      host: name,
      address,
      hostFolder: hostDirectory,
      cluster: shellQuote(clusterName),
      removeFirewall,
      apiName: internalApiName,
    }),
  );
}

/** The same on a host with a new address, unless that address is a mistake: it leads to another host, or the old one still exists. */
export function resetMovedScript(plan: ControlPlanePlan, host: LeavingHost, nodes: readonly LiveNode[]): string {
  const { name, address } = host;
  const [previous = ""] = nodes.find((node) => node.name === name)?.addresses ?? [];
  return lines(
    prelude,
    shellText("hosts/host-moved.sh", {
      host: name,
      address,
      previous,
      hasKubelet: kubeletProbe(previous),
      hostFolder: hostDirectory,
    }),
    resetScript(plan, host),
  );
}

/** On the first host: rejects a new address while a kubelet runs at the old one, whose firewall hides it from a new machine. */
export function oldAddressScript({ name, address }: LeavingHost, nodes: readonly LiveNode[]): string {
  const [previous = ""] = nodes.find((node) => node.name === name)?.addresses ?? [];
  return lines(
    prelude,
    `! ${kubeletProbe(previous)} || fail "quorum:controlPlane.hosts.${name}.address is ${address}, but a kubelet still runs at ${previous}; turn that machine off, or set the address back"`,
  );
}

/** On a host that stays as a worker, after its etcd members were removed: deletes what a worker must not have. */
export function becomeWorkerScript(host: LeavingHost): string {
  return lines(
    prelude,
    waitForKubeadmLines(host),
    podFunctionsOf(host, removed),
    shellText("hosts/become-worker.sh", {
      host: host.name,
      address: host.address,
      hostFolder: hostDirectory,
      endSeconds,
    }),
  );
}

/** On a host that keeps its role: stops additional members and API servers, and deletes their data. */
export function removePodsScript(plan: ControlPlanePlan, host: LeavingHost, pods: readonly string[]): string {
  const managed = plan.etcd
    .filter((item) => item.host === host.name && item.madeBy === "kubeadm")
    .map(({ pod }) => pod);
  return lines(
    prelude,
    waitForKubeadmLines(host),
    podFunctionsOf(host, removed),
    `mkdir -p ${removed}`,
    // kubeadm manages the member that remains.
    ...managed.map((pod) => `rm -f ${hostDirectory}/members/${pod}.*`),
    shellText("hosts/pods-remove.sh", {
      pods: pods.join(" "),
      hostFolder: hostDirectory,
      held: removed,
      adminKubeconfig,
      endSeconds,
    }),
  );
}

/**
 * On a worker that is promoted to a control-plane host: makes the next `up` resume its join, which gives it the new
 * role.
 */
export const joinAgainScript = lines(prelude, `rm -f ${hostDirectory}/join.done`);

/** A command that succeeds if a kubelet accepts connections at an address. */
export function kubeletProbe(address: string): string {
  return `timeout 3 bash -c ': <"/dev/tcp/$0/${nodePorts.kubelet}"' ${shellQuote(address)} 2>/dev/null`;
}
