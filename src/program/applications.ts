import * as pulumi from "@pulumi/pulumi";
import type { JobArgs } from "../../components/jobs/job-template.ts";
import { Jobs } from "../../components/jobs/jobs.ts";
import { defaultsOf } from "../config/schema/editions.ts";
import { job, namespaceRoleOf, remotePeerOf, type SecuredPods, service as serviceParty } from "../plan/calls/index.ts";
import { searchesOf } from "../plan/connections/index.ts";
import {
  authoritySecret,
  insideUrl,
  isMember,
  isMeshed,
  priorityClassName,
  priorityClassOf,
} from "../plan/catalog/index.ts";
import { isPostgresCluster, withImages } from "../plan/objects/index.ts";
import { scrapeAnnotations } from "../plan/monitoring/existing/index.ts";
import { podHosts, portsOf, visitorPort } from "../plan/services/index.ts";
import { calleesOf, jobsBefore, jobsBeforeJob, startOrder } from "../plan/jobs/index.ts";
import { autoscalersOfService, migratedDatabases } from "../plan/workloads/index.ts";
import {
  redirectedHostnames,
  requestedHostname,
  servicePortAddresses,
  tlsSecretName,
  usesWildcard,
} from "../plan/ingress/index.ts";
import { afterJobs } from "../../components/platform/after-jobs.ts";
import { nameAfter } from "../../components/platform/derive.ts";
import type { IngressController } from "../../components/platform/ingress-controller.ts";
import { ServiceOnHosts } from "../../components/workload/host-ports.ts";
import { Ingresses } from "../../components/workload/ingresses.ts";
import { type VersionArgs, Workload, type WorkloadArgs } from "../../components/workload/workload.ts";
import { isCi } from "../system/machine-facts.ts";
import { mapValues, stringsIn } from "../plan/util/index.ts";
import { createBackups } from "./backups.ts";
import type { StackContext } from "./context.ts";
import { acceptsMetrics } from "./monitoring/traces.ts";
import type { Platform } from "./platform.ts";
import { ingressSplit, trafficArgs } from "./service-traffic.ts";
import { isPlanOfUp } from "../config/runner.ts";
import { priorityPlatform } from "../plan/platform/index.ts";
import { resourcesOnServer } from "./tenant.ts";

type Service = StackContext["config"]["services"][string];

/**
 * Creates services, their external access, jobs, and backups of their volumes.
 *
 * @returns the pods of each service, by its name
 */
export function createApplications(
  context: StackContext,
  platform: Platform,
  controller: IngressController | undefined,
): ReadonlyMap<string, Workload> {
  const migrations = new Map<string, Jobs>();
  const workloads = createServices(context, platform, migrations);
  createIngress({ context, platform, workloads }, controller, migrations);
  openHostPorts({ context, platform, workloads });
  const others = Object.entries(context.config.jobs).filter(([, { before }]) => before.length === 0);
  const clusters = calledClusters(
    others.map(([, item]) => item),
    platform,
  );
  createJobs(
    "jobs",
    Object.fromEntries(others),
    { context, platform: waitingFor(clusters, platform), workloads },
    migrations,
  );
  createBackups(context, platform, workloads);
  return workloads;
}

interface Context {
  readonly context: StackContext;
  readonly platform: Platform;
  /** Services that exist already, by name. */
  readonly workloads: ReadonlyMap<string, Workload>;
}

/** Whether a job or a service uses the ServiceAccount of another one. */
const sharesAccount = (name: string, { config }: StackContext): boolean =>
  Object.values({ ...config.services, ...config.jobs }).some(({ serviceAccount }) => serviceAccount?.name === name);

/** @param migrations the jobs with `before` that exist already, by name */
function createJobs(
  name: string,
  given: StackContext["config"]["jobs"],
  { context, platform, workloads }: Context,
  migrations: ReadonlyMap<string, Jobs>,
) {
  const { config, provider, images, connections } = context;
  const jobs = mapValues(given, (item, jobName) => ({
    ...item,
    searches: searchesOf(job(jobName, item), connections, config.namespaces),
    apartFrom: excludedDumps(item, config),
    ordersVariables: defaultsOf(config.edition).ignoresKeyOrder,
  }));
  const optionsOf = (jobName: string) => {
    const runs = jobsBeforeJob(jobName, config.jobs).flatMap((earlier) => migrations.get(earlier)?.oneOff ?? []);
    return afterJobs(
      runs.map((run) => run.job),
      sharesAccount(jobName, context),
    );
  };
  return new Jobs(
    name,
    {
      jobs,
      namespace: platform.nameOf("apps"),
      elsewhere: elsewhere(given, platform),
      withSecrets: platform.withSecrets("apps"),
      services: config.services,
      after: workloads,
      optionsOf,
      image: images.of,
      callImage: images.thirdParty("node"),
      storageClassName: platform.storageClassName,
      retainVolumes: config.storage.retain,
      priorityClassName: config.platform === "owned" ? priorityClassName("batch") : undefined,
      // A comment on a pull request only changes if the plan does.
      showsRuns: !isCi() && !isPlanOfUp(pulumi.runtime.allConfig()),
      keepsStoppedPods: defaultsOf(config.edition).keepsStoppedPods,
    },
    { provider },
  );
}

