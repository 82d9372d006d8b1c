import { agentResources } from "../security/index.ts";
import { defaultGraceSeconds } from "../ingress/index.ts";
import { type ClusterDomainParts, serviceHost } from "../calls/index.ts";
import { softSpread } from "../objects/index.ts";
import { planResources } from "../services/index.ts";
import { connectRetries } from "./routes/index.ts";
import {
  cniAgent,
  egressGateway,
  gatewaySelector,
  ingressGateway,
  meshPorts,
  proxyAnnotations,
} from "../catalog/index.ts";
import { keptProxySeries } from "./proxy-series.ts";

/** Settings that determine the values of Istio's charts. */
export interface IstioSettings {
  /** Whose Envoy the proxies run: Istio's own, or the Envoy project's, which has none of Istio's filters. */
  readonly build: "official" | "stock";
  /** First part of every identity in the mesh, as in spiffe://<trustDomain>/ns/…. */
  readonly trustDomain: string;
  /** Number of istiod's pods, and the resource requests of each. */
  readonly istiod: { readonly replicas: number; readonly cpuMillis: number; readonly memoryMiB: number };
  /** Resource requests and limits of each sidecar. */
  readonly proxy: ProxyResources;
  /** Host directories of the CNI plugins and of their configuration. */
  readonly cni: { readonly binDir: string; readonly confDir: string };
  /** Platform profile of the charts istiod and cni, such as openshift. @default none */
  readonly platform?: string | undefined;
}

interface ProxyResources {
  readonly cpuMillis: number;
  readonly cpuLimitMillis: number;
  readonly memoryMiB: number;
  readonly memoryLimitMiB: number;
}

/** References of Istio's images. */
export interface IstioImages {
  readonly istiod: string;
  readonly proxy: string;
  readonly cni: string;
}

/** Destination of the proxies' spans: a collector's OTLP receiver, without TLS. */
export interface TraceSink extends ClusterDomainParts {
  readonly port: number;
}

type Requests = Pick<ProxyResources, "cpuMillis" | "memoryMiB">;
type Values = Readonly<Record<string, unknown>>;

/** Names of the mesh's providers in Telemetry objects. */
export const providers = { traces: "otlp", accessLog: "access-log" } as const;

/** User of the proxies and of istiod, in their images. */
const userId = 1337;
const seccomp = { seccompProfile: { type: "RuntimeDefault" } } as const;

/**
 * One log line for each request, as plain text that can be searched by field. The path is logged without its query,
 * which may contain secrets.
 */
const accessLogFields = {
  time: "%START_TIME%",
  method: "%REQ(:METHOD)%",
  host: "%REQ(:AUTHORITY)%",
  path: "%PATH(NQ)%",
  protocol: "%PROTOCOL%",
  status: "%RESPONSE_CODE%",
  flags: "%RESPONSE_FLAGS%",
  reason: "%RESPONSE_CODE_DETAILS%",
  millis: "%DURATION%",
  upstream: "%UPSTREAM_HOST%",
  cluster: "%UPSTREAM_CLUSTER%",
  peer: "%DOWNSTREAM_PEER_URI_SAN%",
  request_id: "%REQ(X-REQUEST-ID)%",
  traceparent: "%REQ(TRACEPARENT)%",
} as const;

/** Values of the chart `base`: Istio's CRDs, and their validation. */
export function baseValues(rootNamespace: string): Values {
  return { global: { istioNamespace: rootNamespace }, defaultRevision: "default" };
}

/**
 * Values of the chart `istiod`.
 *
 * @param priorityClassName of istiod itself; undefined: none
 */
export function istiodValues(
  settings: IstioSettings,
  images: IstioImages,
  where: {
    readonly rootNamespace: string;
    readonly traces?: TraceSink | undefined;
    readonly priorityClassName?: string | undefined;
    /** Whether istiod creates a Deployment for each Gateway. @default true */
    readonly gatewayDeployments?: boolean | undefined;
  },
): Values {
  const { build, istiod, platform, proxy, trustDomain } = settings;
  const official = build === "official";
  return {
    image: images.istiod,
    autoscaleEnabled: false,
    replicaCount: istiod.replicas,
    // A new pod is ready before an old one stops: proxies that lose their istiod connect to another.
    rollingMaxSurge: 1,
    rollingMaxUnavailable: 0,
    ...seccomp,
    resources: podResources(istiod),
    topologySpreadConstraints: softSpread({ app: "istiod" }),
    env: {
      PILOT_ENABLE_WORKLOAD_ENTRY_AUTOREGISTRATION: "false",
      // By default Istio waits for Kubernetes 1.33, and until then no pod of a Job completes.
      ENABLE_NATIVE_SIDECARS: "true",
      // The chart then also omits its ClusterRole, with which istiod could run pods as any ServiceAccount of the
      // cluster.
      ...(where.gatewayDeployments === false && { PILOT_ENABLE_GATEWAY_API_DEPLOYMENT_CONTROLLER: "false" }),
      // Stock Envoy does not have these filters, and rejects a configuration with them.
      ...(!official && { PILOT_ENABLE_ALPN_FILTER: "false", PILOT_ENABLE_METADATA_EXCHANGE: "false" }),
    },
    telemetry: { enabled: official },
    cni: { enabled: true },
    pdb: { minAvailable: 1 },
    global: {
      istioNamespace: where.rootNamespace,
      ...(platform !== undefined && { platform }),
      imagePullPolicy: "IfNotPresent",
      logAsJson: true,
      priorityClassName: where.priorityClassName ?? "",
      proxy: { image: images.proxy, resources: proxyResources(proxy), ...seccomp },
      proxy_init: { image: images.proxy },
    },
    meshConfig: {
      trustDomain,
      // Requests to undeclared hosts are rejected, instead of passing through.
      outboundTrafficPolicy: { mode: "REGISTRY_ONLY" },
      defaultHttpRetryPolicy: connectRetries,
      // Prometheus scrapes the application itself, through its proxy: merged metrics would be served in plain text.
      enablePrometheusMerge: false,
      defaultConfig: { proxyStatsMatcher: keptProxySeries },
      extensionProviders: [
        {
          name: providers.accessLog,
          envoyFileAccessLog: { path: "/dev/stdout", logFormat: { labels: accessLogFields } },
        },
        ...(where.traces === undefined
          ? []
          : [
              {
                name: providers.traces,
                opentelemetry: { service: serviceHost(where.traces), port: where.traces.port },
              },
            ]),
      ],
    },
  };
}

