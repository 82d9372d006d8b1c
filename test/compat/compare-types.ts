import ts from "typescript";

/** Where a value is in an export, and whether a program passes it in or gets it back. */
interface Position {
  readonly path: string;
  readonly isInput: boolean;
  /** The released types that contain it, which may be recursive. */
  readonly parents: readonly ts.Type[];
  /** Inside a generic declaration, where types that differ in their parameters are never assignable. */
  readonly isGeneric: boolean;
}

/**
 * How today's export breaks programs that use the released one.
 *
 * An argument must accept all that it accepted, and keep each property: the compiler rejects an unknown one in a literal, and
 * JavaScript ignores it. A result keeps its properties and their types, but may have other strings, numbers and lengths. A type that
 * is exported on its own is treated as an argument.
 */
export function compareExports(checker: ts.TypeChecker, before: ts.Symbol, now: ts.Symbol): string[] {
  const isValue = (before.flags & ts.SymbolFlags.Value) !== 0;
  const typeOf = (one: ts.Symbol) => (isValue ? checker.getTypeOfSymbol(one) : checker.getDeclaredTypeOfSymbol(one));
  const isGeneric = [before, now].some(
    ({ declarations = [] }) =>
      !isValue && declarations.some((one) => (one as ts.InterfaceDeclaration).typeParameters !== undefined),
  );
  const start = { path: "", isInput: !isValue, parents: [], isGeneric };
  return [...new Set(compare(checker, [typeOf(before)], [typeOf(now)], start))];
}

const isObject = (type: ts.Type): boolean =>
  type.isIntersection() ? type.types.every(isObject) : (type.flags & ts.TypeFlags.Object) !== 0;
const signaturesOf = (type: ts.Type) => [...type.getCallSignatures(), ...type.getConstructSignatures()];
const isOptional = ({ flags }: ts.Symbol) => (flags & ts.SymbolFlags.Optional) !== 0;
const isOfPulumi = (type: ts.Type) =>
  type.getSymbol()?.declarations?.some((one) => one.getSourceFile().fileName.includes("/@pulumi/")) === true;
/** Declared by the language or a dependency. */
const isForeign = ({ declarations = [] }: ts.Symbol) =>
  declarations.some((one) => /node_modules\/(@|typescript\/)/.test(one.getSourceFile().fileName));

function compare(checker: ts.TypeChecker, before: readonly ts.Type[], now: readonly ts.Type[], at: Position): string[] {
  const formsOf = (types: readonly ts.Type[]) =>
    types
      .map((type) => checker.getBaseConstraintOfType(type) ?? type)
      .flatMap((type) => (type.isUnion() ? type.types : [type]));
  const [old, current] = [formsOf(before), formsOf(now)];
  const [given, accepted] = at.isInput ? [old, current] : [current, old];
  if (at.isInput && current.some(({ flags }) => flags & ts.TypeFlags.Unknown)) return [];
  const fits = (type: ts.Type) =>
    accepted.some((other) =>
      checker.isTypeAssignableTo(type, at.isInput ? other : checker.getBaseTypeOfLiteralType(other)),
    );
  const misfits = at.isGeneric ? [] : given.filter((type) => !fits(type));
  const objects = old.filter((type) => isObject(type) && !current.includes(type) && !at.parents.includes(type));
  const inner = { ...at, parents: [...at.parents, ...objects] };
  const today = current.filter(isObject);
  const changes =
    objects.length === 0 || today.length === 0
      ? []
      : [...compareMembers(checker, objects, today, inner), ...compareCalls(checker, objects, today, inner)];
  // Returned objects differ only if their members do; those of Pulumi's types are not compared.
  const isOpaque = at.isInput || old.some(isOfPulumi);
  const unexplained = misfits.filter(
    (type) => !isObject(type) || !accepted.some(isObject) || (isOpaque && changes.length === 0),
  );
  const verb = at.isInput ? "rejects" : "can be";
  return [
    ...changes,
    ...unexplained.map(
      (type) => `${at.path} ${verb} ${isObject(type) ? "another object" : checker.typeToString(type)}`,
    ),
  ];
}

function compareMembers(
  checker: ts.TypeChecker,
  before: readonly ts.Type[],
  now: readonly ts.Type[],
  at: Position,
): string[] {
  const propertiesOf = (types: readonly ts.Type[]) =>
    Map.groupBy(
      types
        .flatMap((type) => checker.getPropertiesOfType(type))
        .filter((one) => !isForeign(one) && !/^(\d+|length|prototype)$/.test(one.name)),
      ({ name }) => name,
    );
  const itemsOf = (types: readonly ts.Type[]) =>
    types.flatMap((one) => checker.getIndexInfosOfType(one)).map(({ type }) => type);
  const typesOf = (symbols: readonly ts.Symbol[]) => symbols.map((one) => checker.getTypeOfSymbol(one));
  const [old, current, oldItems, items] = [propertiesOf(before), propertiesOf(now), itemsOf(before), itemsOf(now)];
  const changed = [...old].flatMap(([name, symbols]) => {
    const path = `${at.path}.${name}`;
    const types = current.has(name) ? typesOf(current.get(name) ?? []) : items;
    return types.length === 0 ? [`${path} is gone`] : compare(checker, typesOf(symbols), types, { ...at, path });
  });
  const required = [...current]
    .filter(
      ([name, symbols]) => at.isInput && !old.has(name) && symbols.length === now.length && !symbols.some(isOptional),
    )
    .map(([name]) => `${at.path}.${name} is required`);
  const hasItems = oldItems.length > 0 && items.length > 0;
  const lostItems = !at.isInput && oldItems.length > 0 && items.length === 0 ? [`${at.path}[] is gone`] : [];
  return [
    ...changed,
    ...required,
    ...lostItems,
    ...(hasItems ? compare(checker, oldItems, items, { ...at, path: `${at.path}[]` }) : []),
  ];
}

/** Each released signature needs an overload today that takes its arguments and has its result. */
function compareCalls(
  checker: ts.TypeChecker,
  before: readonly ts.Type[],
  now: readonly ts.Type[],
  at: Position,
): string[] {
  const overloads = now.flatMap(signaturesOf);
  return before.flatMap(signaturesOf).flatMap((old) => {
    const attempts = overloads.map((current) => {
      const isGeneric = at.isGeneric || (old.typeParameters ?? current.typeParameters) !== undefined;
      const count = Math.max(old.parameters.length, current.parameters.length);
      const parameters = Array.from({ length: count }, (_, index) => {
        const path = `${at.path}(${index})`;
        const accepted = current.getTypeParameterAtPosition(index);
        // The type of a parameter that does not exist.
        if (accepted === checker.getAnyType()) return at.isInput ? [] : [`${path} is gone`];
        const given =
          index < old.parameters.length ? old.getTypeParameterAtPosition(index) : checker.getUndefinedType();
        return compare(checker, [given], [accepted], { ...at, path, isGeneric, isInput: !at.isInput });
      });
      const result = compare(checker, [old.getReturnType()], [current.getReturnType()], {
        ...at,
        isGeneric,
        path: `${at.path}()`,
      });
      return [...parameters.flat(), ...result];
    });
    return attempts.sort((a, b) => a.length - b.length)[0] ?? [`${at.path}() is gone`];
  });
}
