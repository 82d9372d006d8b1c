import { type ChartObject, merge } from "../plan/objects/index.ts";
import {
  type BalancedCluster,
  loadBalancerProblems,
  type LoadBalancerSettings,
  metallbObjects,
  metallbValues,
} from "../plan/platform/index.ts";
import { mapValues, type Problem } from "../plan/util/index.ts";
import { metallbChart } from "../plan/enums/index.ts";
import type { Sections } from "./checks.ts";
import { otherExposures } from "./exposures.ts";
import { chartsSchema } from "./schema/manifests.ts";
import type { ChartSettings } from "./schema/sections.ts";

/** An entry of `quorum:charts`, or a chart that another section installs. */
export type ChartEntry = ChartSettings[string] & {
  /** Key of that section. @default the entry's own */
  readonly key?: string | undefined;
  /** Objects of the kinds that the chart defines, which are applied with it. @default none */
  readonly objects?: readonly ChartObject[] | undefined;
};

/** MetalLB as a chart of the stack, so that its images, namespace and objects are handled like those of any other. */
export function loadBalancerCharts(
  settings: LoadBalancerSettings | undefined,
  cluster: BalancedCluster,
): Record<string, ChartEntry> {
  if (settings === undefined) return {};
  const { name, version, repository, namespace } = metallbChart;
  const source = settings.chart === undefined ? { chart: name, repository, version } : { chart: settings.chart };
  // Its speakers answer ARP requests in the nodes' network.
  const entry = {
    ...source,
    namespace,
    podSecurity: "privileged",
    values: merge(metallbValues(cluster), settings.values),
  };
  const more = { key: "quorum:loadBalancer", objects: metallbObjects(settings) };
  return mapValues(chartsSchema.parse({ [name]: entry }), (chart) => ({ ...chart, ...more }));
}

/** Problems of `quorum:loadBalancer` with the other sections. */
export function loadBalancerConflicts(all: Sections): Problem[] {
  if (all.loadBalancer === undefined) return [];
  const { platform, controlPlane, services, registry, monitoring, ingress, ui, mesh } = all;
  const { name } = metallbChart;
  const ofServices = Object.entries(services).flatMap(([service, { expose }]) =>
    expose === undefined ? [] : [[`quorum:services.${service}.expose`, expose] as const],
  );
  return loadBalancerProblems(all.loadBalancer, {
    platform,
    controlPlane,
    namesakes: (["charts", "manifests"] as const).flatMap((section) =>
      Object.hasOwn(all[section], name) ? [`quorum:${section}.${name}`] : [],
    ),
    exposures: {
      ...Object.fromEntries(ofServices),
      ...otherExposures({ registry, monitoring, ingress, ui, mesh, local: false }),
      ...(ingress.controller !== "existing" && { "quorum:ingress.expose": ingress.expose }),
    },
  });
}
