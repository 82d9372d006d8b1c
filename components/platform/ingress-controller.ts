import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { maintenanceAnnotation } from "../../src/plan/ingress/index.ts";
import { addressPublisher, ingressHealthPort } from "../../src/plan/catalog/index.ts";
import { hostService } from "./host-service.ts";
import { partAccount, partConfig, partDaemonSet, partDeployment, partMetadata } from "./part-pods.ts";
import { selectingService, servicePort } from "./part-services.ts";
import {
  classLabel,
  controllerOf,
  type IngressControllerArgs,
  dynamicConfig,
  selector,
  traefikPod,
} from "./traefik-pod.ts";
import { accountSubjects, grantClusterRole, grantRole } from "./rbac.ts";
import { namespaceProxy } from "./namespace-proxy.ts";

export type { IngressControllerArgs } from "./traefik-pod.ts";

/**
 * Traefik as ingress controller: routes external requests to the stack's services by hostname and path, including TLS.
 *
 * It supports the annotations of ingress-nginx, so that an Ingress works the same with both, and needs no CRDs of its
 * own. Its permissions are limited to the namespaces that it serves, except for the names of namespaces and classes.
 *
 * @see https://doc.traefik.io/traefik/reference/install-configuration/providers/kubernetes/kubernetes-ingress-nginx/
 */
export class IngressController extends pulumi.ComponentResource {
  /** Name of the IngressClass, as an output that waits for the controller: Ingresses depend on it. */
  readonly className: pulumi.Output<string>;
  /** Name of the GatewayClass; undefined without the Gateway API. */
  readonly gatewayClassName: pulumi.Output<string> | undefined;

  constructor(name: string, args: IngressControllerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:IngressController", name, {}, opts);
    const { namespace } = args;
    const className = args.className ?? "traefik";
    const metadata = partMetadata(selector, namespace);
    const account = partAccount(name, metadata, { parent: this });
    const grants = this.grant(name, args, account);
    const { httpPort, httpsPort, ...balancer } = args.expose;
    const onHosts = args.hostAddresses !== undefined;
    const expose = onHosts ? undefined : { ...balancer, port: httpPort };
    const ports = [servicePort("web", httpPort), servicePort("websecure", httpsPort)];
    // Otherwise the proxies' connections would come from the address of a node.
    const local = !onHosts && (args.trustedProxies ?? []).length > 0 && { externalTrafficPolicy: "Local" };
    const service = selectingService(`${name}-service`, { metadata, expose, ports, ...local }, { parent: this });
    const { priorityClassName } = args;
    const hosts =
      args.hostService &&
      hostService(
        `${name}-hosts`,
        {
          ...args.hostService,
          metadata,
          app: addressPublisher.app,
          spec: { healthCheckNodePort: ingressHealthPort, ports },
          priorityClassName,
        },
        { parent: this },
      );
    const config =
      args.waitsForRoutes === true || args.compress === true
        ? partConfig(name, metadata, dynamicConfig, { parent: this })
        : undefined;
    const { tenantProxyImage: image } = args;
    const namespaces = [...Object.values(args.served ?? {}), namespace];
    const proxy =
      image === undefined
        ? undefined
        : namespaceProxy(name, { metadata, image, namespaces, expose: args.expose }, { parent: this });
    const pods = { ...traefikPod(args, service.metadata.name, { hosts, proxy, config }), metadata, account };
    const after = { parent: this, dependsOn: grants };
    const workload = onHosts
      ? partDaemonSet(name, { ...pods, surges: hosts !== undefined }, after)
      : partDeployment(name, { ...pods, replicas: args.replicas ?? 2 }, after);
    this.className = new k8s.networking.v1.IngressClass(
      `${name}-class`,
      {
        metadata: { name: className, labels: selector, annotations: { [maintenanceAnnotation]: "true" } },
        spec: { controller: controllerOf(namespace) },
      },
      { parent: this, dependsOn: [workload] },
    ).metadata.name;
    this.gatewayClassName = args.gatewayApi ? this.gatewayClass(name, className, args, workload) : undefined;
    this.registerOutputs({});
  }

