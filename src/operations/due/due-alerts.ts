import { list } from "../../plan/util/index.ts";
import { type PrometheusEndpoint, readPrometheus } from "../../program/cluster/prometheus-query.ts";
import { Interrupted } from "../../system/errors.ts";
import type { KubectlClient } from "../../system/kubectl.ts";
import { tenantSeriesLabel } from "../../plan/catalog/index.ts";

const firing = `count by (alertname) (ALERTS{alertstate="firing", severity="critical", ${tenantSeriesLabel}=""})`;
const namedAlerts = 5;
/** The forward takes about ten round trips, and so gets a multiple of the request's time. */
const connectFactor = 3;

/**
 * A line with the critical alerts that are firing. There is none if Prometheus does not run, or if the account may not connect to it.
 *
 * @param seconds the longest time for which a command waits for Prometheus, once its port is forwarded
 */
export async function dueAlerts(
  kubectl: KubectlClient,
  prometheus: PrometheusEndpoint | undefined,
  stack: string,
  seconds: number = 3,
): Promise<string[]> {
  if (prometheus === undefined) return [];
  const limit = new AbortController();
  const { signal } = limit;
  let timer = setTimeout(() => limit.abort(), connectFactor * seconds * 1000);
  const onConnected = (): void => {
    clearTimeout(timer);
    timer = setTimeout(() => limit.abort(), seconds * 1000);
  };
  const see = `see npx quorum open prometheus --stack ${stack}`;
  try {
    const [answer] = await readPrometheus(kubectl, prometheus, [firing], signal, onConnected);
    const { result } = (answer as { data: { result: { metric: { alertname: string } }[] } }).data;
    const names = result.map(({ metric }) => metric.alertname).sort();
    const more = names.length > namedAlerts ? [`${names.length - namedAlerts} more`] : [];
    return names.length === 0
      ? []
      : [`critical alerts are firing: ${list([...names.slice(0, namedAlerts), ...more])}; ${see}`];
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    // On an overloaded server, silence would suggest that nothing is firing.
    return signal.aborted ? [`alerts are unknown, as Prometheus has not answered within ${seconds} s; ${see}`] : [];
  } finally {
    clearTimeout(timer);
  }
}
