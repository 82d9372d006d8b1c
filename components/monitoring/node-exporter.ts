import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts, type PartTls, webConfigFile, webConfigDirectory } from "../../src/plan/catalog/index.ts";
import { textfileDirectory, textfileMount, nodeExporterFlags, rootMount } from "../../src/plan/monitoring/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { partDaemonSet, partMetadata, type PartPod } from "../platform/part-pods.ts";
import { goMemoryLimit } from "./go-memory-limit.ts";
import { probeScheme, webConfigMap, webVolume } from "./tls-files.ts";

export interface NodeExporterArgs {
  /** Namespace with the Pod Security level `privileged`: its pods use the host's network, processes and files. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of node-exporter (docker.io/prom/node-exporter), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** CPU request in millicores. @default 20 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 64 */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
}

/** Unprivileged user of the official image. */
const userId = 65_534;
const { port } = parts.nodeExporter;
const name = parts.nodeExporter.pods.app;

/**
 * Metrics of each node's kernel: CPU, memory, disks, file systems, network, clock.
 *
 * It has read-only access to the host's network, processes and files, but cannot change anything: it runs without root, capabilities
 * or a token. It only listens on the node's address, for Prometheus; NetworkPolicies do not apply to pods in the host's network.
 */
export class NodeExporter extends pulumi.ComponentResource {
  /** One pod on every Linux node, regardless of taints, except for virtual nodes such as Fargate's. */
  readonly daemonSet: k8s.apps.v1.DaemonSet;

  constructor(resourceName: string, args: NodeExporterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:NodeExporter", resourceName, {}, opts);
    const metadata = partMetadata(parts.nodeExporter.pods, args.namespace);
    const web = webConfigMap(resourceName, args.tls, metadata, { parent: this });
    this.daemonSet = partDaemonSet(resourceName, { ...podOf(args, web), metadata }, { parent: this });
    this.registerOutputs({});
  }
}

function podOf(args: NodeExporterArgs, web: pulumi.Output<string> | undefined): PartPod {
  const { cpuMillis, memoryMiB } = { ...parts.nodeExporter.defaults, ...args };
  const readOnly = true;
  return {
    userId,
    // With this class the pod starts and stays on nodes that reject or evict others for lack of resources: exactly
    // those nodes need metrics.
    priorityClassName: "system-node-critical",
    // Mounts of the host are read from its first process.
    pod: { hostNetwork: true, hostPID: true },
    volumes: [
      {
        name: "root",
        mountPath: rootMount,
        mountPropagation: "HostToContainer",
        readOnly,
        source: { hostPath: { path: "/", type: "Directory" } },
      },
      {
        name: "figures",
        mountPath: textfileMount,
        readOnly,
        // A separate mount, as it creates the directory if nothing has been written there yet.
        source: { hostPath: { path: textfileDirectory, type: "DirectoryOrCreate" } },
      },
      ...webVolume(args.tls, web),
    ],
    container: {
      name,
      image: args.image,
      args: [
        `--web.listen-address=[$(NODE_ADDRESS)]:${port}`,
        ...nodeExporterFlags(),
        ...(args.tls ? [`--web.config.file=${webConfigDirectory}/${webConfigFile}`] : []),
      ],
      env: [
        { name: "NODE_ADDRESS", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } },
        goMemoryLimit(memoryMiB),
      ],
      ports: [{ name: "metrics", containerPort: port, hostPort: port, protocol: "TCP" }],
      // Its home page: /metrics reads the whole host, which is too expensive for a probe.
      readinessProbe: {
        httpGet: { path: "/", port: "metrics", ...probeScheme(args.tls) },
        timeoutSeconds: 3,
        periodSeconds: 5,
        failureThreshold: 2,
      },
      livenessProbe: { tcpSocket: { port: "metrics" }, timeoutSeconds: 3, periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 64 }),
    },
  };
}
