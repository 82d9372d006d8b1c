import type { Config } from "../../config/parse.ts";
import type { PublicRoute } from "../../engine/diagnosis/routes.ts";
import { namespaceRoleOf } from "../../plan/calls/index.ts";
import { ingressUrl } from "../../plan/urls/index.ts";

/** The route of a service. A gateway of the mesh has routes of its own, which report no status. */
export function publicRouteOf(name: string, { services, namespaces, ingress }: Config): PublicRoute | undefined {
  const service = services[name];
  if (service?.ingress === undefined || ingress.controller === "istio") return undefined;
  const kind = service.ingress.api;
  const apiVersion = kind === "Ingress" ? "networking.k8s.io/v1" : "gateway.networking.k8s.io/v1";
  const namespace = namespaces[namespaceRoleOf(service)];
  return { apiVersion, kind, namespace, name, url: ingressUrl(service.ingress, ingress) };
}
