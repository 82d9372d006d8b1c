import { maxPasswordBytes } from "../services/index.ts";
import type { ServiceKeys, Slice, StackKeys } from "../../config/schema/slice.ts";
import { pathProblems } from "./ingress-path-checks.ts";
import { annotationProblems } from "./ingress-annotations.ts";
import {
  hasPatterns,
  hostnamesOf,
  httpsListener,
  type IngressSettings,
  patternHosts,
  tlsSecretName,
} from "./ingress.ts";
import { type IngressPorts, platformParts } from "../catalog/index.ts";
import { claimName, type Explanation, oneProblem, type Problem, problemAt } from "../util/index.ts";
import { ignoredProtection, usesTraefik } from "./traefik-annotations.ts";
import { ownCertificateProblems } from "./own-certificates.ts";

interface CheckedService extends Slice<ServiceKeys, "headless" | "affinitySeconds?"> {
  readonly protocol?: string | undefined;
  readonly ingress?:
    (IngressSettings & { readonly basicAuth?: Readonly<Record<string, string>> | undefined }) | undefined;
}

/** Settings of a configuration that determine its ingress. */
export interface IngressConfig {
  readonly services: Readonly<Record<string, CheckedService>>;
  readonly ingress: Slice<
    StackKeys["ingress"],
    "controller" | "controllerNamespace?" | "controllerNetwork?" | "migrateFrom?" | "trustedProxies?" | "compress?"
  > &
    Slice<StackKeys["ingress"], "annotations?" | "gateway.namespace?" | "gateway.listeners?.{}"> & {
      readonly expose: IngressPorts;
      readonly offered?: object | undefined;
    };
}

type Entry = readonly [name: string, ingress: NonNullable<CheckedService["ingress"]>];
/** The same for one of its hostnames. */
type NamedEntry = readonly [name: string, ingress: Entry[1] & { readonly hostname: string }];

/**
 * Maximum number of listeners of a Gateway, including the one for plain HTTP.
 *
 * @see https://gateway-api.sigs.k8s.io/reference/spec/#gatewayspec
 */
const maxListeners = 64;
/** Maximum length of a listener's name, which is its hostname with a prefix. */
const maxListener = 253;
/** The port that controllers with nginx's annotations redirect plain HTTP requests to; it is not configurable. */
const redirectPort = 443;

/** All problems in the ingress settings. Types are already checked. */
export function ingressProblems(config: IngressConfig): Problem[] {
  const entries = Object.entries(config.services).flatMap(([name, { ingress }]): Entry[] =>
    ingress === undefined ? [] : [[name, ingress]],
  );
  const named = entries.flatMap(([name, ingress]) =>
    hostnamesOf(ingress).map((hostname): NamedEntry => [name, { ...ingress, hostname }]),
  );
  const patterns = patternHosts(config.services);
  return [
    ...controllerProblems(config),
    ...trustedProxyProblems(config),
    ...compressProblems(config),
    ...entries.flatMap(([name, ingress]) => [
      ...serviceProblems(name, ingress, config),
      ...annotationProblems(
        `quorum:services.${name}`,
        { ...config.services[name], ingress },
        hasPatterns(ingress, patterns),
      ),
      ...(usesTraefik(config.ingress) ? ignoredProtection(`quorum:services.${name}.ingress.annotations`, ingress) : []),
      ...userProblems(`quorum:services.${name}.ingress.basicAuth`, ingress.basicAuth),
    ]),
    ...pathProblems(named, config.ingress.controller),
    ...ownCertificateProblems(config.services, config.ingress.controller),
    ...firstOfEach(certificateProblems(named)),
    ...firstOfEach(issuerProblems(named.filter(([, { api }]) => api === "Ingress"))),
    ...firstOfEach(mixedCertificateProblems(named)),
    ...gatewayProblems(named, config),
  ];
}

/** Reports each problem of a key only once, even if it applies to several hostnames. */
function firstOfEach(problems: readonly Problem[]): Problem[] {
  return [...Map.groupBy(problems, ({ key }) => key).values()].flatMap(([first]) => first ?? []);
}

function trustedProxyProblems({ ingress: { controller, trustedProxies = [] } }: IngressConfig): Problem[] {
  const problem = (rule: string, fix: string) => [
    problemAt("quorum:ingress.trustedProxies", { value: `[${trustedProxies.join(", ")}]`, rule, fix }),
  ];
  if (trustedProxies.length > 0 && controller !== "traefik")
    return problem(
      `it only configures Traefik, and controller is ${controller}`,
      "remove it, and configure that controller",
    );
  return trustedProxies.includes("0.0.0.0/0")
    ? problem("every client could then choose its own address", "list only the ranges of your proxies")
    : [];
}

