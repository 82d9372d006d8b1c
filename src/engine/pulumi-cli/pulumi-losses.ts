import { parseJson } from "../../plan/util/index.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { findLosses, deletedStatefulSets, type DataLoss, type Resizing } from "../inventory/data-loss.ts";
import type { KubeObject, ObjectIdentity } from "../runtime/objects.ts";
import { parseState, type StateResource } from "./pulumi-state.ts";

interface Step {
  readonly op: string;
  readonly oldState?: StateResource;
  readonly newState?: StateResource;
}

/** Data that an `up` of the Pulumi CLI would permanently delete, including by replacements. Changes nothing. */
export async function lossesOfPreview(kubectl: Kubectl, previewed: string): Promise<DataLoss[]> {
  const { steps = [] } = parseJson(previewed, "pulumi's answer") as { readonly steps?: readonly Step[] };
  const removed = steps.flatMap(({ op, oldState }) =>
    ["delete", "delete-replaced"].includes(op) ? objectsOfState(oldState) : [],
  );
  const updates = steps.flatMap(({ op, newState }) => (op === "update" && newState !== undefined ? [newState] : []));
  const resized = updates.flatMap(identityOf).filter(({ kind }) => kind === "StatefulSet");
  const changes = (await kubectl.get(resized)).map((live): Resizing => {
    const after = updates.find((state) => identityOf(state).some((item) => isSame(item, live)));
    const object = after?.inputs as unknown as KubeObject;
    return { desired: { object, ignoreChanges: [] }, object, live };
  });
  return lossesWith(kubectl, removed, changes);
}

/** Data that `destroy` would permanently delete, according to the exported state. Protected resources are kept. */
export async function lossesOfDestroy(kubectl: Kubectl, exported: string): Promise<DataLoss[]> {
  const going = parseState(exported).resources.filter(({ protect }) => protect !== true);
  return lossesWith(kubectl, going.flatMap(objectsOfState), []);
}

async function lossesWith(
  kubectl: Kubectl,
  removed: readonly ObjectIdentity[],
  changes: readonly Resizing[],
): Promise<DataLoss[]> {
  const removals = removed.map((entry) => ({ entry, keptBecause: undefined }));
  return findLosses(kubectl, { changes: [...(await deletedStatefulSets(kubectl, removed)), ...changes], removals });
}

function objectsOfState(state: StateResource | undefined): ObjectIdentity[] {
  return state?.retainOnDelete === true ? [] : identityOf(state);
}

function identityOf(state: StateResource | undefined): ObjectIdentity[] {
  const { apiVersion, kind } = state?.inputs ?? {};
  if (state?.type.startsWith("kubernetes:") !== true || typeof apiVersion !== "string" || typeof kind !== "string")
    return [];
  const [name = "", namespace] = (state.id ?? "").split("/").reverse();
  return [{ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) }];
}

const isSame = ({ kind, name, namespace }: ObjectIdentity, { kind: other, metadata }: KubeObject) =>
  kind === other && name === metadata.name && namespace === metadata.namespace;
