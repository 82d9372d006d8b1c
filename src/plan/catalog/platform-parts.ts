import { part, type Peer } from "../calls/index.ts";

/** Ports of the controller, the same in its pods as outside: a Gateway's listeners and redirects refer to them. */
export interface IngressPorts {
  /** HTTP port, 1 to 65535. */
  readonly httpPort: number;
  /** HTTPS port, 1 to 65535. */
  readonly httpsPort: number;
}

/** Settings of `quorum:ingress` that determine how connections to the hosts reach Traefik. */
export interface HostIngress {
  readonly expose?: { readonly hostPorts?: boolean | undefined } | undefined;
  /** The edition's `surgesIngress`. @default false */
  readonly surges?: boolean | undefined;
}

/** Whether Traefik's pods have `hostPort`, which only Pod Security `privileged` allows. */
export const bindsHostPorts = ({ expose, surges }: HostIngress = {}): boolean =>
  expose?.hostPorts === true && surges !== true;

/** Whether Traefik gets the hosts' ports through a Service instead. */
export const hasHostService = ({ expose, surges }: HostIngress = {}): boolean =>
  expose?.hostPorts === true && surges === true;

/** The pod that writes the hosts' addresses into that Service, which has the same name. */
export const addressPublisher = part("ingress", "traefik-hosts");

/** The CPU request and the memory limit of such a pod. */
export const addressPublisherResources = { cpuMillis: 10, memoryMiB: 256 } as const;

/** The `loadBalancerClass` of a Service at the hosts' addresses. Other load balancers ignore a class that is not theirs. */
export const hostServiceClass = "quorum.dev/hosts";

/** Settings of a stack that determine which of these components it has, and which of their ports are exposed. */
export interface PlatformInputs {
  readonly ingress: {
    readonly controller: "traefik" | "istio" | "existing";
    readonly expose?: (IngressPorts & HostIngress["expose"]) | undefined;
    readonly surges?: boolean | undefined;
    readonly servesTenants?: boolean | undefined;
  };
  readonly ui?: { readonly headlamp: { readonly enabled: boolean; readonly expose?: object | undefined } } | undefined;
  readonly mesh?:
    | {
        readonly mode: "install" | "existing" | "off";
        readonly kiali?: { readonly enabled: boolean; readonly expose?: object | undefined } | undefined;
      }
    | undefined;
  readonly registry?: { readonly kind: "distribution" | "harbor" } | undefined;
}

export interface PlatformRow {
  /** Names of its images in data/images.yaml. */
  readonly images: readonly string[];
  /** Its pods, as NetworkPolicies select them. */
  readonly pods: Peer;
  /** Container port of its UI, its API, or its health check and metrics. */
  readonly port: number;
  /** The configuration key that enables it. */
  readonly key: string;
  readonly enabledWhen: (stack: PlatformInputs) => boolean;
  /** Container ports that are available from outside the cluster, and the configuration key that exposes them. @default none */
  readonly exposed?: (stack: PlatformInputs) => { readonly ports: readonly number[]; readonly key: string };
  /** Whether it connects to the API server. */
  readonly asksApiServer?: true;
  /** Whether Prometheus scrapes it at `port`. */
  readonly scraped?: true;
}

const headlampPort = 4466;
const kialiPort = 20_001;
const registryPort = 5000;
const whereExposed = (settings: { readonly expose?: object | undefined } | undefined, port: number) =>
  settings?.expose === undefined ? [] : [port];

/**
 * Platform components with user or client access that are not part of the monitoring, one row each. Images, ports,
 * connections and scrape jobs are generated from it; other connections of a component are in src/plan/connections/.
 */
export const platformParts = {
  traefik: {
    images: ["traefik"],
    pods: part("ingress", "traefik"),
    /** Port of its health check and metrics; it serves traffic on the ports of `quorum:ingress.expose`. */
    port: 9000,
    key: "quorum:ingress.controller",
    enabledWhen: ({ ingress }) => ingress.controller === "traefik",
    exposed: ({ ingress: { expose } }) => {
      return { ports: expose === undefined ? [] : [expose.httpPort, expose.httpsPort], key: "quorum:ingress.expose" };
    },
    asksApiServer: true,
    scraped: true,
  },
  /** Headlamp forwards the user's own token, so its users need their own permissions. */
  headlamp: {
    images: ["headlamp"],
    pods: part("ui", "headlamp"),
    port: headlampPort,
    key: "quorum:ui.headlamp",
    enabledWhen: ({ ui }) => ui?.headlamp.enabled === true,
    exposed: ({ ui }) => ({ ports: whereExposed(ui?.headlamp, headlampPort), key: "quorum:ui.headlamp.expose" }),
    asksApiServer: true,
  },
  kiali: {
    images: ["kiali"],
    pods: part("monitoring", "kiali"),
    port: kialiPort,
    key: "quorum:mesh.kiali",
    enabledWhen: ({ mesh }) => mesh?.mode === "install" && mesh.kiali?.enabled === true,
    exposed: ({ mesh }) => ({ ports: whereExposed(mesh?.kiali, kialiPort), key: "quorum:mesh.kiali.expose" }),
    asksApiServer: true,
  },
  /** Clients of its port must authenticate with a user name and a password. */
  registry: {
    // node sets up its directories.
    images: ["registry", "node"],
    pods: part("registry", "registry"),
    port: registryPort,
    key: "quorum:registry",
    enabledWhen: ({ registry }) => registry?.kind === "distribution",
    exposed: () => ({ ports: [registryPort], key: "quorum:registry" }),
  },
} as const satisfies Readonly<Record<string, PlatformRow>>;

/**
 * The `healthCheckNodePort` of Traefik's Service on own hosts, at which kube-proxy listens on every node. It is fixed, so that a firewall can
 * close it. Kubernetes assigns the node ports below 30086 only when all others are taken.
 */
export const ingressHealthPort = 30_056;
