/** Directory on each member with the audit log and its rotated files. */
export const auditDirectory = "/var/log/kubernetes/audit";

type Rule = Readonly<Record<string, unknown>>;

const reads = ["get", "list", "watch"];
const writes = ["create", "update", "patch", "delete", "deletecollection"];
const core = (...resources: string[]) => ({ group: "", resources });

/** Most of the traffic, with no value for an audit: the control plane's own reads, heartbeats and probes. */
const unauditedRules: Rule[] = [
  {
    level: "None",
    nonResourceURLs: [
      "/healthz*",
      "/livez*",
      "/readyz*",
      "/version",
      "/openapi/*",
      "/api",
      "/apis",
      "/api/*",
      "/apis/*",
    ],
  },
  { level: "None", resources: [core("events"), { group: "events.k8s.io", resources: ["events"] }] },
  {
    level: "None",
    userGroups: ["system:nodes", "system:serviceaccounts:kube-system"],
    resources: [{ group: "coordination.k8s.io", resources: ["leases"] }],
  },
  {
    level: "None",
    users: ["system:kube-controller-manager", "system:kube-scheduler", "system:apiserver"],
    resources: [{ group: "coordination.k8s.io", resources: ["leases"] }],
  },
  {
    level: "None",
    userGroups: ["system:nodes"],
    verbs: ["update", "patch"],
    resources: [core("nodes/status", "pods/status")],
  },
];

/** The bodies of these requests are never logged: they are secrets, or contain them. */
const bodiless: Rule = {
  level: "Metadata",
  resources: [
    core("secrets", "configmaps", "serviceaccounts/token"),
    { group: "authentication.k8s.io", resources: ["tokenreviews"] },
    { group: "certificates.k8s.io", resources: ["certificatesigningrequests"] },
  ],
};

const ownReads: Rule[] = [
  {
    level: "None",
    users: ["system:kube-controller-manager", "system:kube-scheduler", "system:kube-proxy", "system:apiserver"],
    verbs: reads,
  },
  { level: "None", userGroups: ["system:nodes", "system:serviceaccounts:kube-system"], verbs: reads },
];

/** Changes of permissions and admission are logged with request and response. */
const access: Rule = {
  level: "RequestResponse",
  verbs: writes,
  resources: [
    { group: "rbac.authorization.k8s.io" },
    { group: "admissionregistration.k8s.io" },
    { group: "networking.k8s.io", resources: ["networkpolicies"] },
    core("namespaces"),
  ],
};

/**
 * The API server's audit policy: every request with its user, object and time, but request bodies only for changes of
 * permissions and admission. The first matching rule applies.
 *
 * @see https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/#audit-policy
 */
export function auditPolicy(): Record<string, unknown> {
  return {
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    // Logs each request once: when the response is complete, or on a panic.
    omitStages: ["RequestReceived"],
    omitManagedFields: true,
    rules: [...unauditedRules, bodiless, ...ownReads, access, { level: "Metadata" }],
  };
}
