import { defaultsOf, editionSchema } from "./schema/editions.ts";
import { allDashboardProblems } from "../../components/monitoring/dashboards.ts";
import { ownSeverities, ruleProblems } from "../../components/monitoring/alert-rules.ts";
import { clusterProblems, sharesAddresses } from "../plan/cluster/index.ts";
import { connectionProblems } from "../plan/connections/index.ts";
import { balancerImageProblems } from "../plan/control-plane/balancer/index.ts";
import { etcdJobProblems } from "../plan/control-plane/etcd-jobs/index.ts";
import { controlPlaneProblems } from "../plan/control-plane/index.ts";
import { catalogRelease, type ImageCatalog, type ImageSources, zeroDigest } from "../plan/images/index.ts";
import { jobProblems } from "../plan/jobs/index.ts";
import { installationProblems } from "../plan/mesh/index.ts";
import { trafficConfigProblems } from "../plan/mesh/routes/index.ts";
import { logSizingProblems, prometheusProblems } from "../plan/monitoring/sizing/index.ts";
import { datasourceUid, monitoringProblems } from "../plan/monitoring/index.ts";
import { ownTargetProblems } from "../plan/monitoring/scrape/index.ts";
import type { HostIngress, PresentParts } from "../plan/catalog/index.ts";
import { patchProblems } from "../plan/objects/index.ts";
import {
  classlessClaims,
  namespaceProblems,
  platformProblems,
  policyEnforcerProblems,
  registryProblems,
  storageProblems,
} from "../plan/platform/index.ts";
import { podSecurityProblems, securityProblems } from "../plan/security/index.ts";
import { isMapping, oneProblem, type Problem, problemAt, suggestion } from "../plan/util/index.ts";
import {
  acmeProblems,
  hostPortProblems,
  ingressProblems,
  servicePortProblems,
  type SharedIngress,
  traefikResourceProblems,
} from "../plan/ingress/index.ts";
import { serviceProblems } from "../plan/features/index.ts";
import { podHosts, workloadProblems } from "../plan/services/index.ts";
import { databaseProblems } from "../plan/workloads/index.ts";
import type { ClusterRecordFile } from "./record-file.ts";
import { otherExposures } from "./exposures.ts";
import { loadBalancerConflicts } from "./load-balancer-charts.ts";
import { envAndMountProblems, podFieldProblems } from "./pod-fields.ts";
import type { Backup, Images, Monitoring, ParsedSections, StorageConfig } from "./schema/sections.ts";
import { givenKeys, namesIn, type Raw } from "./values.ts";
import type { ControlPlaneConfig } from "./by-cluster.ts";
import type { Job, NamespaceNames, Service } from "./complete.ts";
import { clusterRegistryProblems } from "./cluster-registry.ts";
import { keyProblems, tenantLoginProblems } from "./login-checks.ts";

/** The sections of a configuration, each valid by itself. */
export interface Sections extends Omit<
  ParsedSections,
  "extends" | "ephemeral" | "allowEmptyVolumes" | "edition" | "owner" | "policy" | Completed
> {
  /** Undefined without a record of the cluster. */
  readonly cluster: ClusterRecordFile | undefined;
  readonly services: Readonly<Record<string, Service>>;
  readonly jobs: Readonly<Record<string, Job>>;
  readonly namespaces: NamespaceNames;
  readonly ingress: ParsedSections["ingress"] & Pick<HostIngress, "surges"> & SharedIngress;
  readonly backup: (Backup & { readonly outbound: NonNullable<Backup["outbound"]> }) | undefined;
  /** As written; `monitoring` has the default of each component's `enabled`. */
  readonly requestedParts: Monitoring;
  readonly monitoring: PresentParts<Monitoring>;
  readonly controlPlane: ControlPlaneConfig;
  /** Names of Prometheus' scrape jobs. */
  readonly scrapeJobs: readonly string[];
}

type Completed = "services" | "jobs" | "namespaces" | "ingress" | "backup" | "monitoring" | "controlPlane";

