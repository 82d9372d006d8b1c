import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  baseValues,
  cniValues,
  egressGatewayValues,
  fieldsOfIstiod,
  type GatewayExposure,
  ingressGatewayValues,
  istiodValues,
  type IstioImages,
  type IstioSettings,
  rootPolicies,
  type RootTelemetry,
  type TraceSink,
} from "../../src/plan/mesh/index.ts";
import { egressGateway, ingressGateway } from "../../src/plan/catalog/index.ts";
import { Chart } from "../platform/chart.ts";
import type { IstioCharts } from "./istio-charts.ts";

export interface IstioArgs extends IstioSettings {
  /**
   * Namespaces of istiod, of the agents on the nodes and of the ingress gateway, which must exist. Plain: the charts' objects contain them.
   */
  readonly namespaces: { readonly mesh: string; readonly meshAgents: string; readonly ingress: string };
  /** Path of the helm binary. */
  readonly helm: string;
  /** Locations of the charts of one release: base, istiod, cni and gateway, each a directory or a name in a repository. */
  readonly charts: IstioCharts;
  /** References of the images of istiod, its proxies and the agents on the nodes, in the charts' release. */
  readonly images: IstioImages;
  /** Kubernetes version to render the chart for, such as 1.37.2. @default helm's own */
  readonly kubernetesVersion?: string | undefined;
  /** PriorityClass of istiod and the gateways, which must exist. @default the cluster's default one */
  readonly priorityClassName?: string | undefined;
  /** Percentage of the requests that proxies trace, and which requests they log. */
  readonly telemetry: RootTelemetry;
  /** Resources that must exist before any of its objects, such as the policies of its namespaces. @default none */
  readonly after?: readonly pulumi.Resource[];
  /**
   * Whether istiod creates pods for Gateway objects of the Gateway API, for which it needs permission to create
   * Deployments in every namespace. @default true
   */
  readonly gatewayDeployments?: boolean | undefined;
  /** Destination of the proxies' spans. @default none */
  readonly traces?: TraceSink | undefined;
  /** Ingress gateway, for external requests. @default none */
  readonly ingress?: IngressGatewayArgs | undefined;
  /** Egress gateway, for requests to external hosts, in istiod's namespace. @default none */
  readonly egress?: GatewayPodsArgs | undefined;
}

export interface GatewayPodsArgs {
  /** Number of pods. A PodDisruptionBudget keeps one running, so a single pod prevents its node from being drained. */
  readonly replicas: number;
  /** CPU request of each pod in millicores. The limit is twice as high, and at least 1000. */
  readonly cpuMillis: number;
  /** Memory request and limit of each pod. */
  readonly memoryMiB: number;
}

export interface IngressGatewayArgs extends GatewayPodsArgs {
  /** Ports of the load balancer, which are also the gateway pods' ports, and the load balancer's class and address. */
  readonly expose: GatewayExposure;
  /** Seconds between SIGTERM and SIGKILL for a pod with open connections. @default 45 */
  readonly gracePeriodSeconds?: number | undefined;
}

/**
 * Istio from its own charts: CRDs, istiod, and istio-cni, which redirects the traffic of pods, so that pods need no
 * capabilities for it. Proxies reject plain text, and only connect to declared hosts.
 */
export class Istio extends pulumi.ComponentResource {
  /** Resources that pods with a proxy must wait for: otherwise they would be rejected, or start without a proxy. */
  readonly ready: readonly pulumi.Resource[];

  constructor(name: string, args: IstioArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:mesh:Istio", name, {}, opts);
    const { charts, images, namespaces, priorityClassName, traces } = args;
    const chart = (
      role: keyof IstioCharts["places"],
      namespace: string,
      values: Readonly<Record<string, unknown>>,
      after: readonly pulumi.Resource[],
      { as = role, releaseName = `istio-${role}` }: { readonly as?: string; readonly releaseName?: string } = {},
    ) =>
      new Chart(
        `${name}-${as}`,
        {
          helm: args.helm,
          ...charts.places[role],
          keptIn: charts.keptIn,
          releaseName,
          namespace,
          values,
          kubernetesVersion: args.kubernetesVersion,
          changedByOthers: fieldsOfIstiod,
          after,
        },
        { parent: this },
      );
    const base = chart("base", namespaces.mesh, baseValues(namespaces.mesh), args.after ?? []);
    const { gatewayDeployments } = args;
    const where = { rootNamespace: namespaces.mesh, traces, priorityClassName, gatewayDeployments };
    const istiod = chart("istiod", namespaces.mesh, istiodValues(args, images, where), [base]);
    const cni = chart("cni", namespaces.meshAgents, cniValues(args, images, namespaces.mesh), [base]);
    const settings = rootPolicies(args.telemetry, traces !== undefined).map(
      ({ role, ...object }) =>
        new k8s.apiextensions.CustomResource(
          `${name}-${role}`,
          { ...object, metadata: { ...object.metadata, namespace: namespaces.mesh } },
          { parent: this, dependsOn: [istiod] },
        ),
    );
    const gateways = [istiod, ...settings];
    const egress =
      args.egress === undefined
        ? []
        : [
            chart(
              "gateway",
              namespaces.mesh,
              egressGatewayValues(args.egress, { replicas: args.egress.replicas, priorityClassName }),
              gateways,
              { as: "egress", releaseName: egressGateway.app },
            ),
          ];
    this.ready = [istiod, cni, ...settings, ...egress];
    if (args.ingress !== undefined) {
      const { expose, replicas, gracePeriodSeconds, ...resources } = args.ingress;
      const values = ingressGatewayValues(resources, expose, { replicas, priorityClassName, gracePeriodSeconds });
      chart("gateway", namespaces.ingress, values, gateways, { releaseName: ingressGateway.app });
    }
    this.registerOutputs({});
  }
}
