import { isToolContext } from "../../local/tool-clusters.ts";
import { mapOf, mapValues, withoutEmptyFields } from "../../plan/util/index.ts";
import type { Domain } from "./domains.ts";
import { serverIngress } from "./servers.ts";
import type { Offer } from "../../plan/platform/index.ts";
import { tenantSections } from "./tenant-sections.ts";
import { withSmallRequests } from "./workloads.ts";

export interface ClusterChoice {
  /** The kubeconfig context. */
  readonly context: string;
  /** The section of a cluster that the stack creates, instead of the context. */
  readonly controlPlane?: object | undefined;
  /** `ssh` and `hosts`, if the stack logs in to the servers of another one. */
  readonly login?: object | undefined;
  /** What the cluster's owner runs for tenants. @default nothing */
  readonly offer?: Offer | undefined;
  /** The names of the app, if the stack is on servers. */
  readonly domains?: readonly Domain[] | undefined;
  /** File with the context. @default kubectl's own */
  readonly kubeconfig?: string | undefined;
  /** Registry for the images that the project builds. @default none, or a local one if the stack builds images */
  readonly registry?: string | undefined;
  /** Where all other images are pulled from. @default their own registries */
  readonly mirror?: string | undefined;
  /** Whether nodes can pull images that are built for the stack, such as the dashboards page's. @default false */
  readonly hasRegistry?: boolean | undefined;
  /** Whether Grafana's image can be pulled. @default false */
  readonly canPullGrafana?: boolean | undefined;
  /** Whether the cluster already has a Prometheus that the stack can use. @default false */
  readonly hasPrometheus?: boolean | undefined;
  /** Whether it is this machine's local cluster, which has few CPUs. @default false */
  readonly isLocal?: boolean | undefined;
  /** Platforms of its nodes. @default unknown */
  readonly platforms?: readonly string[] | undefined;
  /** The memory of each of its servers, in MiB. @default unknown */
  readonly serversMiB?: readonly number[] | undefined;
  /** The namespaces that other stacks or programs have. @default none */
  readonly taken?: ReadonlySet<string> | undefined;
  /** Prefix of the namespaces, if the default ones already exist. */
  readonly apart?: string | undefined;
}

type PlacedSections = Readonly<Record<string, unknown>> & { readonly images?: object };

/** Adds the cluster. In one that exists, the stack creates nothing outside its own namespaces, as it may be shared. */
export function withCluster(sections: Readonly<Record<string, unknown>>, choice: ClusterChoice): PlacedSections {
  if (choice.offer !== undefined) return asTenant(sections, choice, choice.offer);
  if (isOnServers(choice)) return withServers(sections, choice);
  const { context, kubeconfig, mirror, isLocal = false, apart } = choice;
  const { images, ...others } = sections;
  const isBuilding = "builds" in mapOf(images);
  const monitoring =
    choice.controlPlane === undefined
      ? monitoringOf(choice, isBuilding)
      : { ...ownMonitoring, ...(isBuilding && ownPage) };
  const builds = isBuilding || "dashboards" in monitoring;
  // Nodes that load images from Docker never ask this registry, but it is part of the images' names.
  const registry = choice.registry ?? (builds ? "localhost:5000" : undefined);
  // `up` pins no copy in the local registry, so it would refuse the first such image that the user adds.
  const digests = isLocal && choice.controlPlane === undefined ? "allowed" : undefined;
  const section = { ...withoutEmptyFields({ registry, mirror, digests }), ...withPlatform(mapOf(images), choice) };
  return {
    controlPlane: choice.controlPlane ?? withoutEmptyFields({ mode: "existing", context, kubeconfig }),
    ...(choice.controlPlane === undefined && { platform: "shared" }),
    ...(Object.keys(section).length > 0 && { images: section }),
    ...(isLocal ? withSmallRequests(others) : others),
    monitoring,
    ...(apart !== undefined && { namespaces: { apps: apart, monitoring: `${apart}-monitoring` } }),
  };
}

