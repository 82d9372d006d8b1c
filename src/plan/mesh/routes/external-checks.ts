import { calleeOf, within } from "../../calls/index.ts";
import {
  attempt,
  claimName,
  list,
  oneProblem,
  parseJson,
  type Problem,
  problemAt,
  problemsBelow,
} from "../../util/index.ts";
import { calledPort, externalHostName, isReadable, isWildcard } from "./external.ts";
import { retryProblems } from "./handling-checks.ts";
import { isMember, isMeshed, type MeshMode } from "../../catalog/index.ts";
import { type PortUser, sharedPortProblems } from "./mesh-port-checks.ts";
import type { ExternalHost } from "./traffic-settings.ts";
import type { TrafficConfig } from "./traffic-config.ts";

/** Context that the network access settings of quorum:mesh are checked against. */
export interface ExternalContext {
  /** Names of services and jobs, including invalid ones. */
  readonly services: readonly string[];
  /** The cluster's pod and Service ranges; empty if unknown. */
  readonly inside: readonly string[];
  readonly controller: "traefik" | "istio" | "existing";
  /** Services and jobs, each by its key. */
  readonly callers: readonly ExternalCaller[];
}

interface ExternalCaller extends PortUser {
  readonly mesh?: boolean | undefined;
}

type CheckedMesh = TrafficConfig["mesh"];

/** All problems in the settings of external hosts, and of tokens at the mesh's edge. */
export function externalProblems(mesh: CheckedMesh, context: ExternalContext): Problem[] {
  return [
    ...Object.entries(mesh.external).flatMap(([name, external]) => [
      ...offProblems(`quorum:mesh.external.${name}`, mesh),
      ...locationProblems(`quorum:mesh.external.${name}`, external, context),
      ...wildcardProblems(`quorum:mesh.external.${name}`, external),
      ...tlsProblems(`quorum:mesh.external.${name}`, external),
      ...requestProblems(`quorum:mesh.external.${name}`, external),
      ...gatewayProblems(`quorum:mesh.external.${name}.gateway`, external, mesh),
      ...(context.services.includes(name)
        ? oneProblem(`quorum:mesh.external.${name}`, {
            rule: "is a name that is not allowed",
            fix: "it must differ from the names of services, as calls uses both",
          })
        : []),
    ]),
    ...clashProblems(mesh.external),
    ...context.callers.flatMap((caller) => callerProblems(caller, mesh.external)),
    ...(isMeshed(mesh) ? context.callers.filter(isMember) : []).flatMap((caller) =>
      sharedPortProblems(caller, mesh.external),
    ),
    ...tokenProblems(mesh, context),
  ];
}

function offProblems(key: string, mesh: MeshMode): Problem[] {
  if (isMeshed(mesh)) return [];
  return oneProblem(key, {
    value: "set",
    rule: "quorum:mesh.mode is off, so it has no effect",
    fix: "set that to install or existing, or use outbound of the services that call it",
  });
}

function locationProblems(
  key: string,
  { host, address, subnets }: ExternalHost,
  { inside }: ExternalContext,
): Problem[] {
  const problems: Problem[] = [];
  if (host === undefined && address === undefined)
    problems.push(
      problemAt(`${key}.host`, {
        value: null,
        rule: "the host needs an address",
        fix: "set host to its DNS name or address to its IPv4 address",
      }),
    );
  if (host !== undefined && address !== undefined)
    problems.push(
      problemAt(`${key}.address`, { value: `"${address}"`, rule: "host is set too", fix: "remove one of them" }),
    );
  if (host?.endsWith(".svc.cluster.local") ?? false)
    problems.push(
      problemAt(`${key}.host`, {
        value: `"${host ?? ""}"`,
        rule: "that is in the cluster",
        fix: "add the service to calls instead",
      }),
    );
  if (address !== undefined && subnets !== undefined)
    problems.push(problemAt(`${key}.subnets`, { value: "set", rule: "address is set too", fix: "remove it" }));
  const own = address === undefined ? undefined : inside.find((item) => within(`${address}/32`, item));
  if (own !== undefined)
    problems.push(
      problemAt(`${key}.address`, {
        value: `"${address ?? ""}"`,
        rule: `that is within the cluster's own ${own}`,
        fix: "add the service to calls instead",
      }),
    );
  return [...problems, ...insideProblems(`${key}.subnets`, subnets, inside)];
}

