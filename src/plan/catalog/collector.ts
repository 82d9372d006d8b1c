import { ports } from "./monitoring-parts.ts";

/** Where the OpenTelemetry Collector looks for its configuration in the official image. */
export const collectorConfigFile = "/etc/otelcol-contrib/config.yaml";

/** Memory usage above which a collector accepts less data and collects garbage sooner, so that it is not OOMKilled. */
export function collectorMemory(memoryMiB: number): { readonly limitMiB: number; readonly spikeMiB: number } {
  return { limitMiB: Math.floor(memoryMiB * 0.8), spikeMiB: Math.floor(memoryMiB * 0.2) };
}

/** Settings of its memory_limiter. */
export function memoryLimiter(memoryMiB: number) {
  const { limitMiB, spikeMiB } = collectorMemory(memoryMiB);
  return { check_interval: "1s", limit_mib: limitMiB, spike_limit_mib: spikeMiB };
}

/** Names of a collector's own metrics, with Prometheus' naming rules: the default differs between its releases. */
export const ownMetrics = {
  readers: [
    {
      pull: {
        exporter: {
          prometheus: {
            host: "0.0.0.0",
            port: ports.collectorMetrics,
            without_type_suffix: false,
            without_units: false,
            without_scope_info: true,
          },
        },
      },
    },
  ],
};
