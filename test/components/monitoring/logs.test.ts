import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { EventCollector } from "../../../components/monitoring/event-collector.ts";
import { LogAgent } from "../../../components/monitoring/log-agent.ts";
import type { LogCollectorArgs } from "../../../components/monitoring/log-collector.ts";
import { Loki, type LokiArgs } from "../../../components/monitoring/loki.ts";
import { VictoriaLogs, type VictoriaLogsArgs } from "../../../components/monitoring/victoria-logs.ts";
import { record } from "../../support/recorder.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- recorded inputs have no types of their own */

describe("Loki", () => {
  const args: LokiArgs = { namespace: "watch", image: "loki:3" };
  const make = (more: Partial<LokiArgs> = {}, preview = false) =>
    record(() => void new Loki("loki", { ...args, ...more }), { preview });
  const server = async (more: Partial<LokiArgs> = {}) => (await make(more)).get("loki-server").inputs as any;

  it.each([true, false])("creates the same objects (preview %s)", async (preview) => {
    expect((await make({}, preview)).names().slice(1).sort()).toEqual([
      "kubernetes:apps/v1:StatefulSet::loki-server",
      "kubernetes:core/v1:ConfigMap::loki-config",
      "kubernetes:core/v1:Service::loki-headless",
      "kubernetes:core/v1:Service::loki-service",
      "kubernetes:core/v1:ServiceAccount::loki-account",
      "quorum:monitoring:Loki::loki",
    ]);
  });

  it("stores logs on a volume for the given days, and retains the volume as configured", async () => {
    const recording = await make({ retentionDays: 3, storageGiB: 7, storageClassName: "fast", retainVolume: false });
    const data = recording.get("loki-config").inputs["data"] as Record<string, string>;
    expect(parse(data["config.yaml"] ?? "")).toMatchObject({
      limits_config: { retention_period: "72h" },
      compactor: { retention_enabled: true },
      analytics: { reporting_enabled: false },
    });
    const { spec } = recording.get("loki-server").inputs as any;
    expect(spec.persistentVolumeClaimRetentionPolicy.whenDeleted).toBe("Delete");
    expect(spec.volumeClaimTemplates[0].spec).toEqual({
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "7Gi" } },
      storageClassName: "fast",
    });
    expect((await server()).spec.persistentVolumeClaimRetentionPolicy.whenDeleted).toBe("Retain");
  });

  it("restarts when its configuration changes", async () => {
    const hash = async (more: Partial<LokiArgs>) =>
      (await server(more)).spec.template.metadata.annotations["quorum.dev/config-hash"] as string;
    expect(await hash({ retentionDays: 3 })).not.toBe(await hash({ retentionDays: 4 }));
    expect(await hash({ retentionDays: 3 })).toBe(await hash({ retentionDays: 3, storageGiB: 20 }));
  });

  it("writes only to its volumes, as an unprivileged user", async () => {
    const pod = (await server()).spec.template.spec;
    expect(pod).toMatchObject({
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 10_001, fsGroup: 10_001 },
    });
    expect(pod.containers[0].securityContext).toMatchObject({ readOnlyRootFilesystem: true });
    expect(pod.containers[0].volumeMounts).toEqual([
      { name: "config", mountPath: "/etc/loki", readOnly: true },
      { name: "data", mountPath: "/loki" },
      { name: "tmp", mountPath: "/tmp" },
    ]);
  });

  it("is accessible externally only when exposed, through a separate Service", async () => {
    const recording = await make({ expose: { port: 80 } });
    expect((recording.get("loki-service").inputs as any).spec).toMatchObject({
      type: "ClusterIP",
      ports: [{ port: 3100 }],
    });
    expect(recording.get("loki-public").inputs as any).toMatchObject({
      metadata: { name: "loki-public" },
      spec: { type: "LoadBalancer", ports: [{ port: 80, targetPort: "http" }] },
    });
  });
});

describe("VictoriaLogs", () => {
  const args: VictoriaLogsArgs = { namespace: "watch", image: "victoria-logs:v1" };
  const make = (more: Partial<VictoriaLogsArgs> = {}, preview = false) =>
    record(() => void new VictoriaLogs("victoria-logs", { ...args, ...more }), { preview });
  const server = async (more: Partial<VictoriaLogsArgs> = {}) =>
    ((await make(more)).get("victoria-logs-server").inputs as any).spec;

  it.each([true, false])("creates the same objects (preview %s)", async (preview) => {
    expect((await make({}, preview)).names().slice(1).sort()).toEqual([
      "kubernetes:apps/v1:StatefulSet::victoria-logs-server",
      "kubernetes:core/v1:Service::victoria-logs-headless",
      "kubernetes:core/v1:Service::victoria-logs-service",
      "kubernetes:core/v1:ServiceAccount::victoria-logs-account",
      "quorum:monitoring:VictoriaLogs::victoria-logs",
    ]);
  });

  it("stores logs on a volume, limited by the volume's size", async () => {
    const spec = await server({ retentionDays: 3, storageGiB: 10, retainVolume: false });
    expect(spec.persistentVolumeClaimRetentionPolicy.whenDeleted).toBe("Delete");
    expect(spec.volumeClaimTemplates[0]).toMatchObject({
      metadata: { name: "data" },
      spec: { resources: { requests: { storage: "10Gi" } } },
    });
    const [container] = spec.template.spec.containers;
    expect(container.args).toEqual(
      expect.arrayContaining(["-retentionPeriod=3d", "-retention.maxDiskSpaceUsageBytes=8192MiB"]),
    );
    expect(container.volumeMounts).toEqual([{ name: "data", mountPath: "/victoria-logs-data" }]);
    expect(container.securityContext).toMatchObject({ readOnlyRootFilesystem: true });
  });

  it("serves and is probed over HTTPS if it has a certificate", async () => {
    const [container] = (await server({ tls: { secretName: "logs-tls", serves: true } })).template.spec.containers;
    expect(container.args).toContain("-tlsCertFile=/etc/tls/tls.crt");
    expect(container.readinessProbe.httpGet).toEqual({ path: "/health", port: "http", scheme: "HTTPS" });
  });

  it("is accessible externally only when exposed", async () => {
    expect((await make({ expose: { port: 80 } })).get("victoria-logs-public").inputs as any).toMatchObject({
      spec: { type: "LoadBalancer", ports: [{ port: 80, targetPort: "http" }] },
    });
  });
});

