import { type Problem, problemAt } from "../util/index.ts";
import { namespaceRoleOf, type SecuredPods } from "../calls/index.ts";
import { workloadEntries } from "../workloads/index.ts";

/** The fields of a Node that describe the features of its container runtime. */
export interface RuntimeNode {
  readonly metadata: { readonly name: string };
  readonly status?: {
    readonly nodeInfo?: { readonly kernelVersion?: string };
    /** The handler without a name is the default. */
    readonly runtimeHandlers?: readonly {
      readonly name?: string;
      readonly features?: { readonly userNamespaces?: boolean };
    }[];
  };
}

type Users = Readonly<Record<string, SecuredPods & { readonly user?: string | undefined }>>;

/**
 * Keys of services or jobs that run as root in a user namespace; in other Kubernetes namespaces they are the host's
 * root.
 */
export function rootWorkloads(sections: { readonly services?: Users; readonly jobs?: Users }): string[] {
  return workloadEntries(sections)
    .filter((item) => item.user === "root" && namespaceRoleOf(item) === "apps")
    .map(({ key }) => key);
}

/** @see https://kubernetes.io/docs/concepts/workloads/pods/user-namespaces/ */
export const hasUserNamespaces = ({ status }: RuntimeNode): boolean =>
  (status?.runtimeHandlers ?? []).some(({ name = "", features }) => name === "" && features?.userNamespaces === true);

/** Whether a node's Linux is older than 6.3, which first maps user IDs on tmpfs. containerd reports user namespaces regardless. */
export function lacksMappedTmpfs({ status }: RuntimeNode): boolean {
  const [version] = /^\d+\.\d+/.exec(status?.nodeInfo?.kernelVersion ?? "") ?? [];
  return version !== undefined && version.localeCompare("6.3", "en", { numeric: true }) < 0;
}

/**
 * Problems for such services or jobs if no node can start them.
 *
 * @param keys of `rootWorkloads`
 */
export function rootProblems(keys: readonly string[], nodes: readonly RuntimeNode[]): Problem[] {
  if (nodes.length === 0 || nodes.some(hasUserNamespaces)) return [];
  return keys.map((key) =>
    problemAt(`${key}.user`, {
      value: "root",
      rule: "no node of the cluster has user namespaces, which require containerd 2.0, runc 1.2 and Linux 6.3",
      fix: "upgrade these (docs/guides/server-upkeep.md#runc), add podSecurity: baseline, which makes it root on the node too, or set another user ID",
    }),
  );
}
