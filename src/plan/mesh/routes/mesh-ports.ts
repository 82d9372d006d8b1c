import { hasOutsideService, portsOf, type ReachedService, servicePortOf } from "../../services/index.ts";

/** How proxies treat a port. With `detected`, a client's proxy decides for each connection between HTTP and TCP. */
export type MeshProtocol = "http" | "http2" | "grpc" | "grpc-web" | "tcp" | "udp" | "detected";

/** A port of a service, as the proxies of a mesh see it. */
export interface MeshPort {
  readonly name: string;
  /** The port that clients dial. */
  readonly port: number;
  /** The port of the container. */
  readonly targetPort: number;
  readonly protocol: MeshProtocol;
}

/** Settings of a service that determine the protocols of its ports. */
export interface ProxiedPorts extends ReachedService {
  readonly scrapeAt?: { readonly port?: number | undefined } | undefined;
}

/** @see https://istio.io/latest/docs/ops/configuration/traffic-management/protocol-selection/ */
export function protocolByName(name: string): MeshProtocol {
  const [, parsed] = /^(grpc-web|grpc|http2|http)(-|$)/.exec(name) ?? [];
  if (parsed !== undefined) return parsed as MeshProtocol;
  return /^(tcp|tls|https|mongo|mysql|redis)(-|$)/.test(name) ? "tcp" : "detected";
}

/** All ports of a service's Service, the main one first. */
export function meshPortsOf(service: ProxiedPorts): MeshPort[] {
  const own = portsOf(service).map(({ name, port, protocol, appProtocol }, index): MeshPort => {
    const declared = index === 0 ? (service.protocol ?? "http") : (appProtocol ?? protocolByName(name));
    return {
      name,
      port: index === 0 ? servicePortOf(service) : port,
      targetPort: port,
      protocol: protocol === "UDP" ? "udp" : declared,
    };
  });
  const exposed = hasOutsideService(service) ? [] : (service.expose?.ports ?? []);
  const renumbered = exposed.filter(
    ({ port, protocol }) => protocol === "TCP" && !own.some((item) => item.port === port && item.protocol !== "udp"),
  );
  return [
    ...own,
    ...renumbered.map(({ port, targetPort }): MeshPort => {
      return { name: `outside-${port}`, port, targetPort, protocol: "detected" };
    }),
  ];
}

/** Whether a client's proxy can apply rules for requests at a port. */
export function mayCarryRequests({ protocol }: Pick<MeshPort, "protocol">): boolean {
  return protocol !== "tcp" && protocol !== "udp";
}

/** Whether a client's proxy can pass connections to a port on without parsing them. */
export function mayBeOpaque({ protocol }: Pick<MeshPort, "protocol">): boolean {
  return protocol === "tcp" || protocol === "detected";
}

/** The protocol of a port for the service's own proxy, which detects none. It can only check methods and paths of HTTP. */
export function inboundProtocol({ protocol, targetPort }: MeshPort, { scrapeAt }: ProxiedPorts): MeshProtocol {
  if (!mayBeOpaque({ protocol })) return protocol;
  // Prometheus is authorized by the path that it requests.
  return targetPort === scrapeAt?.port ? "http" : "tcp";
}
