import {
  compareVersions,
  type ControlPlanePlan,
  minorOf,
  parseVersion,
  type PlannedHost,
  type StepContext,
} from "../layout/index.ts";
import {
  type HostFindings,
  type Operation,
  type OperationOutline,
  type OperationStep,
  restarting,
  healthOf,
  unchanged,
} from "../members/index.ts";
import { kubeconfigStep } from "../steps/index.ts";
import { textOf } from "./upgrade-checks.ts";
import * as scripts from "./upgrade-scripts.ts";

/** The versions before and after an upgrade. */
export interface Upgrade {
  readonly to: string;
  /** Versions of the API server and of etcd; undefined if unknown. */
  readonly from?: string | undefined;
  readonly etcdFrom?: string | undefined;
  readonly etcdTo?: string | undefined;
}

/** The starting point of an upgrade, from the findings about the hosts. */
export function upgradeOf(to: string, findings: readonly HostFindings[]): Upgrade {
  const known = (values: readonly (string | undefined)[]) => values.find((value) => value !== undefined);
  const versions = findings.flatMap(({ versions: { apiServer } }) => parseVersion(apiServer ?? "") ?? []);
  const oldest = versions.toSorted(compareVersions)[0];
  return {
    to,
    from: oldest && textOf(oldest),
    etcdFrom: known(findings.map(({ versions: { etcd } }) => etcd)),
    etcdTo: known(findings.map(({ releases }) => releases[to])),
  };
}

/** What a step of an upgrade does, and to which host. */
interface UpgradeStep extends Omit<OperationStep, "script"> {
  readonly does: "save" | "members" | "upgrade" | "drain" | "kubelet" | "ready" | "settle";
  readonly of: PlannedHost;
}

/**
 * Upgrades a cluster to another Kubernetes release, and etcd to the version that its kubeadm specifies, one host at a
 * time: dedicated etcd hosts first, as kubeadm also upgrades etcd first; then the first host, and workers last.
 */
export function upgradeOperation(context: StepContext, upgrade: Upgrade): Operation {
  const { plan } = context;
  const { to } = upgrade;
  const scriptOf: Readonly<Record<UpgradeStep["does"], (host: PlannedHost) => string>> = {
    save: (host) => scripts.saveScript(host, to),
    members: (host) => scripts.membersScript(context, host, to),
    upgrade: (host) => scripts.upgradeScript(context, host, to),
    drain: scripts.drainScript,
    kubelet: (host) => scripts.kubeletScript(host, to, scripts.steadyLines(plan, host)),
    ready: (host) => scripts.readyScript(host, to),
    settle: () => scripts.settleScript(plan, to),
  };
  const { steps, ...rest } = upgradeOutline(plan, upgrade);
  return {
    ...rest,
    undoes: [kubeconfigStep],
    steps: steps.map(({ does, of, ...step }) => ({ ...step, script: scriptOf[does](of) })),
  };
}

/** The steps of an upgrade without their scripts, to show the effect of a change to the stack file. */
export function upgradeOutline(
  plan: ControlPlanePlan,
  upgrade: Upgrade,
): Omit<OperationOutline, "steps"> & { readonly steps: readonly UpgradeStep[] } {
  const { first } = plan;
  const voters = plan.etcd.filter(({ cluster }) => cluster === "main").length;
  const whole = healthOf(voters, voters);
  const others = plan.hosts.filter(({ schedulable }) => schedulable).length > 1;
  const step = (host: PlannedHost, does: UpgradeStep["does"], what: string, of = host): UpgradeStep => ({
    host: host.name,
    what,
    does,
    of,
    standing:
      (does === "upgrade" || does === "members") && plan.members.includes(of.name)
        ? restarting(whole)
        : unchanged(whole),
  });
  return {
    title: `upgrade of cluster ${plan.clusterName} ${upgrade.from === undefined ? "" : `from Kubernetes ${upgrade.from} `}to ${upgrade.to}${etcdWords(upgrade)}`,
    standing: whole,
    notes: notesOf(plan, upgrade, others),
    steps: [
      step(holderOf(plan), "save", "saves an etcd snapshot on its disk"),
      ...plan.etcdHosts.flatMap((host) => [
        step(host, "members", "upgrades its etcd, one member at a time"),
        step(host, "kubelet", "restarts its kubelet at the new version"),
      ]),
      ...plan.hosts.flatMap((host) => {
        const drained = others && host.schedulable;
        const what =
          host.role === "control-plane"
            ? `upgrades ${plan.etcdMode === "stacked" ? "etcd, " : ""}API server, controller manager and scheduler with kubeadm${extraStaticPods(plan, host)}`
            : "upgrades the kubelet's configuration with kubeadm";
        return [
          step(host, "upgrade", what),
          ...(drained ? [step(first, "drain", `drains ${host.name}`, host)] : []),
          step(host, "kubelet", "restarts its kubelet at the new version"),
          step(
            first,
            "ready",
            `waits until ${host.name} is Ready at the new version${drained ? ", and uncordons it" : ""}`,
            host,
          ),
        ];
      }),
      step(first, "settle", `records that the cluster runs ${upgrade.to}`),
    ],
  };
}

