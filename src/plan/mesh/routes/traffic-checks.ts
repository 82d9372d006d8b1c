import { localityProblems } from "./locality-checks.ts";
import { type Call, calleeOf, isLimited, namespaceRoleOf, type SecuredPods } from "../../calls/index.ts";
import { byKey, list, oneProblem, type Problem, problemAt } from "../../util/index.ts";
import { gatewayProblems } from "./gateway-routes.ts";
import { isMember, isMeshed, type MeshMode } from "../../catalog/index.ts";
import { handlingProblems, requestKeys, textMatchProblems } from "./handling-checks.ts";
import { mayCarryRequests, meshPortsOf } from "./mesh-ports.ts";
import { givenWeights, totalWeight } from "./shares.ts";
import type { MatchSettings, RouteSettings, TrafficService } from "./traffic-settings.ts";
import { canaryProblems, unknownVersion, versionNameProblems, versionProblems } from "./version-checks.ts";

interface CheckedVersion {
  readonly weight?: number | undefined;
  readonly env?: Readonly<Record<string, unknown>>;
  readonly replicas?: number | undefined;
  readonly autoscale?: unknown;
}

/** Service settings that the traffic checks need. */
export interface CheckedTraffic extends TrafficService {
  readonly versions?: Readonly<Record<string, CheckedVersion>> | undefined;
  readonly kind: "Deployment" | "StatefulSet" | "DaemonSet";
  readonly volumes: Readonly<Record<string, unknown>>;
  readonly env: Readonly<Record<string, unknown>>;
}

/** Context that the traffic settings of services are checked against. */
export interface TrafficContext {
  readonly mesh: MeshMode;
  /** Whether the hosts are processes of this machine, where fault injection is allowed. */
  readonly local: boolean;
  /** Whether the stack has a Prometheus to evaluate a canary with. */
  readonly prometheus: boolean;
  readonly jobs: Readonly<Record<string, { readonly calls: readonly Call[]; readonly mesh?: boolean | undefined }>>;
}

/** All contradictions in the services' traffic settings, or with other settings. Types are already checked. */
export function trafficProblems(
  services: Readonly<Record<string, CheckedTraffic>>,
  context: TrafficContext,
): Problem[] {
  return [
    ...Object.entries(services).flatMap(([name, service]) => {
      const key = `quorum:services.${name}`;
      return [
        ...absentMeshProblems(key, service, context.mesh),
        ...versionProblems(key, service),
        ...canaryProblems(key, service, context),
        ...routeProblems(key, service, context),
        ...callProblems(key, service, services, context.mesh),
      ];
    }),
    ...Object.entries(context.jobs).flatMap(([name, job]) =>
      callProblems(`quorum:jobs.${name}`, job, services, context.mesh),
    ),
    ...versionNameProblems(services),
  ];
}

/** Without a mesh, traffic settings have no effect. */
function absentMeshProblems(key: string, service: CheckedTraffic, mesh: MeshMode): Problem[] {
  const fields = (["versions", "canary", "route"] as const).filter((field) => service[field] !== undefined);
  if (!isMeshed(mesh)) {
    return fields.map((field) =>
      problemAt(`${key}.${field}`, {
        value: "set",
        rule: "it has no effect without a mesh, as quorum:mesh.mode is off",
        fix: "set that to install or existing, or remove this",
      }),
    );
  }
  const problems: Problem[] = isMember(service)
    ? []
    : fields.map((field) =>
        problemAt(`${key}.${field}`, {
          value: "set",
          rule: `the service is outside the mesh, as ${key}.mesh is false`,
          fix: "remove one of them",
        }),
      );
  return [...problems, ...tcpProblems(key, service)];
}

const hasOnlyTcp = (service: CheckedTraffic): boolean =>
  service.protocol === "tcp" && !meshPortsOf(service).some(mayCarryRequests);

/** Settings for requests, of a service at whose ports proxies only see connections. */
function tcpProblems(key: string, service: CheckedTraffic): Problem[] {
  const { route, canary } = service;
  const fields = [
    ...requestKeys(route ?? {}).map((name) => `route.${name}`),
    ...(route?.api === "gateway" ? ["route.api: gateway"] : []),
    ...(canary?.judged === true ? ["a canary without judged: false"] : []),
  ];
  if (fields.length === 0 || !hasOnlyTcp(service)) return [];
  return oneProblem(`${key}.protocol`, {
    value: '"tcp"',
    rule: `${list(fields)} ${fields.length === 1 ? "is" : "are"} only supported with http, http2 and grpc`,
    fix: "set it to one of them or remove the others",
  });
}

