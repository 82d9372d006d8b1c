import {
  callsApiServer,
  clusterNetwork,
  type Connection,
  type Endpoint,
  outboundOf,
  type OutboundSettings,
  type Peer,
  service,
  tcp,
} from "../calls/index.ts";
import type { NamedPort } from "../services/index.ts";
import { type ConnectionPlan, dnsOf } from "./connections.ts";

/** Pods of one workload or job. */
export interface ConnectablePods {
  /** Their label `app`, unique in the namespace. */
  readonly app: string;
  /** Their ports for clients, the main one first. */
  readonly ports: readonly NamedPort[];
  /** Whether they connect to each other, at any port. */
  readonly peers: boolean;
  /** Whether they connect to the Kubernetes API. */
  readonly apiServer: boolean;
}

/** Pods of a namespace that the program does not manage. */
export interface OtherPods {
  /** Name of their namespace. */
  readonly namespace: string;
  /** Labels of the pods. @default all pods */
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** Allowed connections of a workload's pods. */
export interface PodConnections {
  /** Workloads that they connect to. @default none */
  readonly calls?: readonly ConnectablePods[] | undefined;
  /** Clients of the main port that are not workloads of the program; `outside`: any address. @default none */
  readonly exposedTo?: readonly ("outside" | OtherPods)[] | undefined;
  /** External addresses that they connect to. @default none */
  readonly outbound?: readonly OutboundSettings[] | undefined;
}

/** The connections of workloads in one namespace, with their callees: in addition to these, pods can only use DNS. */
export function connectPods(all: readonly (ConnectablePods & PodConnections)[]): ConnectionPlan {
  const network = clusterNetwork({ mode: "existing" });
  const pods = new Map([...all.flatMap(({ calls = [] }) => calls), ...all].map((item) => [item.app, item]));
  return {
    parties: [...pods.keys()].sort().map(peerOf),
    places: ["apps"],
    network,
    connections: [
      ...dnsOf("apps", network),
      ...[...pods.values()].flatMap(({ app, peers, apiServer }) => [
        ...(peers ? [peersOf(peerOf(app))] : []),
        ...(apiServer ? callsApiServer(peerOf(app), network, `${app}.access`) : []),
      ]),
      ...all.flatMap(connectionsOf),
    ],
  };
}

const peerOf = (app: string): Peer => service(app, {});

const peersOf = (peer: Peer): Connection => {
  return { from: peer, to: peer, port: undefined, protocol: "TCP", why: `${peer.app}.replicas` };
};

function connectionsOf({ app, ports, calls = [], exposedTo = [], outbound = [] }: ConnectablePods & PodConnections) {
  const own = peerOf(app);
  const to = (from: Endpoint, callee: Peer, { port, protocol }: NamedPort, key: string): Connection => {
    return { ...tcp(from, callee, port, `${app}.${key}`), protocol };
  };
  return [
    ...calls.flatMap((callee) => callee.ports.map((port) => to(own, peerOf(callee.app), port, "calls"))),
    ...exposedTo.flatMap((client) => {
      const from: Endpoint = client === "outside" ? { kind: client } : { kind: "elsewhere", ...client };
      return ports.slice(0, 1).map((main) => to(from, own, main, "exposedTo"));
    }),
    ...outboundOf(own, outbound, `${app}.outbound`),
  ];
}
