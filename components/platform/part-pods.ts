import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Peer } from "../../src/plan/calls/index.ts";
import { withoutKeys } from "../../src/plan/util/index.ts";
import { binaryQuantity } from "./container-resources.ts";
import { type DataVolume, dataVolume } from "./data-volume.ts";
import { podBudget } from "./pod-budget.ts";
import { restrictedContainer, restrictedPod } from "./restricted.ts";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;
type Volume = k8s.types.input.core.v1.Volume;

/** A volume with its mount path in the container. */
export interface Mounted extends k8s.types.input.core.v1.VolumeMount {
  readonly name: string;
  /** Source of the volume, as in Kubernetes. @default a claim of the pod's own StatefulSet */
  readonly source?: Omit<Volume, "name">;
}

/** Space for temporary files: containers have a read-only root file system. */
export function tmpVolume(sizeMiB: number): Mounted {
  return { name: "tmp", mountPath: "/tmp", source: { emptyDir: { sizeLimit: binaryQuantity(sizeMiB) } } };
}

/** The `volumeMounts` of a container with these volumes. */
export function mountsOf(volumes: readonly Mounted[]): k8s.types.input.core.v1.VolumeMount[] {
  return volumes.map((volume) => withoutKeys({ ...volume }, "source") as Omit<Mounted, "source">);
}

/** The single container of a platform component's pods, and additional fields of the pod. */
export interface PartPod {
  readonly container: Omit<Container, "name" | "volumeMounts"> & { readonly name: string };
  readonly volumes?: readonly Mounted[];
  /** Volumes whose sources are not in `volumes`. @default none */
  readonly otherVolumes?: readonly Volume[];
  /** User ID in the image. @default one that no host uses */
  readonly userId?: number | undefined;
  /** Whether its process connects to the API server. @default false */
  readonly token?: boolean;
  /** PriorityClass, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
  /** Fields that differ from those of other components. */
  readonly pod?: Omit<PodSpec, "containers" | "volumes">;
}

/**
 * A pod with the common settings of all platform components: compatible with Pod Security `restricted`, and without
 * environment variables for other Services.
 */
export function partPod(account: pulumi.Input<string>, args: PartPod): PodSpec {
  const { container, volumes = [], otherVolumes = [], userId, token = false, priorityClassName, pod } = args;
  const sources = [...volumes.flatMap(({ name, source }) => (source ? [{ name, ...source }] : [])), ...otherVolumes];
  return {
    serviceAccountName: account,
    automountServiceAccountToken: token,
    enableServiceLinks: false,
    ...(priorityClassName !== undefined && { priorityClassName }),
    securityContext: restrictedPod(userId),
    ...pod,
    containers: [
      {
        imagePullPolicy: "IfNotPresent",
        securityContext: restrictedContainer,
        ...container,
        ...(volumes.length > 0 && { volumeMounts: mountsOf(volumes) }),
      },
    ],
    ...(sources.length > 0 && { volumes: sources }),
  };
}

/** Name, namespace and labels of a component's objects: `app` selects its pods. */
export interface PartMetadata {
  readonly name: string;
  readonly namespace: pulumi.Input<string>;
  readonly labels: Readonly<Record<string, string>>;
}

export function partMetadata({ app }: Pick<Peer, "app">, namespace: pulumi.Input<string>): PartMetadata {
  return { name: app, namespace, labels: { app } };
}

/** The ServiceAccount of a component's pods; only pods that connect to the API server get its token. */
export function partAccount(
  name: string,
  metadata: PartMetadata,
  opts: pulumi.CustomResourceOptions,
  accountName: pulumi.Input<string> = metadata.name,
): pulumi.Output<string> {
  return new k8s.core.v1.ServiceAccount(
    `${name}-account`,
    { metadata: { ...metadata, name: accountName }, automountServiceAccountToken: false },
    opts,
  ).metadata.name;
}

/** The pods of a component, regardless of the workload's kind. */
export interface PartPods extends PartPod {
  readonly metadata: PartMetadata;
  /** ServiceAccount of the pods. @default a new one, without permissions */
  readonly account?: pulumi.Input<string>;
  /** Labels of the pods in addition to the selector's. */
  readonly podLabels?: Readonly<Record<string, string>> | undefined;
  /** Hashes of content that the process reads only at startup, so that a change restarts the pod. */
  readonly annotations?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
}

function templateOf(name: string, args: PartPods, opts: pulumi.CustomResourceOptions) {
  const { account = partAccount(name, args.metadata, { ...opts, dependsOn: [] }), podLabels, annotations } = args;
  const { labels } = args.metadata;
  const metadata = { labels: { ...labels, ...podLabels }, ...(annotations && { annotations }) };
  return { selector: { matchLabels: labels }, template: { metadata, spec: partPod(account, args) } };
}

