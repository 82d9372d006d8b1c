import {
  containerFamilies,
  kubeletFamilies,
  machineFamilies,
  oneOf,
  podFamilies,
} from "../../src/plan/monitoring/scrape/index.ts";
import { pagesPath } from "./simulated-addresses.ts";

/** A series of kwok's `Metric`, whose labels and value are expressions in CEL. */
interface Series {
  readonly name: string;
  readonly kind: "gauge";
  readonly dimension: "node" | "pod" | "container";
  readonly labels: readonly { readonly name: string; readonly value: string }[];
  readonly value: string;
}

interface Sample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/**
 * Metrics of a simulated kubelet: for itself and for each pod, the series of a real kubelet that Prometheus stores. A
 * real one exposes as many again that Prometheus drops, which would cost kwok more than any other component.
 */
export function kubeletPages(real: { readonly metrics: string; readonly cadvisor: string }, pod: string): object {
  const ofItself = samplesIn(real.metrics, kubeletFamilies);
  const ofPod = (families: readonly string[]) =>
    samplesIn(real.cadvisor, families).filter(({ labels }) => labels["pod"] === pod);
  const ofContainers = ofPod(containerFamilies).filter(({ labels }) => (labels["container"] ?? "") !== "");
  const ofNetwork = ofPod(podFamilies);
  if (ofContainers.length === 0 || ofNetwork.length === 0) throw new Error(`the kubelet does not report pod ${pod}`);
  // Additional metrics that metrics-server needs.
  const ofNode = ["node_cpu_usage_seconds_total", "node_memory_working_set_bytes"];
  return {
    kind: "Metric",
    apiVersion: "kwok.x-k8s.io/v1alpha1",
    metadata: { name: "kubelet" },
    spec: {
      path: `${pagesPath}/{nodeName}`,
      metrics: [
        ...ofItself.map((sample) => series(sample, "node")),
        ...samplesIn(real.cadvisor, machineFamilies).map((sample) => series(sample, "node")),
        ...ofNode.map((name) => series({ name, labels: {}, value: 1 }, "node")),
        ...ofContainers.map((sample) => series(sample, "container")),
        ...ofNetwork.map((sample) => series(sample, "pod")),
      ],
    },
  };
}

/** The samples of these metric families in Prometheus text format. */
function samplesIn(page: string, families: readonly string[]): Sample[] {
  const desired = new RegExp(`^${oneOf(families)}$`);
  return page.split("\n").flatMap((line) => {
    const [, name, labels = "", value] = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)/.exec(line) ?? [];
    if (name === undefined || !desired.test(name) || !Number.isFinite(Number(value))) return [];
    const pairs = [...labels.matchAll(/(\w+)=("(?:[^"\\]|\\.)*")/g)];
    return [
      {
        name,
        labels: Object.fromEntries(pairs.map(([, label = "", text = ""]) => [label, JSON.parse(text) as string])),
        value: Number(value),
      },
    ];
  });
}

/** CEL expressions for the labels that differ per pod. IDs are as long as real ones. */
const ofEach: Readonly<Record<string, string>> = {
  namespace: "pod.metadata.namespace",
  pod: "pod.metadata.name",
  container: "container.name",
  id: `"/kubepods/burstable/" + pod.metadata.name + "/${"0123456789abcdef".repeat(4)}"`,
  name: `pod.metadata.name + "/${"0123456789abcdef".repeat(4)}"`,
};

/** CPU time and bytes of a pod increase; all other values stay as in the real kubelet's metrics. */
const grows = /_(cpu_usage_seconds|bytes)_total$/;

function series({ name, labels, value }: Sample, dimension: Series["dimension"]): Series {
  const own = Object.entries(labels).map(([label, text]) => {
    const differs = dimension !== "node" && text !== "" && ofEach[label] !== undefined;
    return { name: label, value: differs ? ofEach[label]! : JSON.stringify(text) };
  });
  const first = value.toExponential();
  const moving = dimension === "node" ? name.startsWith("node_cpu") : grows.test(name);
  const since = dimension === "node" ? "node" : "pod";
  return {
    name,
    kind: "gauge",
    dimension,
    labels: own,
    value: moving ? `${first} + ${since}.SinceSecond() * 0.01` : first,
  };
}
