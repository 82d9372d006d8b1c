import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { runEtcdJobs } from "./support/etcd-jobs.ts";
import { list, only, query } from "./support/quorum.ts";

const selector = "app=node-exporter";
const job = '{job="node-exporter"}';

async function counted(expression: string): Promise<number> {
  return (await query(`count(${expression})`)) ?? 0;
}

describe("node-exporter", () => {
  test("runs on every node, and responds on the node's address", async () => {
    const nodes = await list("nodes", "default");
    const pods = await list("pods", "monitoring-agents", selector);
    expect(pods).toHaveLength(nodes.length);
    const { status } = (await only("pods", "monitoring-agents", selector)) as unknown as { status: { hostIP: string } };
    expect((await fetch(`http://${status.hostIP}:9100/`)).status).toBe(200);
    expect(await query(`up${job}`)).toBe(1);
  });

  test("reports the host's memory, disk and CPUs", async () => {
    const memory = /^MemTotal:\s+(\d+) kB$/m.exec(readFileSync("/proc/meminfo", "utf8"))?.[1];
    expect(await query(`node_memory_MemTotal_bytes${job}`)).toBe(Number(memory) * 1024);
    expect(await query('node_filesystem_avail_bytes{job="node-exporter",mountpoint="/"}')).toBeGreaterThan(0);
    expect(await counted(`group by (cpu) (node_cpu_seconds_total${job})`)).toBeGreaterThanOrEqual(1);
    expect(await counted('node_network_receive_bytes_total{job="node-exporter",device="eth0"}')).toBe(1);
  });

  test("has no failing collector, and a series count that does not depend on the node's pods", async () => {
    // These two report failure if the node has no such devices.
    const some = '{job="node-exporter",collector!~"bonding|mdadm"}';
    expect(await counted(`node_scrape_collector_success${some} == 0`)).toBe(0);
    expect(await counted(`node_scrape_collector_success${job} == 1`)).toBeGreaterThan(10);
    expect(await counted('node_network_receive_bytes_total{job="node-exporter",device=~"veth.*|lo"}')).toBe(0);
    expect(
      await counted('node_filesystem_size_bytes{job="node-exporter",mountpoint=~"/(var/lib/kubelet|run)/.+"}'),
    ).toBe(0);
    expect(await query(`scrape_samples_scraped${job}`)).toBeLessThan(500);
  });

  test("reports the metrics that etcd backup and maintenance wrote on the host", async () => {
    await runEtcdJobs();
    expect(await query(`node_textfile_scrape_error${job}`)).toBe(0);
    expect(await query("quorum_etcd_backup_keys")).toBeGreaterThan(100);
  });

  test("reports the size of each local volume with its disk, whose alerts replace those of the volume", async () => {
    const claims = await counted('kubelet_volume_stats_capacity_bytes{namespace="monitoring"}');
    const measured =
      'quorum_local_volume_used_bytes{claim=~"monitoring/.+"} > 0 and on (node, device) node:filesystem_used:ratio';
    expect(claims).toBeGreaterThan(0);
    await expect.poll(() => counted(measured), { timeout: 60_000 }).toBe(claims);
    expect(await counted('persistentvolumeclaim:on_node_disk:info{namespace="monitoring"}')).toBe(claims);
  });

  test("labels each series with its node", async () => {
    expect(await counted('node_time_seconds{job="node-exporter",node=""}')).toBe(0);
    expect(await counted('node_time_seconds{job="node-exporter",node!=""}')).toBe(
      (await list("nodes", "default")).length,
    );
  });
});
