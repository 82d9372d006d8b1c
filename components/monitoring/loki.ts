import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts, type PartTls } from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { lokiConfig, lokiData, type LogObjectStore, type LokiSettings } from "../../src/plan/monitoring/logs/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { configMapVolume, partFiles } from "../platform/part-files.ts";
import { partConfig, partMetadata, type PartPod, tmpVolume } from "../platform/part-pods.ts";
import { publicHash } from "../platform/shown-hash.ts";
import { goMemoryLimit } from "./go-memory-limit.ts";
import { logStore } from "./log-store.ts";
import { probeScheme, tlsVolume } from "./tls-files.ts";

export interface LokiArgs extends Pick<LokiSettings, "streams"> {
  /** Namespace of its pod, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of Loki (docker.io/grafana/loki), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Days that logs are kept. @default 14 */
  readonly retentionDays?: number;
  /** Object storage for the logs; without a key Loki uses the permissions of its ServiceAccount. @default its volume */
  readonly s3?:
    | (LogObjectStore & {
        readonly accessKeyId?: pulumi.Input<string> | undefined;
        readonly secretAccessKey?: pulumi.Input<string> | undefined;
      })
    | undefined;
  /** Size of its volume. A change replaces the StatefulSet; an existing volume keeps its size. @default 10 */
  readonly storageGiB?: number;
  /** StorageClass of the volume. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether the volume is kept when the StatefulSet is deleted. @default true */
  readonly retainVolume?: boolean;
  /** Access from outside the cluster; undefined: none. */
  readonly expose?: ExposureArgs | undefined;
  /** PriorityClass of its pod, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** CPU request in millicores. @default 100 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 512 */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
}

const name = parts.loki.pods.app;
/** User of the official image. */
const userId = 10_001;
const configDirectory = "/etc/loki";
/** Seconds that the replay of a long write-ahead log may take. */
const startupSeconds = 600;
const startupPeriodSeconds = 2;

/** Loki: stores the logs of pods, nodes and applications, and the cluster's events, on its own volume for the configured number of days. */
export class Loki extends pulumi.ComponentResource {
  /** Its single pod, with the volume `data`. */
  readonly statefulSet: k8s.apps.v1.StatefulSet;
  /** For clients inside the cluster, at Loki's default port. */
  readonly service: k8s.core.v1.Service;

  constructor(resourceName: string, args: LokiArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:Loki", resourceName, {}, opts);
    const { namespace, retentionDays, storageGiB, memoryMiB, s3, streams } = withDefaults(args);
    const parent = { parent: this };
    const metadata = partMetadata(parts.loki.pods, namespace);
    const text = lokiConfig({ retentionDays, memoryMiB, tls: args.tls !== undefined, s3, streams });
    const config = partConfig(resourceName, metadata, text, parent);
    const key = partFiles(resourceName, metadata, parent).secretUnlessEmpty("s3", keyOf(s3));
    const { service, statefulSet } = logStore(
      resourceName,
      {
        ...podOf(args, config, key),
        metadata,
        port: parts.loki.port,
        // It reads its configuration only at startup: a change restarts the pod.
        annotations: {
          "quorum.dev/config-hash": contentHash({ text }),
          ...(key && { "quorum.dev/key-hash": publicHash(keyOf(s3), pulumi.interpolate`loki/${namespace}`) }),
        },
        storageGiB,
        args,
      },
      parent,
    );
    this.service = service;
    this.statefulSet = statefulSet;
    this.registerOutputs({});
  }
}

/** Environment variables that the S3 client reads. */
function keyOf(s3: LokiArgs["s3"]): Record<string, pulumi.Input<string>> {
  const { accessKeyId, secretAccessKey } = s3 ?? {};
  if (accessKeyId === undefined || secretAccessKey === undefined) return {};
  return { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
}

function withDefaults(args: LokiArgs) {
  return { ...parts.loki.defaults, ...args };
}

function podOf(args: LokiArgs, config: pulumi.Output<string>, key: pulumi.Output<string> | undefined): PartPod {
  const { cpuMillis, memoryMiB, priorityClassName } = withDefaults(args);
  const get = (path: string) => ({ httpGet: { path, port: "http", ...probeScheme(args.tls) }, timeoutSeconds: 3 });
  return {
    userId,
    priorityClassName,
    // Time to flush its memory to disk, so that a restart has little to replay.
    pod: { terminationGracePeriodSeconds: 120 },
    volumes: [
      configMapVolume("config", configDirectory, config),
      { name: "data", mountPath: lokiData },
      // Retention lists the chunks to delete in temporary files; without them, no logs are deleted.
      tmpVolume(64),
      ...tlsVolume(args.tls),
    ],
    container: {
      name,
      image: args.image,
      args: [`-config.file=${configDirectory}/config.yaml`],
      env: [goMemoryLimit(memoryMiB)],
      ...(key && { envFrom: [{ secretRef: { name: key } }] }),
      ports: [{ name: "http", containerPort: parts.loki.port, protocol: "TCP" }],
      startupProbe: {
        ...get("/ready"),
        periodSeconds: startupPeriodSeconds,
        failureThreshold: startupSeconds / startupPeriodSeconds,
      },
      readinessProbe: { ...get("/ready"), periodSeconds: 5, failureThreshold: 3 },
      // This endpoint responds regardless of the state of Loki's components: a slow volume is no reason to restart.
      livenessProbe: { ...get("/loki/api/v1/status/buildinfo"), periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 128 }),
    },
  };
}
