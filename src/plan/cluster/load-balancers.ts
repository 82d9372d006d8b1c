import { type ManifestSources, objectsOf } from "../calls/index.ts";
import { type ExposedPart, exposedParts } from "../catalog/index.ts";
import type { ClusterRecord } from "./record.ts";

interface Annotated {
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

/** A service or a component that can have a load balancer. */
interface Exposed {
  readonly enabled?: boolean | undefined;
  readonly expose?: (Annotated & { readonly port?: number | undefined }) | undefined;
}

/** The sections of a stack that create Services of type LoadBalancer. */
export interface LoadBalancerSources {
  readonly services: Readonly<Record<string, Exposed>>;
  readonly ingress: {
    readonly controller: string;
    readonly expose?: Annotated & {
      readonly httpPort: number;
      readonly httpsPort: number;
      readonly hostPorts?: boolean | undefined;
    };
  };
  readonly monitoring?: Readonly<Partial<Record<ExposedPart, Exposed>>>;
  readonly ui?: { readonly headlamp: Exposed };
  readonly mesh?: { readonly kiali?: Exposed };
  readonly registry?: (Annotated & { readonly port: number }) | undefined;
  readonly additions?: ManifestSources | undefined;
}

/** A Service of type LoadBalancer. */
interface LoadBalancer extends Annotated {
  /** The key that has its annotations, or its name in a manifest. */
  readonly name: string;
  readonly ports: readonly number[];
}

const ingressKey = "quorum:ingress.expose";

/** The load balancers that keys of the stack file create. */
export function loadBalancersOf(stack: LoadBalancerSources): LoadBalancer[] {
  const { services, ingress, monitoring, ui, mesh, registry } = stack;
  const exposed: (readonly [string, Exposed | undefined])[] = [
    ...Object.entries(services).map(([name, service]) => [`services.${name}`, service] as const),
    ...exposedParts.map((name) => [`monitoring.${name}`, monitoring?.[name]] as const),
    ["ui.headlamp", ui?.headlamp],
    ["mesh.kiali", mesh?.kiali],
  ];
  const own = ingress.controller === "existing" || ingress.expose?.hostPorts === true ? undefined : ingress.expose;
  return [
    ...(own ? [{ name: ingressKey, ports: [own.httpPort, own.httpsPort], annotations: own.annotations }] : []),
    ...exposed.flatMap(([key, { enabled = true, expose } = {}]) =>
      enabled && expose
        ? [{ name: `quorum:${key}.expose`, ports: [expose.port ?? 0], annotations: expose.annotations }]
        : [],
    ),
    ...(registry ? [{ name: "quorum:registry", ports: [registry.port], annotations: registry.annotations }] : []),
  ];
}

/** The load balancers of the stack's manifests and charts. */
function addedLoadBalancers(additions: ManifestSources = {}): LoadBalancer[] {
  return Object.values(additions).flatMap((source) =>
    objectsOf(source).flatMap(({ kind, metadata, spec }) => {
      const { type, ports = [] } = (spec ?? {}) as { type?: string; ports?: readonly { port: number }[] };
      if (kind !== "Service" || type !== "LoadBalancer") return [];
      const name = `Service ${metadata.name} of ${source.key}`;
      return [{ name, ports: ports.map(({ port }) => port), annotations: metadata.annotations }];
    }),
  );
}

/** Whether a cluster's load balancers all listen on the same addresses: those of its nodes, or this machine's. */
export function sharesAddresses(cluster: ClusterRecord | undefined): boolean {
  return ["k3s", "k3d", "docker-desktop"].includes(cluster?.platform ?? "") && !cluster?.apis.includes("metallb.io");
}

/** Warnings about the load balancers that do not simply get a public address. */
export function loadBalancerWarnings(cluster: ClusterRecord, stack: LoadBalancerSources): string[] {
  const warnings = (balancers: readonly LoadBalancer[], where: (name: string) => string) =>
    balancers.flatMap((balancer) => {
      const note = balancerNote(cluster, balancer, where(balancer.name));
      return note === undefined ? [] : [`${balancer.name}: ${note}`];
    });
  return [
    ...warnings(loadBalancersOf(stack), (key) => `in ${key}.annotations`),
    ...warnings(addedLoadBalancers(stack.additions), () => "on that Service"),
  ];
}

const schemeAnnotation = "service.beta.kubernetes.io/aws-load-balancer-scheme";
/** The older way to ask AWS for an internal load balancer. */
const internalAnnotation = "service.beta.kubernetes.io/aws-load-balancer-internal";
const locationAnnotation = /^load-balancer\.hetzner\.cloud\/(location|network-zone)$/;
/** Ports of the ingress controller that ships with k3s. */
const traefikPorts = [80, 443];

/** @param where the place of its annotations, as a phrase */
function balancerNote(
  { platform, apis, ingressClasses }: ClusterRecord,
  { name, ports, annotations = {} }: LoadBalancer,
  where: string,
): string | undefined {
  const keys = Object.keys(annotations);
  const hasScheme = keys.includes(schemeAnnotation) || keys.includes(internalAnnotation);
  if ((platform === "eks-auto" || apis.includes("elbv2.k8s.aws")) && !hasScheme)
    return `the load balancer is internal; for a public one, set the annotation ${schemeAnnotation}: internet-facing ${where}`;
  if (apis.includes("metallb.io")) return undefined;
  if (platform === "hetzner" && !keys.some((key) => locationAnnotation.test(key)))
    return `without a location there is no load balancer; set the annotation load-balancer.hetzner.cloud/location ${where}`;
  if (platform === "kind")
    return "it has no address until Cloud Provider KIND runs; use kubectl port-forward, or start it";
  if (platform === "minikube") return "it has no address until `minikube tunnel` runs";
  if (platform === "microk8s") return "it has no address without MetalLB; run `microk8s enable metallb`";
  const hasTraefik = (platform === "k3s" || platform === "k3d") && ingressClasses?.names.includes("traefik") === true;
  const taken = hasTraefik ? ports.find((port) => traefikPorts.includes(port)) : undefined;
  if (taken === undefined) return undefined;
  const fix = name === ingressKey ? "set quorum:ingress.controller to existing" : "use ingress";
  return `Traefik has port ${taken} of every node, so it stays without an address; ${fix}, or another port`;
}
