/** NetworkPolicy implementations, distinguished by how they deviate from the Kubernetes documentation. */
export const policyEnforcers = ["cilium", "calico", "vpc-cni", "other", "none"] as const;
export type PolicyEnforcerName = (typeof policyEnforcers)[number];

/** Distributions and managed services with behavior that API responses do not show. */
export const platforms = [
  "aks",
  "aks-automatic",
  "docker-desktop",
  "eks",
  "eks-auto",
  "gke",
  "gke-autopilot",
  "hetzner",
  "k3d",
  "k3s",
  "kind",
  "microk8s",
  "minikube",
  "openshift",
  "rke2",
] as const;

export type PlatformName = (typeof platforms)[number];

/** API groups of add-ons that change a plan. */
export const knownApis = ["elbv2.k8s.aws", "gateway.networking.k8s.io", "metallb.io"] as const;
