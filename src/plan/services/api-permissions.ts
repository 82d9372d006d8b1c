import { kubernetesTypes } from "../objects/index.ts";

/** Verbs by resource: `configmaps`, or `widgets.example.com` for one that Kubernetes does not have. */
export type ApiPermissions = Readonly<Record<string, readonly string[]>>;

/** A rule of a Role, in the form of rbac.authorization.k8s.io/v1. */
export interface PermissionRule {
  readonly apiGroups: string[];
  readonly resources: string[];
  readonly verbs: string[];
}

/** The RBAC rules that grant these permissions in one namespace. */
export function permissionRules(permissions: ApiPermissions): PermissionRule[] {
  return Object.entries(permissions).map(([name, verbs]) => {
    const [resource = "", ...group] = name.split(".");
    const [plain = ""] = resource.split("/");
    return {
      apiGroups: [group.length > 0 ? group.join(".") : (groupsByResource().get(plain) ?? "")],
      resources: [resource],
      verbs: [...verbs],
    };
  });
}

let found: ReadonlyMap<string, string> | undefined;

function groupsByResource(): ReadonlyMap<string, string> {
  return (found ??= new Map(
    Object.keys(kubernetesTypes.kinds).map((kind): [string, string] => {
      const parts = kind.split("/");
      return [pluralOf(parts.at(-1) ?? ""), parts.length === 3 ? (parts[0] ?? "") : ""];
    }),
  ));
}

function pluralOf(kind: string): string {
  const name = kind.toLowerCase();
  if (name === "endpoints") return name;
  if (/(s|x|ch)$/.test(name)) return `${name}es`;
  return /[^aeiou]y$/.test(name) ? `${name.slice(0, -1)}ies` : `${name}s`;
}
