import type { HttpRequest } from "./connection.ts";

/** Throws if this process may no longer use the cluster. Before a write, it first makes sure. */
type Fence = (isWrite: boolean) => Promise<void>;

let current: Fence | undefined;

/** Until the result is disposed, each attempt of a request has to pass the fence. Requests for Leases are exempt, as the fence sends them. */
export function fenceRequests(fence: Fence): Disposable {
  current = fence;
  return { [Symbol.dispose]: () => void (current = undefined) };
}

export async function passFence({ method, path }: HttpRequest): Promise<void> {
  if (current === undefined || path.startsWith("/apis/coordination.k8s.io/")) return;
  await current(method !== "GET" && !/[?&]dryRun=All/.test(path) && !path.startsWith("/apis/authorization.k8s.io/"));
}
