import type { ControlPlanePlan } from "../layout/index.ts";
import {
  healthChange,
  etcdFunctions,
  hostStep,
  type Operation,
  type OperationStep,
  recoveries,
  type EtcdHealth,
  healthOf,
  unchanged,
} from "../members/index.ts";
import { kubeconfigStep, nodeScript, stepsOf } from "../steps/index.ts";
import { allMembers } from "./recover-all.ts";
import { notesOf, runningOf, shownSource, stopSteps } from "./recover-notes.ts";
import { RecoveryScripts } from "./recover-scripts.ts";
import { copyOf, membersOf, type Recovery } from "./recovery.ts";
import { machinesOf } from "./replace.ts";
import { lines, prelude } from "../../util/index.ts";

/**
 * Recovers a cluster that has lost its quorum: the remaining control plane is stopped, one file is restored on the
 * first host with revisions far above any that a watcher has seen, and that host starts as a cluster of one member. The
 * others join as new machines, by `up`. Old data are moved away and never deleted.
 */
export function recoverOperation(recovery: Recovery): Operation {
  const { context, source } = recovery;
  const operation = context.plan.etcdMode === "stacked" ? fromOneMember(recovery) : allMembers(recovery);
  return { ...operation, undoes: undoneSteps(context.plan), rewinds: source?.kind !== "survivor" };
}

function fromOneMember(recovery: Recovery): Operation {
  const { context, findings, source } = recovery;
  const { plan } = context;
  const { first } = plan;
  const members = membersOf(findings, plan.members);
  const entered = (name: string) =>
    findings.some(({ host, unreachable }) => host === name && unreachable === undefined);
  const others = plan.hosts.filter(
    ({ name, role }) => role === "control-plane" && name !== first.name && entered(name),
  );
  const scripts = new RecoveryScripts(recovery);
  const restored = source === undefined;
  const before = restored ? healthOf(1, 1) : healthOf(members.length, runningOf(members));
  const stopped = restored ? before : healthOf(members.length, 0);
  const alone = healthOf(1, 1);
  return {
    title: `cluster ${plan.clusterName} is restored from ${shownSource(recovery)}`,
    standing: before,
    notes: notesOf(recovery, members, others),
    steps: [
      hostStep(first, "checks the machine and records the start of the recovery", scripts.begin(), unchanged(before)),
      ...stopSteps([first, ...others], before, stopped, (host) => scripts.stop(host)),
      ...dataSteps(recovery, scripts, stopped),
      hostStep(
        first,
        "starts etcd with one member, then API server, scheduler and controller manager",
        scripts.start(),
        healthChange(restored ? before : healthOf(1, 0), alone, healthOf(1, 0)),
      ),
      ...others.map((host) =>
        hostStep(
          host,
          "moves its old data and credentials away, to join as a new machine",
          scripts.setAside(host),
          unchanged(alone),
        ),
      ),
      ...(plan.members.length === 1
        ? []
        : [
            hostStep(
              first,
              "removes the other control-plane hosts from the cluster until they rejoin",
              scripts.forget(),
              unchanged(alone),
            ),
          ]),
      hostStep(first, "labels, taints and kubelet certificate", nodeScript(context, first), unchanged(alone)),
      hostStep(first, "records the end of the recovery", scripts.end(), unchanged(alone)),
    ],
  };
}

/** Every step of `up`: the objects are from an earlier time, and the other hosts join as new machines. */
export function undoneSteps(plan: ControlPlanePlan): string[] {
  return [
    kubeconfigStep,
    ...stepsOf(
      plan,
      machinesOf(plan).map(({ name }) => name),
    ),
  ];
}

/** Steps that copy the file to the first host, and restore it there. */
function dataSteps(recovery: Recovery, scripts: RecoveryScripts, stopped: EtcdHealth): OperationStep[] {
  const { context, source } = recovery;
  const { first } = context.plan;
  if (source === undefined) return [];
  const to = copyOf(recovery);
  const restore = (summed: boolean, file?: OperationStep["file"]): OperationStep => ({
    host: first.name,
    what: "restores the data with revisions raised by 1,000,000,000; the old data is moved away",
    script: scripts.restore(summed),
    file,
    standing: healthChange(stopped, healthOf(1, 0)),
  });
  if (source.kind === "survivor") {
    const copy: OperationStep = {
      host: source.host,
      what: "copies the data of its member",
      script: scripts.copy(source.host),
      standing: unchanged(stopped),
    };
    return [
      copy,
      restore(false, source.host === first.name ? undefined : { from: { host: source.host, path: to }, to }),
    ];
  }
  return [
    ...(source.kept === undefined
      ? []
      : [
          {
            host: first.name,
            what: "restores missing CAs, keys and encryption configuration",
            script: scripts.putBack(),
            file: { from: { file: source.kept }, to: scripts.keptFile },
            standing: unchanged(stopped),
          },
        ]),
    restore(source.summed, { from: { file: source.file }, to }),
  ];
}

/** Completes the recovery after the other hosts have joined. */
export function joinedOperation(plan: ControlPlanePlan): Operation {
  // With dedicated etcd hosts, the first host has no access to etcd.
  const asks = plan.members.includes(plan.first.name);
  const script = lines(prelude, etcdFunctions, `rm -f ${recoveries}/joining`, ...(asks ? ["standing"] : []));
  return {
    title: "the recovery is complete",
    steps: [{ host: plan.first.name, what: "records that all hosts have joined", script }],
  };
}
