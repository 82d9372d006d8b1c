import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts, type PartTls, ports, webConfigFile, webConfigDirectory } from "../../src/plan/catalog/index.ts";
import { namespacedResources, serviceFlags, watchedResources, watchRules } from "../../src/plan/monitoring/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { partAccount, partDeployment, partMetadata, type PartPod } from "../platform/part-pods.ts";
import { partService } from "../platform/part-services.ts";
import { accountSubjects, type GrantArgs, grantClusterRole, grantRole } from "../platform/rbac.ts";
import { probeScheme, webConfigMap, webVolume } from "./tls-files.ts";

export interface KubeStateMetricsArgs {
  /** Namespace of its pod, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Namespaces whose objects it reads, under arbitrary keys; it then needs no cluster-wide permissions. @default the whole cluster */
  readonly namespaces?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
  /** Labels of namespaces that `kube_namespace_labels` reports. @default none */
  readonly namespaceLabels?: readonly string[] | undefined;
  /** Official image of kube-state-metrics (registry.k8s.io/kube-state-metrics/kube-state-metrics), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** PriorityClass of its pod, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** CPU request in millicores. @default 20 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 128 */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
}

const { pods, port, defaults } = parts.kubeStateMetrics;
const selector = { app: pods.app };

/**
 * Metrics about the cluster's objects, from the API server: desired and actual replicas of a Deployment, the last
 * success of a job, the usage of a quota.
 *
 * It can only list and watch the resources that it has metrics for, never Secrets or ConfigMaps. With `namespaces` it has no metrics of
 * nodes, namespaces and PersistentVolumes. There is only one pod:
 * a second would duplicate all series, and a lost pod is replaced before any alert fires.
 */
export class KubeStateMetrics extends pulumi.ComponentResource {
  /** For Prometheus: port 8080 serves the metrics of the cluster's objects, 8081 those of the process itself. */
  readonly service: k8s.core.v1.Service;

  constructor(name: string, args: KubeStateMetricsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:KubeStateMetrics", name, {}, opts);
    const metadata = partMetadata(pods, args.namespace);
    const account = partAccount(name, metadata, { parent: this });
    const web = webConfigMap(name, args.tls, metadata, { parent: this });
    const subjects = accountSubjects(account, args.namespace);
    const clusterWide = { name: "quorum-kube-state-metrics", labels: selector };
    const bindings =
      args.namespaces === undefined
        ? [grantClusterRole(name, { metadata: clusterWide, rules: watchRules(), subjects }, { parent: this })]
        : Object.entries(args.namespaces).map(([namespaceRole, namespace]) =>
            this.grantIn(name, namespaceRole, namespace, subjects),
          );
    partDeployment(
      name,
      {
        ...podOf(args, web),
        metadata,
        account,
        // Two pods at the same time would duplicate all series under one job.
        strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
      },
      { parent: this, dependsOn: bindings },
    );
    this.service = partService(
      name,
      { metadata, ports: { http: port, self: ports.kubeStateMetricsOwn } },
      { parent: this },
    );
    this.registerOutputs({});
  }

  /** Permissions in one of the namespaces that it reads. */
  private grantIn(
    name: string,
    namespaceRole: string,
    namespace: pulumi.Input<string>,
    subjects: GrantArgs["subjects"],
  ) {
    const metadata = { name: pods.app, namespace, labels: selector };
    const names = { role: `${name}-role-${namespaceRole}`, binding: `${name}-binding-${namespaceRole}` };
    return grantRole(name, { metadata, rules: watchRules(namespacedResources), subjects }, { parent: this }, names);
  }
}

function watchFlags({ namespaces }: KubeStateMetricsArgs): pulumi.Input<string>[] {
  const resources = namespaces === undefined ? watchedResources : namespacedResources;
  return [
    `--resources=${resources.join(",")}`,
    ...(namespaces === undefined
      ? []
      : [pulumi.all(Object.values(namespaces)).apply((names) => `--namespaces=${names.join(",")}`)]),
  ];
}

function podOf(args: KubeStateMetricsArgs, web: pulumi.Output<string> | undefined): PartPod {
  const { cpuMillis, memoryMiB, priorityClassName } = { ...defaults, ...args };
  const get = (path: string, portName: string) => ({
    httpGet: { path, port: portName, ...probeScheme(args.tls) },
    timeoutSeconds: 3,
  });
  return {
    token: true,
    priorityClassName,
    volumes: webVolume(args.tls, web),
    container: {
      name: pods.app,
      image: args.image,
      args: [
        `--port=${port}`,
        `--telemetry-port=${ports.kubeStateMetricsOwn}`,
        ...watchFlags(args),
        ...serviceFlags,
        ...(args.namespaceLabels ? [`--metric-labels-allowlist=namespaces=[${args.namespaceLabels.join(",")}]`] : []),
        "--auto-gomemlimit",
        ...(args.tls ? [`--tls-config=${webConfigDirectory}/${webConfigFile}`] : []),
      ],
      ports: [
        { name: "http", containerPort: port, protocol: "TCP" },
        { name: "self", containerPort: ports.kubeStateMetricsOwn, protocol: "TCP" },
      ],
      startupProbe: { ...get("/healthz", "http"), periodSeconds: 1, failureThreshold: 60 },
      readinessProbe: { ...get("/readyz", "self"), periodSeconds: 5, failureThreshold: 2 },
      // Not /livez, which also checks the API server: if that is down, a restart fixes nothing.
      livenessProbe: { ...get("/healthz", "http"), periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 64 }),
    },
  };
}
