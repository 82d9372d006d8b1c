import { LeaseLostError } from "../../../engine/inventory/lease.ts";
import { NotReadyError } from "../../../engine/rollout/not-ready.ts";
import { keyOfObject } from "../../../engine/runtime/objects.ts";
import { list } from "../../../plan/util/index.ts";
import { asFailure, Interrupted } from "../../../system/errors.ts";
import { NoResponseError } from "../../../system/kube-api/api-error.ts";
import { releaseName } from "../../records/release.ts";
import { countKnownAdvice } from "../../releases/known-advice.ts";
import { finishRelease, warnIfUnrecorded } from "../../releases/record-release.ts";
import { copySecretsForBackups } from "../../secrets/copy-secrets.ts";
import { saveSecrets } from "../../secrets/save-secrets.ts";
import { recordEngine, usesPulumi } from "../../stack/open-engine.ts";
import type { Deployment, RecordedRun, WrittenRun } from "../deployment.ts";
import { FailedRun } from "../failed-run.ts";
import { inSequence } from "../run-steps.ts";
import { recordHostSteps } from "../unchanged-hosts.ts";

/** Stores what the write has done. @throws its failure, with what serves now */
export async function record(run: WrittenRun, deployment: Deployment): Promise<RecordedRun> {
  using _outages = run.outages;
  const { release, stillDown, log } = run;
  await saveRemainingSecrets(run);
  if (deployment.isStage !== true) countKnownAdvice(run);
  if (run.failure !== undefined) throw await recordFailure(run, asFailure(run.failure));
  const isWhole = run.options.targets === undefined && run.isPartial !== true;
  if (isWhole) await run.migrations?.mark();
  // The next `rollback` repeats one that has failed, instead of going further back.
  const result = stillDown && deployment.app.from === "release" ? "failed" : isWhole ? "deployed" : "partial";
  await inSequence(run, deployment, [recordEngine]);
  const end = release && (await finishRelease(release, result, log).catch(warnIfUnrecorded(log)));
  if (end !== undefined && stillDown === undefined) log(end.line);
  await inSequence(run, deployment, [...(usesPulumi(run) ? [recordHostSteps] : []), copySecretsForBackups]);
  if (stillDown === undefined) return run;
  const state = end === undefined ? [] : [end.line];
  return {
    ...run,
    end: new FailedRun(stillDown, { kind: "failed", state, next: adviceForDown(run, stillDown), isWritten: true }),
  };
}

/** No command of quorum starts a workload that was down before any run had changed it. */
function adviceForDown({ stack, release, history }: WrittenRun, { failure }: NotReadyError): string | undefined {
  const others = failure.objects.filter((object) => release?.record?.downBefore.includes(keyOfObject(object)) !== true);
  if (others.some((object) => history?.hasNewSecret(object) === true))
    return `a secret has a new value, which may be the cause; to correct it: npx quorum secret set --stack ${stack.name}`;
  const names = [...new Set(failure.objects.map(({ metadata }) => metadata.labels?.["app"] ?? ""))];
  if (others.length > 0 || !names.every((name) => Object.hasOwn(stack.config().services, name))) return undefined;
  const stop = names.map((name) => `npx quorum scale ${name} 0 --stack ${stack.name}`).join(" && ");
  return `only a change of the app, its secrets or its data can start ${list(names)}; to stop ${names.length === 1 ? "it" : "them"} until then: ${stop}`;
}

/** Those of a namespace that the write has created are stored also if it has failed. */
async function saveRemainingSecrets(run: WrittenRun): Promise<void> {
  await saveSecrets(run, run.unsavedSecrets ?? []).catch((error: unknown) => {
    if (!(error instanceof Interrupted))
      run.log(`warning: the secrets are not stored; run the command again: ${(error as Error).message}`);
  });
}

/** Records a failed release. A result that no one has seen stays "unfinished". */
async function recordFailure(run: WrittenRun, cause: Error): Promise<FailedRun> {
  const { release, stack, log } = run;
  const name = release?.isNew === true ? releaseName(release.release) : "the deployment";
  const unfinished = (reason: Error, more: string, next: string): FailedRun =>
    new FailedRun(reason, { kind: "unfinished", state: [`${name} is unfinished${more}`], next });
  const overtaken = (reason: Error): FailedRun =>
    unfinished(reason, "", `to see what serves now: npx quorum status --stack ${stack.name}`);
  if (cause instanceof LeaseLostError) return overtaken(cause);
  if (cause instanceof NoResponseError)
    return unfinished(
      cause,
      ": what was applied goes on, and nothing was rolled back",
      "run the same command again, which waits for it, and rolls back what has failed",
    );
  try {
    const finish = async (started: NonNullable<typeof release>) => {
      const migrated = await run.migrations?.readApplied();
      return finishRelease(
        started.isNew ? { ...started, release: { ...started.release, migrated } } : started,
        "failed",
        log,
      );
    };
    const end = release && (await finish(release).catch(warnIfUnrecorded(log)));
    // A job that is repeated, or a deployment of the other services, may be all that is missing.
    const hasShortcut = cause instanceof NotReadyError && cause.failure.shortcut !== undefined;
    const needsRollback = end?.needsRollback === true || (end?.followsInterruption === true && lacksFiles(cause));
    const next = needsRollback && !hasShortcut ? `to undo it: npx quorum rollback --stack ${stack.name}` : undefined;
    return new FailedRun(cause, {
      kind: "failed",
      state: end === undefined ? [] : [end.line, ...(end.migrations ?? [])],
      next,
    });
  } catch (error) {
    if (error instanceof LeaseLostError) return overtaken(error);
    throw error;
  }
}

/** Whether pods cannot start for lack of a ConfigMap, a Secret or one of their keys, for which no value is to blame. */
function lacksFiles(error: Error): boolean {
  const causes = error instanceof NotReadyError ? error.failure.causes : [];
  return causes.some(
    (each) => typeof each !== "string" && each.causes.some(({ id }) => id === "config" || id === "setup"),
  );
}
