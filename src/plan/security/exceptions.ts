import { etcdJobNames } from "../control-plane/etcd-jobs/index.ts";
import { appNamespaceRoles, isAppNamespaceRole, type NamespaceRole, type Peer } from "../calls/index.ts";
import {
  addressPublisher,
  bindsHostPorts,
  blackboxExporter,
  callsByName,
  cniAgent,
  egressGateway,
  type ExceptedRule,
  type Exporters,
  hasHostService,
  type HostIngress,
  istiod,
  partsWith,
  platformParts,
  rows,
} from "../catalog/index.ts";
import { certManagerChart } from "../enums/index.ts";
import { type PortOpener, servicesOnHosts } from "../ingress/index.ts";
import { lessRestricted, lessRestrictedNamespaceRoles } from "./namespaces.ts";
import { policyEnforcer } from "../platform/index.ts";

/** The reason why an object of a component is exempt from a rule. */
interface Reason {
  readonly rule: ExceptedRule;
  readonly kind: string;
  readonly reason: string;
}

/** An exception for one of the platform's own objects, named as in a finding, with `*` as a wildcard. */
export interface OwnException {
  readonly rule: ExceptedRule;
  readonly object: string;
  readonly reason: string;
}

/** Settings of a stack that determine the names of its own objects, and which data must persist. */
export interface ExceptionInputs {
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  /** Whether its cluster runs on local hosts. */
  readonly local: boolean;
  /** Whether the stack knows the addresses of its nodes, as it does if it creates them. */
  readonly nodesKnown: boolean;
  readonly ingress?: HostIngress & { readonly acme?: object | undefined };
  readonly services?: Readonly<Record<string, PortOpener>>;
  /** Whether its Traefik has an `auth-url` outside the cluster. @default false */
  readonly asksOutside?: boolean;
  /** ServiceEntries through which dumps in a mesh reach their repository. */
  readonly backupEntries?: readonly string[];
  readonly exporters?: Exporters | undefined;
  readonly storage: { readonly className?: string | undefined };
}

type Placed = Reason & { readonly place?: NamespaceRole; readonly name: string };

const nodeReason = "only root can read on the node";
const rootOfHost = { rule: "restricted-security", kind: "CronJob", place: "agents" } as const;
const volumeUsage = { kind: "DaemonSet", name: "local-path-storage/volume-usage" } as const;
const asIstio = "it is from Istio's charts";
const ephemeralNote = "data of local hosts is temporary, as their volumes are directories on this machine";

/** Exceptions of components that are not part of the monitoring, whose table has its own. */
const others: readonly Placed[] = [
  { ...rootOfHost, name: etcdJobNames.backup, reason: `it reads the hosts' /etc/kubernetes, which ${nodeReason}` },
  { ...rootOfHost, name: etcdJobNames.maintenance, reason: `it reads etcd's client certificate, which ${nodeReason}` },
  { ...rootOfHost, name: etcdJobNames.drill, reason: `it reads archives, which ${nodeReason}` },
  ...[etcdJobNames.backup, etcdJobNames.drill].map((name) => {
    return {
      ...callsByName("quorum:controlPlane.etcd.backup.store.s3.outbound"),
      place: "agents" as const,
      name: `part-${name}`,
    };
  }),
  ...Object.values(appNamespaceRoles).flatMap((place) =>
    ["part-backup-*", "part-drill-*"].map((name) => ({ ...callsByName("quorum:backup.outbound"), place, name })),
  ),
  { ...callsByName("quorum:monitoring.signIn.outbound"), place: "monitoring", name: "part-*-sign-in" },
  { ...callsByName("quorum:mesh.external.<host>.subnets"), place: "mesh", name: `part-${egressGateway.app}` },
  {
    rule: "default-deny",
    kind: "Namespace",
    name: "local-path-storage",
    reason:
      "only the provisioner runs there, which only connects to the API server, and its helper pods, which have no connections",
  },
  { ...volumeUsage, rule: "restricted-security", reason: `it measures volumes of any user, which ${nodeReason}` },
  { ...volumeUsage, rule: "probes", reason: "it only writes a file, and gets no requests" },
  {
    rule: "restricted-security",
    kind: "DaemonSet",
    name: `kube-system/${policyEnforcer}`,
    reason: "it enforces NetworkPolicies, so it needs the hosts' network and permission to change it",
  },
  {
    rule: "restricted-security",
    kind: "DaemonSet",
    place: "meshAgents",
    name: cniAgent.app,
    reason: "it installs Istio's plugin on the hosts, so that no pod needs permissions to redirect its traffic",
  },
  { rule: "probes", kind: "DaemonSet", place: "meshAgents", name: cniAgent.app, reason: asIstio },
  { rule: "probes", kind: "Deployment", place: "mesh", name: istiod.app, reason: asIstio },
  { rule: "probes", kind: "Deployment", place: "mesh", name: egressGateway.app, reason: asIstio },
  ...(["pinned-images", "trusted-registries"] as const).map((rule) => ({
    rule,
    kind: "Deployment",
    place: "mesh" as const,
    name: egressGateway.app,
    reason: "istiod replaces the image auto with the mesh's proxy, which admission checks",
  })),
  { rule: "no-wildcard-access", kind: "ClusterRole", name: "istio*-clusterrole-*", reason: asIstio },
  {
    rule: "no-wildcard-access",
    kind: "ClusterRole",
    name: `quorum-${platformParts.kiali.pods.app}`,
    reason: "it can read all kinds of the mesh's API groups, but not change them",
  },
];

