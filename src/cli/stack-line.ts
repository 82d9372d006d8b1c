import { lastContext } from "../local/tool-clusters.ts";
import { mapOf } from "../plan/util/index.ts";
import { thisMachine, unsupportedReasons } from "../system/machine-facts.ts";
import type { Options } from "./options/options.ts";

/**
 * The first line of a command: `stack prod on context eu`.
 *
 * @param controlPlane that section, which is not validated yet: `up` and `pull` can repair a stack file first
 */
export function stackLine({ stack, stackOrigin }: Options, controlPlane: unknown): string {
  return `stack ${stack}${stackOrigin === "PULUMI_STACK" ? " (from PULUMI_STACK)" : ""}${clusterOf(stack, controlPlane)}`;
}

function clusterOf(stack: string, controlPlane: unknown): string {
  const { mode, local, context, clusterName } = mapOf(controlPlane);
  if (typeof context === "string") return ` on context ${context}`;
  if (mode !== "kubeadm") return "";
  if (local !== true) return ` on its own hosts${typeof clusterName === "string" ? `, cluster ${clusterName}` : ""}`;
  if (unsupportedReasons(thisMachine()).length === 0) return " on the local cluster";
  // Until there is one, `chooseCluster` reports its choice.
  const instead = lastContext(stack);
  return instead === undefined ? "" : ` on context ${instead}`;
}
