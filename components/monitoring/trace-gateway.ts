import { dirname } from "node:path/posix";
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { collectorConfigFile, collectorMemory, parts, type PartTls, ports } from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { gatewayConfig, gatewayPodVariable, type MetricsStore } from "../../src/plan/monitoring/logs/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { configMapVolume } from "../platform/part-files.ts";
import { partConfig, partDeployment, partMetadata, type PartPod } from "../platform/part-pods.ts";
import { selectingService, servicePort } from "../platform/part-services.ts";
import { softSpread } from "../../src/plan/objects/index.ts";
import { tlsVolume } from "./tls-files.ts";

/** The destination of a gateway's metrics, and the paths that do not count as requests. */
export interface GatewayMetricsArgs extends Omit<MetricsStore, "healthPaths"> {
  /** Paths of health checks, in addition to the usual ones. @default none */
  readonly healthPaths?: readonly string[] | undefined;
}

export interface TraceGatewayArgs {
  /** Namespace of its pods, and of the backends that it exports to. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of the OpenTelemetry Collector (docker.io/otel/opentelemetry-collector-contrib), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Whether the stack has Zipkin, which receives the traces. Plain: it is part of the configuration. */
  readonly zipkin: boolean;
  /** Whether the stack has Loki, which receives the applications' logs. */
  readonly loki: boolean;
  /** Whether the stack has VictoriaLogs, which receives them too. @default false */
  readonly victoriaLogs?: boolean;
  /** How Prometheus gets OpenTelemetry metrics, and paths of health checks that are not counted. @default metrics are rejected */
  readonly metrics?: GatewayMetricsArgs | undefined;
  /** Percentage of traces that are kept, 0 to 100. @default 100 */
  readonly samplePercent?: number;
  /** Regular expressions (RE2) that are redacted from traces and logs, in addition to the built-in ones. @default none */
  readonly redact?: readonly string[];
  /** Replicas. Plain: it decides whether there is a PodDisruptionBudget. @default 1 */
  readonly replicas?: number;
  /** CPU request in millicores. @default 50 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 192 */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
}

const { pods, defaults } = parts.gateway;
const selector = { app: pods.app };

/**
 * Receives traces, logs and metrics from applications by OTLP, redacts secrets, and forwards them to Zipkin, the log storage and Prometheus.
 *
 * With it, applications only need one address, whichever storage the stack uses, and never block: data that cannot be
 * delivered is queued here, in memory, as long as there is space.
 */
export class TraceGateway extends pulumi.ComponentResource {
  /** The collector's pods; each has a queue of undelivered data. */
  readonly deployment: k8s.apps.v1.Deployment;
  /** For applications: OTLP by gRPC at port 4317, by HTTP at port 4318. */
  readonly service: k8s.core.v1.Service;

  constructor(resourceName: string, args: TraceGatewayArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:TraceGateway", resourceName, {}, opts);
    const parent = { parent: this };
    const metadata = partMetadata(pods, args.namespace);
    const metrics = args.metrics && { ...args.metrics, healthPaths: args.metrics.healthPaths ?? [] };
    const text = gatewayConfig({ ...defaults, redact: [], ...args, metrics, tls: args.tls !== undefined });
    const config = partConfig(resourceName, metadata, text, parent);
    this.deployment = partDeployment(
      resourceName,
      {
        ...podOf(args, config),
        metadata,
        replicas: args.replicas ?? defaults.replicas,
        // It reads its configuration only at startup: a change restarts the pod.
        annotations: { "quorum.dev/config-hash": contentHash({ text }) },
      },
      parent,
    );
    const otlp = [
      {
        ...servicePort("otlp-grpc", ports.otlpGrpc),
        ...(args.tls === undefined && { appProtocol: "kubernetes.io/h2c" }),
      },
      servicePort("otlp-http", ports.otlpHttp),
    ];
    this.service = selectingService(`${resourceName}-service`, { metadata, ports: otlp }, parent);
    this.registerOutputs({});
  }
}

function podOf(args: TraceGatewayArgs, config: pulumi.Output<string>): PartPod {
  const { cpuMillis, memoryMiB, priorityClassName } = { ...defaults, ...args };
  const probe = { httpGet: { path: "/", port: "health" }, timeoutSeconds: 3 };
  return {
    priorityClassName,
    // Time to deliver queued data.
    pod: { terminationGracePeriodSeconds: 30, topologySpreadConstraints: softSpread(selector) },
    volumes: [configMapVolume("config", dirname(collectorConfigFile), config), ...tlsVolume(args.tls)],
    container: {
      name: pods.app,
      image: args.image,
      args: ["--config", collectorConfigFile],
      env: [
        { name: "GOMEMLIMIT", value: `${collectorMemory(memoryMiB).limitMiB}MiB` },
        ...(args.metrics === undefined
          ? []
          : [{ name: gatewayPodVariable, valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }]),
      ],
      ports: [
        { name: "otlp-grpc", containerPort: ports.otlpGrpc, protocol: "TCP" },
        { name: "otlp-http", containerPort: ports.otlpHttp, protocol: "TCP" },
        { name: "metrics", containerPort: ports.collectorMetrics, protocol: "TCP" },
        { name: "health", containerPort: ports.collectorHealth, protocol: "TCP" },
      ],
      startupProbe: { ...probe, periodSeconds: 1, failureThreshold: 60 },
      readinessProbe: { ...probe, periodSeconds: 5, failureThreshold: 2 },
      livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 6 },
      // Clients keep connections open: data that arrives while the Service still lists this pod is still accepted.
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 64 }),
    },
  };
}
