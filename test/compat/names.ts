import { dirname, join } from "node:path";
import ts from "typescript";
import { exportsOf, parse } from "../../tools/docs/component-reference.ts";
import type { JsonSchema } from "../../tools/docs/stack-schema.ts";

/** The members of each mapping, by path: name, `!` if required, then accepted values and default. */
export type Names = Record<string, string[]>;

/** Keys of stack files. Items of a list and user-defined keys are `*`. */
export function stackFileNames(schema: JsonSchema): Names {
  const names: Names = {};
  /** @param alone whether this is the only mapping form allowed there, so that its keys can be required */
  const visit = (json: JsonSchema, at: string, alone = true) => {
    const forms = formsOf(json);
    for (const form of forms) visit(form, at, forms.filter(({ properties }) => properties !== undefined).length < 2);
    const { properties = {}, additionalProperties: others, items, required = [] } = json;
    const any = typeof others === "object" ? others : items;
    for (const [name, member] of Object.entries({ ...properties, ...(any && { "*": any }) })) {
      const key = `${name}${alone && required.includes(name) ? "!" : ""}`;
      (names[at] ??= []).push([key, ...new Set(valuesOf(member)), ...defaultOf(member)].join(", "));
      visit(member, `${at}.${name}`);
    }
  };
  visit(schema.properties?.["config"] ?? {}, "config");
  return names;
}

const formsOf = ({ anyOf = [], oneOf = [] }: JsonSchema) => [...anyOf, ...oneOf];
const defaultOf = ({ default: value }: JsonSchema) =>
  ["object", "undefined"].includes(typeof value) ? [] : [`=${String(value)}`];

function valuesOf(json: JsonSchema): string[] {
  const forms = formsOf(json);
  if (forms.length > 0) return forms.flatMap(valuesOf);
  const choices = json.enum ?? (json.const === undefined ? [] : [json.const]);
  if (choices.length > 0) return choices.map((one) => `'${String(one)}'`);
  return json.minimum === undefined ? [json.type ?? []].flat() : [`${json.minimum}..${json.maximum ?? ""}`];
}

/** The package's exports: each class's outputs and, as `new Class`, all nested arguments. */
export function componentNames(root: string): Names {
  const names: Names = { exports: [] };
  const add = (at: string, name: string) => {
    const members = (names[at] ??= []);
    if (!members.includes(name)) members.push(name);
  };
  const visit = (node: ts.Node, at: string, around: readonly ts.Node[]): void => {
    if (around.includes(node) || isOpaque(node)) return;
    if (ts.isPropertySignature(node) || ts.isParameter(node)) {
      const name = node.name.getText();
      // Not required if it belongs to one of several alternative forms.
      const required = node.questionToken === undefined && !around.some(isChoice);
      add(at, `${name}${required ? "!" : ""}`);
      const next = around.filter((one) => !isChoice(one));
      if (node.type !== undefined && name !== "opts") visit(node.type, `${at}.${name}`, [...next, node]);
      return;
    }
    const named = ts.isTypeReferenceNode(node)
      ? node.typeName
      : ts.isExpressionWithTypeArguments(node) && node.expression;
    const meant = named && declarationOf(named.getText(), node.getSourceFile());
    if (meant) visit(meant, at, [...around, node]);
    ts.forEachChild(node, (child) => visit(child, at, [...around, node]));
  };
  const index = join(root, "components", "index.ts");
  for (const name of exportsOf(index).flatMap((one) => one.names)) {
    add("exports", name);
    const found = declarationOf(name, sourceOf(index));
    for (const member of found !== undefined && ts.isClassDeclaration(found) ? found.members : []) {
      if (ts.isConstructorDeclaration(member)) for (const one of member.parameters) visit(one, `new ${name}`, []);
      else if (member.name && !/^(readonly )?(#|private)/.test(member.getText())) add(name, member.name.getText());
    }
  }
  return names;
}

/** A type that does not require all of its members. */
const isChoice = (node: ts.Node) =>
  ts.isUnionTypeNode(node)
    ? node.types.filter(({ kind }) => kind !== ts.SyntaxKind.UndefinedKeyword).length > 1
    : /^(Pick|Omit|Partial)</.test(node.getText());
const isOpaque = (node: ts.Node) =>
  ts.isClassDeclaration(node) || ts.isFunctionTypeNode(node) || ts.isIndexedAccessTypeNode(node);

const sources = new Map<string, ts.SourceFile>();
function sourceOf(file: string): ts.SourceFile {
  const source = sources.get(file) ?? parse(file);
  sources.set(file, source);
  return source;
}

/** The declaration of a project type, in this file or in the file that it is imported from. */
function declarationOf(name: string, source: ts.SourceFile): ts.Node | undefined {
  for (const one of source.statements) {
    if (ts.isInterfaceDeclaration(one) || ts.isTypeAliasDeclaration(one) || ts.isClassDeclaration(one))
      if (one.name?.text === name) return one;
    if (ts.isExportDeclaration(one) && one.exportClause === undefined) {
      const { text } = one.moduleSpecifier as ts.StringLiteral;
      const found = declarationOf(name, sourceOf(join(dirname(source.fileName), text)));
      if (found !== undefined) return found;
    }
    const list = ts.isImportDeclaration(one)
      ? one.importClause?.namedBindings
      : ts.isExportDeclaration(one) && one.exportClause;
    if (!list || !(ts.isNamedImports(list) || ts.isNamedExports(list))) continue;
    const taken = [...list.elements].find((element) => element.name.text === name);
    const from = (one as ts.ImportDeclaration).moduleSpecifier as ts.StringLiteral | undefined;
    if (taken !== undefined && from?.text.startsWith("."))
      return declarationOf(
        (taken.propertyName ?? taken.name).text,
        sourceOf(join(dirname(source.fileName), from.text)),
      );
  }
  return undefined;
}
