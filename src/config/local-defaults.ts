import { isMapping, mapOf, mapValues } from "../plan/util/index.ts";

/** The settings that the kubelet of a local host needs. */
export const localKubelet = {
  failCgroupV1: false,
  cgroupDriver: "cgroupfs",
  failSwapOn: false,
  // A changed ConfigMap reaches its pods within this time; the default is a minute.
  syncFrequency: "10s",
  // A local host has only a directory of the machine's disk: the default thresholds, 15 and 10 % of the disk, would evict pods while
  // tens of GiB are free.
  evictionHard: {
    "memory.available": "100Mi",
    "nodefs.available": "2Gi",
    "nodefs.inodesFree": "5%",
    "imagefs.available": "2Gi",
    "imagefs.inodesFree": "5%",
  },
  imageGCHighThresholdPercent: 99,
  imageGCLowThresholdPercent: 98,
};

/** `quorum:controlPlane` with the settings that hosts on this machine need, unless it has its own. Invalid values are left to the schema. */
export function withLocalDefaults(controlPlane: unknown): unknown {
  if (!isMapping(controlPlane) || controlPlane["local"] !== true) return controlPlane;
  const over = (defaults: object, given: unknown = {}) => (isMapping(given) ? { ...defaults, ...given } : given);
  const { hosts } = controlPlane;
  // A local host shares the machine's cgroup tree, so its pods need their own subtree.
  const withCgroup = (host: unknown, name: string) =>
    isMapping(host) ? { ...host, kubelet: over({ cgroupRoot: `/quorum/${name}` }, host["kubelet"]) } : host;
  return {
    ssh: { privateKeyFile: ".quorum/ssh/id_ed25519" },
    // On machines that still use cgroups v1, kubeadm requires this check to be skipped explicitly.
    ignorePreflightErrors: ["SystemVerification"],
    ...controlPlane,
    ...(isMapping(hosts) && { hosts: mapValues(mapOf(hosts), withCgroup) }),
    kubelet: over(localKubelet, controlPlane["kubelet"]),
    // 0 keeps the current limit, which cannot be set inside a network namespace.
    kubeProxy: over({ conntrack: { maxPerCore: 0 } }, controlPlane["kubeProxy"]),
  };
}