/** A migration would wait for the locks of a dump, and all queries behind it. Autopilot demands half a core of a pod with anti-affinity. */
function excludedDumps(
  item: StackContext["config"]["jobs"][string],
  config: StackContext["config"],
): JobArgs["apartFrom"] {
  const excludes = defaultsOf(config.edition).dumpsBeforeMigrations || config.backup?.beforeMigrations === true;
  if (!excludes || config.cluster?.platform === "gke-autopilot") return undefined;
  return migratedDatabases(config, item)
    .filter(({ dump, ordinal = 0 }) => dump !== undefined && ordinal === 0)
    .map(({ app, place }) => ({ app, namespace: config.namespaces[place] }));
}

/** Namespaces of the services and jobs that run outside the default one, because their pods need more privileges. */
function elsewhere(
  all: Readonly<Record<string, SecuredPods & Pick<Service, "secrets">>>,
  platform: Platform,
): Record<string, pulumi.Output<string>> {
  const others = Object.entries(all).filter(([, item]) => namespaceRoleOf(item) !== "apps");
  return Object.fromEntries(others.map(([name, item]) => [name, namespaceOf(item, platform)]));
}

/** The namespace of a service's or a job's pods, as an output that waits for all their dependencies. */
function namespaceOf(item: SecuredPods & Pick<Service, "secrets">, platform: Platform): pulumi.Output<string> {
  const generated = Object.keys(item.secrets.generated).length > 0;
  return generated ? platform.withSecrets(namespaceRoleOf(item)) : platform.nameOf(namespaceRoleOf(item));
}

/** @param created receives the jobs with `before`, by name */
function createServices(context: StackContext, platform: Platform, created: Map<string, Jobs>): Map<string, Workload> {
  const { services, jobs } = context.config;
  const workloads = new Map<string, Workload>();
  const createdBefore = (service: string) =>
    jobsBefore(service, jobs).flatMap((name) => {
      const item = jobs[name];
      if (item === undefined) return [];
      const callees = [
        ...calleesOf(item).flatMap((callee) => workloads.get(callee) ?? []),
        ...item.calls.flatMap((call) => platform.servers?.(call) ?? []),
      ];
      const serviceContext = { context, platform: waitingFor(callees, platform), workloads };
      const job = created.get(name) ?? createJobs(`jobs-${name}`, { [name]: item }, serviceContext, created);
      created.set(name, job);
      return job.oneOff.map((run) => run.job);
    });
  for (const name of startOrder(Object.keys(services), jobs, services)) {
    const service = services[name];
    if (service === undefined) continue;
    const isShared = sharesAccount(name, context);
    const accountNamespace = isShared ? platform.nameOf(namespaceRoleOf(service)) : undefined;
    const opts = afterJobs(createdBefore(name), isShared);
    const earlier = [
      ...(service.after ?? []).flatMap((other) => workloads.get(other) ?? []),
      ...calledClusters([service], platform),
    ];
    workloads.set(
      name,
      createService(name, { ...service, accountNamespace }, context, waitingFor(earlier, platform), opts),
    );
  }
  return workloads;
}

/** Pods wait for the Clusters of CloudNativePG that they call: the operator creates their password, and a recovery can take hours. */
const calledClusters = (callers: readonly Pick<Service, "calls">[], { servers }: Platform): pulumi.Resource[] =>
  callers
    .flatMap(({ calls }) => calls)
    .flatMap((call) => (remotePeerOf(call) === undefined ? (servers?.(call, isPostgresCluster) ?? []) : []));

/** A copy of the platform whose namespace outputs also wait for these resources. */
function waitingFor(resources: readonly pulumi.Resource[], platform: Platform): Platform {
  if (resources.length === 0) return platform;
  return {
    ...platform,
    nameOf: (namespaceRole) => nameAfter(platform.nameOf(namespaceRole), resources),
    withSecrets: (namespaceRole) => nameAfter(platform.withSecrets(namespaceRole), resources),
  };
}

