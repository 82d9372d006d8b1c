import { parseJson } from "../../plan/util/index.ts";
import { hasReason, type Kubectl, type KubectlCall } from "./kubectl.ts";
import type { KubeObject } from "../runtime/objects.ts";

export type KubectlCaller = Pick<Kubectl, "call">;

/** An object, or undefined if it does not exist. */
export async function getOne<Item = KubeObject>(
  kubectl: KubectlCaller,
  kind: string,
  namespace: string,
  name: string,
  call?: KubectlCall,
): Promise<Item | undefined> {
  const text = await kubectl.call(["get", kind, name, "-n", namespace, "--ignore-not-found", "-o", "json"], call);
  return text.trim() === "" ? undefined : (parseJson(text, "kubectl's output") as Item);
}

/**
 * All objects that `kubectl get` finds.
 *
 * @param args arguments after `get`, such as `["pods", "-A"]`
 * @throws KubectlError
 */
export async function getItems<Item = KubeObject>(
  kubectl: KubectlCaller,
  args: readonly string[],
  call?: KubectlCall,
): Promise<Item[]> {
  const text = await kubectl.call(["get", ...args, "-o", "json"], call);
  return (parseJson(text, "kubectl's output") as { items: Item[] }).items;
}

/**
 * Like `getItems`, but undefined if the cluster lacks the kind, or if access is denied: an account that can change a stack may not be able
 * to read everything else.
 */
export async function getPermitted<Item = KubeObject>(
  kubectl: KubectlCaller,
  args: readonly string[],
): Promise<Item[] | undefined> {
  try {
    return await getItems<Item>(kubectl, args);
  } catch (error) {
    if (hasReason(error, "Forbidden", "NotServed")) return undefined;
    throw error;
  }
}

/** Every object of a kind, or of several separated by commas, in a namespace. */
export function getMany(
  kubectl: KubectlCaller,
  kind: string,
  namespace: string,
  selector?: string,
): Promise<KubeObject[]> {
  return getItems(kubectl, [kind, "-n", namespace, ...(selector === undefined ? [] : ["-l", selector])]);
}
