import type { ChartObject } from "../objects/index.ts";
import { namespaceRules, type Rule } from "./access-roles.ts";

/** `deploy` changes a stack. `preview` also serves for drift: it writes nothing, and reads no Secret. */
export type CiPurpose = "deploy" | "preview";

export interface CiAccount {
  /** Name of the ServiceAccount, and of all its other objects. */
  readonly name: string;
  /** Label of these objects, by which they are revoked. */
  readonly labels: Readonly<Record<string, string>>;
  readonly purpose: CiPurpose;
  /** The namespace of inventories and releases. No stack has pods there, which could mount the account's token. */
  readonly systemNamespace: string;
  /** The stack's namespaces; undefined if it has other objects for the whole cluster than these. */
  readonly namespaces: readonly string[] | undefined;
  /** The resources of the stack's objects. */
  readonly resources: readonly { readonly group: string; readonly name: string }[];
}

const rbac = "rbac.authorization.k8s.io";
const read = ["get", "list", "watch"];

/** What quorum reads to identify a cluster, and to check a stack against it. */
const clusterFacts: readonly Rule[] = [
  { apiGroups: [""], resources: ["namespaces", "nodes"], verbs: read },
  { apiGroups: ["storage.k8s.io"], resources: ["storageclasses"], verbs: read },
  { apiGroups: ["networking.k8s.io"], resources: ["ingressclasses"], verbs: read },
];

/** A ServiceAccount for a stack's CI, with its permissions and the Secret of its token. */
export function ciAccountObjects({
  name,
  labels,
  purpose,
  systemNamespace,
  namespaces,
  resources,
}: CiAccount): ChartObject[] {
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
    subjects: [{ kind: "ServiceAccount", name, namespace: systemNamespace }],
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
  const verbs = purpose === "deploy" ? [...read, "create", "update", "patch", "delete"] : read;
  const state = [
    { apiGroups: [""], resources: ["configmaps"], verbs },
    { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs },
  ];
  return [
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
    ...grant(systemNamespace, state),
    ...grant(undefined, clusterFacts, `${name}.cluster`),
    // A stack creates Roles and sets the labels of its namespaces, so its deployment needs every permission there.
    ...(namespaces ?? [undefined]).flatMap((namespace) =>
      purpose === "deploy"
        ? binding(namespace, { kind: "ClusterRole", name: "cluster-admin" })
        : grant(namespace, viewer),
    ),
  ];
}
