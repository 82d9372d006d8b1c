import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { htpasswd } from "../../src/plan/services/index.ts";
import {
  affinityAnnotations,
  basicAuthAnnotations,
  canaryAnnotations,
  httpListener,
  httpsListener,
  ingressPath,
  type IngressSettings,
  issuerAnnotations,
  protocolAnnotations,
  skipAwait,
  tlsSecretName,
} from "../../src/plan/ingress/index.ts";
import { derive } from "../platform/derive.ts";

export interface ServiceIngressArgs extends Omit<IngressSettings, "basicAuth" | "hostname" | "tls" | "annotations"> {
  /** One or more hostnames of the requests; a leading `*.` matches every name one level below. */
  readonly hostname: pulumi.Input<string> | readonly pulumi.Input<string>[];
  /** Secret with the certificate, by default `<service>-tls`; with an issuer, cert-manager creates it. @default no TLS */
  readonly tls?:
    | { readonly secretName?: pulumi.Input<string> | undefined; readonly issuer?: pulumi.Input<string> | undefined }
    | undefined;
  /**
   * The `tls` entries of an Ingress, in place of one Secret for all hostnames. Traefik serves the hosts of an entry without a Secret with
   * any certificate that it has for them. @default by `tls` and `redirectSecretName`
   */
  readonly certificates?: readonly { readonly hosts: readonly string[]; readonly secretName?: string }[] | undefined;
  /** Hostnames of an Ingress that get no rule, as the annotation `from-to-www-redirect` redirects them. @default none */
  readonly redirected?: readonly string[] | undefined;
  /** Secret with the certificate of those that are not in `hostname`. @default that of `tls` */
  readonly redirectSecretName?: string | undefined;
  /** Additional annotations of the object. @default none */
  readonly annotations?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
  /** Namespace of the Service, and of all objects of this component. */
  readonly namespace: pulumi.Input<string>;
  /** Name of the Service that receives the requests, and of all objects of this component. @default the component's name */
  readonly serviceName?: pulumi.Input<string>;
  /** Port of that Service. */
  readonly port: pulumi.Input<number>;
  /** Protocol of that port. An Ingress sets grpc by nginx's annotations; an HTTPRoute uses the Service's appProtocol. @default http */
  readonly protocol?: "http" | "http2" | "grpc" | "tcp" | "udp" | undefined;
  /** Seconds of session affinity by cookie. Not supported with an HTTPRoute. @default none */
  readonly affinitySeconds?: number | undefined;
  /** Passwords by user name for HTTP basic authentication, at most 72 bytes long. Only their hashes are stored. */
  readonly basicAuth?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
  /** IngressClass of an Ingress. @default the cluster's */
  readonly className?: pulumi.Input<string> | undefined;
  /** IngressClass of the controller that is taking over: a copy of the Ingress is created for it. @default none */
  readonly nextClassName?: pulumi.Input<string> | undefined;
  /** Whether paths of this hostname are regular expressions, because a service rewrites its path. @default false */
  readonly patterns?: boolean;
  /** Gateway of an HTTPRoute. */
  readonly gateway?: GatewayReference;
  /** Services that share the requests of an HTTPRoute, instead of `serviceName`. @default none */
  readonly backends?: readonly WeightedBackend[] | undefined;
  /** A Service that takes a share of an Ingress' requests, by the annotations of ingress-nginx. @default none */
  readonly canary?: WeightedBackend | undefined;
}

/** A Service with the same port as the main one, and its percentage of the requests. */
export interface WeightedBackend {
  /** Name of the Service. */
  readonly name: string;
  /** Its share of the requests. */
  readonly weight: number;
}

