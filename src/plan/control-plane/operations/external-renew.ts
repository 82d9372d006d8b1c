import { type ControlPlanePlan, nodeSeconds, waitForKubeadmLines, pki, type PlannedHost } from "../layout/index.ts";
import {
  etcdCertificateLines,
  generatedMembers,
  needsOwnEtcdSetup,
  memberFunctions,
  spareLine,
} from "../members/index.ts";
import { lines, prelude } from "../../util/index.ts";

/**
 * Lines that renew a host's etcd certificates where kubeadm does not, as it is configured with an external etcd. The
 * old ones are moved away first: missing certificates are generated, also by a run that resumes an interrupted one.
 */
export function renewEtcdCertificates(plan: ControlPlanePlan, host: PlannedHost): string[] {
  if (plan.etcdMode === "stacked" || !needsOwnEtcdSetup(plan, host)) return [];
  const pairs = ["etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client"];
  return [
    `for pair in ${pairs.join(" ")}; do`,
    `  for file in crt key; do [ ! -e ${pki}/$pair.$file ] || mv -f ${pki}/$pair.$file ${pki}/$pair.$file.old; done`,
    `done`,
    ...etcdCertificateLines(plan, host),
  ];
}

/** Lines that restart a host's members that kubeadm does not manage, one at a time, each once the others are healthy. */
export function memberRestartLines(plan: ControlPlanePlan, host: PlannedHost): string[] {
  const members = generatedMembers(plan, host.name);
  if (members.length === 0) return [];
  return [
    ...memberFunctions(host),
    `restore_pods`,
    ...members.flatMap(({ pod, ports: { client } }) => [
      spareLine(`${pod} of ${host.name}`, `https://127.0.0.1:${client}`),
      `restart_pod ${pod} ${client}`,
      `wait_for ${nodeSeconds} etcd_well ${client} || fail "${pod} of ${host.name} is not healthy after its restart; check its log on ${host.address}"`,
    ]),
  ];
}

/**
 * The same without waiting for the other members: with expired certificates none of them can connect. The functions of
 * `memberFunctions` must be defined.
 */
export function restartLines(plan: ControlPlanePlan, host: PlannedHost): string[] {
  const members = generatedMembers(plan, host.name);
  return [`restore_pods`, ...members.map(({ pod, ports: { client } }) => `restart_pod ${pod} ${client}`)];
}

export function renewEtcdHostScript(plan: ControlPlanePlan, host: PlannedHost): string {
  const counts = plan.etcd.some((member) => member.host === host.name && member.cluster === "main");
  return lines(
    prelude,
    waitForKubeadmLines(host),
    ...renewEtcdCertificates(plan, host),
    ...memberRestartLines(plan, host),
    ...(counts ? [`standing`] : []),
  );
}
