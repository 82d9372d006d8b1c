export type Protocol = "http" | "http2" | "grpc" | "tcp" | "udp";

/** Lower ports need root, unless the pod configures otherwise. */
export const firstUnprivilegedPort = 1024;

export type Transport = "TCP" | "UDP";

/** An additional port of a service. */
export interface PortSettings {
  /** 1 to 65535. */
  readonly port: number;
  /** Transport protocol. @default TCP */
  readonly protocol?: Transport | undefined;
  /** Declared to the proxies of a mesh, which otherwise detect the protocol. */
  readonly appProtocol?: "tcp" | undefined;
}

/** The port settings of a service. */
export interface PortedService {
  /** Set for applications that follow the sample app's conventions. */
  readonly role?: string | undefined;
  /** The main port, which is exposed, called by its path, probed and scraped. @default the first of `ports` */
  readonly port?: number | undefined;
  /** By their names. */
  readonly ports?: Readonly<Record<string, PortSettings>> | undefined;
  /** Protocol of the main port. */
  readonly protocol?: Protocol | undefined;
}

/** One port of a container and of its Service. */
export interface NamedPort {
  /** Name in the container and in the Service. */
  readonly name: string;
  /** Port of the container. */
  readonly port: number;
  /** Transport protocol. */
  readonly protocol: Transport;
  /** Declared to the proxies of a mesh. @default they detect it */
  readonly appProtocol?: "tcp" | undefined;
}

/** Default name of the main port. */
export const mainPortName = "portapi";

/** All ports of a service, the main one first; empty if it does not listen. */
export function portsOf({ port, ports = {}, protocol }: PortedService): NamedPort[] {
  const named = Object.entries(ports).map(([name, item]) => ({
    name,
    port: item.port,
    protocol: item.protocol ?? ("TCP" as const),
    ...(item.appProtocol !== undefined && { appProtocol: item.appProtocol }),
  }));
  // A number can have an entry for each transport.
  const entries = named.filter((item) => item.port === (port ?? named[0]?.port));
  const main = entries.find((item) => protocol === "udp" && item.protocol === "UDP") ?? entries[0];
  if (main !== undefined) return [main, ...named.filter((item) => item !== main)];
  return port === undefined
    ? []
    : [{ name: mainPortName, port, protocol: protocol === "udp" ? "UDP" : "TCP" }, ...named];
}

/** Settings of a service that determine how its pods reach each other. */
export interface ClusteredService extends PortedService {
  readonly kind?: string | undefined;
  /** Additional ports for connections between the pods of a StatefulSet. @default none */
  readonly peerPorts?: readonly number[] | undefined;
}

/** Ports that only pods of the same StatefulSet connect to. The proxies of a mesh need to know them. */
export function peerPortsOf(service: ClusteredService): NamedPort[] {
  const { kind, peerPorts = [] } = service;
  if (kind !== "StatefulSet") return [];
  const own = portsOf(service).map(({ port }) => port);
  return peerPorts
    .filter((port) => !own.includes(port))
    .map((port) => ({ name: `peer-${port}`, port, protocol: "TCP", appProtocol: "tcp" }));
}

/** An additional port for clients outside the cluster. */
export interface ExposedPort {
  /** Port of the Service. */
  readonly port: number;
  /** Port of the container. */
  readonly targetPort: number;
  /** Transport protocol. */
  readonly protocol: Transport;
}

/** The ports that the hosts open for a service. */
export interface HostPorts {
  readonly ports: readonly ExposedPort[];
  /** CIDR ranges of the clients that may connect. @default all */
  readonly sourceRanges?: readonly string[] | undefined;
}

/** Settings of a service that determine where its Service listens. */
export interface ReachedService extends PortedService {
  readonly servicePort?: number | undefined;
  readonly expose?:
    | {
        readonly port: number;
        readonly ports?: readonly ExposedPort[] | undefined;
        readonly ownService?: boolean | undefined;
      }
    | undefined;
}

/** `ports` of a service with those that only `expose.ports` lists. */
export function withExposedPorts(
  service: Omit<ReachedService, "expose"> & {
    readonly ports: Readonly<Record<string, PortSettings>>;
    readonly expose?: Partial<NonNullable<ReachedService["expose"]>> | undefined;
  },
): Readonly<Record<string, PortSettings>> {
  const known = portsOf(service).map(({ port, protocol }) => `${port}/${protocol}`);
  const added = (service.expose?.ports ?? []).filter(
    ({ targetPort, protocol }) => !known.includes(`${targetPort}/${protocol}`),
  );
  const named = added.map(({ targetPort: port, protocol }) => [
    `${protocol.toLowerCase()}-${port}`,
    { port, protocol },
  ]);
  return { ...service.ports, ...(Object.fromEntries(named) as Record<string, PortSettings>) };
}

/**
 * Main port of a Service, which forwards to the main port of the pods.
 *
 * @throws Error for a service without a port, which a checked configuration never has
 */
export function servicePortOf(service: ReachedService): number {
  const port = service.servicePort ?? service.expose?.port ?? portsOf(service)[0]?.port;
  if (port === undefined) throw new Error("a service that others connect to has no port; set one");
  return port;
}

/** Whether clients outside the cluster connect to a Service of their own, as they must if its port differs from the one inside. */
export function hasOutsideService({ expose, servicePort }: Omit<ReachedService, keyof PortedService>): boolean {
  return expose !== undefined && (expose.ownService === true || (servicePort ?? expose.port) !== expose.port);
}
