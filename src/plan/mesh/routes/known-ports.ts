import { protocolAt, type PortProtocols } from "../../images/index.ts";
import { type ClusteredService, portsOf } from "../../services/index.ts";

/** Settings of a service that determine the protocols of its ports. */
export interface ServiceWithProtocols extends ClusteredService {
  /** Known facts about its image. @default nothing */
  readonly known?: PortProtocols | undefined;
  readonly ingress?: object | undefined;
}

/**
 * Adds the known protocols of images to services that do not set them. The proxies of a mesh must know the protocol of
 * each port: they would treat a database as HTTP.
 */
export function withKnownPorts<Service extends ServiceWithProtocols>(
  services: Readonly<Record<string, Service>>,
): Record<string, Service> {
  return Object.fromEntries(Object.entries(services).map(([name, item]) => [name, withKnown(item)]));
}

function withKnown<Service extends ServiceWithProtocols>(service: Service): Service {
  const { ingress, known, ports = {}, protocol } = service;
  const [main] = portsOf(service);
  if (known === undefined || main === undefined) return service;
  const protocols = Object.entries(ports).map(([name, item]) => {
    const isTcp = item.protocol !== "UDP" && protocolAt(known, item.port) === "tcp";
    return [name, isTcp ? { ...item, appProtocol: "tcp" as const } : item];
  });
  return {
    ...service,
    // A service with an ingress uses HTTP, whatever other protocols the image has.
    protocol: protocol ?? (ingress === undefined ? protocolAt(known, main.port) : "http"),
    ports: Object.fromEntries(protocols) as Service["ports"],
    peerPorts: known.peers,
  };
}
