import * as pulumi from "@pulumi/pulumi";
import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import { KubeStateMetrics } from "../../../components/monitoring/kube-state-metrics.ts";
import { MetricsServer } from "../../../components/monitoring/metrics-server.ts";
import { NodeExporter } from "../../../components/monitoring/node-exporter.ts";
import { Prometheus, type PrometheusArgs } from "../../../components/monitoring/prometheus.ts";
import { etcdJobRules } from "../../plan/control-plane/etcd-jobs/index.ts";
import { withLayout } from "../../plan/control-plane/balancer/index.ts";
import { jobRules } from "../../plan/jobs/index.ts";
import { permissivePorts } from "../../plan/mesh/index.ts";
import { podInjectionLabels } from "../../plan/catalog/index.ts";
import {
  alertmanagerTargets,
  credentialFiles,
  expectedJobs,
  expectedTargets,
  remoteName,
  type ScrapeJob,
  scrapeJobs,
  scrapeRules,
} from "../../plan/monitoring/scrape/index.ts";
import { prometheusProblems, sizing, sizingText, withSampleLimits } from "../../plan/monitoring/sizing/index.ts";
import {
  databaseRules,
  ingressBackends,
  postgresClusterRules,
  quietRelabelling,
  serviceRules,
  withRelease,
  workloadRules,
} from "../../plan/monitoring/rules/index.ts";
import { mapValues, withoutKeys } from "../../plan/util/index.ts";
import { stackUrls } from "../../plan/urls/index.ts";
import { podHosts } from "../../plan/services/index.ts";
import { stackWorkloads } from "../../plan/workloads/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { partArgs } from "./part-args.ts";
import { isConcise } from "../../system/progress.ts";
import { withFederation } from "./federation.ts";
import { tenantLabel } from "../../plan/platform/index.ts";
import { postgresClusters } from "../../plan/manifests/index.ts";

/** Creates the metrics components. */
export function createMetrics(context: StackContext, platform: Platform): void {
  const { config, provider, images } = context;
  const { prometheus, metricsServer } = config.monitoring;
  if (prometheus.enabled) createPrometheus(context, platform);
  if (metricsServer.enabled)
    new MetricsServer("metrics-server", { ...metricsServer, image: images.thirdParty("metrics-server") }, { provider });
  createExporters(context, platform);
}

function createPrometheus(context: StackContext, platform: Platform): void {
  const { stack, config, provider } = context;
  const { prometheus, alertmanager } = config.monitoring;
  const size = sizing(config);
  const scraped = { ...withLayout(config), permissivePorts: permissivePorts(context.connections, config) };
  const jobs = withSampleLimits(scrapeJobs(scraped), prometheus.samplesPerTarget, size);
  if (!isConcise()) void pulumi.log.info(sizingText(size, prometheus));
  // The cluster may be larger than the stack file states, whose values have already been checked.
  for (const { key, text } of prometheusProblems(config)) void pulumi.log.warn(`${key} ${text}`);
  new Prometheus(
    "prometheus",
    {
      ...prometheus,
      ...partArgs("prometheus", context, platform),
      credentials: {
        ...credentialFiles(
          "scrape",
          prometheus.scrape.map((item) => ({ ...item, name: item.job })),
        ),
        ...credentialFiles(
          "remote-write",
          prometheus.remoteWrite.map((item, index) => ({ ...item, name: remoteName(item, index) })),
        ),
      },
      namespace: platform.inMesh("monitoring"),
      proxyLabels: podInjectionLabels(config.mesh),
      ...withFederation(context, platform, { jobs, rules: rulesOf(config, jobs) }),
      places: placesOf(context, platform),
      externalLabels: { cluster: clusterOf(config), stack },
      alertmanagers: alertmanager.enabled
        ? alertmanagerTargets(alertmanager.replicas, config.namespaces.monitoring)
        : [],
      alertRelabelling: quietRelabelling(stackWorkloads(config), ingressBackends(config)),
      hosts: podHosts(config.controlPlane),
      externalUrl: stackUrls(config)["prometheus"],
      retainVolumes: config.storage.retain,
    },
    { provider },
  );
}

