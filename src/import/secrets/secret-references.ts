import { literal } from "../compose/words.ts";

/** A place that gets the value of a variable: from its first character to the one after its last. */
export interface SecretReference {
  readonly from: number;
  readonly to: number;
  /** Returns the variable's name, and adds the variable to the service. */
  readonly name: () => string;
}

/** Inserts references into a container's string, for Kubernetes to expand. */
export const withReferences = (text: string, references: readonly SecretReference[]): string =>
  replaced(text, references, ({ name }) => `$(${name()})`, literal);

/** Inserts references into a shell script, for the shell to expand. */
export function withShellVariables(text: string, references: readonly SecretReference[]): string {
  const quoted = references.map((reference) => {
    const isAlone = text[reference.from - 1] === "'" && text[reference.to] === "'";
    return isAlone ? { ...reference, from: reference.from - 1, to: reference.to + 1 } : reference;
  });
  return replaced(text, quoted, ({ from, to, name }) => {
    const quote = openQuote(text.slice(0, from));
    if (quote === '"') return /\w/.test(text[to] ?? "") ? `\${${name()}}` : `$${name()}`;
    return `${quote}"$${name()}"${quote}`;
  });
}

function replaced(
  text: string,
  references: readonly SecretReference[],
  write: (reference: SecretReference) => string,
  between: (text: string) => string = (part) => part,
): string {
  let from = 0;
  let result = "";
  for (const reference of references) {
    result += between(text.slice(from, reference.from)) + write(reference);
    from = reference.to;
  }
  return result + between(text.slice(from));
}

/** The shell quote that is still open at the end of a string. */
function openQuote(text: string): string {
  let quote = "";
  for (const [part] of text.matchAll(/\\[^]|["']/g)) {
    if (quote === "") quote = part.length === 1 ? part : "";
    else if (part === quote || (quote === "'" && part.endsWith("'"))) quote = "";
  }
  return quote;
}
