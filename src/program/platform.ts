import * as pulumi from "@pulumi/pulumi";
import {
  backedUpSecrets,
  generatorOf,
  harborChart,
  installsPolicyEnforcer,
  offerOf,
  planGeneratedSecrets,
  planOffer,
  policyEnforcer,
  scratchClassOf,
  secretCopies,
  usedParts,
} from "../plan/platform/index.ts";
import { stackBackups, workloadEntries } from "../plan/workloads/index.ts";
import { limitsCriticalPods } from "../plan/cluster/index.ts";
import { challengeNamespaceRoles, planNetworkPolicies, tenantRoutesPolicy } from "../plan/connections/index.ts";
import {
  type AppNamespaceRole,
  type Call,
  emptyGraph,
  type NamespaceRole,
  namespaceRoleOf,
} from "../plan/calls/index.ts";
import { partPriorityClass, partsWithIngress, platformParts } from "../plan/catalog/index.ts";
import { planSecurity } from "../plan/security/index.ts";
import {
  hairpinConnections,
  hostPortAddresses,
  hostServiceAddresses,
  routedNamespaceRoles,
  routesLabel,
  routesOf,
} from "../plan/ingress/index.ts";
import { ClusterUi } from "../../components/platform/cluster-ui.ts";
import { CriticalPods } from "../../components/platform/critical-pods.ts";
import { GeneratedSecrets } from "../../components/platform/generated-secrets.ts";
import { Harbor } from "../../components/platform/harbor.ts";
import { certManagerChart } from "../plan/enums/index.ts";
import { DnsCertificates } from "../../components/platform/dns-certificates.ts";
import { grantRoutes, IngressController } from "../../components/platform/ingress-controller.ts";
import { LocalPath } from "../../components/platform/local-path.ts";
import { NetworkPolicies } from "../../components/platform/network-policies.ts";
import { PolicyEnforcer } from "../../components/platform/policy-enforcer.ts";
import { PullSecret } from "../../components/platform/pull-secrets.ts";
import { Registry } from "../../components/platform/registry.ts";
import { SecretCopies } from "../../components/platform/secret-copies.ts";
import { SecurityBaseline } from "../../components/platform/security-baseline.ts";
import { toolPath } from "../local/tools.ts";
import type { StackContext } from "./context.ts";
import { savedChart } from "./saved-charts.ts";
import { hasLowPriority } from "./low-priority.ts";
import { Tenant } from "../../components/platform/tenant.ts";
import { type ChartObject, setsField } from "../plan/objects/index.ts";

/** The foundation of applications and monitoring. */
export interface Platform {
  /** Name of a namespace, as an output that waits for its policies, so that its users are created after them. */
  readonly nameOf: (namespaceRole: NamespaceRole) => pulumi.Output<string>;
  /** Like `nameOf`, but also waits until the stack's mesh, if any, can inject proxies there. */
  readonly inMesh: (namespaceRole: NamespaceRole) => pulumi.Output<string>;
  /** Like `nameOf`, but also waits for the namespace's generated secrets. */
  readonly withSecrets: (namespaceRole: NamespaceRole) => pulumi.Output<string>;
  readonly policies: NetworkPolicies;
  /** Namespaces that manifests and charts create, by name, each as an output that waits for it. @default none */
  readonly added?: Readonly<Record<string, pulumi.Output<string>>>;
  /** Objects of manifests and charts that serve a call. @default none */
  readonly servers?: (call: Call, only?: (object: ChartObject) => boolean) => readonly pulumi.Resource[];
  /** StorageClass of volumes; undefined: the cluster's default class. */
  readonly storageClassName: pulumi.Input<string> | undefined;
}