/** Inputs of the checks in addition to the sections. */
export interface CheckContext {
  readonly raw: Raw;
  /** The valid sections, for checks that only need some of them. */
  readonly read: Partial<Sections>;
  readonly catalog: ImageCatalog;
  /** Whether placeholders for unset values are rejected. */
  readonly complete: boolean;
}

type Check = (all: Sections, context: CheckContext) => readonly Problem[];

/** The cross-section checks, in the order in which their problems are reported. */
const checks: readonly Check[] = [
  ({ images }, { catalog }) => imageProblems(images, catalog),
  missingRegistryProblems,
  clusterRegistryProblems,
  tenantLoginProblems,
  (sections, { complete }) => (complete ? placeholderDigestProblems(sections) : []),
  ({ namespaces }) => namespaceProblems(namespaces),
  ({ platform, namespaces, security, storage, requestedParts: monitoring, ingress, mesh, controlPlane }) =>
    platformProblems({ platform, namespaces, security, storage, monitoring, ingress, mesh, controlPlane }),
  (all) => securityProblems(all),
  ({ controlPlane }, { catalog }) => hostProblems(controlPlane, catalog),
  ({ controlPlane, storage }) =>
    controlPlane.mode === "kubeadm"
      ? etcdJobProblems(controlPlane, { localPath: storage.provisioner !== "existing" })
      : [],
  ({ controlPlane, images }) =>
    controlPlane.mode === "kubeadm" ? balancerImageProblems(controlPlane.balancer, images.unavailable) : [],
  ({ monitoring, platform, controlPlane, ingress, services }, { raw, complete }) =>
    monitoringProblems(monitoring, {
      platform,
      local: isLocal(controlPlane),
      complete,
      services: namesIn(raw["services"]),
      ownSeverities: ownSeverities(monitoring.prometheus.rules, monitoring.prometheus),
      ingress,
      hostnames: hostnamesOf(services),
    }),
  ({ monitoring, platform, namespaces, scrapeJobs: jobs }, { complete }) =>
    ownTargetProblems(monitoring.prometheus, { platform, complete, namespaces, jobs }),
  ({ monitoring: { grafana, dashboards } }) =>
    allDashboardProblems(
      grafana.dashboards,
      grafana.enabled || dashboards.enabled,
      grafana.datasources.map(datasourceUid),
    ),
  ({ monitoring: { prometheus } }, { raw }) =>
    ruleProblems(
      prometheus.rules,
      prometheus.enabled,
      prometheus,
      defaultsOf(editionSchema.safeParse(raw["edition"]).data).hasExporters,
    ),
  (all) => prometheusProblems(all),
  (all) => logSizingProblems(all),
  (all, { raw }) =>
    connectionProblems(all, {
      declared: namesIn(raw["services"]),
      external: namesIn(isMapping(raw["mesh"]) ? raw["mesh"]["external"] : undefined),
      additions: [
        ...Object.entries(all.manifests).map(([name, item]) => ({ ...item, name, key: `quorum:manifests.${name}` })),
        ...Object.entries(all.charts).map(([name, item]) => ({ ...item, name, key: `quorum:charts.${name}` })),
      ],
    }),
  (all, { raw }) => trafficConfigProblems(all, namesIn(raw["services"])),
  ({ mesh, ingress, services, monitoring, controlPlane, images }) =>
    installationProblems({ mesh, ingress, services, monitoring, local: isLocal(controlPlane), mirror: images.mirror }),
  ({ jobs, services }, context) =>
    jobProblems(jobs, givenKeys(context.raw["jobs"]), {
      images: imageSources(context),
      generated: context.read.security?.generatedSecrets,
      services,
      declared: namesIn(context.raw["services"]),
    }),
  (_, context) => podFieldProblems(context.raw, { images: imageSources(context), mesh: context.read.mesh }),
  ({ services }) => envAndMountProblems("services", services),
  ({ jobs }) => envAndMountProblems("jobs", jobs),
  ({ patches }) => patchProblems(patches),
  ({ registry }) => registryProblems({ registry }),
  (all) =>
    clusterProblems(all, provisionerOf(all.storage, all.controlPlane) === "local-path" ? [] : classlessClaims(all)),
  ({ services, manifests, charts, backup, storage, controlPlane }, { raw }) =>
    storageProblems(
      {
        services,
        backup,
        backedUpEntries: [...backedUp("manifests", manifests), ...backedUp("charts", charts)],
      },
      raw["backup"] !== undefined,
      provisionerOf(storage, controlPlane) === "local-path",
    ),
  (all) => databaseProblems(all),
  (all) => ingressProblems(all),
  ({ ingress }) => traefikResourceProblems(ingress),
  (all) => loadBalancerConflicts(all),
  (all) => hostPortProblems(all),
  (all) => servicePortProblems(all),
  (all) => acmeProblems(all),
  ({ services, ingress }) => podSecurityProblems("quorum:services", services, ingress.controller),
  ({ jobs }) => podSecurityProblems("quorum:jobs", jobs, "existing"),
  ({ services, security, storage, monitoring, controlPlane }) =>
    workloadProblems(services, {
      hosts: podHosts(controlPlane),
      local: isLocal(controlPlane),
      metrics: controlPlane.mode === "existing" ? undefined : monitoring.metricsServer.enabled,
      retain: storage.retain ?? !isLocal(controlPlane),
      generated: security.generatedSecrets,
    }),
  ({ services, cluster }, context) => {
    const { monitoring, ingress, registry, ui, mesh, controlPlane } = context.read;
    const local = controlPlane !== undefined && isLocal(controlPlane);
    const others = otherExposures({ monitoring, ingress, registry, ui, mesh, local });
    return serviceProblems(services, {
      images: imageSources(context),
      others,
      oneAddress: local,
      sharesAddresses: sharesAddresses(cluster),
    });
  },
];

