import type { ChartObject } from "../objects/index.ts";
import { clusterRules, namespaceRules, type Rule } from "./access-roles.ts";
import type { Role } from "./roles.ts";
import { acmeHold } from "../ingress/index.ts";

/** Someone who has a role in a stack. */
export interface Account {
  /** Name of the ServiceAccount, with which the names of all its other objects start. */
  readonly name: string;
  /** Labels of these objects, by which they are listed and revoked. */
  readonly labels: Readonly<Record<string, string>>;
  readonly role: Role;
  /** Groups of the identity provider that get the role. @default a ServiceAccount with a token gets it */
  readonly groups?: readonly string[] | undefined;
  /** The namespace of inventories and releases. No stack has pods there, which could mount the account's token. */
  readonly systemNamespace: string;
  /** The namespaces in which it has the role; undefined for the whole cluster. */
  readonly namespaces: readonly string[] | undefined;
  /** The resources of the stack's objects. */
  readonly resources: readonly { readonly group: string; readonly name: string }[];
  /** Whether the stack owns the cluster, whose nodes its operators then read. @default false */
  readonly ownsCluster?: boolean;
  /** Set for a tenant: its namespace of apps, and that of the owner's registry if it uses it. */
  readonly tenant?: { readonly apps: string; readonly registry: string | undefined } | undefined;
  /** Whether every branch can use it, so that it must not read the records of other stacks. @default false */
  readonly isConfined?: boolean;
}

const rbac = "rbac.authorization.k8s.io";
const read = ["get", "list", "watch"];

/** What quorum reads to identify a cluster, and to check a stack against it. */
const clusterFacts: readonly Rule[] = [
  { apiGroups: [""], resources: ["namespaces", "nodes"], verbs: read },
  { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: read },
  { apiGroups: ["networking.k8s.io"], resources: ["ingressclasses"], verbs: read },
];

/** The same without nodes, whose status has the digests of all images. */
const confinedFacts: readonly Rule[] = [
  { apiGroups: [""], resources: ["namespaces"], verbs: read },
  { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: read },
  { apiGroups: ["networking.k8s.io"], resources: ["ingressclasses"], verbs: read },
  { apiGroups: ["scheduling.k8s.io"], resources: ["priorityclasses"], verbs: read },
];

/** What identifies a cluster. */
const clusterIdentity = { apiGroups: [""], resources: ["namespaces"], resourceNames: ["kube-system"], verbs: ["get"] };

function systemRules(role: Role): Rule[] {
  const verbs = role === "deploy" ? [...read, "create", "update", "patch", "delete"] : read;
  return [
    { apiGroups: [""], resources: ["configmaps"], verbs },
    { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs },
    // A deployment compares the groups that read the releases with those of the stack file.
    ...(role === "deploy" ? [{ apiGroups: [rbac], resources: ["rolebindings"], verbs: ["get"] }] : []),
  ];
}

/** A tenant reads the owner's offer and the hostnames and ports of other stacks, and releases its held orders of certificates. */
function tenantRules(role: Role, namespace: string): Rule[] {
  const hold = {
    apiGroups: ["admissionregistration.k8s.io"],
    resources: ["validatingadmissionpolicies", "validatingadmissionpolicybindings"],
    resourceNames: [`${acmeHold}.${namespace}`],
    verbs: ["get", "delete"],
  };
  return [
    { apiGroups: ["scheduling.k8s.io"], resources: ["priorityclasses"], verbs: read },
    { apiGroups: [""], resources: ["services"], verbs: ["list"] },
    { apiGroups: ["networking.k8s.io"], resources: ["ingresses"], verbs: read },
    { apiGroups: ["gateway.networking.k8s.io"], resources: ["httproutes"], verbs: read },
    ...(role === "deploy" ? [hold] : []),
  ];
}

/** Pushes and garbage collection in the cluster's registry, which has no users of its own. */
const registryRules: readonly Rule[] = [
  { apiGroups: ["apps"], resources: ["statefulsets"], verbs: ["get"] },
  { apiGroups: [""], resources: ["pods", "persistentvolumeclaims"], verbs: ["get"] },
  { apiGroups: [""], resources: ["pods/portforward", "pods/exec"], verbs: ["get", "create"] },
];

function rulesInCluster({ role, ownsCluster = false, tenant, isConfined = false }: Account): readonly Rule[] {
  if (isConfined) return confinedFacts;
  if (role === "deploy" || role === "preview")
    return [...clusterFacts, ...(tenant === undefined ? [] : tenantRules(role, tenant.apps))];
  return role === "operator" && ownsCluster ? clusterRules : [clusterIdentity];
}

/** The permissions of an account. Without groups, also its ServiceAccount and the Secret of its token. */
export function accountObjects(account: Account): ChartObject[] {
  const { name, labels, role, groups, systemNamespace, namespaces, resources } = account;
  const metadata = (namespace: string | undefined, own = name) => ({
    name: own,
    labels,
    ...(namespace && { namespace }),
  });
  const kindOf = (namespace: string | undefined) => (namespace === undefined ? "ClusterRole" : "Role");
  const binding = (namespace: string | undefined, roleRef: object, own = name) => ({
    apiVersion: `${rbac}/v1`,
    kind: `${kindOf(namespace)}Binding`,
    metadata: metadata(namespace, own),
    roleRef: { apiGroup: rbac, ...roleRef },
    subjects: groups?.map((group) => ({ apiGroup: rbac, kind: "Group", name: group })) ?? [
      { kind: "ServiceAccount", name, namespace: systemNamespace },
    ],
  });
  const grant = (namespace: string | undefined, rules: readonly Rule[], own = name) => [
    { apiVersion: `${rbac}/v1`, kind: kindOf(namespace), metadata: metadata(namespace, own), rules },
    binding(namespace, { kind: kindOf(namespace), name: own }, own),
  ];
  const viewer = [
    ...namespaceRules("viewer", "apps", true),
    ...resources
      .filter((resource) => resource.group !== "" || resource.name !== "secrets")
      .map((resource) => ({ apiGroups: [resource.group], resources: [resource.name], verbs: read })),
  ];
  const token = [
    {
      apiVersion: "v1",
      kind: "ServiceAccount",
      metadata: metadata(systemNamespace),
      automountServiceAccountToken: false,
    },
    {
      apiVersion: "v1",
      kind: "Secret",
      type: "kubernetes.io/service-account-token",
      metadata: { ...metadata(systemNamespace), annotations: { "kubernetes.io/service-account.name": name } },
    },
  ];
  const inStack = (namespace: string | undefined): ChartObject[] => {
    if (role === "preview") return grant(namespace, viewer);
    // A stack creates Roles and sets the labels of its namespaces, so its deployment needs every permission there.
    if (role === "deploy") return [binding(namespace, { kind: "ClusterRole", name: "cluster-admin" })];
    return [binding(namespace, { kind: "Role", name: `quorum-${role}` })];
  };
  return [
    ...(groups === undefined ? token : []),
    // Accounts are listed by this binding, so it exists even without rules.
    ...grant(systemNamespace, account.isConfined === true ? [] : systemRules(role)),
    ...grant(undefined, rulesInCluster(account), `${name}.cluster`),
    ...(role === "deploy" && account.tenant?.registry !== undefined
      ? grant(account.tenant.registry, registryRules)
      : []),
    ...(namespaces ?? [undefined]).flatMap(inStack),
  ];
}
