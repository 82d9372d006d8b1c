import { writeFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import type { PlainParts } from "../../components/plain-arguments.ts";

export const checkedFile = "components/checked.js";

/**
 * Writes the components as programs import them: each checks that its arguments are plain where their types say so. `deploy()` uses the
 * classes themselves.
 *
 * @returns their names
 */
export function writeCheckedComponents(program: ts.Program, root: string, out: string): string[] {
  const checker = program.getTypeChecker();
  const index = checker.getSymbolAtLocation(program.getSourceFile(join(root, "components/index.ts")) as ts.SourceFile);
  const components = checker.getExportsOfModule(index as ts.Symbol).flatMap((symbol) => {
    const args = checker.getTypeOfSymbol(symbol).getConstructSignatures()[0]?.parameters[1];
    if (args === undefined || args.name === "opts") return [];
    return [{ name: symbol.name, parts: plainParts(checker, [checker.getTypeOfSymbol(args)], []) }];
  });
  const lines = [
    'import * as all from "./index.js";',
    'import { withPlainArguments } from "./plain-arguments.js";',
    ...components.map(
      ({ name, parts }) =>
        `export const ${name} = withPlainArguments("${name}", all.${name}, ${JSON.stringify(parts)});`,
    ),
  ];
  writeFileSync(join(out, checkedFile), `${lines.join("\n")}\n`);
  return components.map(({ name }) => name);
}

const openTypes = ts.TypeFlags.Any | ts.TypeFlags.Unknown | ts.TypeFlags.NonPrimitive;

/**
 * @param types the types that a value can have; it takes an output if one of them does
 * @param outer the types of the values around it, at which a recursive type ends
 */
function plainParts(checker: ts.TypeChecker, types: readonly ts.Type[], outer: readonly ts.Type[]): PlainParts {
  const forms = types.flatMap((type) => (type.isUnion() ? type.types : [type]));
  const takesOutput = (form: ts.Type): boolean =>
    (form.flags & openTypes) !== 0 ||
    form.getSymbol()?.name === "OutputInstance" ||
    (form.isIntersection() && form.types.some(takesOutput));
  if (forms.some((form) => takesOutput(form) || outer.includes(form))) return false;
  const objects = forms.filter((form) => form.flags & ts.TypeFlags.StructuredType && !form.isClass());
  const members = objects.flatMap((form) => {
    const item = form.getNumberIndexType() ?? form.getStringIndexType();
    const named = checker.isArrayLikeType(form) ? [] : form.getProperties();
    return [
      ...named.map((member) => ({ key: member.name, type: checker.getTypeOfSymbol(member) })),
      ...(item === undefined ? [] : [{ key: "*", type: item }]),
    ];
  });
  const parts = [...Map.groupBy(members, ({ key }) => key)].map(
    ([key, all]) =>
      [
        key,
        plainParts(
          checker,
          all.map(({ type }) => type),
          [...outer, ...objects],
        ),
      ] as const,
  );
  // Programs spread common settings into the arguments, so these can have keys that the component ignores.
  return (outer.length > 0 && parts.every(([, part]) => part === true)) || Object.fromEntries(parts);
}
