import { isDeepStrictEqual } from "node:util";
import { LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { describe, identityOf, keyOfObject, type KubeObject } from "../../engine/runtime/objects.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { isMapping, listOf, mapOf, valueAt } from "../../plan/util/index.ts";
import { withValues } from "../records/secret-keys.ts";
import type { Run } from "../stack/run.ts";
import { render } from "./running-values.ts";

/** Fields, positions in a list, and the names of its items. */
type Path = readonly (string | number | { readonly name: unknown })[];

/** A field that depends on a secret: an entry of a Secret, the hash in a pod template, or a place that has the value itself. */
export interface FieldEdit {
  readonly path: Path;
  readonly value: unknown;
}

/** An object of a release, with the fields that new secrets change. */
export interface SecretEdits {
  readonly object: KubeObject;
  readonly edits: readonly FieldEdit[];
}

/**
 * The objects of these stacks, each with the fields that differ between a render with its secrets and one with placeholders for some.
 * One-off Jobs are left to the next `up`.
 *
 * @throws if the name of an object depends on a secret
 */
export async function findSecretEdits(
  run: Run,
  stacks: readonly Stack[],
  keys: readonly string[],
): Promise<SecretEdits[]> {
  const found = new Map<string, SecretEdits>();
  for (const stack of stacks) {
    const marked = withValues(stack, new Map(keys.map((key) => [key, `unset:${key}`])));
    const others = new LiveObjects(await render(run, marked));
    for (const object of (await render(run, stack)).filter(({ kind }) => kind !== "Job")) {
      const other = others.find(identityOf(object));
      if (other === undefined)
        throw new Error(
          `the name of ${describe(identityOf(object))} depends on the secret, which only npx quorum up can change`,
        );
      const earlier = found.get(keyOfObject(object))?.edits ?? [];
      const added = editsBetween(other, object, []).filter(
        ({ path }) => !earlier.some((each) => isDeepStrictEqual(each.path, path)),
      );
      found.set(keyOfObject(object), { object, edits: [...earlier, ...added] });
    }
  }
  return [...found.values()];
}

function editsBetween(from: unknown, to: unknown, path: Path): FieldEdit[] {
  if (isDeepStrictEqual(from, to)) return [];
  if (isMapping(from) && isMapping(to))
    return Object.keys(to).flatMap((key) => editsBetween(from[key], to[key], [...path, key]));
  if (!Array.isArray(from) || !Array.isArray(to) || from.length !== to.length) return [{ path, value: to }];
  return to.flatMap((item: unknown, index) => {
    const name = valueAt(item, ["name"]);
    return editsBetween(from[index], item, [...path, name === undefined ? index : { name }]);
  });
}

const indexIn = (items: unknown, part: Exclude<Path[number], string>): number =>
  typeof part === "number" ? part : listOf(items).findIndex((item) => valueAt(item, ["name"]) === part.name);

/** The value of a field of an object; undefined if it lacks that. */
export const fieldAt = (object: unknown, path: Path): unknown =>
  path.reduce(
    (value, part) => (typeof part === "string" ? mapOf(value)[part] : listOf(value)[indexIn(value, part)]),
    object,
  );

/** An object with new values in those of the fields that it has. */
export function withEdits(object: KubeObject, edits: readonly FieldEdit[]): KubeObject {
  const edited = structuredClone(object);
  for (const { path, value } of edits.filter((edit) => fieldAt(object, edit.path) !== undefined)) {
    const [parent, last = ""] = [fieldAt(edited, path.slice(0, -1)) as object, path.at(-1)];
    Reflect.set(parent, typeof last === "string" ? last : indexIn(parent, last), value);
  }
  return edited;
}
