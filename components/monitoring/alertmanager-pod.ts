import type * as pulumi from "@pulumi/pulumi";
import { alertmanagerPeers, parts, ports, webConfigFile } from "../../src/plan/catalog/index.ts";
import {
  alertmanagerFiles,
  clusterTlsFile,
  credentialsDirectory,
  retentionHours,
} from "../../src/plan/monitoring/rules/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { secretVolume } from "../platform/part-files.ts";
import type { PartPod } from "../platform/part-pods.ts";
import { softSpread } from "../../src/plan/objects/index.ts";
import type { AlertmanagerArgs } from "./alertmanager.ts";
import { goMemoryLimit } from "./go-memory-limit.ts";
import { probeScheme, tlsVolume } from "./tls-files.ts";

/** Unprivileged user of the official image. */
const userId = 65_534;
const statePath = "/alertmanager";
/** Seconds until Prometheus has sent all firing alerts to a server that has just started: its rules.alert.resend-delay. */
const resendSeconds = 60;

/**
 * A single replica needs no cluster. In a cluster, each replica gets the DNS names of all others, which stay the same
 * when addresses change.
 */
function clusterFlags(args: AlertmanagerArgs): string[] {
  const { replicas: members, tls } = { ...parts.alertmanager.defaults, ...args };
  if (members === 1) return ["--cluster.listen-address="];
  const port = ports.alertmanagerCluster;
  const peers = Array.from(
    { length: members },
    (_, index) => `${parts.alertmanager.pods.app}-${index}.${alertmanagerPeers}:${port}`,
  );
  return [
    `--cluster.listen-address=0.0.0.0:${port}`,
    `--cluster.advertise-address=$(POD_IP):${port}`,
    // Prevents a replica of another cluster from joining after it has been assigned an address of this one.
    "--cluster.label=$(POD_NAMESPACE)",
    ...peers.map((peer) => `--cluster.peer=${peer}`),
    ...(tls ? [`--cluster.tls-config=${alertmanagerFiles.folder}/${clusterTlsFile}`] : []),
  ];
}

function flags(args: AlertmanagerArgs): string[] {
  return [
    `--config.file=${alertmanagerFiles.folder}/${alertmanagerFiles.config}`,
    `--storage.path=${statePath}`,
    `--data.retention=${retentionHours({ ...parts.alertmanager.defaults, ...args })}h`,
    `--web.listen-address=:${parts.alertmanager.port}`,
    // Paths inside the cluster stay the same, regardless of the external URL.
    "--web.route-prefix=/",
    ...(args.externalUrl === undefined ? [] : [`--web.external-url=${args.externalUrl}`]),
    // Until it has received all firing alerts, notifications would be wrong: a warning would be sent although a critical alert inhibits it.
    `--dispatch.start-delay=${resendSeconds}s`,
    // `alert test` reads whether its receiver has accepted a notification. Without a receiver, the flag would remove those metrics.
    ...(Object.keys(args.receivers ?? {}).length > 0 ? ["--enable-feature=receiver-name-in-metrics"] : []),
    ...(args.tls ? [`--web.config.file=${alertmanagerFiles.folder}/${webConfigFile}`] : []),
    ...clusterFlags(args),
  ];
}

/** Names of the Secrets that its pods read. */
interface Secrets {
  readonly config: pulumi.Output<string>;
  /** Undefined if no receiver has any. */
  readonly credentials: pulumi.Output<string> | undefined;
}

/** Pods of Alertmanager. */
export function alertmanagerPod(args: AlertmanagerArgs, { config, credentials }: Secrets): PartPod {
  const { cpuMillis, memoryMiB, priorityClassName } = { ...parts.alertmanager.defaults, ...args };
  const get = (path: string) => ({ httpGet: { path, port: "web", ...probeScheme(args.tls) }, timeoutSeconds: 3 });
  const port = ports.alertmanagerCluster;
  return {
    userId,
    priorityClassName,
    pod: {
      // Time to finish notifications that are being sent, and to record them.
      terminationGracePeriodSeconds: 60,
      topologySpreadConstraints: softSpread({ app: parts.alertmanager.pods.app }),
    },
    volumes: [
      ...secretVolume("config", alertmanagerFiles.folder, config),
      ...secretVolume("credentials", credentialsDirectory, credentials),
      { name: "data", mountPath: statePath },
      ...tlsVolume(args.tls),
    ],
    container: {
      name: "alertmanager",
      image: args.image,
      args: flags(args),
      env: [
        { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
        { name: "POD_NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } },
        goMemoryLimit(memoryMiB),
      ],
      ports: [
        { name: "web", containerPort: parts.alertmanager.port, protocol: "TCP" },
        { name: "cluster-tcp", containerPort: port, protocol: "TCP" },
        { name: "cluster-udp", containerPort: port, protocol: "UDP" },
      ],
      // It waits up to 15 s for DNS records of its peers.
      startupProbe: { ...get("/-/ready"), periodSeconds: 2, failureThreshold: 60 },
      readinessProbe: { ...get("/-/ready"), periodSeconds: 5, failureThreshold: 3 },
      livenessProbe: { ...get("/-/healthy"), periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({
        cpuMillis,
        cpuLimitMillis: Math.max(500, 2 * cpuMillis),
        memoryMiB,
        ephemeralMiB: 256,
      }),
    },
  };
}
