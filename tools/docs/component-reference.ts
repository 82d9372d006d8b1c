import ts from "typescript";
import { anchorOf } from "./anchor.ts";
import type { Api, ApiType, Member } from "./component-types.ts";

/**
 * Generates the component reference from docstrings: each class that `components/index.ts` exports, with its arguments and outputs.
 * Uses the TypeScript compiler, so that no additional tool is needed; see docs/reference/design-notes.md for the alternatives.
 *
 * @throws if the page would name a type of quorum that it does not describe
 */
export function referencePage({ types, missing }: Api): string {
  if (missing.length > 0)
    throw new Error(
      `the component reference lacks types; export each from components/argument-types.ts, or write it in place:\n${missing.join("\n")}`,
    );
  const text = [...Map.groupBy(types, ({ directory }) => directory)].map(
    ([directory, own]) => `## ${directory}\n\n${own.map(describe).join("\n\n")}`,
  );
  return `# Component API reference

Made of their docstrings by \`npm run docs\`. To use them in your own program, see [library.md](library.md). Each also accepts Pulumi's
\`ComponentResourceOptions\`, which set the provider. \`quorum\` exports every type on this page.

${text.join("\n\n")}
`;
}

function describe({ name, node, isComponent, definition, members, named }: ApiType): string {
  const isAlias = ts.isTypeAliasDeclaration(node);
  const others = named.filter((other) => other !== name && other !== definition);
  return [
    `${isComponent ? "###" : "####"} ${name}`,
    wordsOf(node),
    definition === undefined ? "" : isComponent ? `Arguments: ${link(definition)}.` : `Type: ${code(definition)}`,
    isComponent && members.length > 0 ? "Outputs:" : "",
    (isAlias ? members.flatMap((member) => nestedLines(member, "")) : members.flatMap(linesOf)).join("\n"),
    others.length === 0 ? "" : `See ${others.map(link).join(", ")}.`,
  ]
    .filter((paragraph) => paragraph !== "")
    .join("\n\n");
}

const link = (name: string): string => `[${name}](#${anchorOf(name)})`;
const code = (text: string): string => `\`${text.replaceAll("`", "'")}\``;

function linesOf({ name, isOptional, type, node, members }: Member): string[] {
  const description = wordsOf(node);
  return [
    `- \`${name}${isOptional ? "?" : ""}\`: ${code(type)}${description === "" ? "" : `. ${description}`}`,
    ...members.flatMap((member) => nestedLines(member, "  ")),
  ];
}

/** A member of an object that is written in place has its type there, so it only gets a line for its docstring. */
function nestedLines({ name, node }: Member, indentation: string): string[] {
  return wordsOf(node) === "" ? [] : [`${indentation}- \`${name}\`: ${wordsOf(node)}`];
}

const docOf = (node: ts.Node) => ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc);
const plain = (comment: ts.JSDoc["comment"]) =>
  (ts.getTextOfJSDocComment(comment) ?? "").replaceAll(/\s+/g, " ").trim();
export const summaryOf = (node: ts.Node) => plain(docOf(node)?.comment);

/** Summary, default and errors; examples are for editors. */
function wordsOf(node: ts.Node): string {
  const tags = (docOf(node)?.tags ?? [])
    .filter(({ tagName }) => Object.hasOwn(labels, tagName.text))
    .map((tag) => `${labels[tag.tagName.text] ?? ""}: ${linked(tag)}${plain(tag.comment)}.`);
  return [summaryOf(node), ...tags].join(" ").replaceAll("..", ".").replaceAll("<", "&lt;").trim();
}

/** The compiler parses the scheme of a URL after `@see` as an identifier. */
const linked = (tag: ts.JSDocTag) => (ts.isJSDocSeeTag(tag) ? (tag.name?.getText() ?? "") : "");

const labels: Readonly<Record<string, string>> = { default: "Default", throws: "Throws", see: "See" };
