import {
  partsBehindSignIn,
  type PartSettings,
  partsWith,
  type PartWith,
  type ProxiedInputs,
  signInProxyRequests,
  rows,
  settingsOf,
} from "../../catalog/index.ts";

/** A monitoring component, and the resource requests of each of its pods. */
export interface MonitoringPart {
  readonly enabled: boolean;
  /** @default 1 */
  readonly replicas?: number | undefined;
  readonly cpuMillis: number;
  readonly memoryMiB: number;
  readonly storageGiB?: number | undefined;
  readonly expose?: unknown;
}

/** Settings of the monitoring that determine how much its pods need. */
export type MonitoringPods = PartSettings<MonitoringPart, PartWith<"pods">> &
  ProxiedInputs & { readonly signIn?: { readonly replicas: number } | undefined };

/** The components in the monitoring's own namespace. */
export function ownPods(monitoring: MonitoringPods): MonitoringPart[] {
  const proxies = partsBehindSignIn(monitoring).map(() => {
    return { enabled: true, replicas: monitoring.signIn?.replicas, ...signInProxyRequests };
  });
  return [...podsIn("monitoring", monitoring), ...proxies];
}

/** The components with one pod on every node. */
export function nodePods(monitoring: MonitoringPods): MonitoringPart[] {
  return podsIn("agents", monitoring);
}

function podsIn(namespaceRole: "monitoring" | "agents", monitoring: MonitoringPods): MonitoringPart[] {
  return partsWith("pods")
    .filter((name) => rows[name].pods?.place === namespaceRole)
    .map((name) => settingsOf<MonitoringPart, PartWith<"pods">>(name, monitoring))
    .filter(({ enabled }) => enabled);
}
