import { protocolAt, type SpokenPorts } from "../../images/index.ts";
import { type ClusteredService, portsOf } from "../../services/index.ts";

/** Settings of a service that determine the protocols of its ports. */
export interface SpokenService extends ClusteredService {
  /** Known facts about its image. @default nothing */
  readonly known?: SpokenPorts | undefined;
  readonly ingress?: object | undefined;
}

/**
 * Adds the known protocols of images to services that do not set them. The proxies of a mesh must know the protocol of
 * each port: they would treat a database as HTTP.
 */
export function withKnownPorts<Service extends SpokenService>(
  services: Readonly<Record<string, Service>>,
): Record<string, Service> {
  return Object.fromEntries(Object.entries(services).map(([name, one]) => [name, withKnown(one)]));
}

function withKnown<Service extends SpokenService>(service: Service): Service {
  const { ingress, known, ports = {}, protocol } = service;
  const [main] = portsOf(service);
  if (known === undefined || main === undefined) return service;
  const spoken = Object.entries(ports).map(([name, one]) => {
    const isTcp = one.protocol !== "UDP" && protocolAt(known, one.port) === "tcp";
    return [name, isTcp ? { ...one, appProtocol: "tcp" as const } : one];
  });
  return {
    ...service,
    // A service with an ingress uses HTTP, whatever other protocols the image has.
    protocol: protocol ?? (ingress === undefined ? protocolAt(known, main.port) : "http"),
    ports: Object.fromEntries(spoken) as Service["ports"],
    peerPorts: known.peers,
  };
}
