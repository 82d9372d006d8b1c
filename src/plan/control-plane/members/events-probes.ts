import { type ControlPlanePlan, patchesDirectory } from "../layout/index.ts";
import { toYaml } from "../hardening/index.ts";
import { putFile } from "../../util/index.ts";

const patch = `${patchesDirectory}/kube-apiserver0+strategic.yaml`;
/** Names of the API server's health checks for the etcd of events, its only other etcd. */
const checks = ["etcd-override-0", "etcd-override-readiness-0"];

/**
 * Health check path of an API server. By default the check fails, and the kubelet restarts the API server, as soon as
 * the etcd of events is down, although everything but events still works; so the path excludes that etcd.
 */
export function healthPath(path: "/livez" | "/readyz", ownEvents: boolean): string {
  if (!ownEvents) return path;
  return `${path}?${checks.map((check) => `exclude=${check}`).join("&")}`;
}

export function hasOwnEvents({ etcd }: Pick<ControlPlanePlan, "etcd">): boolean {
  return etcd.some(({ cluster }) => cluster === "events");
}

/** Lines that make kubeadm's probes of the API server use these paths too. */
export function eventsProbeLines(plan: Pick<ControlPlanePlan, "etcd">): string[] {
  if (!hasOwnEvents(plan)) return [`rm -f ${patch}`];
  const probe = (path: "/livez" | "/readyz") => ({ httpGet: { path: healthPath(path, true) } });
  const container = {
    name: "kube-apiserver",
    livenessProbe: probe("/livez"),
    readinessProbe: probe("/readyz"),
    startupProbe: probe("/livez"),
  };
  return [putFile(patch, "644", toYaml([{ spec: { containers: [container] } }]))];
}
