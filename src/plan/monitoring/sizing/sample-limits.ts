import { parts } from "../../catalog/index.ts";
import type { ScrapeJob } from "../scrape/index.ts";
import type { Sizing } from "./sizing.ts";

/**
 * Raises the sample limit of kube-state-metrics to all that the server has memory for. That one target reports every
 * object, so its samples grow with the cluster, by about 60 per pod, and not from an unbounded label of an application;
 * and if its scrape is rejected, most alerts on nodes, workloads, jobs and backups cannot fire.
 *
 * @param samplesPerTarget the limit of every other target
 */
export function withSampleLimits(
  jobs: readonly ScrapeJob[],
  samplesPerTarget: number,
  { mostSeries }: Pick<Sizing, "mostSeries">,
): ScrapeJob[] {
  return jobs.map((job) =>
    job.job_name === parts.kubeStateMetrics.pods.app
      ? { ...job, sample_limit: Math.max(samplesPerTarget, mostSeries) }
      : job,
  );
}
