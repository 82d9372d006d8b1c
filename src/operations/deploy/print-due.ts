import { isFailedRequest } from "../../engine/kubernetes/kubectl.ts";
import { getItems } from "../../engine/kubernetes/read-objects.ts";
import { prometheusEndpoint } from "../../program/cluster/prometheus-query.ts";
import { dueAlerts } from "../due/due-alerts.ts";
import { dueOnNodes } from "../due/due-nodes.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { DeployRun } from "./deployment.ts";

/** Prints what the owner has to do, if anything: an owner without a receiver of alerts may only ever run `up`. */
export async function printDue({ stack, log }: DeployRun): Promise<void> {
  const { config, kubectl } = await openStackCluster(stack);
  const [nodes, alerts] = await Promise.all([
    config.controlPlane.mode === "kubeadm"
      ? getItems(kubectl, ["nodes"], { timeoutSeconds: 5 }).catch((error: unknown) => {
          // The deployment has succeeded, even if its nodes cannot be read.
          if (!isFailedRequest(error)) throw error;
          return [];
        })
      : [],
    dueAlerts(kubectl, config.monitoring.prometheus.enabled ? prometheusEndpoint(config) : undefined, stack.name),
  ]);
  for (const line of [...dueOnNodes(nodes, stack.name), ...alerts]) log(`due: ${line}`);
}
