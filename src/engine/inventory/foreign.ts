import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { describe, type DesiredObject, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { count } from "../../plan/util/index.ts";
import { isForeign, isOurs, type StackHome } from "./stack-home.ts";
import type { Inventory } from "./inventory.ts";

/**
 * Objects that others have created must not be changed, and `down` must never delete them. The labels decide: an inventory only
 * vouches for an object that has lost them.
 *
 * @param isState whether the inventory is Pulumi's state, which also has the objects from before a rename, or from before owners existed
 * @throws with every such object and the possible fixes
 */
export function refuseForeign(
  candidates: readonly { readonly desired: Pick<DesiredObject, "key">; readonly live: KubeObject | undefined }[],
  home: StackHome,
  inventory: Inventory | undefined,
  isState: boolean,
): void {
  const listed = new Set((inventory?.entries ?? []).map(keyOf));
  const isVouchedFor = (key: string, { metadata: { labels } }: KubeObject): boolean =>
    listed.has(key) && (isState ? !isForeign(labels, home) : labels?.[stackLabel] === undefined);
  const foreign = candidates.flatMap(({ desired, live }) =>
    live === undefined || isVouchedFor(desired.key, live) || isOurs(live.metadata.labels, home) ? [] : [live],
  );
  if (foreign.length === 0) return;
  const lines = foreign.map((live) => `  ${describe(identityOf(live))}${ownerDescription(live)}`);
  const owners = new Set(
    foreign
      .filter(({ metadata }) => metadata.labels?.[stackLabel] === home.stack)
      .map(({ metadata }) => metadata.labels?.[ownerLabel]),
  );
  const [owner] = owners;
  const ownId =
    owners.size === 1 && owner !== undefined && owner !== home.owner
      ? `; only if ${owner} is this repository's ID, and not another app's, add it to Pulumi.yaml, under config: \`quorum:owner: ${owner}\``
      : "";
  const labels = Object.entries({ [stackLabel]: home.stack, [ownerLabel]: home.owner }).flatMap(([key, value]) =>
    value === undefined ? [] : [`${key}=${value}`],
  );
  // Adopting them would overwrite that stack's app, and let `down` delete it.
  const fix = foreign.some(({ metadata }) => metadata.labels?.[stackLabel] !== undefined)
    ? "use other names (quorum:namespaces), or another cluster"
    : `use other names, or let the stack adopt them, after which up overwrites and down deletes them (kubectl label … ${labels.join(" ")} --overwrite)`;
  throw new Error(
    `${count(lines.length, "object")} of the program already ${lines.length === 1 ? "exists" : "exist"} in the cluster, but ${lines.length === 1 ? "does" : "do"} not belong to the stack; ${fix}${ownId}:\n${lines.join("\n")}`,
  );
}

function ownerDescription({ metadata }: KubeObject): string {
  const { [stackLabel]: stack, [ownerLabel]: owner } = metadata.labels ?? {};
  if (stack === undefined) return "";
  return ` (of stack ${stack}${owner === undefined ? "" : ` of ${owner}`})`;
}