const onHostPorts: Placed = {
  rule: "restricted-security",
  kind: "DaemonSet",
  place: "ingress",
  name: platformParts.traefik.pods.app,
  reason: "Traefik listens at ports of the hosts (quorum:ingress.expose.hostPorts)",
};

const ofAddressPublisher = ({ place, app }: Peer): Placed => ({
  rule: "probes",
  kind: "Deployment",
  place,
  name: app,
  reason: "it only writes the status of a Service, and gets no requests",
});

const certManager = `${certManagerChart.namespace}/${certManagerChart.name}`;
const ofCertManager: readonly Placed[] = [
  { rule: "probes", kind: "Deployment", name: `${certManager}*`, reason: "it is from cert-manager's chart" },
  {
    rule: "closed-egress",
    kind: "NetworkPolicy",
    name: certManager,
    reason: "it connects to the ACME server and to each hostname, whose addresses can change",
  },
];

const publicChecks: Placed = {
  rule: "closed-egress",
  kind: "NetworkPolicy",
  place: blackboxExporter.pods.place,
  name: `part-${blackboxExporter.pods.app}`,
  reason: "it requests the public URLs of services, whose addresses can change",
};

const signInChecks: Placed = {
  rule: "closed-egress",
  kind: "NetworkPolicy",
  place: platformParts.traefik.pods.place,
  name: `part-${platformParts.traefik.pods.app}`,
  reason: "it asks the server of an auth-url, whose addresses can change",
};

const unknownNodes: Placed = {
  rule: "closed-egress",
  kind: "NetworkPolicy",
  name: "*/part-*",
  reason: "it connects to the API server or to nodes, whose addresses are unknown in an existing cluster",
};

/**
 * Policy exceptions for the platform's own objects, each with its component's reason; no stack file has to list them.
 */
export function ownExceptions({
  namespaces,
  local,
  nodesKnown,
  storage,
  ingress,
  services = {},
  exporters,
  asksOutside = false,
  backupEntries = [],
}: ExceptionInputs): OwnException[] {
  const ofParts = partsWith("exceptions").flatMap((part): Placed[] => {
    const { pods, exceptions = [] } = rows[part];
    if (pods === undefined) return [];
    return exceptions.map((exception) => {
      return {
        ...exception,
        place: pods.place,
        name: exception.kind === "NetworkPolicy" ? `part-${pods.app}` : pods.app,
      };
    });
  });
  const namespace = (name: string, reason: string): Placed => {
    return { rule: "restricted-security", kind: "Namespace", name, reason };
  };
  const all = [
    ...Object.entries(lessRestricted).map(([name, { reason }]) => namespace(name, reason)),
    ...(Object.keys(lessRestrictedNamespaceRoles) as NamespaceRole[])
      .filter((namespaceRole) => !isAppNamespaceRole(namespaceRole))
      .map((namespaceRole) =>
        namespace(namespaces[namespaceRole], lessRestrictedNamespaceRoles[namespaceRole]?.reason ?? ""),
      ),
    ...ofParts,
    ...others,
    ...backupEntries.map((name): Placed => ({
      ...callsByName("quorum:backup.outbound"),
      kind: "ServiceEntry",
      place: "apps",
      name,
    })),
    ...(ingress?.acme === undefined ? [] : ofCertManager),
    ...(hasHostService(ingress) ? [ofAddressPublisher(addressPublisher)] : []),
    ...servicesOnHosts(services).map(({ publisher }) => ofAddressPublisher(publisher)),
    ...(bindsHostPorts(ingress) ? [namespace(namespaces.ingress, onHostPorts.reason), onHostPorts] : []),
    ...(exporters?.sites.length ? [publicChecks] : []),
    ...(asksOutside ? [signInChecks] : []),
    ...(nodesKnown ? [] : [unknownNodes]),
    ...(local
      ? ([
          {
            rule: "protected-data",
            kind: "StorageClass",
            name: storage.className ?? "local-path",
            reason: ephemeralNote,
          },
          { rule: "protected-data", kind: "StatefulSet", place: "monitoring", name: "*", reason: ephemeralNote },
          { rule: "protected-data", kind: "StatefulSet", place: "registry", name: "*", reason: ephemeralNote },
        ] as const)
      : []),
  ];
  return all.map(({ rule, kind, place, name, reason }: Placed) => {
    return { rule, object: `${kind} ${place === undefined ? "" : `${namespaces[place]}/`}${name}`, reason };
  });
}
