import { list, type Problem, problemAt } from "../util/index.ts";
import type { PlatformName } from "../enums/index.ts";
import type { ServiceKeys, Slice, StackKeys } from "../../config/schema/slice.ts";
import { type LoadBalancerSources, loadBalancerWarnings } from "./load-balancers.ts";
import { ciliumWarnings, type MeshInputs, meshProblems } from "./recorded-mesh.ts";
import { platformAt } from "./docker-desktop.ts";
import type { ClusterRecord } from "./record.ts";

/** Service settings that depend on cluster features. */
interface ClusterService extends Slice<ServiceKeys, "autoscale?.{}"> {
  readonly expose?:
    | { readonly port?: number | undefined; readonly annotations?: Readonly<Record<string, string>> | undefined }
    | undefined;
  readonly ingress?: { readonly api?: string | undefined } | undefined;
}

/** Stack settings that depend on features of an existing cluster. */
export interface ClusterRequirements extends Slice<
  StackKeys,
  "platform" | "storage.className?" | "monitoring.metricsServer.enabled"
> {
  readonly cluster?: ClusterRecord | undefined;
  readonly controlPlane?: {
    readonly mode: string;
    readonly context?: string | undefined;
    readonly network?: { readonly plugin: string };
  };
  readonly services: Readonly<Record<string, ClusterService>>;
  readonly ingress: { readonly controller: string; readonly className?: string | undefined };
  readonly mesh: MeshInputs;
}

const gatewayApi = "gateway.networking.k8s.io";

/** The claims of a service or a component that name no StorageClass. */
export interface ClasslessClaims {
  readonly owner: string;
  /** As `namespace/name`. */
  readonly claims: readonly string[];
}

/**
 * Settings that cannot work in the recorded cluster.
 *
 * @param classless none if the stack installs a StorageClass
 */
export function clusterProblems(
  { cluster, services, storage, ingress, mesh }: ClusterRequirements,
  classless: readonly ClasslessClaims[],
): Problem[] {
  if (cluster === undefined) return [];
  const { apis } = cluster;
  const problems = storage.className === undefined ? claimProblems(cluster, classless) : [];
  if (ingress.controller === "existing" && !apis.includes(gatewayApi))
    for (const [name, service] of Object.entries(services))
      if (service.ingress?.api === "HTTPRoute")
        problems.push(
          problemAt(`quorum:services.${name}.ingress.api`, {
            value: '"HTTPRoute"',
            rule: "the cluster does not have the Gateway API",
            fix: "install it and run npx quorum inspect, or set it to Ingress",
          }),
        );
  return [...problems, ...meshProblems(cluster, mesh)];
}

/** A claim that is bound needs no class any more, and cannot get another one. */
function claimProblems(
  { storageClasses: classes, boundClaims = [] }: ClusterRecord,
  classless: readonly ClasslessClaims[],
): Problem[] {
  if (classes === undefined || classes.default !== undefined) return [];
  const isBound = (claim: string) => boundClaims.includes(claim);
  const waiting = classless.filter(({ claims }) => !claims.every(isBound)).map(({ owner }) => owner);
  if (waiting.length === 0) return [];
  const choices = list(classes.names, "or");
  const fix =
    classes.names.length === 0
      ? "it has no other either: install a CSI driver with a class, then run npx quorum inspect"
      : classless.some(({ claims }) => claims.some(isBound))
        ? `other volumes already have a class, which cannot change: set className of the new ones to ${choices}, or make one the cluster's default and run npx quorum inspect`
        : `set it to ${choices}`;
  const details = {
    value: null,
    rule: `the cluster has no default StorageClass for the volumes of ${list(waiting)}`,
    fix,
  };
  return [problemAt("quorum:storage.className", details)];
}

/** Settings that probably do not work as intended in the recorded cluster. */
export function clusterWarnings(needs: ClusterRequirements & LoadBalancerSources): string[] {
  const { cluster, platform, services, ingress, monitoring } = needs;
  if (cluster === undefined) return [];
  const { policyEnforcer, ingressClasses: classes, metricsServer } = cluster;
  const withIngress = Object.keys(services).filter(
    (name) => services[name]?.ingress?.api !== "HTTPRoute" && services[name]?.ingress,
  );
  const scaled = Object.keys(services).filter((name) => services[name]?.autoscale !== undefined);
  // The record leaves out what the stack installs. With one of quorum's network plugins, the stack file decides on the enforcer.
  const hasOwnPlugin = (needs.controlPlane?.network?.plugin ?? "none") !== "none";
  return [
    ...(policyEnforcer === "none" && !hasOwnPlugin ? [unenforced(cluster.platform)] : []),
    ...(cluster.rbac === false ? [withoutRbac] : []),
    ...ciliumWarnings(cluster, needs.mesh),
    ...loadBalancerWarnings({ ...cluster, platform: platformAt(needs.controlPlane?.context, cluster.platform) }, needs),
    ...(withIngress.length > 0 && ingress.controller === "existing" && ingress.className === undefined && classes
      ? ingressNote(cluster, withIngress)
      : []),
    ...(scaled.length > 0 && metricsServer === false && !monitoring.metricsServer.enabled
      ? [
          `quorum:services.${scaled[0] ?? ""}.autoscale has no effect, as nothing in the cluster measures CPU and memory; ${
            platform === "shared"
              ? "ask its owner for metrics-server"
              : "set quorum:monitoring.metricsServer.enabled to true"
          }`,
        ]
      : []),
  ];
}

const withoutRbac =
  "roles have no effect in this cluster, so every pod with a token can do everything; run `microk8s enable rbac`, then npx quorum inspect";

/** How to enable policy enforcement on platforms where it is off by default. */
const enforcement: Partial<Record<PlatformName, string>> = {
  eks: "enable network policies in the add-on vpc-cni",
  "eks-auto": "set enable-network-policy-controller in the ConfigMap kube-system/amazon-vpc-cni",
  minikube: "start minikube with --cni=calico",
};

function unenforced(platform: PlatformName | undefined): string {
  const fix = (platform && enforcement[platform]) ?? "install a network plugin that does, such as Cilium or Calico";
  return `nothing in the cluster enforces NetworkPolicies, so every pod can connect to every other one; ${fix}, then run npx quorum inspect`;
}

function ingressNote(
  { platform, apis, ingressClasses: classes }: ClusterRecord,
  services: readonly string[],
): string[] {
  // Its controller serves an Ingress without a class.
  if (classes?.default !== undefined || platform === "gke" || platform === "gke-autopilot") return [];
  const key = `quorum:services.${services[0] ?? ""}.ingress`;
  if (classes !== undefined && classes.names.length > 0)
    return [
      `${key}: the cluster has no default IngressClass; set quorum:ingress.className to ${list(classes.names, "or")}`,
    ];
  const fix =
    platform === "eks-auto"
      ? "create one for the controller eks.amazonaws.com/alb"
      : "install an ingress controller, or set quorum:ingress.controller to traefik";
  const routes = apis.includes(gatewayApi) ? `; or set ${key}.api to HTTPRoute, for a Gateway of the cluster` : "";
  return [`${key} has no effect, as the cluster has no IngressClass; ${fix}, then run npx quorum inspect${routes}`];
}
