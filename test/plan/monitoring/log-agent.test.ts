import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { agentConfig, agentState, eventsConfig } from "../../../src/plan/monitoring/logs/log-agent.ts";

const settings = { namespace: "watch", memoryMiB: 200, redact: ["cust-[0-9]{8}"] };
interface Config {
  readonly receivers: Record<string, Record<string, unknown>>;
  readonly processors: Record<string, Record<string, unknown>>;
  readonly exporters: { readonly otlphttp: Record<string, unknown> & { readonly sending_queue: object } };
  readonly extensions: Record<string, unknown>;
  readonly service: { readonly pipelines: Record<string, { readonly processors: string[] }> };
}

describe("the log agent's configuration", () => {
  const config = parse(agentConfig(settings)) as Config;

  test("reads every pod's and the node's log files, and resumes at its last position", () => {
    expect(config.receivers["filelog/pods"]).toMatchObject({
      include: ["/var/log/pods/*/*/*.log", "/var/log/pods/*/*/*.log.????????-??????"],
      start_at: "beginning",
      storage: "file_storage",
    });
    expect(config.receivers["filelog/node"]?.["include"]).toEqual(
      expect.arrayContaining(["/var/log/kubelet.log", "/var/log/syslog", "/var/log/kubernetes/audit/*.log"]),
    );
    expect(config.extensions["file_storage"]).toMatchObject({ directory: agentState, recreate: true });
  });

  test("keeps lines on the node while Loki is unavailable, and drops none", () => {
    expect(config.exporters.otlphttp).toMatchObject({
      endpoint: "http://loki.watch.svc:3100/otlp",
      retry_on_failure: { max_elapsed_time: "0s" },
      sending_queue: { storage: "file_storage", block_on_overflow: true },
    });
    for (const receiver of Object.values(config.receivers))
      expect(receiver["retry_on_failure"]).toEqual({ enabled: true, max_elapsed_time: "0s" });
  });

  test("stays within its memory", () => {
    expect(config.processors["memory_limiter"]).toMatchObject({ limit_mib: 160, spike_limit_mib: 40 });
    for (const { processors } of Object.values(config.service.pipelines)) expect(processors[0]).toBe("memory_limiter");
  });
});

describe("the configuration for events", () => {
  test("reads events, and redacts the same secrets in them", () => {
    const config = parse(eventsConfig(settings)) as Config;
    expect(Object.keys(config.receivers)).toEqual(["k8s_events"]);
    expect(JSON.stringify(config.processors["transform/events"])).toContain("cust-[0-9]{8}");
    expect(config.exporters.otlphttp.sending_queue).not.toHaveProperty("storage");
  });
});
