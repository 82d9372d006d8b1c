/** Pod priority: which pods are scheduled first and preempted last when capacity is short. */
export type Priority = "critical" | "standard" | "batch";

/** A PriorityClass to create. */
export interface PriorityClassPlan {
  readonly name: string;
  /** Pods without a class have 0, the cluster's own 2,000,000,000 and more. */
  readonly value: number;
  /** `Never`: the pod waits for capacity, and preempts no other pod. */
  readonly preemptionPolicy: "PreemptLowerPriority" | "Never";
  readonly description: string;
}

/**
 * Name of a priority's class. Cluster-wide, and the same for each stack: a stack on a shared cluster uses the owner's
 * classes.
 */
export function priorityClassName(priority: Priority): string {
  return `quorum-${priority}`;
}

/**
 * The PriorityClass of a service. On a shared cluster it is only set for an explicit priority: the cluster's owner must have created it.
 */
export function priorityClassOf(priority: Priority, platform: "owned" | "shared"): string | undefined {
  return platform === "owned" || priority !== "standard" ? priorityClassName(priority) : undefined;
}

/**
 * PriorityClass of the stack's own components. On a shared cluster they have none: a pod with a class that the
 * cluster's owner has not created would be rejected.
 */
export function partPriorityClass(platform: "owned" | "shared"): string | undefined {
  return platform === "owned" ? priorityClassName("critical") : undefined;
}

/** The class of dashboards, logs and traces. It is below 0, so that they also yield to the pods of manifests and charts. */
export const lowPriorityClass: PriorityClassPlan = {
  name: "quorum-low",
  value: -1,
  preemptionPolicy: "Never",
  description: "Dashboards, logs and traces: other pods can preempt them.",
};

/** The class of tenants that are not production. An autoscaler adds no node for a pod below -10. */
export const preemptibleClass: PriorityClassPlan = {
  name: "quorum-preemptible",
  value: -5,
  preemptionPolicy: "Never",
  description: "Staging and previews: they yield to production.",
};

/** PriorityClasses of a stack with its own cluster. None is the cluster's default, so other pods are not affected. */
export const priorityClasses: readonly PriorityClassPlan[] = [
  {
    name: priorityClassName("critical"),
    value: 1_000_000,
    preemptionPolicy: "PreemptLowerPriority",
    description: "Services that users depend on: they can preempt pods of the other classes.",
  },
  {
    name: priorityClassName("standard"),
    value: 100_000,
    preemptionPolicy: "PreemptLowerPriority",
    description: "Default for services without a priority.",
  },
  {
    name: priorityClassName("batch"),
    value: 1000,
    preemptionPolicy: "Never",
    description: "Work that can wait: it preempts no pods, and is preempted first.",
  },
];
