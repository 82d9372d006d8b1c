import type { ObjectChange } from "./changes.ts";
import { entriesOf, type Inventory, type InventoryEntry, inventoryObject } from "../inventory/inventory.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { hasSucceeded } from "../kubernetes/readiness.ts";
import type { Wave } from "../runtime/waves.ts";
import { type LiveSpec, specOf, templateOf, withTemplate } from "../kubernetes/live-fields.ts";
import { listOf, mapOf, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { appliedFields } from "../inventory/adopt.ts";

/** Whether an object is a Job that is deleted after it finishes, so that its absence does not mean that it never ran. */
function hasTtl(object: KubeObject): boolean {
  return object.kind === "Job" && typeof specOf(object)["ttlSecondsAfterFinished"] === "number";
}

const generatedLabel = /^(batch\.kubernetes\.io\/)?(controller-uid|job-name)$/;

/**
 * A live Job without the labels that the API server gave its pods. Applying them would make quorum their manager, and the apply of a
 * GitOps tool, whose manifests lack them, would then be refused. Those that quorum already manages stay, for the same reason.
 */
export function withoutGeneratedLabels(live: KubeObject): KubeObject {
  if (live.kind !== "Job") return live;
  const template = templateOf(live);
  const { labels = {} } = template.metadata ?? {};
  const applied = mapOf(valueAt(appliedFields(live), ["f:spec", "f:template", "f:metadata", "f:labels"]));
  const generated = Object.keys(labels).filter(
    (name) => generatedLabel.test(name) && applied[`f:${name}`] === undefined,
  );
  if (generated.length === 0) return live;
  return withTemplate(live, {
    ...template,
    metadata: { ...template.metadata, labels: withoutKeys(labels, ...generated) },
  });
}

const labelFields = ["fieldsV1", "f:spec", "f:template", "f:metadata", "f:labels"];
const managersOf = (job: KubeObject): readonly unknown[] => listOf(job.metadata["managedFields"]);
const generatedFields = (manager: unknown): string[] =>
  Object.keys(mapOf(valueAt(manager, labelFields))).filter((field) => generatedLabel.test(field.slice("f:".length)));

/** Whether a field manager has a Job's generated labels. Its next apply without them would remove them, which is refused. */
export const managesGeneratedLabels = (job: KubeObject): boolean =>
  job.kind === "Job" && managersOf(job).some((manager) => generatedFields(manager).length > 0);

/** A live Job whose generated labels have no field manager. */
export function withUnmanagedLabels(live: KubeObject): KubeObject {
  const job = structuredClone(live);
  for (const manager of managersOf(job))
    for (const field of generatedFields(manager)) Reflect.deleteProperty(mapOf(valueAt(manager, labelFields)), field);
  return job;
}

/** The specification of a live Job without its selector and the labels for it, which belong to this one run. */
export function withoutGeneratedFields(job: KubeObject): LiveSpec {
  const template = templateOf(job);
  const { labels = {} } = template.metadata ?? {};
  const own = withoutKeys(labels, ...Object.keys(labels).filter((name) => generatedLabel.test(name)));
  return {
    ...withoutKeys(specOf(job), "selector"),
    template: { ...template, metadata: { ...template.metadata, labels: own } },
  };
}

/** Keys of the Jobs that have succeeded, and that may have been deleted by their TTL since. */
export function endedJobs(inventory: Inventory | undefined): ReadonlySet<string> {
  return new Set((inventory?.entries ?? []).filter(({ ended }) => ended === true).map(keyOf));
}

/**
 * The new inventory, with a mark for Jobs that need not run again after their deletion: those that have succeeded and have a TTL.
 *
 * @param allReady all objects are ready, so all finished Jobs have succeeded
 */
export function rememberEnded(
  waves: readonly Wave[],
  changes: readonly ObjectChange[],
  allReady: boolean,
): InventoryEntry[] {
  const finished = new Set(
    changes
      .filter(({ ended, object, live }) => {
        if (ended === true) return true;
        // A suspended Job is ready without having run.
        return (
          hasTtl(object) &&
          ((allReady && specOf(object).suspend !== true) || (live !== undefined && hasSucceeded(live)))
        );
      })
      .map(({ desired }) => desired.key),
  );
  return entriesOf(waves).map((entry) => (finished.has(keyOf(entry)) ? { ...entry, ended: true } : entry));
}

/**
 * Records each Job with a TTL in the inventory as soon as it has succeeded, while the engine waits for other objects:
 * the run may still fail, and the Job may be deleted before the next one.
 */
export class OneOffJobs {
  readonly #kubectl: Kubectl;
  readonly #home: StackHome;
  readonly #keys: ReadonlySet<string>;
  #inventory: Inventory;

  constructor(kubectl: Kubectl, home: StackHome, changes: readonly ObjectChange[], inventory: Inventory) {
    this.#kubectl = kubectl;
    this.#home = home;
    this.#keys = new Set(changes.filter(({ object }) => hasTtl(object)).map(({ desired }) => desired.key));
    this.#inventory = inventory;
  }

  /** Keys of Jobs that have succeeded. They may already be deleted, so there is nothing to wait for. */
  get ended(): ReadonlySet<string> {
    return endedJobs(this.#inventory);
  }

  /** Jobs that have not been observed to succeed. */
  get running(): readonly InventoryEntry[] {
    return this.#inventory.entries.filter((entry) => entry.ended !== true && this.#keys.has(keyOf(entry)));
  }

  /** Records the objects' current state. */
  async see(objects: readonly KubeObject[]): Promise<void> {
    const succeeded = new Set(objects.filter(hasSucceeded).map((object) => keyOf(identityOf(object))));
    const finished = new Set(this.running.map(keyOf).filter((key) => succeeded.has(key)));
    if (finished.size === 0) return;
    const entries = this.#inventory.entries.map((entry) =>
      finished.has(keyOf(entry)) ? { ...entry, ended: true } : entry,
    );
    this.#inventory = { ...this.#inventory, entries };
    await this.#kubectl.apply([inventoryObject(this.#home, this.#inventory)], { dryRun: false });
  }
}
