import type { PlannedHost } from "../layout/index.ts";
import { healthChange, type HostFindings, type OperationStep, type EtcdHealth } from "../members/index.ts";
import type { Recovery } from "./recovery.ts";
import { list } from "../../util/index.ts";

/** Members that run, with a quorum or without. */
export function runningOf(members: readonly HostFindings[]): number {
  return members.filter(({ etcd }) => etcd === "answers" || etcd === "alone").length;
}

export function shownSource({ source, findings, context }: Recovery): string {
  if (source === undefined) {
    const started = findings.find(({ host }) => host === context.plan.first.name)?.recovery;
    return `${started?.source ?? "its data"}, which is already restored`;
  }
  if (source.kind === "snapshot") return source.shown;
  return `the data of ${source.host}${source.revision === undefined ? "" : `, revision ${source.revision}`}`;
}

/** What an operator must know before starting a recovery. */
export function notesOf(
  { source, context }: Recovery,
  members: readonly HostFindings[],
  others: readonly PlannedHost[],
): string[] {
  const { plan } = context;
  const state = members.map(({ host, unreachable, etcd, data, revision }) => {
    if (unreachable !== undefined) return `${host}: treated as permanently lost (${unreachable.split(";")[0] ?? ""})`;
    const has = {
      sound: `data intact${revision === undefined ? "" : `, revision ${revision}`}`,
      broken: "data corrupt",
      none: "no data",
    }[data];
    const runs = {
      answers: "etcd has a quorum",
      alone: "etcd runs without a quorum",
      anew: "etcd has lost its data and started an empty cluster",
      off: "etcd does not run",
    }[etcd];
    return `${host}: ${runs}, ${has}`;
  });
  const lost =
    source === undefined
      ? []
      : [
          source.kind === "survivor"
            ? plan.members.length === 1
              ? `Lost: the last writes, if they are in no readable file.`
              : `Lost: the last acknowledged writes that had not been replicated to ${source.host}.`
            : `Lost: every write after ${source.shown}.`,
        ];
  const unreachableHosts = members.filter(({ unreachable }) => unreachable !== undefined).map(({ host }) => host);
  const back =
    unreachableHosts.length === 0
      ? []
      : [
          `The old machines of ${list(unreachableHosts)} must never start again with their disks: they would form a second cluster of this name.`,
        ];
  const bare =
    source?.kind === "snapshot" && source.kept === undefined && members.every(({ authorities }) => !authorities)
      ? [
          "Neither the snapshot nor any host has the CAs: new ones are created, so existing workers, kubeconfigs and ServiceAccount tokens are rejected. An archive of EtcdBackup contains the CAs.",
        ]
      : [];
  const names = plan.etcdMode === "stacked" ? plan.members.filter((name) => name !== plan.first.name) : [];
  const after =
    names.length === 0
      ? []
      : [
          `${list(names)} ${names.length === 1 ? "rejoins" : "rejoin"} afterwards, one at a time, as ${others.length === names.length ? "new machines" : "new machines, if they exist"}.`,
        ];
  return [
    ...state,
    ...lost,
    ...bare,
    ...back,
    "During the recovery all API servers are down; pods keep running.",
    ...after,
  ];
}

/** One stop for each host; the first one already loses the quorum. */
export function stopSteps(
  hosts: readonly PlannedHost[],
  before: EtcdHealth,
  stopped: EtcdHealth,
  script: (host: PlannedHost) => string,
): OperationStep[] {
  return hosts.map((host, index) => ({
    host: host.name,
    what: "stops etcd and its clients, so that there are no more writes",
    script: script(host),
    standing: healthChange(index === 0 ? before : stopped, stopped),
  }));
}
