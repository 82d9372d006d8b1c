import { type Document, isAlias, isCollection, isMap, isPair, isScalar, type Node, visit } from "yaml";
import { aliasTargets, type Problem, problemAt } from "../plan/util/index.ts";

/**
 * Values that a YAML parser reads as another type than the user intended:
 *
 * - environment variables such as 0042, which YAML reads as a number, and parsers as different ones. A value that keeps
 *   its spelling, such as 8080, needs no quotes, and neither does a boolean, whose case does not matter.
 * - `enabled: no` in a chart's values: false to Helm, but a string to Pulumi, which a chart's `if` evaluates as true.
 */
export function retypedValues(document: Document.Parsed): Problem[] {
  const problems: Problem[] = [];
  const targets = aliasTargets(document);
  visit(document, {
    Pair(_, { key, value }, above) {
      if (!isScalar(key) || (key.value !== "env" && key.value !== "values")) return;
      const path = pathOf(above);
      const [outer, section = ""] = path;
      // `config:` also contains keys of other programs.
      if (outer === "config" && /^(?!quorum:)[^:]+:/.test(section)) return;
      const at = [...(outer === "config" ? path.slice(1) : path), key.value].join(".");
      if (key.value === "env") problems.push(...retypedVariables(at, isAlias(value) ? targets.get(value) : value));
      else if (/^(quorum:)?charts$/.test(section)) problems.push(...truthWords(at, value as Node | null));
    },
  });
  return problems;
}

const pathOf = (above: readonly unknown[]): string[] =>
  above.flatMap((node) => (isPair(node) && isScalar(node.key) ? [String(node.key.value)] : []));

function retypedVariables(at: string, variables: unknown): Problem[] {
  const details = { rule: "is a number in YAML, which changes its spelling", fix: "put it in quotes" };
  return variablesOf(variables).flatMap(([name, node]) =>
    isScalar(node) && node.type === "PLAIN" && typeof node.value === "number" && String(node.value) !== node.source
      ? [problemAt(`${at}.${name}`, details)]
      : [],
  );
}

/** The variables of a mapping, or of a list of `{ name, value }`. */
function variablesOf(node: unknown): [name: string, value: unknown][] {
  if (!isCollection(node)) return [];
  if (isMap(node)) return node.items.map(({ key, value }) => [String(key), value]);
  return node.items.flatMap((item) => (isMap(item) ? [[String(item.get("name")), item.get("value", true)]] : []));
}

function truthWords(at: string, values: Node | null): Problem[] {
  const problems: Problem[] = [];
  visit(values, {
    Scalar(role, node, above) {
      if (role === "key" || node.type !== "PLAIN" || !/^(yes|no|on|off)$/i.test(node.source ?? "")) return;
      const details = {
        rule: `is ${node.source ?? ""}, a boolean to Helm and a string to Pulumi`,
        fix: "write true or false, or put it in quotes",
      };
      problems.push(problemAt([at, ...pathOf(above)].join("."), details));
    },
  });
  return problems;
}
