import * as pulumi from "@pulumi/pulumi";
import {
  type Canary,
  canaryPercent,
  errorPercentQuery,
  metricQueries,
  type CanaryMetrics,
  metricsOf,
  evaluateCanary,
  analyzedCanaries,
  livePercent,
  type MetricSource,
  needsAnalysis,
  canaryFix,
} from "../plan/mesh/routes/index.ts";
import { isMeshed } from "../plan/catalog/index.ts";
import { readObject, type StackCluster, withCluster } from "./cluster/cluster-reads.ts";
import type { StackContext } from "./context.ts";
import { prometheusEndpoint, queryPrometheus } from "./cluster/prometheus-query.ts";
import { deployedCluster } from "./known-value.ts";

/**
 * Evaluates the next step of each canary. Only in `up`, with both engines, as a preview changes nothing and a render has no cluster.
 *
 * @throws with the metrics if a step fails: to be called before the services and their routes are created
 */
export async function analyzeCanaries(context: StackContext): Promise<void> {
  const { config, access } = context;
  const canaries = isMeshed(config.mesh) ? analyzedCanaries(config.services) : [];
  const cluster = config.offline || canaries.length === 0 ? undefined : await deployedCluster(access);
  if (cluster === undefined) return;
  for (const canary of canaries) await analyzeStep(canary, config, cluster);
}

async function analyzeStep(canary: Canary, config: StackContext["config"], cluster: StackCluster): Promise<void> {
  const { namespaces } = config;
  const endpoint = prometheusEndpoint(config);
  await withCluster(cluster, async (kubectl) => {
    const now = livePercent(canary, await readObject(kubectl, canary.route, namespaces.apps));
    if (!needsAnalysis(canary, now)) return;
    const step = `canary ${canary.service} ${canary.settings.to} from ${now} % to ${canaryPercent(canary.settings)} %`;
    const found = await metrics(canary, namespaces.apps, (expressions) =>
      queryPrometheus(kubectl, endpoint, expressions).catch((error: unknown) => {
        const reason = `Prometheus is unavailable (${(error as Error).message})`;
        throw new Error(`${step}: rejected, as ${reason}; ${canaryFix(canary)}`, { cause: error });
      }),
    );
    const { allowed, lines } = evaluateCanary(canary, now, found);
    if (!allowed) throw new Error(`${lines.join("\n")}\n  ${canaryFix(canary)}`);
    void pulumi.log.info(lines.join("\n"));
  });
}

type Query = (expressions: readonly string[]) => Promise<readonly (number | undefined)[]>;

/** Uses Istio's metrics if it has any for the new version, else the application's. */
async function metrics(
  canary: Canary,
  namespace: string,
  query: Query,
): Promise<{ readonly new: CanaryMetrics; readonly old: CanaryMetrics }> {
  const by = async (source: MetricSource) => {
    const sides = (["new", "old"] as const).map((which) => metricQueries(canary, namespace, source, which));
    const numbers = await query(sides.flatMap((side) => [side.requests, errorPercentQuery(side), side.p95Seconds]));
    const at = (first: number) => metricsOf(numbers[first], numbers[first + 1], numbers[first + 2]);
    return { new: at(0), old: at(3) };
  };
  const istio = await by("istio");
  return istio.new.requests > 0 || istio.old.requests > 0 ? istio : by("app");
}
