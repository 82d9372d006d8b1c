import {
  apiPort,
  type BalancerHost,
  type BalancerPlan,
  type ControlPlanePlan,
  hostDirectory,
  manifests,
  waitForKubeadmLines,
  pki,
  type PlannedHost,
  portStep,
  type StepContext,
} from "../layout/index.ts";
import { balancerHealthPort, balancerHost } from "./balancer.ts";
import {
  checkScript,
  haproxyConfig,
  haproxyConfigHash,
  interfacePlaceholder,
  keepalivedConfig,
  kubeconfigPlaceholder,
} from "./balancer-files.ts";
import { haproxyManifest, keepalivedManifest, kubeVipManifest } from "./balancer-pods.ts";
import { lines, prelude, putFile, shellText } from "../../util/index.ts";

const directory = `${hostDirectory}/balancer`;
/** Seconds for HAProxy or keepalived to load a changed configuration. */
const balancerSeconds = 180;
/** quorum's static pods on a host; the names distinguish them from the user's. */
const podFile = (name: string) => `${manifests}/quorum-${name}.yaml`;
/** Where keepalived's manifest is kept on a worker until it joins as a control-plane host. */
const waitingKeepalived = `${directory}/keepalived.yaml`;
const pods = { haproxy: ["haproxy", "keepalived"], "kube-vip": ["kube-vip"] } as const;

/** A file of the load balancer on a host. */
export interface BalancerFile {
  readonly path: string;
  readonly mode: string;
  /** May contain placeholders that the host fills in: its interface, and the kubeconfig to use. */
  readonly text: string;
}

/** Every file of the load balancer on one host, configurations before the pods that read them. */
export function balancerFiles(
  balancer: BalancerPlan,
  host: BalancerHost,
  images: Readonly<Record<string, string>>,
): BalancerFile[] {
  const image = (name: string) => {
    const reference = images[name];
    if (reference === undefined) throw new Error(`the plan has no load balancer image ${name}`);
    return reference;
  };
  const device = balancer.interface ?? interfacePlaceholder;
  if (balancer.kind === "kube-vip")
    return [
      { path: podFile("kube-vip"), mode: "600", text: kubeVipManifest(balancer, image("kube-vip"), device, host.name) },
    ];
  const [haproxy, keepalived] = [`${directory}/haproxy`, `${directory}/keepalived`];
  return [
    { path: `${haproxy}/haproxy.cfg`, mode: "644", text: haproxyConfig(balancer, host) },
    { path: `${keepalived}/check.sh`, mode: "755", text: checkScript },
    { path: `${keepalived}/keepalived.conf`, mode: "644", text: keepalivedConfig(balancer, host, device) },
    { path: podFile("haproxy"), mode: "600", text: haproxyManifest(image("haproxy"), haproxy) },
    { path: podFile("keepalived"), mode: "600", text: keepalivedManifest(image("keepalived"), keepalived) },
  ];
}

/**
 * Installs the load balancer on a control-plane host. Before the cluster exists, or the host joins, it only writes the files: the
 * kubelet starts these pods with the others. On a running member it reloads the changed configuration without a restart, and waits.
 */
