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
}

/** Those without enough pods first, then by errors and requests. */
export async function services(): Promise<Service[]> {
  const [declared, running, asked, annotated] = await Promise.all([
    ask("quorum:workload_info"),
    workloads(),
    requests(),
    ask("namespace:release:info"),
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
  const rank = (service: Service) => (service.workloads.every(isWell) ? 1 : 0);
  return [...found.values()].sort((a, b) => rank(a) - rank(b));
}
