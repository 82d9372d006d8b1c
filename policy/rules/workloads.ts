import { allContainers, at, type Fields, finding, nameOf, objectsOf, podsOf, show } from "../object-fields.ts";
import type { Finding, PolicyInput, PolicyObject, StackRule } from "../rule-types.ts";
import { listOf, mapOf } from "../../src/plan/util/index.ts";

/** No CPU limit: a pod that reaches one is throttled even while cores are idle. */
const needed = [
  ["requests", "cpu"],
  ["requests", "memory"],
  ["limits", "memory"],
] as const;

export const resources: StackRule = {
  name: "resources",
  scope: "object",
  description: "Every container has CPU and memory requests and a memory limit, so that no pod can starve another.",
  check: (input) => {
    const text = "is missing, but each container needs requests of cpu and memory and a limit of memory; set it";
    return allContainers(input).flatMap(({ pod, container, path }) =>
      needed
        .filter(([kind, resource]) => at(container, "resources", kind, resource) === undefined)
        .map(([kind, resource]) => finding(pod.object, `${path}.resources.${kind}.${resource}`, text)),
    );
  },
};

const probeFields = ["readinessProbe", "livenessProbe"] as const;

export const probes: StackRule = {
  name: "probes",
  scope: "object",
  description: "Containers with ports have readiness and liveness probes.",
  check: (input) => {
    const text =
      "is missing, but containers with ports need a readinessProbe and a livenessProbe; add one with httpGet, tcpSocket, grpc or exec";
    return allContainers(input).flatMap(({ pod, container, path, init }) => {
      // A container without a port serves no requests.
      if (!pod.serves || init || listOf(container["ports"]).length === 0) return [];
      const missing = probeFields.filter((field) => container[field] === undefined);
      return missing.map((field) => finding(pod.object, `${path}.${field}`, text));
    });
  },
};

export const budgets: StackRule = {
  name: "budgets",
  scope: "stack",
  description:
    "Workloads with several replicas have a PodDisruptionBudget that allows drains but never evicts all pods.",
  check: (input) => {
    const every = objectsOf(input, "PodDisruptionBudget");
    const floors = minReplicas(input);
    return podsOf(input)
      .filter(({ object }) => object.kind === "Deployment" || object.kind === "StatefulSet")
      .flatMap(({ object, labels }) => {
        const replicas = floors.get(nameOf(object)) ?? at(object, "spec", "replicas") ?? 1;
        if (typeof replicas !== "number" || replicas < 2) return [];
        const own = every.filter(
          (budget) => budget.metadata.namespace === object.metadata.namespace && selects(budget, labels),
        );
        if (own.length === 1 && own[0] !== undefined) return blocking(own[0], replicas);
        return [
          finding(
            object,
            "spec.replicas",
            own.length === 0
              ? `is ${replicas}, but no PodDisruptionBudget selects its pods; add one with maxUnavailable 1`
              : `is ${replicas}, but ${own.length} PodDisruptionBudgets select its pods, so none can be evicted; keep one`,
          ),
        ];
      });
  },
};

/** The minimum replicas of autoscalers, by the name of their target. */
function minReplicas(input: PolicyInput): Map<string, unknown> {
  return new Map(
    objectsOf(input, "HorizontalPodAutoscaler").map((scaler) => {
      const target = mapOf(at(scaler, "spec", "scaleTargetRef"));
      const { namespace } = scaler.metadata;
      return [
        `${String(target["kind"])} ${namespace === undefined ? "" : `${namespace}/`}${String(target["name"])}`,
        at(scaler, "spec", "minReplicas") ?? 1,
      ];
    }),
  );
}

function blocking(budget: PolicyObject, replicas: number): Finding[] {
  const { maxUnavailable, minAvailable } = mapOf(budget["spec"]);
  const allowsNone = maxUnavailable === 0 || maxUnavailable === "0%" || share(minAvailable, replicas) >= replicas;
  const allowsAll = share(maxUnavailable, replicas) >= replicas || minAvailable === 0 || minAvailable === "0%";
  if (!allowsNone && !allowsAll) return [];
  const field = maxUnavailable === undefined ? "minAvailable" : "maxUnavailable";
  const value = show(maxUnavailable ?? minAvailable);
  const harm = allowsNone ? "no node could be drained" : "a drain could evict all pods at the same time";
  return [finding(budget, `spec.${field}`, `is ${value} for ${replicas} replicas: ${harm}; set maxUnavailable to 1`)];
}

/**
 * Resolves a number or a percentage to a number of pods; a percentage is rounded up, as the disruption controller does.
 */
function share(amount: unknown, replicas: number): number {
  if (typeof amount === "number") return amount;
  const percent = typeof amount === "string" ? /^(\d+)%$/.exec(amount)?.[1] : undefined;
  return percent === undefined ? 0 : Math.ceil((Number(percent) * replicas) / 100);
}

/** An empty selector matches every pod of its namespace. */
function selects(budget: PolicyObject, labels: Fields): boolean {
  const selector = mapOf(at(budget, "spec", "selector"));
  const equal = Object.entries(mapOf(selector["matchLabels"])).every(([key, value]) => labels[key] === value);
  return equal && listOf(selector["matchExpressions"]).every((expression) => matches(mapOf(expression), labels));
}

function matches({ key, operator, values }: Fields, labels: Fields): boolean {
  const value = labels[String(key)];
  if (operator === "Exists") return value !== undefined;
  if (operator === "DoesNotExist") return value === undefined;
  const named = listOf(values).includes(value);
  return operator === "In" ? named : !named;
}
