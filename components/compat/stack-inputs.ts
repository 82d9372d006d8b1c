// Functions that take sections of a stack's configuration, which has gained namespaces, components and defaults since.
import type { NamespaceRole } from "../../src/plan/calls/peers.ts";
import * as monitoringImagesModule from "../../src/plan/catalog/monitoring-images.ts";
import { partNames, parts, rows, titleOf } from "../../src/plan/catalog/monitoring-parts.ts";
import * as presentPartsModule from "../../src/plan/catalog/present-parts.ts";
import * as scrapedPartsModule from "../../src/plan/catalog/scraped-parts.ts";
import * as signIn from "../../src/plan/catalog/sign-in.ts";
import * as tls from "../../src/plan/catalog/tls.ts";
import * as connectionsChecks from "../../src/plan/connections/connections-checks.ts";
import * as connections from "../../src/plan/connections/connections.ts";
import * as monitoringConnections from "../../src/plan/connections/monitoring-connections.ts";
import * as platformConnectionsModule from "../../src/plan/connections/platform-connections.ts";
import * as features from "../../src/plan/features/features.ts";
import * as requiredImagesModule from "../../src/plan/features/required-images.ts";
import * as skippedComponents from "../../src/plan/features/skipped-components.ts";
import type { ImageCatalog } from "../../src/plan/images/images.ts";
import * as authorization from "../../src/plan/mesh/authorization.ts";
import * as egress from "../../src/plan/mesh/egress.ts";
import * as sidecars from "../../src/plan/mesh/sidecars.ts";
import * as tracePortsModule from "../../src/plan/mesh/trace-ports.ts";
import * as traffic from "../../src/plan/mesh/traffic.ts";
import * as accessChecks from "../../src/plan/monitoring/access-checks.ts";
import * as generatedSecrets from "../../src/plan/monitoring/generated-secrets.ts";
import * as monitoringChecks from "../../src/plan/monitoring/monitoring-checks.ts";
import * as meshJobsModule from "../../src/plan/monitoring/scrape/mesh-jobs.ts";
import * as scrapeJobsModule from "../../src/plan/monitoring/scrape/scrape-jobs.ts";
import * as logSizingModule from "../../src/plan/monitoring/sizing/log-sizing.ts";
import * as partSizes from "../../src/plan/monitoring/sizing/part-sizes.ts";
import * as podCounts from "../../src/plan/monitoring/sizing/pod-counts.ts";
import * as pods from "../../src/plan/monitoring/sizing/pods.ts";
import * as prometheusChecks from "../../src/plan/monitoring/sizing/prometheus-checks.ts";
import * as sizingModule from "../../src/plan/monitoring/sizing/sizing.ts";
import * as tlsChecks from "../../src/plan/monitoring/tls-checks.ts";
import * as platformChecks from "../../src/plan/platform/platform-checks.ts";
import * as namespacesModule from "../../src/plan/security/namespaces.ts";
import * as quota from "../../src/plan/security/quota.ts";
import * as securityChecks from "../../src/plan/security/security-checks.ts";
import * as securityModule from "../../src/plan/security/security.ts";
import * as urls from "../../src/plan/urls/urls.ts";
import type { Problem } from "../../src/plan/util/problems.ts";
import { type Accepting, adaptArgument, type AnyFunction, type Optional } from "./adapt.ts";
import { mapValues } from "../../src/plan/util/index.ts";

type Sections = Readonly<Record<string, object | undefined>>;

type Names = Readonly<Record<NamespaceRole, string>>;
type ReleasedNamespaces = Optional<Names, "appsBaseline" | "appsPrivileged">;
type ReleasedMonitoring<Today> = Optional<Today, "dashboards" | "victoriaLogs" | Unscraped<Today>> &
  (Today extends { readonly loki: { readonly s3?: unknown } }
    ? { readonly loki: { readonly ingress?: object | undefined } }
    : unknown);
/** Scrape settings did not include Prometheus itself. */
type Unscraped<Today> = Today extends { readonly prometheus: infer Prometheus }
  ? keyof Prometheus extends "enabled" | "scrapeIntervalSeconds" | "scrape"
    ? "prometheus"
    : never
  : never;

type ReleasedStack<Today> = {
  readonly [Key in keyof Today]: Key extends "namespaces"
    ? Today[Key] extends Names
      ? ReleasedNamespaces
      : Today[Key]
    : Key extends "monitoring"
      ? ReleasedMonitoring<Today[Key]>
      : Today[Key];
};

