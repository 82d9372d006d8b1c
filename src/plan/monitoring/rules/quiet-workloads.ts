import type { StackWorkload } from "../../workloads/index.ts";
import type { Relabelling } from "../scrape/index.ts";
import type { IngressBackend } from "./ingress-backends.ts";

/** Alert relabelling: critical alerts about a workload with `page: false` become warnings. */
export function quietRelabelling(
  workloads: readonly StackWorkload[],
  backends: readonly IngressBackend[],
): Relabelling[] {
  const quiet = workloads.filter(({ page }) => !page);
  const isQuiet = (item: IngressBackend) =>
    quiet.some(({ namespace, service }) => namespace === item.namespace && service === item.service);
  const subjects = [
    ...quiet.map(({ kind, namespace, name, service }) =>
      kind === "CronJob" ? { namespace, cronjob: name } : { namespace, service },
    ),
    // The user's own alerts on Traefik's metrics only identify the backend.
    ...backends.filter(isQuiet).map(({ backend: service }) => ({ service })),
  ];
  const found = subjects.map((subject): Relabelling => ({
    source_labels: ["severity", ...Object.keys(subject)],
    regex: ["critical", ...Object.values(subject).map((value) => value.replaceAll(".", "\\."))].join(";"),
    target_label: "severity",
    replacement: "warning",
  }));
  return [...new Map(found.map((item) => [item.regex, item])).values()];
}
