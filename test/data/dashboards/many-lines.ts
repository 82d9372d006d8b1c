import { selectors } from "./selectors.ts";

/** Jobs whose target count grows with the cluster and its workloads; all others have a few targets. */
const growing =
  /^(?:business-metrics|cadvisor|istio-proxy|kube-proxy|kube-state-metrics|kubelet|node-exporter|otel-agent)$/;
const numerous =
  /\b(?:container|cronjob|deployment|destination_service_name|device|job_name|mountpoint|name|namespace|node|persistentvolumeclaim|pod|service|workload)\b/;

/** Whether an expression's graph would have hundreds of lines on a large cluster. */
export function hasManyLines(expression: string): boolean {
  if (/\b(?:topk|bottomk)\s*\(/.test(expression)) return false;
  const [, labels = ""] = /\bby\s*\(([^)]*)\)/.exec(expression) ?? [];
  // Without aggregation, a recorded series keeps the labels that its name starts with.
  const isWhole = !/\bby\s*\(|^\s*-?(?:avg|count|max|min|sum)\s*\(/.test(expression);
  if (!isWhole && !numerous.test(labels)) return false;
  return selectors(expression.replaceAll(/\$__\w+/g, "1m")).some((selector) => {
    const jobs = /\bjob=~?"([^"]*)"/.exec(selector)?.[1]?.split("|");
    return jobs === undefined || jobs.some((job) => growing.test(job));
  });
}
