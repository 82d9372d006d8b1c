import type { types } from "@pulumi/kubernetes";
import type { Unwrap } from "@pulumi/pulumi";
import { attempt, parseJson, valueAt } from "../../plan/util/index.ts";
import type { KubeObject } from "../runtime/objects.ts";

type Labels = Readonly<Record<string, string>>;

/** Kinds whose pods run until they are replaced. */
export const servingKinds: ReadonlySet<string> = new Set(["Deployment", "StatefulSet", "DaemonSet"]);

// The types of the API, from the arguments of Pulumi's SDK: unlike in its outputs, optional fields are optional there.
export type LivePodSpec = Unwrap<types.input.core.v1.PodSpec>;
export type ContainerStatus = Unwrap<types.input.core.v1.ContainerStatus>;
export type LiveContainer = Unwrap<types.input.core.v1.Container>;
export type LiveProbe = Unwrap<types.input.core.v1.Probe>;

export interface LivePodTemplate {
  readonly metadata?: { readonly labels?: Labels };
  readonly spec?: LivePodSpec;
}

/** The fields of `spec` that the engine reads, of any kind of object. */
export interface LiveSpec {
  readonly replicas?: number;
  readonly template?: LivePodTemplate;
  readonly jobTemplate?: KubeObject;
  readonly ordinals?: { readonly start?: number };
  readonly selector?: { readonly matchLabels?: Labels };
  readonly strategy?: { readonly type?: string };
  readonly progressDeadlineSeconds?: number;
  readonly minReadySeconds?: number;
  readonly updateStrategy?: {
    readonly type?: string;
    readonly rollingUpdate?: { readonly partition?: number; readonly maxSurge?: number | string };
  };
  readonly suspend?: boolean;
  readonly completions?: number;
  readonly storageClassName?: string;
  readonly nodeName?: string;
  readonly volumeName?: string;
  readonly volumeClaimTemplates?: readonly KubeObject[];
  readonly persistentVolumeClaimRetentionPolicy?: { readonly whenDeleted?: string; readonly whenScaled?: string };
  readonly persistentVolumeReclaimPolicy?: string;
  readonly capacity?: { readonly storage?: string };
  readonly [field: string]: unknown;
}

/** The same of `status`. */
export interface LiveStatus {
  readonly phase?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly observedGeneration?: number;
  readonly replicas?: number;
  readonly readyReplicas?: number;
  readonly updatedReplicas?: number;
  readonly availableReplicas?: number;
  readonly desiredNumberScheduled?: number;
  readonly updatedNumberScheduled?: number;
  readonly numberAvailable?: number;
  readonly succeeded?: number;
  readonly currentRevision?: string;
  readonly updateRevision?: string;
  readonly completionTime?: string;
  /** The running Jobs of a CronJob. */
  readonly active?: readonly object[];
  readonly lastScheduleTime?: string;
  readonly lastSuccessfulTime?: string;
  readonly nodeInfo?: { readonly kubeletVersion: string };
  readonly capacity?: { readonly storage?: string };
  readonly allocatable?: Readonly<Record<string, string>>;
  readonly podIP?: string;
  readonly startTime?: string;
  readonly conditions?: readonly LiveCondition[];
  readonly containerStatuses?: readonly ContainerStatus[];
  readonly initContainerStatuses?: readonly ContainerStatus[];
}

export interface LiveCondition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface LiveEvent {
  readonly metadata: { readonly name: string; readonly uid?: string; readonly creationTimestamp: string };
  readonly involvedObject: {
    readonly uid?: string;
    readonly fieldPath?: string;
    readonly kind?: string;
    readonly namespace?: string;
    readonly name: string;
  };
  readonly reason?: string;
  readonly message?: string;
  readonly count?: number;
  readonly eventTime?: string | null;
  readonly lastTimestamp?: string | null;
  readonly series?: { readonly lastObservedTime?: string };
}

export const specOf = (object: KubeObject | undefined) => (object?.["spec"] ?? {}) as LiveSpec;
export const statusOf = (object: KubeObject | undefined): LiveStatus => object?.["status"] ?? {};
export const annotationsOf = ({ metadata }: Pick<KubeObject, "metadata">) => (metadata["annotations"] ?? {}) as Labels;

export const podSpecOf = (pod: KubeObject): LivePodSpec => ({ containers: [], ...(pod["spec"] as object) });

export function containerOf(pod: KubeObject, name: string): LiveContainer | undefined {
  const { containers, initContainers = [] } = podSpecOf(pod);
  const all = [...containers, ...initContainers];
  const container = all.find((item) => item.name === name);
  // Istio points probes at its agent, which has the container's own.
  const rewritten = all.flatMap(({ env = [] }) => env).find((item) => item.name === "ISTIO_KUBE_APP_PROBERS")?.value;
  if (container === undefined || rewritten === undefined) return container;
  const originals = attempt(() => parseJson(rewritten, "Istio's probes") as Record<string, LiveProbe>) ?? {};
  const probes = (["startupProbe", "readinessProbe", "livenessProbe"] as const).flatMap((kind) => {
    const { httpGet, ...timing } = container[kind] ?? {};
    const original = originals[httpGet?.path ?? ""];
    return original ? [[kind, { ...timing, ...original }] as const] : [];
  });
  return { ...container, ...Object.fromEntries(probes) };
}

export const templateOf = (workload: KubeObject): LivePodTemplate => specOf(workload).template ?? {};

/** The labels of a pod, or of a workload and its pods. */
export const podLabelsOf = (object: KubeObject): Labels => ({
  ...object.metadata.labels,
  ...templateOf(object).metadata?.labels,
  // A Cluster of CloudNativePG has no template.
  ...(valueAt(object, ["spec", "inheritedMetadata", "labels"]) as Labels | undefined),
});

/** A workload with another template for its pods. */
export const withTemplate = (workload: KubeObject, template: LivePodTemplate): KubeObject => ({
  ...workload,
  spec: { ...specOf(workload), template },
});

/** An object's condition of a type, if it is true. */
export const trueCondition = (object: KubeObject | undefined, conditionType: string): LiveCondition | undefined =>
  statusOf(object).conditions?.find(({ type, status }) => type === conditionType && status === "True");

/** Whether the containers of a pod have exited, and will not restart. */
export const hasEnded = (pod: KubeObject): boolean => ["Succeeded", "Failed"].includes(statusOf(pod).phase ?? "");
