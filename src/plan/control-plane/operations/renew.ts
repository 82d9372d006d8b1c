import {
  adminKubeconfig,
  apiPort,
  type ControlPlanePlan,
  hostDirectory,
  type KubeadmSettings,
  nodeSeconds,
  waitForKubeadmLines,
  pki,
  type PlannedHost,
  rereadKubeconfig,
} from "../layout/index.ts";
import { balancerRestartLines } from "../balancer/index.ts";
import { memberRestartLines, renewEtcdCertificates, renewEtcdHostScript, restartLines } from "./external-renew.ts";
import { configOf, kubeconfigStep } from "../steps/index.ts";
import { asksForServing, servingLines } from "../hardening/index.ts";
import {
  etcdClientPort,
  etcdFunctions,
  generatedMembers,
  memberFunctions,
  type Operation,
  responseTries,
  restarting,
  secondSetLines,
  servingCertificateLines,
  healthOf,
  unchanged,
} from "../members/index.ts";
import { indent, lines, prelude, shellText } from "../../util/index.ts";

/**
 * Renews every certificate of the control plane, one host at a time, and restarts the processes that read them only
 * when they start. It needs no API server, so it also repairs a cluster whose certificates have expired.
 */
export function renewOperation(
  plan: ControlPlanePlan,
  settings: Pick<KubeadmSettings, "kubelet"> = { kubelet: {} },
): Operation {
  const members = plan.hosts.filter(({ role }) => role === "control-plane");
  const holders = [...plan.etcdHosts, ...members].filter(({ name }) => plan.members.includes(name));
  const voters = plan.etcd.filter(({ cluster }) => cluster === "main").length;
  const whole = healthOf(voters, voters);
  const restartsMembers = ({ name }: PlannedHost): boolean => generatedMembers(plan, name).length > 0;
  return {
    standing: whole,
    title: `new certificates for the control plane of ${plan.clusterName}, one host at a time`,
    undoes: [kubeconfigStep],
    steps: [
      ...(voters === 1 ? [] : holders).map((host) => ({
        host: host.name,
        what: "renews etcd's certificates if they have expired, as members reject each other otherwise",
        script: expiredScript(plan, host),
        standing: unchanged(whole),
      })),
      ...plan.etcdHosts.map((host) => ({
        host: host.name,
        what: "renews etcd's certificates; restarts its members, one at a time",
        script: renewEtcdHostScript(plan, host),
        standing: plan.members.includes(host.name) ? restarting(whole) : unchanged(whole),
      })),
      ...members.map((host) => ({
        host: host.name,
        what: `renews certificates and kubeconfigs; restarts ${restartsMembers(host) ? "etcd, " : ""}API server, controller manager and scheduler, one at a time`,
        script: renewScript(plan, host),
        standing: restartsMembers(host) && plan.members.includes(host.name) ? restarting(whole) : unchanged(whole),
      })),
      ...plan.hosts
        .filter((host) => asksForServing(settings, host))
        .map((host) => ({
          host: plan.first.name,
          what: `approves the certificate requests of the kubelet of ${host.name}`,
          script: lines(prelude, `export KUBECONFIG=${adminKubeconfig}`, ...servingLines(host)),
        })),
      {
        host: plan.first.name,
        what: "removes the old administrator's kubeconfig, so that the stack reads the new one",
        script: lines(prelude, ...rereadKubeconfig),
      },
    ],
  };
}

const isStacked = ({ etcdMode }: ControlPlanePlan) => etcdMode === "stacked";

/** The start of both passes: defines how to restart a static pod, and restores what an interrupted run has moved away. */
const podRestarts = ({ name, address }: PlannedHost) =>
  lines(
    shellText("hosts/container-tasks.sh"),
    shellText("hosts/pod-restarts.sh", { host: name, address, held: `${hostDirectory}/held`, nodeSeconds }),
  );

const renewLine = (host: PlannedHost, config: string) =>
  `kubeadm certs renew all --config ${config} >&2 || fail "kubeadm could not renew the certificates of ${host.name}; its output is above"`;

/** Members reject each other's expired certificates, so a single member with new ones has no quorum. */
function expiredScript(plan: ControlPlanePlan, host: PlannedHost): string {
  return lines(
    prelude,
    waitForKubeadmLines(host),
    podRestarts(host),
    ...(isStacked(plan) ? [] : memberFunctions(host)),
    `if ! openssl x509 -checkend 60 -noout -in ${pki}/etcd/peer.crt >/dev/null 2>&1 || ! openssl x509 -checkend 60 -noout -in ${pki}/etcd/server.crt >/dev/null 2>&1; then`,
    // A kubelet with an expired certificate does not start after a reboot, and so starts no pod.
    ...(plan.hosts.includes(host) ? [indent(lines(...kubeletCredentialLines(host, configOf(plan, host))))] : []),
    ...(isStacked(plan)
      ? [`  ${renewLine(host, configOf(plan, host))}`, `  restart etcd ${etcdClientPort}`]
      : [indent(lines(...renewEtcdCertificates(plan, host), ...restartLines(plan, host)))]),
    `fi`,
  );
}

function renewScript(plan: ControlPlanePlan, host: PlannedHost): string {
  const config = configOf(plan, host);
  return lines(
    prelude,
    waitForKubeadmLines(host),
    etcdFunctions,
    podRestarts(host),
    renewLine(host, config),
    // Renewal keeps a certificate's names, even wrong ones, so the API server's certificate is regenerated from the
    // configuration.
    ...servingCertificateLines(config),
    ...kubeletCredentialLines(host, config),
    ...(isStacked(plan)
      ? [
          `well() { answers https://127.0.0.1:${etcdClientPort}; }`,
          // etcd reads its certificates for each new connection.
          `wait_for ${responseTries} well || restart etcd ${etcdClientPort}`,
          `wait_for ${nodeSeconds} well || fail "etcd of ${host.name} is not healthy with its new certificates; check its log on ${host.address}"`,
        ]
      : renewEtcdCertificates(plan, host)),
    ...memberRestartLines(plan, host),
    `restart kube-apiserver ${apiPort}`,
    `ready() { kubectl --kubeconfig ${adminKubeconfig} --server https://${host.address}:${apiPort} get --raw /readyz >/dev/null 2>&1; }`,
    `wait_for ${nodeSeconds} ready || fail "the API server of ${host.name} is not ready with its new certificate; check its log on ${host.address}"`,
    `restart kube-controller-manager 10257`,
    `restart kube-scheduler 10259`,
    ...secondSetLines(plan, host, true),
    ...balancerRestartLines(plan, host),
    ...(plan.etcd.some(({ host: holder, cluster }) => holder === host.name && cluster === "main") ? [`standing`] : []),
  );
}

/** Lines that create a client certificate for a kubelet whose own has expired, or will within a day. */
export function kubeletCredentialLines({ name: host }: PlannedHost, config: string): string[] {
  return shellText("hosts/kubelet-credentials.sh", { host, config, seconds: 86_400, restart: "restart" }).split("\n");
}