export function balancerScript({ plan, images }: StepContext, host: PlannedHost): string {
  const { balancer } = plan;
  const own = balancerHost(balancer, host);
  if (balancer === undefined || own === undefined)
    throw new Error(`${host.name} does not run the load balancer of its plan`);
  return lines(
    prelude,
    waitForKubeadmLines(host),
    ...interfaceLines(balancer, host),
    ...(host.name === plan.first.name
      ? [unusedLines(balancer, `${hostDirectory}/init.started`, ", or firstHost to the host that created the cluster")]
      : []),
    `conf=/etc/kubernetes/admin.conf`,
    // kubeadm creates the administrator's permissions through the address that kube-vip has yet to set, so the first
    // host uses super-admin.conf.
    ...(host.name === plan.first.name
      ? [`[ -e ${hostDirectory}/init.done ] || conf=/etc/kubernetes/super-admin.conf`]
      : []),
    `mkdir -p ${manifests}`,
    // The pods' users are not root.
    `umask 022`,
    `mkdir -p ${directory}`,
    shellText("hosts/balancer-files.sh", {
      folder: directory,
      interface: interfacePlaceholder,
      kubeconfig: kubeconfigPlaceholder,
    }),
    ...(balancer.kind === "haproxy" ? keepalivedStateLines() : []),
    authorityLine(balancer),
    ...Object.entries(pods).flatMap(([kind, names]) =>
      kind === balancer.kind ? [] : [`rm -f ${names.map(podFile).join(" ")}`],
    ),
    ...balancerFiles(balancer, own, images ?? {}).flatMap(({ path, mode, text }) => [
      putFile(`${directory}/new`, "600", text),
      ...(path.endsWith("/haproxy.cfg") ? leavingServerLines(balancer, own) : []),
      // A worker's kubelet would start it at once, before all others send to it, and it would claim the address.
      path === podFile("keepalived")
        ? `if [ -e ${hostDirectory}/join.started ] && [ ! -e ${hostDirectory}/join.done ] && [ ! -e ${path} ]; then fill ${waitingKeepalived} ${mode}; else fill ${path} ${mode}; fi`
        : `fill ${path} ${mode}`,
    ]),
    `[ -e ${hostDirectory}/init.done ] || [ -e ${hostDirectory}/join.done ] || exit 0`,
    ...(balancer.kind === "haproxy" ? reloadLines(balancer, own) : []),
    `reached() { timeout 2 bash -c ': </dev/tcp/${balancer.address}/${balancer.port}' 2>/dev/null; }`,
    `wait_for ${balancerSeconds} reached || fail "quorum:controlPlane.balancer.address ${balancer.address} does not respond at port ${balancer.port} on ${host.name}; check the logs of ${pods[balancer.kind].join(" and ")} on ${host.address}"`,
  );
}

/**
 * A second API server that the plan no longer has runs until `resize` ends it. HAProxy keeps it as a last resort: when one host
 * grows to several, its first API server restarts before another host has joined.
 */
function leavingServerLines({ servers }: BalancerPlan, { name, address }: BalancerHost): string[] {
  if (servers.filter(({ host }) => host === name).length > 1) return [];
  const server = `server ${name}.2 ${address}:${apiPort + portStep} check inter 1s fall 2 rise 1`;
  return [
    `[ ! -e ${manifests}/kube-apiserver2.yaml ] || sed -i 's/^backend answering$/&\\n  ${server}/' ${directory}/new`,
  ];
}

/** @param marker file that exists once the address is the cluster's own */
function unusedLines({ address }: BalancerPlan, marker: string, otherFix = ""): string {
  return shellText("hosts/balancer-unused.sh", { address, marker, otherFix });
}

/** Rejects a new address for a running cluster if another machine has it. It passes once it has passed, as the address is then in use. */
export function unusedAddressScript(balancer: BalancerPlan): string {
  const marker = `${hostDirectory}/balancer.claimed`;
  return lines(
    prelude,
    `[ "$(cat ${marker} 2>/dev/null)" = ${balancer.address} ] || rm -f ${marker}`,
    unusedLines(balancer, marker),
    `echo ${balancer.address} | put ${marker} 644`,
  );
}

/**
 * On a new host, before kubeadm starts the kubelet: copies the CA certificate for HAProxy, which must not read anything
 * else in kubeadm's PKI directory.
 */
export function balancerAuthorityLines(plan: ControlPlanePlan, host: PlannedHost): string[] {
  const { balancer } = plan;
  return balancer?.kind === "haproxy" && balancerHost(balancer, host) !== undefined ? [authorityLine(balancer)] : [];
}

function authorityLine({ kind }: BalancerPlan): string {
  if (kind !== "haproxy") return ":";
  const copy = `${directory}/haproxy/ca.crt`;
  return `if [ -e ${pki}/ca.crt ]; then (umask 022; put ${copy} 644 < ${pki}/ca.crt); fi`;
}

/** As a host joins: starts a keepalived that has waited for that. */
export function balancerJoinLines({ balancer }: ControlPlanePlan, host: PlannedHost): string[] {
  if (balancer?.kind !== "haproxy" || balancerHost(balancer, host) === undefined) return [];
  return [`[ ! -e ${waitingKeepalived} ] || mv -f ${waitingKeepalived} ${podFile("keepalived")}`];
}