/** The Gateway that an HTTPRoute attaches to. */
export interface GatewayReference {
  /** The Gateway that the HTTPRoute attaches to. */
  readonly name: pulumi.Input<string>;
  /** Namespace of that Gateway, whose listeners must allow routes from the service's namespace. */
  readonly namespace: pulumi.Input<string>;
  /** Port of the TLS listeners, if the stack manages the Gateway: its listeners are known then, and HTTP requests are redirected there. */
  readonly httpsPort?: number | undefined;
  /**
   * Names of the listeners of an existing Gateway. @default the route attaches to all listeners that allow it, so a
   * route with TLS serves HTTP requests too
   */
  readonly listeners?: { readonly http: string; readonly https: string } | undefined;
}

// Names have a dot before the suffix, so that they never conflict with another service's name.
const gatewayApi = "gateway.networking.k8s.io/v1";

/**
 * External access to a service by hostname and path: an Ingress, or an HTTPRoute of the Gateway API.
 *
 * @throws if it is an HTTPRoute and `gateway` is not set
 */
export class ServiceIngress extends pulumi.ComponentResource {
  constructor(name: string, args: ServiceIngressArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:workload:ServiceIngress", name, {}, opts);
    const serviceName = args.serviceName ?? name;
    if (args.api === "HTTPRoute") this.route(name, serviceName, args);
    else this.rule(name, serviceName, args);
    this.registerOutputs({});
  }

  private rule(name: string, serviceName: pulumi.Input<string>, args: ServiceIngressArgs): void {
    const { namespace, tls, redirected = [], redirectSecretName } = args;
    const hostnames = hostnamesOf(args);
    const labels = { app: serviceName };
    const users = args.basicAuth && this.users(name, serviceName, namespace, args.basicAuth);
    const { path, pathType, annotations } = ingressPath(args, args.patterns ?? false);
    const auth = users
      ? pulumi.all([users.metadata.name, serviceName]).apply(([secret, realm]) => basicAuthAnnotations(secret, realm))
      : pulumi.output({});
    const common = pulumi.all([auth, serviceName]).apply(([basicAuth, service]) => ({
      ...affinityAnnotations(service, args.affinitySeconds),
      ...args.annotations,
      ...skipAwait,
      ...annotations,
      ...basicAuth,
      ...protocolAnnotations(args.protocol),
    }));
    const secretName = tls?.secretName ?? derive(serviceName, defaultSecret);
    const unlisted = redirected.filter((host) => !hostnames.includes(host));
    const certificates =
      args.certificates?.map((entry) => ({ ...entry, hosts: [...entry.hosts] })) ??
      (redirectSecretName === undefined
        ? [{ hosts: [...hostnames, ...unlisted], secretName }]
        : [
            { hosts: hostnames, secretName },
            { hosts: unlisted, secretName: redirectSecretName },
          ]);
    const routed = hostnames.filter((host) => typeof host !== "string" || !redirected.includes(host));
    const specOf = (backend: pulumi.Input<string>) => ({
      ...(tls && { tls: certificates }),
      rules: routed.map((host) => ({
        host,
        http: {
          paths: [{ path, pathType, backend: { service: { name: backend, port: { number: args.port } } } }],
        },
      })),
    });
    const create = (
      suffix: string,
      className: pulumi.Input<string> | undefined,
      more: pulumi.Input<Readonly<Record<string, pulumi.Input<string>>>>,
      backend = serviceName,
    ): k8s.networking.v1.Ingress =>
      new k8s.networking.v1.Ingress(
        `${name}${suffix}-ingress`,
        {
          metadata: {
            name: derive(serviceName, (service: string) => `${service}${suffix}`),
            namespace,
            labels,
            annotations: pulumi.all([common, more]).apply(([all, added]) => ({ ...all, ...added })),
          },
          spec: { ...(className !== undefined && { ingressClassName: className }), ...specOf(backend) },
        },
        { parent: this },
      );
    create("", args.className, issuerAnnotations(tls?.issuer));
    // Shares the certificate of the main Ingress, whose issuer renews it.
    if (args.nextClassName !== undefined) create(".next", args.nextClassName, {});
    if (args.canary === undefined) return;
    const { name: backend, weight } = args.canary;
    create(".canary", args.className, canaryAnnotations(weight), backend);
    if (args.nextClassName !== undefined)
      create(".next.canary", args.nextClassName, canaryAnnotations(weight), backend);
  }

