import { membersOf, summaryOf, typesOf } from "../../tools/docs/component-reference.ts";

/** Members of the reference without a useful docstring, as `Type.member`: a default alone, or a repetition of the name, is not enough. */
export function undocumentedMembers(root: string): string[] {
  return typesOf(root).flatMap(({ type }) =>
    membersOf(type)
      .filter((member) => ["", lettersOf(member.name.getText())].includes(lettersOf(summaryOf(member))))
      .map((member) => `${type.name?.text ?? ""}.${member.name.getText()}`),
  );
}

const lettersOf = (text: string) => text.replaceAll(/[^a-z]/gi, "").toLowerCase();
