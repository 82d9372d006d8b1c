import type { Config } from "../../config/parse.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { platformParts } from "../../plan/catalog/index.ts";
import { hostnamesOf, redirectedHostnames, requestedHostname, usesTraefik } from "../../plan/ingress/index.ts";
import { visitorPort } from "../../plan/services/index.ts";
import { ingressUrl } from "../../plan/urls/index.ts";
import type { LiveProbe } from "../kubernetes/live-fields.ts";
import { serviceNamespaces } from "./cause.ts";
import type { TraefikAddress } from "./redirect-loops.ts";

/** A request like that of a service's visitors. */
export interface VisitorRequest {
  readonly service: string;
  readonly namespace: string;
  readonly request: NonNullable<LiveProbe["httpGet"]> & { readonly path: string; readonly port: number };
  /** Whether a release that only answers it with 5xx, or with a redirect loop, fails. Otherwise it gets a warning. */
  readonly isRequired: boolean;
  /** Its public URL, if a Traefik of quorum serves that. */
  readonly page?: { readonly url: string; readonly traefik: TraefikAddress } | undefined;
}

/** The stack's own Traefik, or that of the cluster's owner; undefined with another controller. */
export function traefikAddress(config: Config): TraefikAddress | undefined {
  if (!usesTraefik(config.ingress)) return undefined;
  const { offered, expose } = config.ingress;
  return {
    namespace: offered?.namespace ?? config.namespaces.ingress,
    service: platformParts.traefik.pods.app,
    httpPort: expose.httpPort,
    httpsPort: expose.httpsPort,
    hostnames: Object.entries(config.services).flatMap(([name, { ingress }]) =>
      ingress === undefined ? [] : [...hostnamesOf(ingress), ...redirectedHostnames(name, config)],
    ),
  };
}

/** The requests for the services that visitors reach with HTTP. */
export function visitorRequests(config: Config): VisitorRequest[] {
  const isRequired = defaultsOf(config.edition).keepsServing;
  const traefik = traefikAddress(config);
  return [...serviceNamespaces(config)].flatMap(([service, namespace]) => {
    const settings = config.services[service];
    const [port, ingress] = [visitorPort(settings ?? {}), settings?.ingress];
    if (port === undefined) return [];
    // Many apps answer other hostnames with 400, and plain HTTP with a redirect, before they run any of their own code.
    const httpHeaders = [
      ...(ingress === undefined ? [] : [{ name: "Host", value: requestedHostname(ingress) }]),
      ...(ingress?.tls === undefined ? [] : [{ name: "X-Forwarded-Proto", value: "https" }]),
    ];
    const path = ingress?.rewritePath ?? ingress?.path ?? "/";
    const page = ingress && traefik && { url: ingressUrl(ingress, config.ingress), traefik };
    return { service, namespace, request: { port, path, httpHeaders }, isRequired, page };
  });
}
