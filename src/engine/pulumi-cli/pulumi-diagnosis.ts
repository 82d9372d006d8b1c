import { repeatDuring } from "../../system/concurrency.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { RolloutWatch } from "../diagnosis/rollout-watch.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { hasRunningPod, isMigration } from "../kubernetes/migrations.ts";
import { getMany } from "../kubernetes/read-objects.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { pendingOf, type WaitSettings } from "../rollout/wait.ts";
import type { KubeObject } from "../runtime/objects.ts";

const lookMilliseconds = 4000;
/** How long the provider waits for other Jobs. */
const startSeconds = 600;

const versionOf = ({ metadata }: KubeObject): string => [metadata["uid"], metadata["generation"]].join();

/**
 * Reports the causes of failing workloads while the Pulumi CLI runs, which waits for ten minutes without naming one.
 *
 * @param read the stack's workloads and Jobs
 * @returns the CLI's result, and the diagnosis after it if it has failed
 */
export async function diagnoseDuring<Result extends { readonly failure: string | undefined }>(
  runCli: () => Promise<Result>,
  read: () => Promise<readonly KubeObject[]>,
  { kubectl, services, log }: Pick<WaitSettings, "kubectl" | "services" | "log">,
): Promise<{ result: Result; lines: string[] }> {
  const watch = new RolloutWatch({ kubectl, services });
  const idleSince = new Map<unknown, number>();
  let before: ReadonlySet<string> | undefined;
  const observe = async (isLast: boolean) => {
    const workloads = await read();
    before ??= new Set(workloads.map(versionOf));
    // The CLI may be about to fix the others.
    const changed = workloads.filter((workload) => isLast || !before?.has(versionOf(workload)));
    const state = await watch.observe(
      pendingOf(changed).map(({ object }) => object),
      isLast,
    );
    const waiting = workloads.filter((job) => isMigration(job) && !readinessOf(job).ready && !readinessOf(job).failed);
    if (!isLast) await failUnstarted(kubectl, waiting, idleSince);
    return state;
  };
  const report = async () => {
    for (const line of (await observe(false)).news) log(maskSecrets(line));
  };
  const result = await repeatDuring(runCli, report, lookMilliseconds);
  const last = result.failure === undefined ? undefined : await observe(true).catch(() => undefined);
  return { result, lines: (last?.diagnoses ?? []).flatMap(({ lines }) => lines).map(maskSecrets) };
}

/**
 * Pulumi waits for a migration without a limit, also if its pod can never start. Such a Job gets a deadline that has passed.
 *
 * @param idleSince by their UIDs, since when Jobs have had no running pod
 */
async function failUnstarted(
  kubectl: Kubectl,
  jobs: readonly KubeObject[],
  idleSince: Map<unknown, number>,
): Promise<void> {
  for (const job of jobs) {
    const { name, namespace = "default", uid } = job.metadata;
    const isRunning = hasRunningPod(job, await getMany(kubectl, "pods", namespace));
    const now = performance.now();
    if (isRunning || !idleSince.has(uid)) idleSince.set(uid, now);
    if (now - (idleSince.get(uid) ?? now) < startSeconds * 1000) continue;
    const patch = JSON.stringify({ spec: { activeDeadlineSeconds: startSeconds } });
    await kubectl.call([
      "patch",
      "job",
      name,
      "-n",
      namespace,
      "--type=merge",
      "--field-manager=quorum-job-run",
      "-p",
      patch,
    ]);
  }
}
