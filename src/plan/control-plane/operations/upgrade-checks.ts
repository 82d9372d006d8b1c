import {
  compareVersions,
  type ControlPlanePlan,
  type KubeadmSettings,
  parseVersion,
  type Version,
} from "../layout/index.ts";
import { type HostFindings, releaseDirectory } from "../members/index.ts";
import { movedProblems } from "./move.ts";
import { list, type Problem, problemAt } from "../../util/index.ts";

const versionKey = "quorum:controlPlane.kubernetesVersion";
const hostsKey = "quorum:controlPlane.hosts";

/**
 * Reasons why a control plane cannot be upgraded from one release to another.
 *
 * @see https://kubernetes.io/releases/version-skew-policy/
 */
export function versionProblems(key: string, from: string, to: string): Problem[] {
  const [was, is] = [parseVersion(from), parseVersion(to)];
  if (is === undefined)
    return [
      problemAt(key, { value: `"${to}"`, rule: "it must be a full version", fix: "set it, for example to 1.37.2" }),
    ];
  if (was === undefined) return [];
  if (compareVersions(is, was) < 0) {
    return [
      problemAt(key, {
        value: to,
        rule: `the cluster runs ${from}, and downgrades are not supported, as objects may be stored in newer API versions`,
        fix: `set it to ${from} or later, or restore a snapshot from before the upgrade with \`npx quorum control-plane recover --from FILE\``,
      }),
    ];
  }
  if (is.major !== was.major || is.minor - was.minor > 1) {
    const next = `${was.major}.${was.minor + 1}`;
    return [
      problemAt(key, {
        value: to,
        rule: `the cluster runs ${from} and minor versions cannot be skipped`,
        fix: `upgrade to the latest patch release of ${next} first`,
      }),
    ];
  }
  return [];
}

/** Reasons why this control plane cannot be upgraded as requested. */
export function upgradeProblems(
  settings: KubeadmSettings,
  plan: ControlPlanePlan,
  to: string,
  findings: readonly HostFindings[],
  needsBinaries = true,
): Problem[] {
  if (parseVersion(to) === undefined) return versionProblems("VERSION", to, to);
  if (to !== settings.kubernetesVersion) {
    return [
      problemAt(versionKey, {
        value: settings.kubernetesVersion,
        rule: `the requested upgrade is to ${to}`,
        fix: `set it to ${to} first, so that the stack file and its plan (npx quorum plan --base REV) show what the cluster will run`,
      }),
    ];
  }
  const unreachable = findings.filter((found) => found.unreachable !== undefined);
  if (unreachable.length > 0) {
    return unreachable.map(({ host, unreachable: reason }) =>
      problemAt(`${hostsKey}.${host}`, {
        rule: `cannot be reached by SSH (${reason ?? ""})`,
        fix: "start it, replace it, or remove it from the stack file first",
      }),
    );
  }
  const moved = movedProblems(plan, findings);
  if (moved.length > 0) return moved;
  return [
    ...clusterProblems(plan, to, findings),
    ...alarmProblems(findings),
    ...findings.flatMap((found) => memberProblems(plan, found)),
    ...(needsBinaries ? findings.flatMap((found) => binaryProblems(found, to)) : []),
  ];
}

function clusterProblems(plan: ControlPlanePlan, to: string, findings: readonly HostFindings[]): Problem[] {
  const serving = plan.hosts.filter(({ role }) => role === "control-plane").map(({ name }) => name);
  const running = findings.filter(({ host }) => serving.includes(host));
  const bare = running.filter(({ versions }) => versions.apiServer === undefined).map(({ host }) => host);
  if (bare.length > 0) {
    return [
      problemAt(hostsKey, {
        rule: `has no API server on ${list(bare)}`,
        fix: "let them join with `npx quorum control-plane resize` at the previous version",
      }),
    ];
  }
  const versions = running.flatMap(({ versions: { apiServer } }) => parseVersion(apiServer ?? "") ?? []);
  const [oldest, newest] = [versions.toSorted(compareVersions)[0], versions.toSorted(compareVersions).at(-1)];
  // After an interrupted run some hosts already have the new version: the newest one is checked to prevent a downgrade.
  const problems = [oldest, newest].flatMap((version) =>
    version === undefined ? [] : versionProblems(versionKey, textOf(version), to),
  );
  return problems.slice(0, 1);
}

export const textOf = ({ major, minor, patch }: Version) => `${major}.${minor}.${patch}`;

/** Each host reports all alarms of its cluster. */
function alarmProblems(findings: readonly HostFindings[]): Problem[] {
  const alarm = findings.find((found) => found.alarm !== undefined)?.alarm;
  if (alarm === undefined) return [];
  const page = alarm.includes("CORRUPT") ? "etcd-member-corrupt.md" : "etcd-quota.md";
  return [
    problemAt(hostsKey, {
      rule: `has the etcd alarm ${alarm}, which blocks writes, but an upgrade needs them`,
      fix: `resolve it first, as docs/runbooks/${page} describes`,
    }),
  ];
}

function memberProblems(plan: ControlPlanePlan, { host, etcd, expired }: HostFindings): Problem[] {
  if (!plan.members.includes(host)) return [];
  const key = `${hostsKey}.${host}`;
  if (expired)
    return [problemAt(key, { rule: "has expired certificates", fix: "run `npx quorum control-plane renew` first" })];
  if (etcd === "answers") return [];
  return [
    problemAt(key, {
      rule: "has an etcd member that is down, and an upgrade restarts the others one at a time",
      fix: `repair it with \`npx quorum control-plane recover --member ${host}\` first`,
    }),
  ];
}

function binaryProblems({ host, versions, releases }: HostFindings, to: string): Problem[] {
  if (releases[to] !== undefined) return [];
  const missing = (["kubeadm", "kubelet"] as const).filter((tool) => versions[tool] !== to);
  if (missing.length === 0) return [];
  const have = missing.map((tool) => `${tool} ${versions[tool] ?? "(none)"}`);
  return [
    problemAt(`${hostsKey}.${host}`, {
      rule: `has ${list(have)} and no ${to}`,
      fix: `put kubeadm, kubelet and kubectl of ${to} into ${releaseDirectory(to)} on it, or install the packages of that version (the running kubelet keeps the old version until it is restarted)`,
    }),
  ];
}
