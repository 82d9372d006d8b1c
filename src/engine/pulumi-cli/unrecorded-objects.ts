import { jobLabel, jobNameSuffix } from "../../plan/jobs/index.ts";
import { count } from "../../plan/util/index.ts";
import { isOurs, type StackHome } from "../inventory/stack-home.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import type { ChangePlan } from "../planner/changes.ts";
import { deleteJob, isUnnamed } from "../planner/failed-jobs.ts";
import { hasSucceeded } from "../kubernetes/readiness.ts";
import { describe, type DesiredObject, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { nameOf } from "./annotate-run.ts";
import type { PulumiPlan } from "./pulumi-plan.ts";
import { parseState } from "./pulumi-state.ts";
import { identityIn, stateEntries } from "./state-objects.ts";

/* Pulumi records an object once it is ready. So a killed run leaves objects that its state lacks, and that its provider refuses to create. */

/** An object of the stack that is in the cluster, but not in Pulumi's state. */
export interface Unrecorded {
  readonly desired: DesiredObject;
  /** For a one-off job, any of its Jobs: the program's may have another name. */
  readonly live: KubeObject;
}

/** The clocks of the cluster and of the machine that runs Pulumi may differ by this. */
const skewMilliseconds = 5 * 60_000;

const createdAt = ({ metadata }: KubeObject): number => Date.parse(String(metadata["creationTimestamp"]));

/** The Jobs that deployments have created for the program's one-off jobs, the oldest first. */
export async function findRuns(
  { kubectl, home }: { readonly kubectl: Kubectl; readonly home: StackHome },
  objects: readonly DesiredObject[],
): Promise<Unrecorded[]> {
  const found = objects.map(async (desired) => {
    const { kind, metadata } = desired.object;
    const job = metadata.labels?.[jobLabel];
    if (kind !== "Job" || job === undefined) return [];
    const runs = await kubectl.list("jobs", {
      namespace: metadata.namespace ?? "default",
      labels: `${jobLabel}=${job}`,
    });
    return runs
      .filter(
        ({ metadata: { name, labels } }) => isOurs(labels, home) && new RegExp(`^${job}${jobNameSuffix}$`).test(name),
      )
      .toSorted((a, b) => createdAt(a) - createdAt(b))
      .map((live) => ({ desired, live }));
  });
  return (await Promise.all(found)).flat();
}

/** The planner has refused the objects of others, and a Job that runs again is deleted first. */
export function findUnrecorded(
  exported: string,
  { changes, reruns = [] }: ChangePlan,
  runs: readonly Unrecorded[],
): Unrecorded[] {
  const recorded = new Set(
    [...stateEntries(exported), ...reruns.flatMap(({ earlier }) => earlier ?? []).map(identityOf)].map(keyOf),
  );
  const existing = [...runs, ...changes.flatMap(({ desired, live }) => (live === undefined ? [] : { desired, live }))];
  const byKey = new Map(existing.map((each) => [keyOf(identityOf(each.live)), each]));
  return [...byKey].flatMap(([key, each]) => (recorded.has(key) ? [] : each));
}

/** One object for each resource that an empty state can import. If a Job's name depends on the build, that is its last successful run. */
export function importable(unrecorded: readonly Unrecorded[]): Unrecorded[] {
  const fitting = unrecorded.filter(({ desired: { object }, live }) =>
    isUnnamed(object) ? hasSucceeded(live) : object.metadata.name === live.metadata.name,
  );
  return [...new Map(fitting.map((each) => [each.desired, each])).values()];
}

/** The objects that the state has as another resource. A provider that adopts would create each again, and then delete it as the old one. */
export function renamedObjects(exported: string, { objects, resources }: PulumiPlan): DesiredObject[] {
  const urns = new Map(
    parseState(exported).resources.flatMap((resource) => {
      const identity = identityIn(resource);
      return identity === undefined ? [] : [[keyOf(identity), resource.urn] as const];
    }),
  );
  const aliased = new Set(resources.flatMap(({ urn, aliases }) => (aliases.length > 0 ? urn : [])));
  return objects.filter(({ key, urn }) => (urns.get(key) ?? urn) !== urn && !aliased.has(urn));
}

/** Whether Pulumi's own command may adopt the unrecorded objects. One that is older than the state may belong to another backend's. */
export function mayAdopt(exported: string, plan: PulumiPlan): boolean {
  const [{ created = "" } = {}] = parseState(exported).resources;
  const isNewer = ({ live }: Unrecorded): boolean => createdAt(live) > Date.parse(created) - skewMilliseconds;
  return (plan.unrecorded ?? []).every(isNewer) && renamedObjects(exported, plan).length === 0;
}

export function describeUnrecorded([first, ...others]: readonly Unrecorded[]): string {
  const name = first === undefined ? "" : describe(identityOf(first.live));
  return others.length === 0 ? name : `${name} and ${count(others.length, "other object")}`;
}

export const adoptionLine = (unrecorded: readonly Unrecorded[]): string =>
  `Pulumi's state lacks ${describeUnrecorded(unrecorded)}, as after a killed run; what the stack file still has is adopted`;

/** Deletes the unrecorded Jobs that a later run has superseded, as Pulumi would have. @param current `KIND/NAME` of the stack's objects */
export async function deleteAbandonedRuns(
  kubectl: Kubectl,
  unrecorded: readonly Unrecorded[],
  current: ReadonlySet<string>,
  timeoutSeconds: number,
): Promise<void> {
  for (const { live } of unrecorded)
    if (live.kind === "Job" && !current.has(nameOf(live))) await deleteJob(kubectl, live, timeoutSeconds);
}
