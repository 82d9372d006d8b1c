import { didYouMean, type Problem, problemAt } from "../util/index.ts";
import type { IngressSettings } from "./ingress.ts";

/** Parts of an Ingress or an HTTPRoute that its annotations are checked against. */
export type AnnotatedRoute = Pick<IngressSettings, "api" | "annotations">;

/**
 * Annotations of ingress-nginx that Traefik supports. Snippets are not among them: it knows only some directives, and
 * `maintenance on` owns that annotation.
 *
 * @see https://github.com/traefik/traefik/blob/v3.7.13/pkg/provider/kubernetes/ingress-nginx/annotations.go
 */
export const supportedAnnotations: readonly string[] = `
  affinity affinity-canary-behavior allowlist-source-range app-root auth-method auth-realm auth-response-headers auth-secret
  auth-secret-type auth-signin auth-tls-pass-certificate-to-upstream auth-tls-secret auth-tls-verify-client auth-type auth-url
  backend-protocol canary canary-by-cookie canary-by-header canary-by-header-pattern canary-by-header-value canary-weight
  canary-weight-total client-body-buffer-size cors-allow-credentials cors-allow-headers cors-allow-methods cors-allow-origin
  cors-expose-headers cors-max-age custom-headers custom-http-errors default-backend enable-access-log enable-cors enable-global-auth
  force-ssl-redirect from-to-www-redirect limit-burst-multiplier limit-connections limit-rpm limit-rps permanent-redirect
  permanent-redirect-code proxy-body-size proxy-buffer-size proxy-buffering proxy-buffers-number proxy-connect-timeout
  proxy-http-version proxy-max-temp-file-size proxy-next-upstream proxy-next-upstream-timeout proxy-next-upstream-tries
  proxy-read-timeout proxy-request-buffering proxy-send-timeout proxy-ssl-name proxy-ssl-secret proxy-ssl-server-name proxy-ssl-verify
  rewrite-target server-alias service-upstream session-cookie-domain session-cookie-expires session-cookie-max-age session-cookie-name
  session-cookie-path session-cookie-samesite session-cookie-secure ssl-passthrough ssl-redirect temporal-redirect
  temporal-redirect-code upstream-hash-by upstream-vhost use-regex whitelist-source-range x-forwarded-prefix
`
  .trim()
  .split(/\s+/);

/** The URL that a controller asks whether to let each request pass. */
export const authUrlAnnotation: string = "nginx.ingress.kubernetes.io/auth-url";

/** Whether a Traefik of quorum serves a stack: its own, or that of the cluster's owner. */
export const usesTraefik = ({
  controller,
  offered,
}: {
  readonly controller: string;
  readonly offered?: unknown;
}): boolean => controller === "traefik" || offered !== undefined;

/** Values with which Traefik behaves as without the annotation. */
const defaults: Readonly<Record<string, string>> = {
  "affinity-mode": "persistent",
  "preserve-trailing-slash": "true",
  satisfy: "all",
};
const off = /^(false|off|0|)$/i;

/** Annotations that restrict clients or requests, each with an alternative; the first match applies. */
const protective: readonly (readonly [name: RegExp, fix: string])[] = [
  [/snippet$/, "use the annotations for headers, redirects and authentication, or do it in the service"],
  [/^denylist/, "list the clients that may connect in allowlist-source-range, or deny the others at the load balancer"],
  [/(allow|white)list-source/, "use allowlist-source-range"],
  [/^auth-tls-match-cn$/, 'set auth-tls-pass-certificate-to-upstream to "true", and check the name in the service'],
  [/^auth-tls-verify-depth$/, "remove it: certificate chains of any length are accepted"],
  [/^auth-(?!cache|keepalive|proxy|tls-error)/, "use basicAuth, or auth-url"],
  [/modsecurity|owasp/, "put a web application firewall in front of the controller"],
  [/^satisfy$/, "remove it: each request must pass every check"],
  [/^limit-whitelist$/, "remove it: limits apply to every client"],
  [/limit/, "use limit-rps, limit-rpm or limit-connections"],
  [/ssl-(ciphers|prefer|protocols|verify)/, "remove it: connections use TLS 1.2 or newer, with the ciphers of Go"],
  [/^proxy-body-size$/, 'set proxy-request-buffering to "on" too, or omit it for no limit'],
  [/^router\.(middlewares|tls\.options)$/, "use annotations of ingress-nginx"],
];

interface Ignored {
  readonly name: string;
  readonly protects: boolean;
  readonly fix: string;
}

function ignoredAnnotations({ api, annotations = {} }: AnnotatedRoute): Ignored[] {
  return Object.entries(annotations).flatMap(([name, value]): Ignored[] => {
    const [, owner, own] = /^(?:([\w-]+)\.)?ingress\.kubernetes\.io\/(.+)$/.exec(name) ?? [];
    if (own === undefined || off.test(value) || defaults[own] === value) return [];
    const isSupported = owner === "nginx" && supportedAnnotations.includes(own);
    // Traefik only checks the size of a request if it buffers the request.
    const counts = own !== "proxy-body-size" || annotations[name.replace(own, "proxy-request-buffering")] === "on";
    if (isSupported && counts && api === "Ingress") return [];
    const protection = protective.find(([pattern]) => pattern.test(own))?.[1];
    const near = isSupported ? undefined : didYouMean(own, supportedAnnotations);
    const other = protection ?? (near === undefined ? "remove it" : `did you mean ${near}?`);
    const fix = isSupported && api === "HTTPRoute" ? "use api: Ingress" : other;
    return [{ name, protects: protection !== undefined, fix }];
  });
}

/**
 * Annotations that restrict clients or requests, but that the stack's own Traefik ignores.
 *
 * @param key of the annotations
 */
export function ignoredProtection(key: string, route: AnnotatedRoute): Problem[] {
  return ignoredAnnotations(route)
    .filter(({ protects }) => protects)
    .map(({ name, fix }) =>
      problemAt(`${key}.${name}`, {
        value: "set",
        rule: "the stack's Traefik ignores it, so it protects nothing",
        fix,
      }),
    );
}

/** Settings of a configuration that determine which annotations Traefik gets. */
export interface AnnotatedServices {
  readonly services: Readonly<Record<string, { readonly ingress?: AnnotatedRoute | undefined }>>;
  readonly ingress: { readonly controller: "traefik" | "istio" | "existing" };
}

/** Traefik only sends the headers of its option globalAllowedResponseHeaders, which is empty here, and disables a route with any other. */
const customHeaders = "nginx.ingress.kubernetes.io/custom-headers";

/** All other annotations that the stack's own Traefik ignores, or cannot serve. */
export function ignoredAnnotationWarnings({ services, ingress }: AnnotatedServices): string[] {
  if (!usesTraefik(ingress)) return [];
  return Object.entries(services).flatMap(([service, { ingress: route }]) => [
    ...(route?.api === "Ingress" && route.annotations?.[customHeaders] !== undefined
      ? [
          `quorum:services.${service}.ingress.annotations.${customHeaders} makes the route answer 503, as the stack's Traefik allows no such header; set the headers in the service`,
        ]
      : []),
    ...(route === undefined ? [] : ignoredAnnotations(route))
      .filter(({ protects }) => !protects)
      .map(
        ({ name, fix }) =>
          `quorum:services.${service}.ingress.annotations.${name} has no effect, as the stack's Traefik ignores it; ${fix}`,
      ),
  ]);
}
