import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, stringify } from "yaml";
import { parts, ports } from "../../src/plan/catalog/index.ts";
import type { Log } from "../../src/system/output.ts";
import { refuseForeignBridge } from "../../src/local/network.ts";
import { registryPort } from "../../src/local/local-registry.ts";
import { binaryPath } from "../../src/local/toolchain/index.ts";
import { type OwnHosts, withOwnHosts } from "../../test/e2e/support/own-hosts.ts";
import { succeed } from "../../test/e2e/support/quorum.ts";
import { startManually } from "./kubeadm-by-hand.ts";
import type { BenchOptions } from "./measure.ts";
import { Cluster, namespace as monitoring } from "./monitoring-cluster.ts";
import { namespace as load, podsPerNode, SimulatedNodes } from "./simulated-nodes.ts";
import { formatReport, type Row } from "./table.ts";
import { stateDir } from "../../src/system/paths.ts";

const sizes = [10, 50];
/** Time until rates reflect only the new cluster size. */
const settleMinutes = 2;
const watchedMinutes = 10;
const mebibyte = 1024 ** 2;
const name = "bench-nodes";
const stack = "bench-watch";
const agents = "monitoring-agents";

/**
 * Resource usage of the monitoring on an existing cluster that grows to 50 nodes: a kubeadm cluster with nodes
 * simulated by kwok, and a stack with default settings, which does not set the cluster's size.
 */
export async function benchNodes({ log }: Pick<BenchOptions, "log">): Promise<Row[]> {
  await refuseForeignBridge();
  const options = { name, hosts: { [name]: "10.210.0.92" } };
  return withOwnHosts(
    options,
    async (own) => {
      log("a cluster by kubeadm");
      await beginCluster(own);
      const nodes = await SimulatedNodes.start(own, log);
      try {
        const rows: Row[] = [];
        for (const count of sizes) rows.push(...(await measureSize(own, nodes, count, log)));
        return rows;
      } finally {
        await nodes.stop();
        const written = [`${stack}.unavailable.json`, `cluster.${stack}.yaml`].map((file) => join(stateDir, file));
        for (const file of [configFile, ...written]) rmSync(file, { force: true });
      }
    },
    log,
  );
}

async function beginCluster(own: OwnHosts): Promise<void> {
  await startManually(own);
  writeFileSync(own.kubeconfig, await own.ssh(name, "cat /etc/kubernetes/admin.conf"), { mode: 0o600 });
  await own.kubectl(["taint", "nodes", "--all", "node-role.kubernetes.io/control-plane-"]);
}

const configFile = join(stateDir, `test-${stack}.yaml`);

/** A stack without apps, with the default monitoring and metrics-server. */
function writeStack(own: OwnHosts): string {
  const { contexts } = parse(readFileSync(own.kubeconfig, "utf8")) as { contexts: { name: string }[] };
  const registry = `localhost:${registryPort}`;
  const config = {
    "quorum:images": { registry, mirror: registry },
    "quorum:services": {},
    "quorum:security": { exemptNamespaces: [load] },
    "quorum:storage": { provisioner: "local-path" },
    "quorum:controlPlane": { mode: "existing", context: contexts[0]?.name, kubeconfig: own.kubeconfig },
    "quorum:monitoring": {
      alertmanager: { unattended: true },
      // Kubelets of a plain kubeadm cluster have self-signed certificates.
      metricsServer: { enabled: true, kubeletInsecureTls: true },
      // Loki's image is not available on every machine.
      loki: { enabled: false },
      victoriaLogs: { enabled: true },
    },
  };
  writeFileSync(configFile, stringify({ config }));
  return configFile;
}

async function measureSize(own: OwnHosts, nodes: SimulatedNodes, count: number, log: Log): Promise<Row[]> {
  log(`${count} nodes with ${podsPerNode} pods each`);
  await nodes.grow(count);
  const flags = ["--stack", stack, "--config-file", writeStack(own)];
  // The monitoring is sized by the cluster record, which `up` does not update.
  await succeed(["inspect", ...flags]);
  const { stdout, stderr } = await succeed(["up", ...flags, "--engine", "direct"]);
  await nodes.answerForAgents(agents, ports.collectorMetrics, parts.nodeExporter.port);
  const planned = /prometheus: .*/.exec(`${stdout}\n${stderr}`)?.[0] ?? "";
  const minutes = count === sizes.at(-1) ? watchedMinutes : settleMinutes;
  log(`${planned}; watched for ${minutes} minutes`);
  await sleep(minutes * 60_000);
  const cluster = new Cluster(binaryPath("kubernetes", "kubectl"), own.kubeconfig);
  const faults = await faultsOf(cluster, minutes);
  const rows = [
    await serverRow(cluster, count, planned),
    ...(await partRows(cluster, count)),
    { measurement: `${count} nodes: ${minutes} minutes`, remark: faults.join("; ") || "nothing went wrong" },
  ];
  // Print the results now: they took long to collect, and the next size may fail.
  log(formatReport(rows));
  return rows;
}

