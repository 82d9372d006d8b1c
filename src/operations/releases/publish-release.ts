import type { Config } from "../../config/parse.ts";
import { type Kubectl, ApiError } from "../../engine/kubernetes/kubectl.ts";
import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import type { ObjectIdentity } from "../../engine/runtime/objects.ts";
import { releaseAnnotation, releasedAtAnnotation } from "../../plan/monitoring/index.ts";
import { portsOf } from "../../plan/services/index.ts";

/**
 * Tells dashboards and notifications the latest release, by annotations that kube-state-metrics reports: of the services' namespaces, or
 * on a shared platform, where it cannot read those, of their Services. An account that may not change these has no release there.
 *
 * @param text undefined removes it
 */
export async function publishRelease(kubectl: Kubectl, config: Config, text: string | undefined): Promise<void> {
  if (!config.monitoring.kubeStateMetrics.enabled && config.monitoring.ofOwner?.metrics !== true) return;
  const time = text === undefined ? null : String(Math.round(Date.now() / 1000));
  const patch = { metadata: { annotations: { [releaseAnnotation]: text ?? null, [releasedAtAnnotation]: time } } };
  const byNamespace = Map.groupBy(serviceNamespaces(config), ([, namespace]) => namespace);
  const targets = [...byNamespace].flatMap(([namespace, services]): ObjectIdentity[] => {
    if (config.platform !== "shared") return [{ apiVersion: "v1", kind: "Namespace", name: namespace }];
    const names = services.flatMap(([name]) => (portsOf(config.services[name] ?? {}).length > 0 ? name : []));
    return text === undefined ? [] : names.map((name) => ({ apiVersion: "v1", kind: "Service", namespace, name }));
  });
  await Promise.all(
    targets.map((target) =>
      kubectl.patch(target, target, patch, { manager: "quorum-release" }).catch((error: unknown) => {
        if (!(error instanceof ApiError)) throw error;
      }),
    ),
  );
}
