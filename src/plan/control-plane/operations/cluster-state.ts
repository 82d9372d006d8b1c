import { type ControlPlanePlan, type EtcdCluster, hostDirectory, sshAnnotation } from "../layout/index.ts";
import {
  etcdFunctions,
  type HostFindings,
  membershipText,
  parseFindings,
  type EtcdHealth,
  healthOf,
} from "../members/index.ts";
import { lines, list, parseJson, prelude, shellText, formatProblem } from "../../util/index.ts";
import { changedAddressProblem } from "../steps/index.ts";

/** A value that was read from a cluster, or the reason why it could not be read. */
export type QueryResult<T> = { readonly value: T } | { readonly reason: string };

/** What the hosts of a running cluster report; reading it changes nothing. */
export interface ControlPlaneStatus {
  /** Hosts of the plan that responded. */
  readonly hosts: readonly LiveHost[];
  /** Empty if no API server responded. */
  readonly nodes: readonly LiveNode[];
  readonly members: readonly LiveMember[];
  /** Active alarms of etcd, such as `NOSPACE`. */
  readonly alarms: readonly string[];
  /** Nodes with a keepalived, which claims the API's address. */
  readonly addressHolders: readonly string[];
  /** Hosts whose removal or change of role has started and not ended. */
  readonly leaving: readonly LeavingRecord[];
  /** Hosts that the plan does not have, and whether SSH connects to them. @default not tried */
  readonly others?: Readonly<Record<string, boolean>> | undefined;
  /** Nodes that are excluded from `nodes`, because quorum has not added them. @default none */
  readonly foreign?: readonly string[] | undefined;
}

/** ConfigMap in kube-system that lists the hosts whose removal has started: data by host. */
export const leavingRecords = "quorum-leaving";

/** What an interrupted `control-plane resize` must know of a host to continue. */
export interface LeavingRecord {
  readonly host: string;
  readonly address: string;
  readonly sshAddress?: string | undefined;
  readonly to: "out" | "worker";
}

/** One host's role in its cluster. */
export interface LiveHost extends Pick<HostFindings, "host" | "cluster" | "authorities" | "joined" | "pods"> {
  /** Settings that the cluster was created with, by their keys in `quorum:controlPlane`; only on the host that created it. */
  readonly facts: Readonly<Record<string, string>>;
}

export interface LiveNode {
  readonly name: string;
  /** Its InternalIPs; empty until a cloud controller manager has set them. */
  readonly addresses: readonly string[];
  /** Address for SSH, if the stack sets a different one. */
  readonly sshAddress?: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly value?: string; readonly effect: string }[];
  readonly ready: boolean;
  readonly unschedulable: boolean;
  /** Version without a `v`. */
  readonly kubelet: string;
}

export interface LiveMember {
  readonly cluster: EtcdCluster;
  /** Empty until its first start. */
  readonly name: string;
  readonly host: string;
  readonly peerUrl: string;
  readonly learner: boolean;
  /** Whether it runs and has a leader. */
  readonly answers: boolean;
  readonly leads: boolean;
}

/** The members of one etcd cluster that have a vote. */
export const votersOf = (members: readonly LiveMember[], cluster: EtcdCluster = "main") =>
  members.filter((member) => member.cluster === cluster && !member.learner);

/** Health of the main etcd with these members. */
export function healthWith(members: readonly LiveMember[]): EtcdHealth {
  const voters = votersOf(members);
  return healthOf(voters.length, voters.filter(({ answers }) => answers).length);
}

const nodeFields = [
  "{.metadata.name}",
  '{.status.addresses[?(@.type=="InternalIP")].address}',
  "{.metadata.labels}",
  "{.spec.taints}",
  '{.status.conditions[?(@.type=="Ready")].status}',
  "{.spec.unschedulable}",
  "{.status.nodeInfo.kubeletVersion}",
  `{.metadata.annotations.${sshAnnotation.replaceAll(".", "\\.")}}`,
].join('{"\\t"}');

/**
 * Prints `key value` lines of a host and of the cluster that it belongs to. For bash: the requests run in parallel.
 *
 * @param requestSeconds after which an API server or an etcd member counts as down
 */
export function clusterScript(host: string, requestSeconds = 3): string {
  const each = (text: string) => `'jsonpath={range .items[*]}${text}{"\\n"}{end}'`;
  return lines(
    prelude,
    "set +e",
    etcdFunctions,
    membershipText,
    shellText("hosts/cluster-state.sh", {
      host,
      hostFolder: hostDirectory,
      nodes: each(`node ${nodeFields}`),
      addressHolders: each("keepalived {.spec.nodeName}"),
      leavingRecords,
      requestSeconds,
    }),
  );
}

/**
 * Parses the output of `clusterScript` from each host.
 *
 * @param answers by host
 * @returns undefined if none of the hosts belongs to a cluster
 * @throws if an output is incomplete
 */
