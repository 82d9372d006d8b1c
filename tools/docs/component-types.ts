import { dirname, join, relative } from "node:path";
import ts from "typescript";

/** An argument, an output, or a member of an object that is written in place. */
export interface Member {
  readonly name: string;
  readonly isOptional: boolean;
  /** Its type, with the aliases that are not exported replaced by their definitions. */
  readonly type: string;
  /** Whether its type includes `undefined`. */
  readonly takesUndefined: boolean;
  /** Whether its type is a list, a mapping, or an object of optional members. */
  readonly takesEmpty: boolean;
  /** The declaration with its docstring. */
  readonly node: ts.Node;
  /** The members of the objects that `type` has in place. */
  readonly members: readonly Member[];
}

/** A component or a type that `components/index.ts` exports. */
export interface ApiType {
  readonly name: string;
  /** The directory of the component; for a type, of the first component that takes it. */
  readonly directory: string;
  readonly node: ts.Node;
  readonly isComponent: boolean;
  /** The type of a component's arguments, or what an alias stands for. */
  readonly definition: string | undefined;
  /** With the inherited ones. */
  readonly members: readonly Member[];
  /** The types of quorum that it names. */
  readonly named: readonly string[];
}

/** The exports of the package's main entry. */
export interface Api {
  /** Those that are not deprecated: each component, followed by the types that it is the first to name. */
  readonly types: readonly ApiType[];
  /** The names of the deprecated components. */
  readonly deprecated: readonly string[];
  /** Types of quorum that `types` name and do not include, as `Type names Other`. */
  readonly missing: readonly string[];
}

/** What is known while one type is read. */
interface Reading {
  readonly checker: ts.TypeChecker;
  readonly exported: ReadonlySet<ts.Symbol>;
  /** Collects the types of quorum that are named. */
  readonly named: Set<ts.Symbol>;
}

const compilerOptions: ts.CompilerOptions = {
  strict: true,
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ESNext,
  allowImportingTsExtensions: true,
  noEmit: true,
  types: [],
};

/** Reads the API of the checkout at `root`. */
export function readApi(root: string): Api {
  const components = join(root, "components");
  const program = ts.createProgram([join(components, "index.ts")], compilerOptions);
  const checker = program.getTypeChecker();
  const index = checker.getSymbolAtLocation(program.getSourceFile(join(components, "index.ts")) as ts.SourceFile);
  const all = checker.getExportsOfModule(index as ts.Symbol);
  const resolved = (symbols: readonly ts.Symbol[]): ts.Symbol[] => symbols.map((one) => resolve(checker, one));
  const current = resolved(all.filter((one) => !hasTag(one, "deprecated")));
  const exported = new Set(current.filter(({ flags }) => flags & ts.SymbolFlags.Type));
  const types = new Map<ts.Symbol, ApiType>();
  const missing: string[] = [];
  const add = (symbol: ts.Symbol, directory: string): void => {
    if (types.has(symbol)) return;
    const named = new Set<ts.Symbol>();
    const read = readType({ checker, exported, named }, symbol);
    types.set(symbol, { ...read, directory, named: [...named].map(({ name }) => name) });
    for (const other of named)
      if (!exported.has(other)) missing.push(`${symbol.name} names ${other.name}`);
      else if (!isClass(other)) add(other, directory);
  };
  for (const symbol of [...[...exported].filter(isClass), ...exported])
    add(symbol, relative(components, dirname(declarationOf(symbol).getSourceFile().fileName)));
  const deprecated = resolved(all.filter((one) => hasTag(one, "deprecated"))).filter(isClass);
  return { types: [...types.values()], deprecated: deprecated.map(({ name }) => name), missing };
}

const isClass = ({ flags }: ts.Symbol): boolean => (flags & ts.SymbolFlags.Class) !== 0;
const declarationOf = (symbol: ts.Symbol): ts.Declaration => symbol.declarations?.[0] as ts.Declaration;
const isOwn = (node: ts.Node): boolean => !node.getSourceFile().fileName.includes("/node_modules/");
const resolve = (checker: ts.TypeChecker, symbol: ts.Symbol): ts.Symbol =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
const hasTag = (symbol: ts.Symbol, tag: string): boolean =>
  ts.getJSDocTags(declarationOf(symbol)).some(({ tagName }) => tagName.text === tag);

function readType(reading: Reading, symbol: ts.Symbol): Omit<ApiType, "directory" | "named"> {
  const node = declarationOf(symbol);
  const common = { name: symbol.name, node, isComponent: isClass(symbol) };
  if (ts.isTypeAliasDeclaration(node)) {
    // The docstring of a computed type says more than its definition.
    if (hasTag(symbol, "opaque")) return { ...common, definition: undefined, members: [] };
    const members: Member[] = [];
    return { ...common, definition: written(reading, node.type, members), members };
  }
  const constructor = ts.isClassDeclaration(node) ? node.members.find(ts.isConstructorDeclaration) : undefined;
  const args = constructor?.parameters.find(({ name }) => name.getText() === "args")?.type;
  const definition = args && written(reading, args, []);
  return { ...common, definition, members: membersOf(reading, reading.checker.getDeclaredTypeOfSymbol(symbol)) };
}