/** After `kubeadm init`: switches kube-vip to admin.conf, whose permissions are enough from then on. */
export function balancerAfterInitLines({ balancer }: ControlPlanePlan): string[] {
  if (balancer?.kind !== "kube-vip") return [];
  const file = podFile("kube-vip");
  return [
    `sed 's|/super-admin.conf|/admin.conf|' ${file} > ${directory}/begun`,
    `chmod 600 ${directory}/begun`,
    `mv -f ${directory}/begun ${file}`,
  ];
}

/** For a host whose plan no longer has a load balancer on the hosts: its pods would continue to claim the address. */
export function noBalancerLines(plan: ControlPlanePlan, host: PlannedHost): string[] {
  if (balancerHost(plan.balancer, host) !== undefined) return [];
  const files = Object.values(pods).flat().map(podFile);
  return [`[ ! -d ${directory} ] || rm -rf ${files.join(" ")} ${directory}`];
}

/**
 * Stops keepalived on a host that no longer shares the address: the others stop sending to it, so it would claim the
 * address too. If the host shares the address again, its step runs again.
 */
export function releaseScript({ address }: BalancerPlan, host: string): string {
  return lines(
    prelude,
    `rm -f ${podFile("keepalived")} /var/lib/quorum/steps/*-${host}-balancer.sha256`,
    `released() { ! ip -o -4 address show to ${address} | grep -q .; }`,
    `wait_for ${balancerSeconds} released || fail "${host} still has ${address} after ${balancerSeconds} s; check that its kubelet runs"`,
  );
}

/** Finds the interface, and rejects an address that no host of this network can have. */
function interfaceLines(balancer: BalancerPlan, host: PlannedHost): string[] {
  const key = "quorum:controlPlane.balancer";
  const { address } = balancer;
  return [
    ...(balancer.interface === undefined
      ? [
          `interface=$(ip -o -4 address show to ${host.address} | awk '{ print $2; exit }')`,
          `[ -n "$interface" ] || fail "${key}.interface is not set, and no interface of ${host.name} has ${host.address}; set it to the interface of ${host.name}'s address"`,
        ]
      : [
          `interface=${balancer.interface}`,
          `ip link show "$interface" >/dev/null 2>&1 || fail "${key}.interface is ${balancer.interface}, but ${host.name} (${host.address}) has none of that name; set one that every control-plane host has, or remove it"`,
        ]),
    shellText("hosts/balancer-network.sh", { address, host: host.name }),
  ];
}

const taskFunctions = shellText("hosts/container-tasks.sh");

/**
 * Run after kubeadm has renewed the administrator's kubeconfig. kube-vip reads the file only when it starts, and would
 * lose the address when the old certificate expires. The kubelet restarts the pod with the new file.
 */
export function balancerRestartLines({ balancer }: ControlPlanePlan, host: PlannedHost): string[] {
  if (balancer?.kind !== "kube-vip" || balancerHost(balancer, host) === undefined) return [];
  const { name, address } = host;
  return [taskFunctions, shellText("hosts/kube-vip-restart.sh", { host: name, address, seconds: balancerSeconds })];
}

/** Notes keepalived's files and container before the step changes them. */
function keepalivedStateLines(): string[] {
  return [
    taskFunctions,
    `was=$(sum ${directory}/keepalived/keepalived.conf)`,
    `old_pod=$(sum ${podFile("keepalived")})`,
    `old_task=$(tasks keepalived 2>/dev/null || true)`,
  ];
}

/** Makes running processes reload their files: the port stays available, and open connections get 30 s to finish. */
function reloadLines(balancer: BalancerPlan, host: BalancerHost): string[] {
  const values = {
    host: host.name,
    address: host.address,
    folder: directory,
    pod: podFile("keepalived"),
    hash: haproxyConfigHash(balancer, host),
    healthPort: balancerHealthPort,
    seconds: balancerSeconds,
  };
  return [shellText("hosts/balancer-reload.sh", values)];
}
