import { formatAddress, formatProblem, parseSubnet, type Problem, problemAt } from "../util/index.ts";

/** The private registry in which a stack on own hosts keeps its builds, if it has no `quorum:images.registry`. */
export const clusterRegistry = {
  /** The host in the references of its images. No DNS server knows it: containerd has its address in a file. */
  host: "registry.quorum.internal",
  /** The name of its objects, which differs from that of `quorum:registry`, so that one can replace the other. */
  name: "built-images",
  pod: "built-images-0",
  claim: "data-built-images-0",
  port: 5000,
} as const;

export const usesClusterRegistry = (images: { readonly registry?: string } | undefined): boolean =>
  images?.registry?.split("/")[0] === clusterRegistry.host;

/** Whether the stack runs that registry, unlike a tenant. */
export const runsClusterRegistry = (images: { readonly registry?: string } | undefined): boolean =>
  images?.registry === clusterRegistry.host;

/** A tenant's place in it, which has the name of its namespace, as two stacks can have one name. */
export const tenantRegistry = (namespace: string): string => `${clusterRegistry.host}/tenants/${namespace}`;

/** The address of its Service. Kubernetes assigns the first 16 addresses of the range only when all others are taken. */
export const clusterRegistryAddress = (serviceSubnet: string): string =>
  formatAddress((parseSubnet(serviceSubnet)?.base ?? 0) + 5);

/** @param feature what cannot work with the cluster's registry */
export function outsideRegistryProblem(feature: string): Problem {
  return problemAt("quorum:images.registry", {
    value: null,
    rule: `${feature} needs a registry outside the cluster`,
    fix: "set one, for example ghcr.io/ACCOUNT",
  });
}

/** @throws if the stack keeps its builds in its cluster */
export function requireOutsideRegistry(images: { readonly registry: string }, feature: string): void {
  if (usesClusterRegistry(images)) throw new Error(formatProblem(outsideRegistryProblem(feature)));
}
