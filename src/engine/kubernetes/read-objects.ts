import type { ReadOptions } from "../../system/kube-api/client.ts";
import { hasReason, type Kubectl, type ResourceType, type Selection } from "./kubectl.ts";
import type { KubeObject } from "../runtime/objects.ts";

export type KubectlReader = Pick<Kubectl, "find" | "list">;

/** An object, or undefined if it does not exist. */
export function getOne<Item = KubeObject>(
  kubectl: Pick<Kubectl, "find">,
  type: ResourceType,
  namespace: string,
  name: string,
  options?: ReadOptions,
): Promise<Item | undefined> {
  return kubectl.find<Item>(type, { namespace, name }, options);
}

/**
 * Like `list`, but undefined if the cluster lacks a type, or if access is denied: an account that can change a stack may not be able
 * to read everything else.
 */
export async function getPermitted<Item = KubeObject>(
  kubectl: Pick<Kubectl, "list">,
  types: ResourceType | readonly ResourceType[],
  selection?: Selection,
  options?: ReadOptions,
): Promise<Item[] | undefined> {
  try {
    return await kubectl.list<Item>(types, selection, options);
  } catch (error) {
    if (hasReason(error, "Forbidden", "NotServed")) return undefined;
    throw error;
  }
}

/** Every object of a type, or of several, in a namespace. */
export function getMany(
  kubectl: Pick<Kubectl, "list">,
  types: ResourceType | readonly ResourceType[],
  namespace: string,
  labels?: string,
): Promise<KubeObject[]> {
  return kubectl.list(types, { namespace, labels });
}
