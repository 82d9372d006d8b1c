import { type Call, calleeOf, isLimited } from "../../calls/index.ts";
import { defaultIdleSeconds, isMember } from "../../catalog/index.ts";
import { scaleOf, type ScaleSettings, workloadsOf } from "../../services/index.ts";
import { list, sum } from "../../util/index.ts";
import { isReadable } from "./external.ts";
import { requestKeys, routeKeys } from "./handling-checks.ts";
import { inboundProtocol, mayBeOpaque, mayCarryRequests, type MeshPort, meshPortsOf } from "./mesh-ports.ts";
import { totalWeight } from "./shares.ts";
import type { ExternalHost, TrafficService } from "./traffic-settings.ts";
import { type Controller, directClients, planVersions, type VersionPlan } from "./version-plan.ts";

type Service = TrafficService & ScaleSettings;

/** The settings of a stack that determine which ports and clients its traffic settings reach. */
export interface ReachSettings {
  readonly mesh: { readonly external: Readonly<Record<string, ExternalHost>> };
  readonly services: Readonly<Record<string, Service>>;
  readonly jobs?: Readonly<Record<string, { readonly calls: readonly Call[] }>> | undefined;
  readonly ingress: Controller;
}

/** Names each port and each client for which a traffic setting has no effect. */
export function reachWarnings({ mesh, services, jobs = {}, ingress }: ReachSettings): string[] {
  const callers = Object.entries({ services, jobs }).flatMap(([section, all]) =>
    Object.entries(all).map(([name, { calls }]) => ({ key: `quorum:${section}.${name}`, calls })),
  );
  return [
    ...Object.entries(services)
      .filter(([, service]) => isMember(service))
      .flatMap(([name, service]) => [
        ...weightWarnings(`quorum:services.${name}`, service, ingress),
        ...routeWarnings(`quorum:services.${name}`, service, ingress),
      ]),
    ...callers.flatMap(({ key, calls }) =>
      calls.flatMap((call, index) => callWarnings(`${key}.calls.${index}`, call, services)),
    ),
    ...Object.entries(mesh.external).flatMap(([name, host]) => externalWarnings(`quorum:mesh.external.${name}`, host)),
  ];
}

const portsText = (ports: readonly MeshPort[]): string =>
  `${ports.length === 1 ? "port" : "ports"} ${list(ports.map(({ port, protocol }) => `${port}${protocol === "udp" ? "/UDP" : ""}`))}`;

const useGateway = "quorum:ingress.controller: istio";

function fixFor(client: string): string {
  if (client === "ingress") return `set ${useGateway}`;
  return client.startsWith("calledFrom")
    ? "add those clients to the mesh, and set mesh: true there"
    : `replace it with ingress and ${useGateway}`;
}

function weightWarnings(key: string, service: Service, controller: Controller): string[] {
  const plan = planVersions(service, controller);
  if (plan === undefined || Object.keys(service.versions ?? {}).length < 2) return [];
  const setting = `${key}.${service.canary === undefined ? "versions" : "canary"}`;
  const warning = (where: string, fix: string, actual = selectedText(service, plan)) =>
    `${setting} cannot set the shares ${where}, so there ${actual}; ${fix}`;
  const clients = directClients(service, controller.controller === "istio").flatMap((client) => {
    if (client !== "ingress") return warning(`for the clients of ${key}.${client}`, fixFor(client));
    if (service.ingress?.api === "HTTPRoute") return [];
    const fix = `set ${key}.ingress.api: HTTPRoute, or ${useGateway}`;
    if (plan.canary === undefined) {
      const where = `for the clients of ${key}.ingress`;
      return warning(where, `${fix}, or quorum:ingress.annotations: nginx if the controller supports those`);
    }
    if (plan.shares.length <= 2) return [];
    const { version, percent } = plan.canary;
    const actual = `${plan.selected ?? ""} gets ${totalWeight - percent} %, ${version} ${percent} % and the others nothing`;
    return warning(`of more than two versions for the clients of ${key}.ingress`, fix, actual);
  });
  const ports = meshPortsOf(service);
  const udp = ports.filter(({ protocol }) => protocol === "udp");
  const opaque = service.route?.api === "gateway" ? ports.filter(mayBeOpaque) : [];
  return [
    ...clients,
    ...(udp.length === 0 ? [] : [warning(`at ${portsText(udp)}`, "proxies only handle TCP")]),
    ...(opaque.length === 0 ? [] : [warning(`of TCP connections to ${portsText(opaque)}`, `remove ${key}.route.api`)]),
  ];
}

