import { type Connection, type Endpoint, isPeer, tcp, within } from "../calls/index.ts";
import { hasHostService, type HostIngress, platformParts } from "../catalog/index.ts";
import { addressesOf, isNode, type KubeadmSettings, publicAddressOf } from "../control-plane/layout/index.ts";
import { isPrivateAddress, list, oneProblem, type Problem } from "../util/index.ts";
import type { IngressKeys, SharedIngress } from "./ingress.ts";

export interface HostPortSettings {
  readonly ingress: Pick<IngressKeys, "controller" | "expose" | "acme"> & SharedIngress & Pick<HostIngress, "surges">;
  readonly controlPlane:
    | { readonly mode: "existing" }
    | ({ readonly mode: "kubeadm" } & Pick<KubeadmSettings, "hosts" | "balancer"> &
        Partial<Pick<KubeadmSettings, "kubeProxy">>);
}

/** Why a Service cannot have the hosts' addresses in one of kube-proxy's modes. */
export const ipvsRule: string = "kube-proxy's mode ipvs would assign the addresses of all hosts to each of them";

/** The addresses of the nodes, if the ingress controller listens on them. */
export function hostPortAddresses({ ingress, controlPlane }: HostPortSettings): string[] | undefined {
  if (ingress.expose.hostPorts !== true || controlPlane.mode !== "kubeadm") return undefined;
  return Object.values(controlPlane.hosts)
    .filter(({ role }) => isNode(role))
    .map(publicAddressOf)
    .sort();
}

/**
 * The addresses of Traefik's Service on the hosts; undefined without that Service. Private ones are included: NAT and a provider's
 * load balancer send their packets there.
 */
export function hostServiceAddresses({ ingress, controlPlane }: HostPortSettings): string[] | undefined {
  if (ingress.controller !== "traefik" || !hasHostService(ingress) || controlPlane.mode !== "kubeadm") return undefined;
  const { hosts, balancer } = controlPlane;
  const ofNodes = Object.values(hosts)
    .filter(({ role }) => isNode(role))
    .flatMap(addressesOf);
  return [
    ...new Set([...ofNodes, ...(balancer === undefined || balancer.kind === "given" ? [] : [balancer.address])]),
  ].sort();
}

/**
 * The connections to Traefik of the pods that may connect to the hosts' ports. kube-proxy replaces the host's address with that of a pod
 * before a NetworkPolicy sees it.
 */
export function hairpinConnections(settings: HostPortSettings, connections: readonly Connection[]): Connection[] {
  const { offered } = settings.ingress;
  const addresses = offered?.addresses ?? hostServiceAddresses(settings) ?? [];
  const traefik: Endpoint = offered ? { kind: "controller", namespace: offered.namespace } : platformParts.traefik.pods;
  const { httpPort, httpsPort } = settings.ingress.expose;
  return connections.flatMap(({ from, to, port, endPort = port ?? Infinity, protocol, why }) => {
    if (!isPeer(from) || to.kind !== "subnet" || !addresses.some((address) => within(`${address}/32`, to.subnet)))
      return [];
    return [httpPort, httpsPort]
      .filter((served) => port === undefined || (protocol === "TCP" && served >= port && served <= endPort))
      .map((served) => tcp(from, traefik, served, why));
  });
}

/** Hosts that seem to have a public address which the stack file lacks. Unlike a host port, a Service does not answer there. */
export function hostServiceWarnings({ ingress, controlPlane }: HostPortSettings): string[] {
  if (!hasHostService(ingress) || controlPlane.mode !== "kubeadm") return [];
  const hosts = Object.entries(controlPlane.hosts)
    .filter(
      ([, host]) => isNode(host.role) && host.addresses === undefined && addressesOf(host).every(isPrivateAddress),
    )
    .filter(([, host]) => host.sshAddress !== undefined || ingress.acme !== undefined);
  const [first, second] = hosts;
  if (first === undefined) return [];
  const places = list(hosts.map(([name, host]) => `on ${name} only at ${list(addressesOf(host))}`));
  return [
    `Traefik answers ${places}; set quorum:controlPlane.hosts.${second === undefined ? first[0] : "NAME"}.addresses to the host's public address, or to [] if it has none`,
  ];
}

export function hostPortProblems({
  ingress: { controller, expose, surges },
  controlPlane,
}: HostPortSettings): Problem[] {
  if (expose.hostPorts !== true) return [];
  const problem = (rule: string, fix: string) =>
    oneProblem("quorum:ingress.expose.hostPorts", { value: "true", rule, fix });
  if (controller !== "traefik")
    return problem(`controller is ${controller}`, "set that to traefik, or remove hostPorts");
  if (controlPlane.mode !== "kubeadm")
    return problem(
      "the addresses of an existing cluster's nodes are not known",
      "remove it, and use the cluster's load balancer",
    );
  if (surges === true && controlPlane.kubeProxy?.["mode"] === "ipvs")
    return problem(
      ipvsRule,
      "set quorum:controlPlane.kubeProxy.mode to iptables or nftables; in a running cluster, deploy that with edition 3 first, and restart the hosts",
    );
  const other = (["address", "loadBalancerClass", "annotations"] as const).find((key) => expose[key] !== undefined);
  return other === undefined ? [] : problem(`${other} is for a load balancer`, "remove one of them");
}
