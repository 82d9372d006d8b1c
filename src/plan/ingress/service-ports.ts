import { namespaceRoleOf, part, type Peer, type SecuredPods } from "../calls/index.ts";
import { addressesOf, type HostSettings, isNode, publicAddressOf } from "../control-plane/layout/index.ts";
import { type ExposedPort, type HostPorts, versionedName, workloadNames } from "../services/index.ts";
import { claimName, list, oneProblem, type Problem } from "../util/index.ts";
import { clusterPortUser } from "./cluster-ports.ts";
import { type HostPortSettings, ipvsRule } from "./host-ports.ts";

/** A service that may open ports of the hosts. */
export interface PortOpener extends SecuredPods {
  readonly hostPorts?: HostPorts | undefined;
}

/** The hosts on which a tenant logs in. */
export interface HostLogin {
  readonly ssh: { readonly port: number };
  readonly hosts: Readonly<Record<string, Pick<HostSettings, "address" | "sshAddress">>>;
}

interface PlacedService extends PortOpener {
  readonly kind?: string | undefined;
  readonly versions?: object | undefined;
  readonly placement?: { readonly nodeSelector?: Readonly<Record<string, string>> | undefined } | undefined;
}

/** The settings of a stack that determine which ports its services can open, and at which addresses. */
interface ServicePortSettings extends HostPortSettings {
  readonly services: Readonly<Record<string, PlacedService>>;
  readonly jobs: object;
  readonly controlPlane: HostPortSettings["controlPlane"] & {
    readonly ssh?: HostLogin["ssh"];
    readonly login?: HostLogin;
    readonly local?: boolean;
  };
}

interface OnHosts extends HostPorts {
  readonly name: string;
  readonly key: string;
  /** The pod that writes the addresses of its Service. */
  readonly publisher: Peer;
}

/** The services that open ports of the hosts. */
export function servicesOnHosts(services: Readonly<Record<string, PortOpener>>): OnHosts[] {
  return Object.entries(services).flatMap(([name, service]) => {
    if (service.hostPorts === undefined) return [];
    const publisher = part(namespaceRoleOf(service), workloadNames(name).hosts);
    return { ...service.hostPorts, name, key: `quorum:services.${name}.expose.hostPorts`, publisher };
  });
}

/**
 * The addresses at which these ports are open, and those of them that clients use, one for each node. The API's virtual IP is none of them,
 * so no service can take the port of its load balancer, which a tenant does not know.
 */
export function servicePortAddresses({
  controlPlane,
  ingress,
}: ServicePortSettings): Record<"all" | "published", string[]> {
  const nodes =
    controlPlane.mode === "kubeadm" ? Object.values(controlPlane.hosts).filter(({ role }) => isNode(role)) : undefined;
  const published = nodes?.map(publicAddressOf) ?? ingress.offered?.publicAddresses ?? [];
  const others = (nodes ?? Object.values(controlPlane.login?.hosts ?? {})).flatMap(addressesOf);
  return { all: [...new Set([...published, ...others])].sort(), published: published.toSorted() };
}

/** The public address of the host to which a service's pods are bound; undefined if they can run on several. */
function boundAddress({ placement }: PlacedService, { controlPlane }: ServicePortSettings): string | undefined {
  const hosts = controlPlane.mode === "kubeadm" ? controlPlane.hosts : controlPlane.login?.hosts;
  const host = hosts?.[placement?.nodeSelector?.[hostnameLabel] ?? ""];
  return host && publicAddressOf(host);
}

const hostnameLabel = "kubernetes.io/hostname";

/** The URL of each port, by a name such as `mqtt-1883` or `coap-5683-udp`. */
export function hostPortUrls(settings: ServicePortSettings): Record<string, string> {
  const urls = servicesOnHosts(settings.services).flatMap(({ name, ports }) => {
    const address =
      boundAddress(settings.services[name] ?? {}, settings) ?? servicePortAddresses(settings).published[0];
    return ports.map(({ port, protocol }): [string, string] => [
      `${name}-${port}${protocol === "UDP" ? "-udp" : ""}`,
      `${protocol.toLowerCase()}://${address}:${port}`,
    ]);
  });
  return Object.fromEntries(urls);
}