/** Namespaces, access, policies, generated secrets and storage. */
export function createPlatform(context: StackContext): Platform {
  const { stack, config, provider, images } = context;
  // A prepared namespace has its limits, roles and policies already.
  const connections = { ...context.connections, ...(config.prepared === true && { ...emptyGraph, places: [] }) };
  const enforced = installsPolicyEnforcer(config.controlPlane);
  const { controller, servesTenants, offered } = config.ingress;
  const routed = routedNamespaceRoles(offered, connections.connections);
  const security = planSecurity(
    config,
    connections.places,
    images.repository,
    challengeNamespaceRoles(config).length > 0,
  );
  const namespaces = new SecurityBaseline(
    "security",
    {
      stack,
      owner: config.owner,
      ...security,
      namespaces: security.namespaces.map((item) =>
        routed.includes(item.place) ? { ...item, labels: { ...item.labels, [routesLabel]: "true" } } : item,
      ),
      hasLowPriority: hasLowPriority(config),
      offer: planOffer(config, stack),
      pull: config.images.pull,
      otherPulls: {
        ...((config.monitoring.metricsServer.enabled || enforced) && { system: "kube-system" }),
        ...(config.prepared === true && { apps: config.namespaces.apps }),
      },
    },
    { provider },
  );
  const allowed = [...connections.connections, ...hairpinConnections(config, connections.connections)];
  const policies = new NetworkPolicies(
    "network-policies",
    {
      policies: [
        ...planNetworkPolicies({ ...connections, connections: allowed }, config.namespaces),
        ...(controller === "traefik" && servesTenants === true ? [tenantRoutesPolicy] : []),
      ],
      namespaces: Object.fromEntries(
        connections.places.map((namespaceRole) => [namespaceRole, namespaces.nameOf(namespaceRole)]),
      ),
    },
    { provider },
  );
  if (enforced) new PolicyEnforcer("policy-enforcer", { image: images.thirdParty(policyEnforcer) }, { provider });
  const nameOf = (namespaceRole: NamespaceRole) =>
    config.prepared === true ? pulumi.output(config.namespaces[namespaceRole]) : policies.nameOf(namespaceRole);
  const tenant =
    offerOf(config) && new Tenant("tenant", { namespace: nameOf("apps"), uses: usedParts(config) }, { provider });
  if (tenant !== undefined && offered !== undefined)
    for (const place of routed) grantRoutes(`routes-${place}`, nameOf(place), offered.namespace, { parent: tenant });
  const generated = new Map<NamespaceRole, pulumi.Output<string>>();
  const jobOf = (namespaceRole: NamespaceRole) => {
    // The stacks of such a template have no second namespace.
    if (config.prepared !== undefined) return undefined;
    const job = generatorOf(namespaceRole);
    return job.place === namespaceRole ? undefined : { namespace: nameOf(job.place), name: job.name };
  };
  for (const { place, secrets } of planGeneratedSecrets(config.security.generatedSecrets)) {
    const args = {
      namespace: nameOf(place),
      job: jobOf(place),
      secrets,
      image: images.thirdParty("node"),
      stack,
    };
    generated.set(place, new GeneratedSecrets(`generated-secrets-${place}`, args, { provider }).namespace);
  }
  const copies = { ...secretCopies(workloadEntries(config)), ...copiesForBackups(config) };
  const appSecrets = generated.get("apps");
  if (appSecrets !== undefined && Object.keys(copies).length > 0) {
    const desired = Object.entries(copies) as [AppNamespaceRole, string[]][];
    const args = {
      from: appSecrets,
      job: jobOf("apps"),
      copies: Object.fromEntries(
        desired.map(([namespaceRole, secrets]) => [namespaceRole, { namespace: nameOf(namespaceRole), secrets }]),
      ),
      image: images.thirdParty("node"),
    };
    const { done } = new SecretCopies("secret-copies", args, { provider });
    for (const [namespaceRole] of desired)
      generated.set(
        namespaceRole,
        pulumi.all([nameOf(namespaceRole), done]).apply(([name]) => name),
      );
  }
  const storage = createStorage(context);
  if (limitsCriticalPods(config.cluster?.platform)) {
    const onNodes = connections.places.filter(
      (namespaceRole) => namespaceRole === "agents" || namespaceRole === "meshAgents",
    );
    const critical = {
      ...Object.fromEntries(onNodes.map((namespaceRole) => [namespaceRole, nameOf(namespaceRole)])),
      ...(storage && { "local-path": storage.namespace }),
    };
    new CriticalPods("critical-pods", { namespaces: critical }, { provider });
  }
  return {
    nameOf,
    inMesh: nameOf,
    withSecrets: (namespaceRole) => generated.get(namespaceRole) ?? nameOf(namespaceRole),
    policies,
    storageClassName: storage?.className ?? config.storage.className,
  };
}

/** A backup saves all Secrets of the services, and its pod can only read those of its own namespace. */
function copiesForBackups(config: StackContext["config"]): Partial<Record<AppNamespaceRole, string[]>> {
  const names = backedUpSecrets(config.security.generatedSecrets).map(({ name }) => name);
  const elsewhere = stackBackups(config).filter(({ place, namespace }) => place !== "apps" && namespace === undefined);
  return Object.fromEntries(elsewhere.map(({ place }) => [place, names]));
}

function createStorage({ config, provider, images }: StackContext): LocalPath | undefined {
  if (config.storage.provisioner !== "local-path") return undefined;
  const localPath = new LocalPath(
    "local-path",
    {
      ...config.storage,
      scratchClassName: scratchClassOf(config),
      image: images.thirdParty("local-path-provisioner"),
      helperImage: images.thirdParty("busybox"),
      measuresVolumes: config.monitoring.nodeExporter.enabled,
    },
    { provider },
  );
  if (Object.keys(config.images.pull).length > 0) {
    const args = { namespace: localPath.namespace, credentials: config.images.pull };
    new PullSecret("local-path-pull", args, { provider });
  }
  return localPath;
}

