import type { KubeObject } from "../program/objects.ts";

type Labels = Readonly<Record<string, string>>;

/** Kinds whose pods run until they are replaced. */
export const servingKinds: ReadonlySet<string> = new Set(["Deployment", "StatefulSet", "DaemonSet"]);

/** The fields of `spec` that the engine reads, of any kind of object. */
export interface LiveSpec {
  readonly replicas?: number;
  readonly ordinals?: { readonly start?: number };
  readonly selector?: { readonly matchLabels?: Labels };
  readonly strategy?: { readonly type?: string };
  readonly progressDeadlineSeconds?: number;
  readonly suspend?: boolean;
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
  readonly readyReplicas?: number;
  readonly updateRevision?: string;
  readonly completionTime?: string;
  readonly capacity?: { readonly storage?: string };
  readonly conditions?: readonly LiveCondition[];
  readonly containerStatuses?: readonly ContainerStatus[];
  readonly initContainerStatuses?: readonly ContainerStatus[];
}

export interface LiveCondition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface ContainerEnd {
  readonly exitCode?: number;
  readonly reason?: string;
  /** The last log lines, which the stack's containers request as their termination message. */
  readonly message?: string;
}

export interface ContainerStatus {
  readonly name: string;
  readonly image?: string;
  readonly ready?: boolean;
  readonly restartCount?: number;
  readonly state?: {
    readonly waiting?: { readonly reason?: string; readonly message?: string };
    readonly running?: object;
    readonly terminated?: ContainerEnd;
  };
  readonly lastState?: { readonly terminated?: ContainerEnd };
}

export interface LiveEvent {
  readonly metadata: { readonly name: string; readonly uid?: string; readonly creationTimestamp: string };
  readonly involvedObject: { readonly kind?: string; readonly namespace?: string; readonly name: string };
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
