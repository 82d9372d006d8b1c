import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  clientConfig,
  clientConfigFile,
  parts,
  type PartTls,
  webConfig,
  webConfigFile,
} from "../../src/plan/catalog/index.ts";
import {
  credentialsDirectory,
  meshCertificates,
  podNameVariable,
  prometheusConfig,
  prometheusPort,
  type Relabelling,
  retentionSize,
  ruleFileEnding,
} from "../../src/plan/monitoring/scrape/index.ts";
import { planSpread, type PodHost } from "../../src/plan/services/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { partFiles, secretVolume } from "../platform/part-files.ts";
import { partAccount, type PartPod, partStatefulSet } from "../platform/part-pods.ts";
import { partService, selectingService } from "../platform/part-services.ts";
import { podBudget } from "../platform/pod-budget.ts";
import { type RemoteWriteArgs, remoteWriteOf, type ScrapeJobArgs, scrapeJobOf } from "./scrape-args.ts";
import { scrapeGrants } from "./scrape-grants.ts";
import { probeScheme, tlsVolume } from "./tls-files.ts";

export interface PrometheusArgs {
  /** Namespace of its pods, which must exist; targets can be in others. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of Prometheus (docker.io/prom/prometheus), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Scrape jobs, which also determine the RBAC permissions for service discovery. @default none */
  readonly jobs?: readonly ScrapeJobArgs[] | undefined;
  /** Namespaces of the stack for service discovery, by purpose: their names in `jobs`, and as outputs. */
  readonly places?: Readonly<Record<string, { readonly name: string; readonly namespace: pulumi.Input<string> }>>;
  /** External labels of series and alerts: the cluster and the stack that they belong to. @default none */
  readonly externalLabels?: Readonly<Record<string, string>>;
  /** host:port of each Alertmanager. @default none */
  readonly alertmanagers?: readonly string[];
  /** Whether it accepts OpenTelemetry metrics at /api/v1/otlp, from any client that can connect to its port. @default false */
  readonly otlpReceiver?: boolean | undefined;
  /** Relabelling of alerts before they are sent, as in Prometheus' alert_relabel_configs. @default none */
  readonly alertRelabelling?: readonly Relabelling[] | undefined;
  /** Remote write endpoints for the series. @default none */
  readonly remoteWrite?: readonly RemoteWriteArgs[];
  /** Passwords and tokens for jobs and remote writes, by the name of their file in /etc/prometheus-credentials. @default none */
  readonly credentials?: Readonly<Record<string, pulumi.Input<string>>>;
  /** Replicas, each with its own volume and a copy of all series. @default 1 */
  readonly replicas?: number;
  /** Hosts that pods can run on. @default unknown */
  readonly hosts?: readonly PodHost[] | undefined;
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** Days that series are kept, if the volume is large enough. @default 15 (Prometheus' own) */
  readonly retentionDays?: number;
  /** Size of each replica's volume. A change replaces the StatefulSet; existing volumes keep their size. @default 10 */
  readonly storageGiB?: number;
  /** StorageClass of the volumes. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether volumes are kept when the StatefulSet is deleted. @default true */
  readonly retainVolumes?: boolean;
  /** Scrape interval in seconds, 1 to 120. @default 15 */
  readonly scrapeIntervalSeconds?: number;
  /** Maximum number of samples per scrape of a target, unless its job sets another; a scrape with more fails. @default 20000 */
  readonly samplesPerTarget?: number;
  /** Rule files by name: recording rules and alerts. A change is reloaded without a restart. @default none */
  readonly rules?: Readonly<Record<string, string>>;
  /** Access from outside the cluster; undefined: none. */
  readonly expose?: ExposureArgs | undefined;
  /** External URL, for links in alerts. @default the pod's name, which does not resolve for users */
  readonly externalUrl?: string | undefined;
  /** Whether to enable POST /-/reload and /-/quit. Changes of the configuration are reloaded without it. @default false */
  readonly lifecycle?: boolean;
  /** CPU request in millicores. @default 100 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 1024 (for five hosts and 100 pods of services) */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
  /**
   * Labels that inject a mesh proxy into the pods. The proxy handles none of their traffic; it only renews a mesh
   * certificate, with which Prometheus scrapes targets that reject plain text. @default none
   */
  readonly proxyLabels?: Readonly<Record<string, string>> | undefined;
}

/** Unprivileged user of the official image. */
const userId = 65_534;
const selector = { app: "prometheus-server" };
/** Directory in the proxy's container that it writes its certificate to. */
const proxyCertificates = "/etc/istio-output-certs";
/** Maximum time to replay a long write-ahead log, in seconds. */
const startupSeconds = 600;
const startupPeriodSeconds = 2;

/**
 * Prometheus with its own volume, and only the permissions that its jobs need: service discovery in the listed
 * namespaces, and reading metrics of targets that require authorization.
 *
 * Replicas are independent: each scrapes all targets, so that either can fail.
 */
export class Prometheus extends pulumi.ComponentResource {
  /** For clients inside the cluster, at Prometheus' default port. */
  readonly service: k8s.core.v1.Service;
  /** The replicas, each with its own volume `data`. */
  readonly statefulSet: k8s.apps.v1.StatefulSet;