/** Thrown if a check reads an invalid section, whose own problems are already reported. */
class WrongSection extends Error {}

/**
 * The problems of the sections taken together. A check that reads an invalid section is skipped.
 *
 * @param wrong names of the invalid sections
 */
export function crossSectionProblems(wrong: ReadonlySet<string>, context: CheckContext): Problem[] {
  const right = new Proxy(context.read, {
    get: (all, name) => {
      if (wrong.has(String(name))) throw new WrongSection();
      return Reflect.get(all, name) as unknown;
    },
  }) as Sections;
  return checks.flatMap((check) => {
    try {
      return check(right, context);
    } catch (error) {
      if (error instanceof WrongSection) return [];
      throw error;
    }
  });
}

export function isLocal(controlPlane: ControlPlaneConfig): boolean {
  return controlPlane.mode === "kubeadm" && controlPlane.local;
}

export function provisionerOf({ provisioner }: StorageConfig, { mode }: ControlPlaneConfig): "local-path" | "existing" {
  return provisioner ?? (mode === "kubeadm" ? "local-path" : "existing");
}

export function digestsOf(images: Images, controlPlane: ControlPlaneConfig): "required" | "allowed" {
  return images.digests ?? (isLocal(controlPlane) ? "allowed" : "required");
}

/** Keys of the manifests or charts whose volumes are backed up. */
function backedUp(section: string, entries: Readonly<Record<string, { readonly backup: boolean }>>): string[] {
  return Object.entries(entries).flatMap(([name, { backup }]) => (backup ? [`quorum:${section}.${name}`] : []));
}

/** The hostnames of services, by service. */
function hostnamesOf(services: Readonly<Record<string, Service>>): Record<string, string | readonly string[]> {
  return Object.fromEntries(
    Object.entries(services).flatMap(([name, { ingress }]) =>
      ingress === undefined ? [] : [[name, ingress.hostname]],
    ),
  );
}

/** The image sources, as far as they are known if some of their settings are invalid. */
function imageSources({ raw, catalog, read: { images, controlPlane } }: CheckContext): ImageSources {
  return {
    // From the raw value: a problem in one build must not make it look absent.
    builds: namesIn(isMapping(raw["images"]) ? raw["images"]["builds"] : undefined),
    catalog,
    registry: images?.registry ?? "",
    mirror: images?.mirror,
    trusted: images?.trusted,
    digests: images && controlPlane ? digestsOf(images, controlPlane) : "allowed",
  };
}

