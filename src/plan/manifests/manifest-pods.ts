import { type Container, type Labels, type PodTemplate, withContainers } from "../calls/index.ts";

/**
 * Adapts pods to the Pod Security level of the services' namespace. Missing security settings are added: most manifests
 * have none, and their pods would be rejected. If an image runs as root, the kubelet reports it.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
 */
export function settledPods(pods: PodTemplate, labels: Labels): PodTemplate {
  const { spec = {} } = pods;
  const { containers = [], securityContext = {} } = spec;
  const asRoot = [securityContext, ...containers.map((container) => container.securityContext)].some(
    (item) => item?.["runAsUser"] === 0,
  );
  return {
    ...withLabels(pods, labels),
    spec: {
      ...withContainers(pods, restricted),
      securityContext: {
        ...(!asRoot && { runAsNonRoot: true }),
        seccompProfile: { type: "RuntimeDefault" },
        ...securityContext,
      },
    },
  };
}

export function withLabels(pods: PodTemplate, labels: Labels): PodTemplate {
  const { metadata } = pods;
  return { ...pods, metadata: { ...metadata, labels: { ...metadata?.labels, ...labels } } };
}

function restricted(container: Container): Container {
  const { securityContext = {} } = container;
  const { drop = [], ...others } = (securityContext["capabilities"] ?? {}) as { readonly drop?: readonly string[] };
  // Runtimes also understand `all`, but Pod Security does not.
  const capabilities = { drop: drop.includes("ALL") ? drop : ["ALL"], ...others };
  return { ...container, securityContext: { allowPrivilegeEscalation: false, ...securityContext, capabilities } };
}
