import { type Requests, requests } from "./requests.tsx";
import { ask, isWell, keyOf, type Workload, workloads } from "./stack.tsx";

/** A service of the stack, or one of another stack that reports requests. */
export interface Service {
  readonly namespace: string;
  readonly name: string;
  /** One for each of its versions; none without kube-state-metrics. */
  readonly workloads: readonly Workload[];
  /** The latest release that `up` has recorded in its namespace. */
  readonly release: string | undefined;
  readonly requests: Requests | undefined;
  /** Of its Service and its public URL, without those that have never succeeded. */
  readonly checks: readonly Check[];
}

export interface Check {
  readonly isPublic: boolean;
  readonly isUp: boolean;
  /** 0 without a response. */
  readonly status: number;
}

async function siteChecks(): Promise<Map<string, Check[]>> {
  const [statuses, passed] = await Promise.all([
    ask("site:status:max and site:proven:bool == 1"),
    ask("site:up:bool == 1"),
  ]);
  const upUrls = new Set(passed.map(({ labels }) => labels["url"]));
  const checks = new Map<string, Check[]>();
  for (const { labels, value } of statuses) {
    const key = `${labels["namespace"]}/${labels["service"]}`;
    const check = { isPublic: labels["check"] === "public", isUp: upUrls.has(labels["url"]), status: value };
    checks.set(key, [...(checks.get(key) ?? []), check]);
  }
  return checks;
}

/** Measurements for which Prometheus has no data. */
export async function missingMeasurements(): Promise<string[]> {
  const absences = {
    "CPU and memory": "absent(container:memory_working_set:bytes)",
    volumes: "count(kube_persistentvolumeclaim_info) and absent(kubelet_volume_stats_used_bytes)",
  };
  const found = await Promise.all(Object.values(absences).map(ask));
  return Object.keys(absences).filter((_, index) => found[index]?.length !== 0);
}

/** Those without enough pods or with a failed check first, then by errors and requests. */
export async function services(): Promise<Service[]> {
  const [declared, running, asked, annotated, checks] = await Promise.all([
    ask("quorum:workload_info"),
    workloads(),
    requests(),
    ask("namespace:release:info"),
    siteChecks(),
  ]);
  const byKey = new Map(running.map((workload) => [keyOf(workload), workload]));
  const releases = new Map(annotated.map(({ labels }) => [labels["namespace"], labels["release"]]));
  const found = new Map<string, Service & { workloads: Workload[] }>();
  const serviceOf = (namespace: string, name: string, itsRequests?: Requests) => {
    const key = `${namespace}/${name}`;
    const service = found.get(key) ?? {
      namespace,
      name,
      workloads: [],
      release: releases.get(namespace),
      requests: itsRequests,
      checks: checks.get(key) ?? [],
    };
    found.set(key, service);
    return service;
  };
  for (const one of asked) serviceOf(one.namespace, one.service, one);
  for (const { labels } of declared) {
    const { namespace = "", kind = "", workload: name = "", service = "" } = labels;
    const workload = byKey.get(keyOf({ kind, namespace, name }));
    if (workload !== undefined && service !== "") serviceOf(namespace, service).workloads.push(workload);
  }
  const rank = (service: Service) =>
    service.workloads.every(isWell) && service.checks.every(({ isUp }) => isUp) ? 1 : 0;
  return [...found.values()].sort((a, b) => rank(a) - rank(b));
}