  constructor(name: string, args: PrometheusArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:Prometheus", name, {}, opts);
    const { namespace, replicas, storageGiB, expose } = withDefaults(args);
    const parent = { parent: this };
    const metadata = { name, namespace, labels: selector };
    const account = partAccount(name, metadata, parent);
    const { jobs, places = {} } = withDefaults(args);
    const grants = scrapeGrants(name, { jobs, places, namespace, account, labels: selector }, parent);
    const create = partFiles(name, metadata, parent);
    const config = create.configMap("config", {
      "prometheus.yml": configuration(args),
      ...(args.tls && { [webConfigFile]: webConfig, [clientConfigFile]: clientConfig }),
    });
    const rules = create.configMap("rules", ruleFiles(args.rules ?? {}));
    // Prometheus reads these files for each request, so a changed one needs no restart.
    const credentials = create.secretUnlessEmpty("credentials", args.credentials ?? {});
    const peers = selectingService(
      `${name}-peers`,
      {
        metadata: { ...metadata, name: `${name}-peers` },
        clusterIP: "None",
        ports: [{ name: "web", port: prometheusPort, targetPort: "web" }],
      },
      parent,
    );
    this.statefulSet = partStatefulSet(
      name,
      {
        ...podOf(args, [config, rules], credentials),
        metadata,
        account,
        podLabels: args.proxyLabels,
        annotations: isMeshed(args) ? proxyAnnotations : undefined,
        replicas,
        serviceName: peers.metadata.name,
        podManagementPolicy: "Parallel",
        storageGiB,
        storageClassName: args.storageClassName,
        retain: args.retainVolumes,
      },
      { parent: this, dependsOn: grants },
    );
    // Replicas scrape at different times, and one that was down has a gap: graphs would jump if requests alternated
    // between them. A client stays with one replica as long as it is ready.
    const sessionAffinity = "ClientIP";
    this.service = partService(name, { metadata, ports: { web: prometheusPort }, expose, sessionAffinity }, parent);
    if (replicas > 1) podBudget(`${name}-budget`, metadata, parent);
    this.registerOutputs({});
  }
}

function withDefaults(args: PrometheusArgs) {
  return { ...parts.prometheus.defaults, ...args, jobs: (args.jobs ?? []).map(scrapeJobOf) };
}

function configuration(args: PrometheusArgs): string {
  const { jobs, scrapeIntervalSeconds, samplesPerTarget } = withDefaults(args);
  return prometheusConfig({
    jobs,
    scrapeIntervalSeconds,
    samplesPerTarget,
    externalLabels: args.externalLabels ?? {},
    alertmanagers: args.alertmanagers ?? [],
    alertRelabelling: args.alertRelabelling,
    otlp: args.otlpReceiver,
    tls: args.tls !== undefined,
    remoteWrite: (args.remoteWrite ?? []).map(remoteWriteOf),
  });
}

function ruleFiles(rules: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(rules).map(([file, text]) => [`${file}${ruleFileEnding}`, text]));
}

