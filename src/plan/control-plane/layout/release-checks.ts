import { byName, type KubeadmSettings } from "./host-settings.ts";
import { oneProblem, parseSubnet, type Problem, problemAt } from "../../util/index.ts";
import { compareVersions, parseVersion } from "./kubernetes-versions.ts";

const key = "quorum:controlPlane";

/**
 * Its API server is the first to read AuthenticationConfiguration v1, and its etcd the first to support
 * --feature-gates.
 */
const oldestRelease = "1.34.0";
/**
 * Prefix lengths of the Service subnet that kubeadm and the API server accept.
 *
 * @see k8s.io/kubernetes, ValidateServiceSubnetSize of cmd/kubeadm
 */
const servicePrefix = { least: 12, most: 28 };
/** Maximum difference between the prefix lengths of the pod subnet and a node's part of it. @see ValidatePodSubnetNodeMask there */
const nodePartBits = 16;
const defaultNodePrefix = 24;
/** Maximum size of a plan, which lists the effect of losing any two hosts. */
export const maxHosts = 1000;

/**
 * Settings that kubeadm or a Kubernetes component would only reject on the hosts, or for which no plan can be computed.
 */
export function releaseProblems(settings: KubeadmSettings): Problem[] {
  return [...versionProblems(settings), ...hostCountProblems(settings), ...rangeProblems(settings)];
}

function versionProblems({ kubernetesVersion }: KubeadmSettings): Problem[] {
  const [version, oldest] = [parseVersion(kubernetesVersion), parseVersion(oldestRelease)];
  if (version === undefined || oldest === undefined || compareVersions(version, oldest) >= 0) return [];
  return oneProblem(`${key}.kubernetesVersion`, {
    value: kubernetesVersion,
    rule: `it must be ${oldestRelease} or later, as older releases do not support the configuration of the API server and etcd`,
    fix: "set it to one of those",
  });
}

function hostCountProblems(settings: KubeadmSettings): Problem[] {
  const count = byName(settings).length;
  if (count <= maxHosts) return [];
  return oneProblem(`${key}.hosts`, {
    rule: `has ${count} hosts, but the maximum is ${maxHosts}`,
    fix: "create several clusters",
  });
}

function rangeProblems({ network, flags }: KubeadmSettings): Problem[] {
  const problems: Problem[] = [];
  const service = parseSubnet(network.serviceSubnet);
  const { least, most } = servicePrefix;
  if (service !== undefined && (service.prefix < least || service.prefix > most))
    problems.push(
      problemAt(`${key}.network.serviceSubnet`, {
        value: network.serviceSubnet,
        rule: `kubeadm accepts ranges from /${least} to /${most}`,
        fix: "set one of those, for example 10.96.0.0/16",
      }),
    );
  const given = flags.controllerManager;
  const pods = parseSubnet(network.podSubnet);
  // Ranges that the plan assigns itself are checked where it assigns them.
  if (pods === undefined || network.plugin !== "none" || given["allocate-node-cidrs"] === "false") return problems;
  const node = Number(given["node-cidr-mask-size-ipv4"] ?? given["node-cidr-mask-size"] ?? defaultNodePrefix);
  if (pods.prefix > node || node - pods.prefix > nodePartBits)
    problems.push(
      problemAt(`${key}.network.podSubnet`, {
        value: network.podSubnet,
        rule: `it must be from /${Math.max(0, node - nodePartBits)} to /${node}, as kubeadm assigns a /${node} of it to each host`,
        fix: "set one of those, for example 10.244.0.0/16",
      }),
    );
  return problems;
}
