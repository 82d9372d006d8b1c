import { repeatDuring } from "../../system/concurrency.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { RolloutWatch } from "../diagnosis/rollout-watch.ts";
import { pendingOf, type WaitSettings } from "../rollout/wait.ts";
import type { KubeObject } from "../runtime/objects.ts";

const lookMilliseconds = 4000;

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
  let before: ReadonlySet<string> | undefined;
  const observe = async (isLast: boolean) => {
    const workloads = await read();
    before ??= new Set(workloads.map(versionOf));
    // The CLI may be about to fix the others.
    const changed = workloads.filter((workload) => isLast || !before?.has(versionOf(workload)));
    return watch.observe(
      pendingOf(changed).map(({ object }) => object),
      isLast,
    );
  };
  const report = async () => {
    for (const line of (await observe(false)).news) log(maskSecrets(line));
  };
  const result = await repeatDuring(runCli, report, lookMilliseconds);
  const last = result.failure === undefined ? undefined : await observe(true).catch(() => undefined);
  return { result, lines: (last?.diagnoses ?? []).flatMap(({ lines }) => lines).map(maskSecrets) };
}