function asTenant(sections: Readonly<Record<string, unknown>>, choice: ClusterChoice, offer: Offer): PlacedSections {
  const { context, kubeconfig, login, registry, apart } = choice;
  const { images, ...others } = sections;
  const section = { ...withoutEmptyFields({ registry }), ...withPlatform(mapOf(images), choice) };
  return {
    controlPlane: withoutEmptyFields({ mode: "existing", context, kubeconfig, ...login }),
    ...tenantSections(offer),
    ...(apart !== undefined && { namespaces: { apps: apart, monitoring: `${apart}-monitoring` } }),
    ...(Object.keys(section).length > 0 && { images: section }),
    ...others,
  };
}

/** The platform's requests are the defaults, and images are built for the hosts' architecture. */
function withServers(
  sections: Readonly<Record<string, unknown>>,
  { controlPlane, registry }: ClusterChoice,
): PlacedSections {
  const { images, ...others } = sections;
  const section = { ...withoutEmptyFields({ registry }), ...mapOf(images) };
  const servers = Object.keys(mapOf(mapOf(controlPlane)["hosts"])).length;
  return {
    controlPlane,
    ingress: serverIngress,
    ...(Object.keys(section).length > 0 && { images: section }),
    ...others,
    // The default volume of Prometheus has room for the metrics of three servers.
    monitoring: {
      ...(servers > 3 && { prometheus: { storageGiB: 3 * servers } }),
      ...serverMonitoring,
      ...("builds" in section && ownPage),
    },
  };
}

export const isOnServers = ({ domains }: ClusterChoice): boolean => domains !== undefined;

export const isOnThisMachine = ({ isLocal, context }: ClusterChoice): boolean =>
  isLocal === true || isToolContext(context);

/** Builds name the platform of ARM nodes, for when there is no cluster record. Nodes on this machine differ from one developer to the next. */
function withPlatform(images: Readonly<Record<string, unknown>>, choice: ClusterChoice): object {
  const { platforms: [platform = "linux/amd64", another] = [] } = choice;
  if (isOnThisMachine(choice) || platform === "linux/amd64" || another !== undefined || images["builds"] === undefined)
    return images;
  const builds = mapValues(mapOf(images["builds"]), (build) => {
    const keys = mapOf(build);
    return "platforms" in keys ? keys : { ...keys, platform: keys["platform"] ?? platform };
  });
  return { ...images, builds };
}

/** All of the monitoring, with a log store that can be built here, and CPU requests that fit two cores. */
const ownMonitoring = {
  prometheus: { cpuMillis: 50, storageGiB: 5 },
  alertmanager: { cpuMillis: 10 },
  loki: { enabled: false },
  victoriaLogs: { enabled: true, cpuMillis: 20, storageGiB: 5 },
  zipkin: { cpuMillis: 20 },
};

/** Metrics, logs and alerts for a small server. */
const serverMonitoring = {
  alertmanager: { unattended: true },
  loki: { enabled: false },
  victoriaLogs: { enabled: true, storageGiB: 5 },
  zipkin: { enabled: false },
};

/** A stack that builds images can also build quorum's page, which needs a fraction of Grafana's memory. */
const ownPage = { grafana: { enabled: false }, dashboards: { enabled: true } };

/** Alerts, dashboards, and request rates of any app, in 640 MiB, or 1,088 with Grafana: enough for Prometheus to monitor about 100 services. */
function monitoringOf(
  { hasPrometheus = false, hasRegistry = false, canPullGrafana = false }: ClusterChoice,
  isBuilding: boolean,
): object {
  const enabled = true;
  if (hasPrometheus) return { prometheus: { enabled: false }, collector: { gateway: { enabled } } };
  return {
    prometheus: { memoryMiB: 256, storageGiB: 2 },
    kubeStateMetrics: { enabled, memoryMiB: 64 },
    collector: { gateway: { enabled } },
    alertmanager: { enabled },
    ...(canPullGrafana && !(isBuilding && hasRegistry)
      ? { grafana: { enabled } }
      : hasRegistry && { dashboards: { enabled } }),
  };
}
