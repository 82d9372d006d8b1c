import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { list, stringsIn } from "../../plan/util/index.ts";
import { identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { type FailedRun, memberOf, planRestore } from "./plan-restore.ts";
import { removeBadPods, type RollbackSettings } from "./rollback.ts";
import { deletedOf } from "../inventory/removals.ts";
import { isUnnamed, latestRun } from "../planner/failed-jobs.ts";
import { hasUnknown } from "../runtime/registration.ts";
import { LiveObjects } from "../kubernetes/kubectl.ts";
import { closeConnections, findCopies, keepConnections } from "./old-connections.ts";
import { servingKinds, specOf, templateOf } from "../kubernetes/live-fields.ts";

/** The second part of an automatic rollback. */
export interface RestoredApp {
  /** The workloads that it has changed. */
  readonly workloads: readonly KubeObject[];
  /** The services and jobs that it has not restored. */
  readonly held: ReadonlySet<string>;
  /** How the app still differs from the release. */
  readonly exceptions: readonly string[];
  /** Deletes what the failed run has added, once the restored pods no longer need it. @returns further exceptions */
  readonly cleanUp: () => Promise<string[]>;
}

/** Gives the app the objects of the release that served before a failed run. @throws if it cannot */
export async function restoreApp(
  run: Omit<FailedRun, "live" | "latestRuns">,
  settings: RollbackSettings,
): Promise<RestoredApp> {
  const { kubectl, writer } = settings;
  const released = run.released.map(({ object }) => object);
  const identities = [...released, ...run.plan.changes.map(({ object }) => object)].map(identityOf);
  const wanted = [...identities, ...deletedOf(run.plan.removals)].filter((identity) => !hasUnknown(identity));
  const live = new LiveObjects(await kubectl.get([...new Map(wanted.map((each) => [keyOf(each), each])).values()]));
  const unnamed = run.plan.changes.map(({ object }) => object).filter(isUnnamed);
  const runs = await Promise.all(unnamed.map((job) => latestRun(kubectl, job, memberOf(job))));
  const latestRuns = runs.filter((job) => job !== undefined);
  const { applied, removed, held, claims } = planRestore({ ...run, live, latestRuns });
  const remove = async (objects: readonly KubeObject[]) => (objects.length === 0 ? [] : writer.remove(objects));

  const changes = released.map((object) => ({ object, live: live.find(identityOf(object)) }));
  await keepConnections(kubectl, changes, removed.map(identityOf));
  const left = await remove(removed.filter(({ kind }) => activeKinds.has(kind)));
  if (applied.length > 0) await writer.apply(applied);
  const written = applied.filter(({ kind }) => servingKinds.has(kind)).map(identityOf);
  const workloads: KubeObject[] = [];
  for (const now of written.length === 0 ? [] : await kubectl.get(written)) {
    const before = live.find(identityOf(now));
    if (before !== undefined && isDeepStrictEqual(specOf(before), specOf(now))) continue;
    workloads.push(now);
    if (before !== undefined && !isDeepStrictEqual(templateOf(before), templateOf(now)))
      await removeBadPods(kubectl, before);
  }

  const cleanUp = async (): Promise<string[]> => {
    const pods = await remove(removed.filter(({ kind }) => servingKinds.has(kind)));
    const rest = await remove(removed.filter(({ kind }) => !servingKinds.has(kind) && !activeKinds.has(kind)));
    // What stays may need the connections of either release. A policy names it by a label, or at the end of its identity in the mesh.
    const stays = (copy: KubeObject) => stringsIn(specOf(copy)).some(({ text }) => held.has(basename(text)));
    const copies = (await findCopies(kubectl, released)).filter((copy) => !stays(copy));
    await closeConnections(copies, { ...settings, timeoutSeconds: Math.min(settings.timeoutSeconds, closingSeconds) });
    const names = new Set([...left, ...pods, ...rest].map((object) => memberOf(object) || object.metadata.name));
    return names.size === 0 ? [] : [`the new objects of ${list([...names])} stay, unused`];
  };
  return { workloads, held: new Set(held.keys()), exceptions: [...held.values(), ...claims], cleanUp };
}

/** A failed run holds the Lease while it waits for its pods to stop, and the fix may be waiting. */
const closingSeconds = 60;

/** Added objects of these kinds go first, as they would take requests, change replicas, or run the rejected code. */
const activeKinds = new Set([
  "Ingress",
  "HTTPRoute",
  "VirtualService",
  "HorizontalPodAutoscaler",
  "ScaledObject",
  "CronJob",
]);
