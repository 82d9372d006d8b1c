import * as pulumi from "@pulumi/pulumi";
import { type IngressPorts, platformParts } from "../../src/plan/catalog/index.ts";
import { defaultGraceSeconds, traefikResources } from "../../src/plan/ingress/index.ts";
import { softSpread } from "../../src/plan/objects/index.ts";
import type { ResourceSettings } from "../../src/plan/services/index.ts";
import { goMemoryLimit } from "../monitoring/go-memory-limit.ts";
import { quantities } from "./container-resources.ts";
import type { HostService, HostServiceArgs } from "./host-service.ts";
import { configMapVolume } from "./part-files.ts";
import { type PartPod, tmpVolume } from "./part-pods.ts";
import { firstUnprivilegedPort, restrictedPod } from "./restricted.ts";
import type { NamespaceProxy } from "./namespace-proxy.ts";

export interface IngressControllerArgs {
  /** Namespace of its pods. */
  readonly namespace: pulumi.Input<string>;
  /** Image of Traefik 3.7.6 or later: earlier ones send requests to a pod until it has ended. */
  readonly image: pulumi.Input<string>;
  /** Namespaces, by purpose, whose Ingresses and HTTPRoutes it serves, and whose Secrets it can therefore read. @default only its own */
  readonly served?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
  /**
   * An image with Node 24.2 or newer, for a sidecar. With it, Traefik also serves the Ingresses of each namespace that has the label
   * `quorum.dev/routes=true` and grants it access. @default it serves no other stack
   */
  readonly tenantProxyImage?: pulumi.Input<string> | undefined;
  /** Name of the IngressClass, and of the GatewayClass. A change replaces both. @default traefik */
  readonly className?: string | undefined;
  /** Number of its pods, unless it runs on each node. @default 2 */
  readonly replicas?: number;
  /** Ports of the load balancer, which are also Traefik's ports, and the load balancer's class and address. */
  readonly expose: IngressExposureArgs;
  /** Addresses of the nodes, to run on each of them at the ports of the host. @default replicas behind a load balancer */
  readonly hostAddresses?: readonly string[] | undefined;
  /** With `hostAddresses`: a Service takes the place of host ports, so that a new pod can start beside the old one. @default host ports */
  readonly hostService?: HostServiceArgs | undefined;
  /** Whether a new pod is only ready once it has read the Ingresses. @default it is ready after five seconds */
  readonly waitsForRoutes?: boolean | undefined;
  /** Whether it compresses text with gzip, except for streams of events. This implies `waitsForRoutes`. @default false */
  readonly compress?: boolean | undefined;
  /** CIDR ranges of the proxies whose `X-Forwarded-*` headers and PROXY protocol are accepted. @default none */
  readonly trustedProxies?: readonly string[] | undefined;
  /** Whether it serves the Gateway API too, whose CRDs (1.5 or later, standard channel) must then exist. @default false */
  readonly gatewayApi?: boolean;
  /** Seconds between SIGTERM and SIGKILL, 20 or more: open requests get 15 seconds less to finish. @default 45 */
  readonly gracePeriodSeconds?: number | undefined;
  /** Requests and limits. @default requests of 50m and 128 MiB; limits of 1 CPU, 1 GiB of memory, and 2 GiB for logs and /tmp */
  readonly resources?: ResourceSettings | undefined;
  /** Whether GOMEMLIMIT follows `resources`. Turn it off if a transformation changes the memory limit. @default true */
  readonly setsGoMemoryLimit?: boolean | undefined;
  /** PriorityClass of its pods, which must exist. @default the cluster's default one */
  readonly priorityClassName?: pulumi.Input<string> | undefined;
}

