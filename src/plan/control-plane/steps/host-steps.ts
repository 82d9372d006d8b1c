import {
  adminKubeconfig,
  apiPort,
  cniConflist,
  cniFile,
  type ControlPlanePlan,
  criSocket,
  hostDirectory,
  type KubeadmSettings,
  networkFile,
  nodeSeconds,
  patchesDirectory,
  type PlannedHost,
  sealCertificate,
  sealKey,
  sshAnnotation,
  type StepContext,
  internalApiName,
  internalEndpoint,
  controllerCpuMillis,
} from "../layout/index.ts";
import { eventsProbeLines } from "../members/index.ts";
import {
  asksForServing,
  diskReserveLines,
  kernelSettings,
  kubeletPatch,
  memberFileLines,
  protectsKernel,
  releaseLeasesLines,
  reservedLines,
  servingLines,
  shutdownLines,
  signingLines,
  toYaml,
  watchHostLines,
} from "../hardening/index.ts";
import { noBalancerLines } from "../balancer/index.ts";
import { proxyLines, registryLines, serviceLines } from "./host-services.ts";
import { flannelLines } from "./flannel.ts";
import { markerLines, otherStackLines } from "./host-owner.ts";
import { installLines } from "./install.ts";
import { networkToolLines, pluginCheckLines, routerCheckLines } from "./preflight.ts";
import { removeFirewall } from "./firewall-step.ts";
import { wireguardLines } from "./wireguard.ts";
import { machineLines } from "./machine-checks.ts";
import { newcomerLines } from "./newcomer-checks.ts";
import { byKey, lines, prelude, putFile, shellQuote, shellText } from "../../util/index.ts";
import { renewalLines } from "./renewal.ts";

/** Seconds to wait for a host's container runtime to start. */
const runtimeSeconds = 30;

/** kubeadm's preflight checks that fail as expected when an interrupted run is resumed. */
export const resumedChecks = [
  ...["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"].map(
    (name) => `FileAvailable--etc-kubernetes-manifests-${name}.yaml`,
  ),
  "FileAvailable--etc-kubernetes-kubelet.conf",
  "FileAvailable--etc-kubernetes-bootstrap-kubelet.conf",
  "FileAvailable--etc-kubernetes-pki-ca.crt",
  "DirAvailable--var-lib-etcd",
  ...[apiPort, 10250, 10257, 10259, 2379, 2380].map((port) => `Port-${port}`),
].join(",");

/** Checks the machine and writes what its kubelet needs. A host that is to join prints a certificate to seal its ticket to. */
export function prepareScript(context: StepContext, host: PlannedHost): string {
  const { settings, plan } = context;
  const key = `quorum:controlPlane.hosts.${host.name}`;
  return lines(
    prelude,
    otherStackLines(context, host),
    ...(settings.local ? [] : pluginCheckLines(context, host)),
    ...installLines(context, host, joinsEtcd(plan, host)),
    shellText("hosts/host-programs.sh", {
      host: host.name,
      address: host.address,
      key,
      tools: `kubeadm kubelet kubectl openssl ip iptables tar flock${joinsEtcd(plan, host) ? " etcdctl" : ""}`,
      version: plan.kubernetesVersion,
      socket: criSocket.replace("unix://", ""),
      runtimeSeconds,
    }),
    ...networkToolLines(context, host),
    ...machineLines(settings, host),
    ...newcomerLines(context, host),
    ...markerLines(context),
    ...serviceLines(settings, host),
    ...(settings.local || plan.firewall ? [] : [removeFirewall]),
    ...shutdownLines(settings, host),
    ...proxyLines(context, host),
    ...registryLines(settings, host),
    ...kernelLines(settings, key),
    ...(protectsKernel(settings, host) ? protectLines(key) : []),
    putFile(
      `${patchesDirectory}/kubeletconfiguration0+merge.yaml`,
      "644",
      toYaml([kubeletPatch(host, settings.kubelet)]),
    ),
    ...reservedLines(settings, host, patchesDirectory),
    ...diskReserveLines(settings, host),
    ...watchHostLines(settings, host),
    ...(host.role === "control-plane"
      ? [
          ...memberFileLines(settings),
          ...eventsProbeLines(plan),
          ...requestPatchLines(settings),
          ...releaseLeasesLines(settings, plan),
        ]
      : []),
    ...noBalancerLines(plan, host),
    ...renewalLines(context, host),
    ...(host.name === plan.first.name ? [] : [sealScript(host)]),
  );
}

