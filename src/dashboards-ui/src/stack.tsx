import { asOfScrape, lastScrape } from "./last-scrape.ts";
import { prometheusUrl } from "./prometheus-url.tsx";

/** Milliseconds after which the overview repeats its queries. */
export const refetchInterval = 15_000;

/** One value of an instant query, with its labels. */
export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

interface Answer {
  readonly error?: string;
  readonly data?: {
    readonly result: readonly { readonly metric: Record<string, string>; readonly value: [number, string] }[];
  };
}

/** The current result of an expression. */
export async function ask(query: string): Promise<Sample[]> {
  const response = await fetch(`${prometheusUrl}/api/v1/query?${new URLSearchParams({ query })}`);
  const answer = (await response.json().catch(() => ({}))) as Answer;
  if (answer.data === undefined)
    throw new Error(`Prometheus gives no answer: ${answer.error ?? `${response.status} ${response.statusText}`}`);
  return answer.data.result.map(({ metric, value: [, value] }) => ({ labels: metric, value: Number(value) }));
}

/** A function that returns the last known values of a metric of kube-state-metrics, all from the same scrape. */
export async function lastState(): Promise<(metric: string) => Promise<Sample[]>> {
  const [scrape] = await ask(lastScrape);
  return async (metric) => (scrape === undefined ? [] : ask(asOfScrape(metric, scrape.value)));
}

/** A workload of the cluster, and how many of its pods are ready. */
export interface Workload {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  readonly wanted: number;
  readonly ready: number;
}

const kinds = [
  {
    kind: "Deployment",
    label: "deployment",
    wanted: "kube_deployment_spec_replicas",
    ready: "kube_deployment_status_replicas_available",
  },
  {
    kind: "StatefulSet",
    label: "statefulset",
    wanted: "kube_statefulset_replicas",
    ready: "kube_statefulset_status_replicas_ready",
  },
  {
    kind: "DaemonSet",
    label: "daemonset",
    wanted: "kube_daemonset_status_desired_number_scheduled",
    ready: "kube_daemonset_status_number_available",
  },
] as const;

/** Unhealthy workloads first, then by name. */
export async function workloads(): Promise<Workload[]> {
  const stateOf = await lastState();
  const found = await Promise.all(
    kinds.map(async ({ kind, label, wanted, ready }) => {
      const [all, there] = await Promise.all([stateOf(wanted), stateOf(ready)]);
      const placeOf = ({ labels }: Sample) => `${labels["namespace"]}/${labels[label]}`;
      const readyOf = new Map(there.map((sample) => [placeOf(sample), sample.value]));
      return all.map((sample): Workload => ({
        namespace: sample.labels["namespace"] ?? "",
        kind,
        name: sample.labels[label] ?? "",
        wanted: sample.value,
        ready: readyOf.get(placeOf(sample)) ?? 0,
      }));
    }),
  );
  const place = (one: Workload) => `${isWell(one) ? 1 : 0} ${one.namespace} ${one.name}`;
  return found.flat().sort((a, b) => place(a).localeCompare(place(b)));
}

export const keyOf = ({ kind, namespace, name }: Pick<Workload, "kind" | "namespace" | "name">): string =>
  `${kind} ${namespace}/${name}`;

export const isWell = ({ wanted, ready }: Workload): boolean => ready >= wanted;

/** Load balancer addresses of Services of all stacks in the cluster, by namespace and name. */
export async function addresses(): Promise<Readonly<Record<string, string>>> {
  const stateOf = await lastState();
  const [opened, balanced] = await Promise.all([
    stateOf("kube_service_annotations"),
    stateOf("kube_service_status_load_balancer_ingress"),
  ]);
  const placeOf = ({ labels }: Sample) => `${labels["namespace"]}/${labels["service"]}`;
  const hosts = new Map(balanced.map((sample) => [placeOf(sample), sample.labels["hostname"] || sample.labels["ip"]]));
  return Object.fromEntries(
    opened.flatMap((sample) => {
      const [scheme, port] = sample.labels["annotation_quorum_dev_opened_by"]?.split(":") ?? [];
      const host = hosts.get(placeOf(sample));
      return host === undefined || port === undefined ? [] : [[placeOf(sample), `${scheme}://${host}:${port}`]];
    }),
  );
}
