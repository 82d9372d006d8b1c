import { at, containersOf, type Fields, finding, type PodAtPath, show, textOf } from "../object-fields.ts";
import type { Finding } from "../rule-types.ts";
import { listOf, mapOf, problemAt, type ProblemDetails } from "../../src/plan/util/index.ts";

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
  readonly details: ProblemDetails;
}

type Report = (field: string, details: ProblemDetails, admittedBy?: PodFinding["admittedBy"]) => PodFinding;

/** Fields that Pod Security `restricted` rejects. @see k8s.io/pod-security-admission, policy/ */
export function podFindings(pod: PodAtPath): PodFinding[] {
  const { object, spec, path } = pod;
  const reportAt =
    (prefix: string): Report =>
    (field, details, admittedBy = "privileged") => ({
      ...finding(object, `${prefix}.${field}`, problemAt(field, details).text),
      details,
      admittedBy,
    });
  const report = reportAt(path);
  const host = ["hostNetwork", "hostPID", "hostIPC"].flatMap((field) =>
    spec[field] === true
      ? [report(field, { value: "true", rule: "pods must not share the host's namespaces", fix: "remove it" })]
      : [],
  );
  const volumes = listOf(spec["volumes"]).flatMap((value) => {
    const { name, ...sources } = mapOf(value);
    const kind = Object.keys(sources).find((source) => !restrictedVolumes.has(source));
    if (kind === undefined) return [];
    const details = {
      value: `a ${kind} volume`,
      rule: "restricted pods cannot mount the node's file system",
      fix: "use a PersistentVolumeClaim or emptyDir",
    };
    return [report(`volumes.${String(name)}`, details, kind === "hostPath" ? "privileged" : "baseline")];
  });
  const sysctls = listOf(at(spec, "securityContext", "sysctls")).flatMap((item) => {
    const name = String(at(item, "name"));
    if (ownSysctls.has(name)) return [];
    const details = { value: "set", rule: "it also affects other pods", fix: "remove it, or set it on the node" };
    return [report(`securityContext.sysctls.${name}`, details)];
  });
  const profiles = profileFindings(mapOf(spec["securityContext"]), report);
  return [
    ...host,
    ...volumes,
    ...sysctls,
    ...profiles,
    ...containersOf(pod).flatMap(({ container, path: prefix }) => {
      const reportHere = reportAt(prefix);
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
          report("securityContext.appArmorProfile.type", {
            value: "Unconfined",
            rule: "every container needs a profile",
            fix: "remove it",
          }),
        ]
      : []),
    ...((type !== undefined && !seLinuxTypes.includes(textOf(type) ?? "")) || user !== undefined || role !== undefined
      ? [
          report("securityContext.seLinuxOptions", {
            value: show(security["seLinuxOptions"]),
            rule: `only ${seLinuxTypes.join(", ")} are allowed as type`,
            fix: "remove it",
          }),
        ]
      : []),
    ...(at(security, "windowsOptions", "hostProcess") === true
      ? [
          report("securityContext.windowsOptions.hostProcess", {
            value: "true",
            rule: "host processes are not allowed",
            fix: "remove it",
          }),
        ]
      : []),
  ];
}

/** A container's use of its node's network. */
function nodeFindings(container: Fields, report: Report): PodFinding[] {
  const ports = listOf(container["ports"]).flatMap((port) => {
    const number = at(port, "hostPort");
    if (number === undefined || number === 0) return [];
    return [
      report("ports", { rule: `has hostPort ${show(number)}, but host ports are not allowed`, fix: "use a Service" }),
    ];
  });
  const handlers = ["livenessProbe", "readinessProbe", "startupProbe", "lifecycle.postStart", "lifecycle.preStop"];
  const hosts = handlers.flatMap((handler) =>
    ["httpGet", "tcpSocket"].flatMap((way) => {
      const host = at(container, ...handler.split("."), way, "host");
      if (host === undefined || host === "") return [];
      return [
        report(`${handler}.${way}.host`, { value: show(host), rule: "probes must target the pod", fix: "remove it" }),
      ];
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
  const add: Report = (field, details, admittedBy) => {
    const item = report(`securityContext.${field}`, details, admittedBy);
    found.push(item);
    return item;
  };
  if ((security["procMount"] ?? "Default") !== "Default")
    add(
      "procMount",
      { value: show(security["procMount"]), rule: "/proc must be masked", fix: "remove it" },
      ownUsers ? "baseline" : "privileged",
    );
  if (security["privileged"] === true)
    add("privileged", { value: "true", rule: "not allowed", fix: "remove it and add only the required capability" });
  if (security["allowPrivilegeEscalation"] !== false)
    add(
      "allowPrivilegeEscalation",
      { value: show(security["allowPrivilegeEscalation"]), rule: "must be false", fix: "set it" },
      "baseline",
    );
  if (!ownUsers && (security["runAsNonRoot"] ?? ofPod["runAsNonRoot"]) !== true)
    add(
      "runAsNonRoot",
      {
        value: "not true, neither here nor in the pod",
        rule: "processes must not be root on the node",
        fix: "set it and a runAsUser, or hostUsers: false of the pod",
      },
      "baseline",
    );
  if (!ownUsers && (security["runAsUser"] ?? ofPod["runAsUser"]) === 0)
    add(
      "runAsUser",
      { rule: "is 0, which is root", fix: "set another user, or hostUsers: false of the pod" },
      "baseline",
    );
  const profile = at(security, "seccompProfile", "type") ?? at(ofPod, "seccompProfile", "type");
  if (profile !== "RuntimeDefault" && profile !== "Localhost")
    add(
      "seccompProfile.type",
      { value: show(profile), rule: "must be RuntimeDefault or Localhost", fix: "set it" },
      profile === undefined ? "baseline" : "privileged",
    );
  if (!listOf(at(security, "capabilities", "drop")).includes("ALL"))
    add(
      "capabilities.drop",
      { rule: "does not contain ALL, but all capabilities must be dropped", fix: "set it to [ALL]" },
      "baseline",
    );
  const added = listOf(at(security, "capabilities", "add")).filter((name) => name !== "NET_BIND_SERVICE");
  if (added.length > 0)
    add(
      "capabilities.add",
      { value: show(added), rule: "only NET_BIND_SERVICE can be added", fix: "remove it" },
      added.every((name) => baselineCapabilities.includes(textOf(name) ?? "")) ? "baseline" : "privileged",
    );
  return found;
}
