import { type KubeObject, ownersOf } from "../../../src/engine/runtime/objects.ts";
import { keyOf } from "../stored-cluster.ts";

export const timestamp = (milliseconds: number = Date.now()): string =>
  new Date(milliseconds).toISOString().replace(/\.\d+/, "");

/** The objects of a cluster. A change replaces an object, so a copy of the store can share them. */
export class Store {
  readonly objects: Map<string, KubeObject>;
  /** Counts the objects that were ever created. */
  created: number;

  constructor(original?: Store) {
    this.objects = new Map(original?.objects);
    this.created = original?.created ?? 0;
  }

  get(kind: string, namespace: string | undefined, name: string = ""): KubeObject | undefined {
    return this.objects.get([kind, namespace, name].join("_"));
  }

  list(kind: string, owner?: KubeObject): KubeObject[] {
    return [...this.objects.values()].filter(
      (object) => object.kind === kind && (owner === undefined || isOwnedBy(object, owner)),
    );
  }

  put(object: KubeObject): KubeObject {
    this.objects.set(keyOf(object), object);
    return object;
  }

  create(object: KubeObject, owner?: KubeObject): KubeObject {
    const owned = owner && {
      namespace: owner.metadata.namespace ?? "",
      ownerReferences: [{ kind: owner.kind, name: owner.metadata.name, uid: owner.metadata["uid"], controller: true }],
    };
    const identity = { uid: `uid-${++this.created}`, creationTimestamp: timestamp() };
    return this.put({ ...object, metadata: { ...object.metadata, ...owned, ...identity } });
  }

  /** Also removes what the object owns or contains. */
  remove(object: KubeObject): void {
    this.objects.delete(keyOf(object));
    for (const other of this.objects.values())
      if (
        isOwnedBy(other, object) ||
        (object.kind === "Namespace" && other.metadata.namespace === object.metadata.name)
      )
        this.remove(other);
  }
}

const isOwnedBy = (object: KubeObject, owner: KubeObject): boolean =>
  ownersOf(object).some(({ uid }) => uid === owner.metadata["uid"]);