function requestPatchLines(settings: KubeadmSettings): string[] {
  if (settings.requestsMeasuredUse !== true) return [];
  return Object.entries(controllerCpuMillis(settings)).map(([name, millis]) => {
    const containers = [{ name, resources: { requests: { cpu: `${millis}m` } } }];
    return putFile(`${patchesDirectory}/${name}0+strategic.yaml`, "644", toYaml([{ spec: { containers } }]));
  });
}

/** Whether a step adds a member on this host to an existing etcd cluster: while none runs here yet, it uses the host's etcdctl. */
function joinsEtcd({ etcd }: ControlPlanePlan, { name }: PlannedHost): boolean {
  return etcd.some((item) => item.host === name && item.madeBy === "quorum") && etcd.some(({ host }) => host !== name);
}

/** Sets up a host's pod network: addresses, routes to the other hosts, and outbound traffic. */
export function networkScript(context: StepContext, host: PlannedHost): string {
  const { settings, plan } = context;
  const isOverlay = plan.overlay ?? plan.wireguard ?? false;
  const script = `${hostDirectory}/network.sh`;
  const unit = "quorum-network.service";
  return lines(
    prelude,
    ...(settings.local ? [] : routerCheckLines(context, host)),
    ...(isOverlay ? overlayLines(context, host) : [putFile(cniFile, "600", cniConflist(host))]),
    putFile(
      script,
      "755",
      networkFile(host, isOverlay ? [] : plan.hosts, settings.network.podSubnet) + apiNameScript(plan, host),
    ),
    script,
    ...(settings.local
      ? []
      : [
          putFile(
            `/etc/systemd/system/${unit}`,
            "644",
            lines(
              "[Unit]",
              "Description=Routes to the pods of other hosts",
              "After=network-online.target",
              "Wants=network-online.target",
              "[Service]",
              "RemainAfterExit=yes",
              `ExecStart=${script} watch`,
              "Restart=on-failure",
              "RestartSec=3",
              "[Install]",
              "WantedBy=multi-user.target",
            ),
          ),
          `{ systemctl daemon-reload && systemctl enable --quiet ${unit} && systemctl restart ${unit}; } 2>/dev/null || echo "no systemd here: have '${script} watch' run from boot on" >&2`,
        ]),
  );
}

function apiNameScript({ endpoint, hosts }: ControlPlanePlan, host: PlannedHost): string {
  if (endpoint !== internalEndpoint) return "";
  const servers = hosts.filter(({ role }) => role === "control-plane").map(({ address }) => address);
  return shellText("hosts/api-name.sh", {
    name: internalApiName,
    hostFolder: hostDirectory,
    servers: servers.join(" "),
    ownFirst: servers.toSorted((a, b) => Number(b === host.address) - Number(a === host.address)).join(" "),
  });
}

/**
 * Pods get the MTU of the host's interface, less the tunnel's headers: 50 bytes for VXLAN, 80 for WireGuard. WireGuard is meant for
 * routes through the internet, which has no jumbo frames.
 */
function overlayLines(context: StepContext, host: PlannedHost): string[] {
  return [
    `mtu=$(ip -4 address show to ${host.address} | sed -n '1s/.* mtu \\([0-9]*\\) .*/\\1/p')`,
    ...(context.plan.wireguard
      ? ["mtu=$(((mtu < 1500 ? mtu : 1500) - 80))", ...wireguardLines(context, host)]
      : ["mtu=$((mtu - 50))"]),
    `printf %s ${shellQuote(cniConflist(host))} | sed 's/"ipMasq"/"mtu": '$mtu', &/' | put ${cniFile} 600`,
  ];
}

/** On the first host: labels, taints and the kubelet's serving certificate of a node, then waits until it is Ready. */
export function nodeScript(context: StepContext, host: PlannedHost): string {
  const { settings, plan } = context;
  const taint = "node-role.kubernetes.io/control-plane";
  const serving = asksForServing(settings, host);
  const remove = `kubectl taint node ${host.name} ${taint}:NoSchedule- >/dev/null 2>&1 || true`;
  const add = `kubectl taint node ${host.name} --overwrite ${taint}=:NoSchedule >&2`;
  return lines(
    prelude,
    `export KUBECONFIG=${adminKubeconfig}`,
    `registered() { kubectl get node ${host.name} >/dev/null 2>&1; }`,
    `wait_for ${nodeSeconds} registered || fail "node ${host.name} (${host.address}) did not register within ${nodeSeconds} s; check the kubelet's log on that host"`,
    ...(host.zone === undefined
      ? []
      : [`kubectl label node ${host.name} --overwrite topology.kubernetes.io/zone=${shellQuote(host.zone)} >&2`]),
    ...nodeKeyLines(settings, host),
    // A taint added with the first worker would cut pods off from their volumes on this host. kubeadm taints hosts that
    // join.
    ...(host.keepsTaints === true ? [] : [host.schedulable ? remove : add]),
    ...(serving ? servingLines(host) : []),
    ...(serving && !settings.local ? signingLines(plan, host) : []),
    ...flannelLines(context, host),
    ...(settings.network.plugin !== "none"
      ? [
          `kubectl wait --for=condition=Ready node/${host.name} --timeout=${nodeSeconds}s >&2 || { kubectl describe node ${host.name} >&2; fail "node ${host.name} (${host.address}) is not Ready; its conditions are above"; }`,
          ...(settings.local || host.name === plan.first.name
            ? []
            : [shellText("hosts/spread-dns.sh", { first: plan.first.name })]),
        ]
      : []),
  );
}

