import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { PodSecurityLevel } from "../../src/plan/calls/index.ts";
import type {
  ApiPermissions,
  AutoscaleSettings,
  ExposedPort,
  OtherAutoscaler,
  PodHost,
  PortSettings,
  ProbeArgs,
  ResourceSettings,
  Spreading,
  VolumeSettings,
  WorkloadKind,
} from "../../src/plan/services/index.ts";
import type { AccountArgs } from "./account.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import type { ContainerFields, PodFields } from "../types/kubernetes-fields.ts";

type Strings = Readonly<Record<string, pulumi.Input<string>>>;

/** A taint of nodes that pods tolerate. */
export interface TolerationArgs {
  /** Key of the taint, such as node-role.kubernetes.io/control-plane. */
  readonly key: string;
  /** Value of the taint. @default any value */
  readonly value?: string | undefined;
  /** Effect of the taint. @default every effect */
  readonly effect?: "NoSchedule" | "PreferNoSchedule" | "NoExecute" | undefined;
}

/** The nodes that pods can run on, and how they are spread. */
export interface PlacementArgs {
  /** Labels that a node must have. @default none */
  readonly nodeSelector?: Strings;
  /** Taints that its pods tolerate. @default none */
  readonly tolerations?: readonly TolerationArgs[];
  /**
   * How strictly pods are spread over nodes: `hard` keeps a pod pending rather than spread unevenly, `soft` only prefers an even spread,
   * `off` disables it.
   *
   * @default hard if the number of known nodes is at least the maximum number of pods, else soft
   */
  readonly spreadHosts?: Spreading | undefined;
  /**
   * How strictly pods are spread over zones, by the node label topology.kubernetes.io/zone; the values are those of `spreadHosts`.
   *
   * @default hard if there are two zones or more with capacity for an even share of the pods, else soft
   */
  readonly spreadZones?: Spreading | undefined;
}

/** Secret variables and files of a container. */
export interface SecretArgs {
  /** Secret environment variables. Values become secret if they are not. @default none */
  readonly env?: Strings;
  /** Secret files, mounted at /etc/<serviceName>-secrets. @default none */
  readonly files?: Strings;
  /** Environment variables from existing Secrets: variable to `<secret>/<key>`. @default none */
  readonly generated?: Readonly<Record<string, string>>;
}

type VersionKey =
  | "command"
  | "args"
  | "probes"
  | "envFrom"
  | "writable"
  | "user"
  | "placement"
  | "gracePeriodSeconds"
  | "config"
  | "mounts"
  | "labels"
  | "annotations"
  | "pod"
  | "container";
type VersionProcess = { readonly [Key in keyof Pick<WorkloadArgs, VersionKey>]?: WorkloadArgs[Key] | undefined };

/**
 * Settings of a service that can differ in one of its versions. Its process, probes, files, directories, placement and
 * Kubernetes' own fields can differ too, with the same keys as in the workload. @default for each: as in the service
 */
export interface VersionArgs extends VersionProcess {
  /** Image of this version. */
  readonly image?: pulumi.Input<string> | undefined;
  /** Number of this version's pods. It disables the service's autoscaling for them. */
  readonly replicas?: number | undefined;
  /** Autoscaling of this version's pods, instead of the service's and of its `replicas`. */
  readonly autoscale?: AutoscaleSettings | undefined;
  /** Overrides the service's variables. */
  readonly env?: Strings;
  /** Overrides the service's variables. */
  readonly envValueFrom?: Readonly<Record<string, k8s.types.input.core.v1.EnvVarSource>>;
  /** CPU, memory and disk of this version's container; omitted values are inherited from the service. */
  readonly resources?: ResourceArgs | undefined;
}

/** Requests and limits of a container: the plan's settings, each also as an output. */
export type ResourceArgs = { readonly [Key in keyof ResourceSettings]: pulumi.Input<number> | undefined };

/** A persistent directory, with a PersistentVolumeClaim. */
export interface VolumeArgs extends Omit<VolumeSettings, "storageGiB" | "className"> {
  /** Size of the claim. */
  readonly storageGiB: pulumi.Input<number>;
  /** StorageClass of the claim. @default the workload's, or else the cluster's */
  readonly className?: pulumi.Input<string> | undefined;
}

/** A directory of the container whose content the workload does not create. */
export interface MountArgs {
  /** Mount path in the container. */
  readonly mountPath: string;
  /** Whether the mount is read-only. @default false */
  readonly readOnly?: boolean | undefined;
  /** A volume source as in Kubernetes, such as `{ emptyDir: {} }`. */
  readonly source: Omit<k8s.types.input.core.v1.Volume, "name">;
}

/** Access to a service from outside the cluster. */
export interface WorkloadExposureArgs extends ExposureArgs {
  /** Additional ports for clients outside the cluster. @default none */
  readonly ports?: readonly ExposedPort[] | undefined;
  /** Whether the load balancer has its own Service, without the workload's other ports. @default only if `servicePort` differs */
  readonly ownService?: boolean | undefined;
}

