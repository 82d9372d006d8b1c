import { encryptionDirectory } from "../hardening/index.ts";
import { type ControlPlanePlan, quorumOf, type StepContext } from "../layout/index.ts";
import type { HostFindings } from "../members/index.ts";
import { movedProblems } from "./move.ts";
import { membersOf, type RecoverySource, survivorOf } from "./recovery.ts";
import { versionProblems } from "./upgrade-checks.ts";
import { list, type Problem, problemAt } from "../../util/index.ts";

const hostsKey = "quorum:controlPlane.hosts";

/** Reasons why this control plane cannot be recovered as requested. */
export function recoverProblems(
  { settings, plan }: StepContext,
  findings: readonly HostFindings[],
  requested: "survivor" | "snapshot" | undefined,
): Problem[] {
  const moved = movedProblems(plan, findings);
  if (moved.length > 0) return moved;
  const members = membersOf(findings, plan.members);
  const lead = findings.find(({ host }) => host === plan.first.name);
  const problems: Problem[] = [];
  const well = members.filter(({ etcd }) => etcd === "answers");
  const hasStarted = lead?.recovery !== undefined;
  if (well.length > 0 && !hasStarted) {
    return [
      problemAt(hostsKey, {
        rule: `has a quorum: etcd of ${list(well.map(({ host }) => host))} is healthy, so there is nothing to recover`,
        fix: "replace a lost host with `npx quorum control-plane replace HOST`, repair one member with `npx quorum control-plane recover --member HOST`, or let new machines join with `npx quorum control-plane resize`",
      }),
    ];
  }
  problems.push(...layoutProblems(plan, findings));
  if (lead === undefined || lead.unreachable !== undefined) {
    const others = members.filter(({ unreachable }) => unreachable === undefined).map(({ host }) => host);
    problems.push(
      problemAt("quorum:controlPlane.firstHost", {
        value: plan.first.name,
        rule: `a recovery starts there and it cannot be reached by SSH (${lead?.unreachable ?? "no such host"})`,
        fix: `${others.length > 0 ? `set it to ${list(others, "or")}` : "start a machine at its address"}, or add it to --dead if its machine is new`,
      }),
    );
  } else if (lead.cluster !== undefined && lead.cluster !== settings.clusterName) {
    problems.push(
      problemAt(`${hostsKey}.${lead.host}`, {
        rule: `belongs to cluster ${lead.cluster}, but quorum:controlPlane.clusterName is ${settings.clusterName}`,
        fix: "correct the host's address, or if you have edited that key since this stack was deployed, undo the edit",
      }),
    );
  }
  if (requested === undefined && !hasStarted) problems.push(...needlessProblems(members));
  if (requested !== "snapshot" && lead?.recovery?.restored !== true && survivorOf(members, lead) === undefined) {
    const seen = members.map(
      ({ host, unreachable, data }) => `${host}: ${unreachable === undefined ? data : "unreachable"}`,
    );
    problems.push(
      problemAt("--from", {
        value: "survivor",
        rule: `no host has intact etcd data (${seen.join(", ")})`,
        fix: "use a snapshot: --from FILE",
      }),
    );
  }
  return problems;
}

/** Members that kubeadm does not create are all restored together, each on its own host. */
function layoutProblems(plan: ControlPlanePlan, findings: readonly HostFindings[]): Problem[] {
  if (plan.etcdMode === "stacked") return [];
  return plan.etcd
    .filter(({ cluster }) => cluster === "main")
    .flatMap(({ host, pod }): Problem[] => {
      const found = findings.find((finding) => finding.host === host);
      if (found?.unreachable === undefined && found?.pods.includes(pod) === true) return [];
      const reason = found?.unreachable ?? `it has no ${pod} in /etc/kubernetes/manifests`;
      return [
        problemAt(`${hostsKey}.${host}`, {
          rule: `must run its etcd member ${pod} again, but ${reason}`,
          fix: "with several members on one host, or etcd on dedicated hosts, recover needs every etcd machine with its /etc/kubernetes (an archive of EtcdBackup has it): start it, or restore the directory",
        }),
      ];
    });
}

/** Reasons why a source's data cannot be used on the host that bootstraps the cluster again. */
export function sourceProblems(
  { settings, plan }: StepContext,
  findings: readonly HostFindings[],
  source: RecoverySource,
): Problem[] {
  if (source.kind === "snapshot" && source.kubernetesVersion !== undefined) {
    const key = "quorum:controlPlane.kubernetesVersion";
    const problems = versionProblems(key, source.kubernetesVersion, settings.kubernetesVersion);
    if (problems.length > 0) return problems;
  }
  if (source.kind === "snapshot" && source.kept !== undefined) return [];
  const lead = findings.find(({ host }) => host === plan.first.name);
  const others = findings.filter(({ host, unreachable }) => host !== lead?.host && unreachable === undefined);
  const holder = others.find(({ authorities }) => authorities)?.host;
  if (lead?.authorities !== true && holder !== undefined) {
    return [
      problemAt("quorum:controlPlane.firstHost", {
        value: plan.first.name,
        rule: `that machine does not have the cluster's CAs and ${holder} has them`,
        fix: `set it to ${holder}`,
      }),
    ];
  }
  const { provider, resources } = settings.encryption;
  if (lead?.keys !== true && provider !== "identity" && resources.length > 0) {
    return [
      problemAt("--from", {
        rule: `has no encryption keys and neither has ${plan.first.name}, but ${list(resources)} are encrypted (quorum:controlPlane.encryption) and would be unreadable`,
        fix: `use an archive of EtcdBackup, which contains the keys, or restore ${encryptionDirectory} of a lost host`,
      }),
    ];
  }
  return [];
}

/** If enough members have intact data, they regain their quorum once their etcd runs. */
function needlessProblems(members: readonly HostFindings[]): Problem[] {
  const sound = members.filter(({ data }) => data === "sound");
  const quorum = quorumOf(members.length);
  if (members.length === 1 || sound.length < quorum) return [];
  const expired = sound.filter((member) => member.expired).map(({ host }) => host);
  const way =
    expired.length > 0
      ? `etcd's certificates have expired on ${list(expired)}: run \`npx quorum control-plane renew\``
      : "start etcd on them (systemctl status kubelet; pgrep -ax etcd), which loses no data; if that is not possible, set --from survivor";
  return [
    problemAt(hostsKey, {
      rule: `has ${sound.length} of ${members.length} members with their data (${list(sound.map(({ host }) => host))}), and ${quorum} are a quorum without a recovery`,
      fix: way,
    }),
  ];
}