/** Access to the controller from outside the cluster. */
export interface IngressExposureArgs extends IngressPorts {
  /** Class of the load balancer, where the cluster has several. @default the cluster's own */
  readonly loadBalancerClass?: string | undefined;
  /** IPv4 address to request from the load balancer. @default assigned by the load balancer */
  readonly address?: string | undefined;
  /** Annotations of the Service, which configure the load balancer in many clouds. @default none */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

const { pods, port: adminPort } = platformParts.traefik;
export const selector = { app: pods.app };
/** After SIGTERM its readiness check fails, but it serves requests for this time: all nodes have removed the endpoint by then. */
const drainSeconds = 10;
/** From the end of the last request to the exit of the process. */
const exitSeconds = 5;
/** It responds to probes before it has read any route; earlier requests would get a 404. */
const readingSeconds = 5;

const configDirectory = "/etc/traefik-quorum";
const startupPath = "/routes-loaded";
/** Images, archives and streams of events are not among them. */
const compressedTypes = [
  ..."html css javascript plain csv markdown xml x-component".split(" ").map((name) => `text/${name}`),
  ..."javascript json ld+json manifest+json problem+json graphql-response+json xml xhtml+xml rss+xml atom+xml wasm"
    .split(" ")
    .map((name) => `application/${name}`),
  ...["image/svg+xml", "font/ttf", "font/otf"],
];
/**
 * Traefik's file of routers and middlewares.
 *
 * `compress` is there even if no entry point uses it: an old pod that restarts during an update would otherwise serve no route.
 *
 * The router is for the startup probe. Its middleware never acts, but refers to a service that the provider of Ingresses always creates. So the
 * router is invalid, and its path returns 404, until that provider's routes are in use.
 */
export const dynamicConfig = `http:
  routers:
    routes-loaded:
      entryPoints: [traefik]
      rule: Path("${startupPath}")
      middlewares: [routes-loaded]
      service: ping@internal
  middlewares:
    routes-loaded:
      errors: { status: ["599"], service: unavailable-service@kubernetesingressnginx }
    compress:
      compress: { encodings: [gzip], includedContentTypes: [${compressedTypes.join(", ")}] }
`;

/** Optional objects that the pod uses. */
interface PodObjects {
  readonly hosts?: HostService | undefined;
  readonly proxy?: NamespaceProxy | undefined;
  /** Name of the ConfigMap with `dynamicConfig`. */
  readonly config?: pulumi.Input<string> | undefined;
}

/** Label that a controller selects its GatewayClass by: every Traefik of a cluster has the same controller name. */
export const classLabel = "quorum.dev/ingress-namespace";

/** Controller name in the IngressClass, unique to this instance, so that no other Traefik of the cluster serves it. */
export function controllerOf(namespace: pulumi.Input<string>): pulumi.Output<string> {
  return pulumi.interpolate`quorum.dev/${namespace}`;
}

/** The pod of a Traefik that serves one IngressClass, and optionally one GatewayClass, in the given namespaces. */
export function traefikPod(
  args: IngressControllerArgs,
  service: pulumi.Output<string>,
  { hosts, proxy, config }: PodObjects = {},
): PartPod {
  const { httpPort, httpsPort } = args.expose;
  const lowest = Math.min(httpPort, httpsPort);
  const onHosts = args.hostAddresses !== undefined;
  const hasHostPorts = onHosts && hosts === undefined;
  const ping = { httpGet: { path: "/ping", port: "admin" } };
  const { cpuMillis, cpuLimitMillis, memoryMiB, memoryLimitMiB, ephemeralMiB } = traefikResources(args.resources);
  const initContainers = [proxy?.sidecar ?? [], hosts?.initContainer ?? []].flat();
  return {
    token: true,
    priorityClassName: args.priorityClassName,
    pod: {
      terminationGracePeriodSeconds: args.gracePeriodSeconds ?? defaultGraceSeconds,
      securityContext: {
        ...restrictedPod(),
        ...(lowest < firstUnprivilegedPort && {
          sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: String(lowest) }],
        }),
      },
      ...(!onHosts && { topologySpreadConstraints: softSpread(selector) }),
      ...(initContainers.length > 0 && { initContainers }),
    },
    // With proxy-buffering, a response waits in /tmp for a slow client.
    volumes: [
      tmpVolume(ephemeralMiB),
      ...(config === undefined ? [] : [configMapVolume("config", configDirectory, config)]),
    ],
    otherVolumes: [hosts?.volume ?? [], proxy?.volume ?? []].flat(),
    container: {
      name: pods.app,
      image: args.image,
      args: [
        ...traefikArgs(args, hosts?.name ?? service, proxy?.url),
        ...(config === undefined
          ? []
          : [`--providers.file.filename=${configDirectory}/config.yaml`, "--providers.file.watch=false"]),
      ],
      ...(args.setsGoMemoryLimit !== false && { env: [goMemoryLimit(memoryLimitMiB)] }),
      ports: [
        { name: "web", containerPort: httpPort, protocol: "TCP", ...(hasHostPorts && { hostPort: httpPort }) },
        { name: "websecure", containerPort: httpsPort, protocol: "TCP", ...(hasHostPorts && { hostPort: httpsPort }) },
        { name: "admin", containerPort: adminPort, protocol: "TCP" },
      ],
      ...(config !== undefined && {
        startupProbe: { httpGet: { path: startupPath, port: "admin" }, periodSeconds: 2, failureThreshold: 150 },
      }),
      readinessProbe: {
        ...ping,
        initialDelaySeconds: readingSeconds,
        periodSeconds: 2,
        failureThreshold: 2,
        // A busy node must not lose its only pod to a slow answer.
        ...(hosts && { timeoutSeconds: 5 }),
        // HTTPRoutes are read at the same time as Ingresses, but nothing shows when that has ended.
        ...(config !== undefined && args.gatewayApi === true && { successThreshold: 3 }),
      },
      // A restart ends every connection, and is no cure for a busy node.
      livenessProbe: {
        ...ping,
        initialDelaySeconds: readingSeconds,
        periodSeconds: 10,
        timeoutSeconds: 10,
        failureThreshold: 12,
      },
      resources: {
        requests: quantities({ cpuMillis, memoryMiB, ephemeralMiB: 16 }),
        limits: quantities({ cpuMillis: cpuLimitMillis, memoryMiB: memoryLimitMiB, ephemeralMiB }),
      },
    },
  };
}

