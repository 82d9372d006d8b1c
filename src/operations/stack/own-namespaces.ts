import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { list } from "../../plan/util/index.ts";
import type { StackId } from "../records/release-store.ts";
import type { StackNamespace } from "../records/outline.ts";

/**
 * Two stack files can name the same namespace, but only one of them is deployed there.
 *
 * @throws if a namespace of the stack belongs to another stack, or to none
 */
export async function refuseOtherNamespaces(
  kubectl: Kubectl,
  id: StackId,
  namespaces: readonly StackNamespace[],
): Promise<void> {
  const roles = new Map(namespaces.map(({ name, role }) => [name, role]));
  const others = (await readNamespaces(kubectl, [...roles.keys()])).filter(
    ({ metadata: { name, labels } }) =>
      !isOurs(labels, plainHome(id.stack, id.owner)) && (labels?.[stackLabel] ?? roles.get(name)) !== undefined,
  );
  if (others.length > 0) throw otherNamespacesError(id, namespaces, others);
}

/** Names the stack that has the first of `others`, and the keys to change for all of them. */
export function otherNamespacesError(
  id: StackId,
  namespaces: readonly StackNamespace[],
  others: readonly KubeObject[],
): Error {
  const taken = namespaces.filter(({ name }) => others.some(({ metadata }) => metadata.name === name));
  const name = taken[0]?.name ?? "";
  const { labels = {} } = others.find(({ metadata }) => metadata.name === name)?.metadata ?? {};
  const { [stackLabel]: other, [ownerLabel]: owner = id.owner } = labels;
  const keys = taken.map(({ role }) =>
    role ? `quorum:namespaces.${role}` : "the namespace of its manifests or chart",
  );
  const fix = `give stack ${id.stack} another one in ${list([...new Set(keys)])}, and run npx quorum up`;
  const ownId = `. Only if ${owner ?? ""} is this repository's ID, and not another app's, add it to Pulumi.yaml, under config: \`quorum:owner: ${owner ?? ""}\``;
  const reason =
    other === undefined
      ? `no stack; ${fix}`
      : owner === id.owner
        ? `stack ${other}; use --stack ${other}, or ${fix}`
        : `the stack ${other} of another repository; ${fix}${other === id.stack ? ownId : ""}`;
  return new Error(`stack ${id.stack} is not deployed in the namespace ${name}, which belongs to ${reason}`);
}

/** The namespaces that exist and that the user can read: a developer may have a role in only some of them. */
export async function readNamespaces(kubectl: Kubectl, names: readonly string[]): Promise<KubeObject[]> {
  try {
    return await kubectl.get(names.map((name) => ({ apiVersion: "v1", kind: "Namespace", name })));
  } catch (error) {
    if (!isForbidden(error)) throw error;
    return names.length === 1 ? [] : (await Promise.all(names.map((name) => readNamespaces(kubectl, [name])))).flat();
  }
}
