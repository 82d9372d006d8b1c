import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { namespaceRoleOf, type SecuredPods } from "../../src/plan/calls/index.ts";
import {
  certificateEntries,
  gatewayIssuer,
  gatewayListeners,
  hasPatterns,
  hostnamesOf,
  type IngressSettings,
  patternHosts,
  routesOf,
  sharedCertificates,
  splitPem,
  tlsSecretName,
} from "../../src/plan/ingress/index.ts";
import type { IngressPorts } from "../../src/plan/catalog/index.ts";
import { type ReachedService, servicePortOf } from "../../src/plan/services/index.ts";
import { certificate } from "../platform/certificate.ts";
import { certificateIngress } from "../platform/certificate-ingress.ts";
import { nameAfter } from "../platform/derive.ts";
import { Gateway } from "../platform/gateway.ts";
import type { IngressController } from "../platform/ingress-controller.ts";
import { type GatewayReference, ServiceIngress, type ServiceIngressArgs } from "./ingress.ts";
import { afterJobs } from "../platform/after-jobs.ts";
import { mapValues } from "../../src/plan/util/index.ts";

/** Service settings for external requests. */
interface IngressService extends ReachedService, SecuredPods {
  /** The shares of its versions, and the resources that must be ready before they apply. @default its Service gets all requests */
  readonly split?:
    (Pick<ServiceIngressArgs, "backends" | "canary"> & { readonly after: readonly pulumi.Resource[] }) | undefined;
  /** The Jobs that its Service waits for. Its routes wait too, as they name the port of that Service. @default none */
  readonly migrations?: readonly pulumi.Resource[] | undefined;
  /** The hostnames that only redirect to it. @default none */
  readonly redirected?: readonly string[] | undefined;
  /** Whether the controller already has a wildcard certificate for its hostnames, so that it orders none. @default false */
  readonly usesWildcard?: boolean | undefined;
  readonly protocol?: ServiceIngressArgs["protocol"];
  readonly affinitySeconds?: number | undefined;
  readonly ingress?:
    | (Omit<IngressSettings, "basicAuth"> & {
        readonly tls?:
          (IngressSettings["tls"] & { readonly certificate?: pulumi.Input<string> | undefined }) | undefined;
        readonly basicAuth?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
      })
    | undefined;
}

export interface IngressesArgs {
  /** Namespace of the services, and of all objects of this component. */
  readonly namespace: pulumi.Input<string>;
  /** Namespaces of the services that run in another one, by service. @default none */
  readonly elsewhere?: Readonly<Record<string, pulumi.Input<string>>>;
  /** Services by name; those without `ingress` are ignored. */
  readonly services: Readonly<Record<string, IngressService>>;
  /** The stack's own controller; undefined: an existing one. */
  readonly controller?: IngressController | undefined;
  /** IngressClass for an existing controller. @default the cluster's */
  readonly className?: string | undefined;
  /** IngressClass of the controller that the stack's own replaces: both serve the services. @default none */
  readonly migrateFrom?: string | undefined;
  /** Gateway of HTTPRoutes, which is created if the controller is the stack's own. */
  readonly gateway: Pick<GatewayReference, "listeners"> & {
    readonly name: string;
    readonly namespace?: string | undefined;
  };
  /** Ports of the stack's own controller. */
  readonly expose: IngressPorts;
}

/**
 * External access to a stack's services by hostname and path.
 *
 * @throws if a service has an HTTPRoute, and `controller` does not serve the Gateway API, or is not set and `gateway` has no namespace
 */
