import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { changes, editedDev, kubeconfig, setPath, succeed } from "../../e2e/support/quorum.ts";

describe("an existing cluster", () => {
  test("npx quorum start --context NAME uses it through the user's kubeconfig, which stays unchanged", async () => {
    const directory = mkdtempSync(join(tmpdir(), "quorum-kube-"));
    const file = join(directory, "config");
    const config = parse(readFileSync(kubeconfig, "utf8")) as {
      contexts: { name: string }[];
      "current-context": string;
    };
    const [context] = config.contexts;
    if (context === undefined) throw new Error("the kubeconfig has no context");
    context.name = "somebodys-cluster";
    config["current-context"] = "";
    writeFileSync(file, stringify(config));
    const before = readFileSync(file, "utf8");
    try {
      // An existing cluster has its own StorageClass and metrics; this one has those that the stack created.
      const edited = editedDev("context", (config) => {
        setPath(config, ["quorum:storage"], { provisioner: "local-path", retain: false });
        setPath(config, ["quorum:monitoring", "metricsServer"], { enabled: true });
        setPath(config, ["quorum:images", "digests"], "allowed");
      });
      const { stdout } = await succeed(["start", "--context", "somebodys-cluster", "--config-file", edited], {
        KUBECONFIG: file,
      });
      // The stack does not know how many nodes an existing cluster has, where its API servers are, which of its
      // components expose metrics, or whether its nodes run a DNS cache: so the policies are wider, a quota is larger,
      // and Prometheus has fewer targets. The stack does not maintain the cluster's etcd, so those pods are deleted,
      // and with them the largest containers and a dashboard. The cluster's own network enforces policies.
      // Prometheus is exposed beyond this machine, so it accepts no OTLP, and the app and the gateway send it none.
      // Alert messages no longer link to localhost.
      const etcdJobs = (kind: string, prefix = "") =>
        ["etcd-backup", "etcd-maintenance", "restore-drill"].map(
          (name) => `- ${kind} monitoring-agents/${prefix}${name}`,
        );
      expect(
        changes(stdout).map((line) => line.split("  ")[0]),
        stdout,
      ).toEqual([
        // Only the stack's own pods are restricted there.
        "~ admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy quorum-dev-trusted-images",
        ...["apps", "monitoring", "monitoring-agents"].map((namespace) => `~ v1 LimitRange ${namespace}/quorum`),
        "~ v1 ResourceQuota monitoring-agents/quorum",
        ...[
          "apps/allow-dns",
          "monitoring/allow-dns",
          "monitoring/part-kube-state-metrics",
          "monitoring/part-otel-events",
          "monitoring/part-otel-gateway",
          "monitoring/part-prometheus-server",
          "monitoring-agents/allow-dns",
          "monitoring-agents/part-otel-agent",
        ].map((policy) => `~ networking.k8s.io/v1 NetworkPolicy ${policy}`),
        "~ v1 Secret monitoring/alertmanager-config",
        ...[
          "dashboards-folder-cluster",
          "dashboards-site",
          "otel-gateway",
          "prometheus-config",
          "prometheus-rules",
        ].map((name) => `~ v1 ConfigMap monitoring/${name}`),
        "~ apps/v1 Deployment apps/metricsdemo",
        "~ apps/v1 Deployment monitoring/otel-gateway",
        "~ apps/v1 StatefulSet monitoring/alertmanager",
        "~ apps/v1 StatefulSet monitoring/prometheus",
        "- v1 ServiceAccount kube-system/kube-network-policies",
        "- rbac.authorization.k8s.io/v1 ClusterRole kube-network-policies",
        "- rbac.authorization.k8s.io/v1 ClusterRoleBinding kube-network-policies",
        ...etcdJobs("networking.k8s.io/v1 NetworkPolicy", "part-"),
        "- apps/v1 DaemonSet kube-system/kube-network-policies",
        ...etcdJobs("v1 ServiceAccount"),
        ...etcdJobs("v1 ConfigMap"),
        ...etcdJobs("batch/v1 CronJob"),
      ]);
      expect(readFileSync(file, "utf8")).toBe(before);
    } finally {
      await succeed(["up"]);
      rmSync(directory, { recursive: true });
    }
  });
});
