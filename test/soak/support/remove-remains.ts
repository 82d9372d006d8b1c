import { kubectl } from "../../e2e/support/quorum.ts";

/** Deletes a stack from the local cluster without its state: the namespaces `STACK` and `STACK-monitoring`, its releases and its records. */
export async function removeRemains(stack: string): Promise<void> {
  await kubectl(["delete", "namespace", stack, `${stack}-monitoring`, "--ignore-not-found"]);
  const names = await kubectl(["get", "configmaps,leases", "--namespace", "quorum-system", "--output", "name"]);
  const own = names.split("\n").filter((name) => name.includes(`-${stack}--`) || name.endsWith(`-inventory-${stack}`));
  if (own.length > 0) await kubectl(["delete", ...own, "--namespace", "quorum-system"]);
}
