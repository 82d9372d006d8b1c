import { isDeepStrictEqual } from "node:util";
import { jobLabel } from "../../plan/jobs/index.ts";
import { list, valueAt } from "../../plan/util/index.ts";
import { describe, type DesiredObject, identityOf, keyOfObject, type KubeObject } from "../runtime/objects.ts";
import { candidateOf, type ChangePlan, fillUnknowns, type ObjectChange } from "../planner/changes.ts";
import type { LiveObjects } from "../kubernetes/kubectl.ts";
import { followsRelease, type GoodState, withContent } from "../kubernetes/last-good.ts";
import { deletedOf } from "../inventory/removals.ts";
import { readinessOf } from "../kubernetes/readiness.ts";
import { servingKinds, specOf, templateOf, withTemplate } from "../kubernetes/live-fields.ts";
import { downgradeOf, hasData } from "./rollback.ts";
import { parseQuantity } from "../../plan/objects/index.ts";
import { claimUsers } from "../../plan/workloads/index.ts";
import { knownImages } from "../../config/read-known-images.ts";
import { unknownPaths } from "../runtime/registration.ts";
import type { ServedRelease } from "../session/release-history.ts";

/** A failed run, and the release to which its app returns. */
export interface FailedRun extends Pick<ServedRelease, "members" | "until"> {
  readonly plan: Pick<ChangePlan, "changes" | "removals">;
  /** Whether the plan has only the objects of `--target`. */
  readonly isTargeted: boolean;
  /** The objects of the release. */
  readonly released: readonly DesiredObject[];
  /** Whether an object has the placeholder of a secret whose value is not known here. */
  readonly lacksSecret: (desired: DesiredObject) => boolean;
  /** The objects of both, as the cluster has them now. */
  readonly live: LiveObjects;
  /** The latest Job of each one-off job that the plan has only under a provisional name. */
  readonly latestRuns: readonly KubeObject[];
  /** The workloads that were good before the run, by key. */
  readonly before: ReadonlyMap<string, GoodState>;
  /** The keys of the workloads that an earlier run has changed, and of those that have failed in this one. */
  readonly inherited: ReadonlySet<string>;
  readonly failed: ReadonlySet<string>;
}

export interface RestorePlan {
  readonly applied: readonly KubeObject[];
  readonly removed: readonly KubeObject[];
  /** The services and jobs that stay as the failed run has left them, each with the words for that. */
  readonly held: ReadonlyMap<string, string>;
  /** The same words for the claims that stay. */
  readonly claims: readonly string[];
}

/** They hold data, or have done their work. */
const lastingKinds = new Set(["Namespace", "PersistentVolume", "PersistentVolumeClaim", "Job", "Pod"]);
/** Their rules are about the callers of a service, which return even if that stays. */
const policyKinds = new Set(["NetworkPolicy", "AuthorizationPolicy"]);

/** The name of the service or job that an object is for. */
export function memberOf({ kind, metadata: { name, labels = {} } }: KubeObject): string {
  const ofPolicy = kind === "NetworkPolicy" ? /^(?:service|job)-(.+)/.exec(name)?.[1] : undefined;
  return labels[jobLabel] ?? labels["app"] ?? ofPolicy ?? "";
}

/**
 * Decides which objects return to those of a release. The release is rendered with the run's other sections, so an object of the platform
 * only differs by what it says about the app, as the alerts of a service do.
 *
 * @throws if only `rollback` can restore the release safely
 */
