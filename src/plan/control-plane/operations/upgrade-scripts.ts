import {
  adminKubeconfig,
  apiPort,
  type ControlPlanePlan,
  hostDirectory,
  nodeSeconds,
  waitForKubeadmLines,
  patchesDirectory,
  podPullFunctions,
  type PlannedHost,
  rereadKubeconfig,
  type StepContext,
} from "../layout/index.ts";
import { balancerRestartLines } from "../balancer/index.ts";
import {
  etcdData,
  etcdDefinitions,
  etcdFunctions,
  etcdStepLines,
  hasOwnEvents,
  healthPath,
  keepProxy,
  recoveryCopies,
  releaseDirectory,
  secondSetLines,
} from "../members/index.ts";
import { indent, lines, prelude, shellText } from "../../util/index.ts";

/** Records the version that a host's control plane was last upgraded to. */
const upgraded = `${hostDirectory}/upgraded`;
/** Timeout for draining a host, in seconds. */
const drainSeconds = 600;

/** Activates binaries of the new release, unless the host's packages already have. */
function useLines(tools: readonly string[], to: string): string[] {
  return [shellText("hosts/use-release.sh", { folder: releaseDirectory(to) }), ...tools.map((tool) => `use ${tool}`)];
}

export function saveScript(first: PlannedHost, to: string): string {
  const file = `${recoveryCopies}/before-${to}.db`;
  return lines(
    prelude,
    waitForKubeadmLines(first),
    etcdFunctions,
    `if [ ! -e ${file} ]; then`,
    ...saveLines(first, file).map((line) => indent(line)),
    `fi`,
    `standing`,
  );
}

/** Lines that save a snapshot of the main etcd to a file on a host with a member. */
export function saveLines({ name }: Pick<PlannedHost, "name">, file: string): string[] {
  return [
    `mkdir -p ${recoveryCopies}`,
    // etcd's container only sees its data directory.
    `etcd_ctl snapshot save ${etcdData}/before-upgrade.db >&2 || fail "no snapshot could be saved on ${name}; its output is above"`,
    `mv -f ${etcdData}/before-upgrade.db ${file}`,
  ];
}

/** Activates the release's kubeadm, which also determines etcd's image. */
function kubeadmLines(host: PlannedHost, to: string): string[] {
  return [
    ...useLines(["kubeadm"], to),
    `have=$(kubeadm version -o short)`,
    `[ "$have" = v${to} ] || fail "${host.name} has kubeadm $have, but the upgrade needs v${to}; copy it to ${releaseDirectory(to)} on ${host.address}, or install its package"`,
  ];
}

/** Waits until every member of the main etcd responds, on a host with a member. */
function completeLines(plan: ControlPlanePlan, host: PlannedHost): string[] {
  if (!plan.members.includes(host.name)) return [];
  return [
    `wait_for ${nodeSeconds} whole || fail "not all etcd members are healthy after the upgrade of ${host.name}; check etcd's logs before you continue"`,
    `standing`,
  ];
}

/** On a dedicated etcd host: upgrades its members to the image of the new kubeadm, one at a time. */
export function membersScript(context: StepContext, host: PlannedHost, to: string): string {
  return lines(
    prelude,
    waitForKubeadmLines(host),
    ...kubeadmLines(host, to),
    ...etcdDefinitions(context, host),
    ...etcdStepLines(context, host, "yes", "last"),
    ...completeLines(context.plan, host),
  );
}

export function upgradeScript(context: StepContext, host: PlannedHost, to: string): string {
  const { settings, plan } = context;
  const member = host.role === "control-plane";
  const ignored = settings.ignorePreflightErrors;
  const flags = [
    `--patches ${patchesDirectory}`,
    ...(ignored.length === 0 ? [] : [`--ignore-preflight-errors=${ignored.join(",")}`]),
  ].join(" ");
  const run = host.name === plan.first.name ? `apply v${to} --yes` : "node";
  const failure = `kubeadm could not upgrade ${host.name}; its output is above, and components whose new version did not start still run the previous one`;
  return lines(
    prelude,
    waitForKubeadmLines(host),
    etcdFunctions,
    keepProxy,
    `if [ "$(cat ${upgraded} 2>/dev/null)" != ${to} ]; then`,
    ...kubeadmLines(host, to).map((line) => indent(line)),
    ...(member ? [indent(readyScriptOf(plan, host))] : []),
    `  keep_proxy kubeadm upgrade ${run} ${flags} >&2 || fail "${failure}"`,
    `  echo ${to} | put ${upgraded} 644`,
    `fi`,
    ...(member
      ? [
          readyScriptOf(plan, host),
          // Resumes an interrupted run: each step checks the manifest first.
          ...etcdDefinitions(context, host),
          ...etcdStepLines(context, host, "yes", "last"),
          ...secondSetLines(plan, host),
          ...balancerRestartLines(plan, host),
          ...completeLines(plan, host),
        ]
      : []),
  );
}

