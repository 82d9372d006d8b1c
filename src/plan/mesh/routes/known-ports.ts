import { protocolAt, type PortProtocols } from "../../images/index.ts";
import { type ClusteredService, type PortSettings, portsOf, type Protocol } from "../../services/index.ts";
import { mapValues } from "../../util/index.ts";
import { mayBeOpaque, protocolByName } from "./mesh-ports.ts";

/** Settings of a service that determine the protocols of its ports. */
export interface ServiceWithProtocols extends ClusteredService {
  /** Known facts about its image. @default nothing */
  readonly known?: PortProtocols | undefined;
  readonly ingress?: object | undefined;
  readonly versions?: object | undefined;
}

/**
 * Adds the protocols that images are known for, or that names of ports declare, to services that do not set them. The proxies of a mesh must know the protocol of
 * each port: they would treat a database as HTTP.
 */
export function withKnownPorts<Service extends ServiceWithProtocols>(
  services: Readonly<Record<string, Service>>,
): Record<string, Service> {
  return Object.fromEntries(Object.entries(services).map(([name, item]) => [name, withKnown(item)]));
}

function withKnown<Service extends ServiceWithProtocols>(service: Service): Service {
  const { known, ports = {} } = service;
  const [main] = portsOf(service);
  if (main === undefined) return service;
  const protocol = service.protocol ?? mainProtocol(service, main.name, main.port);
  return {
    ...service,
    ...(protocol !== undefined && { protocol }),
    ports: mapValues(ports, (item: PortSettings, name) =>
      isTcp(service, name, item) ? { ...item, appProtocol: "tcp" } : item,
    ),
    ...(known !== undefined && { peerPorts: known.peers }),
  };
}

function mainProtocol(
  { ingress, known, role }: ServiceWithProtocols,
  name: string,
  port: number,
): Protocol | undefined {
  // A service with an ingress uses HTTP, whatever other protocols the image has.
  if (ingress !== undefined) return known && "http";
  const named = protocolByName(name);
  // With a role, the protocol would change the probes too.
  if (named !== "detected" && named !== "grpc-web" && role === undefined) return named;
  return known && protocolAt(known, port);
}

function isTcp({ known, versions }: ServiceWithProtocols, name: string, { port, protocol }: PortSettings): boolean {
  if (protocol === "UDP" || !mayBeOpaque({ protocol: protocolByName(name) })) return false;
  // Istio applies no TCP route to a port that it knows as TLS.
  if (versions !== undefined && /^(https|tls)(-|$)/.test(name)) return true;
  return known !== undefined && protocolAt(known, port) === "tcp";
}
