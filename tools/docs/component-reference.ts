import { readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import ts from "typescript";

/**
 * Generates the component reference from docstrings: each class that `components/index.ts` exports, with its arguments and outputs.
 * Uses the TypeScript compiler, so that no additional tool is needed; see docs/reference/design-notes.md for the alternatives.
 */
export function referencePage(root: string): string {
  const byDirectory = Map.groupBy(typesOf(root), ({ directory }) => directory);
  const text = [...byDirectory].map(
    ([directory, types]) => `## ${directory}\n\n${types.map(({ type }) => describe(type)).join("\n\n")}`,
  );
  return `# Component API reference

Made of their docstrings by \`npm run docs\`. To use them in your own program, see [library.md](library.md). Each also accepts Pulumi's
\`ComponentResourceOptions\`, which set the provider.

${text.join("\n\n")}
`;
}

type Described = ts.ClassDeclaration | ts.InterfaceDeclaration;

/** The types in the reference, in the order of the index. */
export function typesOf(root: string): { readonly directory: string; readonly type: Described }[] {
  const components = join(root, "components");
  const typesIn = (index: string, desired?: readonly string[]): { directory: string; type: Described }[] =>
    exportsOf(index).flatMap(({ file, names }) => {
      const shown = names.filter((name) => desired?.includes(name) ?? true);
      const path = join(dirname(index), file);
      if (basename(path) === "index.ts") return typesIn(path, shown);
      // A type that plans share is shown with the component that takes it.
      const directory = relative(components, dirname(path)).replace(/^\.\.\/plan\//, "");
      return parse(path)
        .statements.filter((statement) => ts.isClassDeclaration(statement) || ts.isInterfaceDeclaration(statement))
        .filter(({ name }) => shown.includes(name?.text ?? ""))
        .map((type) => ({ directory, type }));
    });
  return typesIn(join(components, "index.ts"));
}

const parse = (file: string) => ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest, true);

function exportsOf(index: string): { file: string; names: string[] }[] {
  return parse(index).statements.flatMap((statement) => {
    if (
      !ts.isExportDeclaration(statement) ||
      statement.moduleSpecifier === undefined ||
      statement.exportClause === undefined
    )
      return [];
    if (!ts.isNamedExports(statement.exportClause)) return [];
    const file = (statement.moduleSpecifier as ts.StringLiteral).text;
    return [{ file, names: statement.exportClause.elements.map(({ name }) => name.text) }];
  });
}

type Member = ts.PropertySignature | ts.PropertyDeclaration | ts.MethodDeclaration;

/** The public members. */
export function membersOf(node: Described): Member[] {
  const hidden = (member: ts.ClassElement | ts.TypeElement) =>
    ts.canHaveModifiers(member) && ts.getModifiers(member)?.some(({ kind }) => kind === ts.SyntaxKind.PrivateKeyword);
  return [...node.members]
    .filter((member) => !hidden(member) && member.name !== undefined && !ts.isPrivateIdentifier(member.name))
    .filter(
      (member) => ts.isPropertySignature(member) || ts.isPropertyDeclaration(member) || ts.isMethodDeclaration(member),
    );
}

function describe(node: Described): string {
  const isClass = ts.isClassDeclaration(node);
  const head = `${isClass ? "###" : "####"} ${node.name?.text ?? ""}`;
  const members = membersOf(node).map(lineOf);
  const lines = members.length === 0 ? "" : `\n\n${isClass ? "Outputs:\n\n" : ""}${members.join("\n")}`;
  const description = wordsOf(node);
  return `${head}${description === "" ? "" : `\n\n${description}`}${lines}`;
}

function lineOf(member: Member): string {
  const name = member.name.getText();
  const optional = member.questionToken === undefined ? "" : "?";
  const type = ts.isMethodDeclaration(member)
    ? `(${member.parameters.map((each) => each.getText()).join(", ")}) => ${member.type?.getText() ?? "void"}`
    : (member.type?.getText() ?? "");
  const description = wordsOf(member);
  return `- \`${name}${optional}\`: \`${type.replaceAll(/\s+/g, " ").replaceAll("`", "'")}\`${description === "" ? "" : `. ${description}`}`;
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