export class Ingresses extends pulumi.ComponentResource {
  constructor(name: string, args: IngressesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:workload:Ingresses", name, {}, opts);
    const hosts = patternHosts(args.services);
    const gateway = routesOf(args.services).length > 0 ? this.gateway(name, args) : undefined;
    const certified = this.certificates(name, args);
    const className = args.migrateFrom ?? args.controller?.className ?? args.className;
    const entries = certificateEntries(args.services);
    for (const [service, { ingress, split, migrations = [], redirected = [], ...ports }] of Object.entries(
      args.services,
    )) {
      if (ingress === undefined) continue;
      const { tls } = ingress;
      const namespace = args.elsewhere?.[service] ?? args.namespace;
      const secretName =
        tls?.certificate === undefined
          ? tls?.secretName
          : this.ownCertificate(service, { name: tlsSecretName(service, ingress), namespace }, tls.certificate);
      // A name that is only implied may have no DNS record, which must not stop the renewal of the service's certificate.
      const dnsNames = redirected.filter((host) => !hostnamesOf(ingress).includes(host));
      const ofRedirect =
        tls?.issuer === undefined || dnsNames.length === 0
          ? undefined
          : { dnsNames, namespace, issuer: tls.issuer, secretName: `${service}.redirect-tls` };
      if (ofRedirect && certified.has(service))
        certificate(`${name}-${ofRedirect.secretName}`, ofRedirect, { parent: this });
      const { certificates, separate = [], ordersNone = certified.has(service) } = entries.get(service) ?? {};
      // They come first, so that a new hostname without a certificate never hides those of the others.
      const loaders = separate.map((entry) =>
        certificateIngress(
          entry.secretName,
          { ...entry, namespace, className, labels: { app: service } },
          { parent: this },
        ),
      );
      const ready = [...(split?.after ?? []), ...loaders];
      new ServiceIngress(
        service,
        {
          ...ingress,
          tls: tls && { secretName, issuer: ordersNone ? undefined : tls.issuer },
          certificates,
          redirected,
          redirectSecretName: ofRedirect?.secretName,
          namespace: ready.length === 0 ? namespace : nameAfter(namespace, ready),
          backends: split?.backends,
          canary: split?.canary,
          port: servicePortOf(ports),
          protocol: ports.protocol,
          affinitySeconds: ports.affinitySeconds,
          className,
          nextClassName: args.migrateFrom === undefined ? undefined : args.controller?.className,
          patterns: hasPatterns(ingress, hosts),
          ...(gateway && { gateway }),
        },
        { ...afterJobs(migrations, false), parent: this },
      );
    }
    this.registerOutputs({});
  }

  /** @returns the name of the Secret, as an output that waits for it */
  private ownCertificate(
    service: string,
    metadata: k8s.types.input.meta.v1.ObjectMeta,
    value: pulumi.Input<string>,
  ): pulumi.Output<string> {
    const data = pulumi.secret(value).apply((pem) => {
      // A render has only a placeholder. The last entry is the one from which the running value is read back.
      const { chain = pem, key = pem } = splitPem(pem);
      return mapValues({ "tls.crt": chain, "tls.key": key, "tls.pem": pem }, (text) =>
        Buffer.from(text).toString("base64"),
      );
    });
    const secret = { metadata: { ...metadata, labels: { app: service } }, type: "kubernetes.io/tls", data };
    return new k8s.core.v1.Secret(`${service}-certificate`, secret, { parent: this }).metadata.name;
  }

  /**
   * Certificates for hostnames that several Ingresses share.
   *
   * @returns services whose Ingress needs no certificate of its own
   */
  private certificates(name: string, { namespace, elsewhere, services }: IngressesArgs): ReadonlySet<string> {
    const ordering = Object.entries(services).filter(([, { usesWildcard }]) => usesWildcard !== true);
    const byRole = Map.groupBy(ordering, ([, item]) => namespaceRoleOf(item));
    const certified = [...byRole].flatMap(([role, entries]) => {
      const [first = ""] = entries[0] ?? [];
      return sharedCertificates(Object.fromEntries(entries)).flatMap(({ hostnames, ...shared }) => {
        const { secretName } = shared;
        certificate(
          `${name}-${secretName}${role === "apps" ? "" : `-${role}`}`,
          { ...shared, dnsNames: hostnames, namespace: elsewhere?.[first] ?? namespace },
          { parent: this },
        );
        return entries.flatMap(([service, { ingress }]) =>
          ingress !== undefined && tlsSecretName(service, ingress) === secretName ? [service] : [],
        );
      });
    });
    return new Set(certified);
  }

  private gateway(name: string, args: IngressesArgs): GatewayReference {
    const { name: gatewayName, namespace, listeners } = args.gateway;
    if (args.controller === undefined) {
      if (namespace !== undefined) return { name: gatewayName, namespace, listeners };
      throw new pulumi.ResourceError("an HTTPRoute needs the namespace of an existing Gateway; set it", this);
    }
    const { gatewayClassName } = args.controller;
    if (gatewayClassName === undefined)
      throw new pulumi.ResourceError("the controller does not serve the Gateway API; set its gatewayApi", this);
    const created = new Gateway(
      name,
      {
        namespace: args.namespace,
        gatewayName,
        className: gatewayClassName,
        listeners: gatewayListeners(args.services, args.expose),
        issuer: gatewayIssuer(args.services),
      },
      { parent: this },
    );
    return { name: created.gatewayName, namespace: args.namespace, httpsPort: args.expose.httpsPort };
  }
}
