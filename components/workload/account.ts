import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type ApiPermissions, permissionRules } from "../../src/plan/services/index.ts";
import { accountSubjects, grantRole } from "../platform/rbac.ts";

export interface AccountArgs {
  /** RBAC permissions in the namespace: resource to verbs. If set, the process gets a token. @default none */
  readonly access?: ApiPermissions | undefined;
  /** ServiceAccount of the pods. @default one of the component's own, without a token */
  readonly serviceAccount?:
    | {
        /** Name of an existing account, whose token the process gets. @default a new account */
        readonly name?: pulumi.Input<string> | undefined;
        /** Whether the process gets the token of an existing account even without `access`. @default true */
        readonly hasToken?: boolean | undefined;
        /** Annotations of a new account, which cloud providers use to grant permissions. @default none */
        readonly annotations?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
      }
    | undefined;
}

/** Whether the process of a pod needs a token for the API server. */
export const needsToken = ({ access = {}, serviceAccount }: AccountArgs) =>
  Object.keys(access).length > 0 || (serviceAccount?.name !== undefined && serviceAccount.hasToken !== false);

/**
 * Creates the ServiceAccount of pods, unless they use an existing one, and its permissions in their namespace.
 *
 * @returns its name, as an output that waits for the permissions
 */
export function createAccount(
  name: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  { access = {}, serviceAccount = {} }: AccountArgs,
  parent: pulumi.Resource,
): pulumi.Output<string> {
  const opts = { parent };
  const { annotations } = serviceAccount;
  const account =
    serviceAccount.name === undefined
      ? new k8s.core.v1.ServiceAccount(
          `${name}-account`,
          { metadata: { ...metadata, ...(annotations && { annotations }) }, automountServiceAccountToken: false },
          opts,
        ).metadata.name
      : pulumi.output(serviceAccount.name);
  if (Object.keys(access).length === 0) return account;
  const grant = { metadata, rules: permissionRules(access), subjects: accountSubjects(account, metadata.namespace) };
  const binding = grantRole(name, grant, opts, { role: `${name}-role`, binding: `${name}-role-binding` });
  return pulumi.all([account, binding.metadata.name]).apply(([created]) => created);
}
