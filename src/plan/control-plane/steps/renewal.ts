import { apiPort, type ControlPlanePlan, hostDirectory, type PlannedHost, type StepContext } from "../layout/index.ts";
import { certificatesConfig, hasOwnEvents, healthPath, needsOwnEtcdSetup } from "../members/index.ts";
import { watchUnitLines } from "./host-services.ts";
import { indent, lines, prelude, putFile, shellText } from "../../util/index.ts";

const script = `${hostDirectory}/renew.sh`;

/** The file with kubeadm's configuration on a control-plane host. */
export const configOf = (plan: ControlPlanePlan, host: PlannedHost): string =>
  `${hostDirectory}/${host.name === plan.first.name ? "init" : "member"}.yaml`;

/** Lines that make a host renew its own certificates from now on. A worker has only those of its kubelet, which rotates them. */
export function renewalLines({ settings, plan }: StepContext, host: PlannedHost): string[] {
  if (settings.local || host.role === "worker") return [];
  return [
    putFile(script, "700", renewalScript(plan, host)),
    // Earlier releases recorded admin.conf as the output of a step, and each deployment reads those records.
    "grep -ls client-key-data /var/lib/quorum/steps/control-plane-kubeconfig.stdout | xargs rm -f",
    // A host without systemd still works.
    "(",
    ...watchUnitLines("quorum-renew", "Renews the certificates of the control plane", script),
    `) || echo "warning: ${host.name} does not renew its certificates; have 'sh ${script} watch' run from boot on" >&2`,
  ];
}

export function renewalScript(plan: ControlPlanePlan, host: PlannedHost): string {
  const values = { host: host.name, config: needsOwnEtcdSetup(plan, host) ? certificatesConfig : configOf(plan, host) };
  const ports = plan.apiServers.filter((server) => server.host === host.name).map(({ ports: { api } }) => api);
  // At boot, the kubelet waits for this script.
  const kubelet = shellText("hosts/kubelet-credentials.sh", { ...values, seconds: 60, restart: "restart --no-block" });
  return lines(
    prelude,
    shellText("hosts/container-tasks.sh"),
    shellText("hosts/renewal.sh", {
      ...values,
      hostFolder: hostDirectory,
      ports: ports.join(" ") || apiPort,
      readyPath: healthPath("/readyz", hasOwnEvents(plan)),
      kubeletCredentials: indent(kubelet),
    }),
  );
}
