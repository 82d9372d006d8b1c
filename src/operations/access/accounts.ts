import { isDeepStrictEqual } from "node:util";
import { holderOf } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { type Kubectl, LiveObjects, systemNamespace } from "../../engine/kubernetes/kubectl.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { type Account, accountObjects } from "../../plan/security/index.ts";
import { contentHash, listOf, mapOf } from "../../plan/util/index.ts";
import type { ReleaseOwner } from "../records/release.ts";

const accountLabel = "quorum.dev/ci-account";
const roleLabel = "quorum.dev/role";
const accountKinds = [
  ...["ServiceAccount", "Secret"].map((kind) => ({ apiVersion: "v1", kind })),
  ...["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"].map((kind) => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind,
  })),
];
const deleteSeconds = 60;

/** A label's value has at most 63 characters. */
const labelValueOf = (name: string): string =>
  name.length <= 63 ? name : `${name.slice(0, 46)}-${contentHash({ name }).slice(0, 16)}`;

const findObjects = (kubectl: Kubectl, name: string): Promise<KubeObject[]> =>
  kubectl.listByLabel(accountKinds, `${accountLabel}=${labelValueOf(name)}`);

/** Creates an account, or replaces its permissions and keeps its token. @returns whether it existed */
export async function writeAccount(
  kubectl: Kubectl,
  account: Omit<Account, "labels" | "systemNamespace">,
): Promise<boolean> {
  const labels = { [accountLabel]: labelValueOf(account.name), [roleLabel]: account.role };
  const objects = accountObjects({ ...account, labels, systemNamespace }) as KubeObject[];
  const [existing, wanted] = [await findObjects(kubectl, account.name), new LiveObjects(objects)];
  const surplus = existing.filter((object) => wanted.find(identityOf(object)) === undefined);
  // The role of a binding is immutable.
  const rebound = existing.filter(
    (object) => !isDeepStrictEqual(object["roleRef"], (wanted.find(identityOf(object)) ?? object)["roleRef"]),
  );
  await kubectl.remove(rebound.map(identityOf), deleteSeconds);
  await kubectl.apply(objects, { dryRun: false });
  await kubectl.remove(surplus.map(identityOf), deleteSeconds);
  return existing.length > 0;
}

/** Deletes an account with its token. @returns whether it existed */
export async function removeAccount(kubectl: Kubectl, name: string): Promise<boolean> {
  const existing = await findObjects(kubectl, name);
  await kubectl.remove(existing.map(identityOf), deleteSeconds);
  return existing.length > 0;
}

/** An account, as `credentials list --json` has it. */
export interface ListedAccount {
  readonly name: string;
  readonly role: string;
  /** Empty for an account with a token. */
  readonly groups: readonly string[];
  /** When it was created, in ISO 8601. */
  readonly created: string;
}

export const boundGroups = (binding: KubeObject | undefined): string[] =>
  listOf(binding?.["subjects"])
    .map(mapOf)
    .flatMap(({ kind, name }) => (kind === "Group" ? String(name) : []));

/** A stack's accounts. Each has one binding in the namespace of the releases. */
export async function listAccounts(kubectl: Kubectl, { stack, owner }: ReleaseOwner): Promise<ListedAccount[]> {
  return (await getMany(kubectl, "rolebindings", systemNamespace, accountLabel)).flatMap((binding) => {
    const { metadata } = binding;
    const name = holderOf(metadata.name, stack, owner);
    if (name === undefined) return [];
    // Earlier versions had only the accounts of CI, without this label.
    const role = metadata.labels?.[roleLabel] ?? name;
    return { name, role, groups: boundGroups(binding), created: String(metadata["creationTimestamp"]) };
  });
}