/** To keep the client's address, a node forwards only to its own pods. */
export function servicePortWarnings(settings: ServicePortSettings): string[] {
  return servicesOnHosts(settings.services).flatMap(({ name, key }) => {
    const service = settings.services[name] ?? {};
    const { published } = servicePortAddresses(settings);
    const isBound = service.placement?.nodeSelector?.[hostnameLabel] !== undefined;
    if (published.length < 2 || service.kind === "DaemonSet" || isBound) return [];
    return `${key}: of ${list(published)}, only a host that runs a pod of ${name} answers; set its placement.nodeSelector to { ${hostnameLabel}: HOST }, with the host of its volumes if it has any, or run it on all hosts with kind: DaemonSet`;
  });
}

export function servicePortProblems(settings: ServicePortSettings): Problem[] {
  const taken = new Map<string, string>();
  return servicesOnHosts(settings.services).flatMap(({ name, key, ports, publisher }) => {
    const lack = lackOfHosts(settings);
    if (lack !== undefined) return oneProblem(key, { value: "set", ...lack });
    const ofPorts = ports.flatMap((port, index) => {
      const value = `${port.port}/${port.protocol}`;
      const refuse = (rule: string, fix: string) => oneProblem(`${key}.${index}`, { value, rule, fix });
      if (port.port < 1 || port.port > 65_535) return refuse("a port is from 1 to 65535", "set one of them");
      const user = userOf(port, settings) ?? claimName(taken, value, `${key}.${index}`);
      if (user === undefined) return [];
      return refuse(
        `the hosts have that port for ${user}`,
        `set another, which can lead to the same port of the container: { port: PORT, targetPort: ${port.targetPort}${port.protocol === "UDP" ? ", protocol: UDP" : ""} }`,
      );
    });
    const versions = Object.keys(settings.services[name]?.versions ?? {}).map((version) =>
      versionedName(name, version),
    );
    if (![...Object.keys({ ...settings.services, ...settings.jobs }), ...versions].includes(publisher.app))
      return ofPorts;
    const rule = `its Service and Deployment are called ${publisher.app}, like a service, version or job of the stack`;
    return [...ofPorts, ...oneProblem(key, { value: "set", rule, fix: "give that one another name" })];
  });
}

/** Why the stack cannot open any port; undefined if it can. */
function lackOfHosts({ controlPlane, ingress }: ServicePortSettings): { rule: string; fix: string } | undefined {
  if (controlPlane.local === true)
    return {
      rule: "only this machine reaches local hosts",
      fix: "use expose: { port: PORT }, which opens a port of this machine",
    };
  if (controlPlane.mode === "kubeadm")
    return controlPlane.kubeProxy?.["mode"] === "ipvs"
      ? {
          rule: ipvsRule,
          fix: "remove expose, or first change quorum:controlPlane.kubeProxy.mode to iptables or nftables, and restart the hosts",
        }
      : undefined;
  // With Traefik's Service on the hosts, the owner has shown that kube-proxy has a suitable mode.
  if (ingress.offered?.addresses === undefined)
    return {
      rule: "only a stack with its own hosts, or a tenant that uses a Traefik with hostPorts, knows the addresses of the nodes",
      fix: "use the cluster's load balancer, with expose: { port: PORT }",
    };
  if (controlPlane.login !== undefined) return undefined;
  return {
    rule: "without a login on the hosts, the port of their SSH is not known",
    fix: "set quorum:controlPlane.hosts and ssh as the cluster's owner has them",
  };
}

/** What needs this port of the hosts; undefined if nothing does. */
function userOf({ port, protocol }: ExposedPort, { controlPlane, ingress }: ServicePortSettings): string | undefined {
  if (protocol === "UDP") return clusterPortUser(port, protocol);
  // A router may forward `ssh.port` to port 22.
  if (port === 22 || port === (controlPlane.ssh ?? controlPlane.login?.ssh)?.port) return "SSH";
  const { hostPorts, httpPort, httpsPort } = ingress.expose;
  if ((hostPorts === true || ingress.offered !== undefined) && [httpPort, httpsPort].includes(port)) return "Traefik";
  const balancer = controlPlane.mode === "kubeadm" ? controlPlane.balancer : undefined;
  return balancer?.kind === "haproxy" && balancer.port === port ? "the API's HAProxy" : clusterPortUser(port, protocol);
}
