import { summaryOf } from "../../tools/docs/component-reference.ts";
import type { Api } from "../../tools/docs/component-types.ts";

/**
 * Types and members of the reference without a useful docstring, as `Type` or `Type.member`: a default alone, or a repetition of the name,
 * is not enough. The type of a component's arguments needs none, as it follows its component.
 */
export function undocumentedMembers({ types }: Api): string[] {
  const ofComponents = types.flatMap(({ isComponent, definition }) => (isComponent ? [definition] : []));
  return types.flatMap((type) => [
    ...(summaryOf(type.node) === "" && !ofComponents.includes(type.name) ? [type.name] : []),
    ...(type.isComponent || type.definition === undefined ? type.members : [])
      .filter(({ name, node }) => ["", lettersOf(name)].includes(lettersOf(summaryOf(node))))
      .map(({ name }) => `${type.name}.${name}`),
  ]);
}

const lettersOf = (text: string) => text.replaceAll(/[^a-z]/gi, "").toLowerCase();
