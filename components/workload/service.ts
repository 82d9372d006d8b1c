import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { openedBy } from "../../src/plan/monitoring/index.ts";
import {
  servesHttp,
  appProtocolOf,
  hasOutsideService,
  type NamedPort,
  peerPortsOf,
  podSelector,
  portsOf,
  serviceDefaults,
  servicePortOf,
  versionedName,
  workloadNames,
} from "../../src/plan/services/index.ts";
import { exposure, type ExposureArgs } from "../platform/exposure.ts";
import type { WorkloadArgs, WorkloadExposureArgs } from "./args.ts";

type ServiceArgs = k8s.core.v1.ServiceArgs;
type ServicePort = k8s.types.input.core.v1.ServicePort;

/** The Service of a workload. */
export function serviceArgs(serviceName: string, args: WorkloadArgs): ServiceArgs {
  const expose = hasOutsideService(args) ? undefined : args.expose;
  const { annotations, ...spec } = opened(args, expose);
  const { headless = false, selectedVersion } = args;
  return {
    metadata: {
      ...(annotations && { annotations }),
      name: serviceName,
      namespace: args.namespace,
      labels: {
        app: serviceName,
        ...serviceDefaults(args).labels,
        ...(selectedVersion === undefined && scraped(args)),
      },
    },
    spec: {
      ...spec,
      ...(headless && { clusterIP: "None" }),
      ...affinity(args),
      selector: podSelector(serviceName, selectedVersion),
      ports: withExposed([...servicePorts(args), ...(headless ? peerPorts(args) : [])], expose),
    },
  };
}

/**
 * The address of that Service's main port. It does not wait for the Service, which waits for ready pods: two workloads could not
 * start if each needed the other. It has no cluster domain, which differs between clusters.
 */
export function serviceUrl(serviceName: string, args: WorkloadArgs): pulumi.Output<string> {
  const [main] = portsOf(args);
  const scheme = main?.protocol === "UDP" ? "udp" : args.protocol === "tcp" ? "tcp" : "http";
  // The name of a headless Service resolves to the pods, so nothing translates its port.
  const port = args.headless === true ? main?.port : servicePortOf(args);
  const suffix = scheme === "http" && port === 80 ? "" : `:${port}`;
  return pulumi.interpolate`${scheme}://${serviceName}.${args.namespace}.svc${suffix}`;
}

/** The label by which Prometheus finds a Service. */
function scraped(args: WorkloadArgs): Record<string, string> {
  const isScraped = args.scrape ?? (serviceDefaults(args).scrape && servesHttp(args.protocol));
  return isScraped ? { apptype: args.type ?? "business" } : {};
}

/** The Service for clients outside the cluster: only the exposed ports, as a load balancer opens every port of its Service. */
export function outsideServiceArgs(serviceName: string, args: WorkloadArgs, expose: WorkloadExposureArgs): ServiceArgs {
  const { annotations, ...spec } = opened(args, expose);
  return {
    metadata: {
      ...(annotations && { annotations }),
      name: workloadNames(serviceName).outside,
      namespace: args.namespace,
      labels: { app: serviceName },
    },
    spec: {
      ...spec,
      ...affinity(args),
      selector: podSelector(serviceName, args.selectedVersion),
      ports: withExposed(servicePorts(args, expose.port).slice(0, 1), expose),
    },
  };
}

/** Adds the ports of `expose.ports` that a Service does not have yet. */
function withExposed(ports: ServicePort[], expose: WorkloadExposureArgs | undefined): ServicePort[] {
  const has = (port: number, protocol: string) =>
    ports.some((item) => item.port === port && item.protocol === protocol);
  const missing = (expose?.ports ?? []).filter(({ port, protocol }) => !has(port, protocol));
  return [
    ...ports,
    ...missing.map(({ port, targetPort, protocol }) => ({
      name: `outside-${protocol === "UDP" ? "udp-" : ""}${port}`,
      port,
      targetPort,
      protocol,
    })),
  ];
}

/** Settings for access from outside the cluster, and the address for the stack's home page. */
function opened({ protocol }: WorkloadArgs, expose: ExposureArgs | undefined): ReturnType<typeof exposure> {
  if (expose === undefined) return exposure(expose);
  const annotations = { [openedBy]: `${protocol === "tcp" ? "tcp" : "http"}:${expose.port}`, ...expose.annotations };
  return exposure({ ...expose, annotations });
}

export function affinity({ affinitySeconds }: Pick<WorkloadArgs, "affinitySeconds">): Pick<
  k8s.types.input.core.v1.ServiceSpec,
  "sessionAffinityConfig"
> & {
  sessionAffinity?: "ClientIP";
} {
  if (affinitySeconds === undefined) return {};
  return { sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: affinitySeconds } } };
}

/** The Service of one version, for routes. It is scraped instead of the main Service if that does not select all pods. */
export function versionServiceArgs(serviceName: string, version: string, args: WorkloadArgs): ServiceArgs {
  const selector = podSelector(serviceName, version);
  const forPrometheus = args.selectedVersion === undefined ? {} : { ...serviceDefaults(args).labels, ...scraped(args) };
  const ports = withExposed(servicePorts(args), hasOutsideService(args) ? undefined : args.expose);
  return {
    metadata: {
      name: versionedName(serviceName, version),
      namespace: args.namespace,
      labels: { ...selector, ...forPrometheus },
    },
    spec: { type: "ClusterIP", selector, ports },
  };
}

/** The main port can have a different number in the Service; all others keep theirs. */
function servicePorts(args: WorkloadArgs, port?: number): ServicePort[] {
  const [main, ...others] = portsOf(args);
  if (main === undefined) return [];
  const { protocol } = args;
  return [
    {
      name: main.name,
      protocol: main.protocol,
      ...(protocol !== undefined &&
        protocol !== "udp" && {
          appProtocol: appProtocolOf(protocol, args.besideProxy === true && args.throughGateway !== true),
        }),
      port: port ?? servicePortOf(args),
      targetPort: main.name,
    },
    ...others.map(samePort),
  ];
}

const samePort = (port: NamedPort): ServicePort => ({ ...port, targetPort: port.name });
/** Ports between replicas, which the container does not list. */
const peerPorts = (args: WorkloadArgs) =>
  peerPortsOf(args).map((port): ServicePort => ({ ...port, targetPort: port.port }));

/**
 * A headless Service with a DNS name for each pod of a StatefulSet, ready or not: otherwise pods that must find each other to become ready
 * would wait forever.
 */
export function peersArgs(name: string, serviceName: string, args: WorkloadArgs): ServiceArgs {
  const ports = [...portsOf(args).map(samePort), ...peerPorts(args)];
  return {
    metadata: {
      name,
      namespace: args.namespace,
      labels: { app: serviceName },
      // The Service is created before its pods.
      annotations: { "pulumi.com/skipAwait": "true" },
    },
    spec: {
      clusterIP: "None",
      publishNotReadyAddresses: true,
      selector: { app: serviceName },
      ...(ports.length > 0 && { ports }),
    },
  };
}
