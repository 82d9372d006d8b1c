import { eventually, kubectl, query, succeed } from "./quorum.ts";

const namespace = "monitoring-agents";

/**
 * Runs the maintenance of a cluster's etcd immediately.
 * @param ask its kubectl; by default that of stack dev
 * @returns the log
 */
export async function maintainEtcd(ask = kubectl): Promise<string> {
  const name = `etcd-maintenance-${Date.now().toString(36)}`;
  await ask(["create", "job", "--from=cronjob/etcd-maintenance", name, "-n", namespace]);
  await ask(["wait", "--for=condition=Complete", `job/${name}`, "-n", namespace, "--timeout=90s"]);
  return ask(["logs", `job/${name}`, "-n", namespace, "-c", "etcd-maintenance"]);
}

/** Runs each of etcd's maintenance tasks once, so that their metrics exist, as on a stack that is some hours old. */
export async function runEtcdJobs(): Promise<void> {
  const tasks = "count(quorum:etcd_care_success_time_seconds)";
  if ((await query(tasks)) === 3) return;
  await succeed(["backup", "run", "etcd"]);
  await Promise.all([succeed(["backup", "drill", "etcd"]), maintainEtcd()]);
  await eventually("Prometheus has the figures of etcd's care", 90, async () =>
    (await query(tasks)) === 3 ? true : undefined,
  );
}