function compressProblems({ ingress: { controller, compress, offered } }: IngressConfig): Problem[] {
  if (compress === undefined || controller === "traefik") return [];
  return oneProblem("quorum:ingress.compress", {
    value: String(compress),
    rule: `it only configures the stack's own Traefik, and controller is ${controller}`,
    fix: `remove it, and ${offered === undefined ? "configure that controller" : "set it in the stack that owns the cluster"}`,
  });
}

function controllerProblems({ ingress }: IngressConfig): Problem[] {
  const { controllerNamespace, controllerNetwork, migrateFrom } = ingress;
  if (migrateFrom !== undefined && ingress.controller !== "traefik") {
    const details = {
      value: `"${migrateFrom}"`,
      rule: "only quorum:ingress.controller traefik replaces another controller",
      fix: "set that, or remove this",
    };
    return [problemAt("quorum:ingress.migrateFrom", details)];
  }
  if (ingress.controller === "existing") {
    if (controllerNamespace === undefined || controllerNetwork !== "outside") return [];
    const details = {
      value: `"${controllerNamespace}"`,
      rule: "controllerNetwork is outside, whose connections belong to no namespace",
      fix: "remove one of them",
    };
    return [problemAt("quorum:ingress.controllerNamespace", details)];
  }
  const problems: Problem[] = [];
  const { httpPort, httpsPort } = ingress.expose;
  const refuse = (key: string, actual: string, text: string) =>
    problems.push(problemAt(`quorum:ingress.${key}`, { value: actual, rule: text }));
  const ofExisting = {
    controllerNamespace,
    ...(migrateFrom === undefined && { controllerNetwork }),
    annotations: ingress.annotations,
  };
  for (const [key, value] of Object.entries({ ...ofExisting, "gateway.namespace": ingress.gateway.namespace })) {
    if (value !== undefined) refuse(key, `"${value}"`, "it is only for an existing controller; remove it");
  }
  if (ingress.gateway.listeners !== undefined)
    refuse("gateway.listeners", "set", "the Gateway of the stack has fixed listener names; remove it");
  if (httpPort === httpsPort) refuse("expose.httpsPort", String(httpsPort), "httpPort is that already; set another");
  for (const [key, port] of Object.entries({ httpPort, httpsPort })) {
    if (port === platformParts.traefik.port)
      refuse(`expose.${key}`, String(port), "the controller uses that port for probes and metrics; set another");
  }
  return problems;
}

function serviceProblems(name: string, item: Entry[1], { services, ingress }: IngressConfig): Problem[] {
  const problems: Problem[] = [];
  const key = `quorum:services.${name}.ingress`;
  const ours = ingress.controller !== "existing";
  if (ingress.controller === "istio" && item.annotations !== undefined) {
    const details = { value: "set", rule: "a gateway of the mesh does not support it", fix: "remove it" };
    problems.push(problemAt(`${key}.annotations`, details));
  }
  if (services[name]?.headless) {
    problems.push(
      problemAt(`quorum:services.${name}.headless`, {
        value: "true",
        rule: "ingress needs a Service with a cluster IP",
        fix: "remove one of them",
      }),
    );
  }
  if (item.api === "HTTPRoute" && ingress.offered !== undefined) {
    const rule = "the Traefik of the cluster's owner serves only the Ingresses of other stacks";
    const fix = "remove it, or name another controller's Gateway in quorum:ingress.gateway";
    return [...problems, problemAt(`${key}.api`, { value: "HTTPRoute", rule, fix })];
  }
  if (item.api === "HTTPRoute") {
    if (item.basicAuth !== undefined) {
      problems.push(
        problemAt(`${key}.basicAuth`, {
          value: "set",
          rule: "an HTTPRoute does not support basic authentication",
          fix: "remove it, or use api: Ingress",
        }),
      );
    }
    for (const field of ours ? [] : (["secretName", "issuer"] as const)) {
      const value = item.tls?.[field];
      if (value === undefined) continue;
      problems.push(
        problemAt(`${key}.tls.${field}`, {
          value: `"${value}"`,
          rule: "an existing Gateway manages its own certificates",
          fix: "set tls to {}",
        }),
      );
    }
    return problems;
  }
  return [
    ...problems,
    ...annotationsNeeded(key, item, ingress),
    ...grpcProblems(`quorum:services.${name}.protocol`, services[name]?.protocol, ingress),
    ...tlsPortProblem(key, item.tls, ingress, ingress.controller === "traefik" ? ", or use api: HTTPRoute" : ""),
  ];
}

