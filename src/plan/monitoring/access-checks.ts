import { claimName, type Explanation, list, type Problem, problemAt } from "../util/index.ts";
import { annotationsNeeded, type IngressConfig, tlsPortProblem, userProblems } from "../ingress/index.ts";
import { type ExposedPart, exposedParts, type ReachedPart, reachedParts } from "../catalog/index.ts";

interface Reached {
  readonly enabled: boolean;
  readonly ingress?:
    | {
        readonly hostname: string;
        readonly tls?: object | undefined;
        readonly basicAuth?: Readonly<Record<string, string>> | undefined;
      }
    | undefined;
}
type Reaching = NonNullable<Reached["ingress"]> & { readonly part: ReachedPart };

const endpoints = { authUrl: "authorization_endpoint", tokenUrl: "token_endpoint", apiUrl: "userinfo_endpoint" };
type Endpoint = keyof typeof endpoints;

interface SignIn extends Readonly<Partial<Record<Endpoint, string | undefined>>> {
  readonly issuerUrl: string;
  readonly scopes: readonly string[];
}

/** Settings of the monitoring that determine user access to its components. */
export type AccessOptions = Readonly<Record<ReachedPart, Reached>> & {
  readonly signIn?: SignIn | undefined;
};

/** Other components with user access. */
export interface AccessContext {
  readonly local: boolean;
  readonly ingress: IngressConfig["ingress"];
  /** Hostname of each service with an ingress, or several, by the service's name. */
  readonly hostnames: Readonly<Record<string, string | readonly string[]>>;
}

const key = "quorum:monitoring";

/** Problems in the user access to the monitoring's components. */
export function accessProblems(monitoring: AccessOptions, context: AccessContext): Problem[] {
  const reached = reachedParts.flatMap((part) => {
    const { enabled, ingress } = monitoring[part];
    return enabled && ingress !== undefined ? [{ part, ...ingress }] : [];
  });
  return [
    ...reached.flatMap((item) => ingressProblems(item, monitoring, context)),
    ...hostnameProblems(reached, context),
    ...(monitoring.signIn === undefined ? [] : signInProblems(monitoring.signIn, monitoring.grafana, context)),
  ];
}

interface Exposed {
  readonly enabled: boolean;
  readonly expose?: { readonly port: number } | undefined;
  readonly anonymousViewers?: boolean;
}

/** The components that `expose` publishes without a login. A load balancer may be private, so these are not refused. */
export function openAccessWarnings(monitoring: Readonly<Record<ExposedPart, Exposed>>): Problem[] {
  return exposedParts.flatMap((part) => {
    const { enabled, expose, anonymousViewers } = monitoring[part];
    if (!enabled || expose === undefined || (part === "grafana" && anonymousViewers !== true)) return [];
    const instead =
      part === "loki"
        ? "read the logs with npx quorum logs"
        : `use npx quorum open, or an ingress with ${part === "dashboards" ? "basicAuth or " : ""}${key}.signIn`;
    return problemAt(`${key}.${part}.expose`, {
      value: `port ${expose.port}`,
      rule: `${part} has no login there, so everyone who reaches its load balancer can ${part === "alertmanager" ? "read and silence alerts" : "read all its data"}`,
      fix: `unless that is private, ${part === "grafana" ? "remove anonymousViewers" : `remove expose, and ${instead}`}`,
    });
  });
}

function ingressProblems(
  { part, hostname, tls, basicAuth }: Reaching,
  { signIn }: AccessOptions,
  { local, ingress }: AccessContext,
): Problem[] {
  const own = `${key}.${part}.ingress`;
  const problems: Problem[] = [];
  if (part !== "grafana" && signIn === undefined && basicAuth === undefined && !local) {
    problems.push(
      problemAt(own, {
        value: hostname,
        rule: `${part} has no authentication, so every client of the ingress controller could use it`,
        fix: `set ${part === "dashboards" ? `${own}.basicAuth or ` : ""}${key}.signIn, or remove it`,
      }),
    );
  }
  if (tls === undefined && !local) {
    problems.push(
      problemAt(`${own}.tls`, {
        value: null,
        rule: "users sign in there, and sessions and passwords would be sent unencrypted",
        fix: "set it, for example to {issuer: letsencrypt}",
      }),
    );
  }
  return [
    ...problems,
    ...annotationsNeeded(own, { basicAuth }, ingress),
    ...userProblems(`${own}.basicAuth`, basicAuth),
    ...tlsPortProblem(own, tls, ingress),
  ];
}

/** A component uses all paths of its hostname. */
function hostnameProblems(reached: readonly Reaching[], { hostnames }: AccessContext): Problem[] {
  const taken = new Map(
    Object.entries(hostnames).flatMap(([name, own]) => [own].flat().map((item) => [item, `quorum:services.${name}`])),
  );
  return reached.flatMap(({ part, hostname }): Problem[] => {
    const other = claimName(taken, hostname, `${key}.${part}`);
    if (other === undefined) return [];
    const details = {
      value: hostname,
      rule: `${other}.ingress already has that hostname, and components cannot share one`,
      fix: "set another",
    };
    return [problemAt(`${key}.${part}.ingress.hostname`, details)];
  });
}

function signInProblems(signIn: SignIn, { enabled }: Reached, { local }: AccessContext): Problem[] {
  const problems: Problem[] = [];
  const add = (field: string, details: Explanation) => problems.push(problemAt(`${key}.signIn.${field}`, details));
  const names = Object.keys(endpoints) as Endpoint[];
  for (const field of ["issuerUrl", ...names] as const) {
    const url = signIn[field];
    if (url?.startsWith("http://") && !local)
      add(field, { value: `"${url}"`, rule: "secrets and tokens would be sent unencrypted", fix: "set an https URL" });
  }
  for (const field of enabled ? names : []) {
    if (signIn[field] === undefined)
      add(field, {
        value: null,
        rule: "Grafana does not support discovery",
        fix: `set it to ${endpoints[field]} of ${signIn.issuerUrl.replace(/\/$/, "")}/.well-known/openid-configuration`,
      });
  }
  if (!signIn.scopes.includes("openid"))
    add("scopes", {
      value: list(signIn.scopes) || "empty",
      rule: "the user is only returned with openid",
      fix: "add it",
    });
  return problems;
}
