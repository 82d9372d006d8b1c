import {
  type ControlPlanePlan,
  criSocket,
  type EtcdMember,
  hostDirectory,
  type KubeadmSettings,
  manifests,
  type PlannedHost,
  type StepContext,
} from "../layout/index.ts";
import { etcdManifest } from "./etcd-manifest.ts";
import { certificateDocuments, toYaml } from "../hardening/index.ts";
import { certificatesConfig, memberFunctions, membersDirectory } from "./member-functions.ts";
import { indent, lines, putFile, shellQuote, shellText, withoutKeys } from "../../util/index.ts";

/** The members on a host that kubeadm does not create. */
export function generatedMembers(plan: ControlPlanePlan, host: string): EtcdMember[] {
  return plan.etcd.filter((member) => member.host === host && member.madeBy === "quorum");
}

/** Whether kubeadm cannot configure etcd on this host alone: its members, or its API server's connections to those of other hosts. */
export function needsOwnEtcdSetup(plan: ControlPlanePlan, host: PlannedHost): boolean {
  return plan.etcdMode === "external" ? host.role !== "worker" : generatedMembers(plan, host.name).length > 0;
}

/** Lines for the start of a step that has `etcdStepLines`: only files and function definitions. */
export function etcdDefinitions(context: StepContext, host: PlannedHost): string[] {
  const { settings, plan, mirror } = context;
  if (!needsOwnEtcdSetup(plan, host)) return [];
  return [
    putFile(certificatesConfig, "600", toYaml(certificateDocuments(settings, plan, mirror, host))),
    ...generatedMembers(plan, host.name).map((member) =>
      putFile(`${membersDirectory}/${member.pod}.yaml`, "600", etcdManifest(settings, member)),
    ),
    ...memberFunctions(host),
  ];
}

/**
 * Lines for the etcd members of a host that kubeadm does not create; none if it creates all. They start the members,
 * one at a time, or apply changed settings to them. The host needs a running kubelet that reads its static pods.
 *
 * The first member of a cluster bootstraps it. Each later one is added as a learner, which has no vote, starts, catches
 * up, and is promoted: a member without data never counts towards the quorum. Each step checks the present state, so
 * that an interrupted run can be resumed.
 *
 * @param phase `first`: before there is an API server. A kubelet that has not connected to its API server yet stops no
 *   pod, so no member can be changed: that is left to the `last` phase, which expects the members to run
 * @param started a shell word: yes if the cluster exists already, so that no member of this host may bootstrap one; no
 *   before
 */
export function etcdStepLines(
  { plan }: StepContext,
  host: PlannedHost,
  started: string,
  phase: "first" | "last" | "both" = "both",
): string[] {
  if (!needsOwnEtcdSetup(plan, host)) return [];
  const members = generatedMembers(plan, host.name);
  return [
    `begun=${started}`,
    ...etcdCertificateLines(plan, host),
    ...(members.length === 0 ? [] : [`restore_pods`]),
    ...members.flatMap((member) => [
      ...(phase === "last" ? [] : [`etcd_member ${memberArguments(plan, member).map(shellWord).join(" ")}`]),
      ...(phase === "first" ? [] : [`etcd_change ${member.pod} ${member.ports.client} ${stateOf(plan, member)}`]),
    ]),
  ];
}

/** A single member of events that has lost its data bootstraps an empty cluster: nothing else is lost, and API servers wait for it. */
function stateOf({ etcd }: ControlPlanePlan, { cluster }: EtcdMember): "new" | "existing" {
  return cluster === "events" && etcd.filter((item) => item.cluster === "events").length === 1 ? "new" : "existing";
}

function shellWord(word: string): string {
  return word === "" ? "''" : shellQuote(word);
}

function memberArguments(plan: ControlPlanePlan, member: EtcdMember): string[] {
  const cluster = plan.etcd.filter((item) => item.cluster === member.cluster);
  const others = cluster.filter((item) => item !== member).map(({ clientUrl }) => clientUrl);
  // A second cluster of events would only lose events, and it can be added to a running cluster.
  const begins = member.cluster === "events" ? "always" : "begins";
  const how = bootstrapMember(plan, member.cluster)?.name === member.name ? begins : "joins";
  return [member.pod, member.name, member.peerUrl, String(member.ports.client), how, others.join(" ")];
}

/** The member that bootstraps its cluster: on the host that bootstraps everything, if it has a member, else the first by name. */
function bootstrapMember({ etcd, first }: ControlPlanePlan, cluster: EtcdMember["cluster"]): EtcdMember | undefined {
  const members = etcd.filter((item) => item.cluster === cluster);
  return members.find(({ host }) => host === first.name) ?? members[0];
}

/**
 * Lines that generate a host's etcd certificates with the existing etcd CA: those of its members, and on a control-plane host
 * the client certificate of its API server. If one half of a pair is missing, as after a kill, both are generated again.
 */
export function etcdCertificateLines(plan: ControlPlanePlan, host: PlannedHost): string[] {
  if (!needsOwnEtcdSetup(plan, host)) return [];
  const hasMembers = plan.etcd.some((member) => member.host === host.name);
  const leaves = [
    ...(hasMembers ? ["server", "peer", "healthcheck-client"].map((name) => [`etcd-${name}`, `etcd/${name}`]) : []),
    ...(host.role === "control-plane" ? [["apiserver-etcd-client", "apiserver-etcd-client"]] : []),
  ];
  return [
    shellText("hosts/etcd-leaf.sh", { config: certificatesConfig }),
    ...leaves.map((names) => `leaf ${names.join(" ")}`),
  ];
}

/** Makes a kubelet run only static pods; Kubernetes nodes do not have it. */
export const standaloneUnit = "/etc/systemd/system/kubelet.service.d/20-quorum-etcd.conf";

/**
 * Lines that run a standalone kubelet with a host's static pods: it is not part of a cluster and has no API server.
 * Dedicated etcd hosts run their members this way.
 *
 * @see https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/setup-ha-etcd-with-kubeadm/
 */
export function standaloneKubeletLines(settings: KubeadmSettings, host: PlannedHost): string[] {
  const config = `${hostDirectory}/kubelet-standalone.yaml`;
  // There is no API server to sign a certificate.
  const fields = withoutKeys({ ...settings.kubelet, ...host.kubelet }, "serverTLSBootstrap");
  const document = {
    cgroupDriver: "systemd",
    ...fields,
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    staticPodPath: manifests,
    containerRuntimeEndpoint: criSocket,
    // It needs no clients, so it listens only on loopback.
    address: "127.0.0.1",
    authentication: { anonymous: { enabled: false }, webhook: { enabled: false } },
    authorization: { mode: "AlwaysAllow" },
  };
  return [
    `was=$(cat ${config} ${standaloneUnit} 2>/dev/null | cksum)`,
    `mkdir -p ${manifests}`,
    putFile(config, "600", toYaml([document])),
    `put ${standaloneUnit} 644 <<QUORUM_UNIT`,
    `# This host runs etcd alone, so its kubelet belongs to no cluster.`,
    `[Service]`,
    `ExecStart=`,
    `ExecStart=$(command -v kubelet) --config=${config} --hostname-override=${host.name}`,
    `Restart=always`,
    `QUORUM_UNIT`,
    `if [ "$was" != "$(cat ${config} ${standaloneUnit} | cksum)" ] || ! systemctl is-active --quiet kubelet; then`,
    indent(
      lines(
        `systemctl daemon-reload`,
        `systemctl restart kubelet || fail "the kubelet of ${host.name} could not be started; check its log on ${host.address}"`,
      ),
    ),
    `fi`,
  ];
}
