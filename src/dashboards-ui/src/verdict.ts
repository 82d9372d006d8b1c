/** What the overview knows of a stack. */
export interface Known {
  readonly workloads: readonly { readonly wanted: number; readonly ready: number }[];
  /** The number of firing alerts that are not only information. */
  readonly alerts: number;
  readonly services: readonly {
    readonly name: string;
    readonly namespace?: string;
    /** Undefined if they are not counted. */
    readonly requests?: { readonly errors: number | undefined } | undefined;
    /** The checks of its Service and its public URL; none if it has no visitors. */
    readonly checks: readonly { readonly isUp: boolean }[];
  }[];
  /** Measurements that have no data, such as `volumes`. */
  readonly missing: readonly string[];
}

/** The ratio of server errors from which a service counts as failing. */
export const highErrorRatio = 0.05;

const counted = (count: number, one: string, several: string): string[] =>
  count === 0 ? [] : [`${count} ${count === 1 ? one : several}`];

/** The first line of the overview. It says only what is measured, and is green only if visitors are known to be served. */
export function verdictOf({ workloads, alerts, services, missing }: Known): {
  readonly severity: "success" | "info" | "warning";
  readonly text: string;
} {
  const failing = services.filter(
    ({ checks, requests }) => checks.some(({ isUp }) => !isUp) || (requests?.errors ?? 0) >= highErrorRatio,
  );
  const isAmbiguous = (name: string): boolean => services.filter((service) => service.name === name).length > 1;
  const faults = [
    ...failing.map(({ name, namespace = "" }) => `requests to ${isAmbiguous(name) ? `${namespace}/` : ""}${name} fail`),
    ...counted(
      workloads.filter(({ wanted, ready }) => ready < wanted).length,
      "workload lacks ready pods",
      "workloads lack ready pods",
    ),
    ...counted(alerts, "alert fires", "alerts fire"),
  ];
  const sites = services.filter(({ checks }) => checks.length > 0);
  const isCounted = services.some(({ requests }) => requests !== undefined);
  const good = [
    ...(workloads.length > 0 ? ["all pods are ready"] : []),
    ...counted(sites.length, "site responds", "sites respond"),
    "no alert needs attention",
  ];
  const unknown = [...(workloads.length === 0 ? ["pods"] : []), ...(isCounted ? [] : ["requests"]), ...missing];
  const state = (faults.length > 0 ? faults : good).join(", ").replace(/^./, (first) => first.toUpperCase());
  const isServing = workloads.length > 0 && (isCounted || sites.length > 0);
  return {
    severity: faults.length > 0 ? "warning" : isServing ? "success" : "info",
    text: `${state}.${unknown.length === 0 ? "" : ` Not measured: ${unknown.join(", ")}.`}`,
  };
}
