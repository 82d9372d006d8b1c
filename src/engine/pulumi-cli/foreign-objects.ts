import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { mapOf, valueAt } from "../../plan/util/index.ts";
import { readEngineRecord } from "../inventory/engine-record.ts";
import { isForeign, type StackHome } from "../inventory/stack-home.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { keyOf, type ObjectIdentity } from "../runtime/objects.ts";
import { parseState } from "./pulumi-state.ts";
import { identityIn } from "./state-objects.ts";

/**
 * Adds the names with which a state has labelled its objects before the stack or its owner was renamed. A refresh can also bring
 * another stack's labels into a state, so a name that has an inventory does not count.
 */
export async function withFormerNames(kubectl: Kubectl, home: StackHome, exported: string): Promise<StackHome> {
  const written = parseState(exported).resources.flatMap(({ inputs, external }) => {
    const labels = mapOf(valueAt(inputs, ["metadata", "labels"])) as Record<string, string>;
    if (external === true || !isForeign(labels, home)) return [];
    return { stack: labels[stackLabel] ?? "", owner: labels[ownerLabel] };
  });
  const formerNames: typeof written = [];
  for (const name of new Map(written.map((each) => [JSON.stringify(each), each])).values())
    if ((await readEngineRecord(kubectl, { ...name, existing: undefined })).engine !== "direct") formerNames.push(name);
  return { ...home, formerNames };
}

/** A state from which Pulumi drops these objects without deleting them; undefined if there are none. */
export function withoutDeleting(exported: string, foreign: readonly ObjectIdentity[]): object | undefined {
  if (foreign.length === 0) return undefined;
  const keys = new Set(foreign.map(keyOf));
  const { resources, withResources } = parseState(exported);
  return withResources(
    resources.map((resource) => {
      const identity = identityIn(resource);
      const isSpared = identity !== undefined && keys.has(keyOf(identity));
      return isSpared ? { ...resource, protect: false, retainOnDelete: true } : resource;
    }),
  );
}
