import * as pulumi from "@pulumi/pulumi";
import type { StackConfig } from "../load-config.ts";
import { readPath, withCluster } from "./cluster-reads.ts";

/**
 * The Kubernetes version that charts are rendered for: that of the stack file or of the cluster's record, or else the cluster's own.
 * Undefined if the cluster does not respond, and in a render, which sends no requests.
 */
export async function kubernetesVersionOf({
  controlPlane,
  charts,
  offline,
  cluster: recorded,
}: StackConfig): Promise<string | undefined> {
  const ofRecord = recorded?.kubernetes === undefined ? undefined : `${recorded.kubernetes}.0`;
  const { kubernetesVersion = ofRecord } = controlPlane as { readonly kubernetesVersion?: string };
  const isRequested = controlPlane.mode === "existing" && !offline && Object.keys(charts).length > 0;
  if (kubernetesVersion !== undefined || !isRequested) return kubernetesVersion;
  const { context, kubeconfig } = controlPlane;
  const response = await withCluster({ context, kubeconfig }, (kubectl) =>
    readPath<{ readonly gitVersion: string }>(kubectl, "/version"),
  ).catch((error: unknown) => {
    void pulumi.log.warn(
      `charts are not rendered for the cluster's version, which is not known: ${(error as Error).message}; set quorum:controlPlane.kubernetesVersion`,
    );
    return undefined;
  });
  // Distributions add a suffix, such as +k3s1, which the conditions of charts do not expect.
  return /\d+\.\d+\.\d+/.exec(response?.gitVersion ?? "")?.[0];
}
