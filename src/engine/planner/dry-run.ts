import { isPulumiManaged, withoutPulumiFields } from "../inventory/adopt.ts";
import { type Kubectl, ApiError, LiveObjects } from "../kubernetes/kubectl.ts";
import { annotationsOf } from "../kubernetes/live-fields.ts";
import { RefusedObjects } from "../kubernetes/object-requests.ts";
import { readRefusals, type Refusal } from "../kubernetes/rejections.ts";
import { diffObjects } from "../runtime/object-diff.ts";
import { identityOf, isClusterScoped, keyOf, type KubeObject } from "../runtime/objects.ts";
import { hasUnknown } from "../runtime/registration.ts";
import { applyLocally } from "./local-apply.ts";

/** An object of the program, as the API server is asked about it. */
export interface DryRunObject {
  readonly live: KubeObject | undefined;
  readonly object: KubeObject;
  /** `object` with live or dummy values instead of unknown ones. */
  readonly dryRun: KubeObject;
}

export const isSameObject = (a: KubeObject, b: KubeObject): boolean => keyOf(identityOf(a)) === keyOf(identityOf(b));

/**
 * Tries objects in a server-side dry run.
 *
 * @param namespaces those that exist
 * @returns the errors for the objects that the API server rejects, and the others as they would be afterwards
 */
export async function tryChanges(
  kubectl: Kubectl,
  objects: readonly DryRunObject[],
  namespaces: ReadonlySet<string>,
): Promise<{ outcomes: LiveObjects; refusals: Refusal[] }> {
  const existing = objects.filter(({ live }) => live !== undefined);
  const creatable = objects.filter((object) => canTryCreation(object, namespaces));
  const tried = [...existing, ...creatable].map(({ dryRun }) => dryRun);
  try {
    const applied = new LiveObjects(await kubectl.apply(tried, { dryRun: true }));
    return { outcomes: await tryHandOver(kubectl, existing, applied), refusals: [] };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const refusals = readRefusals(error, tried);
    // The only pod of a webhook may be on a node that is off, which must not hold up the changes of other objects.
    if (lacksWebhook(error) && objects.some(isUnchangedCustom))
      return tryChanges(
        kubectl,
        objects.filter((object) => !isUnchangedCustom(object)),
        namespaces,
      );
    if (refusals.length === 0 && creatable.length === 0) throw error;
    // A new object may fail because another new one (a webhook, a quota) is missing, which is no reason to stop.
    const others =
      refusals.length === 0
        ? existing
        : objects.filter(({ dryRun }) => !refusals.some(({ object }) => object === dryRun));
    const rest = await tryChanges(kubectl, others, namespaces);
    const doubtful = objects.filter(
      ({ live, dryRun }) =>
        live !== undefined &&
        isPulumiManaged(live) &&
        refusals.some(({ object, isImmutable }) => object === dryRun && !isImmutable),
    );
    const whole = await tryWhole(kubectl, doubtful);
    const certain = refusals.filter(({ object }) => !doubtful.some(({ dryRun }) => dryRun === object));
    return {
      outcomes: rest.outcomes.overlaidBy(whole.outcomes),
      refusals: [...certain, ...whole.refusals, ...rest.refusals],
    };
  }
}

const lacksWebhook = (error: ApiError): boolean =>
  error instanceof RefusedObjects &&
  error.failures.some(({ error: { status } }) => status.message?.includes("failed calling webhook") === true);

/**
 * Tries objects in place of the live ones. An apply keeps the fields that Pulumi's provider owns, and those may contradict the new ones, as
 * a variable's `value` does its `valueFrom`. The real change removes them.
 */
async function tryWhole(
  kubectl: Kubectl,
  objects: readonly DryRunObject[],
): Promise<{ outcomes: KubeObject[]; refusals: Refusal[] }> {
  const whole = objects.map(({ live, dryRun }) => {
    const annotations = { ...(live && annotationsOf(live)), ...annotationsOf(dryRun) };
    return { ...dryRun, metadata: { ...dryRun.metadata, annotations } };
  });
  try {
    return { outcomes: whole.length === 0 ? [] : await kubectl.replace(whole, { dryRun: true }), refusals: [] };
  } catch (error) {
    const refusals = error instanceof ApiError ? readRefusals(error, whole) : [];
    if (refusals.length === 0) throw error;
    const rest = await tryWhole(
      kubectl,
      objects.filter(({ dryRun }) => !refusals.some(({ object }) => isSameObject(object, dryRun))),
    );
    return { ...rest, refusals: [...refusals, ...rest.refusals] };
  }
}

/** Tries the removal of the fields that Pulumi's provider owns and the program no longer has, which a dry run of apply cannot show. */
async function tryHandOver(
  kubectl: Kubectl,
  objects: readonly DryRunObject[],
  applied: LiveObjects,
): Promise<LiveObjects> {
  const reduced = objects.flatMap(({ live, dryRun }) => {
    if (live === undefined || !isPulumiManaged(live)) return [];
    const outcome = applied.find(identityOf(dryRun)) ?? live;
    const { metadata, ...rest } = withoutPulumiFields(outcome, live, dryRun);
    // A controller may have written the object since it was read.
    const object = { ...rest, metadata: { ...metadata, resourceVersion: undefined } };
    return diffObjects(outcome, object).length === 0 ? [] : [object];
  });
  return reduced.length === 0 ? applied : applied.overlaidBy(await kubectl.replace(reduced, { dryRun: true }));
}

const ownGroup = /^(v1|apps\/|batch\/|policy\/|autoscaling\/|[\w.]+\.k8s\.io\/)/;

/** Whether an object is a custom resource that stays as it is, as far as that is known without the API server. */
const isUnchangedCustom = ({ live, dryRun }: DryRunObject): boolean =>
  live !== undefined && !ownGroup.test(live.apiVersion) && diffObjects(live, applyLocally(live, dryRun)).length === 0;

/** New objects are only validated, and only if they could be created immediately: their namespace and kind must already exist. */
function canTryCreation({ object, live }: DryRunObject, namespaces: ReadonlySet<string>): boolean {
  // Pods are checked against ServiceAccounts and quotas that may not exist yet; the server may not know custom resources yet.
  if (live !== undefined || object.kind === "Pod" || hasUnknown(object) || !ownGroup.test(object.apiVersion))
    return false;
  return isClusterScoped(identityOf(object)) || namespaces.has(object.metadata.namespace ?? "");
}
