import { listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** A PersistentVolume that is a directory of one node. */
export interface NodeVolume {
  readonly object: KubeObject;
  readonly node: string;
  readonly path: string;
  /** The namespace and the name of the claim that it is or was bound to. */
  readonly namespace: string;
  readonly claim: string;
}

/** Those of these PersistentVolumes that are directories of one node, and have been claimed. */
export function nodeVolumes(volumes: readonly KubeObject[]): NodeVolume[] {
  return volumes.flatMap((object) => {
    const at = (...path: string[]): unknown => valueAt(object, ["spec", ...path]);
    const [node, another] = listOf(at("nodeAffinity", "required", "nodeSelectorTerms"))
      .flatMap((term) => listOf(mapOf(term)["matchExpressions"]).map(mapOf))
      .flatMap(({ key, values }) => (key === "kubernetes.io/hostname" ? listOf(values).map(String) : []));
    const path = at("local", "path") ?? at("hostPath", "path");
    const { namespace, name: claim } = mapOf(at("claimRef"));
    if (node === undefined || another !== undefined || typeof path !== "string" || typeof claim !== "string") return [];
    return [{ object, node, path, namespace: String(namespace), claim }];
  });
}
