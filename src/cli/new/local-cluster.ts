import { existsSync } from "node:fs";
import { relative } from "node:path";
import { hostState, existingHosts, ownerOf } from "../../local/hosts.ts";
import { registryPort } from "../../local/local-registry.ts";
import { readKubeconfig } from "../../local/tool-clusters.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import type { ClusterChoice } from "./new-stack.ts";

/** This checkout's local cluster, preferring that of stack dev; undefined if none is running. */
export async function localCluster(): Promise<(ClusterChoice & { readonly stack: string }) | undefined> {
  const running = existingHosts().filter((name) => hostState(name) === "running");
  const stacks = new Set(running.flatMap((name) => ownerOf(name)?.stack ?? []));
  const stack = stacks.has("dev") ? "dev" : [...stacks][0];
  if (stack === undefined) return undefined;
  const file = kubeconfigFile(workspace, stack);
  const context = existsSync(file) ? (await readKubeconfig(file))["current-context"] : undefined;
  if (context === undefined) return undefined;
  const registry = `localhost:${registryPort}`;
  return { stack, context, kubeconfig: relative(workspace.root, file), registry, mirror: registry, isLocal: true };
}
