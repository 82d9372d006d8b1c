import { type KubeadmSettings, parseVersion, type PlannedHost } from "../layout/index.ts";
import { kubeletDocument } from "../hardening/index.ts";

/**
 * From this minor version on, the kubelet does not support containerd 1.x.
 *
 * @see k8s.io/kubernetes, getCgroupDriverFromCRI of cmd/kubelet
 */
const minorWithoutContainerd1 = 38;

/** Lines that reject a machine on which the kubelet would exit at startup, or the control plane would keep crashing. */
export function machineLines(settings: KubeadmSettings, host: PlannedHost): string[] {
  const key = `quorum:controlPlane.hosts.${host.name}`;
  const { failSwapOn, cgroupDriver = "systemd" } = kubeletDocument(settings, host);
  const desired = cgroupDriver === "cgroupfs" ? "false" : "true";
  const old = `$(containerd --version | grep -o '[0-9][0-9.]*' | head -n 1)`;
  const tooOld = (parseVersion(settings.kubernetesVersion)?.minor ?? 0) >= minorWithoutContainerd1;
  const orQuorum = settings.install === true ? ", or let quorum do so (docs/guides/server-upkeep.md#containerd)" : "";
  return [
    ...(failSwapOn === false
      ? []
      : [
          `[ -z "$(sed 1d /proc/swaps)" ] || fail "${key} has swap enabled, which prevents the kubelet from starting; run 'swapoff -a' on ${host.address} and remove swap from /etc/fstab, or set kubelet.failSwapOn to false"`,
        ]),
    // containerd 2 reports its cgroup driver to the kubelet. With an older version the two must agree, or pods are
    // killed as soon as they run.
    `if command -v containerd >/dev/null && containerd --version | grep -q ' v\\{0,1\\}1\\.[0-9]'; then`,
    tooOld
      ? `  fail "${key} has containerd ${old}, but Kubernetes ${settings.kubernetesVersion} needs containerd 2 or later; install that on ${host.address}${orQuorum}"`
      : `  containerd config dump 2>/dev/null | grep -q 'SystemdCgroup = true' && systemd=true || systemd=false`,
    ...(tooOld
      ? []
      : [
          `  [ $systemd = ${desired} ] || fail "${key} has containerd ${old} with SystemdCgroup = $systemd, but the kubelet's cgroupDriver is ${String(cgroupDriver)}; set SystemdCgroup = ${desired} for runc in /etc/containerd/config.toml on ${host.address}, and restart containerd"`,
        ]),
    `fi`,
  ];
}
