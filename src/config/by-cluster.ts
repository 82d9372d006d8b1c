import type { z } from "zod";
import { type HostSettings, isNode } from "../plan/control-plane/layout/index.ts";
import { type ClusterRecord, cniDirectoriesOf, istiodOf } from "../plan/cluster/index.ts";
import { mapValues, valueAt } from "../plan/util/index.ts";
import { machinePlatform } from "../roots/platform.ts";
import type { NamespaceNames } from "./complete.ts";
import type { EditionDefaults } from "./schema/editions.ts";
import type { controlPlaneSchema } from "./schema/control-plane.ts";
import type { imagesSchema } from "./schema/images.ts";
import type { Raw } from "./values.ts";
import type { Ingress, Mesh } from "./schema/sections.ts";

type GivenControlPlane = z.infer<typeof controlPlaneSchema>;

/** A control plane with the defaults of the stack file's edition, and the recorded network of its cluster. */
export function completeControlPlane(
  given: GivenControlPlane,
  { enforcePolicies, kubeProxyCpuMillis, requestsMeasuredUse, hasFirewall, shutsDownGracefully }: EditionDefaults,
  cluster: ClusterRecord | undefined,
  hasMetallb = false,
) {
  const policyEnforcer = given.policyEnforcer ?? cluster?.policyEnforcer;
  if (given.mode === "kubeadm") {
    const { network } = given;
    const brings = enforcePolicies === "always" && network.plugin !== "none" ? true : undefined;
    const complete = {
      ...network,
      enforcePolicies: network.enforcePolicies ?? brings,
      ...(hasFirewall && !given.local && { firewall: network.firewall ?? true }),
    };
    return {
      ...given,
      policyEnforcer,
      network: complete,
      ...(kubeProxyCpuMillis !== undefined && { kubeProxyCpuMillis }),
      ...(shutsDownGracefully && !given.local && { shutsDownGracefully }),
      ...(requestsMeasuredUse && !given.local && { requestsMeasuredUse }),
      ...(hasMetallb && { hasMetallb }),
    };
  }
  const { ssh = { user: "root", port: 22 }, hosts, ...others } = given;
  return {
    ...others,
    // These hosts are another stack's, so no plan must take them for this one's.
    ...((hosts ?? given.ssh) && { login: { ssh, hosts: hosts ?? {} } }),
    policyEnforcer,
    // Only add to what a policy allows, so that allowed connections stay allowed.
    dnsCaches: [...new Set([...given.dnsCaches, ...(cluster?.dns.addresses ?? [])])],
    dnsPods: given.dnsPods ?? cluster?.dns.pods,
    dnsOnNode: cluster?.dns.onNode,
    apiPorts: given.apiPorts ?? cluster?.apiPorts,
  };
}

export type ControlPlaneConfig = ReturnType<typeof completeControlPlane>;

const usualPlatform = "linux/amd64";

/** Several platforms are in `platforms`, and the first of them is `platform`. */
interface Platforms {
  readonly platform: string;
  readonly platforms?: string[];
}

function asPlatforms([platform = usualPlatform, ...others]: Iterable<string>): Platforms {
  return { platform, ...(others.length > 0 && { platforms: [platform, ...others] }) };
}

/** The platforms of a build that names none. */
export function defaultPlatforms(
  controlPlane:
    | {
        readonly mode: string;
        readonly local?: boolean;
        readonly hosts?: Readonly<
          Record<string, { readonly role: HostSettings["role"]; readonly architecture?: string | undefined }>
        >;
      }
    | undefined,
  { buildsForAllNodes }: EditionDefaults,
  { nodePlatforms = [] }: Partial<ClusterRecord> = {},
): Platforms {
  if (controlPlane?.local === true) return { platform: machinePlatform };
  const nodes = Object.values(controlPlane?.hosts ?? {}).filter(({ role }) => isNode(role));
  if (nodes.some(({ architecture }) => architecture !== undefined))
    return asPlatforms(new Set(nodes.map(({ architecture = "amd64" }) => `linux/${architecture}`).sort()));
  return asPlatforms(buildsForAllNodes || !nodePlatforms.includes(usualPlatform) ? nodePlatforms : []);
}

export function completeBuilds(builds: z.infer<typeof imagesSchema>["builds"], defaults: Platforms) {
  return mapValues(builds, ({ platform, platforms = [], ...build }) => ({
    ...build,
    ...(platforms.length > 0 ? asPlatforms(new Set(platforms)) : platform === undefined ? defaults : { platform }),
  }));
}

/** Fills in the settings of the cluster's own ingress controller that the stack file omits. */
export function completeIngress(given: Ingress, cluster: ClusterRecord | undefined): Ingress {
  if (given.controller !== "existing" || cluster === undefined) return given;
  const { ingressClasses: classes, ingressOnHosts } = cluster;
  const [only, another] = classes?.names ?? [];
  const isClear = classes?.default === undefined && another === undefined;
  return {
    ...given,
    className: given.className ?? (isClear ? only : undefined),
    controllerNetwork: given.controllerNetwork ?? (ingressOnHosts === true ? "outside" : undefined),
  };
}

/**
 * Fills in the mesh settings and istiod's namespace from the record, if the stack file omits them.
 *
 * @param raw the stack file's sections
 */
export function withRecordedIstio(
  { mesh, namespaces }: { readonly mesh: Mesh; readonly namespaces: NamespaceNames },
  raw: Raw,
  cluster: ClusterRecord,
): { readonly mesh: Mesh; readonly namespaces: NamespaceNames } {
  const istiod = istiodOf(cluster, mesh);
  if (istiod === undefined) return { mesh, namespaces };
  const { revision, namespace = namespaces.mesh, trustDomain = mesh.trustDomain, proxyImages } = istiod;
  const isOpen = (...path: string[]) => valueAt(raw, path) === undefined;
  return {
    mesh: {
      ...mesh,
      revision,
      proxyImages: mesh.proxyImages ?? (proxyImages && [...proxyImages]),
      ...(isOpen("mesh", "trustDomain") && { trustDomain }),
    },
    namespaces: { ...namespaces, ...(isOpen("namespaces", "mesh") && { mesh: namespace }) },
  };
}

/** The host directories for Istio's CNI plugin. */
export function completeCni({ cni }: Mesh, local: boolean, cluster: ClusterRecord | undefined) {
  const recorded = cniDirectoriesOf(cluster?.platform);
  return {
    // Debian's package, which provides the local hosts' plugins, uses a different directory.
    binDir: cni.binDir ?? recorded.binDir ?? (local ? "/usr/lib/cni" : "/opt/cni/bin"),
    confDir: cni.confDir ?? recorded.confDir ?? "/etc/cni/net.d",
  };
}
