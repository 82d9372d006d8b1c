import { keyOf, type PartName, parts, type PartSettings, settingsOf } from "../catalog/index.ts";
import { doubled, sizing, type SizingInputs } from "../monitoring/sizing/index.ts";
import { mapOf, valueAt } from "../util/index.ts";
import type { Requests } from "./requests.ts";

/** What the monitoring requests on own servers: a little more than it uses in a small cluster. Its limits are in the table `parts`. */
const ofMonitoring = {
  prometheus: { cpuMillis: 50, memoryMiB: 320 },
  alertmanager: { cpuMillis: 5, memoryMiB: 32 },
  dashboards: { cpuMillis: 5, memoryMiB: 16 },
  victoriaLogs: { cpuMillis: 10, memoryMiB: 64 },
  logAgent: { cpuMillis: 25, memoryMiB: 64 },
  eventCollector: { cpuMillis: 5, memoryMiB: 40 },
  gateway: { cpuMillis: 5, memoryMiB: 40 },
  kubeStateMetrics: { cpuMillis: 10, memoryMiB: 40 },
  nodeExporter: { cpuMillis: 5, memoryMiB: 24 },
  metricsServer: { cpuMillis: 10, memoryMiB: 40 },
} as const satisfies Partial<Record<PartName, Requests>>;

/** The same for each of the two pods of local volumes. */
const localPath: Requests = { cpuMillis: 5, memoryMiB: 24 };

/** The same for a tenant, whose Prometheus has only the series of its own namespaces, up to this estimate of them. */
const ofTenant = {
  series: 10_000,
  prometheus: { cpuMillis: 15, memoryMiB: 48 },
  alertmanager: { cpuMillis: 2, memoryMiB: 20 },
  blackboxExporter: { cpuMillis: 2, memoryMiB: 14 },
  databaseExporter: { cpuMillis: 3, memoryMiB: 9 },
} as const;

type MeasuredPart = keyof typeof ofMonitoring;

/** The requests that replace those of a component's pods. */
export type MeasuredRequests = Readonly<
  Record<MeasuredPart | "localPath", Partial<Requests>> &
    Partial<Record<"blackboxExporter" | "databaseExporter", Requests>>
>;

/**
 * The measured requests that apply to a stack. A size that its file sets, or that has grown with the cluster, is requested in full.
 *
 * @param written the sections of the stack file
 */
export function measuredRequests(
  stack: SizingInputs & { readonly monitoring: PartSettings<Requests, MeasuredPart> },
  written: unknown,
): MeasuredRequests {
  const { memoryMiB, cpuMillis } = ofMonitoring.prometheus;
  const { series, prometheus, alertmanager, ...exporters } = ofTenant;
  const [size, isTenant] = [sizing(stack), stack.monitoring.fromOwner === true];
  const measured = {
    ...ofMonitoring,
    prometheus: { cpuMillis, memoryMiB: doubled(memoryMiB, size.memoryMiB) },
    ...(isTenant && {
      alertmanager,
      prometheus: { ...prometheus, memoryMiB: prometheus.memoryMiB * doubled(1, size.series / series) },
    }),
  };
  const entries = (Object.keys(measured) as MeasuredPart[]).map((name) => {
    const given = mapOf(valueAt(written, keyOf(name).replace("quorum:", "").split(".")));
    const sizes = settingsOf<Requests, MeasuredPart>(name, stack.monitoring);
    const requests = (["cpuMillis", "memoryMiB"] as const)
      .filter((resource) => given[resource] === undefined && sizes[resource] === parts[name].defaults[resource])
      .map((resource) => [resource, Math.min(measured[name][resource], sizes[resource])] as const);
    return [name, Object.fromEntries(requests)] as const;
  });
  return { ...Object.fromEntries(entries), localPath, ...(isTenant && exporters) } as MeasuredRequests;
}
