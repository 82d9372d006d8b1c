import { partsWith, type PartWith, ports } from "./monitoring-parts.ts";

/** An OpenID Connect provider, and which of its users have access. */
export interface SignInSettings {
  /** Issuer URL, below which the provider's discovery document is found. */
  readonly issuerUrl: string;
  /** Client id at the provider. */
  readonly clientId: string;
  /** From the provider's discovery document; only for Grafana, which does not discover them. */
  readonly authUrl?: string | undefined;
  /** The provider's token endpoint; only for Grafana. */
  readonly tokenUrl?: string | undefined;
  /** The provider's userinfo endpoint; only for Grafana. */
  readonly apiUrl?: string | undefined;
  /** Requested scopes; some providers only return groups for the scope `groups`. */
  readonly scopes: readonly string[];
  /** Groups with access. Empty: everyone who can sign in. */
  readonly groups: readonly string[];
  /** Groups that administer Grafana; they also have access. */
  readonly admins: readonly string[];
  /** CA of the provider's certificate, in PEM format. @default the CAs of the images */
  readonly caCertificate?: string | undefined;
}

/** Components without their own sign-in, which get a proxy in front of them. */
export const proxiedParts = partsWith("people", "proxy");
export type ProxiedPart = PartWith<"people", "proxy">;

/** Components with a web UI. */
export const reachedParts = [...proxiedParts, ...partsWith("people", "own sign-in")] as const;
export type ReachedPart = (typeof reachedParts)[number];

/** Components that can have an exposed port: those with user access, and Loki's API. */
export const exposedParts = partsWith("people");
export type ExposedPart = (typeof exposedParts)[number];

interface Reached {
  readonly enabled: boolean;
  readonly ingress?: object | undefined;
}

/** Settings of the monitoring that determine which components have a sign-in proxy in front of them. */
export type ProxiedInputs = Readonly<Record<ProxiedPart, Reached>> & { readonly signIn?: object | undefined };

/** Secret that is generated in the cluster: the key with which the proxies sign and encrypt their cookies. */
export const cookieSecret = { name: "sign-in", key: "cookie-secret" } as const;
/** Resource requests of a proxy, in millicores and MiB. */
export const signInProxyRequests = { cpuMillis: 10, memoryMiB: 32 } as const;
export const proxyPaths = { config: "/etc/sign-in", secret: "/etc/sign-in-secret" } as const;
/** Path that the proxy handles itself on a hostname. */
const callbackPath = "/oauth2/callback";

/** Timeout for a component's response, in seconds: longer than the longest query that Prometheus allows. */
const upstreamSeconds = 125;

/** Components that users access through the ingress controller. */
export function partsWithIngress(monitoring: Readonly<Record<ReachedPart, Reached>>): ReachedPart[] {
  return reachedParts.filter((name) => monitoring[name].enabled && monitoring[name].ingress !== undefined);
}

/** Whether the ingress controller asks for a password, so that no proxy is needed. */
export const hasPassword = (ingress: object): boolean => "basicAuth" in ingress && ingress.basicAuth !== undefined;

/** Components that users access through a sign-in proxy. */
export function partsBehindSignIn(monitoring: ProxiedInputs): ProxiedPart[] {
  if (monitoring.signIn === undefined) return [];
  return proxiedParts.filter((name) => {
    const { enabled, ingress } = monitoring[name];
    return enabled && ingress !== undefined && !hasPassword(ingress);
  });
}

/** Settings of a proxy in addition to the provider. */
export interface ProxySettings {
  /** URL of the component inside the cluster. */
  readonly upstream: string;
  /** External URL of the component, without a trailing slash. */
  readonly url: string;
  /** Paths that are not forwarded, with everything below them. @default none */
  readonly refusedPaths?: readonly string[] | undefined;
}

/** The configuration of oauth2-proxy in front of one component. It contains no secrets. */
export function signInProxyConfig(signIn: SignInSettings, { upstream, url, refusedPaths = [] }: ProxySettings): string {
  const secure = url.startsWith("https://");
  const settings: Record<string, string | boolean | readonly string[]> = {
    http_address: `0.0.0.0:${ports.signInProxy}`,
    provider: "oidc",
    oidc_issuer_url: signIn.issuerUrl,
    client_id: signIn.clientId,
    client_secret_file: `${proxyPaths.secret}/client-secret`,
    scope: signIn.scopes.join(" "),
    code_challenge_method: "S256",
    skip_provider_button: true,
    redirect_url: `${url}${callbackPath}`,
    // A directory that does not exist returns 404; the proxy has no setting for that.
    upstreams: [upstream, ...refusedPaths.map((path) => `file:///none/#${path}/`)],
    upstream_timeout: `${upstreamSeconds}s`,
    // Access is restricted by groups; oauth2-proxy denies everyone unless email domains are set too.
    email_domains: ["*"],
    allowed_groups: allowedGroups(signIn),
    // A page's own API requests are rejected instead of redirected to the provider, which could not show them a form.
    api_routes: ["^/api/", "^/dashboards/(data|prometheus)/"],
    // Browsers only accept a cookie with this prefix over TLS, and from exactly this hostname.
    cookie_name: `${secure ? "__Host-" : ""}sign-in`,
    cookie_secure: secure,
    cookie_httponly: true,
    cookie_samesite: "lax",
    cookie_expire: "8h0m0s",
    // Tokens are not passed on: neither the browser nor the component needs them.
    session_cookie_minimal: true,
    pass_basic_auth: false,
    pass_user_headers: false,
    silence_ping_logging: true,
    ...(signIn.caCertificate !== undefined && {
      provider_ca_files: [`${proxyPaths.config}/ca.crt`],
      use_system_trust_store: true,
    }),
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  return `${lines.join("\n")}\n`;
}

/** Groups with access, including administrators. Empty: everyone. */
function allowedGroups({ groups, admins }: SignInSettings): readonly string[] {
  return groups.length === 0 ? [] : [...new Set([...groups, ...admins])].sort();
}

/**
 * Grafana's JMESPath expression for a user's role, by groups.
 *
 * @returns undefined if everyone is a viewer
 */
export function grafanaRole({ groups, admins }: SignInSettings): string | undefined {
  if (groups.length === 0 && admins.length === 0) return undefined;
  const anyOf = (names: readonly string[]) =>
    [...new Set(names)].sort().map((name) => `contains(groups[*], '${name}')`);
  const roles = [
    ...anyOf(admins).map((condition) => `${condition} && 'Admin'`),
    ...(groups.length === 0 ? ["'Viewer'"] : anyOf(groups).map((condition) => `${condition} && 'Viewer'`)),
  ];
  return roles.join(" || ");
}
