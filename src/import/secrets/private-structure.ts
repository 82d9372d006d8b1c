import { isMapping, stringsIn } from "../../plan/util/index.ts";
import type { FilledContent } from "../compose/content.ts";
import { isPrivate, isValueAt, markedParts } from "../compose/private-values.ts";
import { escaped } from "../network/detected-calls.ts";
import type { Report } from "../project/todos.ts";

/** Keys of a stack whose secrets are references already, or that name services, or files that Git has. */
const settled = /^(env|command|args|probes|calls|after|before|file|context|dockerfile|generated)$/;

/**
 * Images, paths and hostnames cannot refer to a secret. Where such a key has a value that Git does not have, the stack file gets
 * `${NAME}` instead, which the user must replace.
 *
 * @returns a function that does that to a part of the result, and reports each variable that it has replaced in a service
 */
export function withoutPrivateStructure(
  { marked, written }: FilledContent,
  report: Report,
): <Value>(value: Value, service?: string) => Value {
  // Git has a value that is also the default, or part of another name.
  const inFiles = stringsIn(written)
    .flatMap(({ path, text }) => (isValueAt(path) ? [] : text))
    .join("\n");
  const found = stringsIn(marked)
    .filter(
      ({ path }) => path[0] === "volumes" || (path[0] === "services" && (path[2] === "labels" || !isValueAt(path))),
    )
    .flatMap(({ text }) => markedParts(text).filter(isPrivate))
    .filter(({ text, origin }) => text !== "" && origin !== "" && !inFiles.includes(text))
    .sort((a, b) => b.text.length - a.text.length);
  const pattern = new RegExp(found.map(({ text }) => `(?<![A-Za-z0-9])${escaped(text)}(?![a-z])`).join("|"), "g");
  const replaced = (value: unknown, service: string | undefined): unknown => {
    if (Array.isArray(value)) return value.map((item) => replaced(item, service));
    if (isMapping(value))
      return Object.fromEntries(
        Object.entries(value).map(([key, item]) => [
          key.includes("/") ? replaced(key, service) : key,
          settled.test(key) ? item : replaced(item, service),
        ]),
      );
    if (typeof value !== "string") return value;
    return value.replace(pattern, (text) => {
      const name = `\${${found.find((part) => part.text === text)?.origin ?? ""}}`;
      if (service !== undefined)
        report(service, "replace {} with its value, which is not in Git, unless that is a secret; up needs it", name);
      return name;
    });
  };
  return <Value>(value: Value, service?: string) => (found.length === 0 ? value : (replaced(value, service) as Value));
}
