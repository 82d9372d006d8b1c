/** The namespaces that an administrator prepares for the ephemeral stacks of one template. */
export interface Pool {
  /** The namespace of their records, which is also the start of the other namespaces' names. */
  readonly name: string;
  /** The number of namespaces for stacks. */
  readonly size: number;
  readonly template: string;
  /** The ServiceAccount that deploys them. */
  readonly account: { readonly name: string; readonly namespace: string };
  /** The hostnames of `exampleStack`. */
  readonly hostnames: readonly string[];
  /** The registries and repositories whose images can run. */
  readonly images: readonly string[];
  /** Whether the stacks are tenants, whose pods must yield to production. */
  readonly yields: boolean;
}

export const poolName = (template: string, owner: string): string =>
  `${template.toLowerCase().replaceAll("_", "-")}-${owner}`;

export const namespacesOf = ({ name, size }: Pick<Pool, "name" | "size">): string[] =>
  Array.from({ length: size }, (_, index) => `${name}-${index + 1}`);

/** The stack for which a template is rendered, to see what its stacks need. */
export const exampleStack = "pr-0";

/** The resources that a stack can write in its namespace, by API group. */
export const writable: Readonly<Record<string, readonly string[]>> = {
  "networking.k8s.io": ["ingresses"],
  autoscaling: ["horizontalpodautoscalers"],
  batch: ["cronjobs", "jobs"],
  apps: ["deployments", "statefulsets", "daemonsets", "replicasets"],
  policy: ["poddisruptionbudgets"],
  "rbac.authorization.k8s.io": ["rolebindings", "roles"],
  "": ["pods", "services", "persistentvolumeclaims", "configmaps", "secrets", "serviceaccounts"],
};