/**
 * Lines that set the labels and taints of the stack file, and the SSH address, which is needed to find a host that is
 * removed from the file.
 */
function nodeKeyLines({ hosts }: KubeadmSettings, { name, sshAddress }: PlannedHost): string[] {
  const { labels = {}, taints = [] } = hosts[name] ?? {};
  const pairs = Object.entries(labels).sort(byKey);
  const keys = [
    ...pairs.map(([label]) => `label:${label}`),
    ...taints.map(({ key, effect }) => `taint:${key}:${effect}`),
  ].join(" ");
  return [
    shellText("hosts/node-keys.sh", { host: name, keys, annotation: keysAnnotation.replaceAll(".", "\\.") }),
    ...(pairs.length === 0
      ? []
      : [
          `kubectl label node ${name} --overwrite ${pairs.map(([label, value]) => shellQuote(`${label}=${value}`)).join(" ")} >&2`,
        ]),
    ...taints.map(
      ({ key, value = "", effect }) =>
        `kubectl taint node ${name} --overwrite ${shellQuote(`${key}=${value}:${effect}`)} >&2`,
    ),
    `[ "$was" = ${shellQuote(keys)} ] || kubectl annotate node ${name} --overwrite ${shellQuote(keys === "" ? `${keysAnnotation}-` : `${keysAnnotation}=${keys}`)} >&2`,
    ...(sshAddress === undefined
      ? []
      : [`kubectl annotate node ${name} --overwrite ${sshAnnotation}=${sshAddress} >&2`]),
  ];
}

/** Annotation of a node with the keys of the labels and taints that its stack has set. */
const keysAnnotation = "quorum.dev/host-keys";

/** The kubelet would exit if a kernel setting does not have the value that it requires. */
function protectLines(key: string): string[] {
  const desired = Object.entries(kernelSettings);
  return [
    ...desired.map(([name, value]) => {
      const file = `/proc/sys/${name.replaceAll(".", "/")}`;
      return `[ "$(cat ${file})" = ${value} ] || { echo ${value} > ${file}; } 2>/dev/null || fail "${key} has ${name} $(cat ${file}), but the kubelet requires ${value}, which could not be set; set it on the host, or set kubelet.protectKernelDefaults of the host to false"`;
    }),
    putFile(
      "/etc/sysctl.d/90-quorum-kubelet.conf",
      "644",
      lines(...desired.map(([name, value]) => `${name} = ${value}`)).trimEnd(),
    ),
  ];
}

function kernelLines(settings: KubeadmSettings, key: string): string[] {
  const modules = settings.network.plugin === "routed" ? ["overlay"] : ["overlay", "br_netfilter"];
  const forward = "/proc/sys/net/ipv4/ip_forward";
  return [
    `modprobe -a ${modules.join(" ")} 2>/dev/null || true`,
    `[ "$(cat ${forward})" = 1 ] || { echo 1 > ${forward}; } 2>/dev/null || fail "${key} has net.ipv4.ip_forward 0, but pods need 1; set it on the host"`,
    ...(settings.local
      ? []
      : [
          putFile("/etc/modules-load.d/quorum.conf", "644", lines(...modules)),
          putFile("/etc/sysctl.d/90-quorum.conf", "644", "net.ipv4.ip_forward = 1\n"),
          shellText("hosts/inotify.sh"),
        ]),
  ];
}

function sealScript({ name, role }: PlannedHost): string {
  const joins = role === "control-plane" ? "" : `[ ! -e ${hostDirectory}/join.done ] && `;
  const missing = `${joins}[ ! -e ${sealKey} ]`;
  return shellText("hosts/seal.sh", { host: name, missing, key: sealKey, certificate: sealCertificate });
}