/** Additional namespaces that have services with an ingress. */
function namespaceRolesWithIngress(services: StackContext["config"]["services"]): AppNamespaceRole[] {
  const namespaceRoles = Object.values(services).flatMap((service) =>
    service.ingress === undefined ? [] : [namespaceRoleOf(service)],
  );
  return [...new Set(namespaceRoles)].filter((namespaceRole) => namespaceRole !== "apps").sort();
}

/** The stack's ingress controller; undefined if the cluster's existing one is used. */
export function createIngressController(
  { config, provider, images }: StackContext,
  { nameOf }: Platform,
): IngressController | undefined {
  const { ingress, services, monitoring } = config;
  if (ingress.controller !== "traefik") return undefined;
  const addresses = hostServiceAddresses(config);
  const kind = ingress.expose.hostPorts === true ? "DaemonSet" : "Deployment";
  const workload = { kind, name: platformParts.traefik.pods.app, namespace: config.namespaces.ingress };
  return new IngressController(
    "ingress-controller",
    {
      ...ingress,
      namespace: nameOf("ingress"),
      served: {
        apps: nameOf("apps"),
        ...Object.fromEntries(
          namespaceRolesWithIngress(services).map((namespaceRole) => [namespaceRole, nameOf(namespaceRole)]),
        ),
        ...(partsWithIngress(monitoring).length > 0 && { monitoring: nameOf("monitoring") }),
      },
      image: images.thirdParty("traefik"),
      hostAddresses: hostPortAddresses(config),
      hostService: addresses && { addresses, image: images.thirdParty("node") },
      tenantProxyImage: ingress.servesTenants === true ? images.thirdParty("node") : undefined,
      resources: config.traefik?.resources,
      // Below a patched limit, GOMEMLIMIT would make Traefik collect garbage all the time.
      setsGoMemoryLimit: !setsField(config.patches, workload, ["memory"]),
      waitsForRoutes: ingress.surges,
      gatewayApi: routesOf(services).length > 0,
      priorityClassName: partPriorityClass(config.platform),
    },
    { provider },
  );
}

/** Creates what `quorum:ingress.acme.dns` needs besides its solver. */
export function createDnsCertificates(
  { config: { ingress }, provider }: StackContext,
  { added = {}, nameOf }: Platform,
  controller: IngressController | undefined,
): void {
  if (ingress.acme?.dns === undefined) return;
  const { dns, issuer } = ingress.acme;
  const tokenNamespace = added[certManagerChart.namespace] ?? certManagerChart.namespace;
  const args = { ...dns, issuer, tokenNamespace, namespace: nameOf("ingress"), className: controller?.className };
  new DnsCertificates("acme-dns", args, { provider });
}

/** Creates the stack's own registry, if configured. */
export async function createRegistry({ config, provider, images }: StackContext, platform: Platform): Promise<void> {
  const { registry, storage } = config;
  if (registry?.kind === "distribution") {
    new Registry(
      "registry",
      {
        ...registry,
        namespace: platform.nameOf("registry"),
        image: images.thirdParty("registry"),
        nodeImage: images.thirdParty("node"),
        storageClassName: platform.storageClassName,
        retainVolume: storage.retain,
        priorityClassName: partPriorityClass(config.platform),
      },
      { provider },
    );
  }
  if (registry?.kind === "harbor") {
    const source = registry.chart ?? harborChart.repository;
    const { chart, repository } = await savedChart(
      /^https?:\/\//.test(source)
        ? { chart: harborChart.name, version: harborChart.version, repository: source }
        : { chart: source },
    );
    new Harbor(
      "harbor",
      {
        ...config.images,
        ...registry,
        chart: repository ?? chart,
        helm: await toolPath("helm"),
        namespace: config.namespaces.registry,
        storageClassName: storage.className,
        retain: storage.retain,
        metrics: config.monitoring.prometheus.enabled,
        after: [platform.policies],
      },
      { provider },
    );
  }
}

/** Creates the cluster's web UI, if enabled. */
export function createUi({ config, provider, images, connections }: StackContext, { nameOf }: Platform): void {
  if (!config.ui.headlamp.enabled) return;
  const own = Object.fromEntries(connections.places.map((namespaceRole) => [namespaceRole, nameOf(namespaceRole)]));
  new ClusterUi(
    "cluster-ui",
    {
      ...config.ui.headlamp,
      namespace: nameOf("ui"),
      image: images.thirdParty("headlamp"),
      only: config.platform === "shared" ? own : undefined,
    },
    { provider },
  );
}