  private users(
    name: string,
    serviceName: pulumi.Input<string>,
    namespace: pulumi.Input<string>,
    basicAuth: Readonly<Record<string, pulumi.Input<string>>>,
  ): k8s.core.v1.Secret {
    const lines = pulumi
      .all([namespace, serviceName, pulumi.secret(basicAuth)])
      .apply(([resolved, service, users]) => htpasswd(`${resolved}/${service}`, users));
    return new k8s.core.v1.Secret(
      `${name}-basic-auth`,
      {
        metadata: {
          name: derive(serviceName, (service: string) => `${service}.basic-auth`),
          namespace,
          labels: { app: serviceName },
        },
        data: { auth: lines.apply((text) => Buffer.from(text).toString("base64")) },
      },
      { parent: this },
    );
  }

  private route(name: string, serviceName: pulumi.Input<string>, args: ServiceIngressArgs): void {
    const { gateway, path, rewritePath, tls } = args;
    const hostnames = hostnamesOf(args);
    if (gateway === undefined)
      throw new pulumi.ResourceError(`service "${name}" has an HTTPRoute but no gateway; set one`, this);
    const { name: gatewayName, namespace: gatewayNamespace, httpsPort, listeners } = gateway;
    const reference = { name: gatewayName, namespace: gatewayNamespace };
    const own = httpsPort !== undefined;
    const plain = own ? httpListener : listeners?.http;
    const secure = own ? hostnames.map((hostname) => derive(hostname, httpsListener)) : listeners && [listeners.https];
    const attachedTo = (names: readonly pulumi.Input<string>[] | undefined) =>
      names === undefined ? [reference] : names.map((sectionName) => ({ ...reference, sectionName }));
    const rule = {
      matches: [{ path: { type: "PathPrefix", value: path } }],
      ...(rewritePath !== undefined && {
        filters: [
          { type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: rewritePath } } },
        ],
      }),
      backendRefs: (args.backends ?? [{ name: serviceName }]).map((backend) => ({ ...backend, port: args.port })),
    };
    const metadata = {
      name: serviceName,
      namespace: args.namespace,
      labels: { app: serviceName },
      ...(args.annotations && { annotations: { ...args.annotations } }),
    };
    const parentRefs = attachedTo(tls !== undefined ? secure : plain === undefined ? undefined : [plain]);
    this.httpRoute(`${name}-route`, metadata, { hostnames, parentRefs, rules: [rule] });
    if (tls === undefined || plain === undefined) return;
    const redirect = {
      matches: rule.matches,
      filters: [
        { type: "RequestRedirect", requestRedirect: { scheme: "https", ...portOf(httpsPort), statusCode: 301 } },
      ],
    };
    this.httpRoute(
      `${name}-redirect`,
      { ...metadata, name: derive(serviceName, (service: string) => `${service}.redirect`) },
      { hostnames, parentRefs: attachedTo([plain]), rules: [redirect] },
    );
  }

  private httpRoute(name: string, metadata: k8s.types.input.meta.v1.ObjectMeta, spec: object): void {
    const route = { apiVersion: gatewayApi, kind: "HTTPRoute", metadata, spec };
    new k8s.apiextensions.CustomResource(name, route, { parent: this });
  }
}

function hostnamesOf({ hostname }: ServiceIngressArgs): pulumi.Input<string>[] {
  return Array.isArray(hostname)
    ? [...(hostname as readonly pulumi.Input<string>[])]
    : [hostname as pulumi.Input<string>];
}

const defaultSecret = (service: string) => tlsSecretName(service, {});

/** The default port is omitted from the redirect's URL. */
function portOf(httpsPort = 443): { readonly port?: number } {
  return httpsPort === 443 ? {} : { port: httpsPort };
}
