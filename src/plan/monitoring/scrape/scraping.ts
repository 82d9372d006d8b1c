import { instancePorts, postgresClusters, type ServiceSpec } from "../../manifests/index.ts";
import { podJob, type ScrapeJob } from "./scrape-job.ts";
import { type ChartObject, instancesOf, postgresClusterLabel } from "../../objects/index.ts";
import { manifestLabel, type ManifestSources, type Labels, objectsOf, podsOf } from "../../calls/index.ts";

/** Pods of a manifest or chart that are annotated for scraping. */
export interface ScrapedPods {
  /** Name of the job in Prometheus. */
  readonly job: string;
  readonly addition: string;
  readonly namespace: string;
  readonly labels: Labels;
  readonly port: number;
  readonly path: string;
}

/**
 * Prefix of the annotations with which pods and Services request scraping. No API defines them, but charts and
 * Prometheus' own example use them.
 */
const asks = "prometheus.io/";
/** Names of container ports that are scraped without an annotation. */
const metricsPorts = ["metrics", "http-metrics", "prometheus"];
/** Their pods end before they can be scraped. */
const passing = ["Job", "CronJob"];

/** Pods that request scraping, by their own annotations or by their Service's, and the instances of CloudNativePG. */
export function scrapedPods(sources: ManifestSources): ScrapedPods[] {
  return Object.entries(sources).flatMap(([addition, item]) => {
    const found = objectsOf(item)
      .filter(({ kind, metadata }) => metadata.namespace === item.namespace && !passing.includes(kind))
      .flatMap((object) => targetOf(object) ?? [])
      .map(({ name, ...target }) => ({ ...target, addition, namespace: item.namespace, job: `${addition}-${name}` }));
    // A Service and its pods may both be annotated.
    const byPods = new Map(found.map((target) => [JSON.stringify([target.labels, target.port]), target]));
    const instances = postgresClusters({ item })
      .filter((cluster) => instancesOf(cluster).desired > 0)
      .map(({ metadata: { name, namespace = "" } }) => ({
        job: `${addition}-${name}-instances`,
        addition,
        namespace,
        labels: { [postgresClusterLabel]: name, "cnpg.io/podRole": "instance" },
        port: instancePorts.metrics,
        path: "/metrics",
      }));
    return [...byPods.values(), ...instances];
  });
}

export function manifestJobs(sources: ManifestSources = {}): ScrapeJob[] {
  return scrapedPods(sources).map(({ job, addition, namespace, labels, port, path }) => ({
    ...podJob(job, namespace, { [manifestLabel]: addition, ...labels }, port),
    metrics_path: path,
  }));
}

interface Target extends Pick<ScrapedPods, "labels" | "port" | "path"> {
  readonly name: string;
}

/** @returns undefined for an object without the annotation, or without a port */
function targetOf(object: ChartObject): Target | undefined {
  const pods = podsOf(object);
  const spec = (object["spec"] ?? {}) as ServiceSpec & { readonly selector?: { readonly matchLabels?: Labels } };
  const annotations = ((pods === undefined ? object.metadata.annotations : pods.metadata?.["annotations"]) ??
    {}) as Labels;
  const ports =
    pods === undefined ? (spec.ports ?? []).map(({ port, targetPort = port }) => targetPort) : portsOf(pods);
  const [named] = pods === undefined ? [] : portsOf(pods, metricsPorts);
  const isRequested = annotations[`${asks}scrape`] ?? String(named !== undefined);
  if (isRequested !== "true") return undefined;
  const port = Number(annotations[`${asks}port`] ?? named ?? ports[0]);
  const labels = pods === undefined ? spec.selector : (spec.selector?.matchLabels ?? pods.metadata?.labels);
  if (!Number.isInteger(port) || labels === undefined) return undefined;
  return { name: object.metadata.name, labels, port, path: annotations[`${asks}path`] ?? "/metrics" };
}

/** @param names of the ports; default: all */
function portsOf({ spec }: NonNullable<ReturnType<typeof podsOf>>, names?: readonly string[]): number[] {
  return (spec?.containers ?? [])
    .flatMap(({ ports = [] }) => ports)
    .filter(({ name = "" }) => names?.includes(name) ?? true)
    .map(({ containerPort }) => containerPort);
}
