/** A Service of the cluster, by its name and namespace. */
export interface ClusterDomainParts {
  readonly service: string;
  readonly namespace: string;
}

/** DNS suffix of Services, which all components assume. */
export const clusterDomain = "cluster.local";

/** A Service's fully qualified name, as the mesh uses it. */
export function serviceHost({ service, namespace }: ClusterDomainParts): string {
  return `${service}.${namespace}.svc.${clusterDomain}`;
}
