import type { ClusterRecordFile } from "../../config/record-file.ts";
import { isToolContext } from "../../local/tool-clusters.ts";
import type { ReadApiPath } from "./scrape-targets.ts";
import { isForbidden } from "../../system/kube-api/api-error.ts";

/** A cluster has no ID of its own, but its namespace kube-system cannot be deleted. */
export async function readClusterId(read: ReadApiPath): Promise<string | undefined> {
  return (await read<{ readonly metadata: { readonly uid?: string } }>("/api/v1/namespaces/kube-system"))?.metadata.uid;
}

/** The settings of a stack that name its cluster. */
interface ClusterSettings {
  readonly cluster?: Pick<ClusterRecordFile, "id"> | undefined;
  readonly controlPlane: { readonly mode: string; readonly context?: string | undefined };
}

/**
 * The ID that a stack's cluster must have. The kubeconfig of a cluster that the stack creates comes from its hosts, and each developer has
 * their own cluster of a tool such as OrbStack.
 */
export const expectedClusterId = ({ cluster, controlPlane }: ClusterSettings): string | undefined =>
  controlPlane.mode === "existing" && !isToolContext(controlPlane.context ?? "") ? cluster?.id : undefined;

/** @throws if the stack's context is of another cluster than the recorded one: names such as `default` are in many kubeconfigs */
export async function refuseOtherCluster(
  read: ReadApiPath,
  config: ClusterSettings,
  stack: string,
  warn: (warning: string) => void,
): Promise<void> {
  const expected = expectedClusterId(config);
  if (expected === undefined) return;
  const [file, context] = [`cluster.${stack}.yaml`, `context "${config.controlPlane.context ?? ""}"`];
  const live = await readClusterId(read).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
    warn(`whether ${context} is the cluster of ${file} is not checked: ${(error as Error).message}`);
    return expected;
  });
  if (live === expected) return;
  throw new Error(
    `${file} has id ${expected}, but the cluster of ${context} has ${live ?? "none"}, so nothing was changed; use the kubeconfig of the stack's cluster (KUBECONFIG, or quorum:controlPlane.kubeconfig). If the cluster was created again, or the stack is to move to this one, record it: npx quorum inspect --stack ${stack}`,
  );
}
