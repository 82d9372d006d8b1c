import type { Call, RemotePeer } from "./calls.ts";
import type { OutboundSettings } from "./peers.ts";
import type { SecuredPods } from "./app-namespaces.ts";
import type { ChartObject, ChartPlan } from "../objects/index.ts";

/** Settings for the user's own manifests and charts. */
export interface ManifestSourceSettings extends SecuredPods {
  readonly calls: readonly Call[];
  readonly outbound: readonly OutboundSettings[];
  /** @default ingress if there is an Ingress, outside if a Service is of type LoadBalancer or NodePort */
  readonly exposedTo?: readonly ("outside" | "ingress")[] | undefined;
  /** Clients in namespaces outside the stack. @default none */
  readonly calledFrom?: readonly Omit<RemotePeer, "service">[] | undefined;
  /** Whether its volumes are backed up. @default false */
  readonly backup?: boolean | undefined;
  /** Whether critical alerts about it page. @default true */
  readonly page?: boolean | undefined;
  /** Whether it can create objects outside the stack's namespaces on a shared platform. @default false */
  readonly clusterWide?: boolean | undefined;
}

/** Objects that a stack deploys as provided: the user's own manifests, or a chart. */
export interface ManifestSource extends ManifestSourceSettings {
  /** The user's key, such as `quorum:manifests.reports`. */
  readonly key: string;
  /** Namespace of the services with the same podSecurity. Objects go there unless they or the entry specify another. */
  readonly namespace: string;
  /** Namespace that the entry specifies for its objects. @default none */
  readonly ownNamespace?: string | undefined;
  readonly objects: ChartPlan;
}

/** By name; the names are distinct from those of services and jobs. */
export type ManifestSources = Readonly<Record<string, ManifestSource>>;

export type Labels = Readonly<Record<string, string>>;

/** The pod template of a workload. */
export interface PodTemplate {
  readonly metadata?: { readonly labels?: Labels; readonly [field: string]: unknown };
  readonly spec?: {
    readonly containers?: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly securityContext?: Spec;
    readonly volumes?: readonly Spec[];
    readonly [field: string]: unknown;
  };
}

export interface Container {
  readonly name: string;
  readonly image?: string;
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
  readonly resources?: { readonly requests?: Quantities; readonly limits?: Quantities };
  readonly securityContext?: Spec;
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

type Quantities = Readonly<Record<string, string | number>>;
type Spec = Readonly<Record<string, unknown>>;

/** Label of the pods of a manifest or chart, whose other labels the stack does not control. */
export const manifestLabel = "quorum.dev/addition";
const makers = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job"];

export function objectsOf({ objects }: ManifestSource): ChartObject[] {
  return [...objects.first, ...objects.rest];
}

/** @returns undefined for an object that creates no pods */
export function podsOf(object: ChartObject): PodTemplate | undefined {
  if (object.kind === "Pod") return object;
  const spec = object["spec"] as Spec | undefined;
  if (object.kind === "CronJob")
    return (spec?.["jobTemplate"] as { spec?: Spec } | undefined)?.spec?.["template"] as PodTemplate;
  return makers.includes(object.kind) ? (spec?.["template"] as PodTemplate | undefined) : undefined;
}

/** An Ingress without a class is for the stack's own controller, or for the existing controller that the stack uses. */
export function withIngressClass(object: ChartObject, className: string | undefined): ChartObject {
  if (object.kind !== "Ingress" || className === undefined) return object;
  const spec = object["spec"] as Spec | undefined;
  const named = spec?.["ingressClassName"] ?? object.metadata.annotations?.["kubernetes.io/ingress.class"];
  return named === undefined ? { ...object, spec: { ...spec, ingressClassName: className } } : object;
}

/** The object with changed pods; objects without a pod template stay the same. */
export function withPods(object: ChartObject, change: (pods: PodTemplate) => PodTemplate): ChartObject {
  const pods = podsOf(object);
  if (pods === undefined) return object;
  const template = change(pods);
  if (object.kind === "Pod") return { ...object, ...template, metadata: { ...object.metadata, ...template.metadata } };
  const spec = object["spec"] as Spec;
  if (object.kind !== "CronJob") return { ...object, spec: { ...spec, template } };
  const jobTemplate = spec["jobTemplate"] as { readonly spec: Spec };
  return { ...object, spec: { ...spec, jobTemplate: { ...jobTemplate, spec: { ...jobTemplate.spec, template } } } };
}

/** A pod's spec with each of its containers and init containers changed. */
export function withContainers(
  { spec = {} }: PodTemplate,
  change: (container: Container) => Container,
): NonNullable<PodTemplate["spec"]> {
  const { containers = [], initContainers } = spec;
  return {
    ...spec,
    containers: containers.map(change),
    ...(initContainers && { initContainers: initContainers.map(change) }),
  };
}
