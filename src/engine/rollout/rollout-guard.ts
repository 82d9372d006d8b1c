import { isDeepStrictEqual } from "node:util";
import { list, withoutKeys } from "../../plan/util/index.ts";
import { type DesiredObject, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { NotReadyError, type WaitSettings, waitUntilReady } from "./wait.ts";
import type { RollbackWriter } from "./rollback-writer.ts";
import type { VisitorRequest } from "../diagnosis/visitor-requests.ts";
import type { ReleaseHistory, RolloutRecord, Unproven } from "./release-history.ts";
import type { PulumiConfig } from "../stack-file/read-stack.ts";
import type { Session } from "../session/session.ts";
import type { KubectlTarget } from "../../system/kubectl.ts";
import { planWaves } from "../runtime/waves.ts";
import { evaluateObjects } from "../session/evaluate-objects.ts";
import { type FailedRun, memberOf } from "./plan-restore.ts";
import { readScope, type RolloutScope } from "./rollout-scope.ts";
import { awaitReverted, revertWorkloads, type RollbackSettings } from "./rollback.ts";
import { followsRelease, readGoodStates, rollsBack } from "../kubernetes/last-good.ts";
import { AnswerWatch } from "./answers.ts";
import { LiveObjects } from "../kubernetes/kubectl.ts";
import { servingKinds, templateOf } from "../kubernetes/live-fields.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { NoResponseError } from "../../system/kubectl-errors.ts";
import { Interrupted } from "../../system/errors.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { restoreApp, type RestoredApp } from "./restore-app.ts";
import { deletedOf } from "../inventory/removals.ts";

export interface GuardSettings extends WaitSettings {
  readonly writer: RollbackWriter;
  /** @default no pod is asked */
  readonly visitors?: readonly VisitorRequest[] | undefined;
  /** @default every workload must become ready, and only templates and files are rolled back */
  readonly history?: ReleaseHistory | undefined;
  /** Runs the program with other values, and changes nothing. */
  readonly render?: (config: PulumiConfig) => Promise<readonly DesiredObject[]>;
  /** Whether the plan has only the objects of `--target`. @default false */
  readonly isTargeted?: boolean;
}

/** The settings that are the same for every engine. */
export function guardSettings(
  session: Session,
  access: KubectlTarget | undefined,
): Omit<GuardSettings, "kubectl" | "writer"> {
  const { log, timeoutSeconds, hasTimeout, lacksTimeoutOption, services, offNodes, visitors, targets = [] } = session;
  return {
    ...{ log, timeoutSeconds, hasTimeout, lacksTimeoutOption, services, offNodes, visitors },
    isTargeted: targets.length > 0,
    render: async (config) =>
      planWaves((await evaluateObjects({ ...session, config }, access)).objects).flatMap((wave) => wave.objects),
  };
}

/** How long a workload that was already down may take to start, as after a reboot, unless its cause shows earlier. */
const patienceSeconds = 60;

const keyOfObject = (object: KubeObject): string => keyOf(identityOf(object));

/** Decides for every engine whether a run has succeeded, and rolls it back if it has not. */
export class RolloutGuard implements RolloutRecord {
  unproven: Unproven;
  exceptions: RolloutRecord["exceptions"];
  stillDown: RolloutRecord["stillDown"];
  readonly #plan: FailedRun["plan"];
  readonly #scope: RolloutScope;
  readonly #settings: GuardSettings & RollbackSettings;
  readonly #changed = new Set<string>();
  /** The failures of workloads that were down before a run that restores an app. They end it only once all of it is written. */
  readonly #deferred: NotReadyError[] = [];

  private constructor(plan: FailedRun["plan"], scope: RolloutScope, settings: GuardSettings & RollbackSettings) {
    [this.#plan, this.#scope, this.#settings] = [plan, scope, settings];
    const inherited = [...scope.inherited].flatMap(([key, status]) =>
      status === undefined ? [] : [[key, status] as const],
    );
    this.unproven = { ...settings.history?.unproven, ...Object.fromEntries(inherited) };
    for (const key of scope.changed) this.#noteChange(key);
  }

  /** Reads what works, before the run changes anything. */
  static async start(plan: FailedRun["plan"], settings: GuardSettings): Promise<RolloutGuard> {
    const { changes } = plan;
    const { kubectl, history } = settings;
    const scope = await readScope(changes, history, settings);
    const isIdle = scope.inherited.size === 0 && changes.every(({ action }) => action === "same");
    // A ready pod of an unfinished run may be the fault, and the release that served has the template before it.
    const isSuspect = (object: KubeObject) =>
      history?.served !== undefined && followsRelease(object) && scope.inherited.has(keyOfObject(object));
    const good = changes.flatMap(({ live, object }) => (live && rollsBack(object) && !isSuspect(object) ? live : []));
    // Work on hosts does not answer for the pages of an unfinished release.
    const [before, answers] = await Promise.all([
      readGoodStates(kubectl, isIdle ? [] : good),
      AnswerWatch.start(
        settings,
        changes,
        history?.needsAll === true && history.restores ? new Map() : scope.inherited,
      ),
    ]);
    const others = changes.map(({ object }) => identityOf(object));
    return new RolloutGuard(plan, scope, { others, ...settings, before, answers });
  }

  #noteChange(key: string): void {
    this.#changed.add(key);
    this.unproven = { ...this.unproven, [key]: this.#settings.answers?.before.get(key) ?? null };
  }

  /** Finds the workloads that Pulumi has changed by values that the plan did not know, such as built images. */
  noteWritten(workloads: readonly KubeObject[]): void {
    const before = new LiveObjects(this.#plan.changes.flatMap(({ live }) => live ?? []));
    for (const now of workloads) {
      const earlier = before.find(identityOf(now));
      if (!isDeepStrictEqual(templateOf(now), earlier && templateOf(earlier))) this.#noteChange(keyOfObject(now));
    }
  }

  /** Whether a workload was down before the run, which has nothing to do with it. */
  #isBystander(key: string): boolean {
    const { down, inherited, needed } = this.#scope;
    return down.has(key) && !this.#changed.has(key) && !inherited.has(key) && !needed.has(key);
  }

  /** Whether a run without changes must wait for a live object. */
  awaits(object: KubeObject): boolean {
    const key = keyOfObject(object);
    return this.#scope.inherited.has(key) || (!readinessOf(object).ready && !this.#isBystander(key));
  }

  /**
   * Waits until those of these objects are ready that the run answers for.
   *
   * @throws NotReadyError, whose message also lists what was rolled back
   */
  async wait(objects: readonly KubeObject[], more: Partial<WaitSettings> = {}): Promise<void> {
    const { down, needed } = this.#scope;
    const given = new Set(this.#deferred.flatMap((error) => error.objects.map(keyOfObject)));
    const awaited = objects.filter(
      (object) => !this.#isBystander(keyOfObject(object)) && !given.has(keyOfObject(object)),
    );
    try {
      await waitUntilReady(awaited, { ...this.#settings, ...more });
    } catch (error) {
      if (error instanceof NoResponseError && awaited.some(rollsBack))
        throw new NoResponseError(
          `${error.message}\nthe rollout continues, and nothing was rolled back; the next up waits for it, and rolls back what has failed`,
        );
      if (!(error instanceof NotReadyError)) throw error;
      const wasDown = error.objects.map(keyOfObject).every((key) => down.has(key) && !needed.has(key));
      if (!wasDown || this.#settings.history?.restores !== true)
        throw new NotReadyError([error.message, ...(await this.rollBack(error.objects))].join("\n"), error.objects);
      this.#deferred.push(error);
      await this.wait(awaited, more);
    }
  }

  /**
   * Ends a run that has written and awaited all its objects, and warns of the workloads that were already down.
   *
   * @throws NotReadyError if it has changed such a workload, which has not recovered
   */
  async finish(): Promise<void> {
    const { isTargeted = false } = this.#settings;
    const { changes } = this.#plan;
    const bystanders = changes.flatMap(({ desired, live }) => (live && this.#isBystander(desired.key) ? live : []));
    const others = withoutKeys(this.unproven, ...changes.map(({ desired }) => desired.key));
    const unchecked = Object.entries(this.unproven).filter(([key]) => this.#isBystander(key));
    this.unproven = { ...(isTargeted && others), ...Object.fromEntries(unchecked) };
    const timeoutSeconds = Math.min(this.#settings.timeoutSeconds, patienceSeconds);
    await warnOfDown(bystanders, { ...this.#settings, timeoutSeconds });
    if (this.#deferred.length === 0) return;
    const failed = this.#deferred.flatMap(({ objects }) => objects);
    this.stillDown = new Map(failed.map((object) => [keyOfObject(object), object]));
    const causes = this.#deferred.map(({ message }) => message);
    throw new NotReadyError([...causes, `${wereDown(failed)}, so nothing is undone`].join("\n"), failed);
  }

  /** Reverts the failed workloads at once, and then returns to the release that served. @returns lines for the user */
  async rollBack(failed: readonly KubeObject[]): Promise<string[]> {
    const settings = { ...this.#settings, answers: undefined };
    const { down, inherited } = this.#scope;
    const wasDown = (object: KubeObject) => down.has(keyOfObject(object)) && !inherited.has(keyOfObject(object));
    const reverted = await revertWorkloads(failed, settings);
    const lines = [...reverted.refusals];
    const report = (error: unknown): undefined => {
      if (!(error instanceof Error) || error instanceof Interrupted) throw error;
      lines.push(maskSecrets(`the app's other objects could not be rolled back: ${error.message}`));
    };
    const restored = await this.#restore(failed, settings).catch(report);
    const later = (restored?.workloads ?? []).map((workload) => ({ workload, revision: "the release before" }));
    const returned = new Map([...later, ...reverted.workloads].map((each) => [keyOfObject(each.workload), each]));
    const unready: KubeObject[] = [];
    for (const [key, each] of returned) {
      const result = wasDown(each.workload) ? undefined : await awaitReverted(each, settings);
      if (result !== undefined) lines.push(result.line);
      if (result?.isReady === false) unready.push(each.workload);
      else if (!inherited.has(key)) this.unproven = withoutKeys(this.unproven, key);
    }
    const already = failed.filter(wasDown);
    if (already.length > 0 && settings.history?.restores === false)
      lines.push(`${wereDown(already)}; to deploy only other services: npx quorum up --target Deployment/NAME`);
    const left = await restored?.cleanUp().catch(report);
    if (restored !== undefined && left !== undefined)
      await this.#settle(failed, unready, { ...restored, exceptions: [...restored.exceptions, ...left] }).catch(report);
    return lines;
  }

  /** @returns undefined if there is no release to return to, or if no workload asks for that, as before edition 4 */
  async #restore(failed: readonly KubeObject[], settings: RollbackSettings): Promise<RestoredApp | undefined> {
    const { history: { served } = {}, render, isTargeted = false, before } = this.#settings;
    const plan = this.#plan;
    if (!served || !render || !plan.changes.some(({ object }) => followsRelease(object))) return undefined;
    const released = await render(await served.config());
    const keys = { inherited: new Set(this.#scope.inherited.keys()), failed: new Set(failed.map(keyOfObject)) };
    return restoreApp({ plan, isTargeted, released, members: served.members, before, ...keys }, settings);
  }

  /** Records what a restored app still has of the failed run. A workload that is as it was when it failed has not been repaired. */
  async #settle(
    failed: readonly KubeObject[],
    unready: readonly KubeObject[],
    { held, exceptions }: RestoredApp,
  ): Promise<void> {
    const { kubectl, history } = this.#settings;
    const { changes, removals } = this.#plan;
    const workloads = [...changes.map(({ object }) => identityOf(object)), ...deletedOf(removals)];
    const now = await kubectl.get(workloads.filter(({ kind }) => servingKinds.has(kind)));
    const [atFailure, stuck] = [new LiveObjects(failed), new Set(unready.map(keyOfObject))];
    const isSame = (object: KubeObject) =>
      isDeepStrictEqual(object["spec"], atFailure.find(identityOf(object))?.["spec"]);
    const isApp = (object: KubeObject) => history?.served?.members.has(memberOf(object)) === true;
    const open = new Set(
      now.filter((object) => !isApp(object) || held.has(memberOf(object)) || isSame(object)).map(keyOfObject),
    );
    this.unproven = Object.fromEntries(Object.entries(this.unproven).filter(([key]) => open.has(key)));
    const isDown = (object: KubeObject) => {
      const key = keyOfObject(object);
      const isKnown = stuck.has(key) || this.#scope.down.has(key) || isSame(object);
      return (isKnown && !readinessOf(object).ready) || (isSame(object) && key in this.unproven);
    };
    const down = now.filter((object) => isApp(object) && isDown(object));
    this.exceptions = [...exceptions, ...down.map(({ metadata }) => `${metadata.name} does not work`)];
  }
}

function wereDown(workloads: readonly KubeObject[]): string {
  return `${list(workloads.map(({ metadata }) => metadata.name))} ${workloads.length === 1 ? "was" : "were"} already down`;
}

/** Waits for workloads that may only be starting, and names the cause of those that are not. */
async function warnOfDown(workloads: readonly KubeObject[], settings: WaitSettings): Promise<void> {
  const quiet = { ...settings, answers: undefined, failsFast: true, onDiagnoses: () => undefined };
  await waitUntilReady(workloads, quiet).catch((error: unknown) => {
    if (!(error instanceof NotReadyError)) throw error;
    settings.log(
      [
        `warning: ${wereDown(error.objects)}, and this run has not changed that:`,
        ...error.message.split("\n").slice(1),
      ].join("\n"),
    );
  });
}
