import { recentWrongAddresses } from "../../engine/diagnosis/addresses.ts";
import { serviceNamespaces, subjectOf } from "../../engine/diagnosis/cause.ts";
import { Evidence } from "../../engine/diagnosis/evidence.ts";
import { unkeptDatabases } from "../../engine/diagnosis/sqlite.ts";
import { isFailedRequest } from "../../engine/kubernetes/kubectl.ts";
import { podSpecOf, servingKinds } from "../../engine/kubernetes/live-fields.ts";
import { runningPodOf } from "../../engine/kubernetes/workload-pods.ts";
import { mapLimited } from "../../system/concurrency.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { membersOf, readMembers } from "../pods/live-app.ts";
import type { DeployRun } from "./deployment.ts";

/** The API server's clock may be behind. */
const skewMilliseconds = 30_000;
/** Pods that are looked into at a time. */
const batchSize = 12;

/** Warns of the faults that leave this command's new pods ready: a SQLite database outside the volumes, and wrong addresses in their logs. */
export async function warnOfQuietFaults({ stack, summary, log }: DeployRun): Promise<void> {
  if (summary !== undefined && summary.created + summary.changed === 0) return;
  const { config, kubectl } = await openStackCluster(stack);
  const [evidence, services] = [new Evidence(kubectl), serviceNamespaces(config)];
  const serving = membersOf(config).filter(({ kind }) => kind !== "job");
  try {
    const members = await readMembers(kubectl, serving, ["deployments", "statefulsets", "daemonsets", "pods"]);
    const started = members.flatMap(({ workloads, pods }) =>
      workloads.flatMap((workload) => {
        const pod = servingKinds.has(workload.kind) ? runningPodOf(workload, pods) : undefined;
        const isNew =
          Date.parse(String(pod?.metadata["creationTimestamp"])) > performance.timeOrigin - skewMilliseconds;
        return pod !== undefined && isNew ? [{ subject: subjectOf(workload, services), pod }] : [];
      }),
    );
    const warnings = await mapLimited(started, batchSize, async ({ subject, pod }) => {
      const [causes, databases] = await Promise.all([
        recentWrongAddresses(subject, pod, podSpecOf(pod).containers[0]?.name ?? "", evidence),
        unkeptDatabases(subject, pod, evidence),
      ]);
      return [...causes.map(({ text }) => `${subject.name} ${text}`), ...databases];
    });
    for (const warning of warnings.flat()) log(`warning: ${warning}`);
  } catch (error) {
    // The deployment has succeeded, even if its pods cannot be read.
    if (!isFailedRequest(error)) throw error;
  }
}
