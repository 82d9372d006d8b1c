import { isDeepStrictEqual } from "node:util";
import { list, withoutKeys } from "../../plan/util/index.ts";
import { identityOf, keyOfObject, type KubeObject } from "../runtime/objects.ts";
import { causeLines, NotReadyError, type RolloutFailure } from "./not-ready.ts";
import { type WaitSettings, waitUntilReady } from "./wait.ts";
import type { VisitorRequest } from "../diagnosis/visitor-requests.ts";
import { isWorkOnHosts, type RolloutRecord, type Unproven } from "../session/release-history.ts";
import type { Session } from "../session/session.ts";
import type { KubectlTarget } from "../../system/kubectl.ts";
import { planWaves } from "../runtime/waves.ts";
import { evaluateObjects } from "../session/evaluate-objects.ts";
import type { FailedRun } from "./plan-restore.ts";
import { readScope, type RolloutScope, wasDown } from "./rollout-scope.ts";
import { followsRelease, readGoodStates, rollsBack } from "../kubernetes/last-good.ts";
import { AnswerWatch } from "./answers.ts";
import { PageCheck, servesSite } from "./page-check.ts";
import { LiveObjects } from "../kubernetes/kubectl.ts";
import { servingKinds, templateOf } from "../kubernetes/live-fields.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { undoRun, type UndoSettings } from "./undo-run.ts";

export interface GuardSettings extends Omit<UndoSettings, "before"> {
  /** @default no pod is asked */
  readonly visitors?: readonly VisitorRequest[] | undefined;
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

/** Decides for every engine whether a run has succeeded, and rolls it back if it has not. */
export class RolloutGuard implements RolloutRecord {
  unproven: Unproven;
  returned: RolloutRecord["returned"];
  stillDown: RolloutRecord["stillDown"];
  readonly downBefore: readonly string[];
  readonly #plan: FailedRun["plan"];
  readonly #scope: RolloutScope;
  readonly #settings: UndoSettings;
  readonly #changed = new Set<string>();
  /** The failures of workloads that were down before the run. They end it only once all of it is written, and undo nothing. */
  readonly #deferred: RolloutFailure[] = [];
  /** Undefined once the pages are checked. */
  #pages: PageCheck | undefined;
  #readyAt = 0;

