import { certManagerChart } from "../plan/enums/index.ts";
import type { ImageCatalog } from "../plan/images/index.ts";
import { certManagerMetricsPort, certManagerObjects, certManagerValues, routesOf } from "../plan/ingress/index.ts";
import { type DetectedCluster, detectedTarget } from "../plan/monitoring/scrape/index.ts";
import { merge } from "../plan/objects/index.ts";
import { mapValues } from "../plan/util/index.ts";
import type { Sections } from "./checks.ts";
import type { ChartEntry } from "./load-balancer-charts.ts";
import { chartsSchema } from "./schema/manifests.ts";

export const acmeKey = "quorum:ingress.acme";
const { name, repository, namespace } = certManagerChart;

/** cert-manager as a chart of the stack, with its issuer. */
export function acmeCharts(
  { ingress, images, namespaces, services }: Pick<Sections, "ingress" | "images" | "namespaces" | "services">,
  catalog: ImageCatalog,
): Record<string, ChartEntry> {
  const { acme } = ingress;
  if (acme === undefined) return {};
  const version = catalog["cert-manager-controller"]?.tag;
  const entry = {
    ...(acme.chart === undefined ? { chart: name, repository, version } : { chart: acme.chart }),
    namespace,
    podSecurity: "restricted",
    values: merge(certManagerValues({ ...images, catalog }, routesOf(services).length > 0), acme.values),
  };
  const more = { key: acmeKey, objects: certManagerObjects(acme, ingress, namespaces.monitoring) };
  return mapValues(chartsSchema.parse({ [name]: entry }), (chart) => ({ ...chart, ...more }));
}

/** The stack's own cert-manager is scraped from the first `up` on, before it can be detected. */
export function withAcmeTarget(
  found: DetectedCluster | undefined,
  { acme }: Sections["ingress"],
): DetectedCluster | undefined {
  if (acme === undefined) return found;
  const pods = { namespace, labels: { "app.kubernetes.io/name": name }, port: certManagerMetricsPort };
  const others = found?.scrape.filter(({ job }) => job !== name) ?? [];
  return { ...found, scrape: [...others, detectedTarget(name, pods, { honorLabels: true })] };
}
