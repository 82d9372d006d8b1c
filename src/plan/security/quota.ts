import { defaultLimits, serviceSpecOf } from "../manifests/index.ts";
import {
  type AppNamespaceRole,
  inNamespaceRole,
  isAppNamespaceRole,
  objectsOf,
  type NamespaceRole,
} from "../calls/index.ts";
import { type MonitoringPart, type MonitoringPods, nodePods, ownPods } from "../monitoring/sizing/index.ts";
import { addressPublisherResources, hasEgressGateway, isMeshed, type MeshMode } from "../catalog/index.ts";
import { type PortOpener, servicesOnHosts } from "../ingress/index.ts";
import { type EtcdJobControlPlane, etcdJobRequests } from "../control-plane/etcd-jobs/index.ts";
import type { ContainerRequests } from "../objects/index.ts";
import { type StackWorkload, stackWorkloads, type WorkloadSources } from "../workloads/index.ts";
import type { StackKeys } from "../../config/schema/slice.ts";
import type { TraefikPods } from "../ingress/index.ts";
import { present } from "../util/index.ts";

/** The ResourceQuota of a namespace. */
export interface Quota {
  /** Maximum number of pods. */
  readonly pods: number;
  /** CPU request in millicores. */
  readonly cpuMillis: number;
  /** Memory requests, and memory limits. */
  readonly memoryMiB: number;
  /** Sum of the PersistentVolumeClaims' storage requests. */
  readonly storageGiB: number;
  /** Number of Services of type LoadBalancer. */
  readonly loadBalancers: number;
}

/** Maximum and default resources of a container. */
export interface ContainerRange {
  /** Default requests of a container. */
  readonly defaultRequest: Quantities;
  /** Default limits of a container. */
  readonly defaultLimit: Quantities;
  /** Maximum that a container can specify. */
  readonly max: Quantities;
}

export interface Quantities {
  readonly cpuMillis: number;
  readonly memoryMiB: number;
  readonly ephemeralMiB: number;
}

/** Settings of a configuration that determine how much its pods need. */
export interface QuotaInputs extends Omit<WorkloadSources, "backup"> {
  readonly services: Readonly<
    Record<string, WorkloadSources["services"][string] & PortOpener & { readonly expose?: unknown }>
  >;
  readonly monitoring: MonitoringPods;
  readonly registry?: { readonly storageGiB: number } | undefined;
  readonly mesh?: MeshPods | undefined;
  readonly traefik?: TraefikPods | undefined;
  readonly controlPlane?: EtcdJobControlPlane | undefined;
  readonly security: NonNullable<WorkloadSources["security"]> & {
    readonly quota: { readonly [P in NamespaceRole]?: QuotaOverrides | undefined };
  };
}

/** Settings of a mesh that determine how much its pods need, and what it adds to others. */
interface MeshPods extends MeshMode {
  readonly istiod: ReplicatedPods;
  readonly egress?: ReplicatedPods | undefined;
  readonly external?: Readonly<Record<string, { readonly gateway?: boolean | undefined }>> | undefined;
  readonly proxy: { readonly cpuMillis: number; readonly cpuLimitMillis: number; readonly memoryLimitMiB: number };
}

type ReplicatedPods = StackKeys["mesh"]["istiod"];

/** The user's overrides of a quota; the other values are computed. */
export type QuotaOverrides = { readonly [Key in keyof Quota]?: Quota[Key] | undefined };

const nothing: Quota = { pods: 0, cpuMillis: 0, memoryMiB: 0, storageGiB: 0, loadBalancers: 0 };
/** Headroom for short-lived pods: one-off runs, backups, restores, debugging. */
const headroom: Quota = { pods: 20, cpuMillis: 2000, memoryMiB: 4096, storageGiB: 20, loadBalancers: 1 };
/** Lower bound of the per-container maximum, for stacks whose own containers are all small. */
const minMax: Quantities = { cpuMillis: 4000, memoryMiB: 4096, ephemeralMiB: 8192 };

/**
 * Total resources of the stack's own pods in a namespace, with every workload at its maximum replicas and each service
 * in a rollout.
 *
 * @param nodes hosts that a DaemonSet has a pod on
 */