/** The keys of an Ingress that an existing controller would ignore. */
export function annotationsNeeded(
  key: string,
  item: Pick<Entry[1], "basicAuth" | "rewritePath">,
  { controller, annotations }: IngressConfig["ingress"],
): Problem[] {
  const fields = controller !== "existing" || annotations === "nginx" ? [] : (["basicAuth", "rewritePath"] as const);
  return fields.flatMap((field) => {
    const value = item[field];
    if (value === undefined) return [];
    return problemAt(`${key}.${field}`, {
      value: typeof value === "string" ? `"${value}"` : "set",
      rule: "an Ingress needs annotations for it, which not every controller supports",
      fix: "set quorum:ingress.annotations to nginx if the controller supports those of nginx, or remove it",
    });
  });
}

/** A gRPC service whose Ingress the controller would not understand. A mesh gateway has its own routes. */
function grpcProblems(
  key: string,
  protocol: string | undefined,
  { controller, annotations }: IngressConfig["ingress"],
): Problem[] {
  if (protocol !== "grpc" || controller !== "existing" || annotations === "nginx") return [];
  const fix =
    "set quorum:ingress.annotations to nginx if the controller supports those of nginx, or use api: HTTPRoute";
  return oneProblem(key, {
    value: '"grpc"',
    rule: "an Ingress needs annotations for it, and other controllers would use HTTP/1.1 for the service",
    fix,
  });
}

/**
 * An Ingress with TLS whose HTTP requests must be redirected to a port that the controller cannot be configured with.
 *
 * @param key of the Ingress
 * @param otherwise an alternative fix
 */
export function tlsPortProblem(
  key: string,
  tls: object | undefined,
  { controller, expose }: IngressConfig["ingress"],
  otherwise = "",
): Problem[] {
  if (controller === "existing" || tls === undefined || expose.httpsPort === redirectPort) return [];
  return oneProblem(`${key}.tls`, {
    value: "set",
    rule: `requests without TLS are redirected to port ${redirectPort}, and quorum:ingress.expose.httpsPort is ${expose.httpsPort}`,
    fix: `set that to ${redirectPort}${otherwise}`,
  });
}

