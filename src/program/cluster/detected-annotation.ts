import type * as pulumi from "@pulumi/pulumi";
import type { DetectedCluster, ScrapeJob } from "../../plan/monitoring/scrape/index.ts";
import { change } from "../../../components/platform/managed-labels.ts";
import type { ReadApiPath } from "./scrape-targets.ts";
import { parseJson, parseYaml } from "../../plan/util/index.ts";

/** Prometheus' ConfigMap, on which the detected cluster facts are recorded. */
const configMap = "prometheus-config";
const annotation = "quorum.dev/found-cluster";

type Metadata = { readonly annotations?: pulumi.Input<Readonly<Record<string, string>>> };

/** Records the cluster facts that the plan used on one of the stack's objects. */
export function annotateDetected(found: DetectedCluster): pulumi.ResourceTransformation {
  const record = { [annotation]: JSON.stringify(found) };
  const annotate = (metadata: Metadata) => ({
    ...metadata,
    annotations: change(metadata.annotations ?? {}, (others) => ({ ...others, ...record })),
  });
  return ({ type, name, props, opts }) => {
    if (type !== "kubernetes:core/v1:ConfigMap" || name !== configMap) return undefined;
    const { metadata } = props as { readonly metadata: pulumi.Input<Metadata> };
    return { props: { ...props, metadata: change(metadata, annotate) }, opts };
  };
}

/** The facts that the last `up` used, as far as its objects record them. */
export async function readDetected(read: ReadApiPath, namespace: string): Promise<Partial<DetectedCluster>> {
  const live = await read<LiveConfig>(`/api/v1/namespaces/${namespace}/configmaps/${configMap}`);
  const recorded = live?.metadata?.annotations?.[annotation];
  if (recorded !== undefined) return parseJson(recorded, `the annotation ${annotation}`) as Partial<DetectedCluster>;
  // Releases without the annotation only show how kubelet certificates are verified.
  const text = live?.data?.["prometheus.yml"];
  const jobs = text === undefined ? [] : (parseYaml(text, configMap) as { scrape_configs: ScrapeJob[] }).scrape_configs;
  const kubelet = jobs.find(({ job_name }) => job_name === "kubelet");
  return kubelet === undefined ? {} : { kubeletsSignThemselves: kubelet.tls_config?.insecure_skip_verify === true };
}

interface LiveConfig {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly data?: Readonly<Record<string, string>>;
}
