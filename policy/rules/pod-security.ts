import { at, containersOf, type Fields, finding, type PodAtPath, show, textOf } from "../object-fields.ts";
import type { Finding } from "../rule-types.ts";
import { listOf, mapOf } from "../../src/plan/util/index.ts";

/**
 * Volume types that Pod Security `restricted` allows.
 *
 * @see kubernetes.io/docs/concepts/security/pod-security-standards
 */
const restrictedVolumes = new Set([
  "configMap",
  "csi",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "persistentVolumeClaim",
  "projected",
  "secret",
  "image",
]);
/** Kernel settings that pods can set, as of Kubernetes 1.37. @see k8s.io/pod-security-admission, policy/check_sysctls.go */
const ownSysctls = new Set([
  "kernel.shm_rmid_forced",
  "net.ipv4.ip_local_port_range",
  "net.ipv4.ip_local_reserved_ports",
  "net.ipv4.ip_unprivileged_port_start",
  "net.ipv4.ping_group_range",
  "net.ipv4.tcp_fin_timeout",
  "net.ipv4.tcp_keepalive_intvl",
  "net.ipv4.tcp_keepalive_probes",
  "net.ipv4.tcp_keepalive_time",
  "net.ipv4.tcp_notsent_lowat",
  "net.ipv4.tcp_rmem",
  "net.ipv4.tcp_slow_start_after_idle",
  "net.ipv4.tcp_syncookies",
  "net.ipv4.tcp_wmem",
]);
const seLinuxTypes = ["container_t", "container_init_t", "container_kvm_t", "container_engine_t"];
/** Capabilities that `baseline` allows; `restricted` only allows the first. */
export const baselineCapabilities: readonly string[] = [
  "NET_BIND_SERVICE",
  ...["AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL"],
  ...["MKNOD", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"],
];

/** A pod field that `restricted` rejects, and the next level that admits it. */
export interface PodFinding extends Finding {
  readonly admittedBy: "baseline" | "privileged";
}

type Report = (field: string, text: string, admittedBy?: PodFinding["admittedBy"]) => PodFinding;

/** Fields that Pod Security `restricted` rejects. @see k8s.io/pod-security-admission, policy/ */
export function podFindings(pod: PodAtPath): PodFinding[] {
  const { object, spec, path } = pod;
  const reportAt =
    (place: string): Report =>
    (field, text, admittedBy = "privileged") => ({ ...finding(object, `${place}.${field}`, text), admittedBy });
  const report = reportAt(path);
  const host = ["hostNetwork", "hostPID", "hostIPC"].flatMap((field) =>
    spec[field] === true ? [report(field, "is true, but pods must not share the host's namespaces; remove it")] : [],
  );
  const volumes = listOf(spec["volumes"]).flatMap((value) => {
    const { name, ...sources } = mapOf(value);
    const kind = Object.keys(sources).find((source) => !restrictedVolumes.has(source));
    if (kind === undefined) return [];
    const text = `is a ${kind} volume, but restricted pods cannot mount the node's file system; use a PersistentVolumeClaim or emptyDir`;
    return [report(`volumes.${String(name)}`, text, kind === "hostPath" ? "privileged" : "baseline")];
  });
  const sysctls = listOf(at(spec, "securityContext", "sysctls")).flatMap((item) => {
    const name = String(at(item, "name"));
    if (ownSysctls.has(name)) return [];
    const text = "is set, but it also affects other pods; remove it, or set it on the node";
    return [report(`securityContext.sysctls.${name}`, text)];
  });
  const profiles = profileFindings(mapOf(spec["securityContext"]), report);
  return [
    ...host,
    ...volumes,
    ...sysctls,
    ...profiles,
    ...containersOf(pod).flatMap(({ container, path: place }) => {
      const reportHere = reportAt(place);
      return [...nodeFindings(container, reportHere), ...securityFindings(container, spec, reportHere)];
    }),
  ];
}

/** Security profiles of the node that a pod or a container disables or changes. */
function profileFindings(security: Fields, report: Report): PodFinding[] {
  const { type, user, role } = mapOf(security["seLinuxOptions"]);
  return [
    ...(at(security, "appArmorProfile", "type") === "Unconfined"
      ? [
          report(
            "securityContext.appArmorProfile.type",
            "is Unconfined, but every container needs a profile; remove it",
          ),
        ]
      : []),
    ...((type !== undefined && !seLinuxTypes.includes(textOf(type) ?? "")) || user !== undefined || role !== undefined
      ? [
          report(
            "securityContext.seLinuxOptions",
            `is ${show(security["seLinuxOptions"])}, but only ${seLinuxTypes.join(", ")} are allowed as type; remove it`,
          ),
        ]
      : []),
    ...(at(security, "windowsOptions", "hostProcess") === true
      ? [report("securityContext.windowsOptions.hostProcess", "is true, but host processes are not allowed; remove it")]
      : []),
  ];
}

/** A container's use of its node's network. */
function nodeFindings(container: Fields, report: Report): PodFinding[] {
  const ports = listOf(container["ports"]).flatMap((port) => {
    const number = at(port, "hostPort");
    if (number === undefined || number === 0) return [];
    return [report("ports", `has hostPort ${show(number)}, but host ports are not allowed; use a Service`)];
  });
  const handlers = ["livenessProbe", "readinessProbe", "startupProbe", "lifecycle.postStart", "lifecycle.preStop"];
  const hosts = handlers.flatMap((handler) =>
    ["httpGet", "tcpSocket"].flatMap((way) => {
      const host = at(container, ...handler.split("."), way, "host");
      if (host === undefined || host === "") return [];
      return [report(`${handler}.${way}.host`, `is ${show(host)}, but probes must target the pod; remove it`)];
    }),
  );
  return [...ports, ...hosts];
}

function securityFindings(container: Fields, spec: Fields, report: Report): PodFinding[] {
  const security = mapOf(container["securityContext"]);
  const ofPod = mapOf(spec["securityContext"]);
  // Root in a user namespace has no privileges on the node. @see
  // kubernetes.io/docs/concepts/workloads/pods/user-namespaces
  const ownUsers = spec["hostUsers"] === false;
  const found = profileFindings(security, report);
  const log: Report = (field, text, admittedBy) => {
    const item = report(`securityContext.${field}`, text, admittedBy);
    found.push(item);
    return item;
  };
  if ((security["procMount"] ?? "Default") !== "Default")
    log(
      "procMount",
      `is ${show(security["procMount"])}, but /proc must be masked; remove it`,
      ownUsers ? "baseline" : "privileged",
    );
  if (security["privileged"] === true)
    log("privileged", "is true, but not allowed; remove it and add only the required capability");
  if (security["allowPrivilegeEscalation"] !== false)
    log(
      "allowPrivilegeEscalation",
      `is ${show(security["allowPrivilegeEscalation"])}, but must be false; set it`,
      "baseline",
    );
  if (!ownUsers && (security["runAsNonRoot"] ?? ofPod["runAsNonRoot"]) !== true)
    log(
      "runAsNonRoot",
      "is not true, neither here nor in the pod, but processes must not be root on the node; set it and a runAsUser, or hostUsers: false of the pod",
      "baseline",
    );
  if (!ownUsers && (security["runAsUser"] ?? ofPod["runAsUser"]) === 0)
    log("runAsUser", "is 0, which is root; set another user, or hostUsers: false of the pod", "baseline");
  const profile = at(security, "seccompProfile", "type") ?? at(ofPod, "seccompProfile", "type");
  if (profile !== "RuntimeDefault" && profile !== "Localhost")
    log(
      "seccompProfile.type",
      `is ${show(profile)}, but must be RuntimeDefault or Localhost; set it`,
      profile === undefined ? "baseline" : "privileged",
    );
  if (!listOf(at(security, "capabilities", "drop")).includes("ALL"))
    log("capabilities.drop", "does not contain ALL, but all capabilities must be dropped; set it to [ALL]", "baseline");
  const added = listOf(at(security, "capabilities", "add")).filter((name) => name !== "NET_BIND_SERVICE");
  if (added.length > 0)
    log(
      "capabilities.add",
      `is ${show(added)}, but only NET_BIND_SERVICE can be added; remove it`,
      added.every((name) => baselineCapabilities.includes(textOf(name) ?? "")) ? "baseline" : "privileged",
    );
  return found;
}