/** What the versions get of the connections to the pods of the main Service. */
function selectedText(service: Service, { selected }: VersionPlan): string {
  if (selected !== undefined) return `${selected} gets every request`;
  const pods = workloadsOf(service).map(({ version = "", settings }) => ({
    version,
    count: scaleOf(settings)?.minReplicas ?? 1,
  }));
  const total = sum(pods.map(({ count }) => count));
  const shares = pods.map(({ version, count }) => `${version} about ${Math.round((totalWeight * count) / total)} %`);
  return `each pod gets an equal share: ${list(shares)}`;
}

function routeWarnings(key: string, service: Service, { controller }: Controller): string[] {
  const { route } = service;
  if (route === undefined) return [];
  const warning = (keys: readonly string[], where: string, fix: string) =>
    keys.length === 0 ? [] : [`${key}.route sets ${list(keys)}, without effect ${where}; ${fix}`];
  // The service's own proxy keeps idle connections for that long too, for every client.
  const isKept = (route.connections?.idleSeconds ?? 0) > defaultIdleSeconds;
  const ofClients = routeKeys(route).filter((name) => !isKept || name !== "connections.idleSeconds");
  const ports = meshPortsOf(service);
  const tcp = ports.filter(({ protocol }) => protocol === "tcp");
  const udp = ports.filter(({ protocol }) => protocol === "udp");
  return [
    ...directClients(service, controller === "istio").flatMap((client) =>
      warning(ofClients, `for the clients of ${key}.${client}, which have no proxy`, fixFor(client)),
    ),
    ...(tcp.length === 0 ? [] : warning(requestKeys(route), `at ${portsText(tcp)}`, "only HTTP and gRPC support that")),
    ...(udp.length === 0 ? [] : warning(routeKeys(route), `at ${portsText(udp)}`, "proxies only handle TCP")),
  ];
}

/** Istio ignores a rule with methods or paths at a TCP port, which then stays closed: opening it would allow every request. */
function callWarnings(key: string, call: Call, services: ReachSettings["services"]): string[] {
  const name = calleeOf(call);
  const callee = services[name];
  if (callee === undefined || !isLimited(call)) return [];
  const ports = meshPortsOf(callee).filter((port) => !port.name.startsWith("outside-"));
  const closed = ports.filter((port) => inboundProtocol(port, callee) === "tcp");
  const open = ports.filter((port) => port.protocol === "udp");
  const [unnamed] = closed.filter(mayCarryRequests);
  const rename =
    unnamed &&
    `if it serves HTTP or gRPC, begin the name quorum:services.${name}.ports.${unnamed.name} with http- or grpc-; otherwise, `;
  const restricts = `${key} restricts methods or paths, which proxies cannot check at`;
  return [
    ...(closed.length === 0
      ? []
      : [
          `${restricts} the TCP ${portsText(closed)} of ${name}, so this client is denied there; ${rename ?? ""}to allow all ports and requests, write only its name`,
        ]),
    ...(open.length === 0
      ? []
      : [`${restricts} ${portsText(open)} of ${name}, so this client can send anything there`]),
  ];
}

function externalWarnings(key: string, host: ExternalHost): string[] {
  if (isReadable(host)) return [];
  const { connections = {} } = host;
  const { idleSeconds = 0 } = connections;
  const keys = requestKeys({ connections });
  return [
    ...(keys.length === 0
      ? []
      : [`${key} sets ${list(keys)}, without effect for protocol ${host.protocol}; remove that`]),
    ...(host.gateway && idleSeconds > defaultIdleSeconds
      ? [
          `${key}.connections.idleSeconds is ${idleSeconds}, but idle connections to the egress gateway still end after ${defaultIdleSeconds} s; remove ${key}.gateway`,
        ]
      : []),
  ];
}
