import {
  type Connection,
  type Endpoint,
  isServiceHost,
  type NamespaceRole,
  namespaceRoleOf,
  objectsOf,
  serviceNamed,
  toUrl,
} from "../calls/index.ts";
import { platformParts } from "../catalog/index.ts";
import { authUrlAnnotation, type SharedIngress } from "../ingress/index.ts";
import { calledServices } from "../manifests/index.ts";
import { type Callees, callsOf } from "./call-connections.ts";

/** Settings that determine which server the ingress controller asks before it lets a request pass. */
export interface AuthInputs extends Callees {
  readonly services: Callees["services"] & Readonly<Record<string, { readonly ingress?: Annotated | undefined }>>;
  readonly namespaces?: Readonly<Partial<Record<NamespaceRole, string>>> | undefined;
  readonly ingress: SharedIngress & { readonly controller: string };
}

interface Annotated {
  readonly annotations?: Readonly<Record<string, unknown>> | undefined;
  readonly tls?: unknown;
}

interface AuthUrl {
  readonly key: string;
  readonly url: URL;
  /** The Service of the stack that it names. */
  readonly callee: string | undefined;
}

function authUrls(stack: AuthInputs): AuthUrl[] {
  const { services, additions = {}, namespaces = {} } = stack;
  const routes: (readonly [key: string, route: Annotated | undefined])[] = [
    ...Object.entries(services).map(([name, { ingress }]) => [`quorum:services.${name}.ingress`, ingress] as const),
    ...Object.values(additions).flatMap((source) =>
      objectsOf(source).flatMap(({ kind, metadata }) => (kind === "Ingress" ? [[source.key, metadata] as const] : [])),
    ),
  ];
  return routes.flatMap(([key, route]) => {
    const url = URL.parse(String(route?.annotations?.[authUrlAnnotation]));
    if (url === null || !/^https?:$/.test(url.protocol)) return [];
    const { service = "", namespace } = serviceNamed(url.hostname.replace(/\.$/, "")) ?? {};
    const callee = Object.hasOwn(services, service) ? services[service] : undefined;
    const isOwn =
      namespace !== undefined &&
      (callee === undefined
        ? calledServices(service, additions).some((each) => each.name === service && each.namespace === namespace)
        : namespaces[namespaceRoleOf(callee)] === namespace);
    return [{ key, url, callee: isOwn ? service : undefined }];
  });
}

/** The connections of the annotation `auth-url`: to a Service of the stack, or from its own Traefik to any other address. */
export function authConnections(stack: AuthInputs, controller: Endpoint): Connection[] {
  const { pods: traefik } = platformParts.traefik;
  return authUrls(stack).flatMap(({ key, url, callee }) => {
    if (callee !== undefined)
      return callsOf(traefik, [callee], key, stack).map((call) => ({ ...call, from: controller }));
    return stack.ingress.controller === "traefik" ? toUrl(traefik, url.href, undefined, key) : [];
  });
}

/** Whether the stack's Traefik asks a server outside the cluster. */
export const asksOutside = (stack: AuthInputs): boolean =>
  stack.ingress.controller === "traefik" &&
  authUrls(stack).some(({ url, callee }) => callee === undefined && !isServiceHost(url.hostname));

/** The URLs of a tenant that the Traefik of its owner reaches only if the owner needs them too. */
export function authUrlWarnings(stack: AuthInputs): string[] {
  if (stack.ingress.offered === undefined) return [];
  return authUrls(stack)
    .filter(({ url, callee }) => callee === undefined && !isServiceHost(url.hostname))
    .map(
      ({ key, url }) =>
        `${key} has an auth-url at ${url.host}, but a tenant cannot open that connection of the owner's Traefik, so visitors may only get errors; run the sign-in as a service of this stack, and name that, as in http://login:4180/oauth2/auth`,
    );
}