/** For a wildcard, a proxy selects the host by SNI, and connects to the address that the caller resolved. */
function wildcardProblems(key: string, external: ExternalHost): Problem[] {
  const { gateway, host = "", protocol } = external;
  if (!isWildcard(external)) return [];
  return problemsBelow(key, [
    protocol !== "https" &&
      protocol !== "tls" && [
        "host",
        {
          value: `"${host}"`,
          rule: `protocol is "${protocol}", and a wildcard needs the server name of the callers' TLS`,
          fix: "set protocol to https, or list each host",
        },
      ],
    gateway && [
      "gateway",
      {
        value: "true",
        rule: `host is "${host}", and the gateway cannot resolve a wildcard`,
        fix: "remove it, or list each host",
      },
    ],
  ]);
}

/** Ranges of external hosts that are inside the cluster. */
function insideProblems(key: string, subnets: readonly string[] | undefined, inside: readonly string[]): Problem[] {
  return (subnets ?? []).flatMap((subnet, index): Problem[] => {
    const range = inside.find((item) => within(subnet, item));
    if (range === undefined) return [];
    return oneProblem(`${key}.${index}`, {
      value: `"${subnet}"`,
      rule: `that is within the cluster's own ${range}`,
      fix: "remove it",
    });
  });
}

function tlsProblems(key: string, external: ExternalHost): Problem[] {
  const { host, tls, protocol, port } = external;
  if (tls === undefined) return [];
  return problemsBelow(key, [
    !isReadable(external) && [
      "tls",
      { value: "set", rule: `protocol is "${protocol}"`, fix: "set protocol to http, http2 or grpc, or remove tls" },
    ],
    host === undefined &&
      tls.sni === undefined && [
        "tls.sni",
        {
          value: null,
          rule: "without host the expected name in the certificate is unknown",
          fix: "set it, for example to api.example.com",
        },
      ],
    tls.plainPort === port && [
      "tls.plainPort",
      {
        value: `${tls.plainPort}, the same as port`,
        rule: "connections with and without TLS need different ports",
        fix: "set another, for example 80",
      },
    ],
  ]);
}

function requestProblems(key: string, external: ExternalHost): Problem[] {
  const problems = external.retries === undefined ? [] : retryProblems(key, external.timeoutMillis, external.retries);
  if (isReadable(external)) return problems;
  for (const field of ["timeoutMillis", "retries", "outliers"] as const) {
    if (external[field] === undefined) continue;
    problems.push(
      problemAt(`${key}.${field}`, {
        value: "set",
        rule: `proxies cannot parse requests in "${external.protocol}"`,
        fix: "remove it, or set protocol to http, http2 or grpc",
      }),
    );
  }
  return problems;
}

function gatewayProblems(key: string, { gateway }: ExternalHost, { mode }: MeshMode): Problem[] {
  if (!gateway || mode !== "existing") return [];
  return oneProblem(key, {
    value: "true",
    rule: "quorum:mesh.mode is existing, which installs no gateway",
    fix: "remove it: callers connect to the host through their own proxies",
  });
}

/** Callers whose requests the egress gateway would deny. */
function callerProblems(
  { key, calls, mesh }: ExternalCaller,
  hosts: Readonly<Record<string, ExternalHost>>,
): Problem[] {
  return calls.flatMap((call, index): Problem[] => {
    const name = calleeOf(call);
    const external = hosts[name];
    if (external === undefined) return [];
    if (!external.gateway || isMember({ mesh })) return [];
    return oneProblem(`${key}.calls.${index}`, {
      value: `"${name}", which needs the egress gateway with mutual TLS`,
      rule: `${key} is outside the mesh, as mesh is false`,
      fix: `remove mesh, or quorum:mesh.external.${name}.gateway`,
    });
  });
}

