/** Settings that determine whether the monitoring survives the failure of one pod. */
export interface AvailabilityOptions {
  readonly fromOwner?: boolean | undefined;
  readonly prometheus: { readonly enabled: boolean; readonly replicas: number };
  readonly alertmanager: { readonly enabled: boolean; readonly replicas: number; readonly unattended: boolean };
}

const key = "quorum:monitoring";

/**
 * Warnings for components with a single replica: what is lost while it is down, as in each rollout and after a host
 * failure. There are none for local hosts, for a single host, which both replicas would fail with, for tenants,
 * and for stacks without receivers of alerts.
 */
export function availabilityWarnings(
  { prometheus, alertmanager, fromOwner = false }: AvailabilityOptions,
  { local, hasOneHost = false }: { readonly local: boolean; readonly hasOneHost?: boolean },
): string[] {
  if (local || hasOneHost || fromOwner || alertmanager.unattended) return [];
  return [
    ...(prometheus.enabled && prometheus.replicas === 1
      ? [`${key}.prometheus.replicas is 1: while that server is down, there are no metrics and no alerts; set it to 2`]
      : []),
    ...(alertmanager.enabled && alertmanager.replicas === 1
      ? [`${key}.alertmanager.replicas is 1: while that replica is down, no notifications are sent; set it to 2`]
      : []),
  ];
}
