/**
 * Minimum scrape and evaluation interval for the cluster and the stack's own components: tens of thousands of samples
 * every few seconds would cost more than the components themselves, and alerts wait for minutes before they fire.
 */
const steadySeconds = 15;

/** Interval in seconds for everything but services, given the services' scrape interval. */
export function steadyInterval(scrapeIntervalSeconds: number): number {
  return Math.max(scrapeIntervalSeconds, steadySeconds);
}
