import type { Config } from "../../config/parse.ts";
import { hostsIn, serviceNamed } from "../../plan/calls/index.ts";
import { noExporters } from "../../plan/catalog/index.ts";
import { planConnections, uncalledServiceWarnings } from "../../plan/connections/index.ts";
import { traefikAddress } from "../../engine/diagnosis/visitor-requests.ts";
import { volumeBackups } from "../../plan/platform/index.ts";
import { scaleOf, versionedName, workloadsOf } from "../../plan/services/index.ts";
import { autoscalersOfService, dataVolumesOf, migratedClaims } from "../../plan/workloads/index.ts";
import { forwardTargets } from "../../plan/urls/index.ts";
import { secretIn } from "../../plan/util/index.ts";
import { partEndpoint } from "../../program/cluster/part-connection.ts";
import { type Member, membersOf } from "../pods/live-app.ts";
import { imageLocation } from "./running-release.ts";
import { type Outline, type OutlinedMember, outlineFormat, type StackNamespace } from "./outline.ts";
import { publicRouteOf } from "./public-routes.ts";

/** No field is undefined, so the result is equal to its stored form. */
export function planOutline(config: Config): Outline {
  const { prometheus, victoriaLogs, loki } = config.monitoring;
  const store = victoriaLogs.enabled ? "victoriaLogs" : loki.enabled ? "loki" : undefined;
  const { appsNamespace, imageDirectory } = imageLocation(config);
  const [traefik, dataOf] = [traefikAddress(config), outlineData(config)];
  return {
    format: outlineFormat,
    members: membersOf(config).map((member) => ({ ...outlineMember(member, config), ...dataOf(member) })),
    namespaces: stackNamespaces(config),
    appsNamespace,
    imageDirectory,
    isShared: config.platform === "shared",
    hasOwnHosts: config.controlPlane.mode === "kubeadm",
    forwardTargets: forwardTargets(config),
    ...(traefik && { traefik: { ...traefik, isOwn: config.ingress.offered === undefined } }),
    ...(prometheus.enabled && { prometheus: partEndpoint("prometheus", config) }),
    ...(store !== undefined && { logStore: { store, ...partEndpoint(store, config) } }),
    ...ownerLogStore(config),
  };
}

/** Only the owner's store has the lines of a tenant's pods. */
function ownerLogStore({ namespaces, monitoring }: Config): Pick<Outline, "logStore"> {
  if (monitoring.ofOwner?.logs === undefined) return {};
  const { namespace, issuer, logs } = monitoring.ofOwner;
  const owner = {
    namespaces: { ...namespaces, monitoring: namespace },
    monitoring: { ...monitoring, tls: issuer === undefined ? undefined : { issuer } },
  };
  return { logStore: { ...logs, ...partEndpoint(logs.store, owner) } };
}

/** The namespaces that no other stack may have. */
export function stackNamespaces(config: Config): StackNamespace[] {
  const roles = new Map(planConnections(config).places.map((role) => [config.namespaces[role], role]));
  // An entry can have its objects in a namespace that it shares, such as kube-system.
  const others = Object.values({ ...config.manifests, ...config.charts }).flatMap(({ clusterWide, namespace }) =>
    clusterWide === true || namespace === undefined || roles.has(namespace) ? [] : namespace,
  );
  return [...[...roles].map(([name, role]) => ({ name, role })), ...[...new Set(others)].map((name) => ({ name }))];
}

function outlineData(config: Config): (member: Member) => Pick<OutlinedMember, "backups" | "migrates"> {
  const { services, backup } = config;
  const backups = Map.groupBy(
    backup === undefined ? [] : volumeBackups(services, backup.clone),
    ({ service }) => service,
  );
  const migrations = migratedClaims(config);
  return ({ name, kind }) => {
    const migrates = kind === "job" ? migrations.get(name) : undefined;
    const own = (kind === "service" ? backups.get(name) : undefined)?.map(({ volume, claim, job }) => ({
      ...{ volume, claim, cronJob: job },
      isDatabase: dataVolumesOf(services[name] ?? {}).includes(volume),
    }));
    return { ...(migrates && { migrates }), ...(own && { backups: own }) };
  };
}

function replicasOf(name: string, config: Config): Record<string, number> {
  const others = autoscalersOfService(name, config);
  const counted = workloadsOf(config.services[name] as Config["services"][string]).flatMap(({ version, settings }) => {
    const workload = versionedName(name, version);
    const scale = settings.autoscale === undefined && !(workload in others) ? scaleOf(settings) : undefined;
    return scale === undefined ? [] : [[workload, scale.minReplicas] as const];
  });
  return Object.fromEntries(counted);
}

function outlineMember(member: Member, config: Config): OutlinedMember {
  const { name, kind } = member;
  const service = kind === "service" ? config.services[name] : undefined;
  const { sites, databases } = (service && config.exporters) ?? noExporters;
  const site = sites.find((each) => each.service === name);
  const database = databases.find((each) => each.service === name);
  const variables = Object.entries((kind === "job" ? config.jobs[name] : service)?.env ?? {});
  const hosts = variables.flatMap(([variable, value]) => (typeof value === "string" ? hostsIn(value, variable) : []));
  const isUnknown = ({ host, port }: (typeof hosts)[number]): boolean => {
    const { service: callee = "" } = serviceNamed(host) ?? {};
    if (Object.hasOwn(config.services, callee)) return service?.calls.includes(callee) !== true;
    return (port !== undefined || host.includes(".")) && !["localhost", "0.0.0.0", "127.0.0.1"].includes(host);
  };
  const route = service && publicRouteOf(name, config);
  const hasUnknown = hosts.some(isUnknown);
  return {
    ...member,
    isScheduled: kind === "job" && config.jobs[name]?.schedule !== undefined,
    hasUnknownAddress: kind === "service" && hasUnknown,
    warnings: hasUnknown ? uncalledServiceWarnings(config, [name]) : [],
    claims: Object.entries(service?.volumes ?? {}).map(
      ([volume, { claimName }]) => claimName ?? `${name}-${volume}|${volume}-${name}-[0-9]+`,
    ),
    ...(service && { replicas: replicasOf(name, config) }),
    ...(route && { route }),
    ...(site && {
      requests: site.requests.flatMap(({ check, url }) => (secretIn(url) === undefined ? { check, url } : [])),
    }),
    ...(database && { database: { engine: database.engine, port: database.target.port } }),
  };
}
