import { jobLabel, provisionalJobName } from "../../plan/jobs/index.ts";
import { withoutKeys } from "../../plan/util/index.ts";
import { lastLinesAnnotation } from "../diagnosis/job-failure.ts";
import { appliersOf } from "../inventory/adopt.ts";
import { hasReason, isForbidden, type Kubectl, ApiError } from "../kubernetes/kubectl.ts";
import { annotationsOf, servingKinds, specOf, templateOf, trueCondition } from "../kubernetes/live-fields.ts";
import { newestFirst } from "../kubernetes/workload-pods.ts";
import { diffObjects } from "../runtime/object-diff.ts";
import { type DesiredObject, identityOf, keyOf, type KubeObject } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import { fillUnknowns, type ObjectChange } from "./changes.ts";
import { referredObjects } from "./choose-targets.ts";
import { appOfPolicy } from "./connection-lines.ts";
import { withoutGeneratedFields } from "./one-off.ts";

/**
 * A failed Job of the platform, a one-off job that has failed with other settings than it has now, or a migration whose database has other
 * data by now. A Job is immutable, so it is deleted and created again.
 */
export interface Rerun {
  /** Its name in `quorum:jobs`; undefined for a Job of the platform. */
  readonly name: string | undefined;
  /** Undefined if its TTL has deleted it. */
  readonly earlier: KubeObject | undefined;
  readonly desired: DesiredObject;
  /** Set for a migration that has succeeded: the databases whose data were replaced since. */
  readonly replacedData?: readonly string[];
}

/**
 * The failed jobs of a plan that run again. A Job's name only changes with what it executes, so that one that has succeeded is not
 * repeated for a new permission or another node. For one that has failed, any change may be the fix. The platform's Jobs always run again.
 */
export async function findReruns(kubectl: Kubectl, changes: readonly ObjectChange[]): Promise<Rerun[]> {
  const found = changes.map(async ({ desired, live }): Promise<Rerun[]> => {
    const { object } = desired;
    const name = object.metadata.labels?.[jobLabel];
    // A rollback suspends Jobs.
    if (object.kind !== "Job" || specOf(object).suspend === true) return [];
    if (name === undefined)
      return live !== undefined && isPlatformJob(object) && hasFailed(live) ? [{ name, earlier: live, desired }] : [];
    const failed = live ?? (isUnnamed(object) ? await latestRun(kubectl, object, name) : undefined);
    if (failed === undefined || !hasFailed(failed)) return [];
    const hasChanged = settingChanges(object, changes).length > 0 || (await differs(kubectl, object, failed));
    return hasChanged ? [{ name, earlier: failed, desired }] : [];
  });
  return (await Promise.all(found)).flat();
}

const hasFailed = (job: KubeObject): boolean => trueCondition(job, "Failed") !== undefined;

/** The scripts of the platform's Jobs, which only create what is missing. A Job of a manifest or a chart may not be safe to repeat. */
const platformScripts = ["/program/generate-secrets.mjs", "/program/copy-secrets.mjs"];

const isPlatformJob = (job: KubeObject): boolean =>
  platformScripts.includes(templateOf(job).spec?.containers[0]?.command?.[1] ?? "");

/** Whether a Job has a placeholder as its name: the checks for Pulumi's engine build no image, on which the name depends. */
export const isUnnamed = ({ metadata }: KubeObject): boolean =>
  metadata.name === provisionalJobName(metadata.labels?.[jobLabel] ?? "");

export async function latestRun(
  kubectl: Kubectl,
  { metadata }: KubeObject,
  job: string,
): Promise<KubeObject | undefined> {
  const selection = { namespace: metadata.namespace ?? "default", labels: `${jobLabel}=${job}` };
  // After a failed deployment, the Job that succeeded before it still exists.
  return newestFirst(await kubectl.list("jobs", selection, { managedFields: true }))[0];
}

/** The changes of a job's settings that are not in its Job: its permissions, its allowed connections, and what its pods read. */
export function settingChanges(job: KubeObject, changes: readonly ObjectChange[]): ObjectChange[] {
  const name = job.metadata.labels?.[jobLabel];
  const account = templateOf(job).spec?.serviceAccountName;
  const referred = new Set(referredObjects(job).map(keyOf));
  const hasAsPeer = (object: KubeObject | undefined) =>
    [`"app":"${name}"`, `/sa/${account}"`].some((peer) => JSON.stringify(specOf(object)).includes(peer));
  return changes.filter(({ action, fields, object, live, desired }) => {
    const { kind, metadata } = object;
    if (action !== "create" && fields.every(({ to }) => to === unknown)) return false;
    if (servingKinds.has(kind) || kind === "Job" || kind === "CronJob") return false;
    const app = metadata.namespace === job.metadata.namespace && (metadata.labels?.["app"] ?? appOfPolicy(object));
    // With `like`, a job has the account of a service.
    const isOwn = app === name || (kind.startsWith("Role") && app === account);
    return isOwn || referred.has(desired.key) || (hasAsPeer(object) && !hasAsPeer(live));
  });
}

/** Compares with a dry run under another name, which has the API server's defaults, and no field of the failed Job. */
async function differs(kubectl: Kubectl, desired: KubeObject, failed: KubeObject): Promise<boolean> {
  const comparable = (job: KubeObject) => ({ ...failed, spec: withoutKeys(withoutGeneratedFields(job), "suspend") });
  const filled = fillUnknowns(desired, failed) as KubeObject;
  const trial = { ...filled, metadata: { ...filled.metadata, name: `${failed.metadata.name}-dry` } };
  try {
    const [outcome = failed] = await kubectl.apply([trial], { dryRun: true });
    return diffObjects(comparable(failed), comparable(outcome)).length > 0;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    // An invalid Job differs from one that exists, and its creation reports the reason. A full quota says nothing.
    return !isForbidden(error);
  }
}

/** Deletes a Job with its pods, unless someone else has already started another one under its name. */
export async function deleteJob(kubectl: Kubectl, job: KubeObject, timeoutSeconds: number): Promise<void> {
  const options = { propagationPolicy: "Foreground", preconditions: { uid: job.metadata["uid"] } } as const;
  await kubectl.delete("jobs", job.metadata, options).catch((error: unknown) => {
    if (!hasReason(error, "Conflict")) throw error;
  });
  await kubectl.waitUntilGone([identityOf(job)], timeoutSeconds);
}

/**
 * Runs a Job that is not active again, under the same name, so that the next `up` finds it done. It keeps the field manager, so that the
 * engine or GitOps tool can still update it.
 *
 * @param more further fields of its `spec`
 */
export async function repeatJob(
  kubectl: Kubectl,
  earlier: KubeObject,
  timeoutSeconds: number,
  more: object = {},
): Promise<void> {
  const { apiVersion, kind } = earlier;
  const { name, namespace = "default", labels = {} } = earlier.metadata;
  const annotations = withoutKeys(annotationsOf(earlier), lastLinesAnnotation);
  // Up to 0.4.0, the platform's Jobs had a deadline, which a slow pull exceeded.
  const spec = withoutKeys(
    withoutGeneratedFields(earlier),
    "suspend",
    ...(isPlatformJob(earlier) ? ["activeDeadlineSeconds"] : []),
  );
  const job = { apiVersion, kind, metadata: { name, namespace, labels, annotations }, spec: { ...spec, ...more } };
  await deleteJob(kubectl, earlier, timeoutSeconds);
  const [manager = "quorum"] = appliersOf(earlier);
  await kubectl.apply([job], { dryRun: false, manager });
}
