import { neededBy, parseState, type StateResource } from "./pulumi-state.ts";
import type { ChangePlan } from "../planner/changes.ts";
import type { ObjectIdentity } from "../../plan/objects/index.ts";
import { keyOf } from "../runtime/objects.ts";
import { identityIn } from "./state-objects.ts";

/** Reads and replaces the state of a stack. */
interface StateAccess {
  readonly read: () => Promise<string>;
  readonly write: (state: object) => Promise<void>;
}

/** The claims that the program of a rollback lacks, and that must stay. */
export const sparedClaims = (plan: ChangePlan | undefined): ObjectIdentity[] =>
  plan?.remembered.filter(({ kind, byUser }) => kind === "PersistentVolumeClaim" && byUser !== true) ?? [];

/**
 * Lets a run drop claims and their namespaces from the state without deleting them. Disposing the result puts them back, so that a later
 * `up` can use them again. Targets cannot do this: they would have to omit all that a claim depends on, including the host steps.
 */
export async function spareClaims(
  claims: readonly ObjectIdentity[],
  { read, write }: StateAccess,
): Promise<AsyncDisposable | undefined> {
  if (claims.length === 0) return undefined;
  const namespaces = claims.map(({ namespace = "" }) => ({ apiVersion: "v1", kind: "Namespace", name: namespace }));
  const keys = new Set([...claims, ...namespaces].map(keyOf));
  const isSpared = (resource: StateResource): boolean => {
    const identity = identityIn(resource);
    return identity !== undefined && keys.has(keyOf(identity));
  };
  const { resources, withResources } = parseState(await read());
  await write(
    withResources(resources.map((item) => (isSpared(item) ? { ...item, protect: false, retainOnDelete: true } : item))),
  );
  const putBack = async (): Promise<void> => {
    const after = parseState(await read());
    // An import would hide the interruption from the next run.
    if (after.isInterrupted) return;
    const needed = neededBy(resources, isSpared);
    const urns = new Set(after.resources.map(({ urn }) => urn));
    const dropped = resources.filter(
      (item) => !urns.has(item.urn) && (isSpared(item) || (needed.has(item.urn) && item.custom !== true)),
    );
    // What they depended on may be gone.
    const detached = dropped.map((item) => ({
      ...item,
      dependencies: item.dependencies?.filter((urn) => urns.has(urn)),
      propertyDependencies: undefined,
    }));
    if (detached.length > 0) await write(after.withResources([...after.resources, ...detached]));
  };
  return { [Symbol.asyncDispose]: putBack };
}
