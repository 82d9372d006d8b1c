import type { Config } from "../../config/parse.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { requestedHostname } from "../../plan/ingress/index.ts";
import { visitorPort } from "../../plan/services/index.ts";
import type { LiveProbe } from "../kubernetes/live-fields.ts";
import { serviceNamespaces } from "./cause.ts";

/** A request like that of a service's visitors. */
export interface VisitorRequest {
  readonly service: string;
  readonly namespace: string;
  readonly request: NonNullable<LiveProbe["httpGet"]> & { readonly path: string; readonly port: number };
  /** Whether a release that only answers it with 5xx fails. Otherwise it gets a warning. */
  readonly isRequired: boolean;
}

/** The requests for the services that visitors reach with HTTP. */
export function visitorRequests(config: Config): VisitorRequest[] {
  const isRequired = defaultsOf(config.edition).keepsServing;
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
    return { service, namespace, request: { port, path, httpHeaders }, isRequired };
  });
}