export function parseControlPlaneStatus(
  plan: Pick<ControlPlanePlan, "clusterName" | "hosts" | "etcdHosts">,
  responses: ReadonlyMap<string, string>,
): QueryResult<ControlPlaneStatus> | undefined {
  const hosts = [...responses].map(([host, text]) => hostOf(host, text, plan.clusterName));
  const own = hosts.filter(({ cluster }) => cluster === plan.clusterName);
  const others = hosts.flatMap(({ host, cluster }) => (cluster === undefined ? [] : [`${host} belongs to ${cluster}`]));
  if (own.length === 0) return others.length === 0 ? undefined : { reason: list(others) };
  // All report the same cluster, except a member that lost its data and only knows itself.
  const read = (key: string) =>
    own.map(({ host }) => valuesOf(responses.get(host) ?? "", key)).reduce((a, b) => (b.length > a.length ? b : a), []);
  const nodes = read("node").map(nodeOf);
  const machines = [
    ...[...plan.hosts, ...plan.etcdHosts].map(({ name, address }) => ({ name, addresses: [address] })),
    ...nodes,
  ];
  const clusters = (["main", "events"] as const).map((cluster) => {
    const statuses = read(`${cluster}-status`).flatMap(statusesOf);
    return { statuses, members: read(`${cluster}-member`).map((line) => memberOf(cluster, line, statuses, machines)) };
  });
  if (clusters[0]?.members.length === 0) {
    const [expired] = read("expired");
    return {
      reason:
        expired === undefined
          ? silentReason(plan, responses)
          : `the certificate ${expired} has expired, which npx quorum control-plane renew repairs`,
    };
  }
  const errors = clusters.flatMap(({ statuses }) => statuses.flatMap(({ Status }) => Status.errors ?? []));
  return {
    value: {
      hosts,
      nodes,
      members: clusters.flatMap(({ members }) => members),
      alarms: [...new Set(errors.flatMap((error) => /alarm:(\w+)/.exec(error)?.[1] ?? []))],
      addressHolders: read("keepalived"),
      leaving: read("leaving").flatMap(leavingOf),
    },
  };
}

function silentReason(
  plan: Pick<ControlPlanePlan, "hosts" | "etcdHosts">,
  responses: ReadonlyMap<string, string>,
): string {
  for (const first of plan.hosts) {
    const [previous = first.address] = valuesOf(responses.get(first.name) ?? "", "address");
    if (previous !== first.address) return formatProblem(changedAddressProblem({ ...plan, first }, previous));
  }
  return "no etcd member reports the others, as after a lost quorum";
}

/**
 * The fields of `etcdctl endpoint status -w json` that are read here. All IDs lose their last digits in the same way.
 */
interface EndpointStatus {
  readonly Endpoint: string;
  readonly Status: {
    readonly header: { readonly member_id: number };
    readonly leader?: number;
    readonly errors?: readonly string[];
  };
}

/** A member that does not respond is `null`. */
function statusesOf(line: string): readonly EndpointStatus[] {
  return (parseJson(line, "etcdctl's answer") as readonly EndpointStatus[] | null) ?? [];
}

function valuesOf(response: string, key: string): string[] {
  const start = `${key} `;
  return response.split("\n").flatMap((line) => (line.startsWith(start) ? [line.slice(start.length)] : []));
}

function hostOf(host: string, response: string, ownCluster: string): LiveHost {
  const { cluster, authorities, joined, pods } = parseFindings(host, response);
  const facts = (cluster === ownCluster ? valuesOf(response, "fact") : []).map((line) => {
    const [key = "", ...value] = line.split(" ");
    return [key, value.join(" ")];
  });
  return { host, cluster, authorities, joined, pods, facts: Object.fromEntries(facts) as LiveHost["facts"] };
}

function nodeOf(line: string): LiveNode {
  const [name = "", addresses = "", labels = "", taints = "", ready, unschedulable, kubelet = "", sshAddress = ""] =
    line.split("\t");
  const json = (text: string, empty: string) => parseJson(text === "" ? empty : text, "kubectl's output");
  return {
    name,
    addresses: addresses === "" ? [] : addresses.split(" "),
    ...(sshAddress !== "" && { sshAddress }),
    labels: json(labels, "{}") as LiveNode["labels"],
    taints: json(taints, "[]") as LiveNode["taints"],
    ready: ready === "True",
    unschedulable: unschedulable === "true",
    kubelet: kubelet.replace(/^v/, ""),
  };
}

/** @param line the ConfigMap's data as JSON; each value is JSON too */
function leavingOf(line: string): LeavingRecord[] {
  const records = parseJson(line, "kubectl's output") as Readonly<Record<string, string>>;
  return Object.entries(records).map(([host, text]) => ({
    host,
    ...(parseJson(text, `ConfigMap ${leavingRecords}`) as Omit<LeavingRecord, "host">),
  }));
}

/** @param line such as `2943212f5e2cf73, started, a, https://192.0.2.11:2380, https://192.0.2.11:2379, false` */
function memberOf(
  cluster: EtcdCluster,
  line: string,
  statuses: readonly EndpointStatus[],
  machines: readonly { readonly name: string; readonly addresses: readonly string[] }[],
): LiveMember {
  const [, , name = "", peerUrl = "", clientUrl = "", learner] = line.split(", ");
  const status = statuses.find(({ Endpoint }) => Endpoint === clientUrl)?.Status;
  const address = /\/\/(.*):\d+$/.exec(peerUrl)?.[1] ?? "";
  const [named = ""] = name.split(".");
  return {
    cluster,
    name,
    host: named === "" ? (machines.find(({ addresses }) => addresses.includes(address))?.name ?? address) : named,
    peerUrl,
    learner: learner === "true",
    answers: (status?.leader ?? 0) !== 0,
    leads: status !== undefined && status.leader === status.header.member_id,
  };
}
