import {
  type ManifestSources,
  callsApiServer,
  type ClusterNetwork,
  type Endpoint,
  type Graph,
  joinGraphs,
  emptyGraph,
  outboundOf,
  type OutboundSettings,
  part,
  service,
  tcp,
} from "../calls/index.ts";
import {
  type BackedUpService,
  drillOf,
  type DrillSettings,
  type GeneratedSecretSettings,
  generators,
  harborMetricsPort,
  harborPorts,
  harborPublicPort,
  registryRestartName,
  volumeBackupName,
} from "../platform/index.ts";
import { stackBackups } from "../workloads/index.ts";
import { type EtcdJobControlPlane, etcdJobGraph } from "../control-plane/etcd-jobs/index.ts";
import {
  addressPublisher,
  hasHostService,
  ingressGateway,
  parts,
  type PlatformInputs,
  platformParts,
  type PlatformRow,
} from "../catalog/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { type Certified, challengeGraph } from "./challenge-connections.ts";
import { exporterGraph, type ExporterInputs } from "./exporter-connections.ts";
import { type MeshConnectionInputs, meshGraph } from "./mesh-connections.ts";
import { monitoringGraph } from "./monitoring-connections.ts";
import { type PortOpener, servicesOnHosts } from "../ingress/index.ts";
import { clusterRegistry, runsClusterRegistry } from "../images/index.ts";

/** Settings that determine the connections of platform components. */
export interface PlatformSettings extends ExporterInputs, Pick<MeshConnectionInputs, "mesh" | "namespaces"> {
  /** Manifests and charts. @default none */
  readonly additions?: ManifestSources | undefined;
  readonly services: Readonly<
    Record<string, BackedUpService & Certified & PortOpener & { readonly mesh?: boolean | undefined }>
  >;
  readonly security?: { readonly generatedSecrets: Readonly<Record<string, GeneratedSecretSettings>> } | undefined;
  readonly backup?:
    | {
        readonly outbound: OutboundSettings;
        readonly clone?: boolean | undefined;
        readonly drill?: DrillSettings | undefined;
      }
    | undefined;
  readonly controlPlane?: EtcdJobControlPlane | undefined;
  readonly images?: { readonly registry?: string } | undefined;
  readonly registry?: PlatformInputs["registry"];
  readonly ingress: PlatformInputs["ingress"] &
    Slice<StackKeys["ingress"], "controllerNamespace?" | "controllerNetwork?" | "migrateFrom?">;
  readonly ui?: PlatformInputs["ui"];
}

/**
 * Every platform component that runs pods in a namespace of the stack, with its connections.
 *
 * A component that is not listed here can only use DNS, and accepts no connections. A row of
 * src/plan/catalog/platform-parts.ts is enough to add one; any other component has a function from the settings to its graph,
 * which returns an empty one if the stack does not have the component. Ports are container ports.
 */
const graphsOf: readonly ((settings: PlatformSettings, network: ClusterNetwork) => Graph)[] = [
  (settings, network) => monitoringGraph(settings, network, controllerOf(settings)),
  (settings) => exporterGraph(settings, controllerOf(settings)),
  catalogGraph,
  addressPublisherPart,
  (settings) => challengeGraph(settings, controllerOf(settings)),
  meshGraph,
  backupPart,
  ({ controlPlane }) => etcdJobGraph(controlPlane ?? { mode: "existing" }),
  registryRestartPart,
  clusterRegistryPart,
  harborPart,
  generatorPart,
];

export function platformConnections(settings: PlatformSettings, network: ClusterNetwork): Graph {
  return joinGraphs(graphsOf.map((graphOf) => graphOf(settings, network)));
}

/** Pods of the ingress controller; or any external client, if the controller does not run in pods. */
export function controllerOf({ ingress }: Pick<PlatformSettings, "ingress">): Endpoint {
  if (ingress.controller === "istio") return ingressGateway;
  if (ingress.controllerNetwork === "outside") return { kind: "outside" };
  // Both controllers, whose namespaces differ.
  if (ingress.migrateFrom !== undefined) return { kind: "controller", namespace: undefined };
  return ingress.controller === "traefik"
    ? platformParts.traefik.pods
    : { kind: "controller", namespace: ingress.controllerNamespace };
}

