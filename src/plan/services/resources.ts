import { serviceDefaults } from "./service-defaults.ts";

/** Resource requests and limits of a container, as configured. */
export interface ResourceSettings {
  /** CPU request in millicores. @default 100 */
  readonly cpuMillis?: number | undefined;
  /** CPU limit in millicores. @default twice cpuMillis, at least 1000: start-up needs more than the service itself */
  readonly cpuLimitMillis?: number | undefined;
  /** Memory request. @default 128 */
  readonly memoryMiB?: number | undefined;
  /** Memory limit. @default memoryMiB */
  readonly memoryLimitMiB?: number | undefined;
  /** Ephemeral storage limit, for its own disk, its logs and /tmp together. @default 256 */
  readonly ephemeralMiB?: number | undefined;
}

/** The same with all defaults applied. */
export interface PlannedResources {
  readonly cpuMillis: number;
  readonly cpuLimitMillis: number;
  readonly memoryMiB: number;
  readonly memoryLimitMiB: number;
  /** Ephemeral storage request: a quarter of the limit, as most services write only their logs. */
  readonly ephemeralRequestMiB: number;
  readonly ephemeralMiB: number;
}

/** quorum's keys for Kubernetes' own, each with the size of its unit. */
export const resourceKeys = {
  "requests.cpu": ["cpuMillis", 0.001],
  "limits.cpu": ["cpuLimitMillis", 0.001],
  "requests.memory": ["memoryMiB", 2 ** 20],
  "limits.memory": ["memoryLimitMiB", 2 ** 20],
  "limits.ephemeral-storage": ["ephemeralMiB", 2 ** 20],
} as const;

/** Lowest CPU limit by default: start-up of a runtime needs more than the service itself. */
const minCpuLimitMillis = 1000;

export function planResources(settings: ResourceSettings = {}): PlannedResources {
  const cpuMillis = settings.cpuMillis ?? 100;
  const memoryMiB = settings.memoryMiB ?? 128;
  const ephemeralMiB = settings.ephemeralMiB ?? 256;
  return {
    cpuMillis,
    cpuLimitMillis: settings.cpuLimitMillis ?? Math.max(minCpuLimitMillis, 2 * cpuMillis),
    memoryMiB,
    memoryLimitMiB: Math.max(memoryMiB, settings.memoryLimitMiB ?? 0),
    ephemeralRequestMiB: Math.ceil(ephemeralMiB / 4),
    ephemeralMiB,
  };
}

/** A service's resources with its default limits. */
export function serviceResources(role: string | undefined, settings: ResourceSettings = {}): ResourceSettings {
  const { limits } = serviceDefaults({ role });
  if (limits === undefined) return settings;
  return {
    ...settings,
    memoryLimitMiB: settings.memoryLimitMiB ?? Math.max(limits.memoryMiB, settings.memoryMiB ?? 0),
    ephemeralMiB: settings.ephemeralMiB ?? limits.ephemeralMiB,
  };
}
