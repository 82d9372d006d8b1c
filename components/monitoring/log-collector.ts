import { dirname } from "node:path/posix";
import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { collectorConfigFile, collectorMemory, parts, type PartTls, ports } from "../../src/plan/catalog/index.ts";
import type { Peer } from "../../src/plan/calls/index.ts";
import type { LogStore } from "../../src/plan/monitoring/logs/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import { configMapVolume } from "../platform/part-files.ts";
import { type Mounted, partAccount, partMetadata, type PartPod } from "../platform/part-pods.ts";
import { accountSubjects, grantClusterRole } from "../platform/rbac.ts";
import { tlsVolume } from "./tls-files.ts";

/** Common arguments of the log agent and the event collector. */
export interface LogCollectorArgs {
  /** Namespace of its pods, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Image of the OpenTelemetry Collector with the receivers for files and Kubernetes events. */
  readonly image: pulumi.Input<string>;
  /** Namespace of the log storage. Plain: it is part of the configuration. */
  readonly lokiNamespace: string;
  /** Log stores, each of which receives all lines. Plain: they are part of the configuration. @default Loki */
  readonly stores?: readonly LogStore[];
  /** Regular expressions (RE2) that are redacted from lines, in addition to the built-in ones. @default none */
  readonly redact?: readonly string[];
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** CPU request in millicores. @default 50 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 160 */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
}

/** The ServiceAccount of a collector, with its cluster-wide read permissions. */
export function collectorAccount(
  resourceName: string,
  { app }: Pick<Peer, "app">,
  namespace: pulumi.Input<string>,
  resource: string,
  parent: { readonly parent: pulumi.Resource },
): { readonly account: pulumi.Output<string>; readonly binding: k8s.rbac.v1.ClusterRoleBinding } {
  const labels = { app };
  const account = partAccount(resourceName, partMetadata({ app }, namespace), parent);
  const metadata = { name: `quorum:${app}`, labels };
  const rules = [{ apiGroups: [""], resources: [resource], verbs: ["get", "list", "watch"] }];
  const subjects = accountSubjects(account, namespace);
  return { account, binding: grantClusterRole(resourceName, { metadata, rules, subjects }, parent) };
}

/** The pod of a collector, with its ConfigMap and the host directories that it reads. */
export function collectorPod(
  name: string,
  args: LogCollectorArgs,
  config: pulumi.Output<string>,
  directories: readonly Mounted[] = [],
  /** Additional environment variables from the downward API, each with its field path. */
  podFields: Readonly<Record<string, string>> = {},
): PartPod {
  const { image, cpuMillis, memoryMiB, tls, priorityClassName } = { ...parts.logAgent.defaults, ...args };
  const probe = { httpGet: { path: "/", port: "health" }, timeoutSeconds: 3 };
  return {
    token: true,
    priorityClassName,
    volumes: [configMapVolume("config", dirname(collectorConfigFile), config), ...directories, ...tlsVolume(tls)],
    container: {
      name,
      image,
      args: ["--config", collectorConfigFile],
      env: [
        { name: "GOMEMLIMIT", value: `${collectorMemory(memoryMiB).limitMiB}MiB` },
        ...Object.entries({ K8S_NODE_NAME: "spec.nodeName", ...podFields }).map(([variable, fieldPath]) => {
          return { name: variable, valueFrom: { fieldRef: { fieldPath } } };
        }),
      ],
      ports: [
        { name: "metrics", containerPort: ports.collectorMetrics, protocol: "TCP" },
        { name: "health", containerPort: ports.collectorHealth, protocol: "TCP" },
      ],
      startupProbe: { ...probe, periodSeconds: 2, failureThreshold: 60 },
      readinessProbe: { ...probe, periodSeconds: 5, failureThreshold: 3 },
      livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 64 }),
    },
  };
}

/** What the configuration of a collector needs of its arguments. */
export function collectorSettings(args: LogCollectorArgs) {
  const { lokiNamespace, stores, redact = [], memoryMiB, tls } = { ...parts.logAgent.defaults, ...args };
  return { ...(stores && { stores }), namespace: lokiNamespace, tls: tls !== undefined, memoryMiB, redact };
}
