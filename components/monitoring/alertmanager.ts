import { readFileSync } from "node:fs";
import { join } from "node:path";
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  alertmanagerPeers,
  clientConfig,
  clientConfigFile,
  parts,
  type PartTls,
  ports,
  webConfig,
  webConfigFile,
} from "../../src/plan/catalog/index.ts";
import {
  alertmanagerConfig,
  alertmanagerCredentials,
  alertmanagerFiles,
  clusterTlsConfig,
  clusterTlsFile,
  linkTemplates,
  type MessageLinks,
  type Receiver,
} from "../../src/plan/monitoring/rules/index.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { partFiles } from "../platform/part-files.ts";
import { type PartMetadata, partMetadata, partStatefulSet } from "../platform/part-pods.ts";
import { partService, selectingService, servicePort } from "../platform/part-services.ts";
import { podBudget } from "../platform/pod-budget.ts";
import { publicHash } from "../platform/shown-hash.ts";
import { alertmanagerPod } from "./alertmanager-pod.ts";

type Text = pulumi.Input<string>;

/** A receiver of alerts: exactly one of webhook, email, slack and pagerduty. */
export interface ReceiverArgs extends Pick<Receiver, "severities" | "match"> {
  /** URL that Alertmanager's JSON is posted to, with the optional token as `Authorization: Bearer`. */
  readonly webhook?: { readonly url: Text; readonly bearerToken?: Text | undefined } | undefined;
  /** Email by the SMTP server `smarthost`, as host:port; authentication is only used with a `username`. */
  readonly email?:
    | {
        readonly to: string;
        readonly from: string;
        readonly smarthost: string;
        readonly username?: string | undefined;
        readonly password?: Text | undefined;
        /** Whether a relay without TLS is rejected. @default true */
        readonly requireTls?: boolean | undefined;
        /** CA of its certificate, in PEM format. @default the CAs of the image */
        readonly caCertificate?: string | undefined;
      }
    | undefined;
  /** Slack channel, notified by an incoming webhook with the URL `apiUrl`. */
  readonly slack?: { readonly apiUrl: Text; readonly channel: string } | undefined;
  /** Integration key of a PagerDuty service, for its Events API v2. */
  readonly pagerduty?: { readonly routingKey: Text } | undefined;
}

export interface AlertmanagerArgs extends MessageLinks {
  /** Namespace of its pods, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of Alertmanager (docker.io/prom/alertmanager), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Receivers by name. @default none */
  readonly receivers?: Readonly<Record<string, ReceiverArgs>> | undefined;
  /** Dead man's switch, which receives the Watchdog alert at each interval. @default none */
  readonly deadMansSwitch?: { readonly url: Text; readonly intervalSeconds: number } | undefined;
  /** Replicas in its cluster. @default 1 */
  readonly replicas?: number;
  /** Time to collect alerts of a group before the first notification. @default 30 (Alertmanager's own) */
  readonly groupWaitSeconds?: number;
  /** Minimum time between two notifications of a group that has changed. @default 300 (Alertmanager's own) */
  readonly groupIntervalSeconds?: number;
  /** Time after which the notification of a firing alert is repeated. @default 12 */
  readonly repeatHours?: number;
  /** Size of each replica's volume, for silences and the notification log. A change replaces the StatefulSet. @default 1 */
  readonly storageGiB?: number;
  /** StorageClass of the volumes. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether volumes are kept when the StatefulSet is deleted. @default true */
  readonly retainVolumes?: boolean;
  /** Access from outside the cluster; undefined: none. */
  readonly expose?: ExposureArgs | undefined;
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** CPU request in millicores. @default 20 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 64 */
  readonly memoryMiB?: number;
  /** Secret for TLS with the other components. @default plain HTTP */
  readonly tls?: PartTls | undefined;
}

const messagesFile = join(import.meta.dirname, "../../data/alertmanager/messages.tmpl");

