import type { PolicySpec } from "../../../src/plan/connections/network-policies.ts";
import { passes, type Policy } from "../../plan/connections/policy-evaluator.ts";
import { connectFrom } from "./pod-network.ts";
import type { KubernetesObject } from "./quorum.ts";

type Kubectl = (args: readonly string[]) => Promise<string>;

/** A pod with its own IP address. */
interface Pod {
  readonly name: string;
  readonly uid: string;
  readonly ip: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly ports: readonly number[];
}

/** The results of connecting every pair of pods, on every port that any of them has. */
export interface ConnectionMatrix {
  readonly passed: number;
  readonly refused: number;
  /** The connections whose result contradicts the policies. */
  readonly differences: readonly string[];
}

async function everywhere(kubectl: Kubectl, kind: string): Promise<KubernetesObject[]> {
  const answer = await kubectl(["get", kind, "--all-namespaces", "--output", "json"]);
  return (JSON.parse(answer) as { items: KubernetesObject[] }).items;
}

/** The long-running pods: pods of jobs come and go. */
async function stayingPods(kubectl: Kubectl, places: readonly string[]): Promise<Pod[]> {
  return (await everywhere(kubectl, "pods")).flatMap(({ metadata, spec, status }) => {
    const { name, uid, namespace = "", labels = {}, deletionTimestamp } = metadata;
    const isJob = "batch.kubernetes.io/job-name" in labels;
    if (!places.includes(namespace) || isJob || deletionTimestamp !== undefined) return [];
    if (spec["hostNetwork"] === true || status["phase"] !== "Running") return [];
    const containers = spec["containers"] as { ports?: { containerPort: number }[] }[];
    const ports = containers.flatMap((one) => (one.ports ?? []).map(({ containerPort }) => containerPort));
    return [{ name, uid, ip: String(status["podIP"]), namespace, labels, ports }];
  });
}

/**
 * Connects from each pod to each other one, and compares the results with the cluster's NetworkPolicies.
 *
 * @param places namespaces of the pods
 */
export async function connectionMatrix(kubectl: Kubectl, places: readonly string[]): Promise<ConnectionMatrix> {
  const policies = (await everywhere(kubectl, "networkpolicies")).map(
    ({ metadata: { namespace = "" }, spec }): Policy => ({ namespace, spec: spec as unknown as PolicySpec }),
  );
  const all = await stayingPods(kubectl, places);
  const ports = [...new Set([53, ...all.flatMap((pod) => pod.ports)])];
  const differences: string[] = [];
  const seen = { passed: 0, refused: 0 };
  for (const from of all) {
    const asked = all
      .filter((to) => to !== from)
      .flatMap((to) => ports.map((port) => ({ to, ip: to.ip, port })))
      .map((one) => ({ ...one, allowed: passes(policies, { from, to: one.to, port: one.port, protocol: "TCP" }) }));
    const reached = await connectFrom(from.uid, asked, 1500);
    for (const { allowed } of asked) seen[allowed ? "passed" : "refused"]++;
    // A busy machine responds late, and its kernel accepts packets that it cannot queue for the enforcer: unexpected
    // results are checked again, with fewer connections at a time and a longer timeout.
    const doubtful = asked.filter(({ allowed }, index) => allowed !== reached[index]);
    if (doubtful.length === 0) continue;
    const again = await connectFrom(from.uid, doubtful, 3000, 40);
    for (const [index, { to, port, allowed }] of doubtful.entries())
      if (again[index] !== allowed)
        differences.push(
          `${from.name} → ${to.name}:${port} is ${allowed ? "allowed, but refused" : "refused, but passes"}`,
        );
  }
  return { ...seen, differences };
}
