import { setTimeout as sleep } from "node:timers/promises";
import { parseQuantity } from "../../../src/plan/objects/index.ts";
import type { ServerOwner } from "../../e2e/support/rented/server-owner.ts";

export interface Amounts {
  readonly requestedMillis: number;
  readonly usedMillis: number;
  readonly requestedMiB: number;
  /** The working set, by which the kubelet evicts pods. It has the pages of files that are in use. */
  readonly usedMiB: number;
  /** Without any pages of files. */
  readonly anonymousMiB: number;
}

export interface PodUse extends Amounts {
  readonly name: string;
  readonly namespace: string;
}

interface Container {
  readonly restartPolicy?: string;
  readonly resources: { readonly requests?: Readonly<Record<string, string>> };
}

interface Pod {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly deletionTimestamp?: string };
  readonly spec: { nodeName: string; containers: Container[]; initContainers?: Container[] };
}

interface PodStats {
  readonly podRef: Pod["metadata"];
  readonly cpu: { readonly time: string; readonly usageCoreNanoSeconds: number };
  readonly memory: { readonly workingSetBytes: number; readonly rssBytes: number };
}

const sum = (values: readonly number[]) => values.reduce((all, value) => all + value, 0);

function requested({ spec: { containers, initContainers = [] } }: Pod, resource: string): number {
  const of = ({ resources }: Container) => parseQuantity(resources.requests?.[resource]) ?? 0;
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === "Always");
  return Math.max(sum([...containers, ...sidecars].map(of)), ...initContainers.map(of));
}

/** What the pods of a cluster with one node request, and what they use by the kubelet: CPU over some seconds, and memory after them. */
export async function podUse(owner: ServerOwner, seconds: number): Promise<PodUse[]> {
  const listed = await owner.kubectl("get pods -A -l '!job-name' --field-selector status.phase=Running -o json");
  const items = (JSON.parse(listed) as { items: Pod[] }).items.filter(({ metadata }) => !metadata.deletionTimestamp);
  const path = `/api/v1/nodes/${items[0]?.spec.nodeName ?? ""}/proxy/stats/summary?only_cpu_and_memory=true`;
  const summary = async () => (JSON.parse(await owner.kubectl(`get --raw '${path}'`)) as { pods: PodStats[] }).pods;
  const before = await summary();
  await sleep(seconds * 1000);
  const after = await summary();
  return items.map((pod) => {
    const { name, namespace } = pod.metadata;
    const [first, last] = [before, after].map((pods) =>
      pods.find(({ podRef }) => podRef.name === name && podRef.namespace === namespace),
    );
    if (first === undefined || last === undefined) throw new Error(`the kubelet has no figures of ${name}`);
    const milliseconds = Date.parse(last.cpu.time) - Date.parse(first.cpu.time);
    return {
      name,
      namespace,
      requestedMillis: requested(pod, "cpu") * 1000,
      usedMillis: (last.cpu.usageCoreNanoSeconds - first.cpu.usageCoreNanoSeconds) / milliseconds / 1000,
      requestedMiB: requested(pod, "memory") / 2 ** 20,
      usedMiB: last.memory.workingSetBytes / 2 ** 20,
      anonymousMiB: last.memory.rssBytes / 2 ** 20,
    };
  });
}

/** The sums of all pods but the app's own. */
export function platformUse(pods: readonly PodUse[]): Amounts {
  const platform = pods.filter(({ name }) => !/^(web|worker|db)-(?!exporter)/.test(name));
  const total = (key: keyof Amounts) => sum(platform.map((pod) => pod[key]));
  return {
    requestedMillis: total("requestedMillis"),
    usedMillis: total("usedMillis"),
    requestedMiB: total("requestedMiB"),
    usedMiB: total("usedMiB"),
    anonymousMiB: total("anonymousMiB"),
  };
}

export function describeUse({ requestedMillis, usedMillis, requestedMiB, usedMiB, anonymousMiB }: Amounts): string {
  const [cpu, ofCpu, memory, ofMemory, anonymous] = [
    usedMillis,
    requestedMillis,
    usedMiB,
    requestedMiB,
    anonymousMiB,
  ].map(Math.round);
  return `${cpu} of ${ofCpu} millicores, ${memory} of ${ofMemory} MiB (${anonymous} without files)`;
}