/** Values of the chart `cni`. */
export function cniValues({ cni, platform }: IstioSettings, images: IstioImages, rootNamespace: string): Values {
  const { cpuMillis, memoryMiB } = agentResources;
  return {
    image: images.cni,
    pullPolicy: "IfNotPresent",
    cniBinDir: cni.binDir,
    cniConfDir: cni.confDir,
    podLabels: { app: cniAgent.app },
    useAppArmorAnnotation: false,
    excludeNamespaces: ["kube-system", rootNamespace],
    ...seccomp,
    resources: {
      requests: { cpu: `${cpuMillis}m`, memory: `${memoryMiB}Mi` },
      limits: { cpu: "1", memory: `${memoryMiB}Mi` },
    },
    global: { logAsJson: true, ...(platform !== undefined && { platform }) },
  };
}

/** Access to the ingress gateway from outside the cluster. */
export interface GatewayExposure {
  /** HTTP port, 1 to 65535. */
  readonly httpPort: number;
  /** HTTPS port, 1 to 65535. */
  readonly httpsPort: number;
  /** Class of the load balancer, where the cluster has several. @default the cluster's own */
  readonly loadBalancerClass?: string | undefined;
  /** IPv4 address to request from the load balancer. @default assigned by the load balancer */
  readonly address?: string | undefined;
  /** Annotations of the Service, which configure the load balancer in many clouds. @default none */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

interface GatewayOptions {
  readonly replicas: number;
  readonly priorityClassName?: string | undefined;
  /** Seconds from SIGTERM until a pod is killed, even with requests in flight. @default 45 */
  readonly gracePeriodSeconds?: number | undefined;
}

/** Values of the chart `gateway` for the ingress gateway. */
export function ingressGatewayValues(gateway: Requests, expose: GatewayExposure, options: GatewayOptions): Values {
  return {
    ...gatewayPods(ingressGateway.app, gateway, options),
    labels: { app: ingressGateway.app, ...gatewaySelector(ingressGateway) },
    service: {
      type: "LoadBalancer",
      // A load balancer outside the cluster may get its address only after the stack is up: nothing waits for it.
      annotations: { "pulumi.com/skipAwait": "true", ...expose.annotations },
      ports: [port("http2", expose.httpPort), port("https", expose.httpsPort)],
      ...(expose.loadBalancerClass !== undefined && { loadBalancerClass: expose.loadBalancerClass }),
      ...(expose.address !== undefined && { loadBalancerIP: expose.address }),
    },
  };
}

/**
 * Values of the chart `gateway` for the egress gateway. It has no certificates of its own, so it cannot read Secrets.
 */
export function egressGatewayValues(gateway: Requests, options: GatewayOptions): Values {
  return {
    ...gatewayPods(egressGateway.app, gateway, options),
    labels: { app: egressGateway.app, ...gatewaySelector(egressGateway) },
    rbac: { enabled: false },
    service: {
      type: "ClusterIP",
      // The port names tell proxies the protocol: all requests arrive over HTTP/2.
      ports: [port("http2-requests", meshPorts.egressRequests), port("tls-streams", meshPorts.egressStreams)],
    },
  };
}

const port = (name: string, number: number) => ({ name, port: number, targetPort: number, protocol: "TCP" });

/** Requests with the default limits of a service. */
const podResources = ({ cpuMillis, memoryMiB }: Requests) => proxyResources(planResources({ cpuMillis, memoryMiB }));

/** Common settings of all gateway pods. */
function gatewayPods(
  name: string,
  requests: Requests,
  { replicas, priorityClassName, gracePeriodSeconds = defaultGraceSeconds }: GatewayOptions,
): Values {
  return {
    terminationGracePeriodSeconds: gracePeriodSeconds,
    // On shutdown, the agent would stop the proxy after 5 seconds, even with requests in flight; this makes it wait for
    // the last connection.
    env: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true", MINIMUM_DRAIN_DURATION: "10s" },
    podAnnotations: proxyAnnotations(gracePeriodSeconds),
    name,
    replicaCount: replicas,
    autoscaling: { enabled: false },
    strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    podDisruptionBudget: { minAvailable: 1 },
    imagePullPolicy: "IfNotPresent",
    resources: podResources(requests),
    securityContext: {
      ...seccomp,
      runAsNonRoot: true,
      runAsUser: userId,
      runAsGroup: userId,
      // Ports below 1024, for an unprivileged process.
      sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "0" }],
    },
    topologySpreadConstraints: softSpread({ app: name }),
    ...(priorityClassName !== undefined && { priorityClassName }),
  };
}

function proxyResources({ cpuMillis, cpuLimitMillis, memoryMiB, memoryLimitMiB }: ProxyResources): Values {
  return {
    requests: { cpu: `${cpuMillis}m`, memory: `${memoryMiB}Mi` },
    limits: { cpu: `${cpuLimitMillis}m`, memory: `${memoryLimitMiB}Mi` },
  };
}
