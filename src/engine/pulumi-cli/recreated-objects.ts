import { reappliedAnnotation } from "../../program/run-findings.ts";
import { type Kubectl, LiveObjects } from "../kubernetes/kubectl.ts";
import { annotationsOf } from "../kubernetes/live-fields.ts";
import { keyOf } from "../runtime/objects.ts";
import { parseState, type StateResource } from "./pulumi-state.ts";
import { identityIn } from "./state-objects.ts";

/**
 * The state after a failed run, with the objects that Pulumi had deleted and that the automatic rollback has created again. Without them,
 * Pulumi would never delete these objects, and would fail to create them.
 *
 * @returns undefined if there is no such object
 */
export async function withRecreated(kubectl: Kubectl, before: string, after: string): Promise<object | undefined> {
  const { resources, withResources } = parseState(after);
  const urns = new Set(resources.map(({ urn }) => urn));
  const keys = new Set(resources.flatMap((resource) => identityIn(resource) ?? []).map(keyOf));
  const deleted = parseState(before).resources.filter(({ urn }) => !urns.has(urn));
  const identities = deleted.flatMap((resource) => identityIn(resource) ?? []);
  // An object with an alias has only got another URN.
  const found = await kubectl.get(identities.filter((identity) => !keys.has(keyOf(identity))));
  const recreated = new LiveObjects(found.filter((live) => reappliedAnnotation in annotationsOf(live)));
  // A state lists each resource after its parent and its dependencies.
  for (const resource of deleted.toReversed()) {
    const identity = identityIn(resource);
    if (urns.has(resource.urn) || (identity && recreated.find(identity)))
      urns.add(resource.urn).add(resource.parent ?? "");
  }
  const restored = deleted
    .filter(({ urn }) => urns.has(urn))
    .map((resource): StateResource => {
      const dependencies = (resource.dependencies ?? []).filter((urn) => urns.has(urn));
      return { ...resource, dependencies, propertyDependencies: {} };
    });
  return restored.length === 0 ? undefined : withResources([...resources, ...restored]);
}
