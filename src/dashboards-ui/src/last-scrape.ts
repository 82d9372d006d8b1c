/** In every scrape of kube-state-metrics, as this page runs in a Deployment itself. */
const alwaysThere = "kube_deployment_spec_replicas";

/**
 * Time of the last successful scrape of kube-state-metrics, in seconds. Empty after five minutes without one, which is enough for a
 * failed scrape at the longest scrape interval.
 */
export const lastScrape = `max(timestamp(${alwaysThere}) or max_over_time(timestamp(${alwaysThere})[5m:5s]))`;

/**
 * A metric as of a scrape: a failed scrape marks all series as stale, and `last_over_time` would also return deleted objects. While
 * the pod of kube-state-metrics is replaced, two instances can report an object, which counts once.
 */
export function asOfScrape(metric: string, seconds: number): string {
  return `max without (instance) (${metric} @ ${seconds})`;
}
