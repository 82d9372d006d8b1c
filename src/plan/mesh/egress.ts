import type { ConnectionPlan } from "../connections/index.ts";
import { isPeer, type NamespaceRole, samePeer, serviceHost } from "../calls/index.ts";
import type { Mapping } from "../objects/index.ts";
import { present } from "../util/index.ts";
import { type AuthorizationInputs, principalOf } from "./authorization.ts";
import {
  calledPort,
  entryOf,
  type ExternalHost,
  externalHostName,
  isReadable,
  type MeshObject,
  networking,
  connectRetries,
  retryPolicy,
  rulesOf,
  seconds,
  security,
} from "./routes/index.ts";
import { hasProxy } from "./members.ts";
import { egressGateway, egressPortOf, gatewaySelector } from "../catalog/index.ts";

type Names = Readonly<Record<NamespaceRole, string>>;

/** An external host that is reached through the egress gateway. */
interface Hops {
  readonly name: string;
  readonly external: ExternalHost;
  /** Hostname in the mesh, which is also the SNI that the gateway distinguishes connections by. */
  readonly host: string;
  /** Gateway object, as a route refers to it. */
  readonly gateway: string;
  /** Port of the gateway. */
  readonly port: number;
  /** Destinations of the first and the second hop. */
  readonly first: Mapping;
  readonly second: Mapping;
}

function hopsOf(name: string, external: ExternalHost, namespaces: Names): Hops {
  const host = externalHostName(name, external);
  const port = egressPortOf(external.protocol);
  const service = serviceHost({ service: egressGateway.app, namespace: namespaces[egressGateway.place] });
  return {
    name,
    external,
    host,
    gateway: `${namespaces[egressGateway.place]}/${gatewayName(name)}`,
    port,
    first: { destination: { host: service, subset: name, port: { number: port } } },
    second: { destination: { host, port: { number: calledPort(external) } } },
  };
}

const gatewayName = (name: string) => `egress-${name}`;

/**
 * Routes to an external host in two hops: by mutual TLS to the egress gateway, and from there to the host. The objects are for the
 * services' namespace; the route is last, as it refers to the others.
 *
 * Retries and similar settings apply to the second hop, which connects to the host; only the timeout applies to the whole request.
 *
 * @see https://istio.io/latest/docs/tasks/traffic-management/egress/egress-gateway/
 */
export function egressObjects(name: string, external: ExternalHost, namespaces: Names): MeshObject[] {
  const hops = hopsOf(name, external, namespaces);
  const { host } = hops;
  const exportTo = [".", namespaces[egressGateway.place]];
  const common = { apiVersion: networking, name };
  return [
    { ...common, kind: "ServiceEntry", spec: { ...entryOf(name, opaque(external)), exportTo } },
    ...rulesOf(name, external).map((trafficPolicy) => ({
      ...common,
      kind: "DestinationRule",
      spec: { host, exportTo, trafficPolicy },
    })),
    {
      ...common,
      kind: "DestinationRule",
      // The dot avoids conflicts with the objects of the hosts themselves.
      name: `egress.${name}`,
      spec: {
        host: serviceHost({ service: egressGateway.app, namespace: namespaces[egressGateway.place] }),
        exportTo: ["."],
        subsets: [{ name, trafficPolicy: { tls: { mode: "ISTIO_MUTUAL", sni: host } } }],
      },
    },
    {
      ...common,
      kind: "VirtualService",
      spec: { hosts: [host], gateways: ["mesh", hops.gateway], exportTo, ...routesOf(hops) },
    },
  ];
}

/** A caller's own TLS connection to an address has no SNI to route by; the address is enough. */
function opaque(external: ExternalHost): ExternalHost {
  return byAddress(external) && !isReadable(external) ? { ...external, protocol: "tcp" } : external;
}

const byAddress = ({ address }: ExternalHost) => address !== undefined;

