import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { jobRules } from "../../src/plan/jobs/job-rules.ts";
import { postgresClusters } from "../../src/plan/manifests/index.ts";
import { postgresClusterRules } from "../../src/plan/monitoring/rules/database-rules.ts";
import { workloadRules } from "../../src/plan/monitoring/rules/workload-rules.ts";
import { stackWorkloads, type WorkloadSources } from "../../src/plan/workloads/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { type RecordingRule, ScratchPrometheus } from "../data/dashboards/scratch-prometheus.ts";

/* Invented series for the map, with the names and labels of kube-state-metrics and of Istio's proxies. */

type Labels = Readonly<Record<string, string>>;

export function series(name: string, labels: Labels, value: number): string {
  const pairs = Object.entries({ namespace: "apps", ...labels }).map(([label, text]) => `${label}="${text}"`);
  return `${name}{${pairs.join(",")}} ${value}`;
}

/** A Deployment and its pod `NAME-pod`. */
export const deployment = (name: string, ready = 1, wanted = 1): string[] => [
  series("kube_deployment_spec_replicas", { deployment: name }, wanted),
  series("kube_deployment_status_replicas_available", { deployment: name }, ready),
  series("kube_pod_info", { pod: `${name}-pod`, created_by_kind: "ReplicaSet", created_by_name: `${name}-hash` }, 1),
];

/** The labels of the series with which the proxy of a Deployment counts its calls. */
export const callOf = (caller: string, host: string, subset = ""): Labels => ({
  job: "istio-proxy",
  pod: `${caller}-pod`,
  cluster_name: `outbound|8080|${subset}|${host.includes(".") ? host : `${host}.apps.svc.cluster.local`}`,
});

/** Responses by their class, all of which took between 10 and 50 ms. */
export function responses(call: Labels, counts: Readonly<Record<string, number>>): string[] {
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  return [
    ...Object.entries(counts).map(([response_code_class, count]) =>
      series("envoy_cluster_upstream_rq", { ...call, response_code_class }, count),
    ),
    ...Object.entries({ "10": 0, "50": total, "+Inf": total }).map(([le, count]) =>
      series("envoy_cluster_upstream_rq_time_bucket", { ...call, le }, count),
    ),
  ];
}

/** A Prometheus with quorum's recording rules for a stack. Its counters grow in proportion to their first values. */
export function prometheusOf(
  config: WorkloadSources,
  { gauges, counters }: Readonly<Record<"gauges" | "counters", readonly string[]>>,
): Promise<ScratchPrometheus> {
  const workloads = stackWorkloads(config);
  const files = [
    ...[workloadRules(workloads, []), jobRules(workloads), postgresClusterRules(postgresClusters(config.additions))],
    ...["workloads", "services", "jobs", "postgres-clusters", "database-exporters"].map((name) =>
      readFileSync(join(packageRoot, `data/rules/${name}.yaml`), "utf8"),
    ),
  ];
  const rules = files
    .flatMap((text) => (parse(text) as { groups: { rules: RecordingRule[] }[] }).groups)
    .flatMap((group) => group.rules.filter((rule) => "record" in rule));
  const pages = { gauges: `${gauges.join("\n")}\n`, counters: `# TYPE all counter\n${counters.join("\n")}\n` };
  return ScratchPrometheus.start({ pages, rules });
}
