import { type NamespaceRole, namespaceRoleOf, type SecuredPods } from "../calls/index.ts";
import {
  exposedParts,
  isServer,
  parts,
  platformParts,
  serves,
  serviceOf,
  type SharedMonitoring,
} from "../catalog/index.ts";
import { type ClusterRecord, platformAt } from "../cluster/index.ts";
import { shellQuote } from "../util/index.ts";
import { pages, pageUrls, type UrlSettings, webApp } from "./urls.ts";
import { hasOutsideService, portsOf, type ReachedService, servicePortOf, workloadNames } from "../services/index.ts";
import type { Exposure } from "../features/index.ts";

/** Settings that determine which services and UIs users can open, and how. */
export interface AccessPointSettings extends UrlSettings {
  readonly services: Readonly<Record<string, UrlSettings["services"][string] & SecuredPods & ReachedService>>;
  readonly monitoring: UrlSettings["monitoring"] & SharedMonitoring;
  readonly cluster?: Pick<ClusterRecord, "platform" | "apis"> | undefined;
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly controlPlane: UrlSettings["controlPlane"] & {
    readonly context?: string;
    readonly kubeconfig?: string | undefined;
  };
}

/** A service or a component with a UI, and how users access it. */
export interface AccessPoint {
  /** Its key in the stack's outputs. */
  readonly name: string;
  /** Undefined if it is not exposed, or if only its load balancer knows the address. */
  readonly url: string | undefined;
  /** Service whose load balancer assigns the address, and the URL at that address. */
  readonly balanced:
    | { readonly namespace: string; readonly service: string; readonly urlAt: (host: string) => string | undefined }
    | undefined;
  /** Port-forward command for access without an address; undefined for UDP, which kubectl does not forward. */
  readonly portForward: string | undefined;
}

interface Opened {
  readonly name: string;
  readonly place: NamespaceRole;
  /** Service that clients inside the cluster call, and its port. */
  readonly inside: string;
  readonly port: number | undefined;
  /** Service of the load balancer. */
  readonly outside: string;
  readonly expose?: Exposure | undefined;
  readonly ingress?: object | undefined;
}

/** All services and UIs that users can open. */
export function accessPoints(settings: AccessPointSettings, stack: string): AccessPoint[] {
  const { controlPlane, namespaces } = settings;
  const urls = pageUrls(settings);
  const kubectl = kubectlOf(controlPlane, stack);
  // Local hosts share one address.
  const local = controlPlane.mode === "kubeadm" && controlPlane.local;
  // The address of Docker Desktop's load balancer is inside its virtual machine, but it publishes each port on this one.
  const { platform, apis = [] } = settings.cluster ?? {};
  const isPublished = platformAt(controlPlane.context, platform) === "docker-desktop" && !apis.includes("metallb.io");
  const command = (namespace: string, service: string, port: number): string =>
    `${kubectl} port-forward -n ${namespace} service/${service} ${forwarded(port)}`;
  const ofOwner = ownerPages(settings).map(({ url, target: { name, namespace, service, port } }): AccessPoint => {
    return { name, url, balanced: undefined, portForward: command(namespace, service, port) };
  });
  const own = [...openedServices(settings), ...openedParts(settings)].map((item): AccessPoint => {
    const { name, place, inside, outside, port, expose, ingress } = item;
    const namespace = namespaces[place];
    const isBalanced = !local && !ingress && expose !== undefined && !(expose.hostname ?? expose.address);
    return {
      name,
      url: isBalanced ? undefined : urls[name],
      balanced: isBalanced
        ? {
            namespace,
            service: outside,
            urlAt: (host: string) => pageUrls(settings, isPublished ? "localhost" : host)[name],
          }
        : undefined,
      portForward: port === undefined ? undefined : command(namespace, inside, port),
    };
  });
  return [...own, ...ofOwner];
}

/** A port of a Service that users can forward, and the URL of its page there. */
export interface ForwardTarget {
  readonly name: string;
  readonly namespace: string;
  readonly service: string;
  readonly port: number;
  readonly scheme: "http" | "https" | "tcp";
  readonly path: string;
}

