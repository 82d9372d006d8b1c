import { gunzipSync, gzipSync } from "node:zlib";
import { isMapping, parseJson } from "../../plan/util/index.ts";
import { ownerLabel } from "../../../components/platform/stack-labels.ts";
import type { StackHome } from "./stack-home.ts";
import { describe, identityOf, keyOf, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";
import type { Wave } from "../runtime/waves.ts";
import { recordsNamespace, systemNamespace } from "../kubernetes/kubectl.ts";

/** The cluster's record of an object that the stack has created. */
export interface InventoryEntry extends ObjectIdentity {
  /** Waves are deleted in reverse order. */
  readonly wave: number;
  /** Set for an object that the engine must never delete. */
  readonly keep?: "protected" | "retained" | undefined;
  /** Set for a Job that has succeeded and has a TTL: it need not run again after its deletion. */
  readonly ended?: boolean | undefined;
  /** Set for an object that the user's own code has declared. Readers that do not know this field ignore it. */
  readonly byUser?: boolean | undefined;
  /** Set for a retained Cluster of CloudNativePG whose removal was allowed, so that later runs do not refuse it again. */
  readonly givenUp?: boolean | undefined;
}

export interface Inventory {
  readonly entries: readonly InventoryEntry[];
  /** The stack's outputs, without secrets. */
  readonly outputs: unknown;
  /** ID of the stack's repository; undefined in format 1, and if the repository has none. */
  readonly owner?: string | undefined;
}

/** Format 1 has no field `format` and no owner. Readers of format 1 can read format 2. */
const format = "2";

export { recordsNamespace, systemNamespace };
/** Marks the inventories of all stacks, so that the namespace is deleted with the last one. */
export const inventoryLabel = "quorum.dev/inventory";
/** Marks the stored releases of all stacks. */
export const releaseLabel = "quorum.dev/release-of";
/** Marks the records of the stacks that the Pulumi CLI deploys. */
export const engineLabel = "quorum.dev/engine-of";
const managedBy = { "app.kubernetes.io/managed-by": "quorum" };

export const systemNamespaceObject: KubeObject = {
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name: systemNamespace, labels: { ...managedBy, "pod-security.kubernetes.io/enforce": "restricted" } },
};

/** @param name `StackHome.name`, usually the stack's name */
export function inventoryIdentity(name: string): ObjectIdentity {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    namespace: recordsNamespace(),
    name: `quorum-inventory-${name.toLowerCase().replace(/_/g, "-")}`,
  };
}

export function entriesOf(waves: readonly Wave[]): InventoryEntry[] {
  return waves.flatMap((wave, index) =>
    wave.objects.map((desired) => {
      const keep = desired.protect ? "protected" : desired.retain ? "retained" : undefined;
      return {
        ...identityOf(desired.object),
        wave: index,
        ...(keep === undefined ? {} : { keep }),
        ...(desired.byUser && { byUser: true }),
      };
    }),
  );
}

/** The union of both lists; for an object in both, the later entry wins. */
export function unionOf(earlier: readonly InventoryEntry[], later: readonly InventoryEntry[]): InventoryEntry[] {
  return [...new Map([...earlier, ...later].map((entry) => [keyOf(entry), entry])).values()];
}

/** The entries of `earlier` that are not in `later`. */
export function withoutThose(earlier: readonly InventoryEntry[], later: readonly InventoryEntry[]): InventoryEntry[] {
  const keys = new Set(later.map(keyOf));
  // An entry of a cluster-scoped kind has a namespace if its scope was unknown when it was recorded.
  return earlier.filter((entry) => !keys.has(keyOf(entry)) && !keys.has(keyOf({ ...entry, namespace: undefined })));
}

/** A ConfigMap is limited to 1 MiB. Larger lists are compressed; older readers never saw a list of that size. */
const largestList = 900_000;
const packedKey = "objects.json.gz";

/** The ConfigMap that contains an inventory, one object per line for readability. */
export function inventoryObject(home: StackHome, inventory: Omit<Inventory, "owner">): KubeObject {
  const { apiVersion, kind, namespace = "", name } = inventoryIdentity(home.name);
  const { stack, owner } = home;
  const objects = `[\n${inventory.entries.map((entry) => JSON.stringify(entry)).join(",\n")}\n]\n`;
  const isPacked = Buffer.byteLength(objects) > largestList;
  return {
    apiVersion,
    kind,
    metadata: {
      name,
      namespace,
      labels: { ...managedBy, [inventoryLabel]: stack, ...(owner !== undefined && { [ownerLabel]: owner }) },
    },
    data: {
      format,
      ...(owner !== undefined && { owner }),
      ...(!isPacked && { "objects.json": objects }),
      "outputs.json": `${JSON.stringify(inventory.outputs, null, 2)}\n`,
    },
    ...(isPacked && { binaryData: { [packedKey]: gzipSync(objects).toString("base64") } }),
  };
}

/** @throws if the object was edited and is no longer readable */
export function readInventory(object: KubeObject): Inventory {
  const { data = {}, binaryData = {} } = object as {
    readonly [Kind in "data" | "binaryData"]?: Record<string, string>;
  };
  try {
    const packed = binaryData[packedKey];
    const objects = packed === undefined ? data["objects.json"] : gunzipSync(Buffer.from(packed, "base64")).toString();
    const entries = parseJson(objects ?? "", "the stack's inventory");
    if (!Array.isArray(entries) || !entries.every(isEntry)) throw new Error("it is not a list of objects");
    return {
      entries,
      outputs: parseJson(data["outputs.json"] ?? "{}", "the stack's inventory"),
      owner: data["owner"],
    };
  } catch (error) {
    throw new Error(
      `${describe(identityOf(object))} cannot be read; restore it, or delete it so that the stack's objects are found by their labels`,
      { cause: error },
    );
  }
}

function isEntry(value: unknown): value is InventoryEntry {
  if (!isMapping(value)) return false;
  const { apiVersion, kind, name, namespace = "default", wave } = value;
  return (
    [apiVersion, kind, name, namespace].every((text) => typeof text === "string" && text !== "") &&
    Number.isInteger(wave)
  );
}

export function sameInventory(a: Inventory, b: Inventory): boolean {
  const text = ({ entries, outputs, owner }: Inventory) => JSON.stringify([entries, outputs, owner]);
  return text(a) === text(b);
}
