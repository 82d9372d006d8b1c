import { foreignDataLines } from "../members/index.ts";
import { kubeletDocument } from "../hardening/index.ts";
import {
  hostDirectory,
  type KubeadmSettings,
  parseVersion,
  type PlannedHost,
  type StepContext,
} from "../layout/index.ts";
import { indent, shellText } from "../../util/index.ts";

/** CNI plugins that a pod needs. */
const plugins = ["ptp", "host-local", "portmap", "loopback"];

/**
 * Lines that reject a machine which cannot join in its present state. Hosts that have joined are not checked again: the
 * checks must not block changes there.
 */
export function newcomerLines({ settings, plan }: StepContext, host: PlannedHost): string[] {
  const hasPods = host.role !== "etcd" && settings.network.plugin !== "none";
  return [
    `if [ ! -e ${hostDirectory}/init.done ] && [ ! -e ${hostDirectory}/join.done ]; then`,
    ...[
      ...addressLines(host),
      ...runtimeLines(host),
      ...cgroupLines(settings, host),
      ...(hasPods ? [...pluginLines(host), ...distributionLines(settings, host)] : []),
    ].map((line) => indent(line)),
    ...foreignDataLines(plan, host).map((line) => indent(line)),
    `fi`,
  ];
}

const keyOf = ({ name }: PlannedHost) => `quorum:controlPlane.hosts.${name}`;

/** kubeadm would report that etcd's port is in use. */
function addressLines(host: PlannedHost): string[] {
  const { address } = host;
  return [
    `have=$(ip -o -4 address 2>/dev/null | awk '$4 !~ /^127\\./ { sub("/.*", "", $4); printf "%s%s", comma, $4; comma = ", " }')`,
    `case ", $have, " in ", , " | *", ${address}, "*) ;; *) fail "${keyOf(host)}.address is ${address}, but no interface of that machine has it, only $have; set address to the one that the other hosts use, and sshAddress to ${address}" ;; esac`,
  ];
}

/** Docker's package of containerd has CRI turned off. */
function runtimeLines(host: PlannedHost): string[] {
  return [
    `! containerd config dump 2>/dev/null | grep -q '^disabled_plugins = .*\\bcri\\b' || fail "${keyOf(host)} has containerd with its CRI plugin disabled, but the kubelet needs it; remove it from disabled_plugins in /etc/containerd/config.toml on ${host.address}, and restart containerd"`,
  ];
}

/**
 * From this minor version on, the kubelet does not start with cgroup v1 unless it is configured to.
 *
 * @see https://kubernetes.io/docs/concepts/architecture/cgroups/
 */
const minorWithoutCgroup1 = 35;

export function cgroupLines(settings: KubeadmSettings, host: PlannedHost): string[] {
  const { failCgroupV1 = true } = kubeletDocument(settings, host);
  if (failCgroupV1 === false || (parseVersion(settings.kubernetesVersion)?.minor ?? 0) < minorWithoutCgroup1) return [];
  return [
    `grep -q '^[^ ]* /sys/fs/cgroup cgroup2 ' /proc/mounts || fail "${keyOf(host)} has cgroup v1, with which the kubelet does not start; boot ${host.address} with systemd.unified_cgroup_hierarchy=1, or set kubelet.failCgroupV1 to false"`,
  ];
}

/** Hosts of this machine share its kernel and have no firewall of their own. */
function distributionLines(settings: KubeadmSettings, host: PlannedHost): string[] {
  if (settings.local) return [];
  const driver = kubeletDocument(settings, host)["cgroupDriver"] === "cgroupfs" ? "cgroupfs" : "systemd";
  const values = { key: keyOf(host), address: host.address, podSubnet: settings.network.podSubnet, driver };
  return [shellText("hosts/distribution.sh", values)];
}

function pluginLines(host: PlannedHost): string[] {
  return [shellText("hosts/cni-plugins.sh", { plugins: plugins.join(" "), key: keyOf(host), address: host.address })];
}
