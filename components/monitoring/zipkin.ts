import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts } from "../../src/plan/catalog/index.ts";
import { type ElasticsearchSettings, zipkinEnvironment } from "../../src/plan/monitoring/logs/index.ts";
import { containerResources } from "../platform/container-resources.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { partFiles } from "../platform/part-files.ts";
import { partDeployment, partMetadata, type PartPod, tmpVolume } from "../platform/part-pods.ts";
import { partService } from "../platform/part-services.ts";
import { fromSecret } from "../platform/secret-environment.ts";
import { publicHash } from "../platform/shown-hash.ts";

export interface ZipkinArgs {
  /** Namespace of its pod, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of Zipkin (docker.io/openzipkin/zipkin), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Maximum number of spans in memory, the oldest dropped first; not with Elasticsearch. @default 50000 */
  readonly maxSpans?: number;
  /** Persistent storage for spans. @default memory */
  readonly elasticsearch?:
    (ElasticsearchSettings & { readonly password?: pulumi.Input<string> | undefined }) | undefined;
  /** URL of a trace's logs, for links; `{traceId}` is replaced with its ID. @default none */
  readonly logsUrl?: string | undefined;
  /** Access from outside the cluster; undefined: none. */
  readonly expose?: ExposureArgs | undefined;
  /** CPU request in millicores. @default 100 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 512 */
  readonly memoryMiB?: number;
  /** PriorityClass of its pod, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
}

const { pods, port, defaults } = parts.zipkin;
const name = pods.app;

/** Zipkin: stores traces and shows them. */
export class Zipkin extends pulumi.ComponentResource {
  /** Its single pod, which also stores the spans unless Elasticsearch does. */
  readonly deployment: k8s.apps.v1.Deployment;
  /** For writing and querying traces inside the cluster, at port 9411. */
  readonly service: k8s.core.v1.Service;

  constructor(resourceName: string, args: ZipkinArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:Zipkin", resourceName, {}, opts);
    const parent = { parent: this };
    const metadata = partMetadata(pods, args.namespace);
    const password = args.elasticsearch?.password;
    const stored = password === undefined ? undefined : { password };
    const secret = stored && partFiles(resourceName, metadata, parent).secret("elasticsearch", stored);
    this.deployment = partDeployment(
      resourceName,
      {
        ...podOf(args, secret),
        metadata,
        // A change of the password restarts the pod.
        annotations: {
          ...(stored && { "quorum.dev/secret-hash": publicHash(stored, pulumi.interpolate`zipkin/${args.namespace}`) }),
        },
        // Spans in memory belong to one process: two pods would each show only some of them.
        ...(args.elasticsearch === undefined && { strategy: { type: "Recreate" } }),
      },
      parent,
    );
    this.service = partService(resourceName, { metadata, ports: { http: port }, expose: args.expose }, parent);
    this.registerOutputs({});
  }
}

function podOf(args: ZipkinArgs, secret: pulumi.Output<string> | undefined): PartPod {
  const { maxSpans, elasticsearch, logsUrl, cpuMillis, memoryMiB, priorityClassName } = { ...defaults, ...args };
  const probe = { httpGet: { path: "/health", port: "http" }, timeoutSeconds: 5 };
  const environment = zipkinEnvironment({ maxSpans, elasticsearch, memoryMiB, logsUrl });
  return {
    priorityClassName,
    pod: { terminationGracePeriodSeconds: 30 },
    volumes: [tmpVolume(64)],
    container: {
      name,
      image: args.image,
      env: [
        ...Object.entries(environment).map(([variable, value]) => ({ name: variable, value })),
        ...(secret === undefined ? [] : [fromSecret("ES_PASSWORD", secret, "password")]),
      ],
      ports: [{ name: "http", containerPort: port, protocol: "TCP" }],
      // Java needs minutes to start while builds use the CPU: a shorter limit would restart it over and over.
      startupProbe: { ...probe, periodSeconds: 2, failureThreshold: 300 },
      // Also checks the span storage. If that is down, a restart does not help.
      readinessProbe: { ...probe, periodSeconds: 5, failureThreshold: 3 },
      livenessProbe: { tcpSocket: { port: "http" }, periodSeconds: 10, failureThreshold: 6, timeoutSeconds: 5 },
      resources: containerResources({ cpuMillis, memoryMiB, ephemeralMiB: 128 }),
    },
  };
}
