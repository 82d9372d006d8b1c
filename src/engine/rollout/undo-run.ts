import { isDeepStrictEqual } from "node:util";
import { list, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { type DesiredObject, identityOf, keyOfObject, type KubeObject } from "../runtime/objects.ts";
import { awaitReverted, revertWorkloads, type RollbackSettings } from "./rollback.ts";
import type { ReleaseHistory, RolloutRecord, Unproven } from "../session/release-history.ts";
import type { PulumiConfig } from "../stack-file/read-stack.ts";
import { type FailedRun, memberOf } from "./plan-restore.ts";
import { type RolloutScope, wasDown } from "./rollout-scope.ts";
import { Interrupted } from "../../system/errors.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { restoreApp, type RestoredApp } from "./restore-app.ts";
import { followsRelease, referredFiles } from "../kubernetes/last-good.ts";
import { editedPaths } from "../inventory/kubectl-fields.ts";
import { diffObjects, shortPath } from "../runtime/object-diff.ts";
import { deletedOf } from "../inventory/removals.ts";
import { servingKinds, templateOf } from "../kubernetes/live-fields.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { placeholderFinder } from "../session/render-program.ts";

export interface UndoSettings extends RollbackSettings {
  /** @default every workload must become ready, and only templates and files are rolled back */
  readonly history?: ReleaseHistory | undefined;
  /** Runs the program with other values, and changes nothing. */
  readonly render?: (config: PulumiConfig) => Promise<readonly DesiredObject[]>;
  /** Whether the plan has only the objects of `--target`. @default false */
  readonly isTargeted?: boolean;
}

interface Failure {
  readonly plan: FailedRun["plan"];
  readonly scope: RolloutScope;
  readonly unproven: Unproven;
  /** The objects that have failed the run, as they were then. */
  readonly failed: readonly KubeObject[];
}

type Outcome = Pick<RolloutRecord, "unproven" | "returned">;

/* The exceptions of a serving release that a new secret can end. Releases store them as text. */
export const notWorking = (name: string): string => `${name} does not work`;
export const getsSecretLater = (name: string): string => `${name} gets the new value of its secret when it restarts`;

/** The automatic rollback: it reverts the failed workloads at once, and then returns to the release that served. */
export async function undoRun(run: Failure, settings: UndoSettings): Promise<Outcome & { readonly lines: string[] }> {
  const reverted = await revertWorkloads(run.failed, settings);
  const lines = [...reverted.refusals];
  const report = (error: unknown): undefined => {
    if (!(error instanceof Error) || error instanceof Interrupted) throw error;
    lines.push(maskSecrets(`the app's other objects could not be rolled back: ${error.message}`));
  };
  const restored = await restoreServed(run, settings).catch(report);
  const later = (restored?.workloads ?? []).map((workload) => ({ workload, revision: "the release before" }));
  const workloads = new Map([...later, ...reverted.workloads].map((each) => [keyOfObject(each.workload), each]));
  const stuck = new Set<string>();
  for (const [key, each] of workloads) {
    if (wasDown(run.scope, each.workload)) continue;
    const { line, isReady } = await awaitReverted(each, settings);
    lines.push(line);
    if (!isReady) stuck.add(key);
  }
  const repaired = [...workloads.keys()].filter((key) => !stuck.has(key) && !run.scope.inherited.has(key));
  const unproven = withoutKeys(run.unproven, ...repaired);
  const outcome = restored && (await settle({ ...run, unproven }, restored, stuck, settings).catch(report));
  return { lines, unproven, returned: undefined, ...outcome };
}

/** @returns undefined if there is no release to return to, or if no workload asks for that, as before edition 4 */
async function restoreServed(
  { plan, scope, failed }: Failure,
  settings: UndoSettings,
): Promise<RestoredApp | undefined> {
  const { history: { served } = {}, render, isTargeted = false, before } = settings;
  if (!served || !render || !plan.changes.some(({ object }) => followsRelease(object))) return undefined;
  const config = await served.config();
  const [released, lacksSecret] = [await render(config), placeholderFinder(config.secretKeys)];
  const keys = { inherited: new Set(scope.inherited.keys()), failed: new Set(failed.map(keyOfObject)) };
  return restoreApp({ ...served, plan, isTargeted, released, lacksSecret, before, ...keys }, settings);
}

/**
 * Finds what a restored app still has of the failed run.
 *
 * @param stuck the keys of the workloads that have not become ready after their rollback
 */
async function settle(
  { plan, scope, unproven, failed }: Failure,
  { held, exceptions, cleanUp }: RestoredApp,
  stuck: ReadonlySet<string>,
  { kubectl, history }: UndoSettings,
): Promise<Outcome> {
  const left = await cleanUp();
  const objects = [...plan.changes.map(({ object }) => identityOf(object)), ...deletedOf(plan.removals)];
  const workloads = await kubectl.get(objects.filter(({ kind }) => servingKinds.has(kind)));
  const atFailure = new LiveObjects(failed);
  const isUnrepaired = (object: KubeObject) =>
    isDeepStrictEqual(object["spec"], atFailure.find(identityOf(object))?.["spec"]);
  const isApp = (object: KubeObject) => history?.served?.members.has(memberOf(object)) === true;
  const isSuspect = (object: KubeObject) => stuck.has(keyOfObject(object)) && history?.hasNewSecret(object) === true;
  const open = workloads
    .filter((object) => !isApp(object) || held.has(memberOf(object)) || isUnrepaired(object) || isSuspect(object))
    .map(keyOfObject);
  const isBroken = (object: KubeObject) => {
    const key = keyOfObject(object);
    // A ready pod may answer only with errors.
    if (readinessOf(object).ready) return isUnrepaired(object) && key in unproven;
    return stuck.has(key) || scope.down.has(key) || isUnrepaired(object);
  };
  const broken = workloads.filter(isApp).filter(isBroken);
  const suspects = workloads.filter((object) => isApp(object) && history?.hasNewSecret(object) === true);
  const secrets = (await Promise.all(suspects.map((object) => newSecretLines(kubectl, plan, object)))).flat();
  const edits = workloads.flatMap((object) => keptEditLines(plan, object, history?.exceptions));
  return {
    unproven: Object.fromEntries(Object.entries(unproven).filter(([key]) => open.includes(key))),
    returned: {
      held,
      exceptions: [
        ...exceptions,
        ...left,
        ...secrets,
        ...edits,
        ...broken.map(({ metadata }) => notWorking(metadata.name)),
      ],
    },
  };
}

/**
 * The last working revision may have edits by kubectl. Its restore makes them quorum's fields, so `status` no longer finds them.
 *
 * @param earlier the exceptions of the failed release before this one, which alone know the edits that its rollback has restored
 */
function keptEditLines({ changes }: Failure["plan"], workload: KubeObject, earlier: readonly string[] = []): string[] {
  const { live: before, fields = [] } = changes.find(({ desired }) => desired.key === keyOfObject(workload)) ?? {};
  if (before === undefined) return [];
  const [start, end] = [`${workload.metadata.name} has `, " from kubectl"];
  const named = earlier.find((line) => line.startsWith(start) && line.endsWith(end));
  const restored = fields.flatMap(({ path }) =>
    named?.includes(` ${shortPath(workload, path)}`) === true ? path : [],
  );
  const others = [...diffObjects(before, workload).map(({ path }) => path), ...editedPaths(workload)];
  const kept = [...new Set([...editedPaths(before), ...restored])].filter((path) => !others.includes(path));
  return kept.length === 0 ? [] : [start + list(kept.map((path) => shortPath(workload, path))) + end];
}

/** An interrupted run leaves no copy of the value that it replaces. The old pods then work, but only until they restart. */
async function newSecretLines(kubectl: Kubectl, { changes }: Failure["plan"], workload: KubeObject): Promise<string[]> {
  const desired = new LiveObjects(changes.map(({ object }) => object));
  const hashOf = (object = workload) =>
    valueAt(templateOf(object), ["metadata", "annotations", "quorum.dev/secret-hash"]);
  if (hashOf(workload) === hashOf(desired.find(identityOf(workload)))) return [];
  const { name, namespace } = workload.metadata;
  const secrets = await kubectl.get(
    referredFiles(templateOf(workload), namespace).filter(({ kind }) => kind === "Secret"),
  );
  const isNew = (secret: KubeObject) =>
    isDeepStrictEqual(secret["data"], (desired.find(identityOf(secret)) ?? secret)["data"]);
  return secrets.every(isNew) ? [getsSecretLater(name)] : [];
}