const collectorArgs: LogCollectorArgs = {
  namespace: "nodes",
  image: "otel:0.164.0",
  lokiNamespace: "watch",
  redact: ["cust-[0-9]+"],
};
const configOf = (inputs: any) => parse(inputs.data["config.yaml"] as string);

describe("the log agent", () => {
  const make = () => record(() => void new LogAgent("otel-agent", collectorArgs));

  it("reads the host's logs, and can write only to its own directory", async () => {
    const { spec } = (await make()).get("otel-agent-daemonset").inputs as any;
    const pod = spec.template.spec;
    expect(pod.tolerations).toEqual([{ operator: "Exists" }]);
    expect(pod.affinity).toHaveProperty("nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution");
    expect(pod.hostNetwork).toBeUndefined();
    const mounts = pod.containers[0].volumeMounts as { name: string; readOnly?: boolean }[];
    expect(mounts.filter(({ readOnly }) => readOnly !== true).map(({ name }) => name)).toEqual(["state"]);
    expect(pod.volumes.filter((volume: any) => volume.hostPath).map((volume: any) => volume.hostPath.path)).toEqual([
      "/var/log",
      "/var/lib/quorum/otel-agent",
    ]);
    expect(pod.containers[0].securityContext).toEqual({
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: ["DAC_READ_SEARCH"] },
      privileged: false,
      readOnlyRootFilesystem: true,
    });
  });

  it("can read only pods, for their labels", async () => {
    const recording = await make();
    expect((recording.get("otel-agent-role").inputs as any).rules).toEqual([
      { apiGroups: [""], resources: ["pods"], verbs: ["get", "list", "watch"] },
    ]);
    expect((recording.get("otel-agent-binding").inputs as any).subjects).toEqual([
      { kind: "ServiceAccount", name: "otel-agent", namespace: "nodes" },
    ]);
  });

  it("exports to every configured store", async () => {
    const args: LogCollectorArgs = { ...collectorArgs, stores: ["loki", "victoriaLogs"] };
    const recording = await record(() => void new LogAgent("otel-agent", args));
    const config = configOf(recording.get("otel-agent-config").inputs);
    const names = ["otlphttp", "otlphttp/victoria-logs"];
    expect(Object.keys(config.exporters)).toEqual(names);
    expect(config.exporters["otlphttp/victoria-logs"].logs_endpoint).toBe(
      "http://victoria-logs.watch.svc:9428/insert/opentelemetry/v1/logs",
    );
    expect(config.service.pipelines["logs/pods"].exporters).toEqual(names);
  });

  it("exports to Loki in its namespace, and redacts the stack's secret patterns", async () => {
    const config = configOf((await make()).get("otel-agent-config").inputs);
    expect(config.exporters.otlphttp.endpoint).toBe("http://loki.watch.svc:3100/otlp");
    for (const name of ["transform/pods", "transform/node"])
      expect(JSON.stringify(config.processors[name])).toContain("cust-[0-9]+");
  });
});

describe("the event collector", () => {
  const make = () => record(() => void new EventCollector("otel-events", { ...collectorArgs, namespace: "watch" }));

  it("never runs two pods, so that no event is duplicated", async () => {
    expect(((await make()).get("otel-events-deployment").inputs as any).spec).toMatchObject({
      replicas: 1,
      strategy: { type: "Recreate" },
    });
  });

  it("can read only events, and has no access to the host", async () => {
    const recording = await make();
    expect((recording.get("otel-events-role").inputs as any).rules).toEqual([
      { apiGroups: [""], resources: ["events"], verbs: ["get", "list", "watch"] },
    ]);
    const pod = (recording.get("otel-events-deployment").inputs as any).spec.template.spec;
    expect(pod.volumes).toEqual([{ name: "config", configMap: { name: "otel-events" } }]);
    expect(pod.securityContext.runAsNonRoot).toBe(true);
  });

  it("redacts the stack's secret patterns in events too", async () => {
    const config = configOf((await make()).get("otel-events-config").inputs);
    expect(JSON.stringify(config.processors["transform/events"])).toContain("cust-[0-9]+");
  });
});