function traefikArgs(
  {
    namespace,
    served,
    expose,
    hostAddresses,
    hostService,
    trustedProxies = [],
    gatewayApi,
    compress,
    gracePeriodSeconds = defaultGraceSeconds,
  }: IngressControllerArgs,
  service: pulumi.Output<string>,
  proxyUrl: string | undefined,
): pulumi.Input<string>[] {
  const entryPoint = (name: string, port: number) => [
    `--entryPoints.${name}.address=:${port}`,
    `--entryPoints.${name}.transport.lifeCycle.requestAcceptGraceTimeout=${drainSeconds}s`,
    `--entryPoints.${name}.transport.lifeCycle.graceTimeOut=${gracePeriodSeconds - drainSeconds - exitSeconds}s`,
    // The timeout would apply to a whole upload or stream.
    `--entryPoints.${name}.transport.respondingTimeouts.readTimeout=0s`,
    ...(compress === true ? [`--entryPoints.${name}.http.middlewares=compress@file`] : []),
    ...(trustedProxies.length === 0 ? [] : ["forwardedHeaders", "proxyProtocol"]).map(
      (source) => `--entryPoints.${name}.${source}.trustedIPs=${trustedProxies.join(",")}`,
    ),
  ];
  // Routes get the addresses of the Service, so that a new host restarts no pod, unless it has some that are not meant for DNS.
  const published = hostService?.addresses.join() === hostAddresses?.join() ? undefined : hostAddresses;
  const watched = pulumi.all([...Object.values(served ?? {}), namespace]);
  const ingress = "--providers.kubernetesIngressNGINX";
  const gateway = "--providers.kubernetesGateway";
  return [
    "--global.checkNewVersion=false",
    "--global.sendAnonymousUsage=false",
    "--log.format=json",
    "--accessLog=true",
    "--accessLog.format=json",
    `--entryPoints.traefik.address=:${adminPort}`,
    "--ping=true",
    "--metrics.prometheus=true",
    // Only routers count the requests for a service without ready pods.
    "--metrics.prometheus.addRoutersLabels=true",
    // With Traefik's own bounds, 0.3 and 1.2, a latency of 0.4 s would count as more than the second of ServiceSlow.
    "--metrics.prometheus.buckets=0.1,0.3,1,2.5,5",
    ...entryPoint("web", expose.httpPort),
    ...entryPoint("websecure", expose.httpsPort),
    `${ingress}=true`,
    `${ingress}.httpEntryPoint=web`,
    `${ingress}.httpsEntryPoint=websecure`,
    // For the page of `maintenance on`. Traefik interprets a few directives itself, none of which reads a file or runs code.
    `${ingress}.allowSnippetAnnotations=true`,
    // Services can be idle for any length of time: slow responses, and idle WebSockets. The timeout would also apply to an idle connection,
    // whose next request would then fail.
    `${ingress}.proxyReadTimeout=0`,
    `${ingress}.proxySendTimeout=0`,
    pulumi.interpolate`${ingress}.controllerClass=${controllerOf(namespace)}`,
    proxyUrl !== undefined
      ? `${ingress}.endpoint=${proxyUrl}`
      : pulumi.interpolate`${ingress}.watchNamespaceSelector=kubernetes.io/metadata.name in (${watched.apply((names) => names.join(", "))})`,
    published === undefined
      ? pulumi.interpolate`${ingress}.publishService=${namespace}/${service}`
      : `${ingress}.publishStatusAddress=${published.join(",")}`,
    // The pods of a failed host stay endpoints for a minute: a request goes to the next pod after this time, instead of 60 s.
    ...(hostAddresses === undefined ? [] : [`${ingress}.proxyConnectTimeout=3`]),
    ...(gatewayApi
      ? [
          `${gateway}=true`,
          pulumi.interpolate`${gateway}.namespaces=${watched.apply((names) => names.join(","))}`,
          pulumi.interpolate`${gateway}.labelSelector=${classLabel}=${namespace}`,
          ...(published?.slice(0, 1).map((address) => `${gateway}.statusAddress.ip=${address}`) ?? [
            pulumi.interpolate`${gateway}.statusAddress.service.namespace=${namespace}`,
            pulumi.interpolate`${gateway}.statusAddress.service.name=${service}`,
          ]),
        ]
      : []),
  ];
}
