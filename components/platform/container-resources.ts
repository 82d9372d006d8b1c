import type * as k8s from "@pulumi/kubernetes";
import type { Quantities } from "../../src/plan/security/index.ts";
import { planResources, type ResourceSettings } from "../../src/plan/services/index.ts";

/** Resource requests and limits of a container, as Kubernetes expects them. */
export function containerResources(settings: ResourceSettings = {}): k8s.types.input.core.v1.ResourceRequirements {
  const { cpuMillis, cpuLimitMillis, memoryMiB, memoryLimitMiB, ephemeralRequestMiB, ephemeralMiB } =
    planResources(settings);
  return {
    requests: quantities({ cpuMillis, memoryMiB, ephemeralMiB: ephemeralRequestMiB }),
    limits: quantities({ cpuMillis: cpuLimitMillis, memoryMiB: memoryLimitMiB, ephemeralMiB }),
  };
}

/** Amounts of each resource, as Kubernetes expects them. */
export function quantities({ cpuMillis, memoryMiB, ephemeralMiB }: Quantities): Record<string, string> {
  return {
    cpu: cpuQuantity(cpuMillis),
    memory: binaryQuantity(memoryMiB),
    "ephemeral-storage": binaryQuantity(ephemeralMiB),
  };
}

/** Millicores in the API server's canonical form, so that no preview shows a change: whole cores without a unit. */
export function cpuQuantity(millis: number): string {
  return millis % 1000 === 0 ? String(millis / 1000) : `${millis}m`;
}

/** Mebibytes in the API server's canonical form: in the largest unit without a fraction. */
export function binaryQuantity(mebibytes: number): string {
  const units = { Ti: 1024 ** 2, Gi: 1024 };
  const fitting = Object.entries(units).find(([, size]) => mebibytes >= size && mebibytes % size === 0);
  const [unit, size] = fitting ?? ["Mi", 1];
  return `${mebibytes / size}${unit}`;
}
