import type * as pulumi from "@pulumi/pulumi";
import { EdgeGateway } from "../../components/mesh/edge-gateway.ts";
import { Istio } from "../../components/mesh/istio.ts";
import { type IstioCharts, istioChartsAt, istioRepository } from "../../components/mesh/istio-charts.ts";
import { Kiali } from "../../components/mesh/kiali.ts";
import { nameAfter } from "../../components/platform/derive.ts";
import { istioProfileOf } from "../plan/cluster/index.ts";
import { authoritySecret, hasEgressGateway, partPriorityClass, parts, ports } from "../plan/catalog/index.ts";
import { planEdge } from "../plan/mesh/index.ts";
import { istioCharts } from "../local/charts.ts";
import { cacheDir } from "../system/paths.ts";
import { istioRelease } from "../local/toolchain/index.ts";
import { toolPath } from "../local/tools.ts";
import { join } from "node:path";
import type { StackContext } from "./context.ts";
import { checkExistingMesh } from "./existing-mesh.ts";
import { priorityClassOfPart } from "./monitoring/part-args.ts";
import type { Platform } from "./platform.ts";
import { savedChart } from "./saved-charts.ts";

/**
 * Installs the stack's own Istio, if configured.
 *
 * @returns the platform, whose mesh namespaces are outputs that wait for Istio: pods that are created earlier would be rejected
 */
export async function createMesh(context: StackContext, platform: Platform): Promise<Platform> {
  await checkExistingMesh(context);
  if (context.config.mesh.mode !== "install") return platform;
  const ready = await createIstio(context, platform);
  createEdge(context, ready);
  createKiali(context, platform);
  const after = (name: pulumi.Output<string>) => nameAfter(name, ready);
  return {
    ...platform,
    nameOf: (namespaceRole) =>
      namespaceRole === "apps" ? after(platform.nameOf(namespaceRole)) : platform.nameOf(namespaceRole),
    withSecrets: (namespaceRole) =>
      namespaceRole === "apps" ? after(platform.withSecrets(namespaceRole)) : platform.withSecrets(namespaceRole),
    inMesh: (namespaceRole) => after(platform.nameOf(namespaceRole)),
  };
}

/** Creates the ingress gateway's listeners, if any service is exposed through it. */
function createEdge({ config, provider }: StackContext, ready: readonly pulumi.Resource[]): void {
  const { ingress, namespaces, services } = config;
  if (ingress.controller !== "istio") return;
  const edge = planEdge(services, ingress.expose);
  if (edge.servers.length === 0) return;
  new EdgeGateway("edge", { ...edge, namespace: nameAfter(namespaces.ingress, ready) }, { provider });
}

/** Kiali, the mesh's console. */
function createKiali({ stack, config, provider, images }: StackContext, platform: Platform): void {
  const { mesh, monitoring, namespaces } = config;
  if (!mesh.kiali.enabled) return;
  const tls = monitoring.tls !== undefined;
  new Kiali(
    "kiali",
    {
      stack,
      namespace: platform.withSecrets("monitoring"),
      meshNamespace: platform.nameOf("mesh"),
      namespaces,
      image: images.thirdParty("kiali"),
      shown: [...new Set([namespaces.apps, namespaces.ingress, namespaces.mesh, ...mesh.kiali.namespaces])],
      tls,
      ...(tls && { authoritySecret }),
      expose: mesh.kiali.expose,
      priorityClassName: priorityClassOfPart("kiali", config),
    },
    { provider },
  );
}

async function createIstio(
  { config, provider, images }: StackContext,
  platform: Platform,
): Promise<readonly pulumi.Resource[]> {
  const { controlPlane, ingress, mesh, monitoring, namespaces } = config;
  const traced = monitoring.collector.gateway.enabled && monitoring.tls === undefined;
  const istio = new Istio(
    "mesh",
    {
      ...mesh,
      platform: config.cluster && istioProfileOf(config.cluster),
      egress: hasEgressGateway(mesh) ? mesh.egress : undefined,
      namespaces,
      after: [platform.policies],
      helm: await toolPath("helm"),
      charts: await charts(mesh),
      images: {
        istiod: images.thirdParty("istiod"),
        proxy: images.thirdParty("istio-proxy"),
        cni: images.thirdParty("istio-cni"),
      },
      kubernetesVersion: controlPlane.mode === "kubeadm" ? controlPlane.kubernetesVersion : undefined,
      priorityClassName: partPriorityClass(config.platform),
      // Only a Gateway that the stack did not create may be of Istio's class.
      gatewayDeployments: ingress.gateway.namespace !== undefined,
      ...(traced && {
        traces: { service: parts.gateway.pods.app, namespace: namespaces.monitoring, port: ports.otlpGrpc },
      }),
      ...(ingress.controller === "istio" && {
        ingress: {
          ...mesh.gateway,
          replicas: ingress.replicas,
          expose: ingress.expose,
          gracePeriodSeconds: ingress.gracePeriodSeconds,
        },
      }),
    },
    { provider },
  );
  return istio.ready;
}

/** The charts of a release never change, so their rendered objects are cached. A stock build gets those of the module that it is built from. */
async function charts({ charts: source, build }: StackContext["config"]["mesh"]): Promise<IstioCharts> {
  const ofModule = async (): Promise<IstioCharts["places"]> => istioChartsAt(await istioCharts(), istioRelease).places;
  const isDefault = source === undefined;
  const keptIn = isDefault ? join(cacheDir, "charts") : undefined;
  if (isDefault && build !== "official") return { places: await ofModule(), keptIn };
  const { places } = istioChartsAt(source ?? istioRepository, istioRelease);
  const saved = (role: keyof typeof places) =>
    savedChart(places[role], isDefault ? async () => (await ofModule())[role].chart : undefined);
  const [base, istiod, cni, gateway] = await Promise.all([
    saved("base"),
    saved("istiod"),
    saved("cni"),
    saved("gateway"),
  ]);
  return { places: { base, istiod, cni, gateway }, keptIn };
}