function createService(
  name: string,
  service: Service & Pick<WorkloadArgs, "accountNamespace">,
  { stack, config, provider, images, connections }: StackContext,
  platform: Platform,
  opts: pulumi.ComponentResourceOptions,
): Workload {
  const { collector, existing, tls } = config.monitoring;
  const gateway = collector.gateway.enabled
    ? {
        tracesEndpoint: insideUrl("gateway", tls !== undefined, config.namespaces.monitoring),
        tracesAuthority: tls && authoritySecret,
        otlpMetrics: acceptsMetrics(config.monitoring),
      }
    : existing?.otlp && { tracesEndpoint: existing.otlp.endpoint };
  const { path, port = portsOf(service)[0]?.port } = service.scrapeAt ?? {};
  const byAgent = service.scrape && existing?.agent !== undefined && existing.prometheus === undefined;
  const { keepsServing, ignoresKeyOrder } = defaultsOf(config.edition);
  return new Workload(
    name,
    {
      ...service,
      namespace: namespaceOf(service, platform),
      searches: searchesOf(serviceParty(name, service), connections, config.namespaces),
      image: images.of(service.image),
      pod: withImages(service.pod, images.of),
      versions: service.versions && versionsOf(service.versions, images),
      ...trafficArgs(service, config),
      rollback: service.rollback !== false && keepsServing ? "release" : service.rollback,
      trial: keepsServing && visitorPort(service) !== undefined,
      ordersVariables: ignoresKeyOrder,
      besideProxy: isMeshed(config.mesh) && isMember(service),
      hostname: service.ingress && requestedHostname(service.ingress),
      throughGateway: service.ingress?.api === "HTTPRoute" && config.ingress.controller !== "istio",
      protocol: service.protocol ?? (isMeshed(config.mesh) ? "http" : undefined),
      resources: resourcesOnServer(service, { stack, config }),
      priorityClassName: priorityClassOf(service.priority, priorityPlatform(config)),
      ...(service.traces && gateway),
      ...(byAgent &&
        port !== undefined && { annotations: { ...scrapeAnnotations(port, path), ...service.annotations } }),
      storageClassName: platform.storageClassName,
      retainVolumes: config.storage.retain,
      hosts: podHosts(config.controlPlane),
      scaledBy: autoscalersOfService(name, config),
    },
    { ...opts, provider },
  );
}

type Versions = NonNullable<Service["versions"]>;

function versionsOf(versions: Versions, images: StackContext["images"]): Record<string, VersionArgs> {
  return mapValues(versions, ({ image, pod, ...version }) => ({
    ...version,
    pod: withImages(pod, images.of),
    ...(image !== undefined && { image: images.of(image) }),
  }));
}

function openHostPorts({ context: { config, provider, images }, platform, workloads }: Context): void {
  for (const [name, service] of Object.entries(config.services)) {
    if (service.hostPorts === undefined) continue;
    const { selectedVersion } = trafficArgs(service, config);
    new ServiceOnHosts(
      name,
      {
        ...service.hostPorts,
        addresses: servicePortAddresses(config).all,
        image: images.thirdParty("node"),
        namespace: platform.nameOf(namespaceRoleOf(service)),
        selectedVersion,
        affinitySeconds: service.affinitySeconds,
        priorityClassName: priorityClassOf(service.priority, priorityPlatform(config)),
      },
      // A Service selects a version once that is ready.
      {
        provider,
        dependsOn: workloads.get(name)?.resourcesOf(selectedVersion === undefined ? [] : [selectedVersion]) ?? [],
      },
    );
  }
}

function createIngress(
  { context, platform, workloads }: Context,
  controller: IngressController | undefined,
  migrations: ReadonlyMap<string, Jobs>,
): void {
  const { config, provider } = context;
  const { ingress, services } = config;
  // The mesh's gateway uses the mesh's own routes, which are created with the service's other routes.
  if (ingress.controller === "istio") return;
  const mounted = stringsIn(
    [config.jobs, Object.values(services).map((item) => ({ ...item, ingress: undefined }))],
    [],
  );
  const migrationsOf = (name: string, { ingress: own }: Service) => {
    // A pod that mounts the certificate of an Ingress cannot start before it.
    if (own === undefined || mounted.some(({ text }) => text === tlsSecretName(name, own))) return [];
    return jobsBefore(name, config.jobs).flatMap((each) => migrations.get(each)?.oneOff.map((run) => run.job) ?? []);
  };
  if (Object.values(services).some((service) => service.ingress !== undefined))
    new Ingresses(
      "ingress",
      {
        ...ingress,
        namespace: platform.nameOf("apps"),
        elsewhere: elsewhere(services, platform),
        services: mapValues(services, (service, name) => ({
          ...service,
          split: ingressSplit(name, config, workloads),
          redirected: redirectedHostnames(name, config),
          usesWildcard: usesWildcard(name, config),
          migrations: migrationsOf(name, service),
        })),
        controller,
      },
      { provider },
    );
}
