import { connectionIndex, type ConnectionPlan } from "../connections/index.ts";
import { meshPorts, parts, proxyStatsPath } from "../catalog/index.ts";
import { type Connection, type Peer, type NamespaceRole, samePeer } from "../calls/index.ts";
import type { Mapping } from "../objects/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { byKey, present } from "../util/index.ts";
import { hasIdentity, hasProxy, type MembershipInputs } from "./members.ts";
import { type MeshObject, security } from "./routes/index.ts";

/** Settings that the authorization policies depend on. */
export interface AuthorizationInputs extends MembershipInputs {
  readonly mesh: MembershipInputs["mesh"] & { readonly trustDomain: string };
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  /** The cluster's existing ingress controller. */
  readonly ingress?:
    Slice<StackKeys["ingress"], "controllerNamespace?" | "controllerNetwork?" | "gateway?.namespace?"> | undefined;
}

/** Metrics path of the sample app, and of every scraped service. */
const metricsPath = "/metrics";

/**
 * Authorization policies: each service allows the requests that the connections declare, and the namespace denies all
 * others. Callers are identified by their certificates. The few callers outside the mesh have none: they are allowed in
 * plain text where the connections list them, and only at that port; the network policies restrict their addresses.
 *
 * The kubelet's probes go to each pod's agent, which no policy covers.
 */
export function planAuthorization(plan: ConnectionPlan, inputs: AuthorizationInputs): MeshObject[] {
  const taken = connectionIndex(plan, "to");
  const services = plan.parties.filter((peer) => peer.kind === "service" && hasProxy(peer, inputs));
  return [
    {
      apiVersion: security,
      kind: "PeerAuthentication",
      name: "default",
      spec: { mtls: { mode: "STRICT" } },
    },
    ...services.flatMap((peer) => policiesOf(peer, taken(peer), inputs)),
    // Last: without the other policies it would deny the requests that they allow.
    { apiVersion: security, kind: "AuthorizationPolicy", name: "default-deny", spec: {} },
  ];
}

/** Whether a caller may have no certificate. */
function isPlain({ from, isMutual = false }: Connection, inputs: AuthorizationInputs): boolean {
  return !isMutual && !hasIdentity(from, inputs);
}

function plainPortsOf(taken: readonly Connection[], inputs: AuthorizationInputs): number[] {
  const plain = taken.filter((item) => isPlain(item, inputs)).flatMap(({ port }) => port ?? []);
  return [...new Set(plain)].sort((a, b) => a - b);
}

/** The ports of services in the mesh that also accept plain text. */
export function permissivePorts(
  plan: ConnectionPlan,
  inputs: AuthorizationInputs,
): { service: string; port: number }[] {
  const services = plan.parties.filter((peer) => peer.kind === "service" && hasProxy(peer, inputs));
  if (services.length === 0) return [];
  const taken = connectionIndex(plan, "to");
  return services.flatMap((peer) => plainPortsOf(taken(peer), inputs).map((port) => ({ service: peer.app, port })));
}

function policiesOf(peer: Peer, taken: readonly Connection[], inputs: AuthorizationInputs): MeshObject[] {
  const selector = { matchLabels: { app: peer.app } };
  const plainPorts = plainPortsOf(taken, inputs);
  const common = { name: peer.app, app: peer.app };
  return [
    {
      ...common,
      apiVersion: security,
      kind: "AuthorizationPolicy",
      spec: { selector, action: "ALLOW", rules: rulesOf(taken, inputs) },
    },
    ...(plainPorts.length === 0
      ? []
      : [
          {
            ...common,
            apiVersion: security,
            kind: "PeerAuthentication",
            spec: {
              selector,
              mtls: { mode: "STRICT" },
              portLevelMtls: Object.fromEntries(plainPorts.map((port) => [String(port), { mode: "PERMISSIVE" }])),
            },
          },
        ]),
  ];
}

/** One rule for all callers that are allowed the same requests. */
function rulesOf(taken: readonly Connection[], inputs: AuthorizationInputs): Mapping[] {
  const rules = taken.map((connection) => ({
    isPlain: isPlain(connection, inputs),
    source: hasIdentity(connection.from, inputs) ? principalOf(connection.from, inputs) : undefined,
    namespaces: namespacesOf(connection, inputs),
    operation: operationOf(connection),
  }));
  const together = Map.groupBy(rules, ({ operation }) => JSON.stringify(operation));
  return [...together].sort(byKey).flatMap(([, group]) => {
    const principals = [...new Set(group.flatMap(({ source }) => source ?? []))].sort();
    const [first] = group;
    const namespaces = [...new Set(group.flatMap((item) => item.namespaces))];
    const from = [
      ...(principals.length > 0 ? [{ source: { principals } }] : []),
      ...(namespaces.length > 0 ? [{ source: { namespaces } }] : []),
      // Callers without any certificate. Clients in the mesh that are not listed above are still denied.
      ...(group.some((item) => item.isPlain) ? [{ source: { notPrincipals: ["*"] } }] : []),
    ];
    const operation = first?.operation ?? {};
    // Callers that may send any request are allowed by a rule without an operation.
    return [{ from, ...(Object.keys(operation).length > 0 && { to: [{ operation }] }) }];
  });
}

/**
 * Namespaces of callers that may have a certificate of the mesh, though the stack does not create them: the cluster's own ingress controller, as
 * a gateway or with a proxy, and clients in other namespaces.
 */
function namespacesOf({ from }: Connection, { ingress = {} }: AuthorizationInputs): string[] {
  if (from.kind === "elsewhere") return [from.namespace];
  const { controllerNamespace, controllerNetwork, gateway } = ingress;
  const isController = from.kind === (controllerNetwork === "outside" ? "outside" : "controller");
  return isController ? [controllerNamespace ?? gateway?.namespace ?? []].flat() : [];
}

/** A peer's principal in the mesh. */
export function principalOf({ place, account }: Peer, { mesh, namespaces }: AuthorizationInputs): string {
  return `${mesh.trustDomain}/ns/${namespaces[place]}/sa/${account}`;
}

function operationOf({ from, port, asked = {} }: Connection): Mapping {
  const series = port === meshPorts.secureStats ? proxyStatsPath : metricsPath;
  const limits = samePeer(from, parts.prometheus.pods) ? { methods: ["GET"], paths: asked.paths ?? [series] } : asked;
  const sorted = (strings: readonly string[] | undefined) => strings && [...new Set(strings)].sort();
  return present({
    ports: port === undefined ? undefined : [String(port)],
    methods: sorted(limits.methods),
    paths: sorted(limits.paths),
  });
}
