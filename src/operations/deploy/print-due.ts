import { isFailedRequest } from "../../engine/kubernetes/kubectl.ts";
import { prometheusEndpoint } from "../../program/cluster/prometheus-query.ts";
import { dueAlerts } from "../due/due-alerts.ts";
import { dueOnNodes } from "../due/due-nodes.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { DeployRun } from "./deployment.ts";

/** Prints what the owner has to do, if anything: an owner without a receiver of alerts may only ever run `up`. */
export async function printDue({ stack, log }: DeployRun): Promise<void> {
  const { config, kubectl } = await openStackCluster(stack);
  // A forwarded port uses the API server that an earlier request has chosen, as the one in the kubeconfig may be off or have moved.
  const nodes =
    config.controlPlane.mode === "kubeadm"
      ? await kubectl.list("nodes", {}, { timeoutSeconds: 5 }).catch((error: unknown) => {
          // The deployment has succeeded, even if its nodes cannot be read.
          if (!isFailedRequest(error)) throw error;
          return [];
        })
      : [];
  const alerts = await dueAlerts(
    kubectl,
    config.monitoring.prometheus.enabled ? prometheusEndpoint(config) : undefined,
    stack.name,
  );
  for (const line of [...dueOnNodes(nodes, stack.name), ...alerts]) log(`due: ${line}`);
}