/** The host that takes the snapshot: the first one with a member. */
function holderOf({ first, hosts, etcdHosts, members }: ControlPlanePlan): PlannedHost {
  return [first, ...hosts, ...etcdHosts].find(({ name }) => members.includes(name)) ?? first;
}

/** Static pods of a host that are upgraded after kubeadm's, as kubeadm does not manage them. */
function extraStaticPods({ etcd, apiServers }: ControlPlanePlan, { name }: PlannedHost): string {
  const hasOwnMember = etcd.some(({ host, madeBy }) => host === name && madeBy === "quorum");
  const several = apiServers.filter(({ host }) => host === name).length > 1;
  const parts = [...(hasOwnMember ? ["the etcd members"] : []), ...(several ? ["the other API servers"] : [])];
  return parts.length === 0 ? "" : `; then ${parts.join(" and ")} that kubeadm does not manage, one at a time`;
}

/** An image's tag without its build number: the version of etcd. */
const plain = (tag: string) => tag.replace(/-\d+$/, "");

/**
 * The first patch release of a minor version that is compatible with members of the next one.
 *
 * @see https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/
 */
const rollingFrom = { "3.7": "3.6.11" } as const;

/** Members of both versions vote together until the last one is upgraded. */
function rollingNotes({ etcdFrom = "", etcdTo = "" }: Upgrade): string[] {
  const [was, is] = [parseVersion(plain(etcdFrom)), parseVersion(plain(etcdTo))];
  if (was === undefined || is === undefined || minorOf(was) === minorOf(is)) return [];
  const min = Object.entries(rollingFrom).find(([minor]) => minor === minorOf(is))?.[1] ?? "";
  const first = parseVersion(min);
  if (first === undefined || compareVersions(was, first) >= 0) return [];
  return [
    `etcd ${plain(etcdFrom)} may be incompatible with members of ${plain(etcdTo)}, which require ${min} or later: to be safe, cancel this upgrade and upgrade every member to ${min} first, as docs/clusters/control-plane-operations.md describes under "Upgrade etcd before its next minor version".`,
  ];
}

function etcdWords({ etcdFrom, etcdTo }: Upgrade): string {
  if (etcdTo === undefined) return ", etcd to kubeadm's default version";
  return etcdFrom === etcdTo
    ? `, etcd stays at ${plain(etcdTo)}`
    : `, etcd ${etcdFrom === undefined ? "" : `from ${plain(etcdFrom)} `}to ${plain(etcdTo)}`;
}

function notesOf(plan: ControlPlanePlan, upgrade: Upgrade, drained: boolean): string[] {
  const { from, to } = upgrade;
  const single = plan.etcd.filter(({ cluster }) => cluster === "main").length === 1;
  const [was, is] = [parseVersion(from ?? ""), parseVersion(to)];
  return [
    ...(single
      ? ["One member: the API is down while etcd and the API server restart, for a minute or two; pods keep running."]
      : [
          "One member restarts at a time; the next host waits until all members are healthy.",
          ...rollingNotes(upgrade),
        ]),
    ...(drained
      ? []
      : ["No other host accepts pods, so none is drained: pods keep running while the kubelet restarts."]),
    ...(was !== undefined && is !== undefined && minorOf(was) !== minorOf(is)
      ? [
          "A minor upgrade can only be undone by restoring a snapshot: check its release notes for removed APIs (alert DeprecatedApiUsed).",
        ]
      : []),
  ];
}