export interface WorkloadArgs {
  /** Namespace of all its objects, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /**
   * Pod Security level that the namespace enforces. With any other than `restricted`, `user: root` is root on the node too.
   *
   * @default restricted
   */
  readonly podSecurity?: PodSecurityLevel | undefined;
  /** DNS search domains of its pods in addition to their namespace's, such as data.svc.cluster.local. @default none */
  readonly searches?: readonly string[] | undefined;
  /** Name of the workload, the Service and all other objects; a change replaces them. Plain: other names contain it. @default the component's name */
  readonly serviceName?: string;
  /** Image of the container, such as registry.example.com/shop/shop:1.4.2. A change starts a rollout. */
  readonly image: pulumi.Input<string>;
  /** Kind of the workload. A change replaces it. @default Deployment */
  readonly kind?: WorkloadKind;
  /**
   * Role of the service, for images that follow the conventions of this project's sample app: environment variable
   * ROLE, and label instancetype of the Service. Without it, all defaults work for any image.
   */
  readonly role?: string | undefined;
  /** Replaces the image's entrypoint. @default the image's own */
  readonly command?: readonly pulumi.Input<string>[] | undefined;
  /** Arguments of the command. @default the image's own */
  readonly args?: readonly pulumi.Input<string>[] | undefined;
  /**
   * Number of pods. Plain: it decides whether there is a PodDisruptionBudget. Not with a DaemonSet or autoscale.
   * @default 1; with a role and without volumes 2
   */
  readonly replicas?: number | undefined;
  /** Autoscaling by CPU or memory usage, with the minimum and maximum number of pods. Not with a DaemonSet or replicas. @default none */
  readonly autoscale?: AutoscaleSettings | undefined;
  /** Pod management policy of a StatefulSet. A change replaces it. @default Parallel */
  readonly podManagement?: "Parallel" | "OrderedReady" | undefined;
  /**
   * Main port of the container, 1 to 65535, for the Service, probes and metrics. Plain: below 1024 the pod needs permission to bind it.
   *
   * @default the first of `ports`; if there is none either, the container does not listen and has no Service
   */
  readonly port?: number | undefined;
  /** Additional ports for clients, by name. @default none */
  readonly ports?: Readonly<Record<string, PortSettings>> | undefined;
  /** Additional TCP ports for connections between the pods of a StatefulSet. Only proxies need to know them. @default none */
  readonly peerPorts?: readonly number[] | undefined;
  /**
   * Versions that run side by side behind the same Service, each with its own Deployment. A change of a name replaces
   * its objects. @default none
   */
  readonly versions?: Readonly<Record<string, VersionArgs>> | undefined;
  /** Whether each version also has its own Service, for routes that have no subsets. @default false */
  readonly versionServices?: boolean;
  /** The one version that the Service selects, once its pods are ready. It needs `versionServices`. @default all versions */
  readonly selectedVersion?: string | undefined;
  /** The versions that must be ready before the others start, so that those get no request before a route does. @default all */
  readonly firstVersions?: readonly string[] | undefined;
  /** Seconds after which the pods' mesh proxy closes an idle connection. @default 3600 */
  readonly proxyIdleSeconds?: number | undefined;
  /**
   * Whether the new pods of a rolling Deployment are on trial if their probes only open a connection: each gets requests after five seconds
   * at the earliest, and replaces an old pod after ten more.
   *
   * @default false
   */
  readonly trial?: boolean;
  /** Whether a variable of `env` is moved before those that refer to it as `$(NAME)`. Kubernetes only expands earlier ones. @default false */
  readonly ordersVariables?: boolean | undefined;
  /** Whether its pods have a mesh proxy, which autoscaling must ignore. @default false */
  readonly besideProxy?: boolean;
  /** Whether an HTTPRoute routes to it: the Gateway API expects HTTP/2 as the protocol of gRPC, a mesh expects grpc. @default false */
  readonly throughGateway?: boolean;
  /**
   * Protocol of the port, for proxies and for probes: tcp opens a connection, grpc calls gRPC's health service, the
   * others send an HTTP/1.1 request.
   *
   * @default http, without a setting for proxies
   */
  readonly protocol?: "http" | "http2" | "grpc" | "tcp" | "udp" | undefined;
  /** Access to the Service from outside the cluster; undefined: none. */
  readonly expose?: WorkloadExposureArgs | undefined;
  /**
   * Port for other workloads. If it differs from expose.port, there is a second Service, `NAME-outside`. @default expose.port, or else port
   */
  readonly servicePort?: number | undefined;
  /** Whether the Service is headless: its name resolves to the pods' addresses. @default false */
  readonly headless?: boolean;
  /** Seconds of session affinity by client IP, 1 to 86400. @default none */
  readonly affinitySeconds?: number | undefined;
  /**
   * Whether Prometheus scrapes it. @default false; with a role true, except for the protocols tcp, udp and grpc, which
   * Prometheus does not support
   */
  readonly scrape?: boolean;
  /** Label apptype of a scraped Service, which Prometheus selects it by. @default business, as in the sample app */
  readonly type?: string;
  /** URL for the process' traces, by OTLP over HTTP; undefined: none. @default undefined */
  readonly tracesEndpoint?: pulumi.Input<string> | undefined;
  /** Whether that URL also accepts metrics; false disables the SDK's metrics export. @default the SDK's own default */
  readonly otlpMetrics?: boolean | undefined;
  /** Secret with the CA certificate, `ca.crt`, of that URL. @default the CAs that the image trusts */
  readonly tracesAuthority?: string | undefined;
  /** Environment variables. @default none */
  readonly env?: Strings;
  /** Environment from a field of the pod, a Secret or a ConfigMap, each as the `valueFrom` of Kubernetes. @default none */
  readonly envValueFrom?: Readonly<Record<string, k8s.types.input.core.v1.EnvVarSource>>;
  /** ConfigMaps and Secrets whose keys all become environment variables, as in Kubernetes. @default none */
  readonly envFrom?: readonly k8s.types.input.core.v1.EnvFromSource[] | undefined;
  /** Files mounted at /etc/<serviceName>; a change starts a rollout. @default none */
  readonly config?: Strings;
  /** Secret environment variables and files. A changed value starts a rollout, unless it is a generated one. @default none */
  readonly secrets?: SecretArgs;
  /** Persistent directories. A StatefulSet has one for each pod. @default none */
  readonly volumes?: Readonly<Record<string, VolumeArgs>> | undefined;
  /** Additional mounts: an emptyDir, a host path, or an existing claim. @default none */
  readonly mounts?: Readonly<Record<string, MountArgs>> | undefined;
  /** Directories that the process can write to, deleted with the pod; `/` is the whole image. @default / ; with a role only /tmp */
  readonly writable?: readonly string[] | undefined;
  /** Content of /tmp: an empty directory, or the image's own, for which `/` must be in `writable`. @default empty */
  readonly tmp?: "empty" | "image" | undefined;
  /** Numeric user ID of the process, with an optional group ID: `1000:0`. It owns the volumes. @default 10001 */
  readonly user?: string | undefined;
  /** StorageClass of volumes without one. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether volumes without a setting of their own are kept when the service is deleted. @default true */
  readonly retainVolumes?: boolean;
  /**
   * CPU, memory and disk of the container. @default 100 millicores, 128 MiB of memory, 256 MiB of disk; without a role
   * limits of 1024 MiB of memory and 2048 of disk
   */
  readonly resources?: ResourceArgs;
  /** PriorityClass, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** Nodes that its pods can run on, and how they are spread over them. @default any node without taints */
  readonly placement?: PlacementArgs;
  /** Hosts that pods can run on. Plain: with the number of pods they determine how strictly pods are spread. @default unknown */
  readonly hosts?: readonly PodHost[] | undefined;
  /** RBAC permissions in its namespace: resource to verbs. If set, the process gets a token. @default none */
  readonly access?: ApiPermissions | undefined;
  /** ServiceAccount of its pods: an existing one, or annotations for its own. @default one of its own, without a token */
  readonly serviceAccount?: AccountArgs["serviceAccount"];
  /** `namespace` without its dependencies, if jobs that run before the pods use their ServiceAccount. @default namespace */
  readonly accountNamespace?: pulumi.Input<string> | undefined;
  /** Autoscalers outside the component, by the name of the workload that each scales. @default none */
  readonly scaledBy?: Readonly<Record<string, OtherAutoscaler>> | undefined;
  /** Labels of the workload and its pods in addition to the selector's. @default none */
  readonly labels?: Strings;
  /** Annotations of the workload and its pods. @default none */
  readonly annotations?: Strings;
  /** Update strategy of a Deployment. @default RollingUpdate, or Recreate if a volume can only be attached to one pod */
  readonly strategy?: "Recreate" | "RollingUpdate" | undefined;
  /** Labels `app` of the pods on whose node these must run, as they share a ReadWriteOnce claim; with their own. @default any node */
  readonly sameNodeAs?: readonly string[] | undefined;
  /** Seconds without progress after which a rollout of a Deployment has failed. @default 300 */
  readonly progressSeconds?: number | undefined;
  /** Whether a failed rollout is rolled back automatically: an annotation requests it from the engine. With `release`, also if another workload fails. @default false */
  readonly rollback?: boolean | "release" | undefined;
  /** Startup, readiness and liveness probes. */
  readonly probes?: ProbeArgs | false | undefined;
  /** Hostname of external requests, which HTTP probes send, unless there is a role. @default the pod's address */
  readonly hostname?: pulumi.Input<string> | undefined;
  /** Seconds between SIGTERM and SIGKILL, 10 or more. @default 30 */
  readonly gracePeriodSeconds?: number;
  /** Fields of Kubernetes' PodSpec, merged over the generated ones: `null` removes a field. @default none */
  readonly pod?: PodFields | undefined;
  /** Fields of Kubernetes' Container, merged in the same way over the main container. @default none */
  readonly container?: ContainerFields | undefined;
}
