import { oneProblem, type Problem } from "../util/index.ts";

/** Name of the image in data/images.yaml, and of the workload that runs it. */
export const policyEnforcer = "kube-network-policies";

/** Settings of a control plane that determine the NetworkPolicy enforcer. */
export type EnforcedNetwork =
  | { readonly mode: "existing" }
  | {
      readonly mode: "kubeadm";
      readonly local?: boolean | undefined;
      readonly network?:
        | {
            readonly plugin?: "routed" | "flannel" | "wireguard" | "none" | undefined;
            readonly enforcePolicies?: boolean | undefined;
          }
        | undefined;
    };

/**
 * Whether the stack installs a NetworkPolicy enforcer: quorum's plugins do not enforce them, and every other
 * plugin is the user's own.
 */
export function installsPolicyEnforcer(controlPlane: EnforcedNetwork): boolean {
  if (controlPlane.mode === "existing") return false;
  const { local = false, network = {} } = controlPlane;
  return network.plugin !== "none" && (network.enforcePolicies ?? local);
}

/** A control plane without the enforcer. */
export function withoutPolicyEnforcer<ControlPlane extends EnforcedNetwork>(controlPlane: ControlPlane): ControlPlane {
  if (controlPlane.mode === "existing" || !installsPolicyEnforcer(controlPlane)) return controlPlane;
  return { ...controlPlane, network: { ...controlPlane.network, enforcePolicies: false } };
}

/** Hosts where no one has decided on the enforcement of NetworkPolicies: in edition 1 of the stack file nothing enforces them by default. */
export function policyEnforcerWarnings(controlPlane: EnforcedNetwork): string[] {
  if (controlPlane.mode === "existing" || installsPolicyEnforcer(controlPlane)) return [];
  const { plugin, enforcePolicies } = controlPlane.network ?? {};
  if (plugin === "none" || enforcePolicies !== undefined) return [];
  return [
    "nothing on these hosts enforces NetworkPolicies, so every pod can connect to every other one; set quorum:controlPlane.network.enforcePolicies to true, or to false to accept it",
  ];
}

export function policyEnforcerProblems(controlPlane: EnforcedNetwork): Problem[] {
  if (controlPlane.mode === "existing") return [];
  const { plugin, enforcePolicies } = controlPlane.network ?? {};
  if (plugin !== "none" || enforcePolicies !== true) return [];
  return oneProblem("quorum:controlPlane.network.enforcePolicies", {
    value: "true",
    rule: 'with network.plugin "none" the site\'s own plugin is what enforces NetworkPolicies',
    fix: "remove it, or set plugin to routed",
  });
}