export function needOf(purpose: NamespaceRole, inputs: QuotaInputs, nodes = 1): Quota {
  if (isAppNamespaceRole(purpose)) return appsNeed(purpose, inputs, nodes);
  switch (purpose) {
    case "monitoring":
      return sum(
        ownPods(inputs.monitoring).map((part) => ({
          ...podsNeed(part),
          loadBalancers: part.expose === undefined ? 0 : 1,
        })),
      );
    case "agents":
      return sum([
        ...nodePods(inputs.monitoring).map(({ cpuMillis, memoryMiB }) =>
          podsNeed({ cpuMillis, memoryMiB, replicas: nodes }),
        ),
        ...etcdJobRequests(inputs.controlPlane ?? { mode: "existing" }).map(podsNeed),
      ]);
    case "registry":
      return { ...nothing, storageGiB: inputs.registry?.storageGiB ?? 0 };
    case "mesh":
      return inputs.mesh?.mode === "install" ? sum(controlPods(inputs.mesh).map(podsNeed)) : nothing;
    case "meshAgents":
      return podsNeed({ ...agentResources, replicas: nodes });
    case "ingress":
    case "ui":
      return nothing;
  }
}

/** Resources of istio-cni on each node. */
export const agentResources = { cpuMillis: 20, memoryMiB: 128 } as const;

/** istiod and the egress gateway. */
function controlPods(mesh: MeshPods): ReplicatedPods[] {
  return [mesh.istiod, ...(mesh.egress !== undefined && hasEgressGateway(mesh) ? [mesh.egress] : [])];
}

function podsNeed({ cpuMillis, memoryMiB, storageGiB = 0, replicas = 1 }: Omit<MonitoringPart, "enabled">): Quota {
  return times({ ...nothing, pods: 1, cpuMillis, memoryMiB, storageGiB }, replicas);
}

function appsNeed(namespaceRole: AppNamespaceRole, inputs: QuotaInputs, nodes: number): Quota {
  const { mesh } = inputs;
  const sidecar = isMeshed(mesh) ? { cpuMillis: mesh.proxy.cpuMillis, memoryMiB: mesh.proxy.memoryLimitMiB } : nothing;
  const needOfWorkload = ({ source, kind, scale, containers, claimsGiB }: StackWorkload): Quota => {
    const all = source === "addition" ? containers : [sidecar, ...containers];
    const pod = sum(all.map(({ cpuMillis, memoryMiB }) => ({ ...nothing, cpuMillis, memoryMiB })));
    const pods = scale?.maxReplicas ?? nodes;
    // A Deployment starts a new pod before it stops an old one; the other kinds stop the old one first.
    const surge = source === "service" && kind === "Deployment" ? 1 : 0;
    const storageGiB = claimsGiB.reduce((total, size) => total + size, 0) * (sharingKinds.includes(kind) ? 1 : pods);
    return { ...times({ ...pod, pods: containers.length > 0 ? 1 : 0 }, pods + surge), storageGiB };
  };
  const workloads = countedWorkloads(inputs).filter((workload) => workload.place === namespaceRole);
  const onHosts = servicesOnHosts(inputs.services).filter(({ publisher }) => publisher.place === namespaceRole);
  return sum([
    { ...sum(workloads.map(needOfWorkload)), loadBalancers: loadBalancersIn(namespaceRole, inputs) },
    times({ ...podsNeed(addressPublisherResources), loadBalancers: 1 }, onHosts.length),
  ]);
}

/** Kinds whose pods share their claims. Those of a StatefulSet, and of most operators, each have their own. */
const sharingKinds = ["Deployment", "DaemonSet", "Job", "CronJob"];

/** Without backups, which are short-lived: `headroom` covers them. */
function countedWorkloads({ namespaces, services, jobs, additions, security }: QuotaInputs): StackWorkload[] {
  return stackWorkloads({ namespaces, services, jobs, additions, security });
}

function loadBalancersIn(namespaceRole: AppNamespaceRole, { services, additions = {} }: QuotaInputs): number {
  const exposed = Object.values(inNamespaceRole(services, namespaceRole)).filter(({ expose }) => expose !== undefined);
  const added = Object.values(inNamespaceRole(additions, namespaceRole)).flatMap((source) =>
    objectsOf(source).filter(
      (object) =>
        object.kind === "Service" &&
        object.metadata.namespace === source.namespace &&
        serviceSpecOf(object).type === "LoadBalancer",
    ),
  );
  return exposed.length + added.length;
}

/**
 * The quota of a namespace: twice the maximum that the stack's own pods need, so that all services can be rolled out at
 * the same time, plus headroom for short-lived pods. The user's values override it.
 */