type Counted<Service> = Optional<Omit<Service, "volumes">, "resources"> & {
  readonly volumes?: Readonly<Record<string, unknown>> | undefined;
};
/** Workloads had only the settings that a function read. */
type ReleasedWorkloads<Today> = Optional<ReleasedStack<Omit<Today, "services" | "jobs">>, "namespaces" | "ingress"> & {
  readonly services: Readonly<
    Record<
      string,
      Today extends { readonly services: Readonly<Record<string, infer Service>> } ? Counted<Service> : never
    >
  >;
  readonly jobs?: Readonly<Record<string, unknown>> | undefined;
};

function upgradeNamespaces(namespaces: ReleasedNamespaces): Names {
  const { apps } = namespaces;
  return { appsBaseline: `${apps}-baseline`, appsPrivileged: `${apps}-privileged`, ...namespaces };
}

function upgradeMonitoring<Today>(monitoring: object): Today {
  const disabled = (name: "dashboards" | "victoriaLogs") => ({ ...parts[name].defaults, enabled: false });
  const prometheus = { enabled: true, scrapeIntervalSeconds: parts.prometheus.defaults.scrapeIntervalSeconds };
  return {
    prometheus,
    dashboards: disabled("dashboards"),
    victoriaLogs: disabled("victoriaLogs"),
    ...monitoring,
  } as Today;
}

function upgradeStack<Today>(stack: object): Today {
  const { namespaces, monitoring } = stack as Sections;
  return {
    ...stack,
    ...(namespaces && "apps" in namespaces && { namespaces: upgradeNamespaces(namespaces as ReleasedNamespaces) }),
    ...(monitoring && { monitoring: upgradeMonitoring(monitoring) }),
  } as Today;
}

function upgradeWorkloads<Today>(stack: object): Today {
  const { services = {}, jobs = {} } = stack as Sections;
  const upgrade = (workload: Sections | null | undefined) => ({
    resources: { cpuMillis: 0, memoryMiB: 0, ephemeralMiB: 0 },
    ...workload,
    volumes: mapValues(workload?.["volumes"] ?? {}, (volume: object) => ({ storageGiB: 0, ...volume })),
  });
  // Where namespaces were no input, their names only tell workloads apart.
  return upgradeStack({
    namespaces: { apps: "apps" },
    ingress: {},
    ...stack,
    services: mapValues(services, upgrade),
    jobs: mapValues(jobs, upgrade),
  });
}

// The declarations refer to these by name, as the types of some arguments are not exported.
type TakingMonitoring<Fn extends AnyFunction, Index extends number> = Accepting<
  Fn,
  Index,
  ReleasedMonitoring<Parameters<Fn>[Index]>
>;
type TakingStack<Fn extends AnyFunction, Index extends number> = Accepting<
  Fn,
  Index,
  ReleasedStack<Parameters<Fn>[Index]>
>;
type TakingWorkloads<Fn extends AnyFunction, Index extends number> = Accepting<
  Fn,
  Index,
  ReleasedWorkloads<Parameters<Fn>[Index]>
>;

const adaptMonitoring = <Fn extends AnyFunction, Index extends number>(
  fn: Fn,
  index: Index,
): TakingMonitoring<Fn, Index> => adaptArgument(fn, index, upgradeMonitoring<never>);
const adaptStack = <Fn extends AnyFunction, Index extends number>(fn: Fn, index: Index): TakingStack<Fn, Index> =>
  adaptArgument(fn, index, upgradeStack<never>);
const adaptWorkloads = <Fn extends AnyFunction, Index extends number>(
  fn: Fn,
  index: Index,
): TakingWorkloads<Fn, Index> => adaptArgument(fn, index, upgradeWorkloads<never>);

export const namespaceProblems = adaptArgument(platformChecks.namespaceProblems, 0, upgradeNamespaces);
export const serverName = adaptArgument(tls.serverName, 1, upgradeNamespaces);
export const egressObjects = adaptArgument(egress.egressObjects, 2, upgradeNamespaces);

export const accessProblems = adaptMonitoring(accessChecks.accessProblems, 0);
export const hasServer = adaptMonitoring(tls.hasServer, 0);
export const monitoringImages = adaptMonitoring(monitoringImagesModule.monitoringImages, 0);
export const monitoringProblems = adaptMonitoring(monitoringChecks.monitoringProblems, 0);
export const monitoringSecrets = adaptMonitoring(generatedSecrets.monitoringSecrets, 0);
export const nodePods = adaptMonitoring(pods.nodePods, 0);
export const ownPods = adaptMonitoring(pods.ownPods, 0);
export const partsBehindSignIn = adaptMonitoring(signIn.partsBehindSignIn, 0);
export const partsWithIngress = adaptMonitoring(signIn.partsWithIngress, 0);
export const scrapedParts = adaptMonitoring(scrapedPartsModule.scrapedParts, 0);
export const tlsProblems = adaptMonitoring(tlsChecks.tlsProblems, 0);
export const isThere = adaptMonitoring(tls.hasTlsServer, 1);
export const monitoringParts = adaptMonitoring(imagesByComponent, 0);

