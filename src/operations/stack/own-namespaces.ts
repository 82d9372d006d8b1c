import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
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
  for (const { metadata } of await readNamespaces(kubectl, [...roles.keys()])) {
    const { name, labels = {} } = metadata;
    const { [stackLabel]: other, [ownerLabel]: owner } = labels;
    const role = roles.get(name);
    if (isOurs(labels, plainHome(id.stack, id.owner)) || (other === undefined && role === undefined)) continue;
    const key = role === undefined ? "the namespace of its manifests or chart" : `quorum:namespaces.${role}`;
    const fix = `give stack ${id.stack} another one in ${key}, and run npx quorum up`;
    const reason =
      other === undefined
        ? `no stack; ${fix}`
        : other !== id.stack
          ? `stack ${other}; use --stack ${other}, or ${fix}`
          : `the stack ${other} of another repository; ${fix}. Only if ${owner ?? ""} is this repository's ID, and not another app's, add it to Pulumi.yaml, under config: \`quorum:owner: ${owner ?? ""}\``;
    throw new Error(`stack ${id.stack} is not deployed in the namespace ${name}, which belongs to ${reason}`);
  }
}

/** The namespaces that exist and that the user can read: a developer may have a role in only some of them. */
async function readNamespaces(kubectl: Kubectl, names: readonly string[]): Promise<KubeObject[]> {
  try {
    return await kubectl.get(names.map((name) => ({ apiVersion: "v1", kind: "Namespace", name })));
  } catch (error) {
    if (!isForbidden(error)) throw error;
    return names.length === 1 ? [] : (await Promise.all(names.map((name) => readNamespaces(kubectl, [name])))).flat();
  }
}