function routeProblems(key: string, service: CheckedTraffic, { local }: TrafficContext): Problem[] {
  const { route, versions = {} } = service;
  if (route === undefined) return [];
  const at = `${key}.route`;
  const names = Object.keys(versions);
  return [
    ...mirrorProblems(at, route, service),
    ...handlingProblems(at, route, { local }),
    ...route.matches.flatMap((match, index) =>
      matchProblems(`${at}.matches.${index}`, match, { names, before: route.matches.slice(0, index), local, route }),
    ),
    ...localityProblems(at, route),
    ...gatewayProblems(at, route),
  ];
}

function mirrorProblems(at: string, { mirror }: RouteSettings, { versions = {}, canary }: CheckedTraffic): Problem[] {
  if (mirror === undefined) return [];
  const names = Object.keys(versions);
  if (!names.includes(mirror.to)) return [unknownVersion(`${at}.mirror.to`, mirror.to, names)];
  const alone =
    canary === undefined &&
    givenWeights(versions).every(({ version, percent }) => percent === 0 || version === mirror.to);
  if (!alone) return [];
  return oneProblem(`${at}.mirror.to`, {
    value: `"${mirror.to}"`,
    rule: "all requests already go there",
    fix: "use another version or remove mirror",
  });
}

interface MatchContext {
  readonly names: readonly string[];
  readonly before: readonly MatchSettings[];
  readonly local: boolean;
  readonly route: RouteSettings;
}

function matchProblems(at: string, match: MatchSettings, { names, before, local, route }: MatchContext): Problem[] {
  const { headers, path, methods, to, weights } = match;
  const problems: Problem[] = [];
  if (Object.keys(headers).length === 0 && path === undefined && methods === undefined) {
    problems.push(
      problemAt(at, {
        rule: "has neither headers nor path nor methods, so later matches and weights would have no effect",
        fix: "add a condition",
      }),
    );
  }
  if (to !== undefined && weights !== undefined)
    problems.push(problemAt(`${at}.to`, { value: `"${to}"`, rule: "weights is set too", fix: "remove one of them" }));
  if (to !== undefined && !names.includes(to)) problems.push(unknownVersion(`${at}.to`, to, names));
  for (const version of Object.keys(weights ?? {}))
    if (!names.includes(version)) problems.push(unknownVersion(`${at}.weights.${version}`, version, names));
  const total = Object.values(weights ?? {}).reduce((sum, weight) => sum + weight, 0);
  if (weights !== undefined && total !== totalWeight)
    problems.push(
      problemAt(`${at}.weights`, {
        rule: `have a sum of ${total}, but it must be ${totalWeight}`,
        fix: "change one of them",
      }),
    );
  const same = before.findIndex((other) => conditions(other) === conditions(match));
  if (same >= 0)
    problems.push(
      problemAt(at, {
        rule: `matches the same requests as matches.${same}, which is first, so it would have no effect`,
        fix: "remove it",
      }),
    );
  const { timeoutMillis = route.timeoutMillis, retries = route.retries } = match;
  return [
    ...problems,
    ...Object.entries(headers).flatMap(([name, item]) => textMatchProblems(`${at}.headers.${name}`, item)),
    ...(path === undefined ? [] : textMatchProblems(`${at}.path`, path)),
    ...(match.timeoutMillis === undefined && match.retries === undefined && match.fault === undefined
      ? []
      : handlingProblems(at, { timeoutMillis, retries, fault: match.fault }, { local })),
  ];
}

function conditions({ headers, path, methods }: MatchSettings): string {
  const sorted = Object.entries(headers).sort(byKey);
  return JSON.stringify([sorted, path ?? null, methods === undefined ? null : [...methods].sort()]);
}

type Caller = SecuredPods & TrafficContext["jobs"][string];

function callProblems(
  key: string,
  caller: Caller,
  services: Readonly<Record<string, CheckedTraffic>>,
  mesh: MeshMode,
): Problem[] {
  return caller.calls.flatMap((call, index): Problem[] => {
    const name = calleeOf(call);
    const callee = services[name];
    const at = `${key}.calls.${index}`;
    if (callee === undefined) return [];
    if (isLimited(call) && (!isMeshed(mesh) || !isMember(callee))) {
      const reason = isMeshed(mesh) ? `${name} is outside the mesh` : "quorum:mesh.mode is off";
      return oneProblem(at, {
        rule: `restricts requests to ${name}, but ${reason}, and NetworkPolicies cannot do that`,
        fix: "write only its name",
      });
    }
    if (isLimited(call) && hasOnlyTcp(callee))
      return oneProblem(at, {
        rule: `restricts requests to ${name}, but its protocol is tcp`,
        fix: "write only its name",
      });
    if (isMeshed(mesh) && isMember(callee) && !isMember(caller)) {
      return oneProblem(at, {
        value: `"${name}", which is in the mesh and requires mutual TLS`,
        rule: `${key} is outside it, as ${namespaceRoleOf(caller) === "apps" ? "mesh is false; remove mesh, or" : `podSecurity is ${caller.podSecurity ?? ""};`} set quorum:services.${name}.mesh to false too`,
      });
    }
    return [];
  });
}