export function quotaOf(purpose: NamespaceRole, inputs: QuotaInputs, nodes: number): Quota {
  const exact = sum([times(needOf(purpose, inputs, nodes), 2), largeParts(purpose, inputs), headroom]);
  const { pods, cpuMillis, memoryMiB, storageGiB, loadBalancers } = exact;
  const sized = {
    pods: roundUp(pods),
    cpuMillis: roundUp(cpuMillis),
    memoryMiB: roundUp(memoryMiB),
    storageGiB: roundUp(storageGiB),
    loadBalancers,
  };
  return { ...sized, ...present(inputs.security.quota[purpose] ?? {}) };
}

/** Rounds up to the next of 1, 2, 5, 10, 20, 50 and so on, so that the quota does not change with every added pod. */
function roundUp(amount: number): number {
  if (amount <= 0) return 0;
  const decade = 10 ** Math.floor(Math.log10(amount));
  return decade * ([1, 2, 5].find((step) => step * decade >= amount) ?? 10);
}

/** Resources of third-party components, whose pods the configuration does not list individually. */
function largeParts(purpose: NamespaceRole, { registry, traefik }: QuotaInputs): Quota {
  if (purpose === "registry" && registry !== undefined)
    return { pods: 30, cpuMillis: 8000, memoryMiB: 16_384, storageGiB: 100, loadBalancers: 1 };
  if (purpose !== "ingress") return nothing;
  const { pods = 0, memoryMiB = 0, resources } = traefik ?? {};
  return {
    pods: Math.max(200, pods),
    cpuMillis: Math.max(32_000, pods * (resources?.cpuMillis ?? 0)),
    memoryMiB: Math.max(65_536, memoryMiB),
    storageGiB: 0,
    loadBalancers: 1,
  };
}

/** Maximum and default resources of one container. */
export function containerRange(inputs: QuotaInputs): ContainerRange {
  const all = [
    ...countedWorkloads(inputs).flatMap(({ containers }) => containers),
    ...ownPods(inputs.monitoring).map(({ cpuMillis, memoryMiB }) => ({ cpuMillis, memoryMiB, ephemeralMiB: 0 })),
    ...meshContainers(inputs.mesh),
    ...etcdJobRequests(inputs.controlPlane ?? { mode: "existing" }),
  ];
  // A CPU limit is at least twice the request, so doubling again leaves headroom for a larger one.
  const largest = (of: (item: ContainerRequests) => number) => Math.max(...all.map(of));
  const { cpuLimitMillis = 0, memoryLimitMiB = 0, ephemeralMiB = 0 } = inputs.traefik?.resources ?? {};
  return {
    defaultRequest: { cpuMillis: 50, memoryMiB: 128, ephemeralMiB: 64 },
    defaultLimit: defaultLimits(inputs.security.containerLimits),
    max: {
      cpuMillis: Math.max(
        minMax.cpuMillis,
        cpuLimitMillis,
        2 * largest((item) => Math.max(item.cpuMillis, item.cpuLimitMillis ?? 0)),
      ),
      memoryMiB: Math.max(minMax.memoryMiB, memoryLimitMiB, 2 * largest((item) => item.memoryMiB)),
      ephemeralMiB: Math.max(minMax.ephemeralMiB, ephemeralMiB, 2 * largest((item) => item.ephemeralMiB)),
    },
  };
}

function meshContainers(mesh: MeshPods | undefined): ContainerRequests[] {
  if (!isMeshed(mesh)) return [];
  const { proxy } = mesh;
  return [
    ...controlPods(mesh).map((pods) => ({ ...pods, ephemeralMiB: 0 })),
    { ...proxy, memoryMiB: proxy.memoryLimitMiB, ephemeralMiB: 0 },
  ];
}

function times(quota: Quota, factor: number): Quota {
  return mapQuota(quota, (value) => value * factor);
}

function sum(quotas: readonly Quota[]): Quota {
  return quotas.reduce((total, item) => mapQuota(total, (value, key) => value + item[key]), nothing);
}

function mapQuota(quota: Quota, map: (value: number, key: keyof Quota) => number): Quota {
  const keys = Object.keys(nothing) as (keyof Quota)[];
  return Object.fromEntries(keys.map((key) => [key, map(quota[key], key)])) as unknown as Quota;
}