/** Settings of a host that apply to all of its ports. */
const ofHosts = ["tls", "gateway", "timeoutMillis", "retries", "connections", "outliers"] as const;

/**
 * Whether it sets more than a host's location: two ports of one host are then two names, which Istio treats as one
 * Service.
 */
function isHandled(external: ExternalHost): boolean {
  return ofHosts.some((field) => external[field] !== undefined && external[field] !== false);
}

/** A proxy distinguishes hosts by name and port, and by address and port. */
function clashProblems(hosts: Readonly<Record<string, ExternalHost>>): Problem[] {
  const taken = new Map<string, string>();
  return Object.entries(hosts).flatMap(([name, external]) => {
    const location = `${external.address ?? externalHostName(name, external)}:${calledPort(external)}`;
    const same =
      external.host === undefined
        ? undefined
        : Object.entries(hosts).find(([other, item]) => other < name && item.host === external.host);
    const owner = claimName(taken, location, name);
    if (owner === undefined && same !== undefined && (isHandled(external) || isHandled(same[1])))
      return oneProblem(`quorum:mesh.external.${name}.host`, {
        rule: `is "${external.host ?? ""}", as that of quorum:mesh.external.${same[0]}, and the settings of one would also apply to the other port`,
        fix: `remove ${list(ofHosts)} of both, or use outbound for one of them`,
      });
    if (owner === undefined) return [];
    return oneProblem(`quorum:mesh.external.${name}.${external.host === undefined ? "address" : "host"}`, {
      value: `"${external.host ?? external.address ?? ""}"`,
      rule: `quorum:mesh.external.${owner} is the same host`,
      fix: "use one name for it",
    });
  });
}

function tokenProblems({ jwt, mode }: CheckedMesh, { services, controller, inside }: ExternalContext): Problem[] {
  if (jwt === undefined) return [];
  const key = "quorum:mesh.jwt";
  const problems: Problem[] = [];
  if (mode === "off" || controller !== "istio")
    problems.push(
      problemAt(key, {
        value: "set",
        rule: "external requests do not use a gateway of the mesh",
        fix: "set quorum:ingress.controller to istio, or remove it",
      }),
    );
  if ((jwt.jwksUri === undefined) === (jwt.jwks === undefined))
    problems.push(
      problemAt(`${key}.jwksUri`, {
        rule: `${jwt.jwks === undefined ? "is missing" : "is set, and so is jwks"}, but exactly one source of the issuer's keys is required`,
        fix: "set jwksUri or jwks",
      }),
    );
  if (jwt.jwks !== undefined && !isKeySet(jwt.jwks))
    problems.push(
      problemAt(`${key}.jwks`, {
        rule: "is no JSON Web Key Set",
        fix: 'it must be a JSON document with "keys"; take it from the issuer',
      }),
    );
  if (jwt.subnets !== undefined && jwt.jwksUri === undefined)
    problems.push(
      problemAt(`${key}.subnets`, { value: "set", rule: "without jwksUri no keys are fetched", fix: "remove it" }),
    );
  return [
    ...problems,
    ...insideProblems(`${key}.subnets`, jwt.subnets, inside),
    ...jwt.except.flatMap((name, index): Problem[] =>
      services.includes(name)
        ? []
        : oneProblem(`${key}.except.${index}`, {
            value: `"${name}"`,
            rule: "it must be one of quorum:services",
            fix: "remove it",
          }),
    ),
  ];
}

function isKeySet(text: string): boolean {
  return attempt(() => Array.isArray((parseJson(text, "the key set") as { readonly keys?: unknown }).keys)) ?? false;
}
