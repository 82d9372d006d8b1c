import { planControlPlane } from "../../src/plan/control-plane/index.ts";
import type { HostSettings, KubeadmSettings } from "../../src/plan/control-plane/layout/index.ts";
import type { Log } from "../../src/system/output.ts";
import { loadStack } from "../../src/engine/stack-file/load-stack.ts";
import { behindBalancer } from "../../test/e2e/support/host-loss.ts";
import { type OwnHosts, type OwnHostsOptions, withOwnHosts } from "../../test/e2e/support/own-hosts.ts";
import { startManually } from "./kubeadm-by-hand.ts";
import { median, timed } from "./measure.ts";
import type { Row } from "./table.ts";

const planRounds = 20;
const writers = 8;
const writingMillis = 15_000;

/** Measures planning, creation and writes for control planes of 1 and 3 local hosts. */
export async function benchControlPlane(log: Log): Promise<Row[]> {
  const three = behindBalancer("bench");
  const [name = "", address = ""] = Object.entries(three.hosts)[0] ?? [];
  const item: OwnHostsOptions = { name: "bench", hosts: { [name]: address } };
  const direct = { ...three, controlPlane: { endpoint: `${address}:6443` } };
  return [
    ...[10, 100, 1000].map(benchPlan),
    ...(await benchHosts("1 host", "1 member", item, item, log)),
    ...(await benchHosts("3 hosts", "3 members", three, direct, log)),
  ];
}

/** Three hosts with etcd and an API server, the rest workers. */
export function benchPlan(count: number): Row {
  const { controlPlane } = loadStack("prod");
  if (controlPlane.mode === "existing") throw new Error("stack prod plans no control plane");
  const hosts = Array.from({ length: count }, (_, index): [string, HostSettings] => [
    `host-${String(index).padStart(3, "0")}`,
    { address: `198.18.${Math.floor(index / 256)}.${index % 256}`, role: index < 3 ? "control-plane" : "worker" },
  ]);
  // Large enough for a /24 per node.
  const network = { ...controlPlane.network, podSubnet: "10.16.0.0/12" };
  const settings: KubeadmSettings = { ...controlPlane, network, hosts: Object.fromEntries(hosts) };
  const taken = Array.from({ length: planRounds }, () => {
    const startedAt = performance.now();
    planControlPlane(settings);
    return (performance.now() - startedAt) / 1000;
  });
  return row(`plan of ${count} hosts`, taken, {
    note: `every loss of one and of two hosts is counted; ${planRounds} rounds`,
  });
}

/** Time from hosts without Kubernetes to Ready nodes, with `up` and with kubeadm by hand; then writes to the cluster of `up`. */
async function benchHosts(
  what: string,
  members: string,
  ours: OwnHostsOptions,
  theirs: OwnHostsOptions,
  log: Log,
): Promise<Row[]> {
  log(`kubeadm by hand on ${what}`);
  const isManual = await withOwnHosts(theirs, async (own) => timed(() => startManually(own)));
  log(`up on ${what}`);
  return withOwnHosts(ours, async (own) => {
    const up = await timed(() => own.up());
    const name = `up, from bare ${what} to ready`;
    return [
      {
        ...row(name, [up]),
        note: "with checks, hardening, encryption and, for 3, the load balancer; the stack's objects and first backup",
      },
      {
        ...row(`kubeadm by hand, ${what}`, [isManual]),
        ratio: isManual / up,
        note: "without any of these; its endpoint is the first host",
      },
      await benchWrites(members, own, log),
    ];
  });
}

/** Measures write throughput and latency with concurrent writers, each of which waits for its response. */
async function benchWrites(what: string, own: OwnHosts, log: Log): Promise<Row> {
  log(`writes with ${what}`);
  const all = await Promise.all(
    Array.from({ length: writers }, (_, index) => own.write({ namespace: `bench-${index}`, pauseMillis: 0 })),
  );
  await new Promise((resolve) => setTimeout(resolve, writingMillis));
  await Promise.all(all.map((writer) => writer.stop()));
  const acknowledged = all.flatMap((writer) => writer.acknowledged);
  const seconds = acknowledged.map(({ sentAt, acknowledgedAt }) => (acknowledgedAt - sentAt) / 1000);
  const rate = all.reduce((sum, writer) => sum + writer.rate(0, writingMillis), 0);
  const failed = all.reduce((sum, writer) => sum + writer.failed.length, 0);
  return row(`a write with ${what}`, seconds, {
    remark: `${rate.toFixed(0)} writes/s`,
    note: `ConfigMaps through the endpoint by ${writers} clients at once, ${writingMillis / 1000} s; ${failed} calls failed`,
  });
}

export function row(measurement: string, taken: readonly number[], more: Pick<Row, "remark" | "note"> = {}): Row {
  const sorted = [...taken].sort((a, b) => a - b);
  const range = taken.length > 1 ? ([sorted[0] ?? NaN, sorted.at(-1) ?? NaN] as const) : undefined;
  return { measurement, seconds: median(taken), ...(range && { range }), ...more };
}