  private constructor(plan: FailedRun["plan"], scope: RolloutScope, settings: UndoSettings, pages?: PageCheck) {
    [this.#plan, this.#scope, this.#settings, this.#pages] = [plan, scope, settings, pages];
    this.downBefore = [...scope.outOfService];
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
    const unfinished = changes.flatMap(({ object }) => (scope.inherited.has(keyOfObject(object)) ? object : []));
    const hasRelease =
      changes.length > 0 && (history === undefined || (history.served ?? history.unproven) !== undefined);
    // Work on hosts does not answer for the pages of an unfinished release.
    const [before, answers, pages] = await Promise.all([
      readGoodStates(kubectl, isIdle ? [] : good),
      AnswerWatch.start(
        settings,
        changes,
        history !== undefined && isWorkOnHosts(history) ? new Map() : scope.inherited,
      ),
      // The way back to a release is never undone for its pages.
      (isIdle && hasRelease) || history?.restores === true
        ? undefined
        : PageCheck.start(settings, (site) => hasRelease && !unfinished.some((object) => servesSite(object, site))),
    ]);
    const others = changes.map(({ object }) => identityOf(object));
    return new RolloutGuard(plan, scope, { others, ...settings, before, answers, restores: history?.restores }, pages);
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

  /** Whether a workload was down before the run, or may be locked out of its database, and the run has nothing to do with it. */
  #isBystander(key: string): boolean {
    const { down, clients, inherited, needed } = this.#scope;
    return (down.has(key) || clients.has(key)) && !this.#changed.has(key) && !inherited.has(key) && !needed.has(key);
  }

  /** Whether a run without changes must wait for a live object. */
  awaits(object: KubeObject): boolean {
    const key = keyOfObject(object);
    return this.#scope.inherited.has(key) || (!readinessOf(object).ready && !this.#isBystander(key));
  }

  /**
   * Waits until those of these objects are ready that the run answers for.
   *
   * @throws NotReadyError, after the rollback
   */
  async wait(objects: readonly KubeObject[], more: Partial<WaitSettings> = {}): Promise<void> {
    const { down, outOfService, needed } = this.#scope;
    // A new app may be what breaks the remaining pods of a workload, but one that has run before is not.
    const old = this.#settings.history?.restores === true ? down : outOfService;
    const given = new Set(this.#deferred.flatMap((failure) => failure.objects.map(keyOfObject)));
    const awaited = objects.filter(
      (object) => !this.#isBystander(keyOfObject(object)) && !given.has(keyOfObject(object)),
    );
    try {
      await waitUntilReady(awaited, { ...this.#settings, ...more });
    } catch (error) {
      if (!(error instanceof NotReadyError)) throw error;
      const isOld = error.failure.objects.map(keyOfObject).every((key) => old.has(key) && !needed.has(key));
      if (!isOld) throw await this.rollBack(error.failure);
      this.#deferred.push(error.failure);
      await this.wait(awaited, more);
    }
    this.#readyAt = performance.now();
    // After the wait for all objects, the direct engine deletes those of the release before, to which a rollback would return.
    const keys = new Set(objects.map(keyOfObject));
    if (this.#plan.changes.every(({ object }) => object.kind === "Job" || keys.has(keyOfObject(object))))
      await this.#checkPages();
  }

  /** @throws NotReadyError, after the rollback, if the run has made a page redirect in a loop */
  async #checkPages(): Promise<void> {
    const sites = (await this.#pages?.failures(this.#readyAt)) ?? [];
    this.#pages = undefined;
    if (sites.length === 0) return;
    const suspects = this.#plan.changes.filter(
      ({ desired: { key }, object }) =>
        servingKinds.has(object.kind) && key in this.unproven && sites.some((site) => servesSite(object, site)),
    );
    const failed =
      suspects.length === 0 ? [] : await this.#settings.kubectl.get(suspects.map(({ object }) => identityOf(object)));
    throw await this.rollBack({ objects: failed, causes: sites.map(({ failure }) => failure) });
  }

  /**
   * Ends a run that has written and awaited all its objects, and warns of the workloads that were already down.
   *
   * @returns the failure of those that it has changed, and that have not recovered
   * @throws NotReadyError if it has made a page redirect in a loop
   */
  async finish(): Promise<NotReadyError | undefined> {
    await this.#checkPages();
    const { isTargeted = false, history } = this.#settings;
    const { changes } = this.#plan;
    const bystanders = changes.flatMap(({ desired: { key }, live }) =>
      live && this.#isBystander(key) && this.#scope.down.has(key) ? live : [],
    );
    const others = withoutKeys(this.unproven, ...changes.map(({ desired }) => desired.key));
    const failed = this.#deferred.flatMap(({ objects }) => objects);
    const suspects = failed
      .filter((object) => history?.hasNewSecret(object))
      .map(keyOfObject)
      .filter((key) => !this.#scope.outOfService.has(key));
    const unchecked = Object.entries(this.unproven).filter(([key]) => this.#isBystander(key) || suspects.includes(key));
    this.unproven = { ...(isTargeted && others), ...Object.fromEntries(unchecked) };
    if (failed.length > 0) this.stillDown = new Map(failed.map((object) => [keyOfObject(object), object]));
    const timeoutSeconds = Math.min(this.#settings.timeoutSeconds, patienceSeconds);
    await warnOfDown(bystanders, { ...this.#settings, timeoutSeconds });
    const [first] = this.#deferred;
    if (first === undefined) return undefined;
    const causes = this.#deferred.flatMap((failure) => failure.causes);
    const heading = this.#deferred.length === 1 ? first.heading : undefined;
    return new NotReadyError({
      ...first,
      objects: failed,
      heading,
      causes,
      undone: [`${wereDown(failed)}, so nothing is undone`],
    });
  }

  /** @returns the failure, with what was undone */
  async rollBack(failure: RolloutFailure): Promise<NotReadyError> {
    const { objects: failed } = failure;
    const run = { plan: this.#plan, scope: this.#scope, unproven: this.unproven, failed };
    const { lines, unproven, returned } = await undoRun(run, { ...this.#settings, answers: undefined });
    [this.unproven, this.returned] = [unproven, returned];
    const already = failed.filter((object) => wasDown(this.#scope, object));
    const others = this.#plan.changes.filter(
      ({ desired: { key } }) => this.#changed.has(key) && !this.#scope.down.has(key),
    );
    if (
      already.length < Math.max(1, failed.length) ||
      others.length === 0 ||
      this.#settings.history?.restores !== false
    )
      return new NotReadyError({ ...failure, undone: lines });
    const targets = others.map(({ object }) => `--target ${object.kind}/${object.metadata.name}`).join(" ");
    const shortcut = `${wereDown(already)}; to deploy only the others, add to npx quorum up: ${targets}`;
    return new NotReadyError({ ...failure, undone: lines, advice: undefined, shortcut });
  }
}

function wereDown(workloads: readonly KubeObject[]): string {
  return `${list(workloads.map(({ metadata }) => metadata.name))} ${workloads.length === 1 ? "was" : "were"} already down`;
}

/** Waits for workloads that may only be starting, and names the cause of those that are not. */
async function warnOfDown(workloads: readonly KubeObject[], settings: WaitSettings): Promise<void> {
  const quiet = { ...settings, answers: undefined, failsFast: true, onDiagnoses: () => undefined };
  await waitUntilReady(workloads, quiet).catch(async (error: unknown) => {
    if (!(error instanceof NotReadyError)) throw error;
    const { failure } = error;
    settings.log(
      [`warning: ${wereDown(failure.objects)}, and this run has not changed that:`, ...causeLines(failure)].join("\n"),
    );
    const named = failure.objects.map(keyOfObject);
    await warnOfDown(
      workloads.filter((object) => !named.includes(keyOfObject(object))),
      settings,
    );
  });
}
