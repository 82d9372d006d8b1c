import { setTimeout as sleep } from "node:timers/promises";
import { toolPath } from "../../src/local/tools.ts";
import { blackboxExporter } from "../../src/plan/catalog/index.ts";
import { refuseWithoutCluster } from "./local-cluster-times.ts";
import { anonymousMiB, cpuSeconds } from "./container-cpu.ts";
import { admission, compared, copiesOf, copyLabel, renderDev } from "./idle-copies.ts";
import { Cluster, scrapedNamespaces } from "./monitoring-cluster.ts";
import type { Row } from "./table.ts";
import type { BenchOptions } from "./measure.ts";

/** The release before every workload was monitored. */
const baseline = "ff2fb6a";
const namespaces = { before: "bench-idle-before", now: "bench-idle-now" };
/** Until the log agents have read the existing logs, and rates have their whole range. */
const warmUpSeconds = 300;
const sampleSeconds = 10;

interface Usage {
  readonly cpuSeconds: number;
  readonly memoryMiB: number;
}

/** CPU time and memory of stack dev's Prometheus, collectors and page, side by side with those of the baseline. */
export async function benchIdle({ rounds: minutes = 10, log }: BenchOptions): Promise<Row[]> {
  refuseWithoutCluster();
  const cluster = new Cluster(await toolPath("kubectl"));
  const items = [
    ...scrapedNamespaces.map(admission),
    ...(await copiesOf(await renderDev(baseline), namespaces.before, cluster)),
    ...(await copiesOf(await renderDev(), namespaces.now, cluster)),
  ];
  const all = ["--all-namespaces", "--selector", copyLabel];
  const remove = () =>
    cluster.kubectl(["delete", "namespaces,networkpolicies,rolebindings,clusterrolebindings", ...all]);
  await remove();
  try {
    await cluster.kubectl(["create", "--filename", "-"], { apiVersion: "v1", kind: "List", items });
    await cluster.kubectl(["wait", "pods", ...all, "--for=condition=Ready", "--timeout=600s"]);
    log(`the copies run; ${warmUpSeconds / 60} minutes to warm up, then ${minutes} that count`);
    await sleep(warmUpSeconds * 1000);
    const [before, now] = await Promise.all([
      measure(cluster, namespaces.before, minutes * 60),
      measure(cluster, namespaces.now, minutes * 60),
    ]);
    const targets = await sameTargets(cluster);
    const rows = compared.map((name, index) => rowOf(name, minutes * 60, before[index], now[index]));
    const [sumBefore, sumNow] = [sumOf(before), sumOf(now)];
    const total = rowOf("together", minutes * 60, sumBefore, sumNow);
    const note = `both Prometheus scrape ${targets} targets, and today's also the site checks; memory is the mean, not the peak`;
    return [...rows, { ...total, note }];
  } finally {
    await remove();
  }
}

/** Usage of each compared workload. @throws if a container has restarted in the meantime */
async function measure(cluster: Cluster, namespace: string, seconds: number): Promise<Usage[]> {
  const id = "jsonpath={.status.containerStatuses[0].containerID}";
  const containers = await Promise.all(
    compared.map(async (pod) =>
      (await cluster.kubectl(["get", "pod", pod, "-n", namespace, "-o", id])).replace(/^.*\//, ""),
    ),
  );
  const started = containers.map(cpuSeconds);
  const samples: number[][] = [];
  while (samples.length < seconds / sampleSeconds) {
    await sleep(sampleSeconds * 1000);
    samples.push(containers.map(anonymousMiB));
  }
  return containers.map((container, index) => ({
    cpuSeconds: cpuSeconds(container) - (started[index] ?? NaN),
    memoryMiB: samples.reduce((sum, sample) => sum + (sample[index] ?? NaN), 0) / samples.length,
  }));
}

/** @throws unless both Prometheus reach as many targets, apart from the site checks, which the baseline does not have */
async function sameTargets(cluster: Cluster): Promise<number> {
  const reached = `sum(max_over_time(up{job!="${blackboxExporter.job}"}[2m]))`;
  const [before, now = 0] = await Promise.all(
    Object.values(namespaces).map((namespace) => cluster.number(reached, "prometheus", namespace)),
  );
  if (before !== now) throw new Error(`Prometheus of ${baseline} reaches ${before} targets, but today's ${now}`);
  return now;
}

function sumOf(all: readonly Usage[]): Usage {
  const sum = (field: keyof Usage) => all.reduce((total, item) => total + item[field], 0);
  return { cpuSeconds: sum("cpuSeconds"), memoryMiB: sum("memoryMiB") };
}

function rowOf(name: string, seconds: number, before: Usage | undefined, now: Usage | undefined): Row {
  const compare = (field: keyof Usage, unit: string) => {
    const [earlier = NaN, today = NaN] = [before?.[field], now?.[field]];
    return `${(today / earlier).toFixed(2)} × ${earlier.toFixed(1)} ${unit}`;
  };
  const remark = `${compare("cpuSeconds", "s of CPU")} and ${compare("memoryMiB", "MiB")} at ${baseline}`;
  return { measurement: `idle: ${name}`, seconds, cpuSeconds: now?.cpuSeconds, peakMiB: now?.memoryMiB, remark };
}
