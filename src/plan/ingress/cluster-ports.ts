import { kubeProxyHealthPort, metallbPorts, nodePorts } from "../catalog/index.ts";
import { balancerMetricsPort } from "../control-plane/balancer/index.ts";
import { firstApiPorts, firstPorts, portStep, vxlanPort, wireguard } from "../control-plane/layout/index.ts";
import type { Transport } from "../services/index.ts";

/** The most members of one etcd cluster, and the most API servers, that a host can have. */
const instances = { etcd: 7, api: 3 };

const repeated = (ports: readonly number[], times: number): number[] =>
  Array.from({ length: times }, (_, index) => ports.map((port) => port + index * portStep)).flat();

/** The ports of every layout: a tenant does not know its owner's, and a later one must not find its ports taken. */
const users: Readonly<Record<Transport, Readonly<Record<string, readonly number[]>>>> = {
  TCP: {
    "the Kubernetes API": repeated([firstApiPorts.api], instances.api),
    etcd: repeated([...Object.values(firstPorts.main), ...Object.values(firstPorts.events)], instances.etcd),
    "the kubelet": [nodePorts.kubelet],
    "the controller manager": repeated([firstApiPorts.controllerManager], instances.api),
    "the scheduler": repeated([firstApiPorts.scheduler], instances.api),
    "kube-proxy": [nodePorts.kubeProxy, kubeProxyHealthPort],
    "node-exporter": [nodePorts.nodeExporter],
    "the API's HAProxy": [balancerMetricsPort],
    MetalLB: Object.values(metallbPorts),
  },
  UDP: { WireGuard: [wireguard.port], flannel: [vxlanPort], MetalLB: [metallbPorts.members], DHCP: [68] },
};

/** The component for which the hosts of a cluster keep a port; undefined if it is free. */
export function clusterPortUser(port: number, protocol: Transport): string | undefined {
  if (port >= 30_000 && port <= 32_767) return "Kubernetes' node ports, 30000 to 32767";
  return Object.entries(users[protocol]).find(([, ports]) => ports.includes(port))?.[0];
}