/** The public members that quorum declares. */
function membersOf(reading: Reading, type: ts.Type): Member[] {
  return type.getProperties().flatMap((symbol) => {
    const node = symbol.declarations?.[0];
    if (node === undefined) throw new Error(`${symbol.name} has no declaration; map its type over "keyof" another`);
    const isHidden = symbol.name.startsWith("__#") || symbol.name.startsWith("#");
    if (!isOwn(node) || isHidden || ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) return [];
    const members: Member[] = [];
    const text = typeOfMember(reading, node, members);
    const isOptional = (symbol.flags & ts.SymbolFlags.Optional) !== 0;
    const own = reading.checker.getTypeOfSymbol(symbol);
    const forms = own.isUnion() ? own.types : [own];
    return {
      name: symbol.name,
      isOptional,
      type: isOptional ? text.replace(/( \| undefined)+$/, "") : text,
      takesUndefined: forms.some(({ flags }) => flags & ts.TypeFlags.Undefined),
      takesEmpty: forms.some((form) => canBeEmpty(reading.checker, form)),
      node,
      members,
    };
  });
}

function canBeEmpty(checker: ts.TypeChecker, type: ts.Type): boolean {
  if (checker.isArrayType(type)) return true;
  const isObject = (type.flags & ts.TypeFlags.Object) !== 0 && type.getCallSignatures().length === 0;
  return isObject && type.getProperties().every(({ flags }) => flags & ts.SymbolFlags.Optional);
}

function typeOfMember(reading: Reading, node: ts.Declaration, members: Member[]): string {
  const { type } = node as ts.PropertySignature;
  if (type === undefined) throw new Error(`${node.getText()} needs a type annotation`);
  const text = written(reading, type, members);
  if (!ts.isMethodDeclaration(node)) return text;
  return `(${node.parameters.map((each) => written(reading, each, [])).join(", ")}) => ${text}`;
}

/**
 * A type as a reader needs it: without comments, and without references to aliases or members that only quorum can import.
 *
 * @param members collects the members of the objects in it
 */
function written(reading: Reading, node: ts.Node, members: Member[]): string {
  const { checker } = reading;
  if (ts.isTypeLiteralNode(node)) {
    const own = membersOf(reading, checker.getTypeFromTypeNode(node));
    members.push(...own);
    const named = own.map(({ name, isOptional, type }) => `${name}${isOptional ? "?" : ""}: ${type}`);
    const others = node.members.filter(ts.isIndexSignatureDeclaration).map((each) => written(reading, each, []));
    return `{ ${[...named, ...others].join("; ").replace(/;$/, "")} }`;
  }
  if (ts.isUnionTypeNode(node)) return node.types.map((each) => written(reading, each, members)).join(" | ");
  if (ts.isIndexedAccessTypeNode(node)) {
    const key = checker.getTypeFromTypeNode(node.indexType);
    const member = key.isStringLiteral() && checker.getTypeFromTypeNode(node.objectType).getProperty(key.value);
    if (member) return typeOfMember(reading, declarationOf(member), members);
    return checker.typeToString(checker.getTypeFromTypeNode(node), undefined, ts.TypeFormatFlags.InTypeAlias);
  }
  const alias = ts.isTypeReferenceNode(node) ? follow(reading, node) : undefined;
  if (alias !== undefined) {
    const text = written(reading, alias, members);
    return ts.isArrayTypeNode(node.parent) && ts.isUnionTypeNode(alias) ? `(${text})` : text;
  }
  const source = node.getSourceFile().text;
  let [text, position] = ["", node.getStart()];
  node.forEachChild((child) => {
    text += source.slice(position, child.getStart()) + written(reading, child, members);
    position = child.end;
  });
  return (text + source.slice(position, node.end)).replaceAll(/\s+/g, " ").replaceAll(/(?<=[<(]) | (?=[>)])/g, "");
}

/** Notes a name of quorum, or returns the definition that replaces it. */
function follow({ checker, exported, named }: Reading, { typeName }: ts.TypeReferenceNode): ts.TypeNode | undefined {
  const symbol = resolve(checker, checker.getSymbolAtLocation(typeName) as ts.Symbol);
  const node = symbol.declarations?.[0];
  if (node === undefined || !isOwn(node) || ts.isMappedTypeNode(node.parent)) return undefined;
  if (!exported.has(symbol) && ts.isTypeAliasDeclaration(node) && node.typeParameters === undefined) return node.type;
  named.add(symbol);
  return undefined;
}
