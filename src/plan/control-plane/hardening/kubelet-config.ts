import { stringify } from "yaml";
import {
  cpuSteps,
  evictionOf,
  type KubeadmSettings,
  memorySteps,
  type PlannedHost,
  reservedOf,
  smallMachine,
} from "../layout/index.ts";
import { cipherSuites } from "./hardening.ts";
import { mapValues, putFile, shellText } from "../../util/index.ts";

const kind = { apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration" };

/**
 * Kernel settings that the kubelet requires and, with protectKernelDefaults, only checks.
 *
 * @see k8s.io/component-helpers/node/util/sysctl
 */
export const kernelSettings: Readonly<Record<string, string>> = {
  "vm.overcommit_memory": "1",
  "vm.panic_on_oom": "0",
  "kernel.panic": "10",
  "kernel.panic_on_oops": "1",
  "kernel.keys.root_maxkeys": "1000000",
  "kernel.keys.root_maxbytes": "25000000",
};

/** Whether the kubelet of a host refuses to change the kernel's settings. A local host has files in their place. */
export function protectsKernel(settings: KubeadmSettings, host: PlannedHost): boolean {
  return kubeletDocument(settings, host)["protectKernelDefaults"] === true;
}

/**
 * Whether the kubelet of a host requests its serving certificate from the cluster, instead of using a self-signed one.
 */
export function asksForServing(settings: Pick<KubeadmSettings, "kubelet">, host: PlannedHost): boolean {
  return { ...settings.kubelet, ...host.kubelet }["serverTLSBootstrap"] !== false;
}

/** By default a kubelet pulls one image at a time, so a small one waits behind all large ones. */
const parallelPulls = { serializeImagePulls: false, maxParallelImagePulls: 3 };

/** Whether the user has set one of these keys. The kubelet does not start if the other one contradicts it. */
const setsPulls = (kubelet: object = {}): boolean => Object.keys(parallelPulls).some((key) => key in kubelet);

/** The common configuration of all kubelets, overridden by the user's settings for all of them, and for this one. */
export function kubeletDocument(settings: KubeadmSettings, host?: PlannedHost): Record<string, unknown> {
  return {
    // The cluster signs the kubelet's serving certificate, so that clients can verify it.
    serverTLSBootstrap: true,
    protectKernelDefaults: !settings.local,
    seccompDefault: true,
    ...(!setsPulls(settings.kubelet) && !setsPulls(host?.kubelet) && parallelPulls),
    // Enough for a JVM with thousands of threads; without a limit, one pod could exhaust the PIDs of all pods.
    podPidsLimit: 4096,
    streamingConnectionIdleTimeout: "30m0s",
    tlsMinVersion: "VersionTLS12",
    tlsCipherSuites: cipherSuites,
    // kube-proxy and the control plane are critical pods, which stop last.
    ...(setsShutdownPeriod(settings) && {
      shutdownGracePeriod: `${shutdownSeconds}s`,
      shutdownGracePeriodCriticalPods: "5s",
    }),
    ...settings.kubelet,
    ...host?.kubelet,
    ...kind,
  };
}

/** The package unattended-upgrades limits logind's delay to this, in a file that overrides the kubelet's. */
const shutdownSeconds = 30;

/** The kubelet rejects periods that contradict each other, so one that the user sets replaces all of quorum's. */
function setsShutdownPeriod({ shutsDownGracefully, local, kubelet, hosts }: KubeadmSettings): boolean {
  if (shutsDownGracefully !== true || local) return false;
  const given = [kubelet, ...Object.values(hosts).map((host) => host.kubelet ?? {})];
  return !given.some((fields) => Object.keys(fields).some((key) => key.startsWith("shutdownGracePeriod")));
}

/** Lines that let the kubelet delay a shutdown. */
export function shutdownLines(settings: KubeadmSettings, { name, address, role }: PlannedHost): string[] {
  if (!setsShutdownPeriod(settings) || role === "etcd") return [];
  const key = `quorum:controlPlane.hosts.${name}`;
  return [shellText("hosts/shutdown-delay.sh", { key, address, seconds: shutdownSeconds })];
}

/** A host's own settings, which kubeadm applies as a patch to the common ones. */
export function kubeletPatch(host: PlannedHost, common?: KubeadmSettings["kubelet"]): Record<string, unknown> {
  // In a merge patch, null removes a key.
  const withoutDefaults = setsPulls(host.kubelet) && !setsPulls(common) && mapValues(parallelPulls, () => null);
  return { ...withoutDefaults, ...host.kubelet, ...kind };
}

const reservedKeys = ["kubeReserved", "systemReserved", "evictionHard"];
/** PIDs that are reserved for the system. */
const systemPids = 1000;

/** A host's kubelet settings, if they have a reservation. If any is set by hand, all of them are. */
export function reservedByHand(settings: KubeadmSettings, host: PlannedHost): Record<string, unknown> | undefined {
  const given = { ...settings.kubelet, ...host.kubelet };
  return reservedKeys.some((key) => key in given) ? given : undefined;
}

/** Lines that write a host's reserved resources, by the configured size of the machine or else by the measured one. */
export function reservedLines(settings: KubeadmSettings, host: PlannedHost, directory: string): string[] {
  const path = `${directory}/kubeletconfigurationreserved+merge.yaml`;
  const { cpus, memoryMiB } = settings.hosts[host.name] ?? {};
  // A local host shares its machine, so measured values would be wrong.
  if (settings.local || reservedByHand(settings, host) !== undefined) return [`rm -f ${path}`];
  if (cpus !== undefined && memoryMiB !== undefined) {
    return [putFile(path, "644", reservedText(cpus, memoryMiB))];
  }
  return [...measuredLines(cpus, memoryMiB), `put ${path} 644 <<QUORUM_FILE`, measuredText.trimEnd(), "QUORUM_FILE"];
}

interface Reserved {
  readonly cpu: string;
  readonly memory: string;
}

/**
 * The split between the system and Kubernetes is only informational: only the sum counts, as neither reservation is
 * enforced. A kubelet that is throttled or killed at its limit would take the node down for a small saving.
 *
 * @see https://kubernetes.io/docs/tasks/administer-cluster/reserve-compute-resources/#general-guidelines
 */
function document(kube: Reserved, system: Reserved, eviction: string): Record<string, unknown> {
  return {
    ...kind,
    kubeReserved: kube,
    systemReserved: { ...system, pid: String(systemPids) },
    enforceNodeAllocatable: ["pods"],
    evictionHard: {
      "memory.available": eviction,
      // The kubelet's defaults, which it drops if any threshold is set.
      "nodefs.available": "10%",
      "nodefs.inodesFree": "5%",
      "imagefs.available": "15%",
      "imagefs.inodesFree": "5%",
    },
  };
}

export function reservedText(cpus: number, memoryMiB: number): string {
  const { cpuMillis, memoryMiB: memory } = reservedOf(cpus, memoryMiB);
  const [systemCpu, systemMemory] = [Math.floor(cpuMillis / 4), Math.floor(memory / 4)];
  return stringify(
    document(
      { cpu: `${cpuMillis - systemCpu}m`, memory: `${memory - systemMemory}Mi` },
      { cpu: `${systemCpu}m`, memory: `${systemMemory}Mi` },
      `${evictionOf(memoryMiB)}Mi`,
    ),
  );
}

const measuredText = stringify(
  document(
    { cpu: "${kube_cpu}m", memory: "${kube_memory}Mi" },
    { cpu: "${system_cpu}m", memory: "${system_memory}Mi" },
    "${eviction}Mi",
  ),
);

/** The same sums as reservedOf, in awk. */
function measuredLines(cpus: number | undefined, memoryMiB: number | undefined): string[] {
  const steps = (name: string, rows: readonly (readonly [number, number])[]) =>
    `n=split("${rows.flatMap(([upTo, share]) => [upTo === Infinity ? 1e15 : upTo, share]).join(" ")}",${name}," ");`;
  const sum = (name: string, amount: string) =>
    `s=0;from=0;for(i=1;i<n;i+=2){to=(${amount}<${name}[i]?${amount}:${name}[i]);if(to>from)s+=(to-from)*${name}[i+1];from=${name}[i]}`;
  const up = `function up(x,r){r=int(x);return x-r>1e-9?r+1:r}`;
  return [
    `cpus=${cpus ?? "$(nproc)"} memory=${memoryMiB ?? "$(awk '/^MemTotal:/{print int($2/1024)}' /proc/meminfo)"}`,
    `set -- $(awk -v cpus="$cpus" -v memory="$memory" '${up} BEGIN{${steps("c", cpuSteps)}${sum("c", "cpus*1000")}cpu=up(s);${steps("m", memorySteps)}${sum("m", "memory")}mem=memory<${smallMachine.belowMiB}?${smallMachine.reservedMiB}:up(s);e=up(memory/100);print cpu,mem,e<100?100:e}')`,
    `system_cpu=$(($1 / 4)) system_memory=$(($2 / 4)) eviction=$3`,
    `kube_cpu=$(($1 - system_cpu)) kube_memory=$(($2 - system_memory))`,
  ];
}
