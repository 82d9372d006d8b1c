import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts, type PartTls } from "../../src/plan/catalog/index.ts";
import { victoriaLogsData, victoriaLogsFlags, victoriaLogsKey } from "../../src/plan/monitoring/logs/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { partMetadata, type PartPod } from "../platform/part-pods.ts";
import { goMemoryLimit } from "./go-memory-limit.ts";
import { logStore } from "./log-store.ts";
import { probeScheme, tlsVolume } from "./tls-files.ts";

export interface VictoriaLogsArgs {
  /** Namespace of its pod, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of VictoriaLogs (docker.io/victoriametrics/victoria-logs), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Days that logs are kept; fewer if the volume is too small. @default 14 */
  readonly retentionDays?: number;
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
  /** CPU request in millicores. @default 50 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 256 */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
}

const { pods, port, defaults } = parts.victoriaLogs;
const name = pods.app;

/** VictoriaLogs: stores the logs of pods, nodes and applications and the cluster's events on a volume, and has a web UI to search them. */
export class VictoriaLogs extends pulumi.ComponentResource {
  /** Its single pod, with the volume `data`. */
  readonly statefulSet: k8s.apps.v1.StatefulSet;
  /** For writing and querying logs inside the cluster, at port 9428. */
  readonly service: k8s.core.v1.Service;

  constructor(resourceName: string, args: VictoriaLogsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:VictoriaLogs", resourceName, {}, opts);
    const { namespace, storageGiB } = { ...defaults, ...args };
    const metadata = partMetadata(pods, namespace);
    const store = { ...podOf(args), metadata, port, storageGiB, args };
    const { service, statefulSet } = logStore(resourceName, store, { parent: this });
    this.service = service;
    this.statefulSet = statefulSet;
    this.registerOutputs({});
  }
}

function podOf(args: VictoriaLogsArgs): PartPod {
  const { retentionDays, storageGiB, cpuMillis, memoryMiB, priorityClassName } = { ...defaults, ...args };
  const probe = { httpGet: { path: "/health", port: "http", ...probeScheme(args.tls) }, timeoutSeconds: 3 };
  return {
    priorityClassName,
    // Time to flush its memory to disk.
    pod: { terminationGracePeriodSeconds: 60 },
    volumes: [{ name: "data", mountPath: victoriaLogsData }, ...tlsVolume(args.tls)],
    container: {
      name,
      image: args.image,
      args: victoriaLogsFlags(port, { retentionDays, storageGiB, tls: args.tls !== undefined }),
      env: [
        goMemoryLimit(memoryMiB),
        { name: victoriaLogsKey, valueFrom: { fieldRef: { fieldPath: "metadata.uid" } } },
      ],
      ports: [{ name: "http", containerPort: port, protocol: "TCP" }],
      startupProbe: { ...probe, periodSeconds: 1, failureThreshold: 300 },
      readinessProbe: { ...probe, periodSeconds: 5, failureThreshold: 3 },
      livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 64 }),
    },
  };
}
