import { lines, putFile } from "../../util/index.ts";
import { adminKubeconfig, type ControlPlanePlan, hostDirectory, type KubeadmSettings } from "../layout/index.ts";
import type { Flag } from "./hardening.ts";

/**
 * Longer deadlines for the only controller manager or scheduler. By default it exits after 10 s without an answer of the API server,
 * although no other could take over. A restarted instance waits for the old Lease to end, which is why the Lease is not longer still.
 *
 * @param flags its other flags. It rejects deadlines that contradict each other, so one of the user's replaces both.
 */
export function withLongLease(flags: readonly Flag[], { apiServers }: ControlPlanePlan): readonly Flag[] {
  const long: Flag[] = [
    { name: "leader-elect-lease-duration", value: "60s" },
    { name: "leader-elect-renew-deadline", value: "55s" },
  ];
  const isSet = flags.some(({ name }) => long.some((flag) => flag.name === name));
  return apiServers.length > 1 || isSet ? flags : [...flags, ...long];
}

const script = `${hostDirectory}/release-leases.sh`;
const unit = "quorum-release-leases.service";

/**
 * Lines that make the only control-plane host delete both Leases at boot. Otherwise no Service would get the new addresses of its pods
 * until the Lease of the last boot has ended. An instance that already leads creates its Lease again.
 */
export function releaseLeasesLines({ local }: KubeadmSettings, { apiServers }: ControlPlanePlan): string[] {
  if (apiServers.length > 1) return [`rm -f ${script}`];
  const release = `kubectl --kubeconfig ${adminKubeconfig} --request-timeout 10s -n kube-system delete lease kube-controller-manager kube-scheduler --ignore-not-found --wait=false`;
  const text = lines("#!/bin/sh", `for _ in $(seq 150); do [ -e "$0" ] || break; ! ${release} || break; sleep 2; done`);
  // A local host runs the script from its own boot script.
  if (local) return [putFile(script, "755", text)];
  const service = lines(
    ...["[Unit]", "Description=Deletes the Leases of the last boot", `ConditionPathExists=${script}`],
    ...["[Service]", "Environment=HOME=/root", `ExecStart=${script}`],
    ...["[Install]", "WantedBy=multi-user.target"],
  );
  return [
    putFile(script, "755", text),
    putFile(`/etc/systemd/system/${unit}`, "644", service),
    `systemctl enable --quiet ${unit} 2>/dev/null || true`,
  ];
}