/** No message shows a password. */
export function userProblems(key: string, users: Readonly<Record<string, string>> | undefined): Problem[] {
  if (users === undefined) return [];
  const names = Object.entries(users);
  if (names.length === 0)
    return [problemAt(key, { rule: "is empty, which would deny all requests", fix: "add a user, or remove it" })];
  return names.flatMap(([user, password]): Problem[] => {
    const bytes = Buffer.byteLength(password);
    const problems: Problem[] = [];
    if (!/^[^\s:#][^\s:]*$/.test(user)) {
      problems.push(
        problemAt(`${key}.${user}`, {
          rule: "is a name with a colon, a space or a leading #, which have a special meaning",
          fix: "set another",
        }),
      );
    }
    if (bytes === 0 || bytes > maxPasswordBytes) {
      problems.push(
        problemAt(`${key}.${user}`, {
          value: `a password of ${bytes} bytes`,
          rule: `it must have 1 to ${maxPasswordBytes}`,
          fix: "set another",
        }),
      );
    }
    return problems;
  });
}

/** A hostname has one certificate, regardless of which services serve its paths. */
function certificateProblems(entries: readonly NamedEntry[]): Problem[] {
  const first = new Map<string, NamedEntry>();
  return entries.flatMap(([name, ingress]): Problem[] => {
    if (ingress.tls === undefined) return [];
    const [other, before] = claimName(first, ingress.hostname, [name, ingress]) ?? [name, ingress];
    const key = `quorum:services.${name}.ingress.tls`;
    const [secret, desired] = [tlsSecretName(name, ingress), tlsSecretName(other, before)];
    if (secret !== desired && !(ingress.tls.perHostname === true && before.tls?.perHostname === true)) {
      const details = {
        value: `"${secret}"`,
        rule: `${ingress.hostname} already has the certificate "${desired}" in quorum:services.${other}`,
        fix: "set it to that",
      };
      return [problemAt(`${key}.secretName`, details)];
    }
    return ingress.tls.issuer === before.tls?.issuer
      ? []
      : [problemAt(`${key}.issuer`, differs(ingress.tls.issuer, `quorum:services.${other}`, before.tls?.issuer))];
  });
}

/**
 * A Secret has one certificate, for any number of hostnames. Conflicts of two services with one hostname are reported
 * above.
 */
function issuerProblems(entries: readonly NamedEntry[]): Problem[] {
  const first = new Map<string, NamedEntry>();
  return entries.flatMap(([name, ingress]): Problem[] => {
    if (ingress.tls === undefined) return [];
    const secret = tlsSecretName(name, ingress);
    const [other, before] = claimName(first, secret, [name, ingress]) ?? [name, ingress];
    const [issuer, desired] = [ingress.tls.issuer, before.tls?.issuer];
    if (issuer === desired || ingress.hostname === before.hostname) return [];
    const has = desired === undefined ? "has none" : `has "${desired}"`;
    const details = {
      rule: `${issuer === undefined ? "is missing" : `is "${issuer}"`}, but quorum:services.${other} ${has} for the same Secret, ${secret}`,
      fix: "remove secretName, so that each has its own Secret",
    };
    return [problemAt(`quorum:services.${name}.ingress.tls.issuer`, details)];
  });
}

/** cert-manager creates the certificates of Ingresses and of a Gateway separately: each would lack the other's hostnames. */
function mixedCertificateProblems(entries: readonly NamedEntry[]): Problem[] {
  const issued = entries.filter(([, { tls }]) => tls?.issuer !== undefined);
  return issued.flatMap(([name, ingress]): Problem[] => {
    if (ingress.api !== "HTTPRoute") return [];
    const secret = tlsSecretName(name, ingress);
    const other = issued.find(
      ([service, item]) =>
        item.api === "Ingress" && item.hostname !== ingress.hostname && tlsSecretName(service, item) === secret,
    );
    if (other === undefined) return [];
    return oneProblem(`quorum:services.${name}.ingress.tls.secretName`, {
      value: `"${secret}"`,
      rule: `that of the Ingress of quorum:services.${other[0]} is the same, and no certificate has the names of both kinds`,
      fix: "remove it, or set both api to the same",
    });
  });
}

function gatewayProblems(entries: readonly NamedEntry[], { ingress }: IngressConfig): Problem[] {
  const routes = entries.filter(([, { api }]) => api === "HTTPRoute");
  const [first] = routes;
  if (first === undefined || ingress.offered !== undefined) return [];
  if (ingress.controller === "existing") {
    if (ingress.gateway.namespace !== undefined) return [];
    const details = {
      value: null,
      rule: `quorum:services.${first[0]}.ingress is an HTTPRoute, which needs the Gateway of the existing controller`,
      fix: "set it, and quorum:ingress.gateway.name",
    };
    return [problemAt("quorum:ingress.gateway.namespace", details)];
  }
  const secure = routes.filter(([, { tls }]) => tls !== undefined);
  const issuer = secure[0]?.[1].tls?.issuer;
  const hostnames = new Set(secure.map(([, { hostname }]) => hostname));
  return [
    ...secure.flatMap(([name, { tls, hostname }]): Problem[] => [
      // Two services of one name are told of each other above.
      ...(tls?.issuer === issuer || hostname === secure[0]?.[1].hostname
        ? []
        : oneProblem(
            `quorum:services.${name}.ingress.tls.issuer`,
            differs(tls?.issuer, `quorum:services.${secure[0]?.[0] ?? ""}`, issuer),
          )),
      ...(httpsListener(hostname).length <= maxListener
        ? []
        : oneProblem(`quorum:services.${name}.ingress.hostname`, {
            rule: `has ${hostname.length} characters, but with TLS on a Gateway the maximum is ${hostname.length - httpsListener(hostname).length + maxListener}`,
            fix: "set a shorter one, or use api: Ingress",
          })),
    ]),
    ...(hostnames.size < maxListeners
      ? []
      : oneProblem("quorum:ingress.gateway", {
          rule: `has ${hostnames.size} hostnames with TLS, but a Gateway supports ${maxListeners - 1}`,
          fix: "use api: Ingress for some",
        })),
  ];
}

function differs(actual: string | undefined, other: string, desired: string | undefined): Explanation {
  const has = desired === undefined ? "has none" : `has "${desired}"`;
  const fix = desired === undefined ? "remove it, or set both to the same" : "set both to the same";
  return {
    rule: `${actual === undefined ? "is missing" : `is "${actual}"`}, but ${other} ${has}, and one issuer signs the certificates of both`,
    fix,
  };
}
