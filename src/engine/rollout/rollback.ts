import { knownImages } from "../../config/read-known-images.ts";
import { claimUsers } from "../../plan/workloads/index.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { contentOf, followsRelease, type GoodState, rollsBack, servingTemplate } from "../kubernetes/last-good.ts";
import { describe, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { factLines, NotReadyError } from "./not-ready.ts";
import { type WaitSettings, waitUntilReady } from "./wait.ts";
import { type LivePodTemplate, templateOf, statusOf } from "../kubernetes/live-fields.ts";
import type { RollbackWriter } from "./rollback-writer.ts";
import { Interrupted } from "../../system/errors.ts";

export interface RollbackSettings extends WaitSettings {
  /** Workloads that were good before the run, by key. */
  readonly before: ReadonlyMap<string, GoodState>;
  readonly writer: RollbackWriter;
}

/** The first part of an automatic rollback. */
export interface Reverted {
  /** Each workload that has its last good template again, with the words for that. */
  readonly workloads: readonly { readonly workload: KubeObject; readonly revision: string }[];
  /** Why others have not. */
  readonly refusals: readonly string[];
}

/**
 * Gives the failed workloads, and then the others of their release, their last good templates and files. It renders nothing and waits
 * for nothing, as visitors may be waiting.
 */
export async function revertWorkloads(objects: readonly KubeObject[], settings: RollbackSettings): Promise<Reverted> {
  const { kubectl, log, writer } = settings;
  const failed = objects.filter(rollsBack);
  const workloads: Reverted["workloads"][number][] = [];
  const refusals: string[] = [];
  for (const workload of [...failed, ...(await othersOfRelease(failed, settings))]) {
    const goodState = await lastGood(workload, settings);
    const refusal = typeof goodState === "string" ? goodState : downgradeOf(workload, goodState.template);
    if (refusal !== undefined || typeof goodState === "string") {
      // By default, a workload with nothing to return to needs no line.
      const isNews = typeof goodState !== "string" || !followsRelease(workload);
      if (failed.includes(workload) && isNews) refusals.push(`${nameOf(workload)} is not rolled back: ${refusal}`);
      continue;
    }
    const revision = `its last working revision (image ${imagesOf(goodState.template).replaceAll(/(@sha256:\w{12})\w+/g, "$1")})`;
    log(`rolling ${nameOf(workload)} back to ${revision}`);
    try {
      await writer.revert(workload, goodState);
      await removeBadPods(kubectl, workload);
      workloads.push({ workload, revision });
    } catch (error) {
      refusals.push(failureLine(workload, error));
    }
  }
  return { workloads, refusals };
}

/** Waits for a workload that was rolled back. @returns whether it is ready, and a line that says so */
export function awaitReverted(
  { workload, revision }: Reverted["workloads"][number],
  settings: WaitSettings,
): Promise<{ readonly isReady: boolean; readonly line: string }> {
  return waitUntilReady([workload], settings).then(
    () => ({
      isReady: true,
      line: `${nameOf(workload)} was rolled back to ${revision} and is ready`,
    }),
    (error: unknown) => ({ isReady: false, line: failureLine(workload, error) }),
  );
}

function failureLine(workload: KubeObject, error: unknown): string {
  if (!(error instanceof Error) || error instanceof Interrupted) throw error;
  const reason = error instanceof NotReadyError ? factLines(error.failure).join("\n") : error.message;
  return `${nameOf(workload)} could not be rolled back to its last working revision: ${reason}`;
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
export function hasData(workload: KubeObject): boolean {
  const isUnknownServer = workload.kind === "StatefulSet" && followsRelease(workload);
  return claimUsers([workload], knownImages()).some(
    ({ database, data, mounts }) => mounts.length > 0 && (isUnknownServer || (database ?? data) !== undefined),
  );
}

/** @returns why a template must not be restored, if it has another image for a workload with data */
export function downgradeOf(workload: KubeObject, template: LivePodTemplate): string | undefined {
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
export async function removeBadPods(kubectl: Kubectl, workload: KubeObject): Promise<void> {
  const { kind, metadata } = workload;
  const { updateRevision } = statusOf(workload);
  if (kind !== "StatefulSet" || updateRevision === undefined) return;
  const labels = `controller-revision-hash=${updateRevision}`;
  await kubectl.deleteAll("pods", { namespace: metadata.namespace ?? "default", labels });
}

function imagesOf(template: LivePodTemplate): string {
  const { containers = [] } = template.spec ?? {};
  return containers.map(({ image }) => image ?? "unknown").join(", ");
}