function imageProblems(images: Images, catalog: ImageCatalog): Problem[] {
  const names = Object.keys(catalog);
  const problems = images.unavailable.flatMap((name, index): Problem[] => {
    if (names.includes(name)) return [];
    return oneProblem(`quorum:images.unavailable.${index}`, {
      value: `"${name}"`,
      rule: "it must be a name of data/images.yaml",
      fix: suggestion(name, names, `set it to one of ${names.join(", ")}`),
    });
  });
  for (const [name, build] of Object.entries(images.builds)) {
    if (build.digest === undefined && images.unavailable.includes("node")) {
      problems.push(
        problemAt(`quorum:images.builds.${name}.digest`, {
          value: null,
          rule: "without the base image node, which is in images.unavailable, nothing can be built",
          fix: "set the digest of an image that was built elsewhere",
        }),
      );
    }
  }
  return problems;
}

/** Only a stack with images of its own needs a registry. */
function missingRegistryProblems(
  { images, controlPlane, monitoring }: Sections,
  { read: { security } }: CheckContext,
): Problem[] {
  const [user] = [
    ...Object.keys(images.builds).map((name) => `quorum:images.builds.${name}`),
    ...(monitoring.dashboards.enabled ? ["the image of quorum:monitoring.dashboards"] : []),
    ...(security?.signatures === undefined ? [] : ["quorum:security.signatures"]),
  ];
  if (images.registry !== "" || user === undefined) return [];
  const inCluster =
    controlPlane.mode === "kubeadm" && !controlPlane.local
      ? "; own hosts keep the images themselves if they have network.firewall and network.enforcePolicies, and the stack has no quorum:registry"
      : "";
  return oneProblem("quorum:images.registry", {
    value: null,
    rule: `${user} needs a registry that the nodes pull from`,
    fix: `set its host, optionally with a port or path, for example localhost:5000${inCluster}`,
  });
}

/** Builds and services whose image still has the placeholder of Pulumi.prod.yaml. */
export function placeholderDigestProblems({ images, services }: Pick<Sections, "images" | "services">): Problem[] {
  return [
    ...Object.entries(images.builds)
      .filter(([, { digest }]) => digest === zeroDigest)
      .map(([name]) =>
        problemAt(`quorum:images.builds.${name}.digest`, {
          value: "all zeros",
          rule: "it must be the digest of an image that was pushed",
          fix: "set it, or remove it to build the image",
        }),
      ),
    ...Object.entries(services)
      .filter(([, { image }]) => image?.endsWith(zeroDigest))
      .map(([name]) =>
        problemAt(`quorum:services.${name}.image`, {
          rule: "has a digest of all zeros, which is a placeholder",
          fix: "run `npx quorum pull` for this stack",
        }),
      ),
  ];
}

function hostProblems(controlPlane: ControlPlaneConfig, catalog: ImageCatalog): Problem[] {
  if (controlPlane.mode === "existing") return [];
  const { ssh, kubernetesVersion, local } = controlPlane;
  const problems = [
    ...controlPlaneProblems(controlPlane),
    ...policyEnforcerProblems(controlPlane),
    ...keyProblems(ssh, "host steps need a key"),
  ];
  if (controlPlane.install === true && local)
    problems.push(
      problemAt("quorum:controlPlane.install", {
        value: "true",
        rule: "local hosts have their programs already",
        fix: "remove it",
      }),
    );
  for (const key of ["binaries", "securityUpdates"] as const)
    if (controlPlane[key] !== undefined && controlPlane.install !== true)
      problems.push(
        problemAt(`quorum:controlPlane.${key}`, {
          value: JSON.stringify(controlPlane[key]),
          rule: "only install uses it",
          fix: "set install to true, or remove it",
        }),
      );
  const shipped = catalogRelease(catalog);
  if (local && kubernetesVersion !== shipped) {
    problems.push(
      problemAt("quorum:controlPlane.kubernetesVersion", {
        value: `"${kubernetesVersion}"`,
        rule: `local hosts have ${shipped ?? "none"}`,
        fix: "set it to that",
      }),
    );
  }
  return problems;
}
