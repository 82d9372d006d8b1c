import { expect, it } from "vitest";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { meshedSections } from "../support/meshed-stack.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";
import { wholeConfig } from "../support/whole-config.ts";

interface Rule {
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
  readonly verbs: readonly string[];
}
interface Subject {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}
interface Binding extends KubeObject {
  readonly roleRef: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly Subject[];
}

/** Namespace, API group, resource, object and verb; `*` is any. */
type Right = readonly [namespace: string, group: string, resource: string, name: string, verb: string];

const any = "*";
const anything: Rule = { apiGroups: [any], resources: [any], verbs: [any] };
const writes = ["create", "update", "patch"];
/**
 * Permissions that let a user act as a service account of a namespace: with its token, or through a container that has
 * it.
 */
const actsAsAccount: readonly (readonly [group: string, resource: string, verbs: readonly string[]])[] = [
  ...["pods", "replicationcontrollers"].map((resource) => ["", resource, writes] as const),
  ...["daemonsets", "deployments", "replicasets", "statefulsets"].map(
    (resource) => ["apps", resource, writes] as const,
  ),
  ...["cronjobs", "jobs"].map((resource) => ["batch", resource, writes] as const),
  ...["pods/attach", "pods/exec"].map((resource) => ["", resource, ["get", "create"]] as const),
  ["", "pods/ephemeralcontainers", ["update", "patch"]],
  ["", "serviceaccounts/token", ["create"]],
];

function rightsOf(rule: Rule, namespace: string): Right[] {
  const { apiGroups = [""], resources = [], resourceNames = [any], nonResourceURLs = [], verbs } = rule;
  return [...resources, ...nonResourceURLs].flatMap((resource) =>
    apiGroups.flatMap((group) =>
      resourceNames.flatMap((name) => verbs.map((verb): Right => [namespace, group, resource, name, verb])),
    ),
  );
}

const covers = (rights: readonly Right[], expected: Right) =>
  rights.some((right) => right.every((part, index) => part === any || part === expected[index]));

/** Every subject of a binding, with all of its permissions. A built-in role counts as every permission. */
function subjectsOf(objects: readonly KubeObject[]): Map<string, Right[]> {
  const roles = new Map(
    objects
      .filter(({ kind }) => kind === "Role" || kind === "ClusterRole")
      .map((role) => [`${role.kind} ${role.metadata.namespace ?? ""}/${role.metadata.name}`, role["rules"] as Rule[]]),
  );
  const found = new Map<string, Right[]>();
  for (const one of objects.filter(({ kind }) => kind === "RoleBinding" || kind === "ClusterRoleBinding")) {
    const { roleRef, subjects = [], metadata } = one as Binding;
    const role = `${roleRef.kind} ${roleRef.kind === "Role" ? (metadata.namespace ?? "") : ""}/${roleRef.name}`;
    const rights = (roles.get(role) ?? [anything]).flatMap((rule) => rightsOf(rule, metadata.namespace ?? any));
    for (const { kind, name, namespace = "" } of subjects) {
      const subject = `${kind} ${namespace}/${name}`;
      found.set(subject, [...(found.get(subject) ?? []), ...rights]);
    }
  }
  return found;
}

/** Service accounts that others can act as, each with a permission that only the account has. */
function reachable(objects: readonly KubeObject[]): string[] {
  const subjects = subjectsOf(objects);
  const accounts = [...subjects].filter(([subject]) => subject.startsWith("ServiceAccount "));
  return [...subjects].flatMap(([subject, rights]) =>
    accounts.flatMap(([account, more]) => {
      const [, namespace = ""] = /^ServiceAccount (.*)\//.exec(account) ?? [];
      const acts = actsAsAccount.some(([group, resource, verbs]) =>
        verbs.some((verb) => covers(rights, [namespace, group, resource, any, verb])),
      );
      const gained = acts ? more.find((right) => !covers(rights, right)) : undefined;
      return gained === undefined ? [] : [`${subject} can act as ${account}: ${gained.join(" ")}`];
    }),
  );
}

const access = { viewers: ["viewers"], developers: ["developers"], operators: ["operators"] };

it.each<[string, string, Sections]>([
  ...(["dev", "prod", "mesh", "everything"] as const).map((stack): [string, string, Sections] => [
    stack,
    stack,
    runnableSections(stack),
  ]),
  ["with every key", "dev", wholeConfig(runnableSections("dev"))],
  ["with a gateway of the mesh", "prod", meshedSections("prod")],
])(
  "users who can run containers next to a ServiceAccount have its permissions: stack %s",
  async (_, stack, sections) => {
    const security = { ...sections["security"], access };
    const objects = objectsOf(await runProgram({ ...sections, security }, { stack }), stack);
    expect(objects.filter(({ kind }) => kind === "RoleBinding").length).toBeGreaterThan(10);
    expect(reachable(objects)).toEqual([]);
  },
);