export const connectionProblems = adaptStack(connectionsChecks.connectionProblems, 0);
export const meshJobs = adaptStack(meshJobsModule.meshJobs, 0);
export const monitoringPart = adaptStack(monitoringConnections.monitoringGraph, 0);
export const planCertificates = adaptStack(tls.planCertificates, 0);
export const planConnections = adaptStack(connections.planConnections, 0);
export const requiredImages = adaptStack(requiredImagesModule.requiredImages, 0);
export const scrapeJobs = adaptStack(scrapeJobsModule.scrapeJobs, 0);
export const stackUrls = adaptStack(urls.stackUrls, 0);
export const platformParts = adaptStack(platformConnectionsModule.platformConnections, 0);
export const egressGateObjects = adaptStack(egress.egressGateObjects, 1);
export const planAuthorization = adaptStack(authorization.planAuthorization, 1);
export const planOutbound = adaptStack(sidecars.planOutbound, 1);
export const planSidecars = adaptStack(sidecars.planSidecars, 1);
export const planTraffic = adaptStack(traffic.planTraffic, 1);
export const principalOf = adaptStack(authorization.principalOf, 1);
export const tracePorts = adaptStack(tracePortsModule.tracePorts, 1);

export const containerRange = adaptWorkloads(quota.containerRange, 0);
export const estimatedSeries = adaptWorkloads(sizingModule.estimatedSeries, 0);
export const linesPerDay = adaptWorkloads(logSizingModule.linesPerDay, 0);
export const logSizing = adaptWorkloads(logSizingModule.logSizing, 0);
export const logSizingProblems = adaptWorkloads(logSizingModule.logSizingProblems, 0);
export const nodesOf = adaptWorkloads(podCounts.nodesOf, 0);
export const partsOf = adaptWorkloads(podCounts.partsOf, 0);
export const planNamespaces = adaptWorkloads(namespacesModule.planNamespaces, 0);
export const planSecurity = adaptWorkloads(securityModule.planSecurity, 0);
export const podsOfCluster = adaptWorkloads(podCounts.podsOfCluster, 0);
export const podsOfStack = adaptWorkloads(podCounts.podsOfStack, 0);
export const prometheusProblems = adaptWorkloads(prometheusChecks.prometheusProblems, 0);
export const refusalsElsewhere = adaptWorkloads(securityModule.remoteDenials, 0);
export const sizing = adaptWorkloads(sizingModule.sizing, 0);
export const streamsOf = adaptWorkloads(logSizingModule.streamsOf, 0);
export const needOf = adaptWorkloads(quota.needOf, 1);
export const quotaOf = adaptWorkloads(quota.quotaOf, 1);

export type AccessWanted = ReleasedMonitoring<accessChecks.AccessOptions>;
export type MonitoringConnections = ReleasedMonitoring<monitoringConnections.MonitoringConnections>;
export type MonitoringImages = ReleasedMonitoring<monitoringImagesModule.MonitoringImages>;
export type MonitoringPods = ReleasedMonitoring<pods.MonitoringPods>;
export type ProxiedNeeds = ReleasedMonitoring<signIn.ProxiedInputs>;
export type ScrapedNeeds = ReleasedMonitoring<scrapedPartsModule.ScrapedInputs>;
export type TlsWanted = ReleasedMonitoring<tlsChecks.TlsOptions>;
export type WantedParts = ReleasedMonitoring<presentPartsModule.RequestedParts>;
export type AuthorizationNeeds = ReleasedStack<authorization.AuthorizationInputs>;
export type ConnectionSettings = ReleasedStack<connections.ConnectionSettings>;
export type EgressNeeds = ReleasedStack<egress.EgressInputs>;
export type ImageNeeds = ReleasedStack<requiredImagesModule.ImageInputs>;
export type MeshJobNeeds = ReleasedStack<meshJobsModule.MeshJobInputs>;
export type MonitoringNeeds = ReleasedStack<monitoringConnections.MonitoringInputs>;
export type PlatformSettings = ReleasedStack<platformConnectionsModule.PlatformSettings>;
export type ScrapeNeeds = ReleasedStack<scrapeJobsModule.ScrapeInputs>;
export type SidecarNeeds = ReleasedStack<sidecars.SidecarInputs>;
export type TlsNeeds = ReleasedStack<tls.TlsInputs>;
export type TrafficNeeds = ReleasedStack<traffic.TrafficInputs>;
export type UrlSettings = ReleasedStack<urls.UrlSettings>;
export type CountNeeds = ReleasedWorkloads<podCounts.CountInputs>;
export type LogNeeds = ReleasedWorkloads<logSizingModule.LogInputs>;
export type NamespaceNeeds = ReleasedWorkloads<namespacesModule.NamespaceInputs>;
export type PartSizeNeeds = ReleasedWorkloads<partSizes.PartSizeInputs>;
export type QuotaNeeds = ReleasedWorkloads<quota.QuotaInputs>;
export type SecurityNeeds = ReleasedWorkloads<securityChecks.SecurityInputs>;
export type SecuritySettings = ReleasedWorkloads<securityModule.SecuritySettings>;
export type SizingNeeds = ReleasedWorkloads<sizingModule.SizingInputs>;