/** A Deployment; with several replicas, a PodDisruptionBudget allows one to be unavailable. */
export function partDeployment(
  name: string,
  args: PartPods & {
    /** @default 1 */
    readonly replicas?: number;
    /** @default a new pod starts before an old one stops */
    readonly strategy?: k8s.types.input.apps.v1.DeploymentStrategy;
  },
  opts: pulumi.CustomResourceOptions,
): k8s.apps.v1.Deployment {
  const { replicas = 1, strategy = surging, ...pods } = args;
  const spec = { replicas, revisionHistoryLimit: 5, strategy, ...templateOf(name, pods, opts) };
  const deployment = new k8s.apps.v1.Deployment(`${name}-deployment`, { metadata: args.metadata, spec }, opts);
  if (replicas > 1) podBudget(`${name}-budget`, args.metadata, { ...opts, dependsOn: [] });
  return deployment;
}

const surging = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
const surgingOnNodes = {
  // kube-proxy gets this time to add the new pod.
  minReadySeconds: 5,
  // The new pod of a node that is off counts as surge forever, so a lower limit would stop the rollout.
  updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: "100%", maxUnavailable: 0 } },
};

/**
 * Excludes virtual nodes. Fargate or a virtual kubelet creates one per pod, and it can run no other pod: a DaemonSet pod would be pending
 * forever.
 *
 * @see https://github.com/prometheus-community/helm-charts, the default affinity of its node-exporter
 */
const withHost = {
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [
        {
          matchExpressions: [
            { key: "eks.amazonaws.com/compute-type", operator: "NotIn", values: ["fargate"] },
            { key: "type", operator: "NotIn", values: ["virtual-kubelet"] },
          ],
        },
      ],
    },
  },
};

/** One pod on every Linux node except for virtual ones, regardless of taints: a component's data matter most for a node with problems. */
export function partDaemonSet(
  name: string,
  {
    pod,
    surges,
    ...args
  }: PartPods & {
    /** Whether a node's new pod is ready before its old one stops. @default false */
    readonly surges?: boolean;
  },
  opts: pulumi.CustomResourceOptions,
): k8s.apps.v1.DaemonSet {
  const everywhere = {
    nodeSelector: { "kubernetes.io/os": "linux" },
    affinity: withHost,
    tolerations: [{ operator: "Exists" }],
  };
  return new k8s.apps.v1.DaemonSet(
    `${name}-daemonset`,
    {
      metadata: args.metadata,
      spec: {
        revisionHistoryLimit: 5,
        ...(surges === true
          ? surgingOnNodes
          : { updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: "10%" } } }),
        ...templateOf(name, { ...args, pod: { ...everywhere, ...pod } }, opts),
      },
    },
    opts,
  );
}

/** A StatefulSet whose pods each have their own volume `data`. */
export function partStatefulSet(
  name: string,
  args: PartPods &
    Omit<DataVolume, "labels"> & {
      /** @default 1 */
      readonly replicas?: number;
      /** The governing Service, which gives each pod a DNS name. */
      readonly serviceName: pulumi.Input<string>;
      /** @default OrderedReady */
      readonly podManagementPolicy?: "Parallel";
    },
  opts: pulumi.CustomResourceOptions,
): k8s.apps.v1.StatefulSet {
  const { replicas = 1, serviceName, podManagementPolicy, storageGiB, storageClassName, retain, ...pods } = args;
  return new k8s.apps.v1.StatefulSet(
    `${name}-server`,
    {
      metadata: args.metadata,
      spec: {
        replicas,
        serviceName,
        ...(podManagementPolicy && { podManagementPolicy }),
        ...templateOf(name, pods, opts),
        ...dataVolume({ labels: args.metadata.labels, storageGiB, storageClassName, retain }),
      },
    },
    opts,
  );
}

interface PartCronJob extends Omit<k8s.types.input.batch.v1.CronJobSpec, "jobTemplate"> {
  readonly metadata: PartMetadata;
  readonly job: Omit<k8s.types.input.batch.v1.JobSpec, "template">;
  readonly pod: PodSpec;
}

/** A CronJob whose runs never overlap. Its Jobs and their pods have its labels. */
export function partCronJob(name: string, args: PartCronJob, opts: pulumi.CustomResourceOptions): k8s.batch.v1.CronJob {
  const { metadata, job, pod, ...fields } = args;
  const { labels } = metadata;
  const jobTemplate = { metadata: { labels }, spec: { ...job, template: { metadata: { labels }, spec: pod } } };
  const history = { successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 3 };
  const spec = { concurrencyPolicy: "Forbid", ...history, ...fields, jobTemplate };
  return new k8s.batch.v1.CronJob(name, { metadata, spec }, opts);
}

/** A pod that is evicted by a drain or a preemption does not count as failed. */
export const podFailurePolicy = {
  rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }],
};

/** The ConfigMap with a component's `config.yaml`. @returns its name */
export function partConfig(
  name: string,
  metadata: PartMetadata,
  text: string,
  opts: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  return new k8s.core.v1.ConfigMap(`${name}-config`, { metadata, data: { "config.yaml": text } }, opts).metadata.name;
}