async function serverRow(cluster: Cluster, count: number, planned: string): Promise<Row> {
  const self = `{job="prometheus"}`;
  const [series = NaN, perSecond = NaN, memory = NaN, cores = NaN, rules = NaN] = await Promise.all(
    [
      `max(prometheus_tsdb_head_series${self})`,
      `max(rate(prometheus_tsdb_head_samples_appended_total${self}[2m]))`,
      `max(max_over_time(process_resident_memory_bytes${self}[3m]))`,
      `max(rate(process_cpu_seconds_total${self}[2m]))`,
      `sum(max by (rule_group) (prometheus_rule_group_last_duration_seconds${self}))`,
    ].map((query) => cluster.number(query)),
  );
  const whole = (value: number) => Math.round(value).toLocaleString("en");
  return {
    measurement: `${count} nodes, ${count * podsPerNode} pods: Prometheus`,
    peakMiB: memory / mebibyte,
    remark: `${whole(series)} series, ${whole(perSecond)} samples/s, ${cores.toFixed(2)} cores; all rules ${rules.toFixed(2)} s`,
    note: planned,
  };
}

/** The components with their limits, and their longest scrape duration. */
async function partRows(cluster: Cluster, count: number): Promise<Row[]> {
  const where = `namespace=~"${monitoring}|kube-system",container=~"${watchedParts.join("|")}"`;
  const [used, limits, cores, scrapes] = await Promise.all([
    cluster.vector(`max by (container) (max_over_time(container_memory_working_set_bytes{${where}}[3m]))`),
    cluster.vector(`max by (container) (kube_pod_container_resource_limits{${where},resource="memory"})`),
    cluster.vector(`max by (container) (rate(container_cpu_usage_seconds_total{${where}}[2m]))`),
    cluster.vector(`max by (job) (max_over_time(scrape_duration_seconds[3m]))`),
  ]);
  const of = (samples: typeof used, part: string) =>
    samples.find(({ labels }) => labels["container"] === part)?.value ?? NaN;
  return watchedParts.map((part) => ({
    measurement: `${count} nodes: ${part}`,
    seconds: scrapes.find(({ labels }) => labels["job"] === part)?.value,
    peakMiB: of(used, part) / mebibyte,
    remark: `of ${Math.round(of(limits, part) / mebibyte)} MiB; ${of(cores, part).toFixed(3)} cores`,
  }));
}

const watchedParts = [
  ...["prometheus", "kube-state-metrics", "metrics-server", "victoria-logs"],
  ...["otel-events", "alertmanager"],
];

/** Crashes, rejections, and failures with a warning. */
async function faultsOf(cluster: Cluster, minutes: number): Promise<string[]> {
  const range = `[${minutes}m]`;
  const questions: Readonly<Record<string, string>> = {
    "started again": `sum by (namespace, pod) (increase(kube_pod_container_status_restarts_total{namespace!="${load}"}${range})) > 0`,
    "not ready": `kube_pod_status_ready{condition="true"} == 0`,
    // A target that exceeds its limits also counts as not scraped.
    "not scraped": `sum by (job) (1 - avg_over_time(up${range})) > 0`,
    "rules missed": `sum(increase(prometheus_rule_group_iterations_missed_total${range})) > 0`,
    "rules failed": `sum(increase(prometheus_rule_evaluation_failures_total${range})) > 0`,
    fired: `count by (alertname) (last_over_time(ALERTS{alertstate="firing",alertname!="Watchdog"}${range}))`,
  };
  const found = await Promise.all(
    Object.entries(questions).map(async ([what, query]) => {
      const samples = await cluster.vector(query);
      const about = samples.map(({ labels, value }) => `${Object.values(labels).join("/")} ${value.toFixed(2)}`.trim());
      return samples.length === 0 ? [] : [`${what}: ${about.join(", ")}`];
    }),
  );
  return found.flat();
}