/** The rule files: those of data/rules, the user's, and generated ones. */
export function rulesOf(config: StackContext["config"], jobs: readonly ScrapeJob[]): Readonly<Record<string, string>> {
  const { prometheus, alertmanager } = config.monitoring;
  const clusters = postgresClusters(config.additions);
  const files = alertRules(prometheus.rules, prometheus, config.exporters !== undefined);
  return {
    ...mapValues(clusters.length > 0 ? files : withoutKeys(files, "postgres-clusters"), (text, name) =>
      withRelease(name, text),
    ),
    ...(clusters.length > 0 && { "configured-postgres-clusters": postgresClusterRules(clusters) }),
    ...(config.exporters && { "configured-databases": databaseRules(config.exporters.databases) }),
    "configured-jobs": jobRules(stackWorkloads(config)),
    "configured-care": etcdJobRules(config.controlPlane),
    "configured-services": serviceRules(config.namespaces, config.services),
    "configured-workloads": workloadRules(stackWorkloads(config), ingressBackends(config)),
    "configured-scrapes": scrapeRules({
      expectedSeries: sizing(config).series,
      memoryMiB: prometheus.memoryMiB,
      samplesPerTarget: prometheus.samplesPerTarget,
      jobs,
      replicas: prometheus.replicas,
      alertmanagers: alertmanager.enabled ? alertmanager.replicas : 0,
      expectedJobs: expectedJobs(jobs, config),
      expectedTargets: expectedTargets(config),
      controlPlaneOfOthers: config.controlPlane.mode === "existing",
      balancerAddress: balancerAddress(config),
      toleratedDiskRatio: toleratedDiskRatio(config),
    }),
  };
}

/**
 * Local hosts evict pods only when their machine's disk is all but full. In a cluster of others without the stack's local volumes, unused
 * images fill a disk until the kubelet deletes them at 85 %, and clouds evict at 90 %.
 */
function toleratedDiskRatio({ controlPlane, storage }: StackContext["config"]): number | undefined {
  if (controlPlane.mode === "kubeadm") return controlPlane.local ? 0.9 : undefined;
  return storage.provisioner === "local-path" ? undefined : 0.87;
}

/** Address of a load balancer on the hosts; it is only monitored with node-exporter. */
function balancerAddress({ controlPlane, monitoring }: StackContext["config"]): string | undefined {
  if (controlPlane.mode === "existing" || !monitoring.nodeExporter.enabled) return undefined;
  const { balancer } = controlPlane;
  return balancer === undefined || balancer.kind === "given" ? undefined : balancer.address;
}

/** The stack's existing namespaces, by purpose. */
function placesOf({ config, connections }: StackContext, platform: Platform): NonNullable<PrometheusArgs["places"]> {
  return Object.fromEntries(
    connections.places.map((namespaceRole) => [
      namespaceRole,
      { name: config.namespaces[namespaceRole], namespace: platform.nameOf(namespaceRole) },
    ]),
  );
}

/** Readable name of the cluster. */
function clusterOf({ controlPlane }: StackContext["config"]): string {
  return controlPlane.mode === "kubeadm" ? controlPlane.clusterName : controlPlane.context;
}

/** Creates the exporters for node and cluster object metrics. */
function createExporters(context: StackContext, platform: Platform): void {
  const { config, provider } = context;
  const { kubeStateMetrics, nodeExporter } = config.monitoring;
  if (kubeStateMetrics.enabled) {
    new KubeStateMetrics(
      "kube-state-metrics",
      {
        ...kubeStateMetrics,
        ...partArgs("kubeStateMetrics", context, platform),
        namespaceLabels: config.monitoring.forTenants && [tenantLabel],
        // On a shared platform, only the owner may read objects of the whole cluster.
        namespaces:
          config.platform === "shared"
            ? Object.fromEntries([
                ...context.connections.places.map(
                  (namespaceRole) => [namespaceRole, platform.nameOf(namespaceRole)] as const,
                ),
                ...Object.entries(platform.added ?? {}).map(
                  ([name, namespace]) => [`added-${name}`, namespace] as const,
                ),
              ])
            : undefined,
      },
      { provider },
    );
  }
  if (nodeExporter.enabled) {
    new NodeExporter(
      "node-exporter",
      { ...nodeExporter, ...partArgs("nodeExporter", context, platform) },
      { provider },
    );
  }
}
