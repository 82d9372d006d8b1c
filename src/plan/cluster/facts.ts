import type { PlatformName, PolicyEnforcerName } from "../enums/index.ts";
import type { EndpointSlice, LiveClass, LiveConfigMap, LiveDaemonSet, LiveNode } from "./answers.ts";
import type { CiliumSettings, Classes } from "./record.ts";

/** DaemonSets of network plugins that enforce NetworkPolicies. */
const enforcers: Readonly<Record<string, PolicyEnforcerName>> = {
  cilium: "cilium",
  anetd: "cilium",
  "calico-node": "calico",
  canal: "calico",
  "rke2-canal": "calico",
  "antrea-agent": "other",
  kindnet: "other",
  "kube-network-policies": "other",
  "kube-router": "other",
  "ovnkube-node": "other",
  "weave-net": "other",
};

/** Amazon's plugin, which every EKS cluster has, enforces policies only with this argument. */
const vpcCni = { daemonSet: "aws-node", argument: "--enable-network-policy=true" } as const;

/** @param autoMode the ConfigMap with the network settings of EKS Auto Mode, whose plugin is not a DaemonSet */
export function enforcerOf(
  daemonSets: readonly LiveDaemonSet[],
  platform: PlatformName | undefined,
  autoMode?: LiveConfigMap,
): PolicyEnforcerName {
  // Built into the k3s process.
  if (platform === "k3s" || platform === "k3d") return "other";
  if (autoMode?.data?.["enable-network-policy-controller"] === "true") return "vpc-cni";
  const found = daemonSets.flatMap(({ metadata: { name }, spec }): PolicyEnforcerName[] => {
    const args = spec.template.spec.containers.flatMap((container) => container.args ?? []);
    if (name === vpcCni.daemonSet && args.includes(vpcCni.argument)) return ["vpc-cni"];
    return enforcers[name] === undefined ? [] : [enforcers[name]];
  });
  // The most specific plugin wins: Cilium may run alongside another plugin that leaves policies to it.
  return (["cilium", "vpc-cni", "calico", "other"] as const).find((item) => found.includes(item)) ?? "none";
}

/**
 * @param config the ConfigMap cilium-config
 * @see https://docs.cilium.io/en/stable/network/servicemesh/istio/
 */
export function ciliumSettings({ data = {} }: LiveConfigMap): CiliumSettings {
  const hasSocketLb =
    ["true", "strict"].includes(data["kube-proxy-replacement"] ?? "") || data["bpf-lb-sock"] === "true";
  return {
    socketLbInPods: hasSocketLb && data["bpf-lb-sock-hostns-only"] !== "true",
    exclusive: data["cni-exclusive"] === "true",
  };
}

/** @param kind of the classes, in the annotation that marks the default */
export function classesOf(classes: readonly LiveClass[], kind: "storageclass" | "ingressclass"): Classes {
  const annotation = `${kind}.kubernetes.io/is-default-class`;
  const named = classes.map(({ metadata }) => metadata.name).sort();
  const defaults = classes.find(({ metadata }) => metadata.annotations?.[annotation] === "true");
  return { ...(defaults && { default: defaults.metadata.name }), names: named };
}

/** The ports of the API servers themselves, which differ from the port of the Service `kubernetes`. */
export function apiPortsOf(slices: readonly EndpointSlice[]): number[] {
  const ports = slices.flatMap((slice) => (slice.ports ?? []).flatMap(({ port }) => port ?? []));
  return [...new Set(ports)].sort((a, b) => a - b);
}

/** Whether container logs are links into Docker's directory. */
export function hasDockerLogs(nodes: readonly LiveNode[]): boolean {
  return nodes.some(({ status }) => status?.nodeInfo?.containerRuntimeVersion?.startsWith("docker://") === true);
}

/** Extracts `1.36` from `v1.36.2-eks-036c24b`. */
export function minorVersion(gitVersion: string): string | undefined {
  return /^v(\d+\.\d+)\./.exec(gitVersion)?.[1];
}
