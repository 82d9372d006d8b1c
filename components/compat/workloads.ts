import { namespaceRoleOf } from "../../src/plan/calls/app-namespaces.ts";
import type { ManifestSource } from "../../src/plan/calls/manifest-source.ts";
import * as peers from "../../src/plan/calls/peers.ts";
import * as serviceChecks from "../../src/plan/features/service-checks.ts";
import type { ImageContext } from "../../src/plan/images/image-names.ts";
import * as knownImages from "../../src/plan/images/known-images.ts";
import * as ingressModule from "../../src/plan/ingress/ingress.ts";
import * as jobRulesModule from "../../src/plan/jobs/job-rules.ts";
import { type ManifestContext, manifestProblems } from "../../src/plan/manifests/manifest-checks.ts";
import * as settle from "../../src/plan/manifests/settle.ts";
import { type CanaryMetrics, metricsOf } from "../../src/plan/mesh/routes/canary.ts";
import type { TrafficService } from "../../src/plan/mesh/routes/traffic-settings.ts";
import * as trafficWarningsModule from "../../src/plan/mesh/routes/traffic-warnings.ts";
import * as dashboardsSite from "../../src/plan/monitoring/dashboards-site.ts";
import * as serviceRulesModule from "../../src/plan/monitoring/rules/service-rules.ts";
import * as kinds from "../../src/plan/objects/kinds.ts";
import * as accessRoles from "../../src/plan/security/access-roles.ts";
import * as ports from "../../src/plan/services/ports.ts";
import * as scaling from "../../src/plan/services/scaling.ts";
import * as volumeChecks from "../../src/plan/services/volume-checks.ts";
import * as workloadChecks from "../../src/plan/services/workload-checks.ts";
import * as workload from "../../src/plan/services/workload.ts";
import type { WatchedJob } from "./removed-workloads.ts";
import { type Accepting, adaptArgument, type Optional, withAliases } from "./adapt.ts";
import { mapValues, withoutKeys } from "../../src/plan/util/index.ts";

/** Sizes in the first release's terms. */
interface ReleasedScale {
  readonly least: number;
  readonly most: number;
}
export type ReleasedPlan = Omit<workload.WorkloadPlan, "scale"> & { readonly scale: ReleasedScale | undefined };

const upgradeScale = (scale: scaling.Scale | ReleasedScale | undefined): scaling.Scale | undefined =>
  scale === undefined || "minReplicas" in scale ? scale : { minReplicas: scale.least, maxReplicas: scale.most };
export const upgradeWorkloadPlan = (plan: workload.WorkloadPlan | ReleasedPlan): workload.WorkloadPlan => ({
  ...plan,
  scale: upgradeScale(plan.scale),
});
const withReleasedNames = (scale: scaling.Scale | undefined): (scaling.Scale & ReleasedScale) | undefined =>
  scale && withAliases({ ...scale }, { least: scale.minReplicas, most: scale.maxReplicas });

export const budgetOf = adaptArgument(scaling.budgetOf, 1, upgradeScale);
export const scaleOf = (settings: scaling.ScaleSettings): (scaling.Scale & ReleasedScale) | undefined =>
  withReleasedNames(scaling.scaleOf(settings));

/** Plans do not read the StorageClass of a volume. */
type WithClassName<Settings extends workload.WorkloadSettings> = Omit<Settings, "volumes"> & {
  readonly volumes?:
    Readonly<Record<string, NonNullable<Settings["volumes"]>[string] & { readonly className?: unknown }>> | undefined;
};
export type WorkloadSettings = WithClassName<workload.WorkloadSettings>;
export type CheckedWorkload = WithClassName<workloadChecks.CheckedWorkload>;

export function planWorkload(
  ...args: Parameters<Accepting<typeof workload.planWorkload, 0, WorkloadSettings>>
): workload.WorkloadPlan & ReleasedPlan {
  const plan = workload.planWorkload(...(args as Parameters<typeof workload.planWorkload>));
  return { ...plan, scale: withReleasedNames(plan.scale) };
}

export const hasOneUser: Accepting<
  typeof workload.hasOneUser,
  0,
  NonNullable<WorkloadSettings["volumes"]>
> = workload.hasOneUser;
export const volumeProblems = volumeChecks.volumeProblems as Accepting<
  typeof volumeChecks.volumeProblems,
  1,
  CheckedWorkload
>;
export const workloadProblems = workloadChecks.workloadProblems as Accepting<
  typeof workloadChecks.workloadProblems,
  0,
  Readonly<Record<string, CheckedWorkload>>
>;

type Services = Readonly<Record<string, WorkloadSettings>>;
type RunningServices = Omit<Parameters<typeof workload.workloadWarnings>[0], "services"> & {
  readonly services: Services;
};

/** The first release took only the services, and also warned about those without a role. */
export function workloadWarnings(stack: RunningServices | Services): string[] {
  if ("controlPlane" in stack && "mode" in stack.controlPlane)
    return workload.workloadWarnings(stack as RunningServices);
  const services = mapValues(stack, (settings: WorkloadSettings) => ({ role: "web", ...settings }));
  return workload.workloadWarnings({ services, controlPlane: { mode: "existing" } });
}

export type ServiceSettings = serviceChecks.ServiceSettings & { readonly servicePort?: number | undefined };
export const serviceProblems: Accepting<
  typeof serviceChecks.serviceProblems,
  0,
  Readonly<Record<string, ServiceSettings>>
> = serviceChecks.serviceProblems;
export const servicePortOf: Accepting<typeof ports.servicePortOf, 0, TrafficService> = ports.servicePortOf;
export const isClusterScoped: Accepting<typeof kinds.isClusterScoped, 0, kinds.ObjectIdentity> = kinds.isClusterScoped;

