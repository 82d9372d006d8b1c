import type { StackKeys } from "../../config/schema/slice.ts";
import { type HostSettings, isNode, publicAddressOf } from "../control-plane/layout/index.ts";
import { oneProblem, type Problem } from "../util/index.ts";

interface HostPortSettings {
  readonly ingress: Pick<StackKeys["ingress"], "controller" | "expose">;
  readonly controlPlane:
    | { readonly mode: "existing" }
    | { readonly mode: "kubeadm"; readonly hosts: Readonly<Record<string, HostSettings>> };
}

/** The addresses of the nodes, if the ingress controller listens on them. */
export function hostPortAddresses({ ingress, controlPlane }: HostPortSettings): string[] | undefined {
  if (ingress.expose.hostPorts !== true || controlPlane.mode !== "kubeadm") return undefined;
  return Object.values(controlPlane.hosts)
    .filter(({ role }) => isNode(role))
    .map(publicAddressOf)
    .sort();
}

export function hostPortProblems({ ingress: { controller, expose }, controlPlane }: HostPortSettings): Problem[] {
  if (expose.hostPorts !== true) return [];
  const problem = (rule: string, fix: string) =>
    oneProblem("quorum:ingress.expose.hostPorts", { value: "true", rule, fix });
  if (controller !== "traefik")
    return problem(`controller is ${controller}`, "set that to traefik, or remove hostPorts");
  if (controlPlane.mode !== "kubeadm")
    return problem(
      "the addresses of an existing cluster's nodes are not known",
      "remove it, and use the cluster's load balancer",
    );
  const other = (["address", "loadBalancerClass", "annotations"] as const).find((key) => expose[key] !== undefined);
  return other === undefined ? [] : problem(`${other} is for a load balancer`, "remove one of them");
}
