import type { ConnectionPlan } from "../connections/index.ts";
import { type AuthorizationInputs, planAuthorization } from "./authorization.ts";
import {
  type EdgeGateway,
  edgeRoutes,
  edgeTokens,
  externalObjects,
  type JwtSettings,
  type MeshObject,
  planRoutes,
  type RouteTable,
} from "./routes/index.ts";
import { egressGateObjects, egressObjects } from "./egress.ts";
import { edgeGatewayName, isMeshed } from "../catalog/index.ts";
import { planOutbound, planSidecars, type SidecarInputs } from "./sidecars.ts";

/** Settings of a stack for the traffic in its mesh. */
export interface TrafficInputs extends SidecarInputs {
  readonly mesh: SidecarInputs["mesh"] & AuthorizationInputs["mesh"] & { readonly jwt?: JwtSettings | undefined };
  readonly ingress: { readonly controller: "traefik" | "istio" | "existing" } & AuthorizationInputs["ingress"];
}

/** The complete traffic plan, before any object is created. */
export interface TrafficPlan {
  /** Authorization policies; the last denies everything else. */
  readonly authorization: readonly MeshObject[];
  /** Sidecars and ServiceEntries: the hosts that proxies know, including external ones. */
  readonly reach: readonly MeshObject[];
  /** Objects in the egress gateway's namespace. */
  readonly egress: readonly MeshObject[];
  readonly tables: readonly RouteTable[];
  readonly edge: readonly MeshObject[];
  /** Objects in the ingress gateway's namespace. */
  readonly tokens: readonly MeshObject[];
  /** Namespaces of proxies that can see the services' routes. */
  readonly visibleIn: readonly string[];
}

/** @returns undefined if the stack has no mesh */
export function planTraffic(plan: ConnectionPlan, inputs: TrafficInputs): TrafficPlan | undefined {
  const { mesh, namespaces, services, ingress } = inputs;
  if (!isMeshed(mesh)) return undefined;
  const atEdge = ingress.controller === "istio";
  const gateway: EdgeGateway = {
    gateway: `${namespaces.ingress}/${edgeGatewayName}`,
    namespace: namespaces.ingress,
  };
  return {
    authorization: planAuthorization(plan, inputs),
    reach: [
      ...planSidecars(plan, inputs),
      ...planOutbound(plan, inputs),
      ...Object.entries(mesh.external).flatMap(([name, external]) =>
        external.gateway ? egressObjects(name, external, namespaces) : externalObjects(name, external),
      ),
    ],
    egress: egressGateObjects(plan, inputs),
    tables: planRoutes(services, namespaces.apps, atEdge),
    edge: atEdge ? edgeRoutes(services, namespaces.apps, gateway) : [],
    tokens: atEdge ? edgeTokens(mesh.jwt, services) : [],
    visibleIn: atEdge ? [".", namespaces.ingress] : ["."],
  };
}
