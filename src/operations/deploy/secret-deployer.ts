import { isDeepStrictEqual } from "node:util";
import type { Deployer, PlannedCluster, StackPlan, WriteOptions, Written } from "../../engine/engine.ts";
import { appliedPart } from "../../engine/inventory/adopt.ts";
import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { findHome } from "../../engine/inventory/find-home.ts";
import { isOurs } from "../../engine/inventory/stack-home.ts";
import { stackAccess } from "../../engine/kubernetes/cluster-access.ts";
import { LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { referredFiles, rollsBack } from "../../engine/kubernetes/last-good.ts";
import { servingKinds, templateOf } from "../../engine/kubernetes/live-fields.ts";
import { restartWorkload } from "../../engine/kubernetes/restart.ts";
import type { ObjectChange } from "../../engine/planner/changes.ts";
import { pulumiWriter } from "../../engine/pulumi-cli/pulumi-writer.ts";
import { NotReadyError } from "../../engine/rollout/not-ready.ts";
import { hasData } from "../../engine/rollout/rollback.ts";
import { guardSettings, RolloutGuard } from "../../engine/rollout/rollout-guard.ts";
import { diffObjects } from "../../engine/runtime/object-diff.ts";
import {
  type DesiredObject,
  describe,
  identityOf,
  keyOf,
  keyOfObject,
  type KubeObject,
} from "../../engine/runtime/objects.ts";
import type { ReleaseHistory, RolloutRecord } from "../../engine/session/release-history.ts";
import { placeholderFinder } from "../../engine/session/render-program.ts";
import { claimOf, type Session } from "../../engine/session/session.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { list, withoutKeys } from "../../plan/util/index.ts";
import { fieldAt, type FieldEdit, findSecretEdits, type SecretEdits, withEdits } from "../secrets/secret-edits.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { openSession, usesPulumi } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";

/** A live object that has one of the secrets, or a workload that reads such an object. */
interface SecretChange extends ObjectChange {
  readonly live: KubeObject;
  readonly edits: readonly FieldEdit[];
}

interface SecretPlan extends StackPlan {
  readonly rendered: readonly SecretEdits[];
  readonly changes: readonly SecretChange[];
}

const isWorkload = ({ object }: { readonly object: KubeObject }): boolean => servingKinds.has(object.kind);

const filesOf = (workload: KubeObject): string[] =>
  referredFiles(templateOf(workload), workload.metadata.namespace).map(keyOf);

const namesOf = (changes: readonly SecretChange[]): string => list(changes.map(({ live }) => live.metadata.name));

/**
 * The phases of `secret set`, with either engine. Its plan has only the fields that depend on the secrets, so all others keep the values
 * that the cluster has, whichever release or person has set them.
 */
export class SecretDeployer implements Deployer<SecretPlan> {
  readonly #run: Run;
  readonly #session: Session;
  readonly #keys: readonly string[];

  private constructor(run: Run, session: Session, keys: readonly string[]) {
    [this.#run, this.#session, this.#keys] = [run, session, keys];
  }

  static async open(run: Run, keys: readonly string[]): Promise<SecretDeployer> {
    return new SecretDeployer(run, await openSession(run, "available"), keys);
  }

  async plan(): Promise<SecretPlan> {
    const { stack, keptApp } = this.#run;
    const rendered = await findSecretEdits(this.#run, [stack, ...(keptApp?.laterApps ?? [])], this.#keys);
    const empty = { objects: [], images: [], hostSteps: [], cluster: undefined, userLosses: [], isSettled: false };
    return this.compare({ ...empty, rendered, changes: [] });
  }

  async compare(planned: SecretPlan): Promise<SecretPlan> {
    const { stack } = this.#run;
    const { kubectl, config } = await openStackCluster(stack);
    const edited = new Set(
      planned.rendered.flatMap(({ object, edits }) => (edits.length > 0 ? keyOfObject(object) : [])),
    );
    const wanted = planned.rendered.filter(
      (each) => each.edits.length > 0 || (isWorkload(each) && filesOf(each.object).some((key) => edited.has(key))),
    );
    const [found, home] = await Promise.all([
      kubectl.get(wanted.map(({ object }) => identityOf(object))),
      planned.cluster?.home ?? findHome(kubectl, claimOf(this.#session), undefined),
    ]);
    const own = new LiveObjects(found.filter(({ metadata }) => isOurs(metadata.labels, home)));
    const changes = wanted.flatMap(({ object, edits }) => {
      const live = own.find(identityOf(object));
      return live === undefined ? [] : this.#changeOf(live, edits);
    });
    refuseUnfinishedRestores(changes.map(({ live }) => live));
    const plan = { waves: [], changes, removals: [], remembered: [], inventory: undefined, leaving: [] };
    const cluster = { access: stackAccess(config, workspace, stack.name), kubectl, home, plan };
    return { ...planned, changes, objects: changes.map(({ desired }) => desired), cluster };
  }

  /** @throws if a field also has a secret whose value is not known here */
  #changeOf(live: KubeObject, edits: readonly FieldEdit[]): SecretChange {
    const object = withEdits(live, edits);
    const key = keyOfObject(live);
    const desired: DesiredObject = {
      key,
      urn: key,
      object,
      dependencies: [],
      ignoreChanges: [],
      secretPaths: [],
      protect: false,
      retain: false,
    };
    const fields = diffObjects(live, object).map((field) => ({ ...field, secret: true }));
    if (fields.length > 0 && placeholderFinder(this.#session.config.secretKeys)(desired))
      throw new Error(
        `${describe(identityOf(live))} has another secret, which is not known here; set both with --env-file`,
      );
    return { desired, action: fields.length > 0 ? "update" : "same", fields, live, object, edits };
  }

  show(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async write({ cluster, changes }: SecretPlan, { history, onRollout }: WriteOptions): Promise<Written> {
    if (cluster === undefined || changes.length === 0) return { outputs: {} };
    const { kubectl, access, plan } = cluster;
    const [changed, workloads] = [changes.filter(({ action }) => action !== "same"), changes.filter(isWorkload)];
    const withFiles = ({ live }: SecretChange) =>
      changed.filter(({ desired: { key } }) => key === keyOfObject(live) || filesOf(live).includes(key));
    const idle = workloads.filter((workload) => withFiles(workload).length === 0);
    const revert = (workload: KubeObject) =>
      this.#set(
        cluster,
        workloads.filter(({ desired }) => desired.key === keyOfObject(workload)).flatMap(withFiles),
        "old",
      );
    const guard = await RolloutGuard.start(plan, {
      ...guardSettings(this.#session, access),
      kubectl,
      history: history && narrowed(history, idle),
      writer: { revert, apply: () => Promise.resolve(), remove: () => Promise.resolve([]) },
    });
    const record = new SecretRecord(guard, history, this.#run.keptApp?.isWhole === true ? workloads : []);
    await onRollout?.({
      images: undefined,
      changed: changed.flatMap(({ live }) => live.metadata.labels?.["app"] ?? []),
      record,
    });
    const restarted = workloads.filter((workload) => !idle.includes(workload));
    if (restarted.length > 0) this.#run.log(`replacing the pods of ${namesOf(restarted)}`);
    await this.#set(cluster, changed, "new");
    // The pods of a manifest have no hash of their Secret.
    for (const { live } of restarted.filter(({ action }) => action === "same")) await restartWorkload(kubectl, live);
    try {
      await guard.wait(workloads.map(({ live }) => live));
    } catch (error) {
      if (!(error instanceof NotReadyError)) throw error;
      const line = await this.#revertRest(cluster, changes, record);
      throw new NotReadyError({ ...error.failure, advice: undefined, undone: [...(error.failure.undone ?? []), line] });
    }
    const stillDown = await guard.finish();
    if (stillDown === undefined) return { outputs: {} };
    const ready = workloads.filter(({ desired }) => guard.stillDown?.has(desired.key) !== true);
    const others = ready.length === 0 ? [] : [`the pods of ${namesOf(ready)} run with the new value`];
    const failure = {
      ...stillDown.failure,
      advice: undefined,
      undone: [...(stillDown.failure.undone ?? []), ...others],
    };
    if ([...(guard.stillDown?.keys() ?? [])].every((key) => guard.downBefore.includes(key)))
      return { outputs: {}, stillDown: new NotReadyError(failure) };
    // An unfinished release, or the value that it has brought, may be the cause.
    record.fail();
    throw new NotReadyError(failure);
  }

  /** Writes the secrets' fields of objects as they are now, so that a `scale` since the plan stays. */
  async #set({ kubectl }: PlannedCluster, changes: readonly SecretChange[], values: "old" | "new"): Promise<void> {
    const now = new LiveObjects(await kubectl.get(changes.map(({ live }) => identityOf(live))));
    const objects = changes.flatMap(({ live, edits }) => {
      const current = now.find(identityOf(live));
      const own = values === "new" ? edits : edits.map(({ path }) => ({ path, value: fieldAt(live, path) }));
      return current === undefined ? [] : withEdits(appliedPart(current), own);
    });
    const ordered = objects.toSorted((a, b) => Number(b.kind === "Secret") - Number(a.kind === "Secret"));
    if (usesPulumi(this.#run)) await pulumiWriter(kubectl).apply(ordered);
    else await kubectl.apply(ordered, { dryRun: false });
  }

  /** After the automatic rollback of the failed workloads, gives cron jobs and the like the old value too. @returns who has which */
  async #revertRest(cluster: PlannedCluster, changes: readonly SecretChange[], record: SecretRecord): Promise<string> {
    const changed = changes.filter(({ action }) => action !== "same");
    const now = new LiveObjects(await cluster.kubectl.get(changed.map(({ live }) => identityOf(live))));
    const isNew = ({ live, edits }: SecretChange): boolean =>
      edits.some(({ path }) => !isDeepStrictEqual(fieldAt(now.find(identityOf(live)), path), fieldAt(live, path)));
    const left = changed.filter(isNew);
    if (left.length === changed.length) return "the new value stays in force";
    const kept = left.filter((each) => isWorkload(each) && (!rollsBack(each.live) || hasData(each.live)));
    const keys = new Set(kept.flatMap(({ desired, live }) => [desired.key, ...filesOf(live)]));
    await this.#set(
      cluster,
      left.filter(({ desired }) => !keys.has(desired.key)),
      "old",
    );
    record.returned = {
      held: new Set(),
      exceptions: kept.map(({ live }) => `${live.metadata.name} has the new value of a secret`),
    };
    return `the old value is in force again${kept.length === 0 ? "" : `, except for ${namesOf(kept)}`}`;
  }
}

/**
 * A history by which the run answers for no other release, and returns to none.
 *
 * @param idle the workloads that have the values already, and must still be ready
 */
function narrowed(history: ReleaseHistory, idle: readonly SecretChange[]): ReleaseHistory {
  return {
    ...history,
    unproven: Object.fromEntries(idle.map(({ desired }) => [desired.key, null])),
    stillDown: [],
    isUnreleased: () => false,
    served: undefined,
  };
}

/** The guard's record, with what earlier releases have left unproven. */
class SecretRecord implements RolloutRecord {
  returned: RolloutRecord["returned"];
  readonly #guard: RolloutGuard;
  readonly #earlier: RolloutRecord["unproven"];
  readonly #provable: readonly string[];
  #hasFailed = false;

  /** @param provable the workloads of which no other change than a secret is unproven */
  constructor(guard: RolloutGuard, history: ReleaseHistory | undefined, provable: readonly SecretChange[]) {
    [this.#guard, this.#earlier] = [guard, history?.unproven ?? {}];
    this.#provable = provable.map(({ desired }) => desired.key);
  }

  fail(): void {
    this.#hasFailed = true;
  }

  get unproven(): RolloutRecord["unproven"] {
    return { ...this.#guard.unproven, ...withoutKeys(this.#earlier, ...(this.#hasFailed ? [] : this.#provable)) };
  }

  get stillDown(): RolloutRecord["stillDown"] {
    return this.#hasFailed ? undefined : this.#guard.stillDown;
  }

  get downBefore(): RolloutRecord["downBefore"] {
    return this.#guard.downBefore;
  }
}