export type PlatformNeeds = ReleasedStack<platformChecks.PlatformInputs> & {
  readonly monitoring: { readonly kubeStateMetrics?: object };
};
export const platformProblems = adaptArgument(platformChecks.platformProblems, 0, (stack: PlatformNeeds) =>
  upgradeStack<platformChecks.PlatformInputs>(stack),
);

export type AdmissionSettings = securityModule.AdmissionSettings & {
  readonly security?: { readonly exemptNamespaces: readonly string[] };
};
export const admits: Accepting<typeof securityModule.admits, 0, AdmissionSettings> = securityModule.admits;

/** The images that a stack needs. */
export interface SecuritySurroundings {
  readonly catalog: ImageCatalog;
  readonly needed: readonly string[];
}

/** The stack's own images are always trusted now, so the second argument changes nothing. */
export const securityProblems: (stack: SecurityNeeds, images?: SecuritySurroundings) => Problem[] = (stack) =>
  securityChecks.securityProblems(upgradeWorkloads(stack));

export function podsOf(service: CountNeeds["services"][string], nodes: number): number {
  return podCounts.podsOf(service as podCounts.CountInputs["services"][string], nodes);
}

export const expectedJobs = adaptArgument(
  scrapeJobsModule.expectedJobs,
  1,
  (stack: Optional<Pick<ScrapeNeeds, "controlPlane" | "monitoring">, "monitoring">) =>
    upgradeStack<scrapeJobsModule.ScrapeInputs>({ monitoring: {}, ...stack }),
);

export function withSizes<Sized extends Parameters<typeof partSizes.withSizes>[0]>(
  monitoring: Sized,
  given: Readonly<Record<string, readonly string[]>>,
  stack: PartSizeNeeds,
): Sized {
  return partSizes.withSizes(monitoring, given, upgradeWorkloads(stack));
}

export function withoutParts<Given extends MonitoringImages>(
  monitoring: Given,
  options: Parameters<typeof skippedComponents.withoutParts>[1],
): Given {
  return skippedComponents.withoutParts(
    upgradeMonitoring<Given & monitoringImagesModule.MonitoringImages>(monitoring),
    options,
  );
}

export function withoutUnavailable<Given extends ImageNeeds>(
  config: Given,
  unavailable: readonly string[],
): { config: Given; skipped: features.Skipped[] } {
  return features.withoutUnavailable(upgradeStack<Given & requiredImagesModule.ImageInputs>(config), unavailable);
}

export type PresentParts<Given extends WantedParts> = presentPartsModule.PresentParts<
  Given & presentPartsModule.RequestedParts
>;

export function presentParts<Given extends WantedParts>(
  monitoring: Given,
  stack: Optional<Parameters<typeof presentPartsModule.presentParts>[1], "images">,
): PresentParts<Given> {
  return presentPartsModule.presentParts(upgradeMonitoring<Given & presentPartsModule.RequestedParts>(monitoring), {
    images: { unavailable: [], builds: {} },
    ...stack,
  });
}

/** Images of each component of the monitoring, by its name in messages. */
function imagesByComponent(
  monitoring: monitoringImagesModule.MonitoringImages,
): Record<string, { there: boolean; images: readonly string[] }> {
  return {
    ...Object.fromEntries(
      partNames.map((name) => [
        titleOf(name),
        { there: presentPartsModule.settingsOf(name, monitoring).enabled, images: rows[name].images },
      ]),
    ),
    "sign-in proxy": {
      there: partsBehindSignIn(monitoring).length > 0,
      images: monitoringImagesModule.signInProxyImages,
    },
  };
}
