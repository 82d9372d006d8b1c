import { referredFiles } from "../../engine/kubernetes/last-good.ts";
import { servingKinds, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { readinessOf } from "../../engine/kubernetes/readiness.ts";
import { restartWorkload } from "../../engine/kubernetes/restart.ts";
import { keyOf, keyOfObject } from "../../engine/runtime/objects.ts";
import { list, valueAt } from "../../plan/util/index.ts";
import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import { waitUntilReady } from "../../engine/rollout/wait.ts";
import { deployTimeoutSeconds } from "../stack/deploy-timeout.ts";
import type { PreparedRun } from "./deployment.ts";

/**
 * Restarts the workloads whose files this run has changed back, after an interrupted run had changed only their ConfigMap. A pod that has
 * started in between has that run's files, and no change of its template would replace it.
 */
export async function restartStalePods({
  plan: { cluster },
  history,
  stack,
  options,
  log,
}: PreparedRun): Promise<void> {
  const { unproven = {} } = history ?? {};
  if (cluster === undefined || Object.keys(unproven).length === 0) return;
  const { kubectl, plan } = cluster;
  const changedFiles = new Set(
    plan.changes.flatMap(({ object, fields }) =>
      object.kind === "ConfigMap" && fields.some(({ path }) => /^(data|binaryData)\b/.test(path))
        ? keyOfObject(object)
        : [],
    ),
  );
  const stale = plan.changes.flatMap(({ live, fields }) => {
    if (live === undefined || !servingKinds.has(live.kind) || !Object.hasOwn(unproven, keyOfObject(live))) return [];
    // A pod without this hash, such as that of Prometheus, reloads its files.
    if (valueAt(templateOf(live), ["metadata", "annotations", "quorum.dev/config-hash"]) === undefined) return [];
    const keepsPods = !fields.some(({ path }) => path.startsWith("spec.template."));
    const files = referredFiles(templateOf(live), live.metadata.namespace);
    return keepsPods && files.some((file) => changedFiles.has(keyOf(file))) ? [live] : [];
  });
  if (stale.length === 0) return;
  log(
    `replacing the pods of ${list(stale.map(({ metadata }) => metadata.name))}, which may have the files of an interrupted release`,
  );
  await Promise.all(stale.map((workload) => restartWorkload(kubectl, workload)));
  const config = stack.config();
  await waitUntilReady(
    stale.filter((workload) => readinessOf(workload).ready),
    { kubectl, services: serviceNamespaces(config), timeoutSeconds: deployTimeoutSeconds(options, config), log },
  );
}
