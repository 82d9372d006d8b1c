import {
  agentLabels,
  dashboardLabels,
  type ExistingMonitoring,
  existingPrometheus,
  type LiveGrafana,
  type LivePrometheus,
} from "../plan/monitoring/existing/index.ts";
import { type ReadApiPath, readItems } from "./cluster/scrape-targets.ts";

/** API group of the Prometheus operator. */
const operatorGroup = "monitoring.coreos.com";

interface Found {
  readonly metadata: { readonly namespace: string };
}

/**
 * The cluster's own Prometheus and Grafana, or else its agent.
 *
 * @param groups API groups of the cluster
 * @param own namespaces of the stack, whose components do not count
 */
export async function findMonitoring(
  read: ReadApiPath,
  groups: readonly string[],
  own: readonly string[],
  warn: (warning: string) => void,
): Promise<ExistingMonitoring | undefined> {
  const all = async <Value extends Found>(path: string) =>
    (await readItems<Value>(read, path)).filter(({ metadata }) => !own.includes(metadata.namespace));
  const pods = (label: string, value: string) =>
    all<LiveGrafana & Found>(`/api/v1/pods?labelSelector=${encodeURIComponent(`${label}=${value}`)}`);
  const prometheus = groups.includes(operatorGroup)
    ? existingPrometheus(await all<LivePrometheus>(`/apis/${operatorGroup}/v1/prometheuses`), warn)
    : undefined;
  if (prometheus !== undefined) {
    // An account may read the Prometheus but not the pods of other namespaces.
    const labels = dashboardLabels(await pods("app.kubernetes.io/name", "grafana").catch(() => []));
    return { prometheus, ...(labels && { dashboards: { labels } }) };
  }
  const agents = await Promise.all(
    agentLabels.map(async ([label, value]) =>
      (await pods(label, value)).map(({ metadata: { namespace } }) => ({ namespace, labels: { [label]: value } })),
    ),
  );
  const [agent] = agents.flat();
  return agent && { agent };
}
