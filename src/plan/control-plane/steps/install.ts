import {
  hostDirectory,
  installMarker,
  type KubeadmSettings,
  type PlannedHost,
  type StepContext,
} from "../layout/index.ts";
import { kubeletDocument, watchUnit } from "../hardening/index.ts";
import { releaseDirectory } from "../members/index.ts";
import {
  containerdArchive,
  containerdDirectory,
  containerdReleases,
  containerdSite,
  containerdVersion,
} from "./containerd-release.ts";
import { runcChecksums, runcDirectory, runcFile, runcReleases, runcSite, runcVersion } from "./runc-release.ts";
import { proxyExports, securityUpdateLines } from "./security-updates.ts";
import { kernelHasWireguard } from "./wireguard.ts";
import { lines, prelude, shellQuote, shellText } from "../../util/index.ts";

export const hostBinaries = ["kubeadm", "kubelet", "kubectl"] as const;

const packages = "containerd containernetworking-plugins ca-certificates conntrack curl iproute2 iptables kmod openssl";

const valuesOf = ({ kubernetesVersion: version }: KubeadmSettings, { name, address }: PlannedHost) => ({
  host: name,
  address,
  version,
  marker: installMarker,
  hostFolder: hostDirectory,
  folder: releaseDirectory(version),
});

/** Lines that reject a host on which `install` cannot work. @param isNewStack whether there is no stack file to edit yet */
export function installCheckLines(settings: KubeadmSettings, host: PlannedHost, isNewStack = false): string[] {
  if (settings.install !== true) return [];
  const subject = `${isNewStack ? "" : "quorum:controlPlane.install is true, but "}${host.name} (${host.address})`;
  const otherwise = isNewStack
    ? ""
    : `, or remove install, and install containerd with SystemdCgroup = true, the CNI plugins, iptables, and kubeadm, kubelet and kubectl ${settings.kubernetesVersion} yourself`;
  return [shellText("hosts/install-check.sh", { ...valuesOf(settings, host), subject, otherwise })];
}

/**
 * Lines that install what a host needs. Once it is in the cluster, its binaries change only by an upgrade, and containerd's
 * configuration is its administrator's.
 */
export function installLines({ settings, mirror }: StepContext, host: PlannedHost, needsEtcdctl: boolean): string[] {
  if (settings.install !== true) return [];
  const values = valuesOf(settings, host);
  const { failSwapOn, cgroupDriver } = kubeletDocument(settings, host);
  const hasJoined = `[ -e /etc/kubernetes/kubelet.conf ] || [ -n "$(ls /etc/kubernetes/manifests 2>/dev/null)" ]`;
  return [
    ...installCheckLines(settings, host),
    `if [ -n "$installs" ]; then`,
    proxyFunction(settings),
    downloadFunction,
    ...packageLines(settings, host, needsEtcdctl),
    shellText("hosts/install-packages.sh", values),
    ...(failSwapOn === false ? [] : [shellText("hosts/swap-off.sh")]),
    `if ${hasJoined}; then`,
    `[ "$(kubeadm version -o short)" = v${values.version} ] || fail "quorum:controlPlane.kubernetesVersion is ${values.version}, but ${host.name} runs $(kubeadm version -o short) and up does not upgrade; restore the value, or run 'npx quorum control-plane upgrade ${values.version}'"`,
    `else`,
    releaseLines(settings, host),
    `for program in ${hostBinaries.join(" ")}; do put /usr/local/bin/$program 755 < ${values.folder}/$program; done`,
    shellText("hosts/install-services.sh", {
      version: values.version,
      registry: shellQuote(mirror ?? "registry.k8s.io"),
      systemdCgroup: String(cgroupDriver !== "cgroupfs"),
    }),
    runtimeFunctions(settings, host),
    `if needs_containerd; then stage_containerd; if is_containerd_staged; then switch_containerd; fi; fi`,
    `if needs_runc; then stage_runc; if is_runc_staged; then switch_runc; fi; fi`,
    `fi`,
    ...securityUpdateLines(settings),
    `fi`,
  ];
}

/** Lines that set `packages` to those that a host needs. */
function packageLines(settings: KubeadmSettings, { role }: PlannedHost, needsEtcdctl: boolean): string[] {
  const hasTunnel = settings.network.plugin === "wireguard" && role !== "etcd";
  const all = [
    packages,
    ...(needsEtcdctl ? ["etcd-client"] : []),
    ...(settings.network.firewall ? ["nftables"] : []),
    ...(settings.shutsDownGracefully ? ["dbus"] : []),
    ...(settings.securityUpdates === true ? ["unattended-upgrades"] : []),
    ...(hasTunnel ? ["wireguard-tools"] : []),
  ];
  return [
    `packages="${all.join(" ")}"`,
    ...(hasTunnel ? [`${kernelHasWireguard} || packages="$packages wireguard-go"`] : []),
  ];
}

/** Before an upgrade: gets the binaries of the stack's version, containerd and runc, without activating them. Hosts of another installer are left alone. */
export function stageReleaseScript(settings: KubeadmSettings, host: PlannedHost): string {
  return lines(
    prelude,
    `[ -e ${installMarker} ] || exit 0`,
    proxyFunction(settings),
    downloadFunction,
    releaseLines(settings, host),
    runtimeFunctions(settings, host),
    // The check that follows says why a host keeps its own.
    "if needs_containerd 2>/dev/null; then stage_containerd; fi",
    "if needs_runc 2>/dev/null; then stage_runc; fi",
  );
}

/** Shell functions that install containerd and runc: `needs_containerd`, `stage_containerd`, `switch_containerd`, the same for runc, and others. */
export function runtimeFunctions(settings: KubeadmSettings, host: PlannedHost): string {
  const architecture = "$(dpkg --print-architecture)";
  const archive = containerdArchive(architecture);
  const values = {
    ...valuesOf(settings, host),
    downloads: String(settings.binaries === undefined),
    upgrade: `npx quorum control-plane upgrade ${settings.kubernetesVersion}`,
  };
  return [
    shellText("hosts/containerd.sh", {
      ...values,
      version: containerdVersion,
      releases: containerdReleases,
      folder: containerdDirectory,
      archive,
      url: `${containerdSite}/${archive}`,
    }),
    shellText("hosts/runc.sh", {
      ...values,
      escapeFunctions: shellText("hosts/runc-escapes.sh"),
      version: runcVersion,
      releases: runcReleases,
      folder: runcDirectory,
      link: "/usr/local/sbin/runc",
      site: runcSite,
      file: runcFile(architecture),
      checksums: runcChecksums,
      watchUnit,
    }),
  ].join("\n");
}

/** Defines `download FILE URL FILE URL`, for a checksum and its file. It only gives up on a transfer that has stalled for a minute. */
const downloadFunction =
  'download() { (use_proxy; curl -fsSL --fail-early --retry 3 --connect-timeout 15 --speed-time 60 -o "$1" "$2" -o "$3" "$4"); }';

function releaseLines(settings: KubeadmSettings, host: PlannedHost): string {
  const source = { programs: hostBinaries.join(" "), downloads: String(settings.binaries === undefined) };
  return shellText("hosts/install-release.sh", { ...valuesOf(settings, host), ...source });
}

/** Defines `use_proxy`, which exports the proxy of the SSH session, and that of the stack over it. */
export function proxyFunction(settings: KubeadmSettings): string {
  // In a function, bash's `declare -x` would define local variables.
  return `use_proxy() { eval "$(echo "$proxies" | sed 's/^declare -x/export/')"; ${proxyExports(settings)}}`;
}
