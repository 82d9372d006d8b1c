import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { gatewayConfig, type GatewaySettings } from "../../../src/plan/monitoring/logs/gateway-config.ts";

const all: GatewaySettings = { zipkin: true, loki: true, samplePercent: 100, redact: [], memoryMiB: 200 };
interface Config {
  readonly processors: Record<string, Record<string, unknown>>;
  readonly exporters: Record<string, Record<string, unknown>>;
  readonly service: {
    readonly pipelines: Record<string, { readonly processors: string[]; readonly exporters: string[] }>;
  };
}
const read = (settings: Partial<GatewaySettings> = {}) => parse(gatewayConfig({ ...all, ...settings })) as Config;

describe("the gateway's configuration", () => {
  test("sends traces to Zipkin and logs to Loki, if they are enabled", () => {
    const sinks = (settings: Partial<GatewaySettings>) =>
      Object.entries(read(settings).service.pipelines).map(([signal, { exporters }]) => [signal, ...exporters]);
    expect(sinks({})).toEqual([
      ["traces", "zipkin"],
      ["logs", "otlphttp/loki"],
    ]);
    expect(sinks({ loki: false })).toEqual([["traces", "zipkin"]]);
    expect(sinks({ zipkin: false })).toEqual([["logs", "otlphttp/loki"]]);
    expect(Object.keys(read({ zipkin: false }).exporters)).toEqual(["otlphttp/loki"]);
  });

  test("redacts secrets before export, and limits its memory first", () => {
    const { pipelines } = read().service;
    expect(pipelines["traces"]?.processors).toEqual(["memory_limiter", "transform/traces", "batch"]);
    expect(pipelines["logs"]?.processors).toEqual(["memory_limiter", "transform/logs", "batch"]);
    const custom = read({ redact: ["cust-[0-9]{8}"] }).processors;
    for (const signal of ["traces", "logs"])
      expect(JSON.stringify(custom[`transform/${signal}`])).toContain("cust-[0-9]{8}");
  });

  test("samples traces if configured, before any other processing", () => {
    expect(read({ samplePercent: 100 }).processors).not.toHaveProperty("probabilistic_sampler");
    const { processors, service } = read({ samplePercent: 10 });
    expect(processors["probabilistic_sampler"]).toEqual({ sampling_percentage: 10 });
    expect(service.pipelines["traces"]?.processors).toEqual([
      "memory_limiter",
      "probabilistic_sampler",
      "transform/traces",
      "batch",
    ]);
    expect(service.pipelines["logs"]?.processors).not.toContain("probabilistic_sampler");
  });

  test("retries and queues for a blocked exporter, up to a limit", () => {
    for (const exporter of Object.values(read().exporters))
      expect(exporter).toMatchObject({
        retry_on_failure: { max_elapsed_time: "300s" },
        sending_queue: { sizer: "items", queue_size: 10_000 },
      });
  });

  test("stays within its memory", () => {
    expect(read().processors["memory_limiter"]).toMatchObject({ limit_mib: 160, spike_limit_mib: 40 });
  });
});