export function planRestore(run: FailedRun): RestorePlan {
  const { plan, live, members, until } = run;
  const released = new Map(run.released.map((desired) => [desired.key, desired]));
  const changes = new Map(plan.changes.map((change) => [change.desired.key, change]));
  // An older object is the release's own, even if another version of quorum or another section no longer renders it.
  const isLater = ({ metadata }: KubeObject) => until !== undefined && String(metadata["creationTimestamp"]) >= until;
  const leftovers = deletedOf(plan.removals)
    .flatMap((entry) => (entry.byUser === true ? [] : (live.find(entry) ?? [])))
    .filter((object) => members.has(memberOf(object)) && isLater(object));
  const present = [
    ...plan.changes.flatMap(({ desired, object }) => (desired.byUser ? [] : (live.find(identityOf(object)) ?? []))),
    ...leftovers,
    ...run.latestRuns,
  ];
  const held = new Map(
    present.flatMap((object) => {
      const key = keyOfObject(object);
      const reason = members.has(memberOf(object)) && holdReason(object, released.get(key), changes.get(key), run);
      return reason ? [[memberOf(object), reason] as const] : [];
    }),
  );
  const claims = present.flatMap((object) => claimLine(object, released.get(keyOfObject(object))) ?? []);

  const returns = ({ key, object, byUser }: DesiredObject): boolean => {
    if (byUser === true || lastingKinds.has(object.kind)) return false;
    if (held.has(memberOf(object)) && !policyKinds.has(object.kind)) return false;
    // What stays still needs its share.
    if (object.kind === "ResourceQuota" && held.size + claims.length > 0) return false;
    const change = changes.get(key);
    if (change === undefined) return !run.isTargeted;
    const differs = !isDeepStrictEqual(object, change.desired.object);
    if (members.has(memberOf(object))) return differs || change.action !== "same";
    return differs && live.find(identityOf(object)) !== undefined;
  };
  const isAdded = (object: KubeObject): boolean => {
    const key = keyOfObject(object);
    const { protect = false, retain = false } = changes.get(key)?.desired ?? {};
    return !(released.has(key) || protect || retain || lastingKinds.has(object.kind) || held.has(memberOf(object)));
  };
  const applied = run.released.filter(returns).map((desired) => restoredObject(desired, changes.get(desired.key), run));
  return { applied, removed: present.filter(isAdded), held, claims };
}

/** @returns why the service or job of a live object stays as it is; undefined if this object is no reason */
function holdReason(
  now: KubeObject,
  released: DesiredObject | undefined,
  change: ObjectChange | undefined,
  { inherited, failed }: FailedRun,
): string | undefined {
  const [key, name] = [keyOfObject(now), memberOf(now)];
  // It may still run, or be repeated by `job run`.
  if (now.kind === "Job") return readinessOf(now).ready ? undefined : `job ${name} keeps its new settings`;
  if (!servingKinds.has(now.kind)) return undefined;
  const isChanged = (of: (workload: KubeObject) => unknown): boolean =>
    inherited.has(key) || (change !== undefined && !isDeepStrictEqual(of(now), change.live && of(change.live)));
  if (!followsRelease(now))
    return released === undefined || isChanged(specOf) ? `${name} is not rolled back (rollback: false)` : undefined;
  if (!hasData(now)) return undefined;
  if (released === undefined) return `the new service ${name} stays with its data`;
  if (!isChanged(templateOf)) return undefined;
  if (downgradeOf(now, templateOf(released.object)) !== undefined) return `the database ${name} keeps its new version`;
  return failed.has(key) ? undefined : `the database ${name} keeps its new settings`;
}

function claimLine(now: KubeObject, released: DesiredObject | undefined): string | undefined {
  if (now.kind !== "PersistentVolumeClaim") return undefined;
  if (released === undefined) return `the new claim ${now.metadata.name} stays`;
  const sizeOf = (claim: KubeObject) => parseQuantity(valueAt(claim, ["spec", "resources", "requests", "storage"]));
  return sizeOf(now) === sizeOf(released.object) ? undefined : `the claim ${now.metadata.name} keeps its size`;
}

/** Templates and files that worked before the run count more than the render, which may have new secrets, and would restart the pods. */
function restoredObject(desired: DesiredObject, change: ObjectChange | undefined, run: FailedRun): KubeObject {
  const { key, object } = desired;
  const identity = identityOf(object);
  const now = run.live.find(identity);
  const isWorkload = servingKinds.has(object.kind);
  const mounts =
    now === undefined && isWorkload ? claimUsers([object], knownImages()).flatMap((user) => user.mounts) : [];
  if (mounts.length > 0) throw new Error(`another workload may have the volumes of ${identity.name}`);
  const good = run.before.get(key);
  const file = [...run.before.values()].flatMap(({ files }) => files).find((each) => keyOfObject(each) === key);
  const earlier = change?.live ?? now;
  // Of the platform's Secrets, some are derived from values that only Pulumi can decrypt.
  const isIntact = run.until === undefined || !run.members.has(memberOf(object));
  const content = file ?? (object.kind === "Secret" && isIntact ? earlier : undefined);
  const known = good ? withTemplate(object, good.template) : content ? withContent(object, content) : object;
  const lost = unknownPaths(known).filter((path) => run.inherited.has(key) || valueAt(earlier, path) === undefined);
  if (lost.length > 0)
    throw new Error(`${list(lost.map((path) => path.join(".")))} of ${describe(identity)} is not known here`);
  const filled = { ...desired, object: fillUnknowns(known, earlier) as KubeObject };
  if (run.lacksSecret(filled)) throw new Error(`a secret of ${describe(identity)} is not known here`);
  return candidateOf(filled, now).dryRun;
}