function routesOf(hops: Hops): Mapping {
  const { external, gateway, host, port, first, second } = hops;
  if (isReadable(external)) return { http: requestRoutes(hops) };
  const inside = { gateways: ["mesh"], port: calledPort(external) };
  const atGateway = { match: [{ gateways: [gateway], port }], route: [second] };
  if (external.protocol !== "tcp" && !byAddress(external))
    return { tls: [{ match: [{ ...inside, sniHosts: [host] }], route: [first] }], tcp: [atGateway] };
  const subnets = external.address === undefined ? {} : { destinationSubnets: [`${external.address}/32`] };
  return { tcp: [{ match: [{ ...inside, ...subnets }], route: [first] }, atGateway] };
}

/**
 * The gateway distinguishes requests by their host, which cannot be an address: between the hops, such a request uses
 * the host's name in the mesh.
 */
function requestRoutes({ external, gateway, host, port, first, second }: Hops): Mapping[] {
  const { address, retries, timeoutMillis } = external;
  const number = calledPort(external);
  const authority = address === undefined ? undefined : number === 80 ? address : `${address}:${number}`;
  return [
    present({
      name: "to-gateway",
      match: [{ gateways: ["mesh"], port: number }],
      route: [first],
      rewrite: authority === undefined ? undefined : { authority: host },
      timeout: timeoutMillis === undefined ? undefined : seconds(timeoutMillis),
      // All other retry conditions apply to the second hop.
      retries: connectRetries,
    }),
    present({
      name: "to-host",
      match: [{ gateways: [gateway], port }],
      route: [second],
      rewrite: authority === undefined ? undefined : { authority },
      retries: retries && retryPolicy(retries),
    }),
  ];
}

/** Settings that determine which callers can use the egress gateway. */
export interface EgressInputs extends AuthorizationInputs {
  readonly mesh: AuthorizationInputs["mesh"] & { readonly external: Readonly<Record<string, ExternalHost>> };
}

/**
 * Listeners of the egress gateway, and the callers that it allows for each external host: exactly those that declare
 * it. A caller is identified by its certificate, a host by the SNI of the caller's proxy, which also selects the
 * listener's routes: a caller that is allowed to reach one host cannot reach another over the same connection.
 *
 * The objects belong in the gateway's own namespace.
 */
export function egressGateObjects(plan: ConnectionPlan, inputs: EgressInputs): MeshObject[] {
  const { mesh, namespaces } = inputs;
  const led = Object.entries(mesh.external).filter(([, { gateway }]) => gateway);
  if (led.length === 0) return [];
  const hops = led.map(([name, external]) => hopsOf(name, external, namespaces));
  return [
    {
      apiVersion: security,
      kind: "AuthorizationPolicy",
      name: egressGateway.app,
      spec: {
        selector: { matchLabels: gatewaySelector(egressGateway) },
        action: "ALLOW",
        rules: hops.flatMap((hop) => ruleOf(hop, plan, inputs)),
      },
    },
    ...hops.map(({ name, external, host, port }) => ({
      apiVersion: networking,
      kind: "Gateway",
      name: gatewayName(name),
      spec: {
        selector: gatewaySelector(egressGateway),
        servers: [
          {
            port: { number: port, name: gatewayName(name), protocol: isReadable(external) ? "HTTPS" : "TLS" },
            hosts: [`${namespaces.apps}/${host}`],
            tls: { mode: "ISTIO_MUTUAL" },
          },
        ],
      },
    })),
  ];
}

function ruleOf({ name, host, port }: Hops, plan: ConnectionPlan, inputs: EgressInputs): Mapping[] {
  const principals = plan.connections.flatMap(({ from, to, external }) =>
    external === name && samePeer(to, egressGateway) && isPeer(from) && hasProxy(from, inputs)
      ? [principalOf(from, inputs)]
      : [],
  );
  if (principals.length === 0) return [];
  return [
    {
      from: [{ source: { principals: [...new Set(principals)].sort() } }],
      to: [{ operation: { ports: [String(port)] } }],
      when: [{ key: "connection.sni", values: [host] }],
    },
  ];
}
