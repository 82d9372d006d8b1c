import { callsApiServer, type Connection, part } from "../calls/index.ts";
import { type ConnectionPlan, planNetworkPolicies, type PolicySpec } from "../connections/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { podSecurityLabels, type Rule } from "../security/index.ts";
import { listOf, mapOf, valueAt } from "../util/index.ts";
import { admissionObjects } from "./admission.ts";
import { exampleStack, namespacesOf, type Pool, writable } from "./pool.ts";
import { tenantLabel } from "../platform/index.ts";

/** What `exampleStack` would have if it created its own namespace. */
interface Example {
  readonly objects: readonly ChartObject[];
  readonly connections: ConnectionPlan;
  readonly namespaces: Parameters<typeof planNetworkPolicies>[1];
}

const rbac = "rbac.authorization.k8s.io";
const stackLabel = "quorum.dev/stack";
const read = ["get", "list", "watch"];
/** Without `bind` and `escalate`, a stack's own Roles can have no more than these rules. */
const write = [...read, "create", "update", "patch", "delete"];
const rule = (group: string, resources: readonly string[], verbs: readonly string[]): Rule => ({
  apiGroups: [group],
  resources,
  verbs,
});

const stackRules = [
  ...Object.entries(writable).map(([group, resources]) => rule(group, resources, write)),
  rule("", ["pods/exec", "pods/attach", "pods/portforward"], ["get", "create"]),
  rule("apps", ["deployments/scale", "statefulsets/scale"], ["get", "update", "patch"]),
  rule("", ["pods/log", "events", "endpoints", "resourcequotas", "limitranges"], read),
  ...["apps", "networking.k8s.io", "discovery.k8s.io", "metrics.k8s.io", "cert-manager.io", "acme.cert-manager.io"].map(
    (group) => rule(group, ["*"], read),
  ),
];

/** The only pod in the namespace of the records is the registry's proxy. */
const recordRules = [
  rule("", ["configmaps"], write),
  rule("coordination.k8s.io", ["leases"], write),
  rule("apps", ["statefulsets"], read),
  rule("", ["pods"], read),
  rule("", ["pods/portforward"], ["get", "create"]),
];

/** The namespaces of a pool with their limits, and last the permissions of its account in them. */
export function poolObjects(pool: Pool, example: Example): ChartObject[] {
  const { metadata } =
    example.objects.find((each) => each.kind === "Namespace" && each.metadata.name === exampleStack) ?? {};
  const restricted = podSecurityLabels("restricted");
  const labels = { ...mapOf(metadata?.["labels"]), ...restricted, [stackLabel]: pool.template };
  const contents = [...copiedObjects(example), networkPolicy(example), countQuota({ secrets: 100, configmaps: 100 })];
  const inNamespace = (namespace: string, objects: readonly ChartObject[]): ChartObject[] =>
    objects.map((object) => ({ ...object, metadata: { name: object.metadata.name, namespace } }));
  const names = namespacesOf(pool);
  return [
    ...admissionObjects(pool),
    {
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: pool.name, labels: { ...restricted, [tenantLabel]: "true" } },
    },
    ...names.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { ...metadata, name, labels } })),
    // Each stack keeps about 20 releases.
    ...inNamespace(pool.name, [countQuota({ configmaps: 30 * pool.size }), ...grant(pool, recordRules)]),
    ...names.flatMap((name) => inNamespace(name, [...contents, ...grant(pool, stackRules)])),
  ];
}

/** The limits of the namespace, and the roles there of people and of the owner's components. */
function copiedObjects({ objects }: Example): ChartObject[] {
  const own = objects.filter(({ metadata }) => metadata.namespace === exampleStack);
  const bindings = own.filter(
    ({ kind, subjects }) =>
      kind === "RoleBinding" && listOf(subjects).some((subject) => mapOf(subject)["namespace"] !== exampleStack),
  );
  const roles = bindings.map((binding) => valueAt(binding, ["roleRef", "name"]));
  return [
    ...own.filter(({ kind }) => ["ResourceQuota", "LimitRange"].includes(kind)),
    ...own.filter(({ kind, metadata }) => kind === "Role" && roles.includes(metadata.name)),
    ...bindings,
  ];
}

const countQuota = (hard: Readonly<Record<string, number>>): ChartObject => ({
  apiVersion: "v1",
  kind: "ResourceQuota",
  metadata: { name: "quorum-objects" },
  spec: { hard },
});

/**
 * One policy for all pods, as a branch chooses their labels. They reach each other, DNS, the API server and the subnets of the template's
 * `outbound`. The namespaces from which the template accepts connections reach all ports, as a branch may add services.
 */
function networkPolicy({ connections: plan, namespaces }: Example): ChartObject {
  const all = part("apps", "preview");
  const connections = plan.connections.flatMap((connection): Connection[] => {
    const { from, to } = connection;
    if (to.kind === "dns" || to.kind === "subnet") return [{ ...connection, from: all }];
    return "place" in from ? [] : [{ ...connection, to: all, ...(from.kind !== "outside" && { port: undefined }) }];
  });
  const [policy] = planNetworkPolicies(
    { ...plan, places: [], parties: [all], connections: [...connections, ...callsApiServer(all, plan.network, "")] },
    namespaces,
  );
  const peers = [{ podSelector: {} }];
  const spec: PolicySpec = {
    podSelector: {},
    policyTypes: ["Ingress", "Egress"],
    ingress: [{ from: peers }, ...(policy?.spec.ingress ?? [])],
    egress: [{ to: peers }, ...(policy?.spec.egress ?? [])],
  };
  return { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name: "quorum-preview" }, spec };
}

function grant({ account }: Pool, rules: readonly Rule[]): ChartObject[] {
  const metadata = { name: "quorum:preview" };
  const subjects = [{ kind: "ServiceAccount", ...account }];
  return [
    { apiVersion: `${rbac}/v1`, kind: "Role", metadata, rules },
    {
      apiVersion: `${rbac}/v1`,
      kind: "RoleBinding",
      metadata,
      subjects,
      roleRef: { apiGroup: rbac, kind: "Role", ...metadata },
    },
  ];
}
