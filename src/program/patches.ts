import * as pulumi from "@pulumi/pulumi";
import {
  type ChangeLater,
  isFor,
  isPlainMapping,
  kubernetesTypes,
  type Mapping,
  mayBeFor,
  merge,
  objectProblems,
  type PatchedObject,
  type Patches,
  unmetProblem,
} from "../plan/objects/index.ts";
import { refuse } from "../plan/util/index.ts";
import { knownValue } from "./known-value.ts";

interface KubernetesProps {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: { readonly name?: pulumi.Input<string>; readonly namespace?: pulumi.Input<string> };
}

/** An object as a component declares it. Its name is plain, so that a preview is complete; its namespace may be an output. */
interface DeclaredObject extends Omit<PatchedObject, "namespace"> {
  readonly namespace: pulumi.Input<string> | undefined;
  readonly props: Mapping;
}

export const later: ChangeLater = (value, change) => pulumi.output(value as pulumi.Input<object>).apply(change);

/** `quorum:patches`: the user's changes to any object, regardless of the component or chart that creates it. */
export class ObjectPatches {
  readonly #patches: Patches;
  readonly #objects: DeclaredObject[] = [];

  constructor(patches: Patches) {
    this.#patches = patches;
  }

  /** Merges the patches over each object of the stack before it is registered. */
  readonly transform: pulumi.ResourceTransformation = ({ type, name: resource, props, opts }) => {
    const { apiVersion, kind, metadata = {} } = props as KubernetesProps;
    const { name = resource, namespace } = metadata;
    if (!type.startsWith("kubernetes:") || kind === undefined || typeof name !== "string") return undefined;
    const object = { kind, name, namespace, props: props as Mapping };
    this.#objects.push(object);
    const objectType = kubernetesTypes.kinds[`${apiVersion ?? ""}/${kind}`];
    const patched = Object.entries(this.#patches).reduce((before, [pattern, change]) => {
      const meets = isMet(pattern, object);
      if (meets === false) return before;
      const after = merge(before, change, objectType, later);
      return (meets === true ? after : ifMet(before, after, meets)) as Mapping;
    }, object.props);
    return { props: patched, opts };
  };

  /**
   * Call after all objects are declared.
   *
   * @throws InputError with each patch that matches no object, or that changes fields which other objects determine
   */
  async check(): Promise<void> {
    const patches = Object.entries(this.#patches);
    if (patches.length === 0) return;
    const objects = await Promise.all(
      this.#objects.map(async ({ namespace, ...object }) => {
        const known = await knownValue(pulumi.output({ namespace }));
        return { ...object, namespace: known?.namespace, isPlaced: known !== undefined };
      }),
    );
    const problems = patches.flatMap(([pattern, change]) => {
      const met = objects.filter((object) => (object.isPlaced ? isFor(pattern, object) : mayBeFor(pattern, object)));
      if (met.length === 0) return [unmetProblem(pattern, objects)];
      return met.flatMap(({ props }) => objectProblems(pattern, props, change));
    });
    refuse("the configuration of this stack", problems);
  }
}

/** Whether a patch matches an object; an output if that is not known immediately. */
function isMet(pattern: string, { namespace, ...object }: DeclaredObject): boolean | pulumi.Output<boolean> {
  if (namespace === undefined || typeof namespace === "string") return isFor(pattern, { ...object, namespace });
  return (
    mayBeFor(pattern, object) &&
    pulumi.output(namespace).apply((resolved) => isFor(pattern, { ...object, namespace: resolved }))
  );
}

/** Defers the choice between two values only where they differ, so that a preview shows everything else. */
function ifMet(before: unknown, after: unknown, meets: pulumi.Output<boolean>): unknown {
  if (before === after) return before;
  if (!isPlainMapping(before) || !isPlainMapping(after)) return meets.apply((met) => (met ? after : before));
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  return Object.fromEntries([...keys].map((key) => [key, ifMet(before[key], after[key], meets)]));
}
