import { linesPerDay } from "./log-sizing.ts";
import { parts } from "../../catalog/index.ts";
import { type CountInputs, nodesOf, podsOfCluster } from "./pod-counts.ts";
import { sizing, type SizingInputs } from "./sizing.ts";

/** Inputs for sizing a stack's components: the size of its cluster, and its workloads. */
export type PartSizeInputs = SizingInputs & CountInputs;

const hoursPerDay = 24;
/** Maximum hours for which Loki keeps a line in memory (its max_chunk_age). */
const lokiHours = 2;

/** Resources that a component needs in a cluster: MiB, and millicores if they grow too. */
interface Size {
  readonly memoryMiB: number;
  readonly cpuMillis?: number;
}

/** CPU time per sample: scraping, storage and rules. Measured on stack dev, whose 2,440 samples per second took 0.032 to 0.043 cores. */
const cpuMillisPerSample = 0.015;

/**
 * Resources of components whose load grows with the cluster. The others run on each node, or have the same load in a
 * large cluster as in a small one.
 */
const needed = {
  prometheus: (inputs) => {
    const { series, memoryMiB } = sizing(inputs);
    return {
      memoryMiB,
      cpuMillis: (series / inputs.monitoring.prometheus.scrapeIntervalSeconds) * cpuMillisPerSample,
    };
  },
  kubeStateMetrics: (inputs) => ({ memoryMiB: 50 + 0.07 * podsOfCluster(inputs, nodesOf(inputs)) }),
  /** @see https://github.com/kubernetes-sigs/metrics-server, "Scaling" */
  metricsServer: (inputs) => ({ memoryMiB: 2 * nodesOf(inputs) }),
  loki: (inputs) => ({ memoryMiB: 256 + (linesPerDay(inputs) * lokiHours) / hoursPerDay }),
  victoriaLogs: (inputs) => ({ memoryMiB: 128 + 0.02 * podsOfCluster(inputs, nodesOf(inputs)) }),
} as const satisfies Readonly<Record<string, (inputs: PartSizeInputs) => Size>>;

type Growing = keyof typeof needed;

/**
 * Sizes the memory and CPU of monitoring components for a cluster of this size, unless the stack file sets them. Sizes
 * grow by doubling, so that a few more nodes restart nothing.
 *
 * @param given names of the settings in the stack file, by component
 */
export function withSizes<Monitoring extends Readonly<Record<Growing, Required<Size>>>>(
  monitoring: Monitoring,
  given: Readonly<Record<string, readonly string[]>>,
  inputs: PartSizeInputs,
): Monitoring {
  const sized = (Object.keys(needed) as Growing[]).map((name) => {
    const defaults: Required<Size> = parts[name].defaults;
    const sizes = (Object.entries(needed[name](inputs)) as [keyof Size, number][])
      .filter(([size]) => given[name]?.includes(size) !== true)
      .map(([size, min]) => [size, doubled(defaults[size], min)]);
    return [name, { ...monitoring[name], ...(Object.fromEntries(sizes) as Partial<Size>) }];
  });
  return { ...monitoring, ...(Object.fromEntries(sized) as Partial<Monitoring>) };
}

/** A default size, doubled until it reaches the minimum. */
export function doubled(defaults: number, min: number): number {
  return defaults * 2 ** Math.max(0, Math.ceil(Math.log2(min / defaults)));
}
