import { isTypedMap, type Typed } from "./compose-file.ts";

/** Arguments of a command: Compose splits a string like a shell but does not run one, so `&&` is an ordinary argument. */
export function wordsOf(command: Typed | undefined): string[] | undefined {
  if (command === undefined || command === null || isTypedMap(command)) return undefined;
  if (typeof command !== "string") return (command as Typed[]).filter((word) => typeof word === "string");
  const words: string[] = [];
  for (const [word] of command.matchAll(/(?:"(?:[^"\\]|\\[^])*"|'[^']*'|\\[^]|[^\s"'\\])+/g))
    words.push(
      word.replace(
        /"((?:[^"\\]|\\[^])*)"|'([^']*)'|\\([^])/g,
        (_, double: string | undefined, single: string | undefined, escaped: string | undefined) =>
          double?.replace(/\\(["\\$`])/g, "$1") ?? single ?? escaped ?? "",
      ),
    );
  return words;
}

/**
 * Escapes a string for Kubernetes, which expands `$(NAME)` to a variable's value and `$$` to a dollar sign. It expands nothing between any other
 * `$(` and the next `)`, so that is escaped too.
 */
export const literal = (text: string) => text.replace(/\$(?=[$(])/g, () => "$$");
