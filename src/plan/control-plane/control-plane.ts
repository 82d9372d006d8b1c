import {
  apiInstances,
  apiPort,
  beyondKubeadm,
  byName,
  type ControlPlanePlan,
  etcdMembers,
  etcdModeOf,
  firstHostOf,
  givenEndpoint,
  isNode,
  type KubeadmSettings,
  lossesOf,
  assignComponents,
  type Placement,
  type PlannedHost,
  podSubnetOf,
  quorumOf,
  requirementsOf,
  toleranceOf,
} from "./layout/index.ts";
import { planBalancer } from "./balancer/index.ts";
import { controlPlaneProblems } from "./control-plane-checks.ts";
import { formatSubnet, parseSubnet, refuse } from "../util/index.ts";
import { hardeningOf, hardeningWarnings } from "./hardening/index.ts";
import { warningsOf } from "./plan-warnings.ts";
import { certificates } from "./site.ts";
import { shownSteps } from "./steps/index.ts";

/**
 * Decides which host does what, and in which order.
 *
 * @throws InputError with all problems of the settings
 */
export function planControlPlane(settings: KubeadmSettings): ControlPlanePlan {
  const placements = assignComponents(settings);
  refuse("the control plane", controlPlaneProblems(settings, placements));
  const hosts = placeHosts(settings, placements);
  const [first] = hosts;
  if (first === undefined) throw new Error("a plan without hosts passed its own checks");
  const members = placements.filter(({ etcd }) => etcd > 0);
  const voters = members.reduce((sum, { etcd }) => sum + etcd, 0);
  const plan = {
    clusterName: settings.clusterName,
    kubernetesVersion: settings.kubernetesVersion,
    endpoint: givenEndpoint(settings) ?? `${first.address}:${apiPort}`,
    network: { podSubnet: settings.network.podSubnet, serviceSubnet: settings.network.serviceSubnet },
    ...(settings.network.plugin === "flannel" && { overlay: true as const }),
    ...(settings.network.plugin === "wireguard" && { wireguard: true as const }),
    ...(settings.network.firewall !== undefined && { firewall: settings.network.firewall }),
    ...(settings.network.apiSourceRanges && { apiSourceRanges: settings.network.apiSourceRanges }),
    ...(settings.install === true && { install: true as const }),
    hosts,
    first,
    placements,
    beyondKubeadm: beyondKubeadm(placements),
    etcdMode: etcdModeOf(placements),
    etcd: etcdMembers(settings, placements),
    apiServers: apiInstances(settings, placements),
    balancer: planBalancer(settings, placements),
    etcdHosts: placeEtcdHosts(settings, placements),
    members: members.map(({ host }) => host),
    quorum: quorumOf(voters),
    tolerance: toleranceOf(voters),
    metrics: settings.metrics,
  };
  return {
    ...plan,
    losses: lossesOf(placements),
    requirements: requirementsOf(placements, settings.hosts),
    certificates: certificates(settings.certificates, settings.local),
    hardening: hardeningOf(settings),
    steps: shownSteps(plan),
    warnings: [...warningsOf(settings, plan), ...hardeningWarnings(settings)],
  };
}

/** The Kubernetes nodes. A host without a role in the control plane is a worker, and a dedicated etcd host is not a node. */
function placeHosts(settings: KubeadmSettings, placements: readonly Placement[]): PlannedHost[] {
  const whole = settings.network.plugin !== "none" ? parseSubnet(settings.network.podSubnet) : undefined;
  const part = new Map(placements.map((placement) => [placement.host, placement]));
  const serves = (name: string) => (part.get(name)?.apiServers ?? 0) > 0;
  const nodes = byName(settings).filter(([, { role }]) => isNode(role));
  const counted = (of: (placement: Placement) => number) =>
    new Map(placements.map((placement) => [placement.host, of(placement)]));
  const firstName = firstHostOf(
    settings,
    counted(({ etcd }) => etcd),
    counted(({ apiServers }) => apiServers),
  );
  const rank = (host: PlannedHost) => (host.name === firstName ? 0 : host.role === "control-plane" ? 1 : 2);
  return nodes
    .map(([name, host]): PlannedHost => {
      const podSubnet = whole && podSubnetOf(host, whole);
      const schedulable = part.get(name)?.takesPods ?? false;
      return {
        name,
        address: host.address,
        sshAddress: host.sshAddress,
        addresses: host.addresses,
        role: serves(name) ? "control-plane" : "worker",
        schedulable,
        keepsTaints: (!schedulable && host.schedulable === undefined) || undefined,
        zone: host.zone,
        podSubnet: podSubnet && formatSubnet(podSubnet),
        kubelet: host.kubelet ?? {},
      };
    })
    .sort((a, b) => rank(a) - rank(b));
}

/** Dedicated etcd hosts, which are not Kubernetes nodes: those of the main cluster before those of events. */
function placeEtcdHosts(settings: KubeadmSettings, placements: readonly Placement[]): PlannedHost[] {
  const machines = placements.filter(({ host }) => !isNode(settings.hosts[host]?.role ?? "worker"));
  return [...machines]
    .sort((a, b) => Number(b.etcd > 0) - Number(a.etcd > 0))
    .filter(({ etcd, events }) => etcd + events > 0)
    .map(({ host }) => ({
      name: host,
      address: settings.hosts[host]?.address ?? "",
      sshAddress: settings.hosts[host]?.sshAddress,
      role: "etcd",
      schedulable: false,
      zone: settings.hosts[host]?.zone,
      podSubnet: undefined,
      kubelet: settings.hosts[host]?.kubelet ?? {},
    }));
}
