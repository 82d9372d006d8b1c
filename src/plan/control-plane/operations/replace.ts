import {
  adminKubeconfig,
  type ControlPlanePlan,
  hostDirectory,
  type KubeadmSettings,
  waitForKubeadmLines,
  type PlannedHost,
  quorumOf,
} from "../layout/index.ts";
import { healthChange, type HostFindings, type Operation, healthOf } from "../members/index.ts";
import { factsOf, stepsOf } from "../steps/index.ts";
import { generatedRemovals, removalScript } from "./replace-members.ts";
import { indent, lines, list, prelude, type Problem, problemAt, putFile, shellQuote } from "../../util/index.ts";

/** Reasons why a host cannot be replaced as requested. */
export function replaceProblems(plan: ControlPlanePlan, name: string): Problem[] {
  const key = "quorum:controlPlane.hosts";
  const names = machinesOf(plan).map((host) => host.name);
  const host = machinesOf(plan).find((each) => each.name === name);
  if (host === undefined)
    return [problemAt(key, { rule: `has no "${name}", but it must be ${list(names, "or")}`, fix: "use one of them" })];
  const others = plan.members.filter((member) => member !== name);
  if (plan.members.includes(name) && others.length === 0) {
    return [
      problemAt(`${key}.${name}`, {
        value: "the only host with etcd",
        rule: "a replacement needs the data of another member",
        fix: "run `npx quorum control-plane recover` with a snapshot, or without one see docs/clusters/recovery.md#loss-of-the-only-server; if the new machine has its disk, see docs/guides/server-upkeep.md#another-address-or-size",
      }),
    ];
  }
  if (plan.first.name === name) {
    const serving = plan.hosts.filter(({ role }) => role === "control-plane").map((each) => each.name);
    const extra = serving.filter((each) => each !== name);
    if (extra.length === 0) {
      return [
        problemAt(`${key}.${name}`, {
          value: "the only control-plane host",
          rule: "a new machine needs the CAs of another control-plane host to join",
          fix: "run `npx quorum control-plane recover` with a backup",
        }),
      ];
    }
    return [
      problemAt("quorum:controlPlane.firstHost", {
        value: `"${name}"`,
        rule: "other hosts join through the first host, so it must be running",
        fix: `set it to ${list(extra, "or")}`,
      }),
    ];
  }
  return [];
}

/**
 * Removes a dead host from etcd and from the cluster, so that a new machine with its name can join by `up`. The plan's
 * first host that is up runs the steps; new hosts join through it from then on, regardless of which host bootstrapped the cluster.
 */
export function replaceOperation(settings: KubeadmSettings, plan: ControlPlanePlan, host: PlannedHost): Operation {
  const { first } = plan;
  const votes = (name?: string) =>
    plan.etcd.filter((item) => item.cluster === "main" && (name === undefined || item.host === name)).length;
  const member = votes(host.name) > 0;
  const voters = votes();
  const before = healthOf(voters, voters - votes(host.name));
  const after = member ? healthOf(before.alive, before.alive) : before;
  return {
    title: `${host.name} is replaced by a new machine at ${host.address}`,
    standing: before,
    undoes: stepsOf(plan, [host.name]),
    notes: [
      ...(member
        ? [
            `Then ${host.name} joins, first as a learner, which does not vote, then as a voter: ${voters} of ${voters}, ${voters - quorumOf(voters)} can fail.`,
          ]
        : []),
      `Its old machine must not start again with its disks.`,
    ],
    steps: [
      {
        host: first.name,
        what: "becomes the host that others join through, if it is not yet",
        script: leadScript(settings, plan),
      },
      ...generatedRemovals(plan, host, before, after),
      ...(member && plan.etcdMode === "stacked"
        ? [
            {
              host: first.name,
              what: `removes the lost member ${host.name} from etcd`,
              script: removalScript(
                plan,
                first,
                plan.etcd.filter((item) => item.cluster === "main" && item.host === host.name),
              ),
              standing: healthChange(before, after),
            },
          ]
        : []),
      ...(host.role === "etcd"
        ? []
        : [
            {
              host: first.name,
              what: `deletes the node ${host.name}`,
              script: lines(
                prelude,
                // This host's records of the old node would make `up` skip the labels, taints and certificate of the
                // new one.
                `rm -f /var/lib/quorum/steps/*-${host.name}-node.sha256`,
                `kubectl --kubeconfig ${adminKubeconfig} delete node ${host.name} --ignore-not-found --timeout=60s >&2`,
              ),
            },
          ]),
    ],
  };
}

/**
 * Whether an earlier run has already allowed the new machine to join, so that only `up` has to continue: removing it
 * again would stop a member that kubeadm is adding, or delete a node whose kubelet does not register twice. For a
 * member that has joined completely, its etcd shows whether it is up.
 */
export function isJoining({ clusterName }: ControlPlanePlan, { role }: PlannedHost, found: HostFindings): boolean {
  if (found.unreachable !== undefined || found.cluster !== clusterName) return false;
  return found.joined === "begun" || (found.joined === "whole" && role === "worker");
}

/** Every machine of a plan, Kubernetes node or not. */
export function machinesOf({ hosts, etcdHosts }: ControlPlanePlan): PlannedHost[] {
  return [...hosts, ...etcdHosts];
}

/** Makes a member that joined the reference for later steps, instead of the host that bootstrapped the cluster. */
export function leadScript(settings: KubeadmSettings, plan: ControlPlanePlan): string {
  return lines(
    prelude,
    waitForKubeadmLines(plan.first),
    putFile(`${hostDirectory}/facts`, "644", factsOf(settings, plan)),
    `if [ ! -e ${hostDirectory}/init.done ]; then`,
    indent(
      lines(
        `[ -e ${hostDirectory}/join.done ] || fail "${plan.first.name} has not joined the cluster, but firstHost must be a host that has; set it to one"`,
        `cp ${hostDirectory}/member.yaml ${hostDirectory}/init.yaml`,
        `cp ${hostDirectory}/member.yaml.applied ${hostDirectory}/init.applied`,
        `cp ${hostDirectory}/facts ${hostDirectory}/facts.applied`,
        `: > ${hostDirectory}/init.started`,
        `: > ${hostDirectory}/init.done`,
      ),
    ),
    `fi`,
  );
}

/** Prints `missing INDEX` for each of these directories that a host lacks. Another machine would lack all of them, so that is refused. */
export function missingDirectoriesScript({ name, address }: PlannedHost, paths: readonly string[]): string {
  return lines(
    prelude,
    // A new machine may get `ip` only with its packages.
    `! command -v ip >/dev/null || [ -n "$(ip -o -4 address show to ${address})" ] || fail "quorum:controlPlane.hosts.${name}.address is ${address}, but no interface of that machine has it; correct address or sshAddress"`,
    ...paths.map((path, index) => `[ -e ${shellQuote(path)} ] || echo missing ${index}`),
  );
}
