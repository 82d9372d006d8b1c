/** Mount path of the host's file system in the container. */
export const rootMount = "/host/root";

/** Enabled collectors; all others are off, so that a new release adds no series automatically. */
const collectors = [
  "bonding",
  "conntrack",
  "cpu",
  "diskstats",
  "filefd",
  "filesystem",
  "loadavg",
  "mdadm",
  "meminfo",
  "netdev",
  "pressure",
  "stat",
  "textfile",
  "time",
  "timex",
  "uname",
];

/** Directories with mounts of containers and pods: they are short-lived, and the kubelet measures them. */
const containerMounts = [
  "dev",
  "proc",
  "sys",
  "run/.+",
  "var/lib/docker/.+",
  "var/lib/containerd/.+",
  "var/lib/containers/.+",
  "var/lib/kubelet/.+",
];

/** Virtual and temporary file systems. */
const virtualFileSystems = [
  "autofs",
  "binfmt_misc",
  "bpf",
  "cgroup2?",
  "configfs",
  "debugfs",
  "devpts",
  "devtmpfs",
  "fuse.*",
  "hugetlbfs",
  "iso9660",
  "mqueue",
  "nsfs",
  "overlay",
  "proc",
  "pstore",
  "ramfs",
  "rpc_pipefs",
  "securityfs",
  "selinuxfs",
  "squashfs",
  "sysfs",
  "tmpfs",
  "tracefs",
];

/** Interfaces that a network plugin creates for each pod, and the loopback. */
const podInterfaces = ["lo", "veth.*", "cali.*", "lxc.*", "cilium_.*", "gke.*", "eni.*", "azv.*", "docker0", "br-.*"];

/** Devices that are not disks, and partitions of disks. */
const noDisks = ["z?ram\\d+", "loop\\d+", "fd\\d+", "(h|s|v|xv)d[a-z]+\\d+", "nvme\\d+n\\d+p\\d+", "nbd\\d+"];

/** Directory on each host for the metrics of periodic jobs: files that end in .prom. */
export const textfileDirectory = "/var/lib/quorum/metrics";
/** Where that directory is in the container. */
export const textfileMount = "/host/figures";

/** Flags for the host's paths, and without collectors whose number of series grows with the pods of a node. */
export function nodeExporterFlags(): string[] {
  return [
    `--path.rootfs=${rootMount}`,
    `--path.udev.data=${rootMount}/run/udev/data`,
    "--collector.disable-defaults",
    ...collectors.map((name) => `--collector.${name}`),
    `--collector.filesystem.mount-points-exclude=^/(${containerMounts.join("|")})($|/)`,
    `--collector.filesystem.fs-types-exclude=^(${virtualFileSystems.join("|")})$`,
    `--collector.netdev.device-exclude=^(${podInterfaces.join("|")})$`,
    // Shows which host has a load balancer's address.
    "--collector.netdev.address-info",
    `--collector.diskstats.device-exclude=^(${noDisks.join("|")})$`,
    `--collector.textfile.directory=${textfileMount}`,
    // A handful of its own series is enough to show whether it works.
    "--web.disable-exporter-metrics",
  ];
}
