import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { grafanaDashboards } from "../../../components/monitoring/dashboards.ts";
import { ExistingPrometheus } from "../../../components/monitoring/existing-prometheus.ts";
import { type Labels, namespaceRoleOf } from "../../plan/calls/index.ts";
import {
  exporterMonitors,
  gatewayMonitorSpec,
  podMonitors,
  prometheusRuleGroups,
  scrapesGateway,
  withKubeletJob,
} from "../../plan/monitoring/existing/index.ts";
import { planDashboards } from "../../plan/monitoring/index.ts";
import { ingressBackends, quietRelabelling, seriesPresence } from "../../plan/monitoring/rules/index.ts";
import { databaseExporter, noExporters, parts } from "../../plan/catalog/index.ts";
import { stackWorkloads } from "../../plan/workloads/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { rulesOf } from "./metrics.ts";

/** Folder of the workload dashboards; node and control plane dashboards are left to the cluster's own monitoring. */
const shownDirectory = "applications";
/** Scrape jobs that the cluster's Prometheus is expected to have. */
const defaultJobs = ["business-metrics", "cadvisor", "kube-state-metrics"];

/** Creates the objects that the cluster's existing Prometheus and Grafana need to monitor the stack. */
export function createForExisting(context: StackContext, platform: Platform): void {
  const { prometheus, dashboards } = context.config.monitoring.existing ?? {};
  if (prometheus !== undefined) createMonitors(context, platform, prometheus.labels);
  if (dashboards !== undefined) createConfigMaps(context, platform, dashboards.labels);
}

function createMonitors({ config, provider }: StackContext, platform: Platform, labels: Labels): void {
  const { monitoring } = config;
  const { gateway } = monitoring.collector;
  const namespace = platform.nameOf("monitoring");
  const workloads = stackWorkloads(config);
  const isScraped = scrapesGateway(monitoring);
  if (gateway.replicas > 1)
    void pulumi.log.warn(
      `quorum:monitoring.collector.gateway.replicas is ${gateway.replicas}, but the cluster's Prometheus only gets the OpenTelemetry metrics of services from a single gateway; set it to 1`,
    );
  new ExistingPrometheus(
    "existing-prometheus",
    {
      labels,
      monitors: [
        ...podMonitors(config, (service) => platform.nameOf(namespaceRoleOf(service))),
        ...exporterMonitors(config.exporters ?? noExporters, (role) => platform.nameOf(role)),
        ...(isScraped ? [{ name: parts.gateway.pods.app, namespace, spec: gatewayMonitorSpec() }] : []),
      ],
      namespace,
      groups: prometheusRuleGroups(rulesOf(config, []), {
        namespaces: [config.namespaces.apps, ...workloads.map((workload) => workload.namespace)],
        quiet: quietRelabelling(workloads, ingressBackends(config)),
        runbooksUrl: monitoring.alertmanager.runbooksUrl,
      }),
    },
    { provider },
  );
}

function createConfigMaps({ config, provider }: StackContext, platform: Platform, labels: Labels): void {
  const namespace = platform.nameOf("monitoring");
  const jobs = [...defaultJobs, ...(config.exporters?.databases.length ? [databaseExporter.job] : [])];
  const canHave = seriesPresence({ jobs, rules: rulesOf(config, []) });
  const shown = grafanaDashboards([], { datasources: ["prometheus"], canHave })
    .filter(({ folder }) => folder === shownDirectory)
    .map((file) => ({ ...file, text: withKubeletJob(file.text) }));
  for (const { name, data } of planDashboards(shown).flatMap(({ configMaps }) => configMaps))
    new k8s.core.v1.ConfigMap(`existing-${name}`, { metadata: { name, namespace, labels }, data }, { provider });
}