export type TrafficWishes = Omit<trafficWarningsModule.TrafficRequests, "services"> & {
  readonly services: Readonly<
    Record<string, Optional<trafficWarningsModule.TrafficRequests["services"][string], "image" | "kind" | "scrape">>
  >;
};
export const trafficWarnings = adaptArgument(trafficWarningsModule.trafficWarnings, 0, (stack: TrafficWishes) => ({
  ...stack,
  services: mapValues(stack.services, (settings: TrafficWishes["services"][string]) => ({
    image: "",
    kind: "Deployment" as const,
    scrape: false,
    ...settings,
  })),
}));

type PeerOf = ((name: string) => peers.Peer) & typeof peers.service;
export const service: PeerOf = (name: string, pods: Parameters<typeof peers.service>[1] = {}) =>
  peers.service(name, pods);
export const job: PeerOf = (name: string, pods: Parameters<typeof peers.service>[1] = {}) => peers.job(name, pods);

/** Without the service's name, the cookie has the controller's default name and path. */
export function affinityAnnotations(seconds: number | undefined): Record<string, string>;
export function affinityAnnotations(service: string, seconds: number | undefined): Record<string, string>;
export function affinityAnnotations(first: string | number | undefined, seconds?: number): Record<string, string> {
  if (typeof first === "string") return ingressModule.affinityAnnotations(first, seconds);
  const cookie = "nginx.ingress.kubernetes.io/session-cookie";
  return withoutKeys(ingressModule.affinityAnnotations("", first), `${cookie}-name`, `${cookie}-path`);
}

/** @param privileged whether the namespace's pods control their hosts */
export function namespaceRules(
  role: accessRoles.AccessRole,
  privileged?: boolean,
): ReturnType<typeof accessRoles.namespaceRules>;
export function namespaceRules(
  role: accessRoles.AccessRole,
  place: peers.NamespaceRole,
  owned: boolean,
): ReturnType<typeof accessRoles.namespaceRules>;
export function namespaceRules(
  role: accessRoles.AccessRole,
  place: peers.NamespaceRole | boolean = false,
  owned = false,
): ReturnType<typeof accessRoles.namespaceRules> {
  if (typeof place === "string") return accessRoles.namespaceRules(role, place, owned);
  return accessRoles.namespaceRules(role, place ? "appsPrivileged" : "apps", false);
}

/** The name of each namespace; the first release had one for all workloads. */
type Names = Readonly<Record<peers.NamespaceRole, string>>;
const upgradeNames = (names: Names | string): Names => (typeof names === "string" ? ({ apps: names } as Names) : names);

export const serviceRules = adaptArgument(serviceRulesModule.serviceRules, 0, upgradeNames);

type Backup = jobRulesModule.RunTimes & { readonly cronJob: string; readonly place?: peers.NamespaceRole };

export function jobRules(
  namespaces: Names | string,
  jobs: Readonly<Record<string, WatchedJob>>,
  backups: readonly Backup[],
): string;
export function jobRules(workloads: readonly jobRulesModule.WatchedWorkload[]): string;
export function jobRules(
  first: Names | string | readonly jobRulesModule.WatchedWorkload[],
  jobs: Readonly<Record<string, WatchedJob>> = {},
  backups: readonly Backup[] = [],
): string {
  if (Array.isArray(first)) return jobRulesModule.jobRules(first);
  const namespaces = upgradeNames(first as Names | string);
  return jobRulesModule.jobRules([
    ...Object.entries(jobs).map(([name, { schedule, ...settings }]) => ({
      source: "job",
      name,
      namespace: namespaces[namespaceRoleOf(settings)],
      ...(schedule === undefined ? { kind: "Job" } : { kind: "CronJob", times: { schedule, ...settings } }),
    })),
    ...backups.map(({ cronJob, place = "apps", ...times }) => ({
      source: "backup",
      kind: "CronJob",
      name: cronJob,
      namespace: namespaces[place],
      times,
    })),
  ]);
}

export const settled = adaptArgument(
  settle.settled,
  4,
  (known: knownImages.KnownImages = {}) => known,
) as typeof settle.settled &
  ((
    ...args: [name: string, source: ManifestSource, setting: Parameters<typeof settle.settled>[2], images: ImageContext]
  ) => ManifestSource);

export type AdditionSurroundings = Optional<ManifestContext, "ingress">;
/** Annotations are only checked against the stack's own ingress controller. */
export const additionProblems = adaptArgument(manifestProblems, 1, (stack: AdditionSurroundings) => ({
  ingress: { controller: "existing" },
  ...stack,
}));

export const planSite = adaptArgument(
  dashboardsSite.planSite,
  1,
  (settings: Optional<Omit<dashboardsSite.Site, "dashboards">, "hasRunbooks">) => ({ hasRunbooks: false, ...settings }),
);

// Their results are as narrow as their arguments.
export const knownImage = knownImages.knownImage as <Image extends knownImages.KnownImage>(
  image: string,
  known: Readonly<Record<string, Image>>,
) => (Omit<knownImages.KnownImage, "alpine"> & Pick<Image, "user">) | undefined;
export const routesOf = ingressModule.routesOf as ((
  services: Readonly<Record<string, { readonly ingress?: SingleHost | undefined }>>,
) => [string, SingleHost][]) &
  typeof ingressModule.routesOf;
type SingleHost = ingressModule.IngressSettings & { readonly hostname: string };

/** Takes the number of failed requests, where `metricsOf` takes their percentage. */
export function figuresOf(
  requests: number | undefined,
  errors: number | undefined,
  p95Seconds: number | undefined,
): CanaryMetrics {
  return metricsOf(requests, requests ? ((errors ?? 0) / requests) * 100 : 0, p95Seconds);
}