/** The services by their own names, and the UIs. */
export function forwardTargets(settings: AccessPointSettings): ForwardTarget[] {
  const { services, namespaces, monitoring } = settings;
  const targetOf = ({ place, inside, port }: Opened, name: string, scheme: ForwardTarget["scheme"], path = "") =>
    port === undefined ? [] : [{ name, namespace: namespaces[place], service: inside, port, scheme, path }];
  const isSecure = (name: string) =>
    exposedParts.some((part) => part === name && isServer(part) && serves(part, monitoring));
  return [
    ...openedServices(settings).flatMap((item) =>
      targetOf(item, item.inside, services[item.inside]?.protocol === "tcp" ? "tcp" : "http"),
    ),
    ...openedParts(settings).flatMap((item) =>
      targetOf(item, item.name, isSecure(item.name) ? "https" : "http", pages[item.name]),
    ),
    ...ownerPages(settings).map(({ target }) => target),
  ];
}

/** The owner's UIs, unless the tenant has a service or a component of that name. */
function ownerPages({
  monitoring,
  services,
}: AccessPointSettings): { url: string | undefined; target: ForwardTarget }[] {
  if (monitoring.ofOwner === undefined) return [];
  const { namespace, pages: offered } = monitoring.ofOwner;
  return offered
    .filter(({ name }) => !monitoring[name].enabled && !Object.hasOwn(services, name))
    .map(({ name, url, tls }) => {
      const [scheme, path] = [tls === true ? "https" : "http", pages[name] ?? ""] as const;
      return { url, target: { name, namespace, service: serviceOf(name), port: parts[name].port, scheme, path } };
    });
}

function openedServices({ services }: AccessPointSettings): Opened[] {
  const app = webApp(services);
  return Object.entries(services).flatMap(([name, service]): Opened[] => {
    const [main] = portsOf(service);
    if (main === undefined) return [];
    return [
      {
        name: name === app ? "app" : name,
        place: namespaceRoleOf(service),
        inside: name,
        outside: hasOutsideService(service) ? workloadNames(name).outside : name,
        port: main.protocol === "UDP" ? undefined : servicePortOf(service),
        expose: service.expose,
        ingress: service.ingress,
      },
    ];
  });
}

function openedParts({ monitoring, ui, mesh }: AccessPointSettings): Opened[] {
  const { headlamp, kiali } = platformParts;
  const ofPlatform = [
    { name: "headlamp", pods: headlamp.pods, usualPort: 80, part: ui.headlamp },
    ...(mesh === undefined ? [] : [{ name: "kiali", pods: kiali.pods, usualPort: kiali.port, part: mesh.kiali }]),
  ];
  return [
    ...exposedParts.flatMap((name): Opened[] => {
      const inside = serviceOf(name);
      const { port, pods } = parts[name];
      const { enabled, ...part } = monitoring[name];
      return enabled ? [{ ...part, name, place: pods.place, inside, outside: `${inside}-public`, port }] : [];
    }),
    ...ofPlatform.flatMap(({ name, pods: { place, app }, usualPort, part: { enabled, ...part } }): Opened[] =>
      enabled ? [{ ...part, name, place, inside: app, outside: app, port: part.expose?.port ?? usualPort }] : [],
    ),
  ];
}

function kubectlOf(controlPlane: AccessPointSettings["controlPlane"], stack: string): string {
  const kubeconfigPath = controlPlane.mode === "kubeadm" ? `.quorum/${stack}.kubeconfig` : undefined;
  const { context, kubeconfig = kubeconfigPath } = controlPlane;
  return [
    "kubectl",
    ...(kubeconfig === undefined ? [] : ["--kubeconfig", quotedPath(kubeconfig)]),
    ...(context === undefined ? [] : ["--context", shellQuote(context)]),
  ].join(" ");
}

/** A shell only expands an unquoted ~ to the home directory. */
const quotedPath = (path: string) => (path.startsWith("~/") ? `~/${shellQuote(path.slice(2))}` : shellQuote(path));

/** Below 1024 only root may listen: 80 becomes 8080, and 443 8443. */
export const localPortOf = (port: number): number => (port < 1024 ? port + 8000 : port);

/** Ports for kubectl. */
export const forwarded = (port: number): string => (port < 1024 ? `${localPortOf(port)}:${port}` : String(port));