  private gatewayClass(
    name: string,
    className: string,
    { namespace }: IngressControllerArgs,
    workload: pulumi.Resource,
  ): pulumi.Output<string> {
    return new k8s.apiextensions.CustomResource(
      `${name}-gateway-class`,
      {
        apiVersion: "gateway.networking.k8s.io/v1",
        kind: "GatewayClass",
        metadata: { name: className, labels: { ...selector, [classLabel]: namespace } },
        spec: { controllerName: "traefik.io/gateway-controller" },
      },
      { parent: this, dependsOn: [workload] },
    ).metadata.name;
  }

  private grant(name: string, args: IngressControllerArgs, account: pulumi.Output<string>): pulumi.CustomResource[] {
    const gatewayApi = args.gatewayApi ?? false;
    const subjects = accountSubjects(account, args.namespace);
    const parent = { parent: this };
    const clusterWide = { metadata: { name: "quorum-traefik", labels: selector }, rules: clusterRules(gatewayApi) };
    // It also reads its own namespace, for the Service whose address it writes into the status of Ingresses.
    const bindings = Object.entries({ own: args.namespace, ...args.served }).map(([namespaceRole, namespace]) => {
      const metadata = { name: "traefik", namespace, labels: selector };
      return grantRole(`${name}-${namespaceRole}`, { metadata, rules: namespaceRules(gatewayApi), subjects }, parent);
    });
    return [grantClusterRole(`${name}-cluster`, { ...clusterWide, subjects }, parent), ...bindings];
  }
}

/** Lets the Traefik of the cluster's owner read the routes in a namespace of a tenant, which also needs `routesLabel`. */
export function grantRoutes(
  name: string,
  namespace: pulumi.Input<string>,
  ingressNamespace: pulumi.Input<string>,
  opts: pulumi.CustomResourceOptions,
): void {
  const metadata = { name: "quorum-traefik", namespace, labels: selector };
  const subjects = accountSubjects(selector.app, ingressNamespace);
  grantRole(name, { metadata, rules: namespaceRules(false, ["secrets", "services"]), subjects }, opts);
}

type Rules = k8s.types.input.rbac.v1.PolicyRule[];
const read = ["get", "list", "watch"];
const gatewayGroup = ["gateway.networking.k8s.io"];

function clusterRules(gatewayApi: boolean): Rules {
  return [
    { apiGroups: [""], resources: ["namespaces"], verbs: read },
    { apiGroups: ["networking.k8s.io"], resources: ["ingressclasses"], verbs: read },
    ...(gatewayApi
      ? [
          { apiGroups: gatewayGroup, resources: ["gatewayclasses"], verbs: read },
          { apiGroups: gatewayGroup, resources: ["gatewayclasses/status"], verbs: ["update"] },
        ]
      : []),
  ];
}

function namespaceRules(gatewayApi: boolean, core = ["configmaps", "secrets", "services"]): Rules {
  const kinds = ["backendtlspolicies", "gateways", "grpcroutes", "httproutes", "tlsroutes"];
  return [
    // All Secrets of the namespace: it lists certificates and passwords, and cannot be restricted to certain names.
    { apiGroups: [""], resources: core, verbs: read },
    { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: read },
    { apiGroups: ["networking.k8s.io"], resources: ["ingresses"], verbs: read },
    { apiGroups: ["networking.k8s.io"], resources: ["ingresses/status"], verbs: ["update"] },
    ...(gatewayApi
      ? [
          { apiGroups: gatewayGroup, resources: [...kinds, "referencegrants"], verbs: read },
          { apiGroups: gatewayGroup, resources: kinds.map((kind) => `${kind}/status`), verbs: ["update"] },
        ]
      : []),
  ];
}
