import {
  type Additions,
  callsApiServer,
  type ClusterNetwork,
  type Endpoint,
  type Graph,
  joinGraphs,
  nobody,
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
import { type CareControlPlane, carePart } from "../control-plane/etcd-jobs/index.ts";
import { ingressGateway, parts, type PlatformNeeds, platformParts, type PlatformRow } from "../catalog/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { type Certified, challengePart } from "./challenge-connections.ts";
import { type MeshConnectionNeeds, meshPart } from "./mesh-connections.ts";
import { type MonitoringNeeds, monitoringPart } from "./monitoring-connections.ts";

/** Settings that determine the connections of platform components. */
export interface PlatformSettings extends MonitoringNeeds, Pick<MeshConnectionNeeds, "mesh" | "namespaces"> {
  /** Manifests and charts. @default none */
  readonly additions?: Additions | undefined;
  readonly services: Readonly<Record<string, BackedUpService & Certified & { readonly mesh?: boolean | undefined }>>;
  readonly security?: { readonly generatedSecrets: Readonly<Record<string, GeneratedSecretSettings>> } | undefined;
  readonly backup?:
    | {
        readonly outbound: OutboundSettings;
        readonly clone?: boolean | undefined;
        readonly drill?: DrillSettings | undefined;
      }
    | undefined;
  readonly controlPlane?: CareControlPlane | undefined;
  readonly registry?: PlatformNeeds["registry"];
  readonly ingress: PlatformNeeds["ingress"] &
    Slice<StackKeys["ingress"], "controllerNamespace?" | "controllerNetwork?" | "migrateFrom?">;
  readonly ui?: PlatformNeeds["ui"];
}

/**
 * Every platform component that runs pods in a namespace of the stack, with its connections.
 *
 * A component that is not listed here can only use DNS, and accepts no connections. A row of
 * src/plan/catalog/platform-parts.ts is enough to add one; any other component has a function from the settings to its graph,
 * which returns an empty one if the stack does not have the component. Ports are container ports.
 */
const graphsOf: readonly ((settings: PlatformSettings, network: ClusterNetwork) => Graph)[] = [
  (settings, network) => monitoringPart(settings, network, controllerOf(settings)),
  tablePart,
  (settings) => challengePart(settings, controllerOf(settings)),
  meshPart,
  backupPart,
  ({ controlPlane }) => carePart(controlPlane ?? { mode: "existing" }),
  registryRestartPart,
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
export function tablePart(
  settings: PlatformNeeds & { readonly monitoring: { readonly prometheus: { readonly enabled: boolean } } },
  network: ClusterNetwork,
): Graph {
  const there = Object.values<PlatformRow>(platformParts).filter((row) => row.there(settings));
  return {
    parties: there.map(({ pods }) => pods),
    connections: there.flatMap(({ pods, port, key, exposed, asksApiServer, scraped }) => {
      const open = exposed?.(settings);
      return [
        ...(asksApiServer ? callsApiServer(pods, network, key) : []),
        ...(open?.ports.map((one) => tcp({ kind: "outside" }, pods, one, open.key)) ?? []),
        ...(scraped && settings.monitoring.prometheus.enabled ? [tcp(parts.prometheus.pods, pods, port, key)] : []),
      ];
    }),
  };
}

/** Volume backups and their drills can connect to their repository; in the cluster, a dump only to its database. */
function backupPart({ backup, services, additions }: PlatformSettings): Graph {
  if (backup === undefined) return nobody;
  // Other namespaces have no NetworkPolicies of the stack.
  const backups = stackBackups({ services, additions, backup }).filter(({ namespace }) => namespace === undefined);
  const graphs = [...new Map(backups.map((one) => [one.app, one])).values()].map((one): Graph => {
    const { place, dump } = one;
    const own = { ...part(place, one.app, volumeBackupName), ...(dump && { meshedWith: one.service }) };
    const drill = drillOf(one, backup.drill);
    const parties = [own, ...(drill === undefined ? [] : [part(place, drill.app, volumeBackupName)])];
    const database = service(one.service, services[one.service] ?? {});
    const key = `quorum:services.${one.service}.volumes.${one.volume}.backup`;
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
  if (registry?.kind !== "distribution") return nobody;
  const pods = part("registry", registryRestartName);
  return { parties: [pods], connections: callsApiServer(pods, network, "quorum:registry.garbageCollection") };
}

/** All pods of its chart have the same label `app`, so they are one peer here: they can only connect to each other. */
function harborPart({ monitoring, registry }: PlatformSettings): Graph {
  if (registry?.kind !== "harbor") return nobody;
  const pods = part("registry", "harbor", "default");
  const between = [...harborPorts, harborPublicPort, harborMetricsPort];
  const why = "quorum:registry";
  return {
    parties: [pods],
    connections: [
      ...between.map((port) => tcp(pods, pods, port, why)),
      tcp({ kind: "outside" }, pods, harborPublicPort, why),
      ...(monitoring.prometheus.enabled ? [tcp(parts.prometheus.pods, pods, harborMetricsPort, why)] : []),
    ],
  };
}

/** It runs once, and only connects to the API server. */
function generatorPart({ security }: PlatformSettings, network: ClusterNetwork): Graph {
  const parties = generators(security?.generatedSecrets ?? {}).map(({ place, name }) => part(place, name));
  const connections = parties.flatMap((party) => callsApiServer(party, network, "quorum:security.generatedSecrets"));
  return { parties, connections };
}
