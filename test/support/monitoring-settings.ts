import { partNames, rows } from "../../src/plan/catalog/monitoring-parts.ts";
import { keyOf, type PartSettings } from "../../src/plan/catalog/present-parts.ts";

/** Components whose settings are directly below `quorum:monitoring`. */
const direct = partNames.filter((name) => keyOf(name) === `quorum:monitoring.${name}`);

/** The same settings for every component, as in a stack file. */
export function everyPart<One>(one: One): PartSettings<One> {
  const parts = Object.fromEntries(direct.map((name) => [name, one]));
  return { ...parts, collector: { agent: one, gateway: one } } as unknown as PartSettings<One>;
}

/** Each component's defaults in a stack with its own cluster, as far as the table has them. */
export function defaultPartSettings(): Record<string, object> {
  const present = { owned: true, ownControlPlane: true, watched: true, taken: true, grafana: true, builds: true };
  const context = { ...present, lacksMetrics: false, notifies: false };
  return Object.fromEntries(
    direct.map((name) => [name, { enabled: rows[name].enabledWhen?.(context) ?? true, ...rows[name].defaults }]),
  );
}

const stored = { enabled: false, cpuMillis: 0, memoryMiB: 0, replicas: 1, storageGiB: 0 };

/** Monitoring settings without any component, for tests about something else or about a single component. */
export const noMonitoring = {
  ...everyPart({ enabled: false, cpuMillis: 0, memoryMiB: 0 }),
  prometheus: stored,
  alertmanager: { ...stored, receivers: {} },
};

/** A stack file section with every component in the table, and the overrides in `more`. */
export function withAllMonitoring(more: Readonly<Record<string, object>> = {}): Record<string, object> {
  return { ...more, ...Object.fromEntries(direct.map((name) => [name, { enabled: true, ...more[name] }])) };
}

/** A stack file section without any component. */
export const monitoringOff = { ...everyPart({ enabled: false }), collector: { agent: { enabled: false } } };
