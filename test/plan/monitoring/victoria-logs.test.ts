import { describe, expect, test } from "vitest";
import { linesOfTrace, victoriaLogsFlags } from "../../../src/plan/monitoring/logs/victoria-logs.ts";

const settings = { retentionDays: 14, storageGiB: 10 };

describe("VictoriaLogs' command line", () => {
  test("keeps lines for the retention period, and drops the oldest before the volume is full", () => {
    expect(victoriaLogsFlags(9428, settings)).toEqual(
      expect.arrayContaining(["-retentionPeriod=14d", "-retention.maxDiskSpaceUsageBytes=8192MiB"]),
    );
  });

  test("serves HTTPS if the components have certificates", () => {
    const flags = victoriaLogsFlags(9428, { ...settings, tls: true });
    expect(flags).toContain("-tls");
    expect(flags.filter((flag) => /^-tls(Cert|Key)File=\//.test(flag))).toHaveLength(2);
    expect(victoriaLogsFlags(9428, settings).join(" ")).not.toContain("-tls");
  });
});

test("Zipkin's link to a trace's logs has a placeholder for the ID", () => {
  expect(linesOfTrace("https://logs.example.com")).toBe(
    "https://logs.example.com/select/vmui/?#/?query=trace_id%3A{traceId}&g0.relative_time=last_7_days",
  );
});
