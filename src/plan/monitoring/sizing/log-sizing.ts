import { oneProblem, type Problem } from "../../util/index.ts";
import type { Slice, StackKeys } from "../../../config/schema/slice.ts";
import { type CountInputs, nodesOf, podsOfCluster, servingPods } from "./pod-counts.ts";

/** Loki's storage settings. */
export interface LogStorage extends Slice<
  StackKeys["monitoring"]["loki"],
  "enabled" | "retentionDays" | "storageGiB" | "expectedMiBPerDay?"
> {
  /** Object storage for the logs, instead of the volume. */
  readonly s3?: object | undefined;
}

/** Settings of a stack that determine its log volume. */
export type LogInputs = CountInputs & { readonly monitoring: { readonly loki: LogStorage } };

/** Storage requirements of a stack's logs. */
export interface LogSizing {
  /** Size as written. */
  readonly mebibytesPerDay: number;
  /** Disk usage over the whole retention period. */
  readonly diskGiB: number;
  /** Days until the volume is full. */
  readonly days: number;
  /** Minimum volume size for the whole retention period. */
  readonly storageGiB: number;
}

/**
 * MiB of logs per day. Measured from what the agent of a host of stack dev sent, including a job each minute: 40 of the
 * kubelet and the container runtime, 2 of events, 0.5 to 2 of a mostly idle pod. A service is assumed to write a line
 * of 250 bytes, the sample app's length, each second.
 */
const mebibytesOf = { node: 40, events: 2, quietPod: 2, servicePod: 20 } as const;

/**
 * Ratio of stored to written size, including index and fields: 0.16 measured on stack dev; more if streams are so
 * sparse that each file is nearly empty.
 */
const storedShare = 0.25;
/** Share of the volume that logs may fill: the rest is for the write-ahead log, and for expired logs that are not deleted yet. */
const lineShare = 0.8;
const mebibytesPerGibibyte = 1024;
const key = "quorum:monitoring.loki";

/** The amount of logs of a stack, and the storage that they need: from its configuration, or from `expectedMiBPerDay`. */
export function logSizing(inputs: LogInputs): LogSizing {
  const { expectedMiBPerDay, retentionDays: requestedDays, storageGiB, s3 } = inputs.monitoring.loki;
  // With object storage, the volume only has logs that are not uploaded yet, and a cache.
  const retentionDays = s3 === undefined ? requestedDays : 1;
  const mebibytesPerDay = expectedMiBPerDay ?? linesPerDay(inputs);
  const storedPerDay = (mebibytesPerDay * storedShare) / mebibytesPerGibibyte;
  return {
    mebibytesPerDay,
    diskGiB: storedPerDay * retentionDays,
    days: (storageGiB * lineShare) / storedPerDay,
    storageGiB: Math.max(1, Math.ceil((storedPerDay * retentionDays) / lineShare)),
  };
}

/** The same as a sentence, for a preview. */
export function logSizingText({ mebibytesPerDay, diskGiB, days }: LogSizing, storage: LogStorage): string {
  const { retentionDays, storageGiB, s3 } = storage;
  if (s3 !== undefined)
    return `loki: about ${mebibytesPerDay} MiB of logs per day, stored for ${retentionDays} days in s3`;
  return [
    `loki: about ${mebibytesPerDay} MiB of logs per day, ${Math.ceil(diskGiB * 10) / 10} GiB for ${retentionDays} days`,
    `the volume of ${storageGiB} GiB fits ${Math.floor(days)} days`,
  ].join("; ");
}

/**
 * Checks whether Loki's volume is large enough for the retention period: Loki deletes nothing earlier, and a full
 * volume accepts no more logs.
 */
export function logSizingProblems(inputs: LogInputs): Problem[] {
  const { loki } = inputs.monitoring;
  if (!loki.enabled) return [];
  const size = logSizing(inputs);
  if (size.storageGiB <= loki.storageGiB) return [];
  return oneProblem(`${key}.retentionDays`, {
    value: loki.retentionDays,
    rule: `about ${size.mebibytesPerDay} MiB of logs per day fill a volume of ${loki.storageGiB} GiB in ${Math.floor(size.days)} days`,
    fix: `set storageGiB to ${size.storageGiB} or more, or expectedMiBPerDay if there are fewer`,
  });
}

/** Streams per container, including those of recently deleted pods. */
const streamsPerPod = 4;

/** Active streams of a log storage: at least one for each pod. */
export function streamsOf(inputs: CountInputs): number {
  return Math.max(10_000, streamsPerPod * podsOfCluster(inputs, nodesOf(inputs)));
}

/** In MiB. Without the log agent, as on a shared platform, there are only logs that services send themselves. */
export function linesPerDay(inputs: CountInputs): number {
  const nodes = nodesOf(inputs);
  const servicePods = servingPods(inputs, nodes);
  const services = servicePods * mebibytesOf.servicePod;
  if (!inputs.monitoring.collector.agent.enabled) return Math.max(1, services);
  const quietPods = podsOfCluster(inputs, nodes) - servicePods;
  return services + quietPods * mebibytesOf.quietPod + nodes * (mebibytesOf.node + mebibytesOf.events);
}
