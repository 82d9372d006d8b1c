import { type Kubectl, ApiError, type Permission } from "./kubectl.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** The error for a missing permission. It counts as the API server's refusal, to which the command line adds the roles of the command. */
export function accessError({ verb, resource, subresource, namespace }: Permission): Error {
  const what = `${resource}${subresource === undefined ? "" : `/${subresource}`}`;
  const where = namespace === undefined ? "the cluster" : `the namespace ${namespace}`;
  return new Error(`this account may not ${verb} ${what} in ${where}, so nothing was changed`, {
    cause: new ApiError({ code: 403, reason: "Forbidden" }),
  });
}

/** @throws with the first of these permissions that the account lacks */
export async function requireAccess(kubectl: Kubectl, permissions: readonly Permission[]): Promise<void> {
  const answers = await Promise.all(permissions.map((permission) => kubectl.denies(permission)));
  const missing = permissions[answers.indexOf(true)];
  if (missing !== undefined) throw accessError(missing);
}

/** What it takes to restart these workloads. Roles differ by namespace, so one workload of each stands for the others. */
export function restartPermissions(workloads: readonly KubeObject[]): Permission[] {
  return [...new Map(workloads.map((workload) => [workload.metadata.namespace, workload]))].map(
    ([namespace, { kind, metadata }]) => ({
      verb: "patch",
      resource: `${kind.toLowerCase()}s.apps/${metadata.name}`,
      namespace,
    }),
  );
}