/** Connections of each component of the stack, according to its table row. */
export function catalogGraph(
  settings: PlatformInputs & { readonly monitoring: { readonly prometheus: { readonly enabled: boolean } } },
  network: ClusterNetwork,
): Graph {
  const enabled = Object.values<PlatformRow>(platformParts).filter((row) => row.enabledWhen(settings));
  return {
    parties: enabled.map(({ pods }) => pods),
    connections: enabled.flatMap(({ pods, port, key, exposed, asksApiServer, scraped }) => {
      const open = exposed?.(settings);
      return [
        ...(asksApiServer ? callsApiServer(pods, network, key) : []),
        ...(open?.ports.map((item) => tcp({ kind: "outside" }, pods, item, open.key)) ?? []),
        ...(scraped && settings.monitoring.prometheus.enabled ? [tcp(parts.prometheus.pods, pods, port, key)] : []),
      ];
    }),
  };
}

/** The pods that write the hosts' addresses into a Service only connect to the API server. */
function addressPublisherPart({ ingress, services }: PlatformSettings, network: ClusterNetwork): Graph {
  const ofTraefik = ingress.controller === "traefik" && hasHostService(ingress);
  const publishers = [
    ...(ofTraefik ? [{ publisher: addressPublisher, key: "quorum:ingress.expose.hostPorts" }] : []),
    ...servicesOnHosts(services),
  ];
  return {
    parties: publishers.map(({ publisher }) => publisher),
    connections: publishers.flatMap(({ publisher, key }) => callsApiServer(publisher, network, key)),
  };
}

/** Volume backups and their drills can connect to their repository; in the cluster, a dump only to its database. */
function backupPart({ backup, services, additions }: PlatformSettings): Graph {
  if (backup === undefined) return emptyGraph;
  // Other namespaces have no NetworkPolicies of the stack.
  const backups = stackBackups({ services, additions, backup }).filter(({ namespace }) => namespace === undefined);
  const graphs = [...new Map(backups.map((item) => [item.app, item])).values()].map((item): Graph => {
    const { place, dump } = item;
    const own = { ...part(place, item.app, volumeBackupName), ...(dump && { meshedWith: item.service }) };
    const drill = drillOf(item, backup.drill);
    const parties = [own, ...(drill === undefined ? [] : [part(place, drill.app, volumeBackupName)])];
    const database = service(item.service, services[item.service] ?? {});
    const key = `quorum:services.${item.service}.volumes.${item.volume}.backup`;
    return {
      parties,
      connections: [
        ...parties.flatMap((from) => outboundOf(from, [backup.outbound], "quorum:backup.outbound")),
        ...(dump === undefined ? [] : [tcp(own, database, dump.port, key)]),
      ],
    };
  });
  return joinGraphs(graphs);
}

/** The pods that restart the registry only connect to the API server. */
function registryRestartPart({ registry }: PlatformSettings, network: ClusterNetwork): Graph {
  if (registry?.kind !== "distribution") return emptyGraph;
  const pods = part("registry", registryRestartName);
  return { parties: [pods], connections: callsApiServer(pods, network, "quorum:registry.garbageCollection") };
}

/** Only containerd connects to the cluster's registry. Pushes arrive through the kubelet, which needs no rule. */
function clusterRegistryPart({ images }: PlatformSettings, { nodes, nodeSources = nodes }: ClusterNetwork): Graph {
  if (!runsClusterRegistry(images)) return emptyGraph;
  const pods = part("registry", clusterRegistry.name);
  const pulls = tcp({ kind: "nodes", addresses: nodeSources }, pods, clusterRegistry.port, "quorum:images.builds");
  return { parties: [pods], connections: [pulls] };
}

/** All pods of its chart have the same label `app`, so they are one peer here: they can only connect to each other. */
function harborPart({ monitoring, registry }: PlatformSettings): Graph {
  if (registry?.kind !== "harbor") return emptyGraph;
  const pods = part("registry", "harbor", "default");
  const between = [...harborPorts, harborPublicPort, harborMetricsPort];
  const reason = "quorum:registry";
  return {
    parties: [pods],
    connections: [
      ...between.map((port) => tcp(pods, pods, port, reason)),
      tcp({ kind: "outside" }, pods, harborPublicPort, reason),
      ...(monitoring.prometheus.enabled ? [tcp(parts.prometheus.pods, pods, harborMetricsPort, reason)] : []),
    ],
  };
}

/** It runs once, and only connects to the API server. */
function generatorPart({ security }: PlatformSettings, network: ClusterNetwork): Graph {
  const parties = generators(security?.generatedSecrets ?? {}).map(({ place, name }) => part(place, name));
  const connections = parties.flatMap((peer) => callsApiServer(peer, network, "quorum:security.generatedSecrets"));
  return { parties, connections };
}