/** Lines that wait for the API server of a host. kubeadm needs it. */
export function readyScriptOf(plan: ControlPlanePlan, { name, address }: PlannedHost): string {
  const readyPath = healthPath("/readyz", hasOwnEvents(plan));
  return shellText("hosts/api-server-ready.sh", {
    host: name,
    address,
    port: apiPort,
    hostFolder: hostDirectory,
    nodeSeconds,
    readyPath,
  });
}

export function drainScript(host: PlannedHost): string {
  return lines(prelude, drainLine(host));
}

export function drainLine({ name }: Pick<PlannedHost, "name">): string {
  // A disruption budget lets the next pod go once the replacement of the last one is ready.
  return `${podPullFunctions}\ndespite_pulls "" kubectl --kubeconfig ${adminKubeconfig} drain ${name} --ignore-daemonsets --delete-emptydir-data --timeout=${drainSeconds}s >&2 || fail "${name} could not be drained; its output is above, see docs/runbooks/drain-blocked.md"`;
}

/** Lines that wait until a host's etcd and API server have survived the restart of its kubelet. */
export function steadyLines(plan: ControlPlanePlan, { name, address, role }: PlannedHost): string[] {
  const checks = [
    ...(plan.members.includes(name) ? ["whole"] : []),
    ...(role === "control-plane" ? ["api_ready"] : []),
  ];
  if (checks.length === 0) return [];
  const readyPath = healthPath("/readyz", hasOwnEvents(plan));
  const values = { host: name, address, port: apiPort, readyPath, nodeSeconds, checks: checks.join(" && ") };
  return [etcdFunctions, shellText("hosts/pods-steady.sh", values)];
}

/** @param afterwards lines that must succeed before the kubelet counts as upgraded */
export function kubeletScript(host: PlannedHost, to: string, afterwards: readonly string[] = []): string {
  const stamp = `${upgraded}.kubelet`;
  return lines(
    prelude,
    waitForKubeadmLines(host),
    `[ "$(cat ${stamp} 2>/dev/null)" != ${to} ] || exit 0`,
    // A running binary cannot be overwritten, but another file can be renamed to its path.
    ...useLines(["kubelet", "kubectl"], to),
    `have=$(kubelet --version | cut -d" " -f2)`,
    `[ "$have" = v${to} ] || fail "${host.name} has kubelet $have, but the upgrade needs v${to}; copy it to ${releaseDirectory(to)} on ${host.address}, or install its package"`,
    `systemctl daemon-reload >&2 || true`,
    `systemctl restart kubelet >&2 || fail "the kubelet of ${host.name} could not be restarted; restart it manually on ${host.address}"`,
    ...afterwards,
    `echo ${to} | put ${stamp} 644`,
  );
}

export function readyScript({ name, address }: PlannedHost, to: string): string {
  return lines(prelude, shellText("hosts/node-upgraded.sh", { host: name, address, version: to, nodeSeconds }));
}

/** The version counts as applied, and the administrator's kubeconfig, which kubeadm renewed, is read again. */
export function settleScript(plan: ControlPlanePlan, to: string): string {
  return lines(
    prelude,
    etcdFunctions,
    `[ ! -e ${hostDirectory}/facts.applied ] || sed 's|^kubernetesVersion .*|kubernetesVersion ${to}|' ${hostDirectory}/facts.applied | put ${hostDirectory}/facts.applied 644`,
    ...rereadKubeconfig,
    ...(plan.members.includes(plan.first.name) ? [`standing`] : []),
  );
}
