import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { streamLabels } from "../../../src/plan/monitoring/logs/log-fields.ts";
import { lokiConfig } from "../../../src/plan/monitoring/logs/loki.ts";

const settings = { retentionDays: 14, memoryMiB: 512 };

describe("Loki's configuration", () => {
  const config = parse(lokiConfig(settings)) as Record<string, Record<string, unknown>>;

  test("keeps lines for the retention period, and accepts late lines for as long", () => {
    expect(config["limits_config"]).toMatchObject({ retention_period: "336h", reject_old_samples_max_age: "336h" });
    expect(config["compactor"]).toMatchObject({ retention_enabled: true, delete_request_store: "filesystem" });
  });

  test("has the labels that the collectors set, and infers none", () => {
    expect(config["limits_config"]).toMatchObject({
      discover_service_name: [],
      discover_log_levels: false,
      otlp_config: {
        resource_attributes: {
          ignore_defaults: true,
          attributes_config: [{ action: "index_label", attributes: [...streamLabels] }],
        },
      },
    });
  });

  test("disables usage reporting", () => {
    expect(config["analytics"]).toEqual({ reporting_enabled: false });
  });

  test("replays its write-ahead log within its memory", () => {
    expect(config["ingester"]).toMatchObject({ wal: { enabled: true, replay_memory_ceiling: "204MB" } });
  });
});
