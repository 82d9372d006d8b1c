import { type Selector, selects } from "../objects/index.ts";
import { list } from "../util/index.ts";
import type { ConnectionPlan } from "./connections.ts";
import { isPeer, type Labels, type NamespaceRole, podLabels } from "../calls/index.ts";

/** A call to a namespace outside the stack. */
export interface RemoteCall {
  /** Purpose of the namespace that the caller is in. */
  readonly place: NamespaceRole;
  /** The user's key. */
  readonly why: string;
  /** Labels of the calling pods. */
  readonly from: Labels;
  readonly namespace: string;
  readonly service: string | undefined;
  readonly labels: Labels | undefined;
  readonly port: number | undefined;
}

/** The fields of a NetworkPolicy that determine allowed ingress. */
export interface IngressPolicy {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly podSelector?: Selector | undefined;
    readonly policyTypes?: readonly string[];
    readonly ingress?: readonly {
      readonly from?: readonly {
        readonly podSelector?: Selector | undefined;
        readonly namespaceSelector?: Selector | undefined;
      }[];
      readonly ports?: readonly { readonly port?: number | string; readonly endPort?: number }[];
    }[];
  };
}

export function remoteCalls({ connections }: ConnectionPlan): RemoteCall[] {
  return connections.flatMap(({ from, to, port, why }): RemoteCall[] => {
    if (to.kind !== "elsewhere" || !isPeer(from)) return [];
    const { namespace, service, labels } = to;
    return [{ why, place: from.place, from: podLabels(from), namespace, service, labels, port }];
  });
}

/**
 * The message for a caller that no rule of a namespace's policies allows. If a rule depends on unknown facts, such as
 * an address or another label of the namespace, the caller counts as allowed.
 *
 * @param pods labels of the destination pods
 * @param apps namespace of the caller
 * @returns undefined if no policy denies the call
 */
export function refusalOf(
  call: RemoteCall,
  pods: Labels,
  policies: readonly IngressPolicy[],
  apps: string,
): string | undefined {
  const own = policies.filter(
    ({ spec }) => (spec.policyTypes ?? ["Ingress"]).includes("Ingress") && selects(spec.podSelector, pods),
  );
  const letsIn = own.some(({ spec }) =>
    (spec.ingress ?? []).some(
      ({ from = [], ports = [] }) =>
        (from.length === 0 || from.some((peer) => mayBe(peer, call.from, apps))) &&
        (ports.length === 0 || ports.some((port) => covers(port, call.port))),
    ),
  );
  if (own.length === 0 || letsIn) return undefined;
  const { why, namespace, service = "pods", port } = call;
  const names = own.map(({ metadata }) => metadata.name);
  const at = port === undefined ? "" : ` at port ${port}`;
  return `${why} refers to ${service} in ${namespace}, but the NetworkPolicy ${list(names)} there allows no connections from ${apps}${at}; the owner of that namespace must add one that does`;
}

type PolicyPeer = NonNullable<NonNullable<IngressPolicy["spec"]["ingress"]>[number]["from"]>[number];

function mayBe({ podSelector, namespaceSelector }: PolicyPeer, from: Labels, apps: string): boolean {
  // Without a namespace selector, the peer is in the policy's own namespace; without either selector it is an address.
  if (namespaceSelector === undefined) return podSelector === undefined;
  const nameLabel = "kubernetes.io/metadata.name";
  const { matchLabels = {}, matchExpressions = [] } = namespaceSelector;
  const known = {
    matchLabels: Object.fromEntries(Object.entries(matchLabels).filter(([key]) => key === nameLabel)),
    matchExpressions: matchExpressions.filter(({ key }) => key === nameLabel),
  };
  return selects(known, { [nameLabel]: apps }) && selects(podSelector, from);
}

function covers(
  { port, endPort }: { readonly port?: number | string; readonly endPort?: number },
  requested?: number,
): boolean {
  if (typeof port !== "number" || requested === undefined) return true;
  return requested >= port && requested <= (endPort ?? port);
}
