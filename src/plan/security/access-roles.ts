import { isAppNamespaceRole, type NamespaceRole } from "../calls/index.ts";
import { lessRestrictedNamespaceRoles } from "./namespaces.ts";

/** Roles in a stack's namespaces: each includes the permissions of the previous one. */
export const accessRoles = ["viewer", "developer", "operator"] as const;
export type AccessRole = (typeof accessRoles)[number];

export interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

const read = ["get", "list", "watch"];
const write = ["create", "update", "patch", "delete"];
const networking = ["networking.k8s.io", "gateway.networking.k8s.io"];
const rbac = ["rbac.authorization.k8s.io"];

const viewer: readonly Rule[] = [
  {
    apiGroups: [""],
    resources: [
      "configmaps",
      "endpoints",
      "events",
      "limitranges",
      // Only its own: Kiali shows a namespace to users who can read it.
      "namespaces",
      "persistentvolumeclaims",
      "pods",
      "replicationcontrollers",
      "resourcequotas",
      "serviceaccounts",
      "services",
    ],
    verbs: read,
  },
  {
    apiGroups: ["apps"],
    resources: ["controllerrevisions", "daemonsets", "deployments", "replicasets", "statefulsets"],
    verbs: read,
  },
  { apiGroups: ["batch"], resources: ["cronjobs", "jobs"], verbs: read },
  { apiGroups: ["autoscaling"], resources: ["horizontalpodautoscalers"], verbs: read },
  { apiGroups: ["policy"], resources: ["poddisruptionbudgets"], verbs: read },
  { apiGroups: networking, resources: ["gateways", "httproutes", "ingresses", "networkpolicies"], verbs: read },
  { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: read },
  { apiGroups: ["events.k8s.io"], resources: ["events"], verbs: read },
  { apiGroups: ["metrics.k8s.io"], resources: ["pods"], verbs: read },
  { apiGroups: rbac, resources: ["rolebindings", "roles"], verbs: read },
];

/**
 * Kinds of Istio and cert-manager. Users who deploy to a shared cluster may have no permissions for them, and could not
 * grant any.
 */
const custom: readonly Rule[] = [
  {
    apiGroups: ["networking.istio.io", "security.istio.io", "telemetry.istio.io"],
    resources: [
      "authorizationpolicies",
      "destinationrules",
      "gateways",
      "peerauthentications",
      "requestauthentications",
      "serviceentries",
      "sidecars",
      "telemetries",
      "virtualservices",
    ],
    verbs: read,
  },
  {
    apiGroups: ["cert-manager.io", "acme.cert-manager.io"],
    resources: ["certificaterequests", "certificates", "challenges", "orders"],
    verbs: read,
  },
];

/**
 * Anyone who can create pods can mount every Secret of the namespace: that is Kubernetes' own security boundary, and
 * these rules cannot change it.
 */
const developer: readonly Rule[] = [
  { apiGroups: [""], resources: ["configmaps", "pods", "services"], verbs: write },
  { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["create", "update", "patch"] },
  { apiGroups: [""], resources: ["pods/log"], verbs: ["get"] },
  // A request that is upgraded is a get; newer API servers also require create.
  { apiGroups: [""], resources: ["pods/attach", "pods/exec", "pods/portforward"], verbs: ["get", "create"] },
  { apiGroups: [""], resources: ["pods/ephemeralcontainers"], verbs: ["update", "patch"] },
  { apiGroups: [""], resources: ["pods/eviction"], verbs: ["create"] },
  { apiGroups: ["apps"], resources: ["daemonsets", "deployments", "statefulsets"], verbs: write },
  {
    apiGroups: ["apps"],
    resources: ["deployments/scale", "statefulsets/scale"],
    verbs: ["get", "update", "patch"],
  },
  { apiGroups: ["batch"], resources: ["cronjobs", "jobs"], verbs: write },
  { apiGroups: ["autoscaling"], resources: ["horizontalpodautoscalers"], verbs: write },
  { apiGroups: ["policy"], resources: ["poddisruptionbudgets"], verbs: write },
  { apiGroups: networking, resources: ["httproutes", "ingresses"], verbs: write },
];

/** Without `bind` and `escalate`, so that users can only grant permissions that they have. */
const governing: readonly Rule[] = [
  { apiGroups: [""], resources: ["limitranges", "resourcequotas", "serviceaccounts"], verbs: write },
  { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["delete"] },
  { apiGroups: networking, resources: ["gateways", "networkpolicies"], verbs: write },
  { apiGroups: rbac, resources: ["rolebindings", "roles"], verbs: write },
];
const operator: readonly Rule[] = [
  { apiGroups: [""], resources: ["secrets"], verbs: [...read, ...write] },
  ...governing,
];

/**
 * Permissions in namespaces whose pods control their hosts or the mesh. Anyone who could create pods there or exec into
 * them would be root on every host, or could read every Secret of the cluster.
 */
const readLogs: Readonly<Record<AccessRole, readonly Rule[]>> = {
  viewer: [],
  developer: [{ apiGroups: [""], resources: ["pods/log"], verbs: ["get"] }],
  operator: [
    { apiGroups: [""], resources: ["pods/log"], verbs: ["get"] },
    { apiGroups: [""], resources: ["pods"], verbs: ["delete"] },
    { apiGroups: [""], resources: ["pods/eviction"], verbs: ["create"] },
    { apiGroups: ["batch"], resources: ["jobs"], verbs: ["delete"] },
  ],
};

const portForward: Rule = { apiGroups: [""], resources: ["pods/portforward"], verbs: ["get", "create"] };
/**
 * Permissions in the platform's other namespaces. Their ServiceAccounts have cluster-wide permissions, so no role can create pods
 * or exec into them, change their images or commands, or create Secrets, which could contain the token of such a ServiceAccount.
 */
const usePlatform: Readonly<Record<AccessRole, readonly Rule[]>> = {
  viewer: [],
  developer: [...readLogs.developer, portForward],
  operator: [
    ...readLogs.operator,
    portForward,
    { apiGroups: [""], resources: ["secrets"], verbs: [...read, "update", "patch", "delete"] },
    ...governing,
  ],
};

/**
 * Permissions of a role in a namespace of the stack.
 *
 * @param owned whether the stack owns the cluster
 */
export function namespaceRules(role: AccessRole, namespaceRole: NamespaceRole, owned: boolean): readonly Rule[] {
  return [...coreRules(role, namespaceRole), ...(owned ? custom : [])];
}

function coreRules(role: AccessRole, namespaceRole: NamespaceRole): readonly Rule[] {
  if (namespaceRole === "mesh" || lessRestrictedNamespaceRoles[namespaceRole]?.level === "privileged")
    return [...viewer, ...readLogs[role]];
  if (!isAppNamespaceRole(namespaceRole)) return [...viewer, ...usePlatform[role]];
  switch (role) {
    case "viewer":
      return viewer;
    case "developer":
      return [...viewer, ...developer];
    case "operator":
      return [...viewer, ...developer, ...operator];
  }
}

/** Cluster-wide read permissions of operators. */
export const clusterRules: readonly Rule[] = [
  { apiGroups: [""], resources: ["namespaces", "nodes", "persistentvolumes"], verbs: read },
  { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: read },
  { apiGroups: ["metrics.k8s.io"], resources: ["nodes"], verbs: read },
];

/** The groups of a role, by its key in quorum:security.access. */
export interface AccessGroups {
  readonly viewers: readonly string[];
  readonly developers: readonly string[];
  readonly operators: readonly string[];
}

export function groupsOf(access: AccessGroups, role: AccessRole): readonly string[] {
  return access[`${role}s`];
}
