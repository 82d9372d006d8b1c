import type { StackWorkload } from "../../workloads/index.ts";
import { constantRule, constantRuleFile } from "../../catalog/index.ts";
import type { IngressBackend } from "./ingress-backends.ts";

/** Kinds with pods that alerts find by the name of their object; CronJobs and backups have rules of their own. */
const watchedKinds = ["Deployment", "StatefulSet", "DaemonSet", "Job"];

/** Recording rules for the alerts of data/rules/services.yaml: which workloads a stack has, and what Traefik calls them. */
export function workloadRules(workloads: readonly StackWorkload[], backends: readonly IngressBackend[]): string {
  const rules = [
    ...workloads
      .filter(({ kind }) => watchedKinds.includes(kind))
      .map(({ namespace, kind, name: workload, service }) =>
        constantRule("quorum:workload_info", 1, { namespace, kind, workload, service }),
      ),
    ...backends.map(({ backend, namespace, service }) =>
      constantRule("quorum:ingress_backend_info", 1, { backend, namespace, service }),
    ),
  ];
  return constantRuleFile("workloads", rules);
}
