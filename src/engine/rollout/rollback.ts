import { knownImages } from "../../config/read-known-images.ts";
import { claimUsers } from "../../plan/workloads/index.ts";
import { type Kubectl, LiveObjects, NoResponseError } from "../kubernetes/kubectl.ts";
import { contentOf, followsRelease, type GoodState, rollsBack, servingTemplate } from "../kubernetes/last-good.ts";
import { describe, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { NotReadyError, type WaitSettings, waitUntilReady } from "./wait.ts";
import { type LivePodTemplate, templateOf, statusOf } from "../kubernetes/live-fields.ts";
import type { RollbackWriter } from "./rollback-writer.ts";

export interface RollbackSettings extends WaitSettings {
  /** Workloads that were good before the run, by key. */
  readonly before: ReadonlyMap<string, GoodState>;
  readonly writer: RollbackWriter;
}

/**
 * Waits until all of these objects are ready. A workload with automatic rollback that does not become ready is rolled
 * back to its last good template, and the function waits for that too.
 *
 * @throws NotReadyError, whose message also lists what was rolled back
 */
export async function waitOrRollBack(objects: readonly KubeObject[], settings: RollbackSettings): Promise<void> {
  try {
    await waitUntilReady(objects, settings);
  } catch (error) {
    if (error instanceof NoResponseError && objects.some(rollsBack))
      throw new NoResponseError(
        `${error.message}\nthe rollout continues, and nothing was rolled back; the next up waits for it, and rolls back what has failed`,
      );
    if (!(error instanceof NotReadyError)) throw error;
    const lines = await rollBack(error.objects.filter(rollsBack), { ...settings, answers: undefined });
    throw lines.length === 0 ? error : new NotReadyError([error.message, ...lines].join("\n"), error.objects);
  }
}

/** Restores all workloads before it waits for any, as visitors may be waiting too. Returns one line per workload. */
async function rollBack(failed: readonly KubeObject[], settings: RollbackSettings): Promise<string[]> {
  const { kubectl, log, writer } = settings;
  const lines: string[] = [];
  const restored: { workload: KubeObject; revision: string }[] = [];
  const noteFailure = (workload: KubeObject, error: unknown) => {
    if (!(error instanceof Error) || error.name === "Interrupted") throw error;
    lines.push(`${nameOf(workload)} could not be rolled back to its last working revision: ${error.message}`);
  };
  for (const workload of [...failed, ...(await othersOfRelease(failed, settings))]) {
    settings.assertLease?.();
    const goodState = await lastGood(workload, settings);
    const refusal = typeof goodState === "string" ? goodState : downgradeOf(workload, goodState);
    if (refusal !== undefined || typeof goodState === "string") {
      // By default, a workload with nothing to return to needs no line.
      const isNews = typeof goodState !== "string" || !followsRelease(workload);
      if (failed.includes(workload) && isNews) lines.push(`${nameOf(workload)} is not rolled back: ${refusal}`);
      continue;
    }
    const revision = `its last working revision (image ${imagesOf(goodState.template).replaceAll(/(@sha256:\w{12})\w+/g, "$1")})`;
    log(`rolling ${nameOf(workload)} back to ${revision}`);
    try {
      await writer.revert(workload, goodState);
      await removeBadPods(kubectl, workload);
      restored.push({ workload, revision });
    } catch (error) {
      noteFailure(workload, error);
    }
  }
  for (const { workload, revision } of restored)
    await waitUntilReady([workload], settings).then(
      () =>
        lines.push(
          `${nameOf(workload)} was rolled back to ${revision} and is ready; the change is not deployed, so fix it and run up again`,
        ),
      (error: unknown) => noteFailure(workload, error),
    );
  return lines;
}

const nameOf = (workload: KubeObject): string => describe(identityOf(workload));

/** The workloads that have not failed themselves, but return with the release. A database that works is not restarted for that. */
async function othersOfRelease(
  failed: readonly KubeObject[],
  { kubectl, before, others = [] }: RollbackSettings,
): Promise<KubeObject[]> {
  const keys = new Set(failed.map((workload) => keyOf(identityOf(workload))));
  const identities = others.filter((identity) => before.has(keyOf(identity)) && !keys.has(keyOf(identity)));
  const live = identities.length === 0 ? [] : await kubectl.get(identities);
  return live.filter((workload) => followsRelease(workload) && !hasData(workload));
}

/** Whether a workload is a known database. Unless it has asked for a rollback itself, every StatefulSet with claims counts as one. */
function hasData(workload: KubeObject): boolean {
  const isUnknownServer = workload.kind === "StatefulSet" && followsRelease(workload);
  return claimUsers([workload], knownImages()).some(
    ({ database, data, mounts }) => mounts.length > 0 && (isUnknownServer || (database ?? data) !== undefined),
  );
}

/** @returns why a template must not be restored, if it has another image for a workload with data */
function downgradeOf(workload: KubeObject, { template }: GoodState): string | undefined {
  if (imagesOf(template) === imagesOf(templateOf(workload)) || !hasData(workload)) return undefined;
  return `its new image may have changed the data, which ${imagesOf(template)} could damage; fix the cause, or restore a backup`;
}

/** A workload's rollback target, or why it has none. */
async function lastGood(workload: KubeObject, { kubectl, before }: RollbackSettings): Promise<GoodState | string> {
  const known = before.get(keyOf(identityOf(workload)));
  if (known === undefined) {
    const template = await servingTemplate(kubectl, workload);
    return template === undefined ? "it has no earlier working revision" : { template, files: [] };
  }
  const changed =
    JSON.stringify(known.template) !== JSON.stringify(templateOf(workload)) ||
    (await haveChanged(kubectl, known.files));
  return changed ? known : "it worked with the same template and files before this run";
}

async function haveChanged(kubectl: Kubectl, files: readonly KubeObject[]): Promise<boolean> {
  if (files.length === 0) return false;
  const now = new LiveObjects(await kubectl.get(files.map(identityOf)));
  const text = (file: KubeObject | undefined) => JSON.stringify(file && contentOf(file));
  return files.some((file) => text(file) !== text(now.find(identityOf(file))));
}

/**
 * A StatefulSet waits for its stuck pod and does not replace it, even after the template is fixed.
 *
 * @see kubernetes.io/docs/concepts/workloads/controllers/statefulset, "Forced rollback"
 */
async function removeBadPods(kubectl: Kubectl, workload: KubeObject): Promise<void> {
  const { kind, metadata } = workload;
  const { updateRevision } = statusOf(workload);
  if (kind !== "StatefulSet" || updateRevision === undefined) return;
  const selector = `controller-revision-hash=${updateRevision}`;
  await kubectl.call(["delete", "pods", "-n", metadata.namespace ?? "default", "-l", selector, "--wait=false"]);
}

function imagesOf(template: LivePodTemplate): string {
  const { containers = [] } = template.spec ?? {};
  return containers.map(({ image }) => image ?? "unknown").join(", ");
}