const certificatesVolume = "istio-certs";

const isMeshed = ({ proxyLabels = {} }: PrometheusArgs) => Object.keys(proxyLabels).length > 0;

const proxyAnnotations = {
  "traffic.sidecar.istio.io/includeInboundPorts": "",
  "traffic.sidecar.istio.io/includeOutboundIPRanges": "",
  "sidecar.istio.io/rewriteAppHTTPProbers": "false",
  "sidecar.istio.io/userVolumeMount": JSON.stringify({ [certificatesVolume]: { mountPath: proxyCertificates } }),
  "proxy.istio.io/config": JSON.stringify({ proxyMetadata: { OUTPUT_CERTS: proxyCertificates } }),
};

function podOf(
  args: PrometheusArgs,
  files: readonly pulumi.Output<string>[],
  credentials: pulumi.Output<string> | undefined,
): PartPod {
  const { cpuMillis, memoryMiB, retentionDays, storageGiB, priorityClassName } = withDefaults(args);
  const get = (path: string) => ({ httpGet: { path, port: "web", ...probeScheme(args.tls) }, timeoutSeconds: 3 });
  const configuration = { projected: { sources: files.map((name) => ({ configMap: { name } })) } };
  const certificates = { emptyDir: { medium: "Memory", sizeLimit: "1Mi" } };
  return {
    token: true,
    userId,
    priorityClassName,
    pod: {
      // Time to write the head block to disk, so that a restart has little to replay.
      terminationGracePeriodSeconds: 120,
      topologySpreadConstraints: spread(args),
    },
    volumes: [
      { name: "config", mountPath: "/etc/prometheus", readOnly: true, source: configuration },
      { name: "data", mountPath: "/prometheus" },
      ...secretVolume("credentials", credentialsDirectory, credentials),
      ...tlsVolume(args.tls),
      ...(isMeshed(args)
        ? [{ name: certificatesVolume, mountPath: meshCertificates, readOnly: true, source: certificates }]
        : []),
    ],
    container: {
      name: "prometheus",
      image: args.image,
      args: [
        "--config.file=/etc/prometheus/prometheus.yml",
        "--storage.tsdb.path=/prometheus",
        `--storage.tsdb.retention.time=${retentionDays}d`,
        `--storage.tsdb.retention.size=${retentionSize(storageGiB)}`,
        "--config.auto-reload",
        "--config.auto-reload-interval=15s",
        ...(args.externalUrl === undefined ? [] : [`--web.external-url=${args.externalUrl}`, "--web.route-prefix=/"]),
        ...(args.lifecycle ? ["--web.enable-lifecycle"] : []),
        ...(args.otlpReceiver === true ? ["--web.enable-otlp-receiver"] : []),
        ...(args.tls ? [`--web.config.file=/etc/prometheus/${webConfigFile}`] : []),
      ],
      env: [{ name: podNameVariable, valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
      ports: [{ name: "web", containerPort: prometheusPort, protocol: "TCP" }],
      startupProbe: {
        ...get("/-/ready"),
        periodSeconds: startupPeriodSeconds,
        failureThreshold: startupSeconds / startupPeriodSeconds,
      },
      readinessProbe: { ...get("/-/ready"), periodSeconds: 5, failureThreshold: 3 },
      // A restart cures no overload: it replays the log on the busy node, and evaluates no alerts meanwhile.
      livenessProbe: { ...get("/-/healthy"), timeoutSeconds: 30, periodSeconds: 30, failureThreshold: 20 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 256 }),
    },
  };
}

/** Two replicas on one host, or in one zone, would fail together. */
function spread(args: PrometheusArgs): k8s.types.input.core.v1.TopologySpreadConstraint[] {
  const planned = planSpread(withDefaults(args).replicas, {}, args.hosts);
  return [
    ["kubernetes.io/hostname", planned.hosts] as const,
    ["topology.kubernetes.io/zone", planned.zones] as const,
  ].map(([topologyKey, spreading]) => ({
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: spreading === "hard" ? "DoNotSchedule" : "ScheduleAnyway",
    labelSelector: { matchLabels: selector },
  }));
}