/**
 * Alertmanager: a cluster whose replicas share silences and the notification log, each with its own volume.
 *
 * A change of the configuration restarts the pods, one at a time. Alertmanager only reloads on request, so the alternative
 * would be a second container in each pod for that request, and an invalid configuration would go unnoticed until a restart.
 * This way, `up` fails with the error, and the remaining replicas continue with the previous configuration. No notification
 * is lost or sent twice: silences and the notification log are on the volume, and Prometheus repeats firing alerts.
 */
export class Alertmanager extends pulumi.ComponentResource {
  /** The replicas. Prometheus must send alerts to each by its own name, `alertmanager-0.alertmanager-peers` and so on. */
  readonly statefulSet: k8s.apps.v1.StatefulSet;
  /** For clients inside the cluster, at port 9093; any replica can respond. */
  readonly service: k8s.core.v1.Service;

  constructor(name: string, args: AlertmanagerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:Alertmanager", name, {}, opts);
    const { namespace } = args;
    const parent = { parent: this };
    const metadata = partMetadata(parts.alertmanager.pods, namespace);
    const create = partFiles(name, metadata, parent);
    const files = pulumi.secret(configurationFiles(args));
    const credentials = alertmanagerCredentials({ ...args, receivers: args.receivers ?? {} });
    const secrets = {
      config: create.secret("config", files),
      // Separate from the generated configuration, so that users can also create this Secret manually.
      credentials: create.secretUnlessEmpty("credentials", credentials),
    };
    this.service = partService(
      name,
      { metadata, ports: { web: parts.alertmanager.port }, expose: args.expose },
      parent,
    );
    const peers = createPeers(name, metadata, parent);
    const { replicas, storageGiB } = { ...parts.alertmanager.defaults, ...args };
    if (replicas > 1) podBudget(`${name}-budget`, metadata, parent);
    const read = pulumi.all([files, credentials]).apply(([config, given]) => ({ ...config, ...given }));
    const configHash = publicHash(read, pulumi.interpolate`alertmanager/${namespace}`);
    this.statefulSet = partStatefulSet(
      name,
      {
        ...alertmanagerPod(args, secrets),
        metadata,
        replicas,
        serviceName: peers.metadata.name,
        // Replicas discover each other when they start.
        podManagementPolicy: "Parallel",
        annotations: { "quorum.dev/config-hash": configHash },
        storageGiB,
        storageClassName: args.storageClassName,
        retain: args.retainVolumes,
      },
      parent,
    );
    this.registerOutputs({});
  }
}

function configurationFiles(args: AlertmanagerArgs): pulumi.Output<Record<string, string>> {
  const messages = readFileSync(messagesFile, "utf8");
  const { groupWaitSeconds, groupIntervalSeconds, repeatHours } = { ...parts.alertmanager.defaults, ...args };
  return pulumi
    .all([args.receivers ?? {}, args.deadMansSwitch])
    .apply(([receivers, deadMansSwitch]): Record<string, string> => ({
      [alertmanagerFiles.config]: alertmanagerConfig({
        receivers,
        deadMansSwitch,
        groupWaitSeconds,
        groupIntervalSeconds,
        repeatHours,
      }),
      [alertmanagerFiles.messages]: messages,
      [alertmanagerFiles.links]: linkTemplates(args),
      ...(args.tls && {
        [webConfigFile]: webConfig,
        [clientConfigFile]: clientConfig,
        [clusterTlsFile]: clusterTlsConfig(),
      }),
    }));
}

/**
 * A headless Service with the names of all replicas, ready or not: Prometheus sends alerts to each of them, and they discover each other.
 */
function createPeers(name: string, metadata: PartMetadata, parent: pulumi.CustomResourceOptions): k8s.core.v1.Service {
  return selectingService(
    `${name}-peers`,
    {
      // The Service is created before its pods.
      metadata: { ...metadata, name: alertmanagerPeers, annotations: { "pulumi.com/skipAwait": "true" } },
      clusterIP: "None",
      publishNotReadyAddresses: true,
      ports: [
        servicePort("web", parts.alertmanager.port),
        servicePort("cluster-tcp", ports.alertmanagerCluster),
        servicePort("cluster-udp", ports.alertmanagerCluster, "UDP"),
      ],
    },
    parent,
  );
}
