import type { PlannedHost } from "../layout/index.ts";
import { healthChange, hostStep, type Operation, type OperationStep, healthOf, unchanged } from "../members/index.ts";
import { mainOf, RecoverAllScripts } from "./recover-all-scripts.ts";
import { notesOf, runningOf, shownSource, stopSteps } from "./recover-notes.ts";
import { copyOf, membersOf, type Recovery } from "./recovery.ts";

/** For members that kubeadm does not create: restores each from the same file, as one new cluster. */
export function allMembers(recovery: Recovery): Operation {
  const { context, findings, source } = recovery;
  const { plan } = context;
  const scripts = new RecoverAllScripts(recovery);
  const isHolder = ({ name }: PlannedHost) => plan.members.includes(name);
  // The etcd of events has its own data, which are not changed.
  const hosts = [...plan.etcdHosts.filter(isHolder), ...plan.hosts.filter(({ role }) => role === "control-plane")];
  const holders = hosts.filter(isHolder);
  const voters = mainOf(plan).length;
  const before = healthOf(voters, runningOf(membersOf(findings, plan.members)));
  const stopped = healthOf(voters, 0);
  const whole = healthOf(voters, voters);
  const to = copyOf(recovery);
  const fileOf = (host: PlannedHost): OperationStep["file"] => {
    if (source === undefined || (source.kind === "survivor" && source.host === host.name)) return undefined;
    return source.kind === "survivor"
      ? { from: { host: source.host, path: to }, to }
      : { from: { file: source.file }, to };
  };
  const started = (count: number) => {
    const names = hosts.slice(0, count).map(({ name }) => name);
    return healthOf(voters, mainOf(plan).filter(({ host }) => names.includes(host)).length);
  };
  return {
    title: `cluster ${plan.clusterName} is restored from ${shownSource(recovery)}`,
    standing: before,
    notes: notesOf(recovery, membersOf(findings, plan.members), []),
    steps: [
      hostStep(plan.first, "records the start of the recovery", scripts.note(), unchanged(before)),
      ...stopSteps(hosts, before, stopped, (host) => scripts.stopAll(host)),
      ...(source?.kind === "survivor"
        ? [
            hostStep(
              { name: source.host },
              "copies the data of its member",
              scripts.copy(source.host),
              unchanged(stopped),
            ),
          ]
        : []),
      ...(source === undefined
        ? []
        : holders.map((host) => ({
            ...hostStep(
              host,
              "restores the data of its members with revisions raised by 1,000,000,000; the old data is moved away",
              scripts.restoreAll(host, source.kind === "snapshot" && source.summed),
              unchanged(stopped),
            ),
            file: fileOf(host),
          }))),
      ...hosts.map((host, index) =>
        hostStep(
          host,
          "starts what was stopped",
          scripts.startAll(host),
          healthChange(started(index), started(index + 1)),
        ),
      ),
      ...holders
        .slice(0, 1)
        .map((host) => hostStep(host, "waits until every member is healthy", scripts.members(), unchanged(whole))),
      hostStep(plan.first, "waits until every API server is ready", scripts.served(), unchanged(whole)),
    ],
  };
}
